package voting

import (
	"cmp"
	"slices"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
)

// call is a pending call, or one that has just ended.
type call struct {
	protocol.Call
	purpose
	id uint64
	// gap is the peer's answer to a summary: see [Quiet.Gap]. by is the process that has answered: see identity.go.
	gap bool
	by  gossip.Responder
}

// purpose is what the voter has noted about a call. It is zero for most calls of the gossiper.
type purpose struct {
	// alwaysCounts is set if a failure counts against the peer even when the link to it is known to be bad.
	alwaysCounts bool
	// expectsSilence is set if the target is missing, or follows a run of silent members.
	expectsSilence bool
	// expired is set once the call has counted as failed, although it may still get its answer. See expireCalls.
	expired bool
	// unreached is set if the target accepted no connections, or was declared failed, while the call was pending. A late
	// answer then shows that a fault has ended, not that the peers are busy.
	unreached bool
	// isSearch is set if the target may well not answer, such as a seed, a stranger or a member that failed long ago.
	isSearch bool
	// callsBack is set if the call only checks that a message's sender can be called. See callback.go.
	callsBack bool
	// asksForCall is set if the peer should call the node after its answer. See uncalled.go.
	asksForCall bool
	// isHint is set if the answer does not matter. See identity.go.
	isHint bool
	// confirms is set if the call is a summary that may end the node's probation. See ready.go.
	confirms bool
	// wakes is set if the call is from wakeBehindGap, and so is no part of a walk.
	wakes bool
	// roll is the number of the roll call that this call belongs to, or 0. See roll_call.go.
	roll uint32
	// knockFor is nonzero if this call is a TCP probe. It is the start time of the late call that the probe checks, if any.
	knockFor time.Duration
}

// callOutcome is how a call has ended.
type callOutcome uint8

const (
	answered callOutcome = iota
	failed
	dropped     // the call was not made, because too many were pending
	unsupported // the peer does not know this kind of message
	refused     // no process listens, or another node has answered
	unreachable // a TCP probe got no connection
	exhausted   // the node's own machine had no file descriptor or port left
)

// track records the purpose of a pending call. The ID 0 means that no call was made.
func (n *Voter) track(id uint64, p purpose) {
	if id != 0 {
		n.purposes[id] = p
	}
}

// trackProbe is like track, for a call that checks whether a member runs. The rounds avoid a member that is expected to be
// silent. Otherwise they would spend their few calls on a lost rack, and spread no votes.
func (n *Voter) trackProbe(id uint64, to gossip.Address, p purpose) {
	if e := n.Peer(to); e != nil && p.expectsSilence {
		e.Avoid()
	}
	n.track(id, p)
}

// untrack returns a call that has ended, and its outcome.
func (n *Voter) untrack(ended protocol.Call, outcome protocol.Event) (c call, o callOutcome) {
	switch ev := outcome.(type) {
	case protocol.Delivered:
		c.id, c.gap, c.by = ev.ID, ev.Gap, ev.By
	case protocol.Failed:
		c.id, o = ev.ID, outcomeOf(ev)
	}
	c.Call, c.purpose = ended, n.purposes[c.id]
	delete(n.purposes, c.id)
	return c, o
}

func outcomeOf(f protocol.Failed) callOutcome {
	switch {
	case f.Dropped:
		return dropped
	case f.Exhausted:
		return exhausted
	case f.Unsupported:
		return unsupported
	case f.Refused:
		return refused
	case f.Unreachable:
		return unreachable
	}
	return failed
}

// tellOutcome tells the gossiper how a call has ended, as the voter judges that.
func (n *Voter) tellOutcome(c call, o callOutcome) {
	if o != answered {
		n.gossiper.Ended(c.Call, protocol.Failed{})
		return
	}
	if e := n.Peer(c.To); e != nil && c.expectsSilence {
		e.Prefer() // it may have paused its gossip, and would then never call
	}
	lag, _ := n.gossiper.Lag()
	if n.gossiper.Ended(c.Call, protocol.Delivered{}); n.quiet != nil {
		n.gossiper.CorrectLag(n.quiet.delay(c, lag))
	}
}

// calls yields the pending calls, in no order.
func (n *Voter) calls(yield func(uint64, call) bool) {
	for id, c := range n.Calls() {
		if !yield(id, call{Call: c, purpose: n.purposes[id], id: id}) {
			return
		}
	}
}

// sortedCalls returns the pending calls for which chosen is true, oldest first.
func (n *Voter) sortedCalls(chosen func(call) bool) (all []call) {
	for _, c := range n.calls {
		if chosen(c) {
			all = append(all, c)
		}
	}
	slices.SortFunc(all, func(a, b call) int { return cmp.Compare(a.id, b.id) })
	return all
}

func anyCall(call) bool { return true }

// sendOwnEntry sends a peer a digest with only the node's own entry.
func (n *Voter) sendOwnEntry(to gossip.Address) uint64 {
	return n.Send(to, gossip.Gossip{Digest: gossip.Digest{n.own()}})
}

// greet sends a SYN.
func (n *Voter) greet(a gossip.Address) uint64 {
	n.Count()
	return n.Send(a, gossip.Syn{ClusterID: n.clusterID, Digest: n.Digest()})
}

func (n *Voter) late(c call) bool {
	_, timeout := n.gossiper.Lag()
	return n.clock-c.At >= max(timeout, n.lateAfter(c.To))
}

// asUnanswered converts a failed or late call to an input for the agreement.
func (n *Voter) asUnanswered(c call, o callOutcome) agreement.Unanswered {
	in := agreement.Unanswered{Node: c.To, Called: n.instant(c.At), Routine: n.routine(c)}
	if o == failed && n.short() && !n.state.Accepts(c.To) {
		o = exhausted
	}
	switch o {
	case refused:
		in.Cause = agreement.Refused
	case unreachable:
		in.Cause = agreement.Unreachable
	case exhausted:
		in.Cause = agreement.Exhausted
	}
	return in
}

// noteShortage handles a call or a TCP probe for which the node's machine had no file descriptor or port.
func (n *Voter) noteShortage(c call) {
	n.shortUntil = n.clock + n.stall + n.timing.Fail
	n.decide(n.asUnanswered(c, exhausted))
}

// short reports whether the node's machine has lacked a descriptor of late. A call without an answer may then have waited
// for one too, unless a TCP probe has reached its target.
func (n *Voter) short() bool { return n.clock < n.shortUntil }

// waitsFor reports whether a call to a peer has been pending for at least the given time. Further calls would then
// only fill the listen backlog of a stalled process. Younger calls do not count, because one to a distant peer may
// always be pending.
func (n *Voter) waitsFor(peer gossip.Address, age time.Duration) bool {
	for _, c := range n.calls {
		if c.To == peer && n.clock-c.At >= age {
			return true
		}
	}
	return false
}

// onTime reports whether a call is no TCP probe, and is not late yet.
func (n *Voter) onTime(c call) bool { return c.knockFor == 0 && !n.late(c) }

// calling reports whether a call to the peer is pending and not late yet.
func (n *Voter) calling(peer gossip.Address) bool {
	return n.countCalls(func(c call) bool { return c.To == peer && n.onTime(c) }) > 0
}

// targets returns the targets of the pending calls for which chosen is true.
func (n *Voter) targets(chosen func(call) bool) map[gossip.Address]bool {
	all := map[gossip.Address]bool{}
	for _, c := range n.calls {
		if chosen(c) {
			all[c.To] = true
		}
	}
	return all
}

// countCalls returns the number of pending calls for which chosen is true.
func (n *Voter) countCalls(chosen func(call) bool) (count int) {
	for _, c := range n.calls {
		if chosen(c) {
			count++
		}
	}
	return count
}
