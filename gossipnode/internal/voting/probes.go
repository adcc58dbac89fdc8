package voting

import (
	"slices"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/internal/gossip"
)

const (
	// maxProbes limits how many silent members a node calls again at each heartbeat. On an overloaded machine many are
	// silent, and calls to all of them would keep it overloaded.
	maxProbes = 3
	// maxKnocks limits the TCP probes that are pending at once while the node is overloaded.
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

// knock sends a TCP probe to the target of each of these late calls, unless one is pending and not overdue. The probes
// usually need no limit: a dead machine gets none of them, and one that runs gets only one.
func (n *Voter) knock(late []call) {
	if len(late) == 0 {
		return
	}
	knocking := n.targets(func(c call) bool { return c.knockFor > 0 && n.clock-c.At <= n.answerWindow(c.To) })
	for _, c := range late {
		if !knocking[c.To] && (len(knocking) < maxKnocks || !n.overloaded()) {
			knocking[c.To] = true
			n.knockAt(c.To, c.At, n.knockTimeout(c))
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
		if !n.short() {
			n.decide(agreement.Unanswered{Node: c.To, Called: n.instant(c.knockFor)})
		}
		n.decide(n.asUnanswered(c, o))
	case exhausted:
		n.noteShortage(c)
	}
}

// pursueSilent probes the members that may have failed. If the node suspects any of them, it may also send extra
// gossip to spread its vote.
func (n *Voter) pursueSilent() {
	silent, accused := n.state.ToProbe()
	n.probeSilent(silent)
	// A round at every heartbeat needs no extra gossip. It would only add load: with 128 members on one machine, it made
	// further members unresponsive. After the loss of a large part of the ring, however, the rounds call the same few peers.
	many := accused > max(maxProbes, n.Known()/8) && !n.overloaded()
	if many || accused > 0 && n.timing.Gossip > n.timing.Heartbeat {
		n.gossipExtra(silent)
	}
}

// probeSilent calls the silent members whose verdicts need a call, and up to maxProbes of the others. During an overload
// or a lack of descriptors, that limit applies to all of them. It continues after the one that it called last, so
// that all get their turn.
func (n *Voter) probeSilent(silent []gossip.Address) {
	calling := n.targets(n.onTime)
	due := slices.DeleteFunc(slices.Clone(silent), func(a gossip.Address) bool { return calling[a] })
	next, called := slices.BinarySearch(due, n.lastProbed)
	if called {
		next++
	}
	for i, a := range slices.Concat(due[next:], due[:next]) {
		if i < maxProbes {
			n.lastProbed = a
		} else if n.overloaded() || n.short() || !n.state.NeedsCall(a) {
			continue
		}
		n.Count()
		n.trackProbe(n.sendOwnEntry(a), a, purpose{alwaysCounts: true, expectsSilence: n.state.Missing(a) && !n.overloaded()})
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
