package voting

import (
	"slices"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/internal/gossip"
)

// Each quiet node watches its successors in the ring of running members, sorted by address. It sends them its summary
// one after the other, until one answers that it reaches its own successors. This series of calls is a walk. In a
// healthy cluster it has one step.
//
// Each member is thus watched by its nearest healthy predecessor, whatever is wrong with the members between them. A
// node can also ignore a bad link to its successor, because its own predecessor then calls both of them.

// successorWalk is the state of the node's current series of summaries to its successors.
type successorWalk struct {
	// ahead lists the members that the walk may still call, in order.
	ahead []gossip.Address
	// unanswered lists the members that the walk has called after the farthest one that has answered.
	unanswered []gossip.Address
	// first and call are the IDs of the walk's first and latest call, or 0 if it has made none.
	first, call uint64
	// peer and at are the target and the start time of the walk's latest call.
	peer gossip.Address
	at   time.Duration
	// gap is set if a call of this walk has failed or is late.
	gap bool
	// lastGap is the previous walk's gap. It is cleared when this walk ends successfully.
	lastGap bool
}

// beginWalk starts a new walk at the node's successor among the running members, which must be sorted. It does
// nothing if the last walk has not finished.
func (n *Quiet) beginWalk(running []gossip.Address) {
	n.watched = len(running)
	if len(n.walk.ahead) == 0 {
		next, _ := slices.BinarySearch(running, n.self)
		n.walk = successorWalk{ahead: slices.Concat(running[next:], running[:next]), lastGap: n.walk.gap}
	}
}

// precedes reports whether none of the running peers, which must be sorted, is between the node and a in the ring.
func (n *Quiet) precedes(a gossip.Address, running []gossip.Address) bool {
	own, _ := slices.BinarySearch(running, n.self)
	other, _ := slices.BinarySearch(running, a)
	if a < n.self { // the ring wraps round
		other += len(running)
	}
	return own == other
}

// routine reports whether the failure of a call may be excused by a bad link, because other members then watch its
// target. The node must be quiet, and have at least one other running peer.
func (n *Voter) routine(c call) bool { return n.quiet != nil && n.quiet.watched > 1 && !c.alwaysCounts }

// walkGrowth is how many more members a step of a walk calls for each accused member in a run of silent ones.
const walkGrowth = 8

// stepTime returns how long a walk waits for a peer before it calls the next one too. Without an overload a further
// call is cheap, so the walk allows for only half of the lag that an answerWindow does.
func (n *Quiet) stepTime(peer gossip.Address) time.Duration {
	if n.overloaded() {
		return n.answerWindow(peer)
	}
	return max(n.timing.Fail/12, n.answerWindow(peer)-2*n.lag())
}

// continueWalk sends the summary to the next member of the walk, unless the previous call is pending and not overdue
// yet. In a run of silent members it calls several at once, so that it soon finds the end of a lost rack.
func (n *Quiet) continueWalk() {
	w := &n.walk
	if _, waiting := n.purposes[w.call]; waiting {
		if n.clock-w.at <= n.stepTime(w.peer) {
			return
		}
		w.gap = true
	}
	run := 0
	for _, a := range w.unanswered {
		if n.state.GivenUp(a) {
			run++
		}
	}
	if len(w.unanswered) < 2 || n.overloaded() {
		run = 0
	}
	count := min(1+walkGrowth*run, len(w.ahead))
	for _, a := range w.ahead[:count] {
		covers := w.peer != ""
		w.peer, w.at, w.unanswered = a, n.clock, append(w.unanswered, a)
		if w.call = n.sendSummary(a); !covers {
			w.first = w.call
		}
		n.trackProbe(w.call, a, purpose{alwaysCounts: covers, expectsSilence: run > 0})
	}
	w.ahead = w.ahead[count:]
}

// ended handles the outcome of a call. The walk is finished when its latest call is answered without a gap. If its
// first one is, the successor was only slow, and the further calls do not matter.
func (w *successorWalk) ended(c call, o callOutcome) {
	if o == answered {
		w.unanswered = w.unanswered[slices.Index(w.unanswered, c.To)+1:]
	}
	switch {
	case c.id == w.first && o == answered && !c.gap:
		*w = successorWalk{}
	case c.wakes || c.To != w.peer || c.At != w.at:
	case o != answered:
		w.gap = true
	case !c.gap:
		w.ahead, w.lastGap = nil, false
	}
}

// wakeBehindGap sends gossip to the successor that has just answered, if nearer successors have not. It does so only
// while this node is gossiping about a change.
//
// A member that has paused its gossip learns of a change when gossip arrives. The silent nodes before it in the ring
// may be the only ones that would send it any. Without this message, it would miss the vote on their failure.
func (n *Quiet) wakeBehindGap(c call, o callOutcome) {
	if o == answered && c.alwaysCounts && slices.Contains(n.walk.unanswered, c.To) && n.Peer(c.To) != nil && !n.calm() {
		n.Count()
		n.track(n.Send(c.To, n.GossipFor(c.To)), purpose{wakes: true})
	}
}

// Gap returns the flag with which the node answers the message m. The sender gets it in [protocol.Delivered]. True asks
// the sender of a summary to call the next member too, because this node cannot reach its own successor or has a
// different member list.
//
// With a quorum it is also true for a suspected sender, which would otherwise take the answer as the end of its probation.
func (n *Quiet) Gap(from gossip.Address, m gossip.Message) bool {
	s, summary := m.(gossip.Summary)
	status, _ := n.state.Status(from)
	return summary && (n.walk.gap || n.walk.lastGap || s.Mark != n.ownMark() || n.hasQuorum && status == agreement.Suspicion)
}

// hasOnlyOwnGap reports whether the node answers a summary with a gap, although it has the sender's member list, and
// considers the sender alive. The answer then says [gossip.Inside], so that the sender's noteUncalled ignores it.
func (n *Quiet) hasOnlyOwnGap(from gossip.Address, m gossip.Message) bool {
	s, summary := m.(gossip.Summary)
	status, _ := n.state.Status(from)
	return summary && (n.walk.gap || n.walk.lastGap) && status == agreement.Running && s.Mark == n.ownMark()
}
