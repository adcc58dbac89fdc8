package local

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/cluster"
	"gossiprpc/harness/internal/backend/live"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/harness/scenario"
	"gossiprpc/internal/needs"
)

// TestRelays tests relays with real processes. First one node is cut off from all others, and a
// test case finds it. Then the monitor is cut off from all nodes, and no node may be declared
// failed. A killed node must refuse calls through its relay, too. Finally all messages between
// nodes are lost, and each node must suspect all others.
func TestRelays(t *testing.T) {
	needs.Seconds(t)
	needs.Processes(t)
	script := `
[!partition] expect dead node1
[!loss] expect dead node1
cluster 4 rr
await settled
partition node4
menu 1
await results
expect case 1
expect victims node4
expect within bound
expect disputed 0
heal
await alive node4 within bound
await joined

partition monitor
sleep bound
heal
sleep fail
expect alive others

kill node3
await dead node3 within bound
restart node3
await alive node3 within bound
await joined

loss 1
sleep 2*fail
menu status
await menu '3 of 3 observers suspect it'
expect alive node1..node4
loss 0
`
	o := options(t, &Backend{Programs: built(t), Relays: true})
	o.Speed = 5
	out := simtest.Run(t, o, "relays.txt", script)
	if out.Verdict != harness.Pass {
		log, _ := os.ReadFile(filepath.Join(out.Folder, "log.txt"))
		t.Fatalf("%s: %v\n%s", out.Verdict, out.Reasons, log)
	}
}

// TestUnplugWithoutPrivileges unplugs a node as an ordinary user. Root runs the test again without its capability to
// change the network.
func TestUnplugWithoutPrivileges(t *testing.T) {
	needs.Seconds(t)
	needs.Processes(t)
	const again = "TEST_WITHOUT_NET_ADMIN"
	if os.Geteuid() == 0 && os.Getenv(again) == "" {
		t.Setenv(again, "on")
		out, err := exec.CommandContext(t.Context(), "setpriv", "--inh-caps", "-all", "--bounding-set", "-net_admin",
			os.Args[0], "-test.run=^"+t.Name()+"$").CombinedOutput()
		if err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		return
	}
	const script = `
cluster 4 rr
await joined
unplug node4
await dead node4 within 2*bound
restart node4
await alive node4 within bound
`
	o := options(t, &Backend{Programs: built(t), Relays: true})
	var said strings.Builder
	o.Speed, o.Progress = 5, scenario.NewPrinter(&said)
	out, err := scenario.Run(t.Context(), o, "unplug.txt", []byte(script))
	if err != nil || out.Verdict != harness.Pass {
		t.Fatalf("%v, %s: %v\n%s", err, out.Verdict, out.Reasons, &said)
	}
	if strings.Contains(said.String(), "unplug: here") {
		t.Errorf("the machine still answers:\n%s", &said)
	}
}

// TestCutOffMonitor checks that the monitor can be queried while it is cut off from the nodes, and
// has no sign of life from any of them. After the cut, the nodes must hear of each other again
// before they count as joined.
func TestCutOffMonitor(t *testing.T) {
	needs.Seconds(t)
	needs.Processes(t)
	brr, _ := catalog.ByName("brr")
	started, err := (&Backend{Programs: built(t), Relays: true}).Start(t.Context(), harness.ClusterSpec{
		Protocol: brr, Timing: protocol.DefaultTiming().Scaled(10), Aligned: true,
		Nodes: 3, Seed: 1, Dir: t.TempDir(),
	})
	if err != nil {
		t.Fatal(err)
	}
	c := started.(*cluster.Cluster)
	defer func() {
		if err := c.Close(); err != nil {
			t.Error(err)
		}
	}()
	joined := func() bool {
		missing, err := c.Joined(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		return len(missing) == 0
	}
	signs := func(want int) func() (bool, error) {
		return func() (bool, error) {
			living, err := c.Signs(t.Context())
			return len(living) == want, err
		}
	}
	await := func(what string, done func() (bool, error)) {
		t.Helper()
		if err := live.Poll(t.Context(), what, done); err != nil {
			t.Fatal(err)
		}
	}
	await("all to join", func() (bool, error) { return joined(), nil })
	await("signs of all", signs(3))
	if err := c.Partition(t.Context(), []string{harness.Monitor}); err != nil {
		t.Fatal(err)
	}
	if joined() {
		t.Error("joined at once after a partition")
	}
	await("no sign of anybody", signs(0))
	if known, dead, err := c.AliveDead(t.Context()); err != nil || len(known)+len(dead) != 3 {
		t.Errorf("the monitor knows %v and %v, %v", known, dead, err)
	}
	if err := c.Heal(t.Context()); err != nil {
		t.Fatal(err)
	}
	if joined() {
		t.Error("joined at once after the partition")
	}
	await("all to have heard of each other again", func() (bool, error) { return joined(), nil })
	await("signs of all again", signs(3))
}

func TestWhatRelaysCannot(t *testing.T) {
	needs.Processes(t)
	rr, _ := catalog.ByName("rr")
	c, err := (&Backend{Programs: built(t), Relays: true}).Start(t.Context(), harness.ClusterSpec{
		Protocol: rr, Timing: protocol.DefaultTiming().Scaled(10), Aligned: true,
		Nodes: 2, Seed: 1, Dir: t.TempDir(), TLS: true,
	})
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := c.Close(); err != nil {
			t.Error(err)
		}
	}()
	if err := c.Loss(t.Context(), 0.5); !errors.Is(err, harness.ErrUnsupported) {
		t.Errorf("loss with TLS: %v", err)
	}
	for _, wrong := range []struct {
		groups [][]string
		want   string
	}{
		{[][]string{{"node1"}, {"node9"}}, "there is no node9"},
		{[][]string{{"node1"}, {"node2", "node1"}}, "node1 is in two groups"},
	} {
		if err := c.Partition(t.Context(), wrong.groups...); err == nil || !strings.Contains(err.Error(), wrong.want) {
			t.Errorf("partition %v: %v, want that %s", wrong.groups, err, wrong.want)
		}
	}
	if err := c.Partition(t.Context(), []string{"node1"}, []string{"monitor", "node2"}); err != nil {
		t.Error(err)
	}
	if err := c.Heal(t.Context()); err != nil {
		t.Error(err)
	}
}

// The library tells by a new connection how a peer has died. Behind a relay it must find the same as on a real network,
// and so must not wait as long as for a stalled process.
func TestARelayShowsHowItsProcessHasDied(t *testing.T) {
	needs.Seconds(t)
	needs.Processes(t)
	for _, death := range []string{"kill", "unplug"} {
		t.Run(death, func(t *testing.T) {
			t.Parallel()
			once := "sleep 3s\n" + death + " node4\nawait dead node4 within 6s\nrestart node4\nawait alive node4 within bound\n"
			o := options(t, &Backend{Programs: built(t), Relays: true})
			var said strings.Builder
			o.Speed, o.Progress = 1, scenario.NewPrinter(&said)
			out, err := scenario.Run(t.Context(), o, "death.txt", []byte("cluster 4 library\nawait joined\n"+once+once))
			if err != nil || out.Verdict != harness.Pass {
				t.Fatalf("%v, %s: %v\n%s", err, out.Verdict, out.Reasons, &said)
			}
		})
	}
}
