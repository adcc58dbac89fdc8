package agreement

import (
	"time"

	"gossiprpc/internal/gossip"
)

// Verdicts is a node's view of the whole cluster.
type Verdicts struct {
	CutOff  bool     // the node hears fewer than half of the members, and declares nobody failed
	Hears   int      // members that it hears, itself included
	Of      int      // members that it should hear: those that have not failed
	Members []Member // sorted by address, with the node itself
}

// Member is the verdict about one member.
type Member struct {
	Node        gossip.Address
	Status      Status
	Since       time.Time // when Status last changed
	Heard       time.Time // when the member last sent a heartbeat that the node knows of
	Unreachable bool      // it does not answer, and the node is cut off
}

// Verdicts returns the verdicts as of the last step.
func (s *State) Verdicts() Verdicts {
	v := Verdicts{CutOff: s.cutOff, Members: make([]Member, 0, len(s.members))}
	v.Hears, v.Of = s.quorum()
	for _, m := range s.sorted {
		v.Members = append(v.Members, Member{
			Node: m.address, Status: m.status, Since: m.statusSince, Heard: m.beatAt,
			Unreachable: s.cutOff && !m.ended() && s.silentFor(m) >= s.config.Fail,
		})
	}
	return v
}

// Status returns the status of a member, and since when it has had it. Other names are Unknown.
func (s *State) Status(a gossip.Address) (Status, time.Time) {
	if m := s.members[a]; m != nil {
		return m.status, m.statusSince
	}
	return Unknown, time.Time{}
}

// CutOff reports whether the node hears fewer than half of the members.
func (s *State) CutOff() bool { return s.cutOff }

// SuspectedBy reports whether a member's row suspects the node itself, and is newer than since.
func (s *State) SuspectedBy(a gossip.Address, since time.Time) bool {
	m := s.members[a]
	return m != nil && m.rowAt.After(since) && m.opinions.suspects(s.config.Self)
}

// CalmSince returns the time since which no member has joined, changed its status, or been silent or accused.
func (s *State) CalmSince() time.Time { return latest(s.changedAt, s.troubledAt) }

// SoundSince is like [State.CalmSince], but ignores members that join or leave.
func (s *State) SoundSince() time.Time { return s.troubledAt }
