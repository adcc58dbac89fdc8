package sim_test

import (
	"slices"
	"testing"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/gossip"
)

// A proxy makes a dead machine look stalled to one member. That member needs fresh votes when its longer wait ends,
// although the others have long agreed.
func TestLateVoterOfTheLibraryGetsVotes(t *testing.T) {
	c := simtest.Config(t, "library")
	c.Nodes, c.Judges = 48, harness.NodesAlone
	w := simtest.World(t, c)
	w.Run(9 * time.Second)
	w.Break("node2", "node6", sim.Hanging)
	w.Unplug("node6")
	verdictOf := func(judge string) time.Time {
		v, _ := w.Node(judge).Verdicts()
		i := slices.IndexFunc(v.Members, func(m agreement.Member) bool { return m.Status == agreement.Dead })
		if i < 0 || v.Members[i].Node != w.Address("node6") {
			t.Fatalf("%s has %+v, want that node6 has failed", judge, v.Members)
		}
		return v.Members[i].Since
	}
	w.Run(13 * time.Second)
	want := catalog.LibraryStall(c.Timing) - catalog.LibraryOutage(c.Timing)
	if later := verdictOf("node2").Sub(verdictOf("node1")); (later - want).Abs() > 1500*time.Millisecond {
		t.Errorf("the verdict of node2 is %v later than that of node1, want about %v", later, want)
	}
}

// The members stop their gossip just after the verdict, so a death costs little more than a calm cluster.
func TestTheLibraryIsQuietAfterAVerdict(t *testing.T) {
	library, _ := catalog.ByName("library")
	for seed := range uint64(10) {
		c := sim.DefaultConfig(library)
		c.Judges, c.Seed = harness.NodesAlone, seed
		w := simtest.World(t, c)
		w.Run(30*time.Second + time.Duration(seed)*137*time.Millisecond)
		verdicts, matrices, callers := 0, 0, map[string]bool{}
		w.Observe(sim.Hooks{Step: func(s sim.Step) {
			for _, e := range s.Effects {
				if d, ok := e.(agreement.Event); ok && d.Kind == agreement.Failed {
					verdicts++
				}
				if send, ok := e.(protocol.Send); ok && verdicts == c.Nodes-1 {
					if _, is := send.Message.(gossip.Matrix); is {
						matrices++
					} else if send.To == w.Address("node5") {
						callers[s.Name] = true
					}
				}
			}
		}})
		w.Unplug("node5")
		if w.Run(18 * time.Second); verdicts != c.Nodes-1 || matrices > 2*c.Nodes {
			t.Errorf("seed %d: %d matrices after %d verdicts, want at most two rounds after %d", seed, matrices, verdicts, c.Nodes-1)
		}
		if len(callers) != 1 || !callers["node4"] {
			t.Errorf("seed %d: %v call the dead machine, want only its predecessor", seed, callers)
		}
	}
}
