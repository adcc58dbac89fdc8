package voting

import (
	"maps"
	"math"
	"slices"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/internal/gossip"
)

// This file has the side of the node that dismisses a member, which only the library offers. dismissal.go
// explains dismissals, and has the rules by which all voting nodes read them.

// majorityCheck is a series of calls with which the node checks that it reaches a majority of the members.
type majorityCheck struct {
	number uint32 // counts from 1
	began  time.Duration
	// dismissed lists the members whose dismissals become binding if the roll call succeeds.
	dismissed []gossip.Address
	uncalled  []gossip.Address
	// missing is the number of answers that are still needed for a majority.
	missing int
}

// rollWindow is the number of calls that a roll call keeps pending at once. In a large cluster it uses more, so that
// two batches of prompt answers are enough for a majority.
const rollWindow = 64

// dismiss handles [protocol.Forget]: it records a tentative departure on the member's behalf. If the member seems to be
// running, dismiss also starts a roll call to make the departure binding.
func (n *Quiet) dismiss(a gossip.Address) {
	if !n.Remembers(a) {
		return
	}
	if status, _ := n.state.Status(a); status == agreement.Running && !n.state.CutOff() {
		if !n.rollIsOpen() {
			n.beginRoll()
		}
		n.roll.dismissed = append(n.roll.dismissed, a)
	}
	last := gossip.DigestEntry{Address: a, AppVersion: tentative, Generation: n.generationOf(a), Heartbeat: math.MaxInt32}
	n.readDepartures(gossip.Matrix{Digest: gossip.Digest{last}, Rows: []gossip.Row{{Left: true}}})
}

// rollIsOpen reports whether a roll call is still waiting for answers. It gives up after T_fail/2.
func (n *Quiet) rollIsOpen() bool {
	return n.roll.missing > 0 && n.clock-n.roll.began < n.timing.Fail/2
}

// beginRoll starts a roll call, which succeeds if the node reaches more than half of the members. Members with a
// recent tentative dismissal still count towards the total. Otherwise a minority could become a majority by
// dismissing the others one by one.
func (n *Quiet) beginRoll() {
	n.roll = majorityCheck{number: n.roll.number + 1, began: n.clock}
	members := 1 + len(n.departures(func(d departure) bool {
		return d.entry.AppVersion == tentative && d.wasActive && n.clock-d.at < departureFactor*n.stall
	}))
	for a := range n.Peers {
		if status, _ := n.state.Status(a); active(status) {
			members++
		}
		if !n.state.Doubtful(a) {
			n.roll.uncalled = append(n.roll.uncalled, a)
		}
	}
	n.roll.missing = members / 2
	n.callRoll(max(rollWindow, n.roll.missing/2+1))
}

// callRoll makes up to count further calls of the roll call.
func (n *Quiet) callRoll(count int) {
	count = min(count, len(n.roll.uncalled))
	for _, a := range n.roll.uncalled[:count] {
		n.Count()
		n.track(n.sendOwnEntry(a), purpose{roll: n.roll.number})
	}
	n.roll.uncalled = n.roll.uncalled[count:]
}

// countRoll counts the outcome of a call if it belongs to the open roll call. Once a majority has answered, the
// waiting dismissals become binding.
func (n *Quiet) countRoll(c call, o callOutcome) {
	r := &n.roll
	if c.roll != r.number || !n.rollIsOpen() {
		return
	}
	if o == answered && n.answeredPromptly(c) {
		r.missing--
	}
	if r.missing > 0 {
		n.callRoll(1)
		return
	}
	for _, a := range r.dismissed {
		if d := n.departed[a]; d.entry.AppVersion == tentative {
			d.entry.AppVersion = binding
			n.departed[a], n.differedAt = d, n.clock
		}
	}
}

// answeredPromptly reports whether a call took no longer than its peer usually needs on a new connection. A slower
// answer does not prove that the peer was reachable when the call began, because a partition may have healed since.
// Even a distant peer gets at most T_fail/4 more than its usual time, so that a cut of that length is noticed.
func (n *Quiet) answeredPromptly(c call) bool {
	limit := n.timing.Fail / 4
	trips, known := n.roundTrips[c.To]
	if usual := trips.quickest; known && usual.at <= c.At { // a later measurement may include the partition
		limit = usual.took + min(limit, usual.took+n.timing.Fail/12)
	}
	return n.clock-c.At < limit
}

// tellReturned sends each peer that is reachable again the dismissals that were gossiped while it was away. A peer
// that has already dropped the dismissed member from its gossip would learn of them in no other way.
func (n *Quiet) tellReturned() {
	// All other peers are running, and have not been away.
	peers := slices.Concat(n.unwatched(), n.state.Suspected(), slices.Collect(maps.Keys(n.away)))
	slices.Sort(peers)
	for _, a := range slices.Compact(peers) {
		e := n.Peer(a)
		if e == nil {
			continue
		}
		since, wasAway := n.away[a]
		if status, _ := n.state.Status(a); status != agreement.Running {
			n.noteAway(a)
		} else if wasAway {
			delete(n.away, a)
			n.sendDepartures(a, n.departures(func(d departure) bool {
				return votes(e) && isDismissal(d.entry) && since-d.at < departureFactor*n.stall
			}))
		}
	}
	maps.DeleteFunc(n.away, func(a gossip.Address, _ time.Duration) bool {
		return !n.Remembers(a) && n.departed[a].entry.AppVersion != tentative
	})
}

// noteAway records the time from which a member may have missed the node's gossip, unless one is already recorded.
func (n *Quiet) noteAway(a gossip.Address) {
	if _, noted := n.away[a]; !noted {
		n.away[a] = n.clock
	}
}
