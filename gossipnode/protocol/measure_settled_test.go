package protocol_test

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
)

// settled reports whether all running nodes are settled.
func (w *network) settled() bool {
	for _, h := range w.nodes {
		if h.up && !h.node.Settled() {
			return false
		}
	}
	return true
}

// runUntilSettled runs the network until all nodes are settled. It fails after an hour.
func (w *network) runUntilSettled() {
	w.t.Helper()
	for end := w.now.Add(time.Hour); !w.settled(); w.run(time.Second) {
		if w.now.After(end) {
			w.t.Fatalf("%s, %d nodes: not settled within an hour", w.spec.Name, len(w.nodes))
		}
	}
}

// A cluster settles, although under brr most pairs of nodes never meet. From then on its rounds
// carry only digests, until another node joins.
func TestSettledClusterOnlyGossips(t *testing.T) {
	for _, name := range protocol.Names() {
		for _, n := range []int{2, 8, 16} {
			w := newNetwork(t, name, protocol.DefaultTiming())
			w.cluster(n)
			if w.settled() {
				t.Errorf("%s, %d nodes: settled at once", name, n)
			}
			w.runUntilSettled()
			w.check = func(h *host, effects []protocol.Effect) {
				for _, e := range effects {
					if s, ok := e.(protocol.Send); ok && s.Message.Kind() != "gossip" {
						t.Errorf("%s, %d nodes: %s sends %s to %s though it is settled", name, n, h.name, s.Message.Kind(), s.To)
					}
				}
			}
			w.run(10 * time.Minute)
			w.check = nil
			w.start(fmt.Sprintf("node%d", n+1))
			w.run(2 * w.delay)
			if w.settled() {
				t.Errorf("%s, %d nodes: settled though one has just joined", name, n)
			}
			w.runUntilSettled()
		}
	}
}

// A cluster settles only after the handshakes with originals. SYNs that only ask a quiet original
// for an answer do not keep it from settling.
func TestSettledWithOriginals(t *testing.T) {
	for _, name := range protocol.Names() {
		w := newNetwork(t, name, protocol.DefaultTiming())
		w.generations = map[string]int32{"node2": 57_600}
		w.cluster(6)
		w.runUntilSettled()
	}
}

// A cluster settles despite dead peers, whether calls to them are refused or time out.
func TestSettledDespiteTheDead(t *testing.T) {
	for _, name := range protocol.Names() {
		w := newNetwork(t, name, protocol.DefaultTiming())
		w.cluster(6)
		w.run(4 * time.Second)
		w.kill("node3")
		w.silence("node4")
		w.runUntilSettled()
	}
}

// A node is not settled before it has been told to connect, nor while it is alone.
func TestNotSettledBeforeItHasPeers(t *testing.T) {
	w := newNetwork(t, "rr", protocol.DefaultTiming())
	h := w.start("node1")
	w.run(time.Minute)
	if got := h.node.Awaits(); got != "it has not found another node" {
		t.Errorf("a node alone awaits %q", got)
	}
	c := idle(t)
	if got := c.Awaits(); got != "it has not started to gossip" {
		t.Errorf("an idle node awaits %q", got)
	}
}

// idle returns a node that has not been told to connect.
func idle(t *testing.T) *protocol.Node {
	t.Helper()
	spec, _ := protocol.ByName("rr")
	start := time.Unix(1_800_000_000, 0)
	n, err := protocol.New(protocol.Config{
		Self: "node1:5000", Parameters: protocol.DefaultParameters(spec), Generation: int32(start.Unix()),
		Random: rand.New(rand.NewPCG(1, 1)),
	}, start)
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// A listed name that has never joined does not keep a cluster from settling.
func TestSettledDespiteANameThatNeverCame(t *testing.T) {
	for _, name := range []string{"brr", "scrr"} {
		w := newNetwork(t, name, protocol.DefaultTiming())
		w.list = []gossip.Address{"typo:5000"}
		w.cluster(5)
		w.runUntilSettled()
	}
}
