package scenario

import (
	"fmt"
	"strings"
	"testing"

	"gossiprpc/harness"
	"gossiprpc/internal/needs"
)

const lateHeartbeat = "cluster 6 rr fail=5s; await settled; kill node5 node6; "

// With a T_fail of two rounds, a verdict and its withdrawal can both lie between two polls.
func TestALateHeartbeatIsNoFalseFailure(t *testing.T) {
	for _, start := range []string{
		lateHeartbeat + "menu 2",
		lateHeartbeat + "menu 2; repeat 9 sleep 2s ;\tmenu status",
		"cluster 6 rr fail=5s; await settled; menu 2; sleep 1s; kill node5 node6",
		"cluster 6 rr fail=5990ms; await settled; kill node5 node6; menu 2",
	} {
		withdrawn := 0
		for seed := range needs.BySize[uint64](5, 100) {
			out := inSim(t, seed+1, start+"; await results; expect false-failures 0; sleep 1s; expect dead node5 node6")
			if out.Verdict != harness.Pass {
				t.Fatalf("%s, seed %d: %s %q", start, seed+1, out.Verdict, out.Reasons)
			}
			count := out.Cases[0].FalseFailures
			if withdrawn += count; (len(out.Notes) > 0) != (count > 0) {
				t.Errorf("%s, seed %d: %d false failures, and the notes %q", start, seed+1, count, out.Notes)
			}
		}
		if withdrawn == 0 {
			t.Errorf("%s: no verdict was withdrawn", start)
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
		result + "expect false-failures 1":                       "",
		result + "expect false-failures 2":                       "expected 2, got 1",
		result + "expect within 10s":                             "withdrew a verdict about node6",
		lateHeartbeat + "sleep 10s; await dead node6 within 11s": "withdrew a verdict about node6",
		lateHeartbeat + "sleep 10s; expect dead node6":           "",
		lateHeartbeat + "sleep 1s; expect dead node6":            "has not declared node6 failed",

		during + "pause node6; await dead node6; resume node6" + dies:                    "expected 0, got 1",
		during + "allow dead node6; loss 100% from node6; await dead node6; heal" + dies: "expected 0, got 1",
	} {
		out := inSim(t, 1, script)
		if (out.Verdict == harness.Pass) != (reason == "") || !strings.Contains(fmt.Sprint(out.Reasons), reason) {
			t.Errorf("%s: %s %q, want the reason %q", script, out.Verdict, out.Reasons, reason)
		}
	}
}
