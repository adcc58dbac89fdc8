package protocol

import (
	"maps"
	"math/bits"
	"slices"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/internal/gossip"
)

// Names come and go, so a quiet node soon buries failed members: they leave its gossip and its ring. A buried name
// may still lead to another part of the cluster. So may an alias: a seed that answers and is no member, such as the
// name of a load balancer. The node sends such names a summary, less often the longer it is calm.

// search is the state of these calls.
type search struct {
	aliases map[gossip.Address]bool
	at      time.Duration // of the last calls
	pause   time.Duration // longest time until the next ones
}

// expired reports whether a member is to be buried. Without a running peer nobody pays for its name.
func (n *quiet) expired(a gossip.Address, e *endpoint) bool {
	status, since := n.state.Status(a)
	keep := departureFactor * n.stall
	if len(n.addresses) >= agreement.MaxMembers {
		keep = n.timing.Fail
	}
	silent := min(n.now.Sub(since), n.clock-e.heard)
	return !active(status) && !n.state.CutOff() && n.watched > 0 && silent >= keep || n.voter.expired(a, e)
}

func (n *quiet) forgot(a gossip.Address) {
	delete(n.quickest, a)
	delete(n.search.aliases, a)
	delete(n.holds, a)
	delete(n.disputes, a)
	n.decide(agreement.Forget{Node: a, Bury: true})
}

// remembers reports whether a is a member, which may be buried.
func (n *quiet) remembers(a gossip.Address) bool {
	_, since := n.state.Status(a)
	return a != n.self && !since.IsZero()
}

// ignores reports whether an entry is outdated, or stands for a sender that has not told its generation yet.
func (n *quiet) ignores(e gossip.DigestEntry) bool {
	_, buried := n.state.Buried(e)
	return buried || n.hasLeft(e) || e.Generation == 0 && e.Heartbeat == 0
}

// absent returns the seeds that are neither members nor aliases.
func (n *quiet) absent() []gossip.Address {
	return slices.DeleteFunc(slices.Clone(n.list), func(a gossip.Address) bool {
		return a == n.self || n.find(a) != nil || n.search.aliases[a]
	})
}

// maxSampled limits the buried names that a search draws regardless of their age.
const maxSampled = 4

// searchAbsent calls an alias and some buried names when due. A calm cluster as a whole does so once in 2 T_fail.
//
// One name is drawn with a bias towards the latest deaths, which finds a recent cut among many old names. A quarter of
// the others, up to maxSampled, are drawn evenly, because many members may have died since the cut.
func (n *quiet) searchAbsent() {
	s := &n.search
	if n.clock-s.at < max(n.timing.Fail, min(n.now.Sub(n.state.CalmSince())/2, s.pause)) {
		return
	}
	s.at, s.pause = n.clock, time.Duration(n.rand.Int64N(int64(4*len(n.addresses))))*n.timing.Fail
	maps.DeleteFunc(s.aliases, func(a gossip.Address, _ bool) bool { return n.find(a) != nil })
	alias, _ := pick(n.rand, slices.Sorted(maps.Keys(s.aliases)))
	buried := n.buried()
	recent, _ := pick(n.rand, buried[:min(len(buried), 1<<n.rand.IntN(bits.Len(uint(len(buried)))+1))])
	others := slices.DeleteFunc(buried, func(a gossip.Address) bool { return a == recent })
	n.rand.Shuffle(len(others), func(i, k int) { others[i], others[k] = others[k], others[i] })
	for _, a := range append([]gossip.Address{alias, recent}, others[:min(len(others)/4, maxSampled)]...) {
		if a != "" {
			n.calls[n.sendSummary(a)] = call{to: a, at: n.clock, round: never, isSearch: true}
		}
	}
}

// buried returns the buried names, the latest first, and then the failed ones that the agreement has forgotten.
func (n *quiet) buried() (all []gossip.Address) {
	members := n.state.Verdicts().Members
	slices.SortStableFunc(members, func(a, b agreement.Member) int { return b.Since.Compare(a.Since) })
	for _, m := range members {
		all = append(all, m.Node)
	}
	all = append(all, slices.DeleteFunc(slices.Sorted(maps.Keys(n.failed)), n.remembers)...)
	return slices.DeleteFunc(all, func(a gossip.Address) bool { return a == n.self || n.find(a) != nil })
}

// absentEnded handles the end of a call to a name without an endpoint. A member with another view calls back by
// itself, unless it does not understand summaries.
func (n *quiet) absentEnded(c call, o outcome) {
	if c.isSearch && o == unsupported {
		n.greet(c.to)
	}
	if delete(n.search.aliases, c.to); o == answered && slices.Contains(n.list, c.to) {
		n.search.aliases[c.to] = true
	}
}
