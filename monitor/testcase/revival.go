package testcase

import (
	"slices"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/consensus"
	"gossiprpc/internal/gossip"
)

// evidence says how the monitor knows that the nodes have learnt of a return. A higher value is weaker.
type evidence int

const (
	generations evidence = iota + 1
	opinions
	oneOpinion
	heartbeat
)

// evidences has the values of [Result.RestsOn].
var evidences = [...]string{
	generations: "the nodes report its new generation",
	opinions:    "the nodes report its new generation, or that it is alive",
	oneOpinion:  "it has no new generation, but another node reports that it is alive",
	heartbeat:   "only its own heartbeats show the return",
}

// news is one observer's knowledge of one life of a node.
type news struct {
	observer, of gossip.Address
	incarnation  uint32
}

// follow adds to f the nodes that do not know yet that n has returned.
func (r *Run) follow(s *consensus.State, n consensus.Node, f *findings) {
	// An original keeps its generation within the hour, so its peers take relayed news of it for outdated.
	kept := n.Generation <= n.FormerGeneration && (!n.TrafficReported || !n.StatedAt.Before(n.Since))
	reason, _ := s.Reason(n.Address)
	var unaware []gossip.Address
	var weakest evidence
	for i := range s.Len() {
		o := s.At(i)
		if i == n.Index || o.Silent {
			continue
		}
		key := news{o.Address, n.Address, n.Incarnation}
		entry, listed := s.States(o.Address).Get(n.Address)
		// Originals and other people's nodes may send no state maps, and a blocked original sends none.
		states := o.TrafficReported || listed && o.Fresh && n.Since.Sub(o.StatedAt) < s.Fail()
		switch {
		case n.Generation > n.FormerGeneration && entry.Generation >= n.Generation:
			r.learnt[key] = generations
		case r.learnt[key] != 0: // under random an opinion lasts only for T_fail
		case (kept || !r.relays || !o.TrafficReported) && slices.Contains(reason.Missing, o.Address):
			r.learnt[key] = opinions
		case states || kept:
			unaware = append(unaware, o.Address)
		}
		weakest = max(weakest, r.learnt[key])
	}
	switch {
	case weakest == 0:
		weakest = heartbeat
	case kept:
		weakest, unaware = oneOpinion, nil
	}
	f.restsOn = max(f.restsOn, weakest)
	for _, a := range unaware {
		f.unaware = append(f.unaware, Dispute{Node: a, Verdict: "alive", Missing: []gossip.Address{}, UnawareOf: n.Address})
	}
}

// returnBound returns how long the nodes may take to report a return.
func (r *Run) returnBound(nodes, deaths int) time.Duration {
	t := protocol.Timing{Heartbeat: r.setup.Heartbeat, Gossip: r.setup.Gossip, Fail: r.setup.Fail}
	return protocol.Parameters{Protocol: r.spec, Timing: t, Aligned: r.setup.Aligned}.ReturnBound(nodes, deaths)
}
