package protocol

import (
	"time"

	"gossiprpc/internal/gossip"
)

// heartbeatIntervalSample is the start of a measurement of a peer's heartbeat interval, and the result of the earlier
// ones.
type heartbeatIntervalSample struct {
	generation, heartbeat int32
	at                    time.Duration
	// spoilt is set if the peer has left a call unanswered since the sample, and so may have been paused.
	spoilt  bool
	strikes int
	// slow is set if the last measurement found the peer's interval too long, rather than too short.
	slow bool
	// settled is set once the interval has been found right, or has been reported. A process never changes it.
	settled bool
}

// paceStrikes is how many measurements in a row must be off in the same direction before the node reports a mismatch.
// A pause of the peer makes one measurement too long. A pause of the node itself makes one too long and the next too
// short.
const paceStrikes = 3

// checkPace compares a peer's heartbeat interval with the node's own setting. They must be equal, because each node's
// timeouts assume that its peers send at the same pace. A peer's process is reported once if its interval is steadily
// more than 3/2 or less than 2/3 of the node's.
//
// Each measurement spans at least 2*T_fail, between two messages from the peer itself. The generation and heartbeat
// must be those in the message: a restarted Python node counts from 0, while its endpoint keeps the old heartbeat.
func (n *core) checkPace(peer gossip.Address, generation, heartbeat int32) {
	s, ok := n.pace[peer]
	next := heartbeatIntervalSample{generation: generation, heartbeat: heartbeat, at: n.clock}
	switch {
	case !ok || s.generation != generation || heartbeat < s.heartbeat:
	case s.settled:
		next.settled = true
	case s.spoilt:
	case n.clock-s.at < 2*n.timing.Fail:
		return
	default:
		observed := (n.clock - s.at) / time.Duration(max(heartbeat-s.heartbeat, 1))
		next.strikes, next.slow = 1, observed > n.timing.Heartbeat
		if next.slow == s.slow {
			next.strikes += s.strikes
		}
		right := observed <= n.timing.Heartbeat*3/2 && observed >= n.timing.Heartbeat*2/3
		if next.settled = right || next.strikes == paceStrikes; next.settled && !right {
			n.emit(PaceMismatch{Peer: peer, Observed: observed})
		}
	}
	n.pace[peer] = next
}

// spoilPace discards the measurements of a peer's heartbeat interval, if a call to the peer has failed or has taken
// half of T_fail. A peer with another interval still answers promptly, and a paused one does not.
func (n *core) spoilPace(c Call, delivered bool) {
	if delivered && n.clock-c.At < n.timing.Fail/2 {
		return
	}
	if s, ok := n.pace[c.To]; ok {
		s.spoilt = true
		n.pace[c.To] = s
	}
}

// checkClock emits [ClockMismatch] if a peer's generation is so far in the future that the node ignores its
// heartbeats. It does so at most once a minute.
func (n *core) checkClock(peer gossip.Address, generation int32) {
	if n.tooFarAhead(generation) && n.clock >= n.nextClockWarning {
		n.nextClockWarning = n.clock + time.Minute
		n.emit(ClockMismatch{Peer: peer, Ahead: time.Unix(int64(generation), 0).Sub(n.wall)})
	}
}
