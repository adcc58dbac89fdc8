package scenario

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/sim"
	"gossiprpc/monitor/testcase"
)

// TestExcuses checks which false failure verdicts are excused. T_fail is 10 s, and the
// cluster has joined after 5 s.
func TestExcuses(t *testing.T) {
	heldDead := func(from time.Duration) func(*fakeBackend) {
		return func(b *fakeBackend) { b.wrongly, b.wronglyFrom, b.wronglyFor = "node3", from, time.Second }
	}
	still := func(from time.Duration, more func(*fakeBackend)) func(*fakeBackend) {
		return func(b *fakeBackend) {
			b.stillAt, b.stillFor = from, 3*time.Second
			more(b)
		}
	}
	const wrong, end = "node3 is running, but the monitor declared it failed", "\nexpect alive others\n"
	for _, c := range []struct {
		name    string
		spoil   func(*fakeBackend)
		script  string
		verdict harness.Verdict
		reason  string
	}{
		{
			"declared failed within T_fail of its return", heldDead(16 * time.Second),
			"pause node3\nsleep 6s\nresume node3\nsleep 30s", harness.Pass, "",
		},
		{
			"declared failed later than T_fail after its return", heldDead(24 * time.Second),
			"pause node3\nsleep 6s\nresume node3\nsleep 30s", harness.Fail, wrong,
		},
		{
			"away for less than half of T_fail", heldDead(16 * time.Second),
			"pause node3\nsleep 4s\nresume node3\nsleep 30s", harness.Fail, wrong,
		},
		{
			"declared failed once more after the verdict was taken back", heldDead(24 * time.Second),
			"pause node3\nsleep 15s\nresume node3\nsleep 30s", harness.Fail, wrong,
		},
		{
			"declared failed just after the machine stood still", still(10*time.Second, heldDead(20*time.Second)),
			"sleep 60s", harness.Unknown, "declared failed just as the machine stood still",
		},
		{
			"declared failed long after the machine stood still", still(10*time.Second, heldDead(200*time.Second)),
			"sleep 240s", harness.Fail, wrong,
		},
		{
			"not found while the machine stood still", still(10*time.Second, func(b *fakeBackend) { b.detect = time.Hour }),
			"kill node3\nawait dead node3", harness.Unknown, "the machine stood still: timed out",
		},
		{
			"a node that ends by itself is to blame", still(10*time.Second, func(b *fakeBackend) { b.endsAt = 15 * time.Second }),
			"sleep 60s", harness.Fail, "ended by itself",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			b := goodBackend()
			c.spoil(b)
			out := runScript(t, b, begin+c.script+end)
			if text := strings.Join(out.Reasons, "\n"); out.Verdict != c.verdict || !strings.Contains(text, c.reason) {
				t.Errorf("%s, want %s with %q: %s", out.Verdict, c.verdict, c.reason, text)
			}
		})
	}
}

// Nodes that were cut off declare the other side failed. After the repair, they may be the only judges of node1.
func TestVerdictsOfJudgesThatWereCutOffAreExcused(t *testing.T) {
	const wrong = "node1 is running, but node"
	for _, detector := range []string{"swim", "swim+2002", "all-to-all"} {
		for _, c := range []struct{ size, lines string }{
			{"2", "partition node2; await dead node2; heal"},
			{"2", "partition node2; sleep 5500ms; heal"}, // SWIM's verdict comes just after the repair
			{"2", "partition node2; sleep 9s; heal"},     // and here that of all-to-all
			{"3", "partition node2,node3; await dead node2 node3; mend"},
			{"3", "kill node3; partition node2; await dead node2; heal"},
			{"3", "partition node2; await dead node2; kill node3; heal"},
			{"3", "partition node2; await dead node2; heal; pause node3"},
		} {
			script := "cluster " + c.size + " " + detector + " monitor=off; await settled; " + c.lines +
				"; await alive node1 node2 within 1m"
			if out := inSim(t, 1, script); out.Verdict != harness.Pass {
				t.Errorf("%s: %s %q", script, out.Verdict, out.Reasons)
			}
			script += "; sleep 10s; loss 100% from node1; sleep 1m"
			if out := inSim(t, 1, script); out.Verdict != harness.Fail || !strings.Contains(fmt.Sprint(out.Reasons), wrong) {
				t.Errorf("%s: %s %q, want %q", script, out.Verdict, out.Reasons, wrong)
			}
		}
	}
}

// A standstill that is too short to excuse a verdict can still spoil the figures.
func TestWrongFiguresAfterAStandstillAreUnknown(t *testing.T) {
	for still, want := range map[time.Duration]harness.Verdict{0: harness.Fail, 2 * time.Second: harness.Unknown} {
		for figure, change := range map[string]func(*testcase.Result){
			"time":     func(r *testcase.Result) { r.Seconds -= 2 },
			"messages": func(r *testcase.Result) { r.Messages = 10 },
		} {
			b := goodBackend()
			b.stillAt, b.stillFor, b.change = 6*time.Second, still, change
			out := runScript(t, b, begin+"kill node8\nmenu 1\nawait results\nexpect figures\n")
			if out.Verdict != want || !strings.Contains(out.Reasons[0], figure) {
				t.Errorf("wrong %s after a standstill of %v: %s %q, want %s", figure, still, out.Verdict, out.Reasons, want)
			}
		}
	}
}

// brokenStart is the simulator, with a start that cuts some nodes off. Their timeouts end just after the start. The script knows
// nothing of that.
type brokenStart struct {
	sim.Backend
	cut []string
}

func (b brokenStart) Start(ctx context.Context, spec harness.ClusterSpec) (harness.Cluster, error) {
	c, err := b.Backend.Start(ctx, spec)
	if err != nil {
		return nil, err
	}
	return c, errors.Join(c.Wait(ctx, time.Minute), c.Partition(ctx, b.cut), c.Wait(ctx, spec.Timing.Fail-spec.Timing.Heartbeat))
}

func TestNoRunPassesWhileAVerdictFromItsStartStands(t *testing.T) {
	for _, cut := range [][]string{{"node2"}, {"node1", "node3"}} {
		for lines, want := range map[string]harness.Verdict{
			"sleep 1m": harness.Unknown,
			"sleep 1m\nkill node5\nallow alive node5": harness.Unknown,
			"sleep 1m\nheal\nsleep 1m":                harness.Pass,
			"allow dead others\nsleep 1m":             harness.Pass,
		} {
			o := DefaultOptions()
			o.Backend, o.Runs, o.Unrecorded, o.Alone = brokenStart{cut: cut}, t.TempDir(), true, true
			script := "cluster 5 all-to-all monitor=off\n" + lines + "\nkill node4\nawait dead node4\n"
			if out, err := Run(t.Context(), o, "mine.txt", []byte(script)); err != nil || out.Verdict != want {
				t.Errorf("%v cut off, %q: %s %q, %v; want %s", cut, lines, out.Verdict, out.Reasons, err, want)
			}
		}
	}
}
