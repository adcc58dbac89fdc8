package protocol

import (
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/internal/gossip"
)

// ownVerdicts is the part that [swimStrategy] and [pluginDetector] share. Their detectors give each member a status,
// and judge turns that into the node's suspicions and verdicts.
type ownVerdicts struct {
	*core
	// standings holds the last status that the detector gave each peer.
	standings map[gossip.Address]peerStatus
	// current reports whether the node has a peer's generation from the same message as its sign of life.
	current func(peer gossip.Address) bool
}

func newOwnVerdicts(n *core) ownVerdicts {
	return ownVerdicts{n, map[gossip.Address]peerStatus{}, func(gossip.Address) bool { return true }}
}

func (n *ownVerdicts) silenceLimit(gossip.Address) time.Duration { return 0 }
func (n *ownVerdicts) nextRound() (Round, bool)                  { return Round{}, false }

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
func (n *ownVerdicts) setStatus(peer gossip.Address, status agreement.Status, why Reason) {
	e, was := n.find(peer), n.standings[peer]
	n.statusChanges++
	n.standings[peer] = peerStatus{status, n.now, e.generation}
	if status == agreement.Running {
		n.trust(peer, e, why)
	} else if !e.suspected() {
		n.suspect(peer, e, why)
	}
	verdict := agreement.Event{At: n.now, Node: peer, Generation: e.generation}
	switch {
	case status == agreement.Dead:
		verdict.Kind = agreement.Failed
	case status == agreement.Gone:
		verdict.Kind = agreement.Left
	case was.ended():
		verdict.Kind = agreement.Returned
		verdict.False = was.status == agreement.Dead && e.generation == was.generation && n.current(peer)
	default:
		return
	}
	n.announce(verdict)
}

func (n *ownVerdicts) verdicts() (agreement.Verdicts, bool) {
	v := agreement.Verdicts{}
	for i, a := range n.addresses {
		m := agreement.Member{Node: a, Status: agreement.Running, Since: n.origin, Heard: n.now}
		if i != n.ownIndex {
			e, s := &n.endpoints[i], n.standings[a]
			m.Heard = n.instant(e.heard)
			switch {
			case e.opinion == learntOf:
				m.Status = agreement.Unknown
			case !s.since.IsZero():
				m.Status, m.Since = s.status, s.since
			}
		}
		if m.Status == agreement.Running {
			v.Hears++
		}
		if m.Status != agreement.Dead && m.Status != agreement.Gone {
			v.Of++
		}
		v.Members = append(v.Members, m)
	}
	return v, true
}

// noteVersion records a node's generation and heartbeat, if they are newer than the known ones.
func (n *ownVerdicts) noteVersion(a gossip.Address, generation, heartbeat int32) {
	received := gossip.DigestEntry{Address: a, AppVersion: gossip.AppVersion, Generation: generation, Heartbeat: heartbeat}
	if n.tooFarAhead(generation) {
		return
	}
	if a == n.self {
		n.stepOver(received)
		return
	}
	if e := n.find(a); e != nil && received.NewerThan(e.generation, e.heartbeat) {
		n.renew(e, received)
	}
}

// addMembers adds the unknown nodes among names, as far as there is room, and returns those that it added.
func (n *ownVerdicts) addMembers(names []gossip.Address) (members []gossip.Address) {
	var fresh []gossip.DigestEntry
	for _, a := range names {
		if a != n.self && n.find(a) == nil {
			fresh = append(fresh, gossip.DigestEntry{Address: a, AppVersion: gossip.AppVersion})
		}
	}
	if len(fresh) == 0 {
		return nil
	}
	digest := n.limitToRoom(gossip.NewDigest(fresh))
	n.insert(digest)
	for _, e := range digest {
		members = append(members, e.Address)
	}
	return members
}

func (n *ownVerdicts) awaits() string {
	for a, e := range n.others() {
		if e.opinion == learntOf {
			return "it has not heard of " + string(a)
		}
	}
	return ""
}
