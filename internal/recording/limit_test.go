package recording_test

import (
	"bytes"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/recording"
)

// accuser is a machine that gives the same verdicts in each step.
type accuser struct {
	parrot
	verdicts []machine.Effect
}

func (j *accuser) Step(time.Time, machine.Event) []machine.Effect { return j.verdicts }

// An entry takes one byte in the file, and up to 72 in memory.
func TestListsHaveALimitedSize(t *testing.T) {
	const longest = 1 << 16
	names := slices.Repeat([]gossip.Address{"a:1"}, longest+1)
	verdict := machine.Log{Verdict: &machine.Verdict{Node: "a:1", By: names[:longest]}}
	for _, c := range []struct {
		listed, verdicts int
		want             string
	}{
		{longest, 1, ""},
		{longest + 1, 0, "a list has 65537 entries, want at most 65536"},
		{0, 80, "its lists have over 5000000 entries"},
	} {
		var file bytes.Buffer
		w := recording.Wrap(&accuser{verdicts: slices.Repeat([]machine.Effect{verdict}, c.verdicts)}, &file, header(), 0)
		w.Step(time.Unix(1e9, 0), machine.Ended{Answer: machine.Answer{Addresses: names[:c.listed]}})
		w.End("")
		all, _, err := read(file.Bytes())
		if c.want == "" && (err != nil || len(all) != 1) ||
			c.want != "" && (!errors.Is(err, recording.ErrDamaged) || !strings.Contains(err.Error(), c.want)) {
			t.Errorf("%+v: %d events, error %v", c, len(all), err)
		}
	}
}

// The limit holds for each event, and not for the file.
func TestManyEventsMayHaveLongLists(t *testing.T) {
	var file bytes.Buffer
	w := recording.Wrap(&accuser{}, &file, header(), 0)
	const events = 80
	answer := machine.Answer{Addresses: slices.Repeat([]gossip.Address{"a:1"}, 1<<16)}
	for range events {
		w.Step(time.Unix(1e9, 0), machine.Ended{Answer: answer})
	}
	w.End("")
	if all, _, err := read(file.Bytes()); err != nil || len(all) != events {
		t.Errorf("%d of %d events, error %v", len(all), events, err)
	}
}
