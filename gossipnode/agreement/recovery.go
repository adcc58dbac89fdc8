package agreement

import (
	"time"

	"gossiprpc/internal/gossip"
)

// A member that loses most of its packets would fail and return again and again, and programs would fail over each
// time. So a process that was declared failed is held back: it returns only after it has kept answering for
// [Config.Recover]. The hold grows if it fails again. A restarted process returns at once.

// failure is the node's last failure verdict about a member.
type failure struct {
	// generation identifies the process that was declared failed.
	generation int32
	at         time.Time // time of the verdict
	// refused is set if the member's machine refused the calls, and so was running.
	refused bool
	// hold is how long that process must keep answering before it counts as alive again.
	hold time.Duration
	// soundSince is when the process began to answer again. It is zero while the process is silent.
	soundSince time.Time
}

const (
	// holdGrowth multiplies the hold each time the same process is declared failed again.
	holdGrowth = 4
	// maxHoldFactor limits how long a flapping member is held back, as a multiple of Config.Recover.
	maxHoldFactor = 16
	// holdResetFactor is the time between two verdicts after which the hold starts again at its shortest, as a
	// multiple of Config.Recover.
	holdResetFactor = 64
)

// noteFailure records a failure verdict, and sets how long the member is held back if it answers again. It restarts
// the member's silence, so that only a sign of life from after the verdict counts.
func (s *State) noteFailure(m *member) {
	last, hold := m.failure, s.config.Recover
	if last.generation == m.generation && s.now.Sub(last.at) < holdResetFactor*hold {
		hold = min(holdGrowth*last.hold, maxHoldFactor*hold)
	}
	m.failure = failure{generation: m.generation, at: s.now, hold: hold, refused: m.silence.cause == Refused}
	m.silence = unansweredPeriod{since: s.now, triedAt: s.now, accusing: true}
}

// Mute reports whether a member was declared failed because calls got no response at all, and has given no sign of life
// since.
func (s *State) Mute(a gossip.Address) bool {
	m := s.members[a]
	return m != nil && m.status == Dead && !m.failure.refused && !m.recovering()
}

// recovering reports whether a member is declared failed, but has given a sign of life and is waiting out its hold.
func (m *member) recovering() bool { return m.status == Dead && !m.failure.soundSince.IsZero() }

// recovered reports whether a failed member counts as alive again: it has restarted, or has kept answering for its
// whole hold. A new silence restarts the hold if another member confirms it, or if it lasts for T_fail. A shorter
// silence that only this node sees is taken for a bad link.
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
