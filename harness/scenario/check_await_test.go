package scenario

import "testing"

func TestAwaitMenuIgnoresLinesFromBeforeANodesLastChange(t *testing.T) {
	t.Parallel()
	const (
		start   = "cluster 6 brr; await settled; allow dead node6; "
		failed  = "; await menu 'node6.*failed'"
		earlier = "was there earlier"
	)
	results := map[string]string{
		start + "kill node6; sleep 30s; kill node5" + failed:                                               passes,
		start + "kill node6; sleep 30s; loss 5%; heal; kill node6" + failed:                                passes,
		start + "kill node6; sleep 30s; loss 5% from node1; heal" + failed:                                 passes,
		start + "menu status; sleep 1s; kill node6; await menu '6 alive'":                                  passes,
		start + "kill node6; sleep 30s; restart node6" + failed:                                            earlier,
		start + "kill node6; sleep 30s; menu help" + failed:                                                earlier,
		start + "loss 100% from node6; sleep 40s; heal" + failed:                                           earlier,
		"cluster 10 brr; await joined; kill node10; sleep 40s; restart node1; await menu 'node10.*failed'": passes,
	}
	for fault, repair := range map[string]string{
		"kill node6": "restart node6", "pause node6": "resume node6", "partition node6": "heal",
		"loss 100% from node6": "heal", "cut node6 others; cut node6 monitor": "heal",
	} {
		twice := start + fault + "; await dead node6; " + repair + "; await alive node6; " + fault + failed
		results[twice+" within 1s"], results[twice+" within 1m; expect dead node6"] = earlier, passes
		results[twice+"; expect dead node6"] = passes
	}
	wantResults(t, 1, results)
}
