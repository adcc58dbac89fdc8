package rules

import (
	"fmt"

	"gossiprpc/internal/gossip"
)

// checkDigests checks that a digest has the newest heartbeat that the node knows of every node, and nothing else. It
// may leave out a suspected peer that has never given a sign of life, or none for hours, so that it can be forgotten.
func (n *Node) checkDigests(s Step) (count int, _ error) {
	for _, c := range s.Calls {
		d := gossip.DigestIn(c.Message)
		// A first answer to a stranger, and a retry in a crowded cluster, may have only the node's own entry.
		if answers(c.Message) || len(d) == 1 && (c.To == s.From || n.crowded) {
			continue
		}
		count++
		if err := n.checkDigest(s, d, n.run.name(c.To)); err != nil {
			return count, err
		}
	}
	return count, nil
}

func (n *Node) checkDigest(s Step, d gossip.Digest, to string) error {
	// The step may raise the counter after it has made the digest.
	own, _ := d.Get(n.Self)
	if behind := int(s.Counter - own.Heartbeat); own.Generation != s.Generation || behind < 0 || behind > s.Beats {
		return fmt.Errorf("%s sent %s a digest without its own newest heartbeat, %d", n.name(), to, s.Counter)
	}
	known := 1
	for _, p := range n.peers {
		switch e, listed := d.Get(p.address); {
		case !listed && p.suspected && (!p.lived || s.At-p.heard > forgetAfter/4):
		case !listed:
			return fmt.Errorf("%s left %s out of its digest for %s", n.name(), n.run.name(p.address), to)
		case e.Generation != p.generation:
			return fmt.Errorf("%s sent %s generation %d of %s, but the newest that it knew was %d",
				n.name(), to, e.Generation, n.run.name(p.address), p.generation)
		case e.Heartbeat != p.heartbeat:
			return fmt.Errorf("%s sent %s heartbeat %d of %s, but the newest that it knew was %d",
				n.name(), to, e.Heartbeat, n.run.name(p.address), p.heartbeat)
		default:
			known++
		}
	}
	if len(d) > known {
		return fmt.Errorf("%s sent %s a digest with a node of which it had not heard", n.name(), to)
	}
	return nil
}
