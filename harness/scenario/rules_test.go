package scenario

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/history"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/needs"
)

// This file has examples of the five rules in [Words]. rules_search_test.go looks for scripts that break them.

const (
	passes    = "pass"
	monitored = "cluster 8 brr; await settled; "
	voting    = "cluster 8 brr monitor=off; await settled; "
	swimming  = "cluster 8 swim monitor=off; await settled; "
)

// wantResults simulates scripts with a seed. For each, results has [passes], or a part of the reasons for its failure.
func wantResults(t *testing.T, seed uint64, results map[string]string) {
	t.Helper()
	for script, want := range results {
		out := inSim(t, seed, script)
		reasons := strings.Join(out.Reasons, "\n")
		if want == passes && out.Verdict != harness.Pass ||
			want != passes && (out.Verdict != harness.Fail || !strings.Contains(reasons, want)) {
			t.Errorf("seed %d: %s\n%s %q, want %q", seed, script, out.Verdict, out.Reasons, want)
		}
	}
}

func TestAFalseFailureOfAnyJudgeFailsTheRun(t *testing.T) {
	needs.Seconds(t)
	t.Parallel()
	const (
		soak = "loss 30%; calm 10m; loss 0; sleep 1m; expect alive others"
		mute = "loss 100% from node8; sleep 1m; heal; await alive node8"
	)
	wantResults(t, 1, map[string]string{
		swimming + soak:                                               " declared it failed at ",
		swimming + soak + "; allow dead others":                       `write "allow dead others"`,
		swimming + "allow dead others; " + soak:                       passes,
		swimming + "allow alive others; " + soak:                      " declared it failed at ",
		swimming + "calm 10m; expect alive others":                    passes,
		swimming + "allow dead node8; " + mute:                        "is running, but node8 declared it failed",
		swimming + "faulty node8; " + mute:                            passes,
		monitored + mute:                                              "node8 is running, but the monitor declared it failed",
		monitored + "allow dead node7; " + mute:                       "node8 is running, but the monitor declared it failed",
		monitored + "allow dead node8; " + mute:                       passes,
		voting + "partition node8; sleep 1m; heal; await alive node8": passes,
	})
	if out := inSim(t, 1, swimming+soak); out.Measures["false_verdicts"] == 0 || out.Took < 11*time.Minute {
		t.Errorf("the run ended after %v with %v, want all of it, with its false failures", out.Took, out.Measures)
	}
}

func TestExpectAliveEndsTheAllowanceAfterAnAbsence(t *testing.T) {
	t.Parallel()
	for check, want := range map[string]harness.Verdict{"node1": harness.Pass, "node3": harness.Fail} {
		b := goodBackend() // its cluster has joined after 5 s
		b.wrongly, b.wronglyFrom, b.wronglyFor = "node3", 16*time.Second, time.Second
		if out := runScript(t, b, begin+"pause node3\nsleep 6s\nresume node3\nexpect alive "+check); out.Verdict != want {
			t.Errorf("expect alive %s: %s %q, want %s", check, out.Verdict, out.Reasons, want)
		}
	}
}

func TestLeftIsNotFailed(t *testing.T) {
	t.Parallel()
	wantResults(t, 4, map[string]string{
		"cluster 4 random monitor=off; await settled; leave node1; sleep 1s; restart node1; leave node2; sleep 1s; " +
			"restart node2; sleep 30s; expect alive others": passes,
	})
	for seed := range uint64(4) {
		out := inSim(t, seed+1, "cluster 12 brr monitor=off; await settled; leave node4; sleep 5s; restart node4; "+
			"sleep 1s; kill node4; await dead node4 within 1m")
		if row := out.Awaited[0]; row.Already || out.Verdict == harness.Pass && row.Took < 5*time.Second {
			t.Errorf("seed %d: %s, want a wait for the verdict", seed+1, lastRow(out))
		}
	}
}

func TestARunWaitsForTheVerdictsOnItsDeaths(t *testing.T) {
	needs.Seconds(t)
	t.Parallel()
	const massDeath = "cluster 8 library quorum=5; await settled; kill node3..node8; sleep 1m; "
	wantResults(t, 1, map[string]string{
		massDeath + "expect alive others": `quorum=5 forbids the verdict, because only 2 can vote; if you expect that, ` +
			`write "allow alive node3..node8"`,
		massDeath + "allow alive node3..node7; expect alive others":        `write "allow alive node8"`,
		massDeath + "allow alive node3..node8; expect alive others":        passes,
		massDeath + "faulty node3..node8; expect alive others":             passes,
		massDeath + "converge nodes 1m":                                    "does not consider node3 failed",
		monitored + "expect alive others; kill others":                     "no node is left to report",
		monitored + "expect alive others; kill node8; kill monitor":        passes,
		monitored + "expect alive others; kill node8; pause monitor":       passes,
		monitored + "expect alive others; pause node8":                     passes,
		voting + "expect alive others; pause node1; kill node8":            passes,
		monitored + "loss 10% to monitor; kill node8; converge monitor 5s": "has not declared node8 failed",
	})
	for _, cluster := range []string{monitored, voting, swimming} {
		short := inSim(t, 1, cluster+"kill node8; sleep 1s; expect alive others")
		long := inSim(t, 1, cluster+"kill node8; await dead node8")
		if got, want := short.Measures["verdict_s"], long.Measures["verdict_s"]; short.Verdict != harness.Pass ||
			got != want || want == 0 || short.Measures["deaths_missed"] != 0 {
			t.Errorf("%s: %s with %v, want a pass with a verdict after %v s", cluster, short.Verdict, short.Measures, want)
		}
	}
}

func TestARunGoesOnAfterItsLastRepair(t *testing.T) {
	t.Parallel()
	for from, want := range map[time.Duration]harness.Verdict{15 * time.Second: harness.Fail, 18 * time.Second: harness.Pass} {
		b := goodBackend() // the repair is at 6 s
		b.wrongly, b.wronglyFrom, b.wronglyFor = "node3", from, time.Second
		if out := runScript(t, b, begin+"pause node2\nsleep 1s\nresume node2\nexpect alive others"); out.Verdict != want {
			t.Errorf("a false failure at %v: %s %q, want %s", from, out.Verdict, out.Reasons, want)
		}
	}
}

func TestALimitCountsFromItsOwnEvent(t *testing.T) {
	needs.Seconds(t)
	t.Parallel()
	const (
		late   = "kill node8; sleep 15s; loss 1%; await dead node8 within "
		status = "menu status; await menu ' 0 failed'; "
		first  = "kill node8; menu 1; await menu Consensus Achieved; "
	)
	wantResults(t, 7, map[string]string{
		monitored + late + "10s":   `the limit counts from "kill node8"`,
		monitored + late + "30s":   passes,
		monitored + late + "bound": passes,
		monitored + "kill node8; sleep 12s; unplug node8; await dead node8 within 12s":           `"kill node8"`,
		monitored + "kill node8; sleep 15s; kill node7; await dead node7 node8 within 12s":       `"kill node8"`,
		monitored + "kill node8; sleep 1m; kill node7; await dead node7 node8 within 30s":        passes,
		monitored + "kill node8; sleep 1m; restart monitor; await dead node8 within 40s":         passes,
		monitored + "kill node8; menu 1; sleep 15s; loss 1%; await results within 10s":           "the limit counts from",
		monitored + "sleep 5m; await alive node8 within 1s":                                      passes,
		monitored + status + "kill node8; await dead node8; " + status + "expect alive others":   "timed out",
		monitored + status + "kill node8; await dead node8; menu status; await menu ' 1 failed'": passes,
		monitored + first + "kill node7; menu 1; await menu Consensus Achieved within 1s":        `"menu 1"`,
	})
}

func TestALineWithoutEffectIsRefused(t *testing.T) {
	t.Parallel()
	const check = "; expect alive others"
	for script, want := range map[string]string{
		swimming + "ghosts 10" + check:                     `write "[monitor] ghosts 10"`,
		swimming + "network servers lose 5%" + check:       "write monitor=on in the cluster line",
		swimming + "kill monitor" + check:                  "this cluster has no monitor",
		swimming + "repeat 2 sleep 1s ; menu 1" + check:    "this cluster has no monitor",
		"cluster 8 library; restart provider" + check:      "this cluster has no monitor",
		"env LOSS=100%; " + monitored + "add" + check:      "env sets $LOSS, which no later line reads",
		monitored + "stop loss" + check:                    "line 4 would never run",
		monitored + "menu 1;kill node8" + check:            "write each command on a line of its own",
		monitored + "leave node8" + check:                  "brr+agree or monitor=off",
		"cluster 8 brr tls=on key=new" + check:             "exclude each other",
		"cluster 8 brr fail=5s fail=6s" + check:            "fail=5s has no effect",
		"cluster 8 swim monitor=off gossip=1s" + check:     "swim has no gossip rounds",
		"cluster 8 classic; clock node1 1s" + check:        "never reads the wall clock",
		"cluster 8 classic; leave node1" + check:           "has no message for a departure",
		"cluster 8 swim monitor=on; converge nodes 1m":     "this cluster has a monitor, which gives the verdicts",
		monitored + "add" + check + "; -- notes.txt --; x": "notes.txt",

		swimming + "[monitor] ghosts 10" + check:                                     "",
		swimming + "sleep 5s; expect observers-wrong 1%":                             "",
		"env LOSS=1%; " + monitored + "loss $LOSS" + check:                           "",
		"cluster 4 swim monitor=off gossip=1s; await joined; sleep 2*gossip" + check: "",
		"cluster 4 swim monitor=off gossip=1s fail=2s; await joined" + check:         "",
		monitored + "[docker] stop" + check:                                          "",
		"[monitor] stop; " + swimming + "sleep 1s" + check:                           "",
		"cluster 8 swim monitor=on; await joined; ghosts 1" + check:                  "",
	} {
		o := DefaultOptions()
		o.Backend, o.Seed, o.Runs, o.Unrecorded = sim.Backend{}, 1, t.TempDir(), true
		out, err := Run(t.Context(), o, "mine.txt", []byte(regexp.MustCompile(`(\S); `).ReplaceAllString(script, "$1\n")))
		if want == "" && (err != nil || out.Verdict != harness.Pass) ||
			want != "" && (!errors.Is(err, ErrScript) || !strings.Contains(err.Error(), want)) {
			t.Errorf("%s: %s %q, %v; want %q", script, out.Verdict, out.Reasons, err, want)
		}
	}
}

func TestALineThatTheMenuRefusesFailsTheRun(t *testing.T) {
	t.Parallel()
	const check = "; expect alive others"
	wantResults(t, 1, map[string]string{
		monitored + "menu 1; menu 2" + check:                       `refused "menu 2": a test case is running`,
		monitored + "menu cancel" + check:                          `refused "menu cancel": no test case is running`,
		monitored + "menu forget node9" + check:                    `refused "menu forget node9": unknown node`,
		monitored + "expect alive others; menu cancel":             `refused "menu cancel"`,
		monitored + "menu 1; menu cancel; menu 2" + check:          passes,
		monitored + "menu status; menu help; menu collect" + check: passes,
	})
}

func TestRatesCoverTheWholeMeasurement(t *testing.T) {
	needs.Seconds(t)
	t.Parallel()
	const lossy = "allow dead others; loss 70%; sleep 5m; heal; await settled; sleep 40s; "
	wantResults(t, 7, map[string]string{
		monitored + lossy + "expect observers-wrong 1%":           "expected 0 to 1 % of the time",
		monitored + lossy + "calm 40s; expect observers-wrong 1%": passes,
	})
	wrong := func(lines string) float64 {
		return history.ObserversWrong(inSim(t, 7, monitored+"allow dead others; loss 70%; "+lines).History)
	}
	first, both := wrong("calm 5m"), wrong("calm 5m; heal; sleep 1m; calm 5m")
	if first == 0 || math.Abs(both-first/2) > 1e-6 {
		t.Errorf("observers were wrong for %v %% of one calm, and %v %% of it and a healthy one; want half", first, both)
	}
	// The time in which the run waits for its last verdicts does not count.
	if got := wrong("sleep 5m; kill node8"); got != first {
		t.Errorf("observers were wrong for %v %% until the last line, want %v %%", got, first)
	}
}

func TestAnAbsenceWithoutAVerdictMakesTheDetectionTimeALowerBound(t *testing.T) {
	t.Parallel()
	const split = swimming + "allow dead others; partition node3,node4; "
	h := inSim(t, 7, split+"sleep 1m").History
	times := []time.Duration{h.Deaths[0].Verdicts.Last(), h.Deaths[1].Verdicts.Last()}
	const poll = 200 * time.Millisecond
	between := slices.Min(times).Truncate(poll) + poll
	if between >= slices.Max(times) {
		t.Fatalf("the verdicts came after %v, want a gap between them", times)
	}
	h = inSim(t, 7, split+"sleep "+between.String()+"; heal").History
	if got, least := history.Verdict(h), history.Verdict(h.AtBest()); !math.IsInf(got, 1) || math.Abs(least-between.Seconds()) > 1e-6 {
		t.Errorf("the detection time is %v, and at least %v; want more than %v", got, least, between)
	}
}

func TestAnAcceptedDetectionIsFinal(t *testing.T) {
	needs.Seconds(t)
	t.Parallel()
	for _, later := range []string{"restart node1; sleep 5m", "resume node2; sleep 5m"} {
		const death = voting + "pause node2; kill node8; await dead node8"
		want, got := inSim(t, 1, death).History, inSim(t, 1, death+"; sleep 5m; "+later).History
		if a, b := want.Deaths[1].Verdicts.Last(), got.Deaths[1].Verdicts.Last(); a != b || a == history.None {
			t.Errorf("%s: the detection time changes from %v to %v", later, a, b)
		}
	}
}

func TestAnAddedNodeHasAllSeedsAndTheEarlierFaults(t *testing.T) {
	t.Parallel()
	wantResults(t, 1, map[string]string{
		swimming + "kill node1..node4; await dead node1..node4; add; await alive node9":                          passes,
		monitored + "allow dead node8; loss 100% from node8; await dead node8; add; sleep 2m; expect dead node8": passes,
		monitored + "allow dead node8; cut node8 others; cut node8 monitor; await dead node8; add; sleep 2m; " +
			"expect dead node8": passes,
	})
}

func TestTheScriptOfASessionKeepsItsJudge(t *testing.T) {
	t.Parallel()
	o := DefaultOptions()
	o.Backend, o.Seed, o.Runs, o.Unrecorded = sim.Backend{}, 1, t.TempDir(), true
	o.Protocol = "swim"
	s, err := Open(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(s.Do("kill monitor"), s.Close()); err != nil {
		t.Fatal(err)
	}
	o.OwnVerdicts = true
	if err := o.CheckLines("script.txt", []byte(s.Script())); err != nil {
		t.Errorf("%s: %v", s.Script(), err)
	}
}

func TestACheckOfARateCoversTheCalmSinceTheLastCheck(t *testing.T) {
	t.Parallel()
	const (
		healthy = monitored + "allow dead others; calm 10m; expect observers-wrong 10%; loss 100%; sleep 20s; calm 1m; "
		broken  = monitored + "allow dead others; loss 100%; sleep 20s; calm 1m; expect observers-wrong 90%..100%; "
	)
	wantResults(t, 1, map[string]string{
		healthy + "expect observers-wrong 10%":                                   "got 100 %",
		healthy + "expect observers-wrong 90%..100%; expect observers-wrong 10%": "got 100 %",
		broken + "heal; sleep 1m; calm 1m; expect observers-wrong 1%":            passes,
	})
}

func TestARestartDoesNotHideAMissedDeath(t *testing.T) {
	needs.Seconds(t)
	t.Parallel()
	const (
		massDeath = "cluster 8 library quorum=5; await settled; kill node3..node8; "
		back      = "restart node3..node8; sleep 30s; expect alive others"
	)
	wantResults(t, 1, map[string]string{
		massDeath + "sleep 10m; " + back:                                                                      `write "allow alive node3..node8"`,
		massDeath + "sleep 10m; allow alive node3..node8; " + back:                                            passes,
		massDeath + "sleep 10m; loss 1%; heal; " + back:                                                       `write "allow alive node3..node8"`,
		massDeath + "sleep 10m; pause node1 node2; resume node1 node2; " + back:                               "allow alive",
		monitored + "cut others monitor; kill node8; sleep 10m; pause monitor; resume monitor; restart node8": "allow alive",
		massDeath + "sleep 10m; expect alive others; restart node1 node2":                                     "allow alive",
		monitored + "cut others monitor; kill node8; sleep 10m; kill monitor":                                 "allow alive",
		massDeath + "sleep 10s; " + back:                                                                      passes,
		monitored + "kill node8; sleep 10m; restart node8; await alive node8":                                 passes,
	})
}

func TestAShortAbsenceLeavesTheDetectionTimeExact(t *testing.T) {
	t.Parallel()
	for _, absence := range []string{
		"kill node3; sleep 2s; restart node3", "unplug node3; sleep 2s; restart node3", "pause node3; sleep 2s; resume node3",
	} {
		out := inSim(t, 1, monitored+absence+"; sleep 1m; kill node4; await dead node4")
		if got, want := history.Verdict(out.History), out.History.Deaths[1].Verdicts.Last().Seconds(); got != want {
			t.Errorf("%s: the detection time is %v, want %v", absence, got, want)
		}
	}
}

func TestAllowOthersCoversAddedNodes(t *testing.T) {
	t.Parallel()
	const mute = "add; await joined; loss 100% from node9; await dead node9"
	wantResults(t, 1, map[string]string{
		monitored + "allow dead others; " + mute:       passes,
		monitored + "allow dead node1..node8; " + mute: "node9 is running",
		monitored + "allow alive others; " + mute:      "node9 is running",
	})
}

func TestANodeThatLeavesWhileItIsAwayIsNoMissedDeath(t *testing.T) {
	t.Parallel()
	for _, away := range []string{
		"pause node4; leave node4; sleep 1s; resume node4", "pause node4; sleep 1s; resume node4; leave node4",
	} {
		out := inSim(t, 1, voting+away+"; sleep 1m; kill node2; await dead node2")
		if out.Verdict != harness.Pass || out.Measures["deaths_missed"] != 0 || out.Measures["verdict_s"] == 0 {
			t.Errorf("%s: %s with %v, want a pass with a detection time", away, out.Verdict, out.Measures)
		}
	}
}

func TestALeaveThatNobodyHearsKeepsItsDetectionTime(t *testing.T) {
	t.Parallel()
	for _, away := range []string{"partition node8; sleep 2s; leave node8", "pause node8; leave node8; sleep 2s; kill node8"} {
		if out := inSim(t, 1, voting+away+"; await dead node8"); out.Verdict != harness.Pass || out.Measures["verdict_s"] == 0 {
			t.Errorf("%s: %s with %v, want a pass with a detection time", away, out.Verdict, out.Measures)
		}
	}
}

func TestANodeThatHasLeftOwesNoVerdict(t *testing.T) {
	t.Parallel()
	for _, end := range []string{"kill", "unplug", "interrupt"} {
		wantResults(t, 1, map[string]string{swimming + "leave node8; sleep 30s; " + end + " node8; expect alive others": passes})
	}
}

// The monitor must hear of a restarted node within about a heartbeat interval of the repair, at any phase of its calls.
func TestARestartBehindAFaultIsSeenSoonAfterTheRepair(t *testing.T) {
	t.Parallel()
	results := map[string]string{}
	for wait := 16 * time.Second; wait < 20*time.Second; wait += 400 * time.Millisecond {
		results[fmt.Sprintf("%skill node7; await dead node7; partition node7; restart node7; sleep %v; heal; "+
			"await alive node7 within 1.7s", monitored, wait)] = passes
	}
	wantResults(t, 1, results)
}

// Nodes whose calls are slow, or have been, must still look for seeds that have left.
func TestSlowNodesFindTheirSeedsAgain(t *testing.T) {
	t.Parallel()
	results := map[string]string{}
	for _, detector := range []string{"random", "brr", "scrr", "library"} {
		results["cluster 7 "+detector+" monitor=off heartbeat=200ms gossip=200ms fail=2s; distance node5 node1..node7 200ms; "+
			"await joined within 90s; sleep 4s; leave node1..node4; sleep 5s; restart node1..node4; await joined within 1m"] = passes
	}
	wantResults(t, 1, results)
}

// A registration can arrive although its answer comes too late. The node must send heartbeats all the same.
func TestARestartedNodeReachesADistantMonitor(t *testing.T) {
	t.Parallel()
	results := map[string]string{}
	for _, delay := range []string{"500ms", "1s"} {
		results["cluster 4 brr; await settled; network servers delay 100% "+delay+
			"; kill node4; await dead node4; restart node4; menu 3; await results"] = passes
	}
	wantResults(t, 1, results)
}

// The verdict was right, whatever tells the monitor first that the node is back: a peer, its registration, or a heartbeat.
func TestARestartBehindAFaultIsNoFalseFailure(t *testing.T) {
	needs.Seconds(t)
	t.Parallel()
	results := map[string]string{}
	for _, fault := range []string{"cut node7 monitor", "partition node7", "partition node7,provider"} {
		for seconds := 16; seconds < 31; seconds++ {
			results[fmt.Sprintf("%skill node7; await dead node7; menu 3; %s; restart node7; sleep %ds; heal; "+
				"await results; expect false-failures 0", monitored, fault, seconds)] = passes
		}
	}
	wantResults(t, 1, results)
}

// A node that cannot call out lives by its answers alone. They count even if a new connection takes most of T_fail.
func TestADistantNodeThatOnlyAnswersIsNotDeclaredFailed(t *testing.T) {
	t.Parallel()
	results := map[string]string{}
	for _, detector := range []string{"random", "rr", "brr", "scrr", "library"} {
		for _, far := range [][2]string{
			{"heartbeat=1s gossip=3s fail=10s", "3s"},
			{"heartbeat=200ms gossip=200ms fail=2s", "600ms"},
		} {
			results[fmt.Sprintf("cluster 6 %s monitor=off %s; distance node6 node1..node5 %s; await joined within 3m; sleep 1m; "+
				"calls node6 node1..node5 refuse; sleep 2m; expect alive node6", detector, far[0], far[1])] = passes
		}
	}
	wantResults(t, 1, results)
}

// A silent death costs calls that must go unanswered, which takes several rounds if those are short.
func TestVotersFindASilentDeathWithinTheBound(t *testing.T) {
	t.Parallel()
	for seed := range uint64(3) {
		results := map[string]string{}
		for _, detector := range []string{"random", "rr", "brr", "scrr"} {
			for _, nodes := range []int{5, 8, 13} {
				results[fmt.Sprintf("cluster %d %s monitor=off heartbeat=200ms gossip=200ms fail=2s; await joined; sleep 5s; "+
					"unplug node4; await dead node4", nodes, detector)] = passes
			}
		}
		// The long timeout of the calls must not delay the verdict.
		results["cluster 8 brr monitor=off heartbeat=200ms gossip=200ms fail=2s; await settled; unplug node4; "+
			"await dead node4 within 5.1s"] = passes
		wantResults(t, seed+1, results)
	}
}

// Two survivors that have declared each other failed, like all the others, call each other within one turn of retries.
func TestSwimSurvivorsFindEachOtherAmongTheDead(t *testing.T) {
	needs.Seconds(t)
	t.Parallel()
	for seed := range uint64(30) {
		wantResults(t, seed+1, map[string]string{
			"cluster 12 swim monitor=off; await joined; allow dead others; allow alive others; partition node2; " +
				"kill node3..node12; sleep 10m; heal; converge nodes 2m": passes,
		})
	}
}

// A member whose machine was out of reach returns, also if each call to it now takes longer than T_fail.
func TestALibraryMemberReturnsOverASlowLink(t *testing.T) {
	t.Parallel()
	results := map[string]string{}
	for _, roundTrip := range []string{"1900ms", "2s", "2200ms"} {
		for _, away := range []string{"partition node4; sleep 20s; heal", "unplug node4; sleep 20s; restart node4"} {
			results["cluster 5 library; await joined; allow dead others; distance node4 node1,node2,node3,node5 "+roundTrip+"; "+
				away+"; await alive node4 within 30s"] = passes
		}
	}
	wantResults(t, 1, results)
}

func TestANodeThatIsAddedInAPartitionJoinsTheJudges(t *testing.T) {
	t.Parallel()
	const death = "; sleep 40s; add; sleep 10s; kill node2; await dead node2; expect alive node9"
	results := map[string]string{
		monitored + "partition monitor,provider,node1..node5 node6..node8" + death: passes,
	}
	for _, start := range []string{voting, "cluster 8 library; await settled; ", swimming} {
		results[start+"partition node1..node5 node6..node8"+death] = passes
		results[start+"partition node1..node8"+death] = passes
		results[start+"kill node8; await dead node8; partition node1..node5 node6,node7"+death] = passes
	}
	wantResults(t, 1, results)
}

func TestTheAdviceOnFalseFailuresMendsAllSeeds(t *testing.T) {
	needs.Seconds(t)
	t.Parallel()
	advice := regexp.MustCompile(`write "([^"]+)" after`)
	for faults, want := range map[string]string{
		"allow dead node5; cut others node5; sleep 30s; heal; converge nodes 60s": "faulty node5",
		"loss 40%; sleep 3m; heal; converge nodes 2m":                             "allow dead others",
	} {
		const start = "cluster 8 swim monitor=off; await joined; "
		for seed := range uint64(6) {
			reasons := strings.Join(inSim(t, seed+1, start+faults).Reasons, "\n")
			if found := advice.FindStringSubmatch(reasons); reasons != "" && (found == nil || found[1] != want) {
				t.Errorf("seed %d: %s: %s, want the advice %q", seed+1, faults, reasons, want)
			}
			wantResults(t, seed+1, map[string]string{start + want + "; " + faults: passes})
		}
	}
	out := inSim(t, 1, "cluster 8 swim monitor=off; await joined; allow dead node5; cut others node5; sleep 30s; "+
		"heal; converge nodes 60s")
	if want := fmt.Sprintf(" of %g false failures ", out.Measures["false_verdicts"]); !strings.Contains(fmt.Sprint(out.Reasons), want) {
		t.Errorf("%q, want %q as in the table", out.Reasons, want)
	}
}
