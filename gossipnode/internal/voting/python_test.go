package voting_test

import (
	"fmt"
	"testing"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/internal/nodetest"
	"gossiprpc/gossipnode/process"
	"gossiprpc/gossipnode/protocol"
)

// Nodes without a vote stand in for Python nodes. Like those, they have a small generation, do not understand a
// farewell, and go on relaying the names that the voters have dropped.
func TestNoMemberReappearsThroughPythonNodes(t *testing.T) {
	for _, name := range []string{"random", "rr", "scrr", "brr"} {
		for _, monitored := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s monitored=%t", name, monitored), func(t *testing.T) {
				w := nodetest.NewNetwork(t, name, protocol.DefaultTiming())
				w.Votes, w.Monitored = process.VotesInRounds, monitored
				w.Generations = map[string]int32{"node2": 57_600, "node6": 57_600}
				relayThroughPython(t, w)
			})
		}
	}
}

func relayThroughPython(t *testing.T, w *nodetest.Network) {
	const leaver, victim = "node3", "node7"
	w.Cluster(8)
	w.Run(2 * time.Minute)
	verdicts := map[string]int{}
	w.Check = func(h *nodetest.Host, effects []protocol.Effect) {
		for _, d := range nodetest.Only[agreement.Event](effects) {
			switch about := d.Node.Name(); {
			case about == leaver && d.Kind == agreement.Left, about == victim && d.Kind == agreement.Failed:
				verdicts[h.Name+" "+about]++
			case about == victim && d.Kind == agreement.Suspected && verdicts[h.Name+" "+about] == 0:
			case about == leaver, about == victim, d.IsVerdict():
				t.Errorf("%s says: %v", h.Name, d)
			}
		}
	}
	w.Step(w.Nodes[leaver], protocol.Leave{})
	w.Run(100 * time.Millisecond)
	w.Kill(leaver)
	w.Kill(victim)
	w.Run(5 * time.Minute)
	w.Start("node9") // it knows of neither ending
	w.Run(10 * time.Minute)

	for _, gone := range []string{leaver, victim} {
		if w.HeartbeatOf("node2", gone) == 0 {
			t.Errorf("node2 no longer relays %s, so the test shows nothing", gone)
		}
		for _, voter := range []string{"node1", "node4", "node5", "node8"} {
			if n := verdicts[voter+" "+gone]; n != 1 {
				t.Errorf("%s has given %d verdicts on %s, want 1", voter, n, gone)
			}
			if !w.Monitored && w.HeartbeatOf(voter, gone) != 0 {
				t.Errorf("%s still gossips about %s", voter, gone)
			}
		}
	}
	for _, voter := range []string{"node1", "node9"} {
		if v, _ := w.Nodes[voter].Node.Verdicts(); v.Hears != 5 || v.Of != 5 {
			t.Errorf("%s hears %d of %d voters, want 5 of 5", voter, v.Hears, v.Of)
		}
	}
}
