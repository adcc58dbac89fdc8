package agreement

import "time"

// A member that loses most of its packets fails and returns again and again, and programs would fail over each time.
// So a failed process returns only when it has been sound for [Config.Recover]. A new process returns at once.

// failure is what the node remembers of its verdicts about a member.
type failure struct {
	generation int32         // of the process that was last declared failed
	at         time.Time     // of that verdict
	hold       time.Duration // how long that process must be sound
	soundSince time.Time     // zero: it has given no sign of life, or has been silent again
}

const (
	holdGrowth      = 4  // factor for each further verdict about a process
	maxHoldFactor   = 16 // in Config.Recover
	holdResetFactor = 64 // in Config.Recover; a verdict that much later counts as a first one
)

// noteFailure records a verdict. Only a later sign of life can take it back.
func (s *State) noteFailure(m *member) {
	last, hold := m.failure, s.config.Recover
	if last.generation == m.generation && s.now.Sub(last.at) < holdResetFactor*hold {
		hold = min(holdGrowth*last.hold, maxHoldFactor*hold)
	}
	m.failure = failure{generation: m.generation, at: s.now, hold: hold}
	m.silence = silence{since: s.now, accusing: true}
}

// recovering reports whether a failed member has given a sign of life, and is being tried.
func (m *member) recovering() bool { return m.status == Dead && !m.failure.soundSince.IsZero() }

// recovered reports whether a failed member may return. A silence that only this node sees is a bad link, and does
// not count against the member.
func (s *State) recovered(m *member) bool {
	f := &m.failure
	if m.silent() {
		if m.recovering() && (s.seconded(m) || s.silentFor(m) >= s.config.Fail) {
			f.soundSince = time.Time{}
		}
		return false
	}
	if f.soundSince.IsZero() {
		f.soundSince = s.now
	}
	return m.generation != f.generation || s.now.Sub(f.soundSince) >= f.hold
}
