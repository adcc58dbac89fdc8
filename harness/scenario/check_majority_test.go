package scenario_test

import (
	"strings"
	"testing"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/harness/scenario"
	"gossiprpc/internal/needs"
)

func TestScriptsKnowTheWaitForAMajority(t *testing.T) {
	needs.Seconds(t)
	const gradual = "pause node1; kill node4 node5; await dead node4 node5; kill node6; await dead node6; " +
		"kill node3; await dead node3; sleep 2m; resume node1; "
	for name, c := range map[string]struct{ option, lines, fails string }{
		"most die":            {"", "kill node2..node6; await dead node2..node6 within bound", ""},
		"most die at the end": {"", "kill node3..node6", ""},
		"one more dies":       {"", "kill node3..node6; sleep 10s; kill node2; await dead node2", ""},
		"a judge returns":     {"", gradual + "await dead node3..node6", ""},
		"a long partition":    {"", "partition node5,node6; sleep 7m; heal; await alive others", ""},
		"a long loss":         {"", "allow dead node5; loss 100% to node5; sleep 7m; heal", ""},
		"a long cut":          {"", "allow dead node5; cut node5 others; cut others node5; sleep 7m; heal", ""},
		"a long firewall": {
			"", "allow dead node5; calls node5 others refuse; calls others node5 refuse; sleep 7m; heal", "",
		},
		"a quorum that is met":    {"quorum=4", "kill node5 node6; await dead node5 node6", ""},
		"a wait below the quorum": {"quorum=4", "kill node4..node6; await dead node4", "quorum=4 forbids the verdict"},
		"an end below the quorum": {"quorum=4", "kill node4..node6", "0.0 s after \"kill node4..node6\": quorum=4 forbids"},
		"an earlier verdict": {
			"quorum=5", "kill node6; await dead node6; allow alive node5; kill node5; await dead node6", "",
		},
		// The judges are in contact with half of the nodes, so the wait is no excuse.
		"two halves": {
			"", "calls node1..node3 node4..node6 refuse; calls node4..node6 node1..node3 refuse; sleep 7m",
			"is running, but",
		},
	} {
		for _, detector := range []string{"library", "brr monitor=off"} {
			t.Run(name+"/"+detector, func(t *testing.T) {
				o := simtest.Options(t, 1)
				o.Unrecorded = true
				script := "cluster 6 " + detector + " " + c.option + "; await settled; expect alive others; " + c.lines
				out, err := scenario.Run(t.Context(), o, "s.txt", []byte(strings.ReplaceAll(script, "; ", "\n")))
				reasons := strings.Join(out.Reasons, "; ")
				if err != nil || (out.Verdict == harness.Pass) != (c.fails == "") || !strings.Contains(reasons, c.fails) {
					t.Errorf("%s: %s, %v; want %q", out.Verdict, reasons, err, c.fails)
				}
			})
		}
	}
}
