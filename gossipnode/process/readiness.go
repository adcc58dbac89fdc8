package process

import (
	"errors"
	"fmt"
	"slices"

	"gossiprpc/internal/gossip"
)

// Joined reports whether the node is part of a cluster of at least two: it knows a peer, a call of its own has been
// answered, and its peers call it back.
func (p *Machine) Joined() bool {
	return p.node != nil && p.takenIn() && p.answered && (p.votes != VotesQuietly || p.node.Library.Accepted())
}

// ListedAlone reports whether the provider has admitted the node, and lists no other. The node is then the first of its
// cluster, whatever its seed answers. During a rollout, the seed may still have the old key or cluster name.
func (p *Machine) ListedAlone() bool { return p.provider.alone }

// MayBeAlone returns nil if the node's seeds make it the first of its cluster, and otherwise what it waits for. Such a
// node is one of its own seeds, or has none. It gives its other seeds T_fail to answer, because they may show that a
// cluster exists which does not take it in.
func (p *Machine) MayBeAlone() error {
	if p.node == nil {
		if p.provider.asked {
			return fmt.Errorf("the provider %s has not admitted it", p.config.Provider)
		}
		return errors.New("it waits for connect")
	}
	seeds := p.config.Seeds
	if len(seeds) == 0 && (p.config.Protocol == "" || p.config.Seed != defaultSeed) {
		seeds = []gossip.Address{p.config.Seed}
	}
	others := slices.DeleteFunc(slices.Clone(seeds), func(a gossip.Address) bool { return a == p.config.Self })
	switch {
	case p.ignored() || p.node.Library.LockedOutBy() != "":
		return errors.New("a seed answers, but does not call back")
	case len(others) == 0:
		return nil
	case p.now.Before(p.warnsAt), len(others) == len(seeds) && !p.printed.ownCall:
		return fmt.Errorf("no other node has answered at %s", gossip.Few(others, 3))
	}
	return nil
}

// defaultSeed is the seed of a node whose user has named none.
const defaultSeed gossip.Address = "node1:5000"
