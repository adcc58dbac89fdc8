package rules

import (
	"fmt"
	"math"
	"time"
)

// intervalCheck follows something that a node must do once in each interval. A stall may delay one occurrence until
// just before the next, so a single short gap proves nothing.
type intervalCheck struct {
	last     time.Duration // the last occurrence, or the node's start
	earliest time.Duration // the next occurrence cannot be due before this time
	begun    bool
}

// tooSoon notes an occurrence, and reports whether there have been more of them than intervals.
func (p *intervalCheck) tooSoon(at, interval time.Duration) bool {
	early := p.begun && at < p.earliest-tolerance
	if !p.begun || p.earliest+interval < at {
		p.earliest = at
	} else {
		p.earliest += interval
	}
	p.last, p.begun = at, true
	return early
}

// overdue returns the gap that a step has left since the last occurrence, and whether it is longer than the interval.
// A node that the machine wakes late is on time if it has set its timer correctly, and acts in its next step.
func (p *intervalCheck) overdue(s Step, interval time.Duration) (time.Duration, bool) {
	gap := max(s.At, s.Wakes) - p.last
	return gap, gap > interval+tolerance
}

// checkHeartbeat checks that a node sends one heartbeat in each interval, and no more.
func (n *Node) checkHeartbeat(s Step) (count int, _ error) {
	for range s.Beats {
		if count++; n.beats.tooSoon(s.At, n.Heartbeat) {
			return count, fmt.Errorf("%s sent more than one heartbeat in each interval of %s",
				n.name(), seconds(n.Heartbeat))
		}
	}
	if gap, late := n.beats.overdue(s, n.Heartbeat); late {
		return count, fmt.Errorf("%s was going to send no heartbeat for at least %s, but the interval is %s",
			n.name(), seconds(gap), seconds(n.Heartbeat))
	}
	return count, nil
}

// checkCounter checks that a node's generation is the time of its start, and that each heartbeat adds 1 to its counter.
func (n *Node) checkCounter(s Step) (int, error) {
	before := n.counter
	n.counter = s.Counter
	switch start := s.Wall.Unix(); {
	case n.steps == 1 && int64(s.Generation) != min(max(start, 0), math.MaxInt32):
		return 0, fmt.Errorf("%s began with generation %d, but the Unix time was %d", n.name(), s.Generation, start)
	case s.SteppedOver || before == math.MaxInt32: // the counter may jump then
	case int(s.Counter-before) != s.Beats:
		return 0, fmt.Errorf("%s changed its counter from %d to %d, but each heartbeat adds 1, and nothing else does",
			n.name(), before, s.Counter)
	}
	return 0, nil
}
