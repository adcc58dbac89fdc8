package testcase

import (
	"slices"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/consensus"
	"gossiprpc/internal/gossip"
)

// revivalEvidence says how the monitor knows that the nodes have learnt of a return. A higher value is weaker.
type revivalEvidence int

const (
	generations revivalEvidence = iota + 1
	opinions
	oneOpinion
	noStateMap
	heartbeat
)

// evidences has the values of [Result.RestsOn] for one returned node.
var evidences = [...]string{
	generations: "the nodes report its new generation",
	opinions:    "the nodes report its new generation, or that it is alive",
	oneOpinion:  "it has no new generation, but another node reports that it is alive",
	noStateMap:  "it has not reported its generation, but another node reports that it is alive",
	heartbeat:   "only its own heartbeats show the return",
}

// evidencesOfSeveral has the values for several returned nodes. The weakest evidence may apply to only one of them.
var evidencesOfSeveral = [len(evidences)]string{
	generations: "the nodes report their new generations",
	opinions:    "the nodes report their new generations, or that they are alive",
	oneOpinion:  "at least one has no new generation, but another node reports that it is alive",
	noStateMap:  "at least one has not reported its generation, but another node reports that it is alive",
	heartbeat:   "for at least one, only its own heartbeats show the return",
}

func (e revivalEvidence) text(returned int) string {
	if returned > 1 {
		return evidencesOfSeveral[e]
	}
	return evidences[e]
}

// observerKnowledge is one observer's knowledge of one life of a node.
type observerKnowledge struct {
	observer, of gossip.Address
	incarnation  uint32
}

// stated reports whether n has sent a state map, and so its generation, since its restart.
func stated(n consensus.Node) bool { return !n.StatedAt.Before(n.Since) }

// stateDue reports whether the case waits for the first state map of a restarted node that is not a Go node. Such a
// node may send the map only after a gossip round, or never. It gets T_fail, if it sent state maps before.
func stateDue(n consensus.Node, fail time.Duration) bool {
	return !n.TrafficReported && !stated(n) && !n.StatedAt.IsZero() && n.HeartbeatAt.Sub(n.Since) < fail
}

// follow adds to f which nodes know that n has returned.
func (r *Run) follow(s *consensus.State, n consensus.Node, f *clusterState) {
	due := stateDue(n, s.Fail())
	if due {
		f.unstated = append(f.unstated, n.Address)
	}
	// An original keeps its generation within the hour, so its peers take relayed news of it for outdated.
	kept := !due && n.Generation <= n.FormerGeneration && (!n.TrafficReported || stated(n))
	var aware, unaware []gossip.Address
	var weakest revivalEvidence
	for i := range s.Len() {
		o := s.At(i)
		if i == n.Index || o.Silent {
			continue
		}
		key := observerKnowledge{o.Address, n.Address, n.Incarnation}
		learnt := r.learnt[key]
		entry, listed := s.States(o.Address).Get(n.Address)
		// Originals and other people's nodes may send no state maps, and a blocked original sends none.
		states := o.TrafficReported || listed && o.Fresh && n.Since.Sub(o.StatedAt) < s.Fail()
		switch {
		case n.Generation > n.FormerGeneration && entry.Generation >= n.Generation:
			learnt = generations
		case learnt != 0: // under random an opinion lasts only for T_fail
		case (kept || !r.relays || !o.TrafficReported) && s.Vouches(i, n.Index):
			learnt = opinions
		case states || kept:
			unaware = append(unaware, o.Address)
		}
		if learnt != 0 {
			r.learnt[key], aware = learnt, append(slices.Grow(aware, s.Len()-i), o.Address)
		}
		weakest = max(weakest, learnt)
	}
	f.returns = append(f.returns, gossip.Return{Node: n.Address, Aware: aware, Unaware: unaware})
	switch {
	case weakest == 0:
		weakest = heartbeat
	case kept && !stated(n):
		weakest, unaware = noStateMap, nil
	case kept:
		weakest, unaware = oneOpinion, nil
	}
	f.restsOn = max(f.restsOn, weakest)
	for _, a := range unaware {
		f.unaware = append(f.unaware, Dispute{Node: a, Verdict: "alive", Missing: []gossip.Address{}, UnawareOf: n.Address})
	}
}

// Returns says which other nodes know that a node has come back in case 3. Like [Run.Waiting], it describes only the
// few returns that the most nodes are unaware of.
func (r *Run) Returns(s *consensus.State) []gossip.Return {
	if r.kind != Revival {
		return nil
	}
	returns := r.assess(s).returns
	return returns[:min(len(returns), maxNodesNamed)]
}

// returnBound returns how long the nodes may take to report a return.
func (r *Run) returnBound(nodes, deaths int) time.Duration {
	t := protocol.Timing{Heartbeat: r.setup.Heartbeat, Gossip: r.setup.Gossip, Fail: r.setup.Fail}
	return catalog.Parameters{Protocol: r.spec, Timing: t, Aligned: r.setup.Aligned}.ReturnBound(nodes, deaths)
}
