package consensus

import (
	"fmt"
	"time"
)

// Hearing says how many nodes the monitor hears.
type Hearing struct {
	Hears int       // nodes heard within T_fail
	Of    int       // nodes that the monitor should hear: those not declared failed
	Deaf  bool      // the monitor hears fewer than half of them
	Since time.Time // when Deaf last changed; zero if never
}

// String describes the state for people, with its consequences.
func (h Hearing) String() string {
	switch {
	case h.Nobody():
		return fmt.Sprintf("deaf: hears none of %d: they may have died, or the monitor may be cut off, so it declares no node failed", h.Of)
	case h.Deaf:
		return fmt.Sprintf("deaf: hears %d of %d, so it waits longer before it declares a node failed", h.Hears, h.Of)
	}
	return fmt.Sprintf("hears %d of %d", h.Hears, h.Of)
}

// Nobody reports whether the monitor knows nodes and hears none of them.
func (h Hearing) Nobody() bool { return h.Hears == 0 && h.Of > 0 }

// quorum is the State's record of how well the monitor hears.
type quorum struct {
	noQuorum, nobody bool          // it hears fewer than half of the nodes, or none
	changed          time.Time     // when noQuorum last changed
	since            time.Time     // since when the monitor hears at least half of the nodes; zero while it does not
	wasLost          bool          // the monitor heard half of the nodes for T_fail, and then stopped
	hearingTime      time.Duration // for how long it has heard any node
	resumed          time.Time     // when it last heard a node after it had heard nobody
}

// Hearing returns how many nodes the monitor hears now.
func (s *State) Hearing() Hearing {
	return Hearing{Hears: s.heard, Of: s.expected(), Deaf: s.quorum.noQuorum, Since: s.quorum.changed}
}

// expected returns the number of nodes that the monitor should hear: those that have called it, and are
// not declared failed.
func (s *State) expected() int {
	count := 0
	for _, n := range s.nodes {
		if !n.Failed && !n.Unheard {
			count++
		}
	}
	return count
}

// DeafSince reports whether the monitor has been deaf at any time since t.
func (s *State) DeafSince(t time.Time) bool {
	return s.quorum.noQuorum || s.quorum.changed.After(t)
}

// updateQuorum updates s.quorum and reports changes as events.
func (s *State) updateQuorum() {
	h, now := &s.quorum, s.Hearing()
	noQuorum, nobody := 2*now.Hears < now.Of, now.Nobody()
	if noQuorum != h.noQuorum || nobody != h.nobody {
		if noQuorum != h.noQuorum {
			h.changed = s.now
		}
		if h.nobody && !nobody {
			h.resumed = s.now
		}
		h.noQuorum, h.nobody = noQuorum, nobody
		kind := Hears
		if noQuorum {
			kind = Deaf
		}
		s.emit(Event{Kind: kind, Why: s.Hearing().String()})
	}
	switch hears := s.heard > 0 && !noQuorum; {
	case !hears:
		h.wasLost = h.wasLost || !h.since.IsZero() && !h.since.Add(s.fail).After(s.now)
		h.since = time.Time{}
	case h.since.IsZero():
		h.since = s.now
	}
}

// quorumIsStable reports whether the monitor has heard at least half of the nodes for long
// enough to trust the observers' agreement. After a start the monitor waits for T_fail,
// because all nodes report within that time. After an interruption it waits for the whole
// detection bound, because the nodes first have to find out what happened meanwhile.
func (s *State) quorumIsStable(bound time.Duration) bool {
	wait := s.fail
	if s.quorum.wasLost {
		wait = bound
	}
	return !s.quorum.since.IsZero() && s.past(s.quorum.since.Add(wait))
}

// detectionBound returns the bound for the current numbers of nodes and of silent ones.
func (s *State) detectionBound() time.Duration { return s.bound(len(s.nodes), len(s.nodes)-s.heard) }
