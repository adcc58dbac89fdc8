package recording_test

import (
	"bytes"
	"errors"
	"reflect"
	"strings"
	"testing"
	"time"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/recording"
	"gossiprpc/internal/testfile"
)

// echo replies with the answer of each call that has ended, and makes each call that it receives.
// Its effects therefore have all requests and answers of its events.
type echo struct{}

func (echo) Step(_ time.Time, ev machine.Event) []machine.Effect {
	switch ev := ev.(type) {
	case machine.Ended:
		return []machine.Effect{machine.Reply{Answer: ev.Answer}}
	case machine.Called:
		return []machine.Effect{machine.Call{ID: 1, To: "node2:5000", Request: ev.Request}}
	}
	return nil
}

func (echo) Deadline() (time.Time, bool) { return time.Time{}, false }

// talker is an echo that also has all other kinds of effect when a line is typed.
type talker struct{ echo }

func (t talker) Step(now time.Time, ev machine.Event) []machine.Effect {
	l, typed := ev.(machine.Line)
	if !typed {
		return t.echo.Step(now, ev)
	}
	return []machine.Effect{
		machine.Reply{Fault: l.Text},
		machine.Print(l),
		machine.Log{Level: machine.Warn, Text: l.Text, Fields: []machine.Field{{Key: "key", Value: l.Text}}},
		machine.Log{},
		machine.Write{ID: 3, File: "results.txt", Append: true, Data: []byte(l.Text)},
		machine.Exit{Error: l.Text},
	}
}

// Recordings of all versions can be played, and their effects are compared by the rules of their
// version. version1.rec was written before version 2 existed. version2.rec has each kind of event,
// request, message and effect.
func TestOldFilesArePlayed(t *testing.T) {
	for name, want := range map[string]struct {
		machine machine.Machine
		events  int
		why     string
	}{"version1": {echo{}, 21, ""}, "version2": {talker{}, 29, "why"}} {
		reader := open(t, name)
		played := 0
		for _, err := range recording.Play(reader, want.machine) {
			if err != nil {
				t.Fatalf("%s, after %d events: %v", name, played, err)
			}
			played++
		}
		if end := (recording.End{Proper: true, Why: want.why}); played != want.events || reader.End() != end {
			t.Errorf("%s: %d events, end %+v, want %d and %+v", name, played, reader.End(), want.events, end)
		}
	}
}

func TestARecordingIsWrittenAgainToTheByte(t *testing.T) {
	reader := open(t, "version2")
	var again bytes.Buffer
	r := recording.Wrap(talker{}, &again, reader.Header, 0)
	for e, err := range reader.All() {
		if err != nil {
			t.Fatal(err)
		}
		e.Feed(r)
	}
	r.End(reader.End().Why)
	file := testfile.Read(t, "testdata/version2.rec")
	file[8] = 5 // this version only adds to version 2
	if !bytes.Equal(again.Bytes(), file) {
		t.Errorf("it is\n%q, was\n%q", again.Bytes(), file)
	}
}

// judge reports each typed line as a verdict.
type judge struct {
	echo
	stores bool
}

func (j judge) Step(_ time.Time, ev machine.Event) []machine.Effect {
	line := machine.Log{Text: "verdict"}
	if typed, ok := ev.(machine.Line); ok && j.stores {
		line.Verdict = verdictOn(typed.Text)
	}
	return []machine.Effect{line, line}
}

func verdictOn(node string) *machine.Verdict {
	return &machine.Verdict{Kind: machine.NodeReturned, Node: gossip.Address(node), By: []gossip.Address{"a:1"}, False: true}
}

// The hash leaves the verdicts out, so that the records of earlier versions still have equal effects.
func TestVerdictsAreStoredBesideTheHash(t *testing.T) {
	var file bytes.Buffer
	r := recording.Wrap(judge{stores: true}, &file, header(), 0)
	for _, ev := range []machine.Event{machine.Line{Text: "b:1"}, machine.Tick{}, machine.Line{Text: "a:1"}} {
		r.Step(header().Started, ev)
	}
	reader, err := recording.NewReader(&file)
	if err != nil {
		t.Fatal(err)
	}
	var got [][]machine.Verdict
	for step, err := range recording.Play(reader, judge{}) {
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, step.Verdicts)
	}
	a, b := *verdictOn("a:1"), *verdictOn("b:1")
	if want := [][]machine.Verdict{{b, b}, nil, {a, a}}; !reflect.DeepEqual(got, want) {
		t.Errorf("verdicts %v, want %v", got, want)
	}
	if !reader.HasVerdicts || open(t, "version2").HasVerdicts {
		t.Error("HasVerdicts does not tell the versions apart")
	}
}

func open(t *testing.T, name string) *recording.Reader {
	t.Helper()
	file := testfile.Read(t, "testdata/"+name+".rec")
	r, err := recording.NewReader(bytes.NewReader(file))
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestWrongRecordsAreRefused(t *testing.T) {
	file := record(t, nil, 0)
	file = file[:len(file)-len(lastRecord(""))]
	for _, c := range []struct {
		want    string
		payload []byte
	}{
		{"it ends too early", []byte{4, 0, 0}},
		{"it is too long", []byte{1, 0, 0, 1, 2, 3, 4, 1, 5}},
		{"it ends too early", []byte{1, 0, 0, 1, 2, 3, 4, 5}},
		{"kind 0 of record is unknown", []byte{0x80, 0, 0, 0, 0}},
		{"kind 7 of record is unknown", []byte{7, 0, 0}},
		{"17 is no Request", []byte{4, 0, 0, 17}},
		{"a name's number is not given yet", []byte{4, 0, 0, 2, 2}},
		{"neither true nor false", []byte{5, 0, 0, 0, 0, 0, 0, 0, 16}},
		{"a number has more than 32 bits", []byte{5, 0, 0, 0, 0, 0x80, 0x80, 0x80, 0x80, 0x20}},
		{"the part of a report is unknown", []byte{4, 0, 0, 11, 2, 11}},
		{"a time before 1970 or after 2262", []byte{2, 0, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 1, 1, 2, 3, 4}},
		{"more than a second of nanoseconds", []byte{4, 0, 0, 1, 0, 0, 3, 2, 0, 0, 0, 0, 0, 0, 0x80, 0x94, 0xeb, 0xdc, 3}},
		{"it ends too early", []byte{4, 0, 0, 1, 0, 0, 4, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 1, 0}},
	} {
		_, _, err := read(recording.AppendPayload(file, c.payload))
		if !errors.Is(err, recording.ErrDamaged) || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%v: %v, want %s", c.payload, err, c.want)
		}
	}
}
