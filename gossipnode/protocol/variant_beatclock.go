package protocol

import "time"

// beatClock estimates when a peer sent its heartbeats. Heartbeat number h is sent h intervals after
// some base on the peer's clock. So the arrival time less h intervals, the offset, is the base plus
// the delay of the news. The smallest recent offset is the best estimate of the base.
//
// An offset is recent in its own window and the next one. Older offsets expire because the base
// moves: the peer's clock drifts, or the peer is paused and sends no heartbeats. After a restart of
// the peer the estimate starts anew.
type beatClock struct {
	generation    int32
	last, current time.Duration // smallest offsets of the last window and of this one
	windowEnds    time.Duration
	hasLast       bool // last is valid
}

// emissionWindow is the length of a window, in T_fail.
const emissionWindow = 3

// observe records the arrival of a heartbeat and returns the estimated time when it was sent, which
// is never later than now.
func (b *beatClock) observe(now time.Duration, heartbeat int32, interval, fail time.Duration) time.Duration {
	age := time.Duration(heartbeat) * interval
	offset := now - age
	switch {
	case now >= b.windowEnds+emissionWindow*fail: // nothing arrived for a whole window
		*b = beatClock{generation: b.generation, current: offset}
		b.windowEnds = now + emissionWindow*fail
	case now >= b.windowEnds:
		b.last, b.hasLast = b.current, true
		b.current = offset
		b.windowEnds = now + emissionWindow*fail
	default:
		b.current = min(b.current, offset)
	}
	base := b.current
	if b.hasLast {
		base = min(base, b.last)
	}
	return base + age
}

// restart resets the estimate if the peer was paused. The heartbeat must come from a message of the
// peer itself. After a pause it implies a base more than two heartbeats later than the estimate.
func (b *beatClock) restart(now time.Duration, heartbeat int32, interval time.Duration) {
	offset := now - time.Duration(heartbeat)*interval
	base := b.current
	if b.hasLast {
		base = min(base, b.last)
	}
	if offset > base+2*interval {
		*b = beatClock{generation: b.generation, current: offset} // observe starts the window
	}
}
