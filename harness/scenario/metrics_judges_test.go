package scenario

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"gossiprpc/harness"
	"gossiprpc/harness/history"
	"gossiprpc/internal/needs"
)

// absences has the ways in which node2 can be away for a while, and come back as the same process.
var absences = [][2]string{
	{"pause node2", "resume node2"},
	{"partition node2", "heal"},
	{"faulty node2; pause node2", "resume node2"},
	{"faulty node2; partition node2", "heal"},
}

// TestMetricsCountTheJudgesOfAwaitDead takes a judge away before or after a death, and brings it back before or after
// the line that awaits the verdict.
func TestMetricsCountTheJudgesOfAwaitDead(t *testing.T) {
	needs.NoRaceDetector(t)
	const polling = 0.401 // s between two questions to the nodes
	for i := range needs.BySize(16, 400) {
		seed, absence := uint64(i+1), absences[i%len(absences)]
		d := drawer{rand.New(rand.NewPCG(seed, 7))}
		cluster := d.oneOf("library", "library", "brr monitor=off", "swim monitor=off", "all-to-all monitor=off")
		fault := d.oneOf("kill node4; "+absence[0], absence[0]+"; kill node4")
		start := joinLines([]string{"cluster 6 " + cluster, "allow dead others", "await settled", fault})
		wait := fmt.Sprintf("; sleep %ds; %s; await dead node4 within 2m", 1+d.IntN(8), absence[1])
		if d.IntN(3) == 0 {
			wait = "; await dead node4 within 2m; " + absence[1] + d.oneOf("", "; sleep 30s")
		}
		out := inSim(t, seed, start+wait)
		got, took := math.NaN(), out.Awaited[0].Took.Seconds()
		for _, death := range out.History.Deaths {
			if strings.HasPrefix(string(death.Node), "node4:") {
				got = history.Seconds(death.Verdicts.Last())
			}
		}
		if !(math.Abs(got-took) <= polling) {
			t.Errorf("seed %d: %s\nthe last verdict counts at %v s, but the table has %s", seed, start+wait, got,
				lastRow(out))
		}
	}
}

// After a long absence, the other judges have agreed. The one that returns has only a suspicion at first.
func TestAwaitingADeathDoesNotShortenItsDetection(t *testing.T) {
	needs.Seconds(t)
	for _, cluster := range []string{"library", "brr", "swim", "all-to-all"} {
		for _, absence := range absences {
			start := fmt.Sprintf("cluster 6 %s monitor=off; allow dead others; await settled; kill node4; %s; sleep 1m; %s; ",
				cluster, absence[0], absence[1])
			awaited, slept := inSim(t, 1, start+"await dead node4"), inSim(t, 1, start+"sleep 30s")
			if got, want := awaited.History.Deaths[0].Verdicts.Last(), slept.History.Deaths[0].Verdicts.Last(); got != want {
				t.Errorf("%s: detected after %v with await dead, and after %v with sleep", start, got, want)
			}
			if late := inSim(t, 1, start+"sleep 30s; await dead node4"); lastRow(late) != lastRow(awaited) {
				t.Errorf("%s: the table has %s, but after a sleep %s", start, lastRow(awaited), lastRow(late))
			}
		}
	}
}

// A judge that restarts after a death may still hear of the dead node, and decide later than the others.
func TestARestartedJudgeCountsOnlyIfNoOtherIsLeft(t *testing.T) {
	const start = "cluster 6 all-to-all monitor=off; await settled; kill node4; sleep 5s; "
	detection := func(end string) time.Duration { return inSim(t, 1, start+end).History.Deaths[0].Verdicts.Last() }
	want := detection("await dead node4")
	for _, end := range []string{
		"await dead node4; sleep 30s", "sleep 6s; expect dead node4; sleep 30s", "sleep 30s; await dead node4", "sleep 30s",
		"sleep 7s; restart node4",
	} {
		if got := detection("restart node2; " + end); got != want {
			t.Errorf("%s: detected after %v, want %v", end, got, want)
		}
	}
	if got := detection("restart node2; sleep 1s; kill node1 node3 node5 node6; sleep 30s"); got < want+3*time.Second {
		t.Errorf("detected after %v, want the later verdict of the only judge", got)
	}
}

// The run ends while node2 only suspects the dead node.
func TestALateSuspicionDoesNotUndoADetection(t *testing.T) {
	out := inSim(t, 4, "cluster 5 rr+agree monitor=off; await settled; pause node1; kill node4; sleep 13s; "+
		"restart node2; await dead node4; resume node1; sleep 6s")
	if missed := history.Missed(out.History); out.Verdict != harness.Pass || missed != 0 {
		t.Errorf("%s %q with %v deaths missed, want a pass with none", out.Verdict, out.Reasons, missed)
	}
}

// A judge that has just returned only suspects the dead node. It never decides if it then loses its peers' messages,
// because its quorum keeps it from going on alone.
func TestAllChecksWaitForAJudgeThatReturns(t *testing.T) {
	needs.Seconds(t)
	for _, absence := range absences {
		for fault, want := range map[string]harness.Verdict{"": harness.Pass, "; loss 100% to node2": harness.Fail} {
			for _, check := range []string{"await dead node4", "expect dead node4", "converge nodes bound"} {
				script := joinLines([]string{
					"cluster 6 library quorum=4; allow dead others; await settled", absence[0], "kill node4; sleep 1m",
					absence[1] + fault, check,
				})
				out := inSim(t, 1, script)
				if missed := history.Missed(out.History); out.Verdict != want || (missed == 0) != (want == harness.Pass) {
					t.Errorf("%s\n%s %q with %v deaths missed, want %s", script, out.Verdict, out.Reasons, missed, want)
				}
			}
		}
	}
}

// The monitor is a single judge. Nodes that all give the same verdicts must get the same counts.
func TestVerdictsPerJudgeDoNotDependOnTheJudges(t *testing.T) {
	pause := func(nodes string) string { return "; pause " + nodes + "; sleep 40s; resume " + nodes + "; sleep 40s" }
	for script, want := range map[string][3]float64{
		"faulty node2 node3" + pause("node2") + pause("node3"):                           {2, 4},
		"faulty node2 node3" + pause("node2 node3"):                                      {2, 4},
		"faulty node2" + pause("node2") + "; kill node5; await dead node5; faulty node3": {1, 2},
		"faulty node2; kill node5; await dead node5" + pause("node2"):                    {1, 2},
		"faulty node2; add; await joined" + pause("node2"):                               {1, 2},
		"faulty node2; pause node2; sleep 40s; kill node2":                               {1, 1},
	} {
		for _, cluster := range []string{"brr", "library"} {
			h := inSim(t, 1, "cluster 7 "+cluster+"; await settled; "+script+"; kill node6; await dead node6").History
			if got := [3]float64{history.FaultyFailed(h), history.Changes(h), history.Missed(h)}; got != want {
				t.Errorf("%s, %s: verdicts, changes and missed deaths are %v, want %v", cluster, script, got, want)
			}
		}
	}
}

func TestDeathsMissedByAJudgeThatWasAway(t *testing.T) {
	for script, want := range map[string]float64{
		"kill node4; pause node2; sleep 5s; resume node2":                                 1,
		"pause node2; kill node4; sleep 5s; resume node2":                                 1,
		"kill node4; pause node2; sleep 5s; resume node2; sleep 10s":                      0,
		"kill node4; pause node2; sleep 5s; expect dead node4; resume node2":              0,
		"faulty node2; pause node2; kill node4; sleep 10s":                                0,
		"partition node2,node4; sleep 30s; heal":                                          0,
		"kill node2 node4; sleep 30s; restart node2; sleep 5s; pause node2; resume node2": 0,
		"kill node4; pause node2; sleep 30s; resume node2; restart node4":                 0,
	} {
		out := inSim(t, 1, "cluster 6 library; await settled; "+script+cutShort)
		if got := history.Missed(out.History); got != want {
			t.Errorf("%s: %v deaths missed, want %v", script, got, want)
		}
	}
}

// A process that starts just before a death may never hear of the dead node.
func TestAwaitDeadSettlesWhetherANewProcessIsAJudge(t *testing.T) {
	const start = "cluster 6 brr monitor=off; await settled; loss 100% to node4; " +
		"restart node4; allow dead node4; kill node6; sleep 20s; heal; sleep 1m"
	for end, want := range map[string]float64{ // the end of a whole script settles it too
		cutShort: 1, "": 0, "; await dead node6" + cutShort: 0, "; expect dead node6" + cutShort: 0,
	} {
		if got := history.Missed(inSim(t, 34, start+end).History); got != want {
			t.Errorf("%s: %v deaths missed, want %v", start+end, got, want)
		}
	}
}

func TestVerdictsAboutAFaultyNodeCountWhateverItsFault(t *testing.T) {
	for _, cluster := range []string{"brr", "library"} {
		for script, want := range map[string]float64{
			"faulty node2; pause node2; await dead node2; resume node2":                          2,
			"pause node2; faulty node2; await dead node2; resume node2":                          2,
			"faulty node2; partition node2; await dead node2; heal":                              2,
			"faulty node2; loss 100% from node2; await dead node2; heal":                         2,
			"faulty node2; pause node2; await dead node2; resume node2; sleep 20s; faulty node2": 2,
			"faulty node2; pause node2; sleep 2s; resume node2":                                  0,
			"faulty node2; pause node2; kill node2; await dead node2; restart node2":             0,
		} {
			out := inSim(t, 1, "cluster 5 "+cluster+"; await settled; "+script+"; await alive node2")
			if got := history.Changes(out.History); got != want || out.Verdict != harness.Pass {
				t.Errorf("%s, %s: %v changes, want %v; %s", cluster, script, got, want, lastRow(out))
			}
		}
	}
}

// TestNodesOnSeveralLinesAddUp has each command that takes a list of nodes, except partition, which replaces the
// previous partition. The command is the line with NODES.
func TestNodesOnSeveralLinesAddUp(t *testing.T) {
	needs.Seconds(t)
	const silence = "loss 100% from node2 node3"
	near := cmpopts.EquateApprox(0.01, 0) // a restart takes some milliseconds
	for _, script := range []string{
		"kill NODES", "unplug NODES", "interrupt NODES", "pause NODES", "leave NODES", "restart NODES",
		"pause node2 node3; sleep 30s; resume NODES", "kill node2 node3; sleep 30s; restart NODES",
		"faulty NODES; " + silence, "faulty NODES; pause node2 node3", "pause node2 node3; faulty NODES",
		"allow dead NODES; " + silence, "loss 100% from NODES", "loss 100% to NODES", "cut NODES node1",
		"cut node1 NODES", "calls NODES node1 drop", "distance NODES node1 1s", silence + "; mend from NODES",
		"cut node1 node2,node3; mend node1 NODES",
	} {
		var apart []string
		for line := range strings.SplitSeq(script, "; ") {
			if apart = append(apart, strings.ReplaceAll(line, "NODES", "node2")); strings.Contains(line, "NODES") {
				apart = append(apart, strings.ReplaceAll(line, "NODES", "node3"))
			}
		}
		for _, cluster := range []string{"brr+agree", "library"} {
			run := func(lines string) result {
				lines += "; sleep 30s; expect alive node1"
				return resultOf(inSim(t, 1, "cluster 5 "+cluster+"; await settled; "+lines))
			}
			want := run(strings.ReplaceAll(script, "NODES", "node2,node3"))
			if diff := cmp.Diff(want, run(joinLines(apart)), near); diff != "" || want.Verdict == harness.Unknown {
				t.Errorf("%s, %s: %s\n%s", cluster, script, want.Verdict, diff)
			}
		}
	}
}
