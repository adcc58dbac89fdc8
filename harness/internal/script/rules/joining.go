package rules

import (
	"fmt"
	"slices"

	"gossiprpc/internal/gossip"
)

// checkHandshake checks that a node sends SYN to its seed, and that it answers each SYN with one ACK and each ACK with
// one ACK2. It sends these two at no other time.
func (n *Node) checkHandshake(s Step) (int, error) {
	count := 0
	if s.Connects && s.From == "" && n.Seed != "" && n.Seed != n.Self {
		if count++; sent[gossip.Syn](s, n.Seed) == 0 {
			return count, fmt.Errorf("%s sent no SYN to its seed %s", n.name(), n.run.name(n.Seed))
		}
	}
	for _, step := range []struct {
		question, answer string
		asked            bool
		toSender, toAll  int
	}{
		{"SYN", "ACK", is[gossip.Syn](s.Message), sent[gossip.Ack](s, s.From), sent[gossip.Ack](s, "")},
		{"ACK", "ACK2", is[gossip.Ack](s.Message), sent[gossip.Ack2](s, s.From), sent[gossip.Ack2](s, "")},
	} {
		due := 0
		if step.asked {
			count, due = count+1, 1
		}
		switch {
		case step.toSender < due:
			return count, fmt.Errorf("%s did not answer the %s of %s with an %s", n.name(), step.question,
				n.run.name(s.From), step.answer)
		case step.toAll > due:
			return count, fmt.Errorf("%s sent an %s that answers no %s", n.name(), step.answer, step.question)
		}
	}
	return count, nil
}

// checkIntroduction checks that a peer whose handshake lacked the other nodes is told of them as soon as it has
// answered a call. Until then the node withholds them, because the SYN may be forged.
func (n *Node) checkIntroduction(s Step) (int, error) {
	if p := n.byAddress[n.ended.to]; p != nil && s.Answered && p.uninformed && !s.calls(p.address) {
		return 0, fmt.Errorf("%s did not send %s the other nodes' heartbeats after their handshake",
			n.name(), n.run.name(p.address))
	}
	for _, c := range s.Calls {
		if p := n.byAddress[c.To]; p != nil {
			p.uninformed = answers(c.Message) && len(gossip.DigestIn(c.Message)) == 1 &&
				slices.ContainsFunc(n.peers, func(other *peer) bool { return other != p && !other.suspected })
		}
	}
	return 0, nil
}

func is[M gossip.Message](m gossip.Message) bool {
	_, ok := m.(M)
	return ok
}

// answers reports whether a message is the second or third of a handshake.
func answers(m gossip.Message) bool { return is[gossip.Ack](m) || is[gossip.Ack2](m) }

// sent returns how many messages of the type M a step sends to a peer, or to anybody if to is empty.
func sent[M gossip.Message](s Step, to gossip.Address) (count int) {
	for _, c := range s.Calls {
		if is[M](c.Message) && (to == "" || c.To == to) {
			count++
		}
	}
	return count
}
