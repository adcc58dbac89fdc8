package voting

import (
	"cmp"
	"math"
	"slices"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
)

// When a member leaves, the node drops it at once, and calls its address again only if it is a seed. The node keeps a
// record of the departure. It gossips the record for a short while, and later sends it only to peers that have missed
// it.

// departure records that a process has left the cluster, with its last digest entry.
type departure struct {
	entry gossip.DigestEntry
	at    time.Duration // when the process left

	// wasMember is set if the node knew the member, and has not reported its return since.
	wasMember bool

	// wasActive is set if the member was alive or suspected, rather than failed, when it departed. This field and
	// askedAt are used only for dismissals: see dismissal.go.
	wasActive bool
	// askedAt is when the node last called the dismissed member to see whether it is running.
	askedAt time.Duration
}

// departureFactor is how long a departure is gossiped, as a multiple of Config.Stall. A peer that is unreachable for
// longer has been declared failed, and is told separately.
const departureFactor = 3

// hasLeft reports whether e belongs to a process that has left, or to an earlier process with the same name.
func (n *Voter) hasLeft(e gossip.DigestEntry) bool {
	d, left := n.departed[e.Address]
	return left && e.Generation <= d.entry.Generation
}

// readDepartures records the departures in a peer's gossip, and drops those members.
func (n *Voter) readDepartures(m gossip.Matrix) {
	var known agreement.Heard
	for i, row := range m.Rows {
		e := m.Digest[i]
		was := n.Peer(e.Address)
		confirms := n.mayWithdraw(e) && e.AppVersion != tentative
		if !row.Left || e.Address == n.self || n.hasLeft(e) && !confirms || n.TooFarAhead(e.Generation) ||
			n.generationOf(e.Address) > e.Generation {
			continue
		}
		n.noteDeparture(e, row.Age)
		if was != nil || n.Remembers(e.Address) {
			e.Heartbeat = math.MaxInt32 // outranks any other entry of that process
			known.Digest, known.Rows = append(known.Digest, e), append(known.Rows, row)
		}
	}
	if len(known.Digest) > 0 {
		n.decide(known)
		n.Drop(func(a gossip.Address) bool {
			_, left := known.Digest.Get(a)
			return left && !n.monitored
		})
		// Drop visits only members that have an endpoint. Long-failed members have none, but need the same clean-up.
		for _, e := range known.Digest {
			n.Forgot(e.Address)
		}
	}
	if len(n.departed) > agreement.MaxFailures {
		all := n.departures(func(departure) bool { return true })
		slices.SortStableFunc(all, func(a, b gossip.DigestEntry) int {
			return cmp.Compare(n.departed[a.Address].at, n.departed[b.Address].at)
		})
		for _, oldest := range all[:len(all)-agreement.MaxFailures] {
			delete(n.departed, oldest.Address)
		}
	}
}

// noteDeparture records a departure that is new to the node.
func (n *Voter) noteDeparture(e gossip.DigestEntry, age time.Duration) {
	status, _ := n.state.Status(e.Address)
	if e.AppVersion == tentative && status == agreement.Dead && age > n.stall {
		// The dismissal comes from the other side of a healed partition. It is new on this side, so gossip it for the
		// full time.
		age = 0
	}
	n.departed[e.Address] = departure{
		entry: e, at: n.clock - age, wasActive: active(status),
		wasMember: status != agreement.Unknown || n.departed[e.Address].wasMember,
	}
	if isDismissal(e) && age < departureFactor*n.stall {
		// Resume gossip to pass the dismissal on, even if the node did not know the member. Summaries would not
		// reveal it, because they leave out failed members.
		n.resumeGossip()
	}
	if n.quiet != nil {
		n.quiet.noteAway(e.Address)
	}
}

// departures returns the entries of the departures for which chosen is true. It skips names that a new process has
// taken.
func (n *Voter) departures(chosen func(departure) bool) (all gossip.Digest) {
	for a, d := range n.departed {
		if chosen(d) && !n.retaken(a) {
			all = append(all, d.entry)
		}
	}
	return gossip.NewDigest(all)
}

// retaken reports whether another process has taken the name of a member that has left.
func (n *Voter) retaken(a gossip.Address) bool {
	e := n.Peer(a)
	return e != nil && e.Entry().Generation != n.departed[a].entry.Generation
}

// listsAsLeft reports whether the node's verdicts list a member as having left. They do so for a day, or until the
// member returns.
func (n *Voter) listsAsLeft(a gossip.Address) bool {
	d := n.departed[a]
	return d.wasMember && n.clock-d.at < protocol.ForgetAfter
}

// Verdicts returns the agreement's verdicts, with the members that have left.
func (n *Voter) Verdicts() agreement.Verdicts {
	v := n.state.Verdicts()
	if len(n.departed) == 0 {
		return v
	}
	for a, d := range n.departed {
		if n.listsAsLeft(a) && !n.Remembers(a) {
			at := n.origin.Add(d.at)
			v.Members = append(v.Members, agreement.Member{Node: a, Status: agreement.Gone, Since: at, Heard: at})
		}
	}
	slices.SortFunc(v.Members, func(a, b agreement.Member) int { return cmp.Compare(a.Node, b.Node) })
	return v
}

// HasLeft reports whether the node knows that the last process of the member a has left.
func (n *Voter) HasLeft(a gossip.Address) bool {
	return n != nil && n.hasLeft(gossip.DigestEntry{Address: a, Generation: n.generationOf(a)})
}

// Revision returns a number that rises whenever a member or a status in [Voter.Verdicts] changes. It returns false if
// they may also change with time alone.
func (n *Voter) Revision() (uint64, bool) { return n.state.Revision(), len(n.departed) == 0 }

// Failures returns the members that the node has declared failed. The caller must not change them.
func (n *Voter) Failures() agreement.Failures { return n.failed }

// noteReturn turns the join of a member that has left into its return.
func (n *Voter) noteReturn(e agreement.Event) agreement.Event {
	if e.Kind == agreement.Joined && n.listsAsLeft(e.Node) {
		d := n.departed[e.Node]
		d.wasMember, e.Kind = false, agreement.Returned
		n.departed[e.Node] = d
	}
	return e
}

// GossipFor returns the node's digest, with the rows of the matrix and the recent departures if the peer understands
// them. A peer that is declared failed also gets the older departures that it may have missed since it was last heard
// of.
func (n *Voter) GossipFor(to gossip.Address) gossip.Message {
	if e := n.Peer(to); e != nil && !votes(e) {
		return gossip.Gossip{Digest: n.Digest()}
	}
	if len(n.departed) == 0 {
		return n.state.Matrix(n.now, n.Digest())
	}
	recent := departureFactor * n.stall
	if status, at := n.state.Status(to); status == agreement.Dead {
		recent += n.now.Sub(at)
	} else if e := n.Peer(to); e != nil && n.now.Sub(at) < n.timing.Fail {
		// A peer that has just joined may be locked out by a member that has left since the peer's start.
		recent = max(recent, min(time.Duration(e.Entry().Heartbeat)*n.timing.Heartbeat, lockoutFactor*n.timing.Fail))
	}
	left := n.departures(func(d departure) bool { return n.clock-d.at < recent })
	return n.markLeft(n.state.Matrix(n.now, gossip.NewDigest(append(left, n.Digest()...))))
}

// markLeft returns a copy of m in which the row of each departed process says that it has left, and how long ago.
func (n *Voter) markLeft(m gossip.Matrix) gossip.Matrix {
	m.Rows = slices.Clone(m.Rows)
	for i, e := range m.Digest {
		if n.hasLeft(e) {
			m.Rows[i] = gossip.Row{Left: true, Age: (n.clock - n.departed[e.Address].at).Truncate(gossip.AgeUnit)}
		}
	}
	return m
}

// sendDepartures sends a peer a message that contains only the given departures.
func (n *Voter) sendDepartures(peer gossip.Address, missed gossip.Digest) {
	if len(missed) > 0 {
		n.Send(peer, n.markLeft(gossip.Matrix{Digest: missed, Rows: make([]gossip.Row, len(missed))}))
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
