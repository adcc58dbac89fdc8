package sim_test

import (
	"fmt"
	"strings"
	"testing"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/internal/needs"
)

// Each of these scripts has a false expectation and must fail with the given reason.
func TestScriptsThatMustFail(t *testing.T) {
	needs.Seconds(t)
	const eight = "cluster 8 $PROTOCOL\nawait joined\nsleep 30s\n"
	for _, c := range []struct{ name, script, reason string }{
		{
			"nobody is alive", eight + "kill node1..node8\nrestart monitor\nawait alive node1..node8",
			"the monitor does not know node1 node2 node3 node4 node5 node6 node7 node8",
		},
		{
			"the monitor is cut off from five", eight + "partition monitor,node1..node3\nsleep 4*bound\nexpect alive node1..node8",
			"node4",
		},
		{
			"the monitor is cut off from all", eight + "partition monitor\nsleep 2*fail\nexpect alive node1",
			"the monitor has no sign of node1's life",
		},
		{"joined while parted", eight + "partition node5..node8\nawait joined within bound", "has not heard of"},
		{
			"joined at once after a partition", eight + "partition node5..node8\nsleep 30s\nheal\nawait joined within 1ms",
			"has not heard of",
		},
		{
			"joined without a link", "cluster 2 $PROTOCOL\nawait joined\ncut node1 node2\ncut node2 node1\nawait joined within bound",
			"node1 has not heard of node2",
		},
		{"joined at once after a restart", eight + "restart node8\nawait joined within 1ms", "has not heard of node8"},
		{"joined at once after a newcomer", eight + "add\nawait joined within 1ms", "node3 has not heard of node9"},
	} {
		for _, p := range protocol.All() {
			t.Run(fmt.Sprintf("%s/%s", c.name, p.Name), func(t *testing.T) {
				out := simtest.Run(t, options(t, p.Name, 8), "wrong.txt", c.script+"\n")
				if reasons := strings.Join(out.Reasons, "\n"); out.Verdict != harness.Fail || !strings.Contains(reasons, c.reason) {
					t.Errorf("%s, want fail with %q: %s", out.Verdict, c.reason, reasons)
				}
			})
		}
	}
}

// TestJoinedAfterAPartition checks that "await joined" succeeds after a partition has healed.
func TestJoinedAfterAPartition(t *testing.T) {
	const script = `cluster 8 $PROTOCOL
await joined
partition monitor,node1..node4
sleep 30s
heal
await joined
await alive node1..node8
`
	for _, p := range protocol.All() {
		t.Run(p.Name, func(t *testing.T) { runScript(t, options(t, p.Name, 8), "healed.txt", script) })
	}
}
