package agreement

import "time"

// A crashed process refuses calls at once. Calls to a stalled process time out, and so do calls to a machine without
// power. Only waiting tells these two apart, so the verdict about such a member comes later.

// stall holds what shows whether a silent member may only be stalled.
type stall struct {
	firstRefusal, lastRefusal time.Time // starts of the calls that were refused since the last timeout; zero: none
	agreed                    time.Time // when the verdict began to wait; zero: it has not
}

// note records a call that has failed.
func (t *stall) note(in Unanswered) {
	switch {
	case !in.Refused:
		t.firstRefusal, t.lastRefusal = time.Time{}, time.Time{}
	case t.firstRefusal.IsZero():
		t.firstRefusal, t.lastRefusal = in.Called, in.Called
	default:
		t.lastRefusal = in.Called
	}
}

// mayBeStalled reports whether the agreed verdict about m must wait. Refusals end the wait only if they go on for
// T_fail/2, because a broken connection fails at once too.
//
// The wait begins with the agreement, because the node's earlier calls may have failed by its own fault. It ends
// with new votes, because the node may have been cut off meanwhile.
func (s *State) mayBeStalled(m *member) bool {
	t, wait := &m.stall, s.config.Stall-s.config.Fail
	if wait == 0 || t.lastRefusal.Sub(t.firstRefusal) >= s.config.Fail/2 {
		return false
	}
	if t.agreed.IsZero() {
		t.agreed = s.now
	}
	end := t.agreed.Add(wait)
	return s.now.Before(end) || !s.agreed(m, end.Add(-s.config.Fail/2))
}
