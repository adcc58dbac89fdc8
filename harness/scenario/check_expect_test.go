package scenario_test

import (
	"strings"
	"testing"

	"gossiprpc/harness"
)

// The checks of a test case are about the last awaited result. With an await too few, that is an earlier case.
func TestCheckOfAnEarlierCaseGetsANote(t *testing.T) {
	const checks = "; expect case 1; expect victims node3"
	for lines, notes := range map[string]int{
		"await results" + checks + "; kill node4; menu 1; await results; expect victims node4": 0,
		"await results; menu status" + checks:                                                  0,
		"await results; kill node4; menu 1; expect results 1":                                  0,
		"await results; kill node4; menu 1" + checks:                                           1,
		"await results; kill node4; menu 1" + checks + "; await results":                       1,
		"await results; restart node3; menu 3; sleep 40s" + checks:                             1,
		"sleep 40s; kill node4; menu 1; await results" + checks:                                1,
		"await dead node3; sleep 5s; restart node3; menu 3; await results":                     1,
	} {
		out := simulate(t, strings.ReplaceAll("cluster 5 brr; await settled; kill node3; menu 1; "+lines, "; ", "\n"))
		if strings.Count(strings.Join(out.Notes, "\n"), "a later test case had begun") != notes || out.Verdict != harness.Pass {
			t.Errorf("%s: %s with the notes %q, want a pass with %d", lines, out.Verdict, out.Notes, notes)
		}
	}
}

// Equal notes about several events must not be merged, or the log would explain only the first event.
func TestEachEventGetsItsOwnNote(t *testing.T) {
	out := simulate(t, "cluster 5 brr monitor=off\nawait settled\nrepeat 2 pause node2 ; kill node5 ; await dead node5 ; "+
		"resume node2 ; expect dead node5 ; restart node5 ; await alive node5 ; sleep 60s")
	if strings.Count(strings.Join(out.Notes, "\n"), "had to wait") != 2 || out.Verdict != harness.Pass {
		t.Errorf("%s with the notes %q, want a pass with one for each wait", out.Verdict, out.Notes)
	}
}
