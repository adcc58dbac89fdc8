package voting

import (
	"cmp"
	"slices"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/internal/gossip"
)

const (
	// maxProbes limits how many silent members a node calls at each heartbeat. On an overloaded machine many are
	// silent, and calls to all of them would keep it overloaded.
	maxProbes = 3
	// maxKnocks limits the TCP probes that are pending at once. Overdue probes do not count.
	maxKnocks = 8
	// extraTargets is how many extra peers a node gossips with at each heartbeat while it suspects a member.
	extraTargets = 3
)

// Knock is a TCP probe: open a new connection to a peer, and close it. It tells a stalled process, whose kernel still
// accepts connections, from a dead machine. The caller must answer it like a [protocol.Send]. A node probes only if
// it is [Quiet], or if its Outage is below its Stall.
type Knock struct {
	ID     uint64
	To     gossip.Address
	Within time.Duration
}

// knock sends TCP probes to the targets of these late calls, up to maxKnocks at once. Calls that have waited longest
// for a probe come first.
func (n *Voter) knock(late []call) {
	if len(late) == 0 {
		return
	}
	slices.SortStableFunc(late, func(a, b call) int { return cmp.Compare(a.knockedAt, b.knockedAt) })
	var knocking []gossip.Address
	for _, c := range n.calls {
		if c.knockFor > 0 && n.clock-c.At <= n.answerWindow(c.To) { // overdue probes do not count
			knocking = append(knocking, c.To)
		}
	}
	for _, c := range late {
		if len(knocking) < maxKnocks && !slices.Contains(knocking, c.To) {
			knocking = append(knocking, c.To)
			n.knockAt(c.To, c.At, n.knockTimeout(c.To))
		}
		if slices.Contains(knocking, c.To) {
			c.knockedAt = n.clock
			n.track(c.id, c.purpose)
		}
	}
}

// knockAt sends a TCP probe to a peer, with the timeout within. called is the start of the late call that the probe
// checks. If the probe gets no connection, that call counts as unanswered too.
func (n *Voter) knockAt(peer gossip.Address, called, within time.Duration) {
	id := n.Await(peer)
	n.track(id, purpose{knockFor: max(called, 1), alwaysCounts: true})
	n.Emit(Knock{ID: id, To: peer, Within: within})
}

// knockEnded handles the outcome of a TCP probe. If the probe got no connection, the late call that it checks counts
// as unanswered too.
func (n *Voter) knockEnded(c call, o callOutcome) {
	switch o {
	case answered:
		n.decide(agreement.Accepted{Node: c.To, Called: n.instant(c.At)})
	case refused, unreachable:
		n.decide(agreement.Unanswered{Node: c.To, Called: n.instant(c.knockFor)})
		n.decide(n.asUnanswered(c, o))
	}
}

// pursueSilent probes the members that may have failed. If the node suspects any of them, it may also send extra
// gossip to spread its vote.
func (n *Voter) pursueSilent() {
	silent, urgent := n.state.ToProbe()
	n.probeSilent(silent)
	// Skip the extra gossip if there is a round at every heartbeat anyway. It would only add load: with 128 members
	// on one machine, it made further members unresponsive.
	if urgent && n.timing.Gossip > n.timing.Heartbeat {
		n.gossipExtra(silent)
	}
}

// probeSilent calls up to maxProbes of the silent members. It continues after the one that it called last, so that
// all get their turn.
func (n *Voter) probeSilent(silent []gossip.Address) {
	due := slices.DeleteFunc(slices.Clone(silent), n.calling)
	next, called := slices.BinarySearch(due, n.lastProbed)
	if called {
		next++
	}
	for i := range min(maxProbes, len(due)) {
		n.lastProbed = due[(next+i)%len(due)]
		n.Count()
		id := n.sendOwnEntry(n.lastProbed)
		n.track(id, purpose{alwaysCounts: true})
	}
}

// gossipExtra gossips with some voters that are not silent, so that a verdict need not wait for the rounds.
func (n *Voter) gossipExtra(silent []gossip.Address) {
	var others []gossip.Address
	for a, e := range n.Peers {
		if _, in := slices.BinarySearch(silent, a); !in && e.Answers() && votes(e) {
			others = append(others, a)
		}
	}
	for range min(extraTargets, len(others)) {
		to, _ := gossip.Pick(n.rand, others)
		n.Count()
		n.Send(to, n.GossipFor(to))
	}
}
