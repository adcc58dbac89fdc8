package local

import (
	"runtime"
	"strings"
	"testing"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/usernode"
	"gossiprpc/harness/internal/simtest"
)

// Programs of users that cannot take part are named, with their last output.
func TestOwnNodesThatFail(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("no sh there")
	}
	for _, c := range []struct {
		name, command, script string
		verdict               harness.Verdict
		want                  []string
	}{
		{
			"it ends at once", "echo one; echo two >&2; exit 3 # {port}{heartbeat}{gossip}{fail}", "cluster 4 rr\n", harness.Fail,
			[]string{"node4 did not start (exit status 3)", "node4.log):\n    one\n    two"},
		},
		{
			"there is none", "no-such-program {port}{heartbeat}{gossip}{fail}", "cluster 4 rr\n", harness.Fail,
			[]string{"node4 did not start (exit status 127)", "no-such-program"},
		},
		{
			"it prints a lot, and its log is limited", "yes | head -n 1000000; ulimit -f; exit 3 # {port}{heartbeat}{gossip}{fail}",
			"cluster 4 rr\n", harness.Fail,
			[]string{"exit status 3", "node4.log):\n    y\n    y", "    y\n    2097152"},
		},
		{"it takes no intervals", "node {port}", "cluster 4 rr\n", harness.Unknown, []string{"want {heartbeat}, {gossip} and {fail}"}},
		{"TLS", "node {port}{heartbeat}{gossip}{fail}", "cluster 4 rr tls=on\n", harness.Unknown, []string{"tls=on: nodes that you wrote"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			nodes, err := usernode.New(c.command, "1")
			if err != nil {
				t.Fatal(err)
			}
			out := simtest.Run(t, options(t, &Backend{Programs: built(t), Own: nodes}), "own.txt", c.script)
			reasons := strings.Join(out.Reasons, "\n")
			for _, want := range c.want {
				if out.Verdict != c.verdict || !strings.Contains(reasons, want) {
					t.Errorf("%s, want %s with %q: %s", out.Verdict, c.verdict, want, reasons)
				}
			}
		})
	}
}

// Relays need nodes that listen on an address of their own.
func TestOwnNodesWithoutRelays(t *testing.T) {
	nodes, err := usernode.New("node {port}", usernode.All)
	if err != nil {
		t.Fatal(err)
	}
	if b := (&Backend{Own: nodes, Relays: true}); harness.Can(b, "partition") {
		t.Error("clusters with users' nodes can be partitioned")
	}
}
