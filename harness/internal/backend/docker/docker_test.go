package docker

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/moby/moby/client"
	"github.com/moby/moby/client/pkg/versions"

	"gossiprpc/harness"
	"gossiprpc/harness/scenario"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
)

// clusters counts the backends of this package's tests.
var clusters atomic.Int32

// backend returns a backend with a prefix that only this test uses. The test then runs beside others, because it mostly
// waits. If there is no engine or no image, backend skips the test, or fails it in CI.
func backend(t *testing.T) *Backend {
	t.Helper()
	needs.Containers(t)
	t.Parallel()
	b := &Backend{Image: os.Getenv(needs.Image), Prefix: fmt.Sprintf("gossip-test-%d-", clusters.Add(1))}
	if err := b.Available(t.Context()); err != nil {
		t.Skip(err)
	}
	return b
}

// runScript runs a scenario at SPEED=5, which must pass.
func runScript(t *testing.T, b *Backend, protocol string, nodes int, script string) scenario.Outcome {
	t.Helper()
	o := scenario.DefaultOptions()
	o.Backend, o.Protocol, o.Nodes, o.Speed, o.Runs = b, protocol, nodes, 5, t.TempDir()
	var progress bytes.Buffer
	o.Progress = scenario.NewPrinter(&progress)
	out, err := scenario.Run(t.Context(), o, "script.txt", []byte(strings.TrimSpace(script)))
	if err != nil || out.Verdict != harness.Pass {
		t.Errorf("%s: %v %v\n%s", out.Verdict, err, out.Reasons, progress.String())
	}
	return out
}

// TestClientSpeaksOldAPI checks that the client supports the API version of Debian's Docker engine.
// Some client versions do not.
func TestClientSpeaksOldAPI(t *testing.T) {
	if versions.LessThan(leastAPI, client.MinAPIVersion) {
		t.Errorf("the client's oldest API is %s, want %s or older", client.MinAPIVersion, leastAPI)
	}
}

func TestDemo(t *testing.T) {
	needs.Minutes(t)
	b := backend(t)
	text := testfile.Text(t, "../../../scenario/scenarios/demo.txt")
	runScript(t, b, "scrr", 6, text)
}

// TestFaults applies every action to a node and checks its effect. The processes verify their
// callers. This works here because each name has its own IP address, which stays the same after all
// actions.
func TestFaults(t *testing.T) {
	needs.Minutes(t)
	b := backend(t)
	b.Flags = []string{"--verify-sender"}
	runScript(t, b, "rr", 5, `
cluster $NODES $PROTOCOL
await joined
add
await joined
interrupt node5
await dead node5
restart node5
await alive node5
pause node4
await dead node4
resume node4
await alive node4
# Killing what is paused.
pause node3
kill node3
await dead node3
restart node3
await alive node3
partition node2
await dead node2
heal
await alive node2
await joined
expect alive others
`)
}

// TestLeave restarts nodes one at a time.
func TestLeave(t *testing.T) {
	out := runScript(t, backend(t), "swim", 4, `
cluster $NODES $PROTOCOL monitor=off
await joined
leave node1
await dead node1
restart node1
await joined
leave node2
restart node2
await joined
expect alive others
`)
	printed, err := os.ReadFile(filepath.Join(out.Folder, "node4.out"))
	if text := string(printed); strings.Count(text, " has left") != 2 || strings.Contains(text, " has failed") {
		t.Errorf("node4 has printed %q, %v, want two departures and no failure", text, err)
	}
}

// TestPartition checks that the monitor sees only the nodes of its group.
func TestPartition(t *testing.T) {
	runScript(t, backend(t), "rr", 6, `
cluster $NODES $PROTOCOL
await joined
partition node1,node2,node3
await dead node1 node2 node3
expect alive node4 node5 node6
heal
await alive node1 node2 node3
await joined
expect alive others
`)
}

func TestMonitorAndProviderRestart(t *testing.T) {
	needs.Minutes(t)
	runScript(t, backend(t), "brr", 4, `
cluster $NODES $PROTOCOL
await joined
restart provider
restart monitor
sleep 2*fail
await joined
kill node4
menu 1
await results
expect case 1
expect victims node4
expect alive others
`)
}

// TestNamesAreAway takes the name server away for a while, so that lookups do not even fail
// quickly. Nodes that know each other must go on over their open connections. A dead node must be
// declared failed, and no live one, however long it takes. A node that comes back after the name
// server must be declared alive.
func TestNamesAreAway(t *testing.T) {
	needs.Minutes(t)
	b := backend(t)
	each := func(do string) string {
		return `exec sh -c 'for p in monitor-node provider-node node1 node2 node3 node4 node5; do ` +
			`docker exec -u 0 PREFIX$p sh -c "` + do + `" || touch failed & done; wait; test ! -e failed'`
	}
	runScript(t, b, "rr", 5, strings.ReplaceAll(`
cluster $NODES $PROTOCOL
await joined
`+each(`cp /etc/resolv.conf /tmp/names; ip=\$(hostname -i); echo nameserver \${ip%.*}.250 > /etc/resolv.conf`)+`
await alive node1  # the harness sees no verdicts during an exec, so it looks between the two
! exec docker exec PREFIXnode1 timeout 2 getent hosts PREFIXnode2
kill node5
await dead node5
sleep 60s
expect dead node5
expect alive node1..node4
`+each("cat /tmp/names > /etc/resolv.conf")+`
exec docker exec PREFIXnode1 getent hosts PREFIXnode2
restart node5
await alive node5
await joined
kill node4
await dead node4
expect alive others
`, "PREFIX", b.Prefix))
}
