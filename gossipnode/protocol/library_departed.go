package protocol

import (
	"cmp"
	"math"
	"slices"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/internal/gossip"
)

// When a member leaves, a quiet node drops it at once, and calls its address again only if it is a seed. The node
// keeps a record of the departure. It gossips the record for a short while, and later sends it only to peers that
// have missed it.

// departure records that a process has left the cluster, with its last digest entry.
type departure struct {
	entry gossip.DigestEntry
	at    time.Duration // when the process left

	// wasActive is set if the member was alive or suspected, rather than failed, when it departed. This field and
	// askedAt are used only for dismissals: see library_dismissal.go.
	wasActive bool
	// askedAt is when the node last called the dismissed member to see whether it is running.
	askedAt time.Duration
}

// departureFactor is how long a departure is gossiped, as a multiple of Config.Stall. A peer that is unreachable for
// longer has been declared failed, and is told separately.
const departureFactor = 3

// hasLeft reports whether e belongs to a process that has left, or to an earlier process with the same name.
func (n *quiet) hasLeft(e gossip.DigestEntry) bool {
	d, left := n.departed[e.Address]
	return left && e.Generation <= d.entry.Generation
}

// readDepartures records the departures in a peer's gossip, and drops those members.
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
			e.Heartbeat = math.MaxInt32 // outranks any other entry of that process
			known.Digest, known.Rows = append(known.Digest, e), append(known.Rows, row)
		}
	}
	if len(known.Digest) > 0 {
		n.decide(known)
		n.forget(func(a gossip.Address, _ *endpoint) bool { _, left := known.Digest.Get(a); return left })
		// forget visits only members that have an endpoint. Long-failed members have none, but need the same clean-up.
		for _, e := range known.Digest {
			n.forgot(e.Address)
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

// generationOf returns the last known generation of a member, even if it has failed and was dropped. It returns 0 for
// an unknown address.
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
		// The dismissal comes from the other side of a healed partition. It is new on this side, so gossip it for the
		// full time.
		age = 0
	}
	n.departed[e.Address] = departure{entry: e, at: n.clock - age, wasActive: active(status)}
	if isDismissal(e) && age < departureFactor*n.stall {
		// Resume gossip to pass the dismissal on, even if the node did not know the member. Summaries would not
		// reveal it, because they leave out failed members.
		n.differedAt = n.clock
	}
	n.noteAway(e.Address)
}

// departures returns the entries of the departures for which chosen is true. It skips names that a new process has
// taken.
func (n *quiet) departures(chosen func(departure) bool) (all gossip.Digest) {
	for a, d := range n.departed {
		if chosen(d) && n.find(a) == nil {
			all = append(all, d.entry)
		}
	}
	return gossip.NewDigest(all)
}

// gossipFor returns the node's gossip for a peer, including the recent departures. A peer that is declared failed
// also gets the older departures that it may have missed since it was last heard of.
func (n *quiet) gossipFor(to gossip.Address) gossip.Message {
	recent := departureFactor * n.stall
	if status, at := n.state.Status(to); status == agreement.Dead {
		recent += n.now.Sub(at)
	} else if e := n.find(to); e != nil && n.now.Sub(at) < n.timing.Fail {
		// A peer that has just joined may be locked out by a member that has left since the peer's start.
		recent = max(recent, min(time.Duration(e.heartbeat)*n.timing.Heartbeat, lockoutFactor*n.timing.Fail))
	}
	left := n.departures(func(d departure) bool { return n.clock-d.at < recent })
	if len(left) == 0 || !n.find(to).votes() {
		return n.voter.gossipFor(to)
	}
	return n.markLeft(n.state.Matrix(n.now, gossip.NewDigest(append(left, n.Digest()...))))
}

// markLeft returns a copy of m in which the row of each departed process says that it has left, and how long ago.
func (n *quiet) markLeft(m gossip.Matrix) gossip.Matrix {
	m.Rows = slices.Clone(m.Rows)
	for i, e := range m.Digest {
		if n.hasLeft(e) {
			m.Rows[i] = gossip.Row{Left: true, Age: (n.clock - n.departed[e.Address].at).Truncate(gossip.AgeUnit)}
		}
	}
	return m
}

// sendCorrections answers a message that still lists members which left long ago, by sending their departures.
//
// It also tells the peer if the peer's own name is recorded as left or buried, in the peer's generation or a later
// one. The peer then takes a higher generation, so that it can rejoin.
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

// sendDepartures sends a peer a message that contains only the given departures.
func (n *quiet) sendDepartures(peer gossip.Address, missed gossip.Digest) {
	if len(missed) > 0 {
		n.send(peer, n.markLeft(gossip.Matrix{Digest: missed, Rows: make([]gossip.Row, len(missed))}))
	}
}

// outliveEarlierProcess takes a new generation if a message shows that an earlier process has used the node's name
// and generation. Two processes get the same generation if the node restarts within one second, and peers would not
// notice that restart.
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

// asMatrix converts any message to a Matrix with the same digest entries. Rows is nil unless the message has a row
// for each entry.
func asMatrix(m gossip.Message) gossip.Matrix {
	all, _ := m.(gossip.Matrix)
	if all.Digest = gossip.DigestIn(m); len(all.Rows) != len(all.Digest) {
		all.Rows = nil
	}
	return all
}
