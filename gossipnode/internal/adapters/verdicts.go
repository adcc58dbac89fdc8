// Package adapters runs SWIM, or a plug-in detector, as the strategy of a [protocol.Node]. Like its node, it is a pure
// state machine. Packages swim and door have the algorithms, which know nothing of the node.
package adapters

import (
	"math/rand/v2"
	"slices"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
)

// ownVerdicts is the part that [SWIM] and [Plugin] share. Their detectors give each member a status,
// and setStatus turns that into the node's suspicions and verdicts.
type ownVerdicts struct {
	protocol.Core
	self   gossip.Address
	timing protocol.Timing
	rand   *rand.Rand
	// origin is when the node was created. now is the time of the present step, and clock the time between the two.
	origin, now time.Time
	clock       time.Duration

	failed agreement.Failures
	// revision counts the changes of members, opinions and statuses.
	revision uint64
	// standings holds the last status that the detector gave each peer.
	standings map[gossip.Address]peerStatus
	// current reports whether the node has a peer's generation from the same message as its sign of life.
	current func(peer gossip.Address) bool
}

func newOwnVerdicts(core protocol.Core, c catalog.Config, now time.Time) ownVerdicts {
	return ownVerdicts{
		Core: core, self: c.Self, timing: c.Timing, rand: c.Random, origin: now, now: now, failed: agreement.Failures{},
		standings: map[gossip.Address]peerStatus{}, current: func(gossip.Address) bool { return true },
	}
}

// instant converts a reading of n.clock to a time.Time.
func (n *ownVerdicts) instant(at time.Duration) time.Time { return n.now.Add(at - n.clock) }

// meet trusts a peer of which the node has no opinion yet.
func (n *ownVerdicts) meet(e *protocol.Peer) {
	if e.LearntOf() {
		n.revision++
		n.Meet(e)
	}
}

// peerStatus is a peer's status, with the time of the last change and the peer's generation at that time.
type peerStatus struct {
	status     agreement.Status
	since      time.Time
	generation int32
}

// ended reports whether the peer is declared failed, or has left.
func (s peerStatus) ended() bool { return s.status == agreement.Dead || s.status == agreement.Gone }

// setStatus records a peer's new status, and updates the node's opinion of it. It emits a verdict if the peer has
// failed, left or returned.
func (n *ownVerdicts) setStatus(peer gossip.Address, status agreement.Status, why protocol.Reason) {
	e, was := n.Peer(peer), n.standings[peer]
	n.revision++
	n.standings[peer] = peerStatus{status, n.now, e.Entry().Generation}
	n.Judge(peer, status == agreement.Running, why)
	verdict := agreement.Event{At: n.now, Node: peer, Generation: e.Entry().Generation}
	switch {
	case status == agreement.Dead:
		verdict.Kind = agreement.Failed
	case status == agreement.Gone:
		verdict.Kind = agreement.Left
	case was.ended():
		verdict.Kind = agreement.Returned
		verdict.False = was.status == agreement.Dead && e.Entry().Generation == was.generation && n.current(peer)
	default:
		return
	}
	n.announce(verdict)
}

// announce emits a change in a member's status.
func (n *ownVerdicts) announce(e agreement.Event) {
	for _, e := range n.failed.Record(n.now, e) {
		n.Emit(e)
	}
}

// Failures returns the members that the node has declared failed. The caller must not change them.
func (n *ownVerdicts) Failures() agreement.Failures { return n.failed }

// Revision returns a number that rises whenever a member or a status in Verdicts changes, and true.
func (n *ownVerdicts) Revision() (uint64, bool) { return n.revision, true }

// Verdicts returns the node's view of all members.
func (n *ownVerdicts) Verdicts() agreement.Verdicts {
	v := agreement.Verdicts{Hears: 1, Of: 1, Members: make([]agreement.Member, 0, n.Known()+1)}
	for a, e := range n.Peers {
		m := agreement.Member{Node: a, Status: agreement.Running, Since: n.origin, Heard: n.instant(e.Heard())}
		switch s := n.standings[a]; {
		case e.LearntOf():
			m.Status = agreement.Unknown
		case !s.since.IsZero():
			m.Status, m.Since = s.status, s.since
		}
		if m.Status == agreement.Running {
			v.Hears++
		}
		if m.Status != agreement.Dead && m.Status != agreement.Gone {
			v.Of++
		}
		v.Members = append(v.Members, m)
	}
	own, _ := slices.BinarySearch(n.Addresses(), n.self)
	v.Members = slices.Insert(v.Members, own,
		agreement.Member{Node: n.self, Status: agreement.Running, Since: n.origin, Heard: n.now})
	return v
}

// noteVersion records a node's generation and heartbeat, if they are newer than the known ones.
func (n *ownVerdicts) noteVersion(a gossip.Address, generation, heartbeat int32) {
	n.Renew(gossip.DigestEntry{Address: a, AppVersion: gossip.AppVersion, Generation: generation, Heartbeat: heartbeat})
}

// addMembers adds the unknown nodes among names, as far as there is room, and returns those that it added.
func (n *ownVerdicts) addMembers(names []gossip.Address) (members []gossip.Address) {
	var fresh []gossip.DigestEntry
	for _, a := range names {
		if a != n.self && n.Peer(a) == nil {
			fresh = append(fresh, gossip.DigestEntry{Address: a, AppVersion: gossip.AppVersion})
		}
	}
	if len(fresh) == 0 {
		return nil
	}
	n.revision++
	for _, e := range n.Add(gossip.NewDigest(fresh)) {
		members = append(members, e.Address)
	}
	return members
}

func (n *ownVerdicts) Awaits() string {
	for a, e := range n.Peers {
		if e.LearntOf() {
			return "it has not heard of " + string(a)
		}
	}
	return ""
}
