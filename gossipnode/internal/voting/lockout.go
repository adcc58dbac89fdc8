package voting

import (
	"maps"
	"slices"
	"time"

	"gossiprpc/internal/gossip"
)

// New pods that the members cannot call may still call each other, and form a cluster of their own. A healthy cluster
// sees the same if its seed leads to pods that cannot call out. As in a partition, the larger side serves: a node
// that has just started is locked out while a larger cluster answers its calls without listing it.

// lockout is the latest such answer. The zero value means that there is none.
type lockout struct {
	by gossip.Responder
	// address is what the node had called, which may be an alias.
	address gossip.Address
	at      time.Duration
	// graceEnds is when answers begin to cost the node its readiness. A node that has joined some peers may already
	// serve, so it allows the larger cluster T_fail to call back.
	graceEnds time.Duration
}

// lockoutFactor is how long an answer counts, as a multiple of T_fail. A seed may lead to many pods, and only now and
// then to the larger cluster.
const lockoutFactor = 15

// newNodeFactor is how long after the node's start a lockout can begin, as a multiple of T_fail.
const newNodeFactor = 5

// LockedOutBy returns the address whose answers show that a larger cluster does not take the node in. It is empty if
// there is none.
func (n *Quiet) LockedOutBy() string {
	if n != nil && n.outnumbered() && n.lockout.at >= n.lockout.graceEnds {
		return string(n.lockout.address)
	}
	return ""
}

// outnumbered reports whether the node has a recent answer from a larger cluster, and has neither met the responder
// nor heard that it has left.
func (n *Quiet) outnumbered() bool {
	l := n.lockout
	isResponder := func(a gossip.Address) bool { return l.by.Identity.Names(a, 0) }
	return l.address != "" && l.by.Size > n.size() && n.clock-l.at < lockoutFactor*n.timing.Fail &&
		!slices.ContainsFunc(slices.AppendSeq(slices.Clone(n.Addresses()), maps.Keys(n.departed)), isResponder)
}

// size returns the number of members that are alive or suspected, including the node.
func (n *Quiet) size() int64 {
	watched := n.state.Watched()
	if _, self := slices.BinarySearch(watched, n.self); self {
		return int64(len(watched))
	}
	return int64(len(watched)) + 1
}

// standingOf returns the part of an answer that gives the standing of the message's sender. A member's summary
// usually gets none, which keeps the answers of a calm cluster short.
func (n *Quiet) standingOf(from gossip.Address, m gossip.Message) gossip.Responder {
	switch process, named := gossip.DigestIn(m).Get(from); {
	case named && n.runs(process) || n.hasOnlyOwnGap(from, m):
		return gossip.Responder{Standing: gossip.Inside, Offer: gossip.ShortMatrix}
	// An isolated node may be unable to call out, so the fault need not be the sender's.
	case !named && n.watches(from), n.state.Isolated():
		return gossip.Responder{}
	}
	return gossip.Responder{Standing: gossip.Outside, Size: n.size()}
}

// noteStanding begins, renews or ends a lockout after an answer.
func (n *Quiet) noteStanding(c call) {
	l := &n.lockout
	switch larger := c.by.Size > 1 && c.by.Size > n.size(); {
	case larger && n.outnumbered():
		// The largest recent answer counts, because a smaller cluster may be other new pods that the node will join.
		if c.by.Size >= l.by.Size || n.clock-l.at >= n.timing.Fail {
			l.by, l.address, l.at = c.by, c.To, n.clock
		}
	case larger && n.clock < newNodeFactor*n.timing.Fail:
		*l = lockout{by: c.by, address: c.To, at: n.clock}
		if n.joining == nil && n.Known() > 0 {
			l.graceEnds = n.clock + n.timing.Fail
		}
	case c.by.Standing != 0 && c.by.Identity == l.by.Identity:
		*l = lockout{}
	}
}

// recheckLockout calls a seed at each heartbeat while the larger cluster's last answer is older than T_fail. It also
// does so just after the node's start, because a seed may have led it only to other new pods.
func (n *Quiet) recheckLockout() {
	due := n.clock-n.lockout.at >= n.timing.Fail
	if !n.outnumbered() {
		n.lockout = lockout{} // it must not come back when members leave
		due = n.clock < n.timing.Fail && !n.congested()
	}
	if !due || n.Known() == 0 {
		return
	}
	skip := func(a gossip.Address) bool { return a == n.self || n.Peer(a) != nil || n.waitsFor(a, 0) }
	if a, ok := gossip.Pick(n.rand, slices.DeleteFunc(slices.Clone(n.list), skip)); ok && n.outnumbered() {
		n.searchWithSyn(a)
	} else if ok { // SYNs to the node's own cluster would more than double the cost of a join
		n.track(n.sendSummary(a), purpose{isSearch: true})
	}
}
