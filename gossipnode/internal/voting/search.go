package voting

import (
	"maps"
	"math/bits"
	"slices"
	"time"

	"gossiprpc/internal/gossip"
)

// A buried member (see forget.go) may still be running on the other side of a partition. An alias may lead
// there too: a seed that answers but is no member, such as a load balancer. So a quiet node sends buried members and
// aliases an occasional summary, less often the longer the cluster has been calm.

// absentSearch is the state of the node's occasional calls to buried members and aliases.
type absentSearch struct {
	aliases map[gossip.Address]bool
	// at is when the node last made these calls.
	at time.Duration
	// pause is the longest time until the next calls. It is drawn at random.
	pause time.Duration
}

// absentSeeds returns the seeds that are not members, except those that are known to be aliases of members.
func (n *Quiet) absentSeeds() []gossip.Address {
	return slices.DeleteFunc(slices.Clone(n.list), func(a gossip.Address) bool {
		return a == n.self || n.Peer(a) != nil || n.search.aliases[a]
	})
}

// maxSampled limits how many buried members one search picks uniformly at random.
const maxSampled = 4

// searchAbsent looks for members on the other side of a partition, if a search is due. It sends a summary to one
// alias and to some buried members. In a calm cluster, all nodes together search about once in 2*T_fail.
//
// One buried member is picked with a bias towards recent failures, which finds a recent partition among many old
// names. A quarter of the others, up to maxSampled, are picked uniformly, because many members may have died since
// the partition began.
func (n *Quiet) searchAbsent() {
	s := &n.search
	if n.clock-s.at < max(n.timing.Fail, min(n.now.Sub(n.state.CalmSince())/2, s.pause)) {
		return
	}
	s.at, s.pause = n.clock, time.Duration(n.rand.N(4*n.size()))*n.timing.Fail
	maps.DeleteFunc(s.aliases, func(a gossip.Address, _ bool) bool { return n.Peer(a) != nil })
	alias, _ := gossip.Pick(n.rand, slices.Sorted(maps.Keys(s.aliases)))
	buried := n.buried()
	recent, _ := gossip.Pick(n.rand, buried[:min(len(buried), 1<<n.rand.IntN(bits.Len(uint(len(buried)))+1))])
	others := slices.DeleteFunc(buried, func(a gossip.Address) bool { return a == recent })
	n.rand.Shuffle(len(others), func(i, k int) { others[i], others[k] = others[k], others[i] })
	for _, a := range append([]gossip.Address{alias, recent}, others[:min(len(others)/4, maxSampled)]...) {
		if a != "" {
			n.track(n.sendSummary(a), purpose{isSearch: true})
		}
	}
}

// absentEnded handles the end of a call to an address that is not a current member. A peer whose member list differs
// calls back by itself, unless it does not support summaries. In that case the node sends it a SYN. A seed that
// answers is noted as an alias.
func (n *Quiet) absentEnded(c call, o callOutcome) {
	if c.isSearch && o == unsupported {
		n.greet(c.To)
	}
	if delete(n.search.aliases, c.To); o == answered && slices.Contains(n.list, c.To) {
		n.search.aliases[c.To] = true
	}
}
