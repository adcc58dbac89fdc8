package protocol_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/detector"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
)

// TestSwimSettles runs clusters with loss, deaths, returns and a partition, and at last without a provider. When the
// network works again, each running node must suspect exactly the dead ones, and all must know the same generation of
// each node. It must have declared those dead nodes failed that it has known as alive or suspected, and no others.
func TestSwimSettles(t *testing.T) {
	for seed := range uint64(15) {
		const n = 8
		w := newNetwork(t, "swim", protocol.DefaultTiming())
		w.seed, w.random, w.loss = seed, rand.New(rand.NewPCG(seed, 0)), 0.1
		type meeting struct {
			process *protocol.Node
			peer    gossip.Address
		}
		met := map[meeting]bool{}
		w.check = func(h *host, _ []protocol.Effect) {
			verdicts, _ := h.node.Verdicts()
			for _, m := range verdicts.Members {
				if m.Status == agreement.Running || m.Status == agreement.Suspicion {
					met[meeting{h.node, m.Node}] = true
				}
			}
		}
		w.cluster(n)
		draws := rand.New(rand.NewPCG(seed, 1))
		for range 12 {
			node := fmt.Sprintf("node%d", 2+draws.IntN(n-1))
			if w.nodes[node].up {
				w.kill(node)
			} else {
				w.start(node)
			}
			w.run(time.Duration(draws.IntN(20_000)) * time.Millisecond)
		}
		w.loss, w.noList = 1, true // nobody hears anybody, nor the provider
		w.run(2 * time.Minute)
		w.loss = 0
		w.run(5 * time.Minute)
		generations := map[string]int32{} // of each node, as the others know it
		for name, h := range w.nodes {
			if !h.up {
				continue
			}
			verdicts, _ := h.node.Verdicts()
			for _, m := range verdicts.Members {
				want := agreement.Unknown
				if w.nodes[m.Node.Name()].up {
					want = agreement.Running
				} else if met[meeting{h.node, m.Node}] {
					want = agreement.Dead
				}
				if m.Status != want {
					t.Errorf("seed %d: %s considers %s %s, want %s", seed, name, m.Node, m.Status, want)
				}
			}
			for other, o := range w.nodes {
				suspected, known := h.node.FaultVector().Get(address(other))
				if !known || suspected == o.up {
					t.Errorf("seed %d: %s suspects %s: %t, known %t; it runs: %t", seed, name, other, suspected, known, o.up)
				}
				e, _ := h.node.Digest().Get(address(other))
				if want, told := generations[other]; told && e.Generation != want {
					t.Errorf("seed %d: %s knows generation %d of %s, others know %d", seed, name, e.Generation, other, want)
				}
				generations[other] = e.Generation
			}
		}
	}
}

// slowTiming makes a day short for a test.
var slowTiming = protocol.Timing{Heartbeat: 5 * time.Minute, Gossip: 15 * time.Minute, Fail: 50 * time.Minute}

// TestSwimForgets kills a node. The others must forget it after a day, though the provider still lists it. A
// newcomer takes it from the list, but must not bring it back to the others.
func TestSwimForgets(t *testing.T) {
	w := newNetwork(t, "swim", slowTiming)
	w.cluster(4)
	w.run(5 * time.Hour)
	w.kill("node4")
	known := func(want string) {
		t.Helper()
		for _, name := range []string{"node1", "node2", "node3"} {
			var all []string
			for _, s := range w.nodes[name].node.FaultVector() {
				all = append(all, fmt.Sprintf("%s:%t", s.Address.Name(), s.Suspected))
			}
			if got := strings.Join(all, " "); got != want {
				t.Errorf("%s knows %s, want %s", name, got, want)
			}
		}
	}
	w.run(24 * time.Hour)
	known("node1:false node2:false node3:false node4:true")
	w.run(5 * time.Hour)
	known("node1:false node2:false node3:false")
	w.start("node5")
	w.run(10 * time.Hour)
	known("node1:false node2:false node3:false node5:false")
	w.start("node4")
	w.run(5 * time.Hour)
	known("node1:false node2:false node3:false node4:false node5:false")
}

// TestSwimMeetsForgottenNodes keeps all nodes apart until they have forgotten each other, without a provider. The
// last list that it sent must lead them together again.
func TestSwimMeetsForgottenNodes(t *testing.T) {
	w := newNetwork(t, "swim", slowTiming)
	w.random = rand.New(rand.NewPCG(1, 0))
	w.cluster(4)
	w.run(5 * time.Hour)
	w.loss, w.noList = 1, true
	w.run(40 * time.Hour)
	for name, h := range w.nodes {
		if h.node.Known() > 0 {
			t.Errorf("%s still knows %v", name, h.node.FaultVector())
		}
	}
	w.loss = 0
	w.run(10 * time.Hour)
	for name, h := range w.nodes {
		if h.node.Known() != 3 || len(w.suspects(name)) > 0 {
			t.Errorf("%s knows %v", name, h.node.FaultVector())
		}
	}
}

// TestSwimLeaves lets a node leave while messages are lost. All others must say so, and nobody may declare it
// failed. Then the node returns.
func TestSwimLeaves(t *testing.T) {
	for seed := range uint64(20) {
		w := newNetwork(t, "swim", protocol.DefaultTiming())
		w.seed, w.random, w.loss = seed, rand.New(rand.NewPCG(seed, 0)), 0.05
		w.cluster(8)
		w.run(time.Minute)
		said := map[string]int{}
		w.check = func(_ *host, effects []protocol.Effect) {
			for _, e := range effects {
				if d, ok := e.(protocol.Decided); ok && d.Node == address("node8") {
					said[d.String()]++
				}
			}
		}
		w.step(w.nodes["node8"], protocol.Leave{})
		w.kill("node8")
		w.run(time.Minute)
		w.start("node8")
		w.run(time.Minute)
		if len(said) != 2 || said["node8:5000 has left"] != 7 || said["node8:5000 has returned"] != 7 {
			t.Errorf("seed %d: %v", seed, said)
		}
	}
}

// TestSwimIsQuietAfterLeaving pings a node that has left. An answer would keep it in the group.
func TestSwimIsQuietAfterLeaving(t *testing.T) {
	c := newLone(t, "swim", 2, nil, nil)
	ping := protocol.Receive{From: numbered(2), Message: gossip.Probe{Type: gossip.Ping, Number: 1, Generation: 1}}
	if c.step(ping); len(c.calls) == 0 {
		t.Fatal("no answer before the farewell")
	}
	if c.step(protocol.Leave{}); len(c.calls) == 0 {
		t.Error("no farewell")
	}
	c.step(ping)
	if len(c.calls) > 0 {
		t.Errorf("calls after the farewell: %+v", c.calls)
	}
}

// TestSwimGreetsARestartedNode restarts a node long after another one has died. The others tell it of the
// death, so it suspects the dead node at once. It gives no verdict, because it has never known that node alive.
func TestSwimGreetsARestartedNode(t *testing.T) {
	w := newNetwork(t, "swim", protocol.DefaultTiming())
	w.cluster(5)
	w.run(time.Minute)
	w.kill("node5")
	w.run(2 * time.Minute)
	w.kill("node4")
	w.start("node4")
	w.run(4 * time.Second)
	verdicts, _ := w.nodes["node4"].node.Verdicts()
	if m := verdicts.Members[4]; m.Node != address("node5") || m.Status != agreement.Unknown {
		t.Errorf("node4 considers %s %s, want node5 unknown", m.Node, m.Status)
	}
	if suspects := w.suspects("node4"); !slices.Equal(suspects, []string{"node5"}) {
		t.Errorf("node4 suspects %v, want node5", suspects)
	}
}

// TestSwimIgnoresTheFarFuture sends a node incarnations from the end of the range. No node could refute them: a
// higher one does not fit into a message.
func TestSwimIgnoresTheFarFuture(t *testing.T) {
	c := newLone(t, "swim", 3, nil, nil)
	c.step(protocol.Connect{})
	for _, p := range []gossip.Probe{
		{Type: gossip.Ping, Number: 1, Generation: math.MaxInt32},
		{Type: gossip.Ping, Number: 2, Updates: []gossip.Update{
			{Member: numbered(1), Status: gossip.Suspect, Incarnation: math.MaxInt64, From: numbered(2)},
			{Member: numbered(3), Status: gossip.Dead, Incarnation: math.MaxInt64},
		}},
	} {
		c.step(protocol.Receive{From: numbered(2), Message: p})
		if len(c.calls) != 1 || len(c.calls[0].Message.(gossip.Probe).Updates) != 0 {
			t.Errorf("%+v is answered by %+v", p, c.calls)
		}
	}
	verdicts, _ := c.node.Verdicts()
	if m := verdicts.Members[2]; m.Status == agreement.Dead {
		t.Errorf("%s is considered dead", m.Node)
	}
}

// TestSwimRefusesOtherRules checks the settings that only gossip protocols have.
func TestSwimRefusesOtherRules(t *testing.T) {
	spec, _ := protocol.ByName("swim")
	good := protocol.DefaultParameters(spec)
	if err := good.Validate(); err != nil {
		t.Fatal(err)
	}
	phi, late := good, good
	phi.Detector, late.Freshness = detector.Settings{Rule: detector.Phi, Threshold: 2}, protocol.Emission
	for want, err := range map[string]error{
		"detector phi: swim":       phi.Validate(),
		"freshness emission: swim": late.Validate(),
		"agree: ":                  good.CheckAgree(true),
	} {
		if err == nil || !strings.HasPrefix(err.Error(), want) || !strings.Contains(err.Error(), ", want ") {
			t.Errorf("%v, want %s..., want ...", err, want)
		}
	}
	if err := good.CheckAgree(false); err != nil {
		t.Error(err)
	}
}
