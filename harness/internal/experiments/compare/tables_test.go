package compare

import (
	"context"
	"errors"
	"io"
	"strings"
	"testing"
	"time"

	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/internal/trial"
	"gossiprpc/harness/sim"
)

// TestAMemberThatNeverTookPart cuts a member off after the nodes have joined, as if its server had ended.
func TestAMemberThatNeverTookPart(t *testing.T) {
	v, err := settings.From([]string{"NODES=4", "CALM=20s", "CONDITIONS=crash,pause", "REPEAT=1"}).Plan("compare")
	chosen, errNames := Choose([]string{"all-to-all"})
	borne, errUnder := conditions(v)
	if err := errors.Join(err, errNames, errUnder); err != nil {
		t.Fatal(err)
	}
	c := comparison{Values: v, unknown: new(bool)}
	all := c.entries(chosen[0], borne)
	for _, e := range all {
		e.Play = func(ctx context.Context, one trial.Trial) (history.History, error) {
			return one.Run(ctx, sim.Backend{World: func(c sim.Config) (*sim.World, error) {
				w, err := sim.New(c)
				w.At(15*time.Second, func() { w.Partition([]string{"node2"}) })
				return w, err
			}})
		}
	}
	var out strings.Builder
	if err := trial.Work(t.Context(), terminal.On(io.Discard), "", jobsOf(all)); err != nil {
		t.Fatal(err)
	}
	c.print(terminal.On(&out), results{entries: all, backend: "sim"})
	text := strings.Join(strings.Fields(out.String()), " ")
	const want = "all-to-all nodes ? ? ? ? ? Unknown: all-to-all, crash: node2 may never have joined"
	if !*c.unknown || !strings.Contains(text, want) || !strings.Contains(text, "2 of 2 runs had no clear result") {
		t.Errorf("want an unknown row that names node2 in\n%s", &out)
	}
}

// TestMistakesOfADeadLink checks Chen's figures against the rule of all-to-all. A link is dead for a minute of the
// calm, and each end holds the other failed from T_fail after the cut until a heartbeat after its end.
func TestMistakesOfADeadLink(t *testing.T) {
	chosen, err := Choose([]string{"all-to-all"})
	if err != nil {
		t.Fatal(err)
	}
	one := trial.Trial{ClusterSpec: chosen[0].ClusterSpec, Warm: 10 * time.Second, Calm: 100 * time.Second}
	one.Nodes = 4
	h, err := one.Run(t.Context(), sim.Backend{World: func(c sim.Config) (*sim.World, error) {
		w, err := sim.New(c)
		w.At(20*time.Second, func() { w.Cut("node1", "node2"); w.Cut("node2", "node1") })
		w.At(80*time.Second, w.Heal)
		return w, err
	}})
	runs := trial.Histories{h, {Calm: history.Tally{Verdicts: history.Errors{Watched: 800 * time.Second}}}}
	if duration, recurrence := runs.Mistakes(); err != nil || duration < 50 || duration > 53 || recurrence != 1000 {
		t.Errorf("%v: T_M is %v s and T_MR %v s, want 50 to 53 and (1200 + 800) / 2", err, duration, recurrence)
	}
}
