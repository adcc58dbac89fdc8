package scenario

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/consensus"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
)

const lateHeartbeat = "cluster 6 rr fail=5s; await settled; kill node5 node6; "

func TestADeadNodeStaysDead(t *testing.T) {
	needs.NoRaceDetector(t)
	const byHand = "; expect rules; await settled; kill node8; menu 1; await results; sleep random; " +
		"kill node6 node7; menu 2; await results; expect false-failures 0; sleep 10s"
	for _, protocol := range []string{"random", "rr", "brr", "scrr"} {
		for seed := range needs.BySize[uint64](2, 200) {
			revived := 0
			count := func(_ time.Time, _ consensus.Input, events []consensus.Event) {
				if slices.ContainsFunc(events, func(e consensus.Event) bool { return e.Kind == consensus.Alive }) {
					revived++
				}
			}
			backend := sim.Backend{World: func(c sim.Config) (*sim.World, error) {
				w, err := sim.New(c)
				if err == nil {
					w.Observe(sim.Hooks{Input: count})
				}
				return w, err
			}}
			out := runOnBackend(t, backend, seed+1, "cluster 8 "+protocol+byHand)
			if out.Verdict != harness.Pass || revived > 0 {
				t.Errorf("%s, seed %d: %d withdrawn verdicts, %s %q", protocol, seed+1, revived, out.Verdict, out.Reasons)
			}
		}
	}
}

// The new monitor has had no call and no state map from the observers that resume.
func TestADeadNodeStaysDeadAtANewMonitor(t *testing.T) {
	needs.NoRaceDetector(t)
	for _, protocol := range []string{"random", "rr", "brr", "scrr"} {
		for _, script := range []string{
			"cluster 3 %s; expect rules; await settled; sleep random; kill node3; pause node1; restart monitor",
			"cluster 4 %s; expect rules; await settled; pause node1; sleep 4s; kill node3; restart monitor",
			"cluster 4 %s; expect rules; await settled; pause node1; sleep 6s; kill node3; restart monitor; " +
				"await dead node3 within 3*bound; resume node1; sleep 500ms; pause node1; sleep 15s",
			"cluster 5 %s; expect rules; await settled; kill monitor; sleep random; kill node3; pause node1; restart monitor",
		} {
			script = fmt.Sprintf(script, protocol) + "; await dead node3 within 3*bound; resume node1; " +
				"repeat 12 sleep 1s ;\texpect dead node3"
			for seed := range needs.BySize[uint64](1, 50) {
				if out := runOnBackend(t, sim.Backend{}, seed+1, script); out.Verdict != harness.Pass ||
					strings.Contains(fmt.Sprint(out.Notes), "withdr") {
					t.Errorf("%s, seed %d: %s %q %q", script, seed+1, out.Verdict, out.Reasons, out.Notes)
				}
			}
		}
	}
}

// An observer is paused after any number of its first calls to a new monitor.
func TestADeadNodeStaysDeadWheneverAnObserverPauses(t *testing.T) {
	needs.NoRaceDetector(t)
	protocols := []string{"random", "rr", "brr", "scrr"}
	for seed := range needs.BySize[uint64](9, 360) {
		script := fmt.Sprintf("cluster 4 %s; expect rules; await settled; restart monitor; sleep %dms; pause node1; "+
			"sleep 5s; kill node2; await dead node1 node2 within 3*bound; resume node1; sleep 15s; expect dead node2",
			protocols[seed%4], 100+seed%9*400)
		if out := runOnBackend(t, sim.Backend{}, seed+1, script); out.Verdict != harness.Pass {
			t.Errorf("%s, seed %d: %s %q", script, seed+1, out.Verdict, out.Reasons)
		}
	}
}

func TestAResumedObserverHardlyDelaysAReturn(t *testing.T) {
	needs.NoRaceDetector(t)
	for seed := range needs.BySize[uint64](1, 20) {
		out := runOnBackend(t, sim.Backend{}, seed+1, "cluster 6 brr; expect rules; await settled; faulty node6; "+
			"pause node3 node6; cut node6 monitor; restart monitor; await dead node6 within 3*bound; resume node3 node6; "+
			"await alive node6 within fail")
		if out.Verdict != harness.Pass {
			t.Errorf("seed %d: %s %q", seed+1, out.Verdict, out.Reasons)
		}
	}
}

func runOnBackend(t *testing.T, b harness.Backend, seed uint64, script string) Outcome {
	t.Helper()
	o := DefaultOptions()
	o.Backend, o.Seed, o.Runs, o.Unrecorded = b, seed, t.TempDir(), !strings.Contains(script, "expect rules")
	out, err := Run(t.Context(), o, "mine.txt", []byte(strings.ReplaceAll(script, "; ", "\n")+"\n"))
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// withoutStateMaps simulates nodes that report only their own state.
var withoutStateMaps = sim.Backend{Configure: func(c *sim.Config) { c.Lean = true }}

// withFault puts a network fault into a script, so that state maps may have been lost.
func withFault(script, fault string) string {
	return strings.Replace(script, "await settled; ", "await settled; "+fault+"; heal; ", 1)
}

const cutLink = "cut node1 monitor"

// With a T_fail of two rounds, a verdict and its withdrawal can both lie between two polls.
func TestALateHeartbeatIsNoFalseFailure(t *testing.T) {
	needs.NoRaceDetector(t)
	for _, start := range []string{
		lateHeartbeat + "menu 2",
		lateHeartbeat + "menu 2; repeat 9 sleep 2s ;\tmenu status",
		"cluster 6 rr fail=5s; await settled; menu 2; sleep 1s; kill node5 node6",
		"cluster 6 rr fail=5990ms; await settled; kill node5 node6; menu 2",
	} {
		withdrawn := 0
		for seed := range needs.BySize[uint64](5, 100) {
			out := runOnBackend(t, withoutStateMaps, seed+1, withFault(start, cutLink)+
				"; await results; expect false-failures 0; sleep 1s; expect dead node5 node6")
			if out.Verdict != harness.Pass {
				t.Fatalf("%s, seed %d: %s %q", start, seed+1, out.Verdict, out.Reasons)
			}
			count := out.Cases[0].FalseFailures
			if withdrawn += count; strings.Contains(fmt.Sprint(out.Notes), "subtracts") != (count > 0) {
				t.Errorf("%s, seed %d: %d false failures, and the notes %q", start, seed+1, count, out.Notes)
			}
		}
		if withdrawn == 0 {
			t.Errorf("%s: no verdict was withdrawn", start)
		}
	}
}

func TestNothingIsSubtractedIfTheMonitorCouldKnow(t *testing.T) {
	out := runOnBackend(t, withoutStateMaps, 1, lateHeartbeat+"menu 2; await results; expect false-failures 0")
	if !strings.Contains(fmt.Sprint(out.Reasons), "expected 0, got 1") || len(out.Notes) > 0 {
		t.Errorf("reasons %q and notes %q, want a false failure", out.Reasons, out.Notes)
	}
}

// resumed ends while an observer without state maps has revived the dead node6.
const resumed = "cluster 6 brr; await settled; kill node6; pause node1; sleep 30s; resume node1; sleep 7s; "

func TestExpectDeadNeverWaitsSilently(t *testing.T) {
	const plain = resumed + "expect dead node6"
	scripts := map[string]harness.Verdict{plain: harness.Fail, withFault(plain, "loss 0%"): harness.Fail}
	for _, fault := range []string{cutLink, "partition node2", "loss 10%", "network servers lose 10%"} {
		scripts[withFault(plain, fault)], scripts[plain+"; "+fault] = harness.Pass, harness.Fail
	}
	for script, want := range scripts {
		out := runOnBackend(t, withoutStateMaps, 1, script)
		if out.Verdict != want || !strings.Contains(fmt.Sprint(out.Reasons, out.Notes), "withdr") {
			t.Errorf("%s: %s %q, notes %q, want %s and the withdrawal", script, out.Verdict, out.Reasons, out.Notes, want)
		}
	}
}

func TestAJudgeThatMissedADeathHasWithdrawnNothing(t *testing.T) {
	const script = "\nawait joined\npause node1\nkill node4\nawait dead node4\nresume node1\nexpect dead node4\n" +
		"expect dead node2"
	for _, detector := range []string{"brr monitor=off", "library"} {
		out, said := runSettled(t, nil, "cluster 4 "+detector+script, func(o *Options) {
			o.Backend, o.Seed, o.Unrecorded = sim.Backend{}, 1, true
		})
		for _, text := range []string{said, fmt.Sprint(out.Reasons), fmt.Sprint(out.Notes)} {
			if strings.Contains(text, "withdr") || strings.Contains(text, "node4 alive") || !strings.Contains(text, "lack") {
				t.Errorf("%s: %s, want only that a node lacks the verdict", detector, text)
			}
		}
	}
}

func TestOnlyWithdrawalsAboutDeadNodesAreSubtracted(t *testing.T) {
	const (
		result = lateHeartbeat + "menu 2; await results; "
		during = "cluster 6 brr; await settled; menu 2; "
		dies   = "; await alive node6; sleep 20s; kill node5 node6; await results; expect false-failures 0"
	)
	for script, reason := range map[string]string{
		result + "expect false-failures 1":            "",
		result + "expect false-failures 2":            "expected 2, got 1",
		result + "expect within 10s":                  "withdrew a verdict about node6",
		resumed + "await dead node6 within 8s":        "withdrew a verdict about node6",
		resumed + "expect dead node6":                 "",
		lateHeartbeat + "sleep 1s; expect dead node6": "has not declared node6 failed",

		during + "pause node6; await dead node6; resume node6" + dies:                    "expected 0, got 1",
		during + "allow dead node6; loss 100% from node6; await dead node6; heal" + dies: "expected 0, got 1",
	} {
		out := runOnBackend(t, withoutStateMaps, 1, withFault(script, cutLink))
		if (out.Verdict == harness.Pass) != (reason == "") || !strings.Contains(fmt.Sprint(out.Reasons), reason) {
			t.Errorf("%s: %s %q, want the reason %q", script, out.Verdict, out.Reasons, reason)
		}
	}
}

// A paused observer may hold a later heartbeat of the dead node than any that a new monitor has seen. After a
// partition, that heartbeat can reach the monitor through a peer first. The manual allows a withdrawal then, but the
// verdict must return.
func TestAResumedObserverRevivesNoDeadNode(t *testing.T) {
	needs.NoRaceDetector(t)
	for i := range needs.BySize(30, 1200) {
		d := drawer{rand.New(rand.NewPCG(uint64(i), 9))}
		cluster, delay, away := "4 brr", 1500, "pause node2; kill node4; await dead node2 node4; resume node2"
		if i >= 30 {
			cluster, delay = d.oneOf("4 ", "5 ")+d.oneOf("random", "rr", "brr", "scrr"), d.IntN(6000)
			away = d.oneOf(away, "partition node2; kill node4; await dead node2 node4; heal",
				"kill node4; pause node2; await dead node4; resume node2")
		}
		script := fmt.Sprintf("cluster %s; await settled; restart monitor; sleep %dms; %s; sleep 15s; await dead node4",
			cluster, delay, away)
		out := inSim(t, uint64(i+1), script)
		log := testfile.Read(t, filepath.Join(out.Folder, "events.jsonl"))
		revived := regexp.MustCompile(`(?s)"node4"\],"event":"declared dead".*"node4"\],"event":"declared alive"`).Match(log)
		if revived && !strings.Contains(away, "partition") || out.Verdict != harness.Pass {
			t.Errorf("seed %d: %s\n%s %q; node4 was declared alive: %t", i+1, script, out.Verdict, out.Reasons, revived)
		}
	}
}
