package chaos

import (
	"testing"
	"time"

	"gossiprpc/internal/consensus"
)

// Each verdict here is older than the detection bound. Only the length of the dispute may excuse its withdrawal.
func TestOnlyADisputeOfAWholeBoundExcusesAWithdrawal(t *testing.T) {
	for _, name := range []string{"random", "rr", "brr", "scrr"} {
		for percent, want := range map[int]bool{0: false, 50: false, 90: false, 100: true, 150: true} {
			truth := passed(t, name, "sleep 30s; kill node4; sleep 3m")
			verdict, stands := truth.standing["node4"]
			if !stands {
				t.Fatalf("%s: node4 has no verdict to withdraw", name)
			}
			verdict.unanimousAt -= truth.parameters.DetectionBound(4, 1) * time.Duration(percent) / 100
			truth.standing["node4"] = verdict

			truth.checkStaysDead("node1", []consensus.Event{{Kind: consensus.Alive, Node: verdict.Address}})

			excused := truth.excused[reportsLasted] == 1
			failed := truth.failure != nil && truth.failure.Invariant == staysDead
			if excused != want || failed == want {
				t.Errorf("%s, disputed for %d%% of the bound: excused %t, failure %v; want excused %t",
					name, percent, excused, truth.failure, want)
			}
		}
	}
}
