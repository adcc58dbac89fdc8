package protocol

import (
	"cmp"
	"math"
	"slices"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/internal/gossip"
)

// A quiet node forgets a member as soon as that member has left, so it calls the name only if it is a seed. The node
// keeps a note of the departure. It gossips the note for a short while, and later only to peers that have missed it.

// departure is the last entry of a process that has left.
type departure struct {
	entry gossip.DigestEntry
	at    time.Duration // when the process left

	// Only dismissals use the following fields: see library_dismissal.go.
	wasActive bool          // the node had not declared the member failed
	askedAt   time.Duration // when the node last asked whether the member runs
}

// departureFactor is how long, in Stall, a departure is gossiped. A peer that is away for longer has been declared failed.
const departureFactor = 3

// hasLeft reports whether an entry is of a process that has left, or of an earlier one.
func (n *quiet) hasLeft(e gossip.DigestEntry) bool {
	d, left := n.departed[e.Address]
	return left && e.Generation <= d.entry.Generation
}

// readDepartures forgets the members that a peer's gossip names as left.
func (n *quiet) readDepartures(m gossip.Matrix) {
	var known agreement.Heard
	for i, row := range m.Rows {
		e := m.Digest[i]
		was := n.find(e.Address)
		confirms := n.mayWithdraw(e) && e.AppVersion != tentative
		if !row.Left || e.Address == n.self || n.hasLeft(e) && !confirms || n.tooFarAhead(e.Generation) ||
			n.generationOf(e.Address) > e.Generation {
			continue
		}
		n.noteDeparture(e, row.Age)
		if was != nil || n.remembers(e.Address) {
			e.Heartbeat = math.MaxInt32 // no news of that process is later
			known.Digest, known.Rows = append(known.Digest, e), append(known.Rows, row)
		}
	}
	if len(known.Digest) > 0 {
		n.decide(known)
		n.forget(func(a gossip.Address, _ *endpoint) bool { _, left := known.Digest.Get(a); return left })
		for _, e := range known.Digest {
			n.forgot(e.Address) // a buried member has no endpoint
		}
	}
	if len(n.departed) > maxFailed {
		all := n.departures(func(departure) bool { return true })
		slices.SortStableFunc(all, func(a, b gossip.DigestEntry) int {
			return cmp.Compare(n.departed[a.Address].at, n.departed[b.Address].at)
		})
		for _, oldest := range all[:len(all)-maxFailed] {
			delete(n.departed, oldest.Address)
		}
	}
}

// generationOf returns the generation of a member, also of a failed one that is buried, or else 0.
func (n *quiet) generationOf(a gossip.Address) int32 {
	if e := n.find(a); e != nil {
		return max(e.generation, n.failed[a].generation)
	}
	return n.failed[a].generation
}

// noteDeparture records a departure that is new to the node.
func (n *quiet) noteDeparture(e gossip.DigestEntry, age time.Duration) {
	status, _ := n.state.Status(e.Address)
	if e.AppVersion == tentative && status == agreement.Dead && age > n.stall {
		age = 0 // it has crossed a healed cut, and is news on this side
	}
	n.departed[e.Address] = departure{entry: e, at: n.clock - age, wasActive: active(status)}
	if isDismissal(e) && age < departureFactor*n.stall {
		n.differedAt = n.clock // summaries omit failed members, so the node must pass it on even if the name is unknown
	}
	n.noteAway(e.Address)
}

// departures returns the entries of the chosen departures, unless a new process has the name.
func (n *quiet) departures(chosen func(departure) bool) (all gossip.Digest) {
	for a, d := range n.departed {
		if chosen(d) && n.find(a) == nil {
			all = append(all, d.entry)
		}
	}
	return gossip.NewDigest(all)
}

// gossipFor adds the recent departures to the node's gossip. A failed peer gets all since it was last heard of.
func (n *quiet) gossipFor(to gossip.Address) gossip.Message {
	since := n.clock
	if status, at := n.state.Status(to); status == agreement.Dead {
		since -= n.now.Sub(at)
	}
	left := n.departures(func(d departure) bool { return since-d.at < departureFactor*n.stall })
	if len(left) == 0 || !n.find(to).votes() {
		return n.voter.gossipFor(to)
	}
	return n.markLeft(n.state.Matrix(n.now, gossip.NewDigest(append(left, n.Digest()...))))
}

// markLeft returns a copy of m in which the entries of departures have their rows.
func (n *quiet) markLeft(m gossip.Matrix) gossip.Matrix {
	m.Rows = slices.Clone(m.Rows)
	for i, e := range m.Digest {
		if n.hasLeft(e) {
			m.Rows[i] = gossip.Row{Left: true, Age: (n.clock - n.departed[e.Address].at).Truncate(gossip.AgeUnit)}
		}
	}
	return m
}

// sendCorrections tells a peer of old departures that its message has missed. The peer also learns if its own name has left
// or is buried in a generation that is not below its own, and then takes a higher one.
func (n *quiet) sendCorrections(peer gossip.Address, m gossip.Matrix) {
	own, _ := m.Digest.Get(peer)
	if last, outdated := n.state.Buried(own); outdated {
		n.send(peer, gossip.Gossip{Digest: gossip.Digest{last}})
	}
	var missed gossip.Digest
	for i, e := range m.Digest {
		if !n.hasLeft(e) || n.find(e.Address) != nil || m.Rows != nil && m.Rows[i].Left ||
			e.Address == peer && n.mayWithdraw(e) {
			continue
		}
		if d := n.departed[e.Address]; e.Address == peer || m.Rows != nil && n.clock-d.at >= departureFactor*n.stall {
			missed = append(missed, d.entry)
		}
	}
	n.sendDepartures(peer, missed)
}

// sendDepartures sends a correction: a message that has only departures.
func (n *quiet) sendDepartures(peer gossip.Address, missed gossip.Digest) {
	if len(missed) > 0 {
		n.send(peer, n.markLeft(gossip.Matrix{Digest: missed, Rows: make([]gossip.Row, len(missed))}))
	}
}

// outliveEarlierProcess takes a new generation if a message shows an earlier process in the node's own. Otherwise
// peers would not notice the restart.
func (n *quiet) outliveEarlierProcess(m gossip.Matrix) {
	for i, e := range m.Digest {
		if e.Address == n.self && !n.tooFarAhead(e.Generation) &&
			(e.NewerThan(n.generation, n.heartbeat) || m.Rows != nil && m.Rows[i].Left) {
			e.Heartbeat = math.MaxInt32
			n.stepOver(e)
			n.differedAt = n.clock
		}
	}
}

// asMatrix returns the entries of any gossip message, and their rows if it has some.
func asMatrix(m gossip.Message) gossip.Matrix {
	all, _ := m.(gossip.Matrix)
	if all.Digest = gossip.DigestIn(m); len(all.Rows) != len(all.Digest) {
		all.Rows = nil
	}
	return all
}
