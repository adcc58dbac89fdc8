package protocol

import (
	"cmp"
	"fmt"
	"time"
)

// Timing holds the intervals that all nodes and the monitor of a cluster share. Zero is invalid for each of them:
// start from [DefaultTiming].
type Timing struct {
	// Heartbeat is the time between two heartbeats of a node. A larger value means fewer calls to the monitor, but it
	// then takes fewer lost calls for a node to look silent.
	Heartbeat time.Duration
	// Gossip is the time between two rounds. A larger value means less traffic, but heartbeats spread more slowly, so
	// running nodes are suspected more often.
	Gossip time.Duration
	// Fail is T_fail: a peer is suspected after this long without a sign of life. A larger value gives fewer false
	// suspicions, and delays each verdict.
	Fail time.Duration
}

// DefaultTiming returns the default intervals, which are those of the profile "original". Python nodes can be mixed
// in only with intervals that equal their own constants.
func DefaultTiming() Timing {
	return Timing{Heartbeat: time.Second, Gossip: 3 * time.Second, Fail: 10 * time.Second}
}

// LANTiming returns intervals for fast detection on a good network: heartbeat 200 ms, gossip 200 ms and T_fail 2 s.
//
// That T_fail is twice the shortest timeout at which even a single observer is right 99 % of the time. "gossiprpc
// advise" found that timeout for brr, 32 nodes and 1 % loss.
func LANTiming() Timing {
	return Timing{Heartbeat: 200 * time.Millisecond, Gossip: 200 * time.Millisecond, Fail: 2 * time.Second}
}

// ProfileTiming returns the intervals of the profile "original" or "lan", and false for other
// names.
func ProfileTiming(name string) (Timing, bool) {
	switch name {
	case "original":
		return DefaultTiming(), true
	case "lan":
		return LANTiming(), true
	}
	return Timing{}, false
}

// With returns t with the given intervals replaced; a nil interval is kept.
func (t Timing) With(heartbeat, gossip, fail *time.Duration) Timing {
	for _, i := range []struct {
		of    *time.Duration
		given *time.Duration
	}{{&t.Heartbeat, heartbeat}, {&t.Gossip, gossip}, {&t.Fail, fail}} {
		if i.given != nil {
			*i.of = *i.given
		}
	}
	return t
}

// Or returns t with each zero interval replaced by that of other.
func (t Timing) Or(other Timing) Timing {
	return Timing{cmp.Or(t.Heartbeat, other.Heartbeat), cmp.Or(t.Gossip, other.Gossip), cmp.Or(t.Fail, other.Fail)}
}

// Scaled returns t with all intervals divided by speed.
func (t Timing) Scaled(speed float64) Timing {
	scale := func(d time.Duration) time.Duration { return time.Duration(float64(d) / speed) }
	return Timing{Heartbeat: scale(t.Heartbeat), Gossip: scale(t.Gossip), Fail: scale(t.Fail)}
}

const minInterval = 10 * time.Millisecond

// Validate returns an error for the first invalid interval.
func (t Timing) Validate() error {
	for _, f := range []struct {
		name  string
		value time.Duration
	}{{"heartbeat", t.Heartbeat}, {"gossip", t.Gossip}, {"fail", t.Fail}} {
		if f.value < minInterval || f.value > 24*time.Hour {
			return fmt.Errorf("%s interval %v: want %v to 24h", f.name, f.value, minInterval)
		}
	}
	if t.Fail <= t.Heartbeat {
		return fmt.Errorf("fail interval %v: want more than the heartbeat interval %v", t.Fail, t.Heartbeat)
	}
	if t.Fail <= t.Gossip {
		return fmt.Errorf("fail interval %v: want more than the gossip interval %v", t.Fail, t.Gossip)
	}
	return nil
}
