package docker

import (
	"errors"
	"strings"
	"testing"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/usernode"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/harness/scenario"
)

// withOwn makes a command start every second node, from this project's image.
func withOwn(t *testing.T, b *Backend, command string) *Backend {
	t.Helper()
	nodes, err := usernode.New(command, usernode.Half)
	if err != nil {
		t.Fatal(err)
	}
	b.Own, b.OwnImage = nodes, b.image()
	return b
}

// TestOwnNodes loses a machine with nodes that a command started. The shell and the program that it
// started must stop and end together.
func TestOwnNodes(t *testing.T) {
	b := withOwn(t, backend(t), "s={seed}; gossipnode --connect --advertise {host} --port {port} --seed-host ${s%:*} "+
		"--seed-port ${s#*:} --monitor {monitor} --provider {provider} --heartbeat {heartbeat}s --gossip {gossip}s "+
		"--fail {fail}s; echo ended")
	runScript(t, b, "rr", 4, `
machines 2
cluster $NODES $PROTOCOL
await joined
kill machine 2
await dead machine 2 within 3*bound
expect alive machine 1
restart machine 2
await alive machine 2 within 3*bound
`)
}

func TestOwnNodesWithoutAnImage(t *testing.T) {
	b := backend(t)
	b.OwnImage = "gossip-test-no-such-image"
	if err := b.Available(t.Context()); !errors.Is(err, ErrNoImage) || !strings.Contains(err.Error(), b.OwnImage) {
		t.Errorf("%v, want %v", err, ErrNoImage)
	}
}

func TestOwnNodeThatFails(t *testing.T) {
	b := withOwn(t, backend(t), "echo sorry; exit 3 # {heartbeat}{gossip}{fail}")
	o := scenario.DefaultOptions()
	o.Backend, o.Speed, o.Runs = b, 5, t.TempDir()
	out := simtest.Run(t, o, "own.txt", "cluster 2 rr\n")
	reasons := strings.Join(out.Reasons, "\n")
	for _, want := range []string{"node2 did not start (exit status 3)", "    sorry"} {
		if out.Verdict != harness.Fail || !strings.Contains(reasons, want) {
			t.Errorf("%s, want fail with %q: %s", out.Verdict, want, reasons)
		}
	}
}
