package scenario_test

import (
	"strings"
	"testing"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/model/syntax"
)

// wantNotes runs scripts that must pass. For each, notes has the beginning of its only note, or "" if it has none.
func wantNotes(t *testing.T, notes map[string]string) {
	t.Helper()
	for lines, want := range notes {
		out := simulate(t, strings.ReplaceAll(lines, "; ", "\n")+"\n")
		asWanted := len(out.Notes) == 1 && strings.HasPrefix(out.Notes[0], want)
		if want == "" {
			asWanted = len(out.Notes) == 0
		}
		if out.Verdict != harness.Pass || !asWanted {
			t.Errorf("%s: %s %q with the notes %q, want a pass with %q", lines, out.Verdict, out.Reasons, out.Notes, want)
		}
	}
}

const (
	sixNodes      = "cluster 6 brr; await settled; "
	sixNodesAlone = "cluster 6 brr monitor=off; await settled; "
)

func TestConvergeWithoutAVerdictGetsANote(t *testing.T) {
	t.Parallel()
	const note = syntax.NoVerdictNote
	wantNotes(t, map[string]string{
		sixNodes + "converge monitor 1s":                                                        "",
		sixNodes + "kill node6; converge monitor bound":                                         "",
		sixNodes + "pause node6; await dead node6; converge monitor bound":                      "",
		sixNodes + "pause node6; converge monitor bound bound":                                  "",
		sixNodes + "partition node6; await dead node6; heal; converge monitor bound":            "",
		sixNodes + "pause node6; converge monitor bound":                                        note,
		sixNodes + "pause node6; repeat 2 converge monitor bound":                               note,
		sixNodes + "partition node5,node6; converge monitor bound; heal":                        note,
		sixNodes + "kill monitor; kill node6; sleep 30s; restart monitor; converge monitor 5s":  note,
		sixNodes + "kill others; converge monitor bound":                                        note,
		sixNodes + "loss 10% to monitor; kill node6; converge monitor bound bound":              "",
		sixNodes + "loss 10% to monitor; kill node6; converge monitor 5s 1m":                    note,
		sixNodes + "loss 10% from monitor; kill node6; converge monitor 5s 1m":                  note,
		sixNodes + "pause node6; converge monitor 5s 1m":                                        note,
		sixNodes + "allow dead node6; loss 100% from node6; converge monitor 1s 1m":             note,
		sixNodes + "cut node6 monitor; converge monitor 1s 1m":                                  "",
		sixNodesAlone + "pause node6; converge nodes 1m 1m":                                     "",
		sixNodesAlone + "kill node6; converge nodes 1m":                                         "",
		sixNodesAlone + "leave node6; converge nodes 1m":                                        "",
		sixNodesAlone + "partition node6; await dead node6; converge nodes 1m":                  "",
		sixNodesAlone + "kill node6; await dead node6; restart node3; converge nodes 1m":        "",
		sixNodesAlone + "partition node6; converge nodes 1m":                                    note,
		sixNodesAlone + "pause node6; converge nodes 1m":                                        note,
		sixNodesAlone + "kill others; converge nodes 1m":                                        note,
		sixNodesAlone + "kill node6; restart others; converge nodes 1m":                         note,
		"cluster 6 library; await settled; leave node6; converge nodes 1m":                      "",
		"cluster 6 library; await settled; kill node6; sleep 5m; converge nodes 1m":             "",
		"cluster 6 swim monitor=off; await settled; kill node6; sleep 10m; converge nodes 1m":   "",
		"cluster 6 brr+agree; await settled; pause node6; sleep 1m; converge nodes 1m":          "",
		"cluster 6 brr+agree; await settled; leave node6; sleep 1m; converge monitor 1m":        "",
		"cluster 6 brr+agree; await settled; kill node6; pause node5; converge nodes 1m bound":  "",
		"cluster 6 brr+agree; await settled; kill monitor; partition node6; converge nodes 10s": note,
	})
}

func TestAFalseFailureOfSingleJudgesGetsANote(t *testing.T) {
	t.Parallel()
	const (
		note  = syntax.FalseFailureNote
		swim  = "cluster 8 swim monitor=off; await settled; "
		soak  = "loss 30%; calm 10m; heal; sleep 1m; expect alive node1..node8"
		twice = "kill node7 node8; await dead node7 node8; restart node7 node8; await alive node7 node8"
	)
	wantNotes(t, map[string]string{
		swim + soak:                                                             note,
		swim + twice + "; sleep 1m; " + soak:                                    note,
		swim + "allow dead node1; " + soak:                                      note,
		swim + "allow dead others; " + soak:                                     "",
		swim + "calm 10m; expect alive node1..node8":                            "",
		swim + "pause node8; await dead node8; resume node8; await alive node8": "",
		"cluster 8 brr; await settled; " + soak:                                 "",
	})
}

// A node that restarts can learn the old verdict on another one that has just returned. The help allows that.
func TestAnAllowedFalseFailureGetsNoNote(t *testing.T) {
	t.Parallel()
	lines := "cluster 8 swim monitor=off; await settled; kill node7 node8; await dead node7 node8; " +
		"restart node7 node8; await alive node7 node8"
	withMistakes := 0
	for seed := uint64(1); seed <= 20; seed++ {
		out := runLines(t, seed, strings.Split(lines, "; "), func(harness.Cluster) {})
		if out.Verdict != harness.Pass || len(out.Notes) > 0 {
			t.Errorf("seed %d: %s %q with the notes %q, want a pass without one", seed, out.Verdict, out.Reasons, out.Notes)
		}
		withMistakes += min(1, len(out.History.Mistakes))
	}
	if withMistakes == 0 {
		t.Error("no run has had a false failure")
	}
}

func TestAwaitOfOldTextGetsANote(t *testing.T) {
	t.Parallel()
	const (
		note      = syntax.OldTextNote
		firstCase = sixNodes + "kill node6; menu 1; await menu Consensus Achieved; "
		status    = sixNodes + "menu status; await menu 6 alive; "
	)
	wantNotes(t, map[string]string{
		firstCase + "await menu Consensus Achieved":                                            "",
		firstCase + "kill node5; menu 1; sleep 40s; await menu Consensus Achieved":             "",
		firstCase + "kill node5; menu 1; await menu '(?s)Consensus Achieved.*Consensus Ach'":   "",
		firstCase + "kill node5; menu 1; await menu Consensus Achieved":                        note,
		firstCase + "kill node5; menu 1; await menu Consensus Achieved within bound":           note,
		status + "menu status; await menu 6 alive within 1s; await menu 0 failed":              "",
		status + "kill node6; await dead node6; menu status; await menu 5 alive":               "",
		status + "kill node6; await dead node6; menu status; await menu 6 alive within 10s":    note,
		status + "kill node6; restart monitor; sleep 1m; menu status; await menu 6 alive":      note,
		status + "restart monitor; sleep 1m; menu status; sleep 1s; await menu 6 alive":        "",
		sixNodes + "await menu Test Case; menu status; sleep 1s; await menu 6 alive within 5s": "",
	})
}

func TestUnreadVariableWithASettingsNameGetsANote(t *testing.T) {
	t.Parallel()
	const (
		alive = sixNodes + "expect alive others"
		note  = "env in line 1 sets $"
	)
	wantNotes(t, map[string]string{
		"env LOSS=30%; " + alive:                        note + "LOSS,",
		"env loss=30%; " + alive:                        note + "loss,",
		"env 'LOSS=30 %'; " + alive:                     note + "LOSS,",
		"env SEED=7; " + alive:                          note + "SEED,",
		"env PYTHON_NODES=local; " + alive:              note + "PYTHON_NODES,",
		"env REPEAT=20; " + alive:                       note + "REPEAT,",
		"env PAUSE=1s NODES=16; " + alive:               note + "NODES,",
		"env LOSS=30%; " + alive + " # $LOSS":           note + "LOSS,",
		alive + "; env FAIL=1s":                         "env in line 4 sets $FAIL,",
		"env LOSS=30%; " + alive + "; loss $LOSS":       "",
		"env FAIL=1s; env B=${FAIL}; " + alive:          "",
		"env UNUSED=1; " + alive:                        "",
		"env LOSS; " + alive:                            "", // the line prints the variable
		"env LOSS=30%; " + alive + "; [ssh] exec ./lab": "",
	})
}
