package compare

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"gossiprpc/harness"
	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/backend/local"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/internal/trial"
	"gossiprpc/internal/testfile"
)

// TestInterrupted presses Ctrl-C in the fourth run of the second contestant.
func TestInterrupted(t *testing.T) {
	folder := t.TempDir()
	flags := strings.Fields("--nodes=4 --calm=1s --conditions=crash --agree=off --repeat=5 --figures=" + folder)
	v, err := settings.From(flags).Plan("compare")
	chosen, errNames := Choose([]string{"random", "rr", "brr", "scrr"})
	under, errUnder := conditions(v)
	if err := errors.Join(err, errNames, errUnder); err != nil {
		t.Fatal(err)
	}
	c := comparison{Values: v, contestants: chosen, unknown: new(bool), recipe: new(fs.FileInfo)}
	r := results{backend: "sim"}
	for _, of := range chosen {
		r.entries = append(r.entries, c.entries(of, under)...)
	}
	ctx, press := context.WithCancel(t.Context())
	defer press()
	r.entries[1].Play = func(ctx context.Context, one trial.Trial) (history.History, error) {
		if one.Seed == 4 {
			press()
		}
		return one.Simulate(ctx)
	}
	jobs := jobsOf(r.entries)
	for i := range jobs {
		jobs[i].Weight = 1
	}
	if err := trial.WorkLimited(ctx, terminal.On(io.Discard), "", jobs, 1); !errors.Is(err, context.Canceled) {
		t.Fatal(err)
	}
	var out strings.Builder
	if err := c.report(terminal.On(&out), r); err != nil {
		t.Fatal(err)
	}
	texts := map[string]string{"the output": out.String()}
	for _, file := range []string{"compare-4.svg", "compare-4-how.txt"} {
		text := testfile.Text(t, filepath.Join(folder, file))
		texts[file] = regexp.MustCompile(`<[^>]*>`).ReplaceAllString(text, " ")
	}
	const want = "Partial: 8 of 20 runs have finished. Each result comes from 5 runs (random), 3 runs (rr) or 0 runs " +
		"(all others), with seeds from 1."
	for where, text := range texts {
		if text = strings.Join(strings.Fields(text), " "); !strings.Contains(text, want) {
			t.Errorf("%s lacks %q:\n%s", where, want, text)
		}
	}
}

// TestDeathIsPassedOnWhereItApplies compares the refusal and the command that repeats a run with the trial itself.
func TestDeathIsPassedOnWhereItApplies(t *testing.T) {
	plan := func(flags string) comparison {
		v, err := settings.From(strings.Fields(flags)).Plan("compare")
		chosen, errNames := Choose([]string{"brr"})
		under, errUnder := conditions(v)
		if err := errors.Join(err, errNames, errUnder); err != nil {
			t.Fatal(err)
		}
		return comparison{Values: v, contestants: chosen, conditions: under}
	}
	for name := range strings.FieldsSeq("crash power rack hang loss slow pause blip lossy deaf link") {
		for _, shares := range []string{"", "--loss=0 --slow=0"} {
			flags := "--conditions=" + name + " " + shares
			c := plan(flags + " --death=power")
			applies := c.conditions[0].Power != plan(flags + " --death=crash").conditions[0].Power
			_, err := c.settle(io.Discard)
			refused := err != nil && strings.HasPrefix(err.Error(), "--death=power: it has no effect")
			command := c.command(c.entries(c.contestants[0], c.conditions)[0], "sim")(1)
			if strings.Contains(command, "--death") != applies || refused == applies || applies && err != nil {
				t.Errorf("%s: --death applies: %t; error %v, command %s", flags, applies, err, command)
			}
		}
	}
}

func TestTheLibraryBehindRelaysGetsARemark(t *testing.T) {
	for _, c := range []struct {
		name, conditions string
		relays, want     bool
	}{
		{"library", "crash", true, true},
		{"library:speed=2", "slow,hang", true, true},
		{"library", "hang", true, false},
		{"library", "crash", false, false},
		{"brr", "crash", true, false},
		{"memberlist", "crash", true, false},
	} {
		v, err := settings.From([]string{"--conditions=" + c.conditions}).Plan("compare")
		chosen, errNames := Choose([]string{c.name})
		under, errUnder := conditions(v)
		if err := errors.Join(err, errNames, errUnder); err != nil {
			t.Fatal(err)
		}
		x, on := comparison{Values: v, contestants: chosen, conditions: under}, &local.Backend{Relays: c.relays}
		text := x.experiment(x.realResults(io.Discard, []harness.Backend{on}, "")).Text(nil)
		if strings.Contains(text, "takes a crash for a stall") != (c.want && runtime.GOOS == "linux") {
			t.Errorf("%+v: %s", c, text)
		}
	}
}
