package protocol

import (
	"cmp"
	"slices"
	"time"

	"gossiprpc/internal/gossip"
)

// New pods that the members cannot call may still call each other, and form a cluster of their own. They are locked
// out: a member answers their calls, but neither lists them nor calls them.
//
// A healthy cluster sees just the same if its seed leads to pods that cannot call out. Only age tells the two cases
// apart. So answers say when the responder's cluster was founded, and only an older cluster locks a node out. Members
// inherit that time from each other, so it survives a rollout, and is the same on both sides of a partition. A single
// node locks nobody out, or one broken pod could take all others out of service. For the same reason, a cluster
// that has served for a while is never locked out.

// lockout is the evidence that an older cluster does not take the node in. The zero value means that there is none.
type lockout struct {
	// by is the latest such answer, and address is what the node had called.
	by      gossip.Responder
	address gossip.Address
	// first and last are the times of the first and the latest such answer.
	first, last time.Duration
	// renewed is last, or about when a peer has had a later such answer.
	renewed time.Duration
	// early is set if the first one came before the node had joined anybody, just after its start.
	early bool
	// misses counts the calls to address since the latest one that have led to the node's own cluster.
	misses int
	// began is the wall time of the very first such answer, in Unix milliseconds. It stays when the evidence expires.
	began int64
}

// lockoutFactor is how long an answer counts as evidence, as a multiple of T_fail. A seed may lead to many pods, and
// only now and then to the older cluster.
const lockoutFactor = 15

// missesPerMember ends a lockout sooner: after that many misses for each member of the node's own cluster, the seed no
// longer leads to the older one. If it drew evenly from both, that would happen less than once in a million times.
const missesPerMember = 10

// newClusterFactor is how long after its founding a cluster can be locked out, as a multiple of T_fail.
const newClusterFactor = 5

// LockedOutBy returns the address whose answers show that an older cluster does not take the node in. It is empty if
// there is none, and without [Config.Quiet].
func (n *Node) LockedOutBy() string {
	if q, ok := n.strategy.(*quiet); ok && q.lockedOut() {
		return string(q.lockout.address)
	}
	return ""
}

// lockedOut allows the older cluster T_fail to call back, unless the node has not been ready yet. A source that the
// node calls by its own name must keep answering, because it may have ended.
func (n *quiet) lockedOut() bool {
	l := n.lockout
	byName := l.by.Identity.Names(l.address, 0) && !n.watches(l.address)
	if !n.hasLockoutEvidence() || n.Known() > 0 && byName && n.clock-l.renewed >= 2*n.timing.Fail {
		return false
	}
	return l.early || l.renewed-l.first >= n.timing.Fail
}

func (n *quiet) hasLockoutEvidence() bool {
	l := n.lockout
	wasNew := l.began-n.founded < (newClusterFactor * n.timing.Fail).Milliseconds()
	return l.address != "" && l.by.Founded < n.founded && wasNew && n.clock-l.renewed < lockoutFactor*n.timing.Fail &&
		l.misses < missesPerMember*max(2, len(n.addresses))
}

// standingOf returns the standing of a message's sender, and when the cluster in question was founded. A member's
// summary usually gets neither, which keeps the answers of a calm cluster short.
func (n *quiet) standingOf(from gossip.Address, m gossip.Message) (gossip.Standing, int64) {
	process, named := gossip.DigestIn(m).Get(from)
	inside := named && n.runs(process) || n.hasOnlyOwnGap(from, m)
	switch {
	// Pass on only fresh first-hand evidence. Otherwise nodes would keep each other locked out after the older cluster.
	case n.lockedOut() && n.lockout.by.Standing == gossip.Outside:
		if n.clock-n.lockout.last >= 2*n.timing.Fail {
			return 0, 0
		}
		return gossip.BothOutside, n.lockout.by.Founded
	// The node has not served, so the sender must not inherit its age.
	case inside && n.hasLockoutEvidence():
		return gossip.Inside, n.wall.UnixMilli()
	case inside:
		return gossip.Inside, n.founded
	case !named && n.watches(from):
		return 0, 0
	// The node may be unable to call out, so the fault need not be the sender's.
	case n.state.CutOff(), n.alone():
		return 0, 0
	}
	return gossip.Outside, n.founded
}

// alone reports whether the node has no running peer.
func (n *quiet) alone() bool {
	return !slices.ContainsFunc(n.addresses, func(a gossip.Address) bool { return a != n.self && n.watches(a) })
}

// noteStanding records what an answer says about the node's standing.
func (n *quiet) noteStanding(c call) {
	l := &n.lockout
	if !n.hasLockoutEvidence() {
		early := n.clock < n.timing.Fail && (n.joining != nil || n.Known() == 0)
		*l = lockout{first: n.clock, early: early, began: l.began}
	}
	isResponder := func(a gossip.Address) bool { return c.by.Identity.Names(a, 0) }
	if c.to == l.address && slices.ContainsFunc(n.addresses, isResponder) {
		l.misses++
	}
	switch by := c.by; {
	case by.Standing == gossip.Inside || by.Standing == 0:
		if by.Standing == gossip.Inside {
			n.founded = min(n.founded, by.Founded)
		}
		if by.Identity == l.by.Identity && (by.Standing == gossip.Inside || l.by.Standing != gossip.BothOutside) {
			*l = lockout{}
		}
	case n.seed == "" && len(n.aliasAnswers) == 0: // a node without seeds was meant to found a cluster
	case by.Founded >= n.founded:
	// Another new pod that does not list the node yet must not displace the evidence about the oldest cluster.
	case l.address != "" && by.Founded > l.by.Founded && n.clock-l.last < n.timing.Fail:
	case by.Standing == gossip.BothOutside && l.by.Standing == gossip.Outside && by.Founded >= l.by.Founded:
		l.renewed, l.misses = max(l.renewed, n.clock-n.timing.Fail), 0
	default:
		l.by, l.address, l.last, l.renewed, l.misses = by, c.to, n.clock, n.clock, 0
		l.began = cmp.Or(l.began, n.wall.UnixMilli())
	}
}

// noteInvitation ends a lockout if its source calls the node by name. SYNs and summaries may have come through a seed.
func (n *quiet) noteInvitation(from gossip.Address, m gossip.Message) {
	switch m.(type) {
	case gossip.Syn, gossip.Summary:
	default:
		if by := n.lockout.by; by.Standing == gossip.Outside && by.Identity.Names(from, 0) {
			n.lockout = lockout{}
		}
	}
}

// recheckLockout calls the source of a lockout again once the evidence is T_fail old. It does so at each heartbeat until
// the evidence is renewed, because most calls to an alias may lead to other pods. If the source stays silent, the node
// also calls its other seeds, because the older cluster may have lost only that member.
func (n *quiet) recheckLockout() {
	age := n.clock - n.lockout.last
	if !n.hasLockoutEvidence() || age < n.timing.Fail || n.Known() == 0 {
		return
	}
	if a := n.lockout.address; !n.calling(a) {
		n.searchWithSyn(a)
	}
	age = n.clock - n.lockout.renewed
	if age >= n.timing.Fail*5/4 && age < 2*n.timing.Fail {
		skip := func(a gossip.Address) bool { return a == n.self || n.calling(a) }
		if a, ok := pick(n.rand, slices.DeleteFunc(slices.Clone(n.list), skip)); ok {
			n.searchWithSyn(a)
		}
	}
}

// searchOlderCluster calls an alias again if the node has just started, and has met only nodes that are as new. The alias
// may have led them to each other by chance.
func (n *quiet) searchOlderCluster() {
	isNew := n.wall.Sub(time.UnixMilli(n.founded)) < n.timing.Fail && n.clock < n.timing.Fail
	if !isNew || n.Known() == 0 || n.hasLockoutEvidence() || n.congested() || n.identities.anonymous {
		return
	}
	for _, a := range n.list {
		if n.search.aliases[a] && n.find(a) == nil && !n.waitsFor(a, 0) {
			n.searchWithSyn(a)
			return
		}
	}
}
