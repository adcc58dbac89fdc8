package protocol

import (
	"maps"
	"math"
	"slices"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/internal/gossip"
)

// A dismissal is a departure that comes from [Forget], not from the member itself. The dismissing node may be in a
// minority that is cut off, and may not know that yet. So there are two kinds:
//
//   - Each dismissal starts as tentative. Nodes that see the member running ignore it. Nodes that have accepted it
//     withdraw it when the member gives a sign of life.
//   - The dismissal of a running member becomes binding if more than half of the members answer a roll call. All nodes
//     then accept it, and a process that still runs comes back in a new generation.
//
// The entry of a dismissal has the highest heartbeat, and its app version tells the kind. Earlier releases send only
// binding dismissals, and treat both kinds alike.
const (
	binding   = gossip.AppVersionDeciding
	tentative = binding + 1
)

// isDismissal reports whether the entry of a departure comes from [Forget].
func isDismissal(e gossip.DigestEntry) bool { return e.Heartbeat == math.MaxInt32 }

// rollCall checks whether the node reaches a majority.
type rollCall struct {
	number    uint32 // counts from 1
	began     time.Duration
	dismissed []gossip.Address // their dismissals wait for the result
	uncalled  []gossip.Address
	missing   int // answers that are still needed
}

// rollWindow is how many calls of a roll call are under way at once. A large cluster makes more, so that two waves of
// prompt answers give a majority.
const rollWindow = 64

// dismiss says in a member's name that it has left.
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

// rollIsOpen reports whether answers still count.
func (n *quiet) rollIsOpen() bool {
	return n.roll.missing > 0 && n.clock-n.roll.began < n.timing.Fail/2
}

// beginRoll begins a roll call. Members with a recent tentative dismissal still count. Otherwise a minority could
// become a majority by dismissing the others one by one.
func (n *quiet) beginRoll() {
	n.roll = rollCall{number: n.roll.number + 1, began: n.clock}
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

// callRoll calls up to count more members.
func (n *quiet) callRoll(count int) {
	count = min(count, len(n.roll.uncalled))
	for _, a := range n.roll.uncalled[:count] {
		n.count()
		n.calls[n.sendOwnEntry(a)] = call{to: a, at: n.clock, round: never, roll: n.roll.number}
	}
	n.roll.uncalled = n.roll.uncalled[count:]
}

// countRoll handles the end of any call. The answer that completes a majority makes the waiting dismissals binding.
func (n *quiet) countRoll(c call, o outcome) {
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

// answeredPromptly reports whether a call has taken no longer than its peer usually needs on a new connection. A later answer
// may only show that a cut has healed since the call began.
func (n *quiet) answeredPromptly(c call) bool {
	limit := n.timing.Fail / 4
	if usual, known := n.quickest[c.to]; known {
		limit = n.timing.Fail/12 + 2*usual.took
	}
	return n.clock-c.at < limit
}

// filterDismissals returns a message without the dismissals that the node ignores. It keeps a dismissal of the node itself. A
// tentative one stems from an earlier release, which readmits the node only in a new generation.
func (n *quiet) filterDismissals(m gossip.Message) gossip.Message {
	all := asMatrix(m)
	if !slices.ContainsFunc(all.Rows, func(row gossip.Row) bool { return row.Left }) {
		return m
	}
	kept := gossip.Matrix{Columns: all.Columns}
	for i, e := range all.Digest {
		row, ignored := all.Rows[i], false
		if row.Left && e.Address != n.self && (e.AppVersion == tentative || isDismissal(e) && row.Age > n.stall) {
			// A binding dismissal spreads within seconds, so an old one has waited behind a cut.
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

// dispute is a period in which peers keep sending the dismissal of a member that the node sees running.
type dispute struct{ first, last time.Duration }

// forwardLasting sends an ignored dismissal to its member if peers keep repeating it. The member then takes a new
// generation, without which members of earlier releases would consider it gone for good.
//
// Only old dismissals count, because peers send these in reply to gossip that lists the member. A peer of the current
// release withdraws the dismissal within seconds of such gossip.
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
	n.disputes[e.Address] = dispute{d.first, n.clock}
}

// seesRunning reports whether the node's own view of a member beats a tentative dismissal of this age. An old
// dismissal does not explain a suspicion, so the node waits for its verdict if it can reach one.
func (n *quiet) seesRunning(a gossip.Address, age time.Duration) bool {
	status, _ := n.state.Status(a)
	return status == agreement.Running || status == agreement.Suspicion && age > n.stall && !n.state.CutOff()
}

// mayWithdraw reports whether an entry is of a process whose dismissal is tentative.
func (n *quiet) mayWithdraw(e gossip.DigestEntry) bool {
	d := n.departed[e.Address].entry
	return d.AppVersion == tentative && d.Generation == e.Generation
}

// withdraw drops the tentative dismissals of members that a peer's message shows to be running. If the peer only
// lists such a member, the node asks the member itself. A heartbeat must be T_fail younger than the dismissal,
// because ages leave out the time that messages have travelled.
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

// askForEntry sends a SYN to a name that has left. If a process runs there, its ACK tells the generation.
func (n *quiet) askForEntry(a gossip.Address) {
	n.send(a, gossip.Syn{ClusterID: n.clusterID, Digest: gossip.Digest{n.ownEntry()}})
}

// tellReturned sends each peer that is back the dismissals that were gossiped only while it was away. Nothing else
// would tell a peer that has buried the dismissed member.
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

// noteAway records since when a member may have missed the node's gossip.
func (n *quiet) noteAway(a gossip.Address) {
	if _, noted := n.away[a]; !noted {
		n.away[a] = n.clock
	}
}
