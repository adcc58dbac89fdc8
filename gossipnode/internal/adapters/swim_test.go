package adapters_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/detector"
	"gossiprpc/gossipnode/internal/nodetest"
	"gossiprpc/gossipnode/process"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
)

// TestSwimSettles runs clusters with loss, deaths, returns and a partition, and at last without a provider. When the
// network works again, each running node must suspect exactly the dead ones, and all must know the same generation of
// each node. It must have declared those dead nodes failed that it has known as alive or suspected, and no others.
func TestSwimSettles(t *testing.T) {
	for seed := range uint64(15) {
		const n = 8
		w := nodetest.NewNetwork(t, "swim", protocol.DefaultTiming())
		w.Seed, w.Random, w.Loss = seed, rand.New(rand.NewPCG(seed, 0)), 0.1
		type meeting struct {
			process *process.Node
			peer    gossip.Address
		}
		met := map[meeting]bool{}
		w.Check = func(h *nodetest.Host, _ []protocol.Effect) {
			verdicts, _ := h.Node.Verdicts()
			for _, m := range verdicts.Members {
				if m.Status == agreement.Running || m.Status == agreement.Suspicion {
					met[meeting{h.Node, m.Node}] = true
				}
			}
		}
		w.Cluster(n)
		draws := rand.New(rand.NewPCG(seed, 1))
		for range 12 {
			node := fmt.Sprintf("node%d", 2+draws.IntN(n-1))
			if w.Nodes[node].Up {
				w.Kill(node)
			} else {
				w.Start(node)
			}
			w.Run(time.Duration(draws.IntN(20_000)) * time.Millisecond)
		}
		w.Loss, w.NoList = 1, true // nobody hears anybody, nor the provider
		w.Run(2 * time.Minute)
		w.Loss = 0
		w.Run(5 * time.Minute)
		generations := map[string]int32{} // of each node, as the others know it
		for name, h := range w.Nodes {
			if !h.Up {
				continue
			}
			verdicts, _ := h.Node.Verdicts()
			for _, m := range verdicts.Members {
				want := agreement.Unknown
				if w.Nodes[m.Node.Name()].Up {
					want = agreement.Running
				} else if met[meeting{h.Node, m.Node}] {
					want = agreement.Dead
				}
				if m.Status != want {
					t.Errorf("seed %d: %s considers %s %s, want %s", seed, name, m.Node, m.Status, want)
				}
			}
			for other, o := range w.Nodes {
				suspected, known := h.Node.FaultVector().Get(nodetest.Address(other))
				if !known || suspected == o.Up {
					t.Errorf("seed %d: %s suspects %s: %t, known %t; it runs: %t", seed, name, other, suspected, known, o.Up)
				}
				e, _ := h.Node.Digest().Get(nodetest.Address(other))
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
	w := nodetest.NewNetwork(t, "swim", slowTiming)
	w.Cluster(4)
	w.Run(5 * time.Hour)
	w.Kill("node4")
	known := func(want string) {
		t.Helper()
		for _, name := range []string{"node1", "node2", "node3"} {
			var all []string
			for _, s := range w.Nodes[name].Node.FaultVector() {
				all = append(all, fmt.Sprintf("%s:%t", s.Address.Name(), s.Suspected))
			}
			if got := strings.Join(all, " "); got != want {
				t.Errorf("%s knows %s, want %s", name, got, want)
			}
		}
	}
	w.Run(24 * time.Hour)
	known("node1:false node2:false node3:false node4:true")
	w.Run(5 * time.Hour)
	known("node1:false node2:false node3:false")
	w.Start("node5")
	w.Run(10 * time.Hour)
	known("node1:false node2:false node3:false node5:false")
	w.Start("node4")
	w.Run(5 * time.Hour)
	known("node1:false node2:false node3:false node4:false node5:false")
}

// TestSwimMeetsForgottenNodes keeps all nodes apart until they have forgotten each other, without a provider. The
// last list that it sent must lead them together again.
func TestSwimMeetsForgottenNodes(t *testing.T) {
	w := nodetest.NewNetwork(t, "swim", slowTiming)
	w.Random = rand.New(rand.NewPCG(1, 0))
	w.Cluster(4)
	w.Run(5 * time.Hour)
	w.Loss, w.NoList = 1, true
	w.Run(40 * time.Hour)
	for name, h := range w.Nodes {
		if h.Node.Known() > 0 {
			t.Errorf("%s still knows %v", name, h.Node.FaultVector())
		}
	}
	w.Loss = 0
	w.Run(10 * time.Hour)
	for name, h := range w.Nodes {
		if h.Node.Known() != 3 || len(w.Suspects(name)) > 0 {
			t.Errorf("%s knows %v", name, h.Node.FaultVector())
		}
	}
}

// TestSwimLeaves lets a node leave while messages are lost. All others must say so, and nobody may declare it
// failed. Then the node returns.
func TestSwimLeaves(t *testing.T) {
	for seed := range uint64(20) {
		w := nodetest.NewNetwork(t, "swim", protocol.DefaultTiming())
		w.Seed, w.Random, w.Loss = seed, rand.New(rand.NewPCG(seed, 0)), 0.05
		w.Cluster(8)
		w.Run(time.Minute)
		said := map[string]int{}
		w.Check = func(_ *nodetest.Host, effects []protocol.Effect) {
			for _, e := range effects {
				if d, ok := e.(agreement.Event); ok && d.Node == nodetest.Address("node8") {
					said[d.String()]++
				}
			}
		}
		w.Step(w.Nodes["node8"], protocol.Leave{})
		w.Kill("node8")
		w.Run(time.Minute)
		w.Start("node8")
		w.Run(time.Minute)
		if len(said) != 2 || said["node8:5000 has left"] != 7 || said["node8:5000 has returned"] != 7 {
			t.Errorf("seed %d: %v", seed, said)
		}
	}
}

// TestSwimIsQuietAfterLeaving pings a node that has left. An answer would keep it in the group.
func TestSwimIsQuietAfterLeaving(t *testing.T) {
	c := nodetest.NewLone(t, "swim", 2, nil, nil)
	ping := protocol.Receive{From: nodetest.Numbered(2), Message: gossip.Probe{Type: gossip.Ping, Number: 1, Generation: 1}}
	if c.Step(ping); len(c.Calls) == 0 {
		t.Fatal("no answer before the farewell")
	}
	if c.Step(protocol.Leave{}); len(c.Calls) == 0 {
		t.Error("no farewell")
	}
	c.Step(ping)
	if len(c.Calls) > 0 {
		t.Errorf("calls after the farewell: %+v", c.Calls)
	}
}

// TestSwimGreetsARestartedNode restarts a node long after another one has died. The others tell it of the
// death, so it suspects the dead node at once. It gives no verdict, because it has never known that node alive.
func TestSwimGreetsARestartedNode(t *testing.T) {
	w := nodetest.NewNetwork(t, "swim", protocol.DefaultTiming())
	w.Cluster(5)
	w.Run(time.Minute)
	w.Kill("node5")
	w.Run(2 * time.Minute)
	w.Kill("node4")
	w.Start("node4")
	w.Run(4 * time.Second)
	verdicts, _ := w.Nodes["node4"].Node.Verdicts()
	if m := verdicts.Members[4]; m.Node != nodetest.Address("node5") || m.Status != agreement.Unknown {
		t.Errorf("node4 considers %s %s, want node5 unknown", m.Node, m.Status)
	}
	if suspects := w.Suspects("node4"); !slices.Equal(suspects, []string{"node5"}) {
		t.Errorf("node4 suspects %v, want node5", suspects)
	}
}

// TestSwimIgnoresTheFarFuture sends a node incarnations from the end of the range. No node could refute them: a
// higher one does not fit into a message.
func TestSwimIgnoresTheFarFuture(t *testing.T) {
	c := nodetest.NewLone(t, "swim", 3, nil, nil)
	c.Step(protocol.Connect{})
	for _, p := range []gossip.Probe{
		{Type: gossip.Ping, Number: 1, Generation: math.MaxInt32},
		{Type: gossip.Ping, Number: 2, Updates: []gossip.Update{
			{Member: nodetest.Numbered(1), Status: gossip.Suspect, Incarnation: math.MaxInt64, From: nodetest.Numbered(2)},
			{Member: nodetest.Numbered(3), Status: gossip.Dead, Incarnation: math.MaxInt64},
		}},
	} {
		c.Step(protocol.Receive{From: nodetest.Numbered(2), Message: p})
		if len(c.Calls) != 1 || len(c.Calls[0].Message.(gossip.Probe).Updates) != 0 {
			t.Errorf("%+v is answered by %+v", p, c.Calls)
		}
	}
	verdicts, _ := c.Node.Verdicts()
	if m := verdicts.Members[2]; m.Status == agreement.Dead {
		t.Errorf("%s is considered dead", m.Node)
	}
}

// TestSwimRefusesOtherRules checks the settings that only gossip protocols have.
func TestSwimRefusesOtherRules(t *testing.T) {
	spec, _ := catalog.ByName("swim")
	good := catalog.DefaultParameters(spec)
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

// SWIM forgets a failed member after a day. The node still calls it, because it may be behind a partition.
func TestSwimCallsAMemberThatItHasForgotten(t *testing.T) {
	c := nodetest.NewLone(t, "swim", 1, nil, func(c *nodetest.Config) { c.Timing = slowTiming })
	c.Step(protocol.Receive{From: "b:1", Message: gossip.Probe{Type: gossip.Ping, Number: 1, Generation: 1_000_000}})
	var lastCall time.Duration
	for ; c.Now.Sub(nodetest.Began) < 50*time.Hour; c.Pass(c.Node.Deadline().Sub(c.Now)) {
		for _, call := range c.Calls {
			lastCall = c.Now.Sub(nodetest.Began)
			c.Effects(protocol.Failed{ID: call.ID, Refused: true})
		}
	}
	if c.Node.Known() != 0 || lastCall < 49*time.Hour {
		t.Errorf("the node knows %d members, want none; its last call was at %v", c.Node.Known(), lastCall)
	}
}
