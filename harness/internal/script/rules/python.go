package rules

import (
	"fmt"
	"slices"

	"gossiprpc/internal/gossip"
)

// A restarted Python node keeps its generation, and counts its heartbeats from 0. Until it has passed its old count,
// its relayed heartbeats look outdated, and only its own messages are signs of life. The rule pythonRestart checks
// that a Go node accepts these messages, and asks for them.

// checkDirectAnswer checks that a node does not suspect a restarted Python node after a message from it.
func (n *Node) checkDirectAnswer(s Step) (int, error) {
	p := n.byAddress[s.From]
	if p == nil || !p.python() {
		return 0, nil
	}
	if own, listed := gossip.DigestIn(s.Message).Get(p.address); listed {
		// A message that is only overtaken by a newer one is less than a round behind.
		p.behind = own.Generation < p.generation || p.heartbeat-own.Heartbeat > int32(n.Gossip/n.Heartbeat)
	}
	switch {
	case !p.behind:
		return 0, nil
	case p.suspected:
		return 1, fmt.Errorf("%s still suspected the restarted %s after a direct answer", n.name(), n.run.name(p.address))
	}
	return 1, nil
}

// checkAsking checks that a node sends SYN, the only message to which a Python node replies. Each call to a suspected
// Python node must be one. A restarted Python node that answers must also get one before it would be suspected again,
// except under random, whose rounds make no extra calls.
func (n *Node) checkAsking(s Step) (int, error) {
	if p := n.byAddress[n.ended.to]; p != nil && !s.Answered {
		p.unreachable = true
	}
	if p := n.byAddress[s.From]; p != nil {
		p.unreachable = false
	}
	for _, c := range s.Calls {
		p := n.byAddress[c.To]
		if p != nil && p.python() && p.suspected && s.At-p.heard > n.Gossip+tolerance && !is[gossip.Syn](c.Message) {
			return 0, fmt.Errorf("%s called the suspected %s without a SYN, and a Python node replies only to that",
				n.name(), n.run.name(c.To))
		}
	}
	if !n.rounds.begins || n.rounds.ring == nil || n.crowded || n.run.protocol == "random" {
		return 0, nil
	}
	i := slices.IndexFunc(n.peers, func(p *peer) bool {
		answers := p.behind && !p.suspected && !p.unreachable && !n.wasSlow(p.address)
		return answers && s.At-p.heard > n.Fail-n.Gossip+tolerance && sent[gossip.Syn](s, p.address) == 0
	})
	if i >= 0 {
		return 0, fmt.Errorf("%s sent the restarted %s no SYN in its last round before T_fail",
			n.name(), n.run.name(n.peers[i].address))
	}
	return 0, nil
}
