package protocol

import (
	"maps"
	"math"
	"slices"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/internal/gossip"
)

// A dismissal is a departure that another node announces on a member's behalf, after a call of [Forget]. The
// dismissing node may be on the small side of a partition without knowing it, and must not evict healthy members. So
// there are two kinds of dismissal:
//
//   - Each dismissal starts as tentative. Nodes that see the member running ignore it. Nodes that have accepted it
//     withdraw it when the member gives a sign of life.
//   - The dismissal of a running member becomes binding if more than half of the members answer a roll call within
//     T_fail/2. All nodes then accept it, and a process that is still running rejoins in a new generation.
//
// On the wire, a dismissal is an entry with the highest possible heartbeat, and its app version gives the kind.
// Earlier releases send only binding dismissals, and treat both kinds as binding. After a partition, their members
// may therefore report running peers as Left, and other members may get Returned for these peers. That ends within
// half a minute if the cluster has a member with tentative dismissals, and can last otherwise.
const (
	binding   = gossip.AppVersionDeciding
	tentative = binding + 1
)

// isDismissal reports whether the entry of a departure comes from [Forget].
func isDismissal(e gossip.DigestEntry) bool { return e.Heartbeat == math.MaxInt32 }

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

// dismiss handles [Forget]: it records a tentative departure on the member's behalf. If the member seems to be
// running, dismiss also starts a roll call to make the departure binding.
func (n *quiet) dismiss(a gossip.Address) {
	if !n.remembers(a) {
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
func (n *quiet) rollIsOpen() bool {
	return n.roll.missing > 0 && n.clock-n.roll.began < n.timing.Fail/2
}

// beginRoll starts a roll call, which succeeds if the node reaches more than half of the members. Members with a
// recent tentative dismissal still count towards the total. Otherwise a minority could become a majority by
// dismissing the others one by one.
func (n *quiet) beginRoll() {
	n.roll = majorityCheck{number: n.roll.number + 1, began: n.clock}
	members := 1 + len(n.departures(func(d departure) bool {
		return d.entry.AppVersion == tentative && d.wasActive && n.clock-d.at < departureFactor*n.stall
	}))
	for a := range n.others() {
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
func (n *quiet) callRoll(count int) {
	count = min(count, len(n.roll.uncalled))
	for _, a := range n.roll.uncalled[:count] {
		n.count()
		n.track(n.sendOwnEntry(a), a, verdictCall{roll: n.roll.number})
	}
	n.roll.uncalled = n.roll.uncalled[count:]
}

// countRoll counts the outcome of a call if it belongs to the open roll call. Once a majority has answered, the
// waiting dismissals become binding.
func (n *quiet) countRoll(c call, o callOutcome) {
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
func (n *quiet) answeredPromptly(c call) bool {
	limit := n.timing.Fail / 4
	if usual, known := n.quickest[c.to]; known && usual.at <= c.at { // a later measurement may include the partition
		limit = usual.took + min(limit, usual.took+n.timing.Fail/12)
	}
	return n.clock-c.at < limit
}

// filterDismissals returns m without the tentative dismissals of members that the node sees running.
//
// A dismissal of the node itself is always kept. If it is tentative, it comes from a peer of an earlier release,
// which readmits the node only in a new generation.
func (n *quiet) filterDismissals(m gossip.Message) gossip.Message {
	all := asMatrix(m)
	if !slices.ContainsFunc(all.Rows, func(row gossip.Row) bool { return row.Left }) {
		return m
	}
	kept := gossip.Matrix{Columns: all.Columns}
	for i, e := range all.Digest {
		row, ignored := all.Rows[i], false
		if row.Left && e.Address != n.self && (e.AppVersion == tentative || isDismissal(e) && row.Age > n.stall) {
			// Treat an old binding dismissal as tentative. It would have spread within seconds, so it must have been
			// held up by a partition.
			e.AppVersion, ignored = tentative, n.seesRunning(e.Address, row.Age)
		}
		if ignored {
			n.forwardLasting(e, row)
		} else {
			kept.Digest, kept.Rows = append(kept.Digest, e), append(kept.Rows, row)
		}
	}
	return kept
}

// disputedDismissal is a period in which peers keep sending the dismissal of a member that the node sees running.
type disputedDismissal struct{ first, last time.Duration }

// forwardLasting forwards an ignored dismissal to the dismissed member, if peers keep repeating it. The member then
// takes a new generation. Without that, peers of earlier releases would consider it gone for good.
//
// Only old dismissals count, because peers send those in reply to gossip that lists the member. A peer of the current
// release would withdraw the dismissal within seconds of such gossip.
func (n *quiet) forwardLasting(e gossip.DigestEntry, row gossip.Row) {
	if row.Age < departureFactor*n.stall || !n.runs(e) {
		return
	}
	patience := n.stall + n.timing.Fail
	d, open := n.disputes[e.Address]
	if !open || n.clock-d.last > patience {
		d.first = n.clock
	}
	if n.clock-d.first >= patience {
		n.send(e.Address, gossip.Matrix{Digest: gossip.Digest{e}, Rows: []gossip.Row{row}})
		d.first = n.clock
	}
	n.disputes[e.Address] = disputedDismissal{d.first, n.clock}
}

// seesRunning reports whether the node should ignore a tentative dismissal of the member a. age is the time since a
// peer dismissed that member.
//
// The result is true if the node considers the member running. It is also true if the node suspects the member, and the
// dismissal is older than Config.Stall. The member has then most likely fallen silent long after its dismissal, so the
// node waits for its own verdict. This does not apply to a node that is cut off, because it cannot reach a verdict.
func (n *quiet) seesRunning(a gossip.Address, age time.Duration) bool {
	status, _ := n.state.Status(a)
	return status == agreement.Running || status == agreement.Suspicion && age > n.stall && !n.state.CutOff()
}

// mayWithdraw reports whether e belongs to a process that the node has dismissed only tentatively.
func (n *quiet) mayWithdraw(e gossip.DigestEntry) bool {
	d := n.departed[e.Address].entry
	return d.AppVersion == tentative && d.Generation == e.Generation
}

// withdraw cancels the tentative dismissal of each member that a peer's message shows to be running. The proof is a
// heartbeat from at least T_fail after the dismissal. The margin is needed because ages do not include the time in
// transit.
//
// If the message lists the member without such proof, the node calls the member to find out.
func (n *quiet) withdraw(from gossip.Address, m gossip.Matrix) {
	for i, e := range m.Digest {
		var row gossip.Row
		if m.Rows != nil {
			row = m.Rows[i]
		}
		if row.Left || !n.mayWithdraw(e) {
			continue
		}
		d := n.departed[e.Address]
		fresh := e.Address == from || row.Said != nil && row.Age < n.timing.Fail
		switch {
		case fresh && n.clock-row.Age-d.at >= n.timing.Fail:
			delete(n.departed, e.Address)
		case n.clock-max(d.at, d.askedAt) >= n.timing.Fail:
			d.askedAt = n.clock
			n.departed[e.Address] = d
			n.askForEntry(e.Address)
		}
	}
}

// askForEntry sends a SYN to the address of a member that has left. If a process is running there, its ACK gives its
// generation.
func (n *quiet) askForEntry(a gossip.Address) {
	n.send(a, gossip.Syn{ClusterID: n.clusterID, Digest: gossip.Digest{n.ownEntry()}})
}

// tellReturned sends each peer that is reachable again the dismissals that were gossiped while it was away. A peer
// that has already dropped the dismissed member from its gossip would learn of them in no other way.
func (n *quiet) tellReturned() {
	for a, e := range n.others() {
		since, wasAway := n.away[a]
		if status, _ := n.state.Status(a); status != agreement.Running {
			n.noteAway(a)
		} else if wasAway {
			delete(n.away, a)
			n.sendDepartures(a, n.departures(func(d departure) bool {
				return e.votes() && isDismissal(d.entry) && since-d.at < departureFactor*n.stall
			}))
		}
	}
	maps.DeleteFunc(n.away, func(a gossip.Address, _ time.Duration) bool {
		return !n.remembers(a) && n.departed[a].entry.AppVersion != tentative
	})
}

// noteAway records the time from which a member may have missed the node's gossip, unless one is already recorded.
func (n *quiet) noteAway(a gossip.Address) {
	if _, noted := n.away[a]; !noted {
		n.away[a] = n.clock
	}
}
