package agreement

import (
	"slices"
	"time"

	"gossiprpc/internal/gossip"
)

// This file has rules 2 and 3 of the package comment: which members count, and when the node is cut off.
//
// The crash of most members and a partition can give a node the same messages. So the node does not guess. It waits
// for a majority for a stated time, and then goes on with the members that it reaches. A program for which two active
// sides would do harm sets [Config.Quorum], which needs no memory of earlier members.

// MajorityWait returns how long an absent member counts towards the size of the cluster. It is longer than any verdict
// takes, so it matters only to a group without a majority.
func MajorityWait(fail, stall time.Duration) time.Duration { return max(30*fail, stall+2*fail) }

// standing says how many voters the node reaches, and what follows from that.
type standing struct {
	// hears is the number of voters that have not been silent for T_fail, including the node.
	hears int
	// of is the number of all voters, and counted leaves out those that have been absent for too long.
	of, counted int
	// doubted is the number of voters that are silent or accused.
	doubted int
	// isolated is set if the node hears fewer than half of the counted voters, or if none can call it.
	isolated bool
	// belowQuorum is set if the node hears fewer voters than [Config.Quorum].
	belowQuorum bool
}

func (t standing) cutOff() bool { return t.isolated || t.belowQuorum }

// stand returns the node's present standing. Below its quorum the node cannot go on, so it gives up on nobody.
func (s *State) stand() standing {
	t := standing{hears: 1 + s.settledVoters, of: 1 + s.settledVoters}
	expired := 0
	for _, m := range s.unsettled {
		if m == s.self || !m.votes() && !s.misses(m) {
			continue
		}
		if t.of++; m.silent() || m.accused() {
			t.doubted++
		}
		if m.votes() && s.silentFor(m) < s.config.Fail {
			t.hears++
		}
		if !s.counts(m) || s.yields(m) {
			expired++
		}
	}
	if s.uncalled {
		t.hears = 1
	}
	if t.counted, t.belowQuorum = t.of, t.hears < s.config.Quorum; !t.belowQuorum {
		t.counted -= expired
	}
	t.isolated = 2*t.hears < t.counted || s.uncalled
	return t
}

// counts reports whether a member counts towards the size of the cluster. It does until it has been absent for the
// whole wait. A member that the node knows only by name has been absent since the node's start, and counts until
// a peer has declared it failed.
func (s *State) counts(m *member) bool {
	if m.life == nameOnly {
		return !m.buried && !m.outvoted && s.now.Before(s.namesCountUntil)
	}
	return !s.expired(m)
}

// expired reports whether a member has been absent for the whole wait.
func (s *State) expired(m *member) bool {
	return m.silent() && s.now.Sub(m.silence.absentSince()) >= s.majorityWait()
}

// noteOverdue sets [State.overdueSince].
func (s *State) noteOverdue() {
	s.overdueSince = time.Time{}
	for _, m := range s.unsettled {
		if since := m.silence.absentSince(); m.active() && s.expired(m) && (s.overdueSince.IsZero() || since.Before(s.overdueSince)) {
			s.overdueSince = since
		}
	}
}

// yields reports whether a member must not hold up the verdicts on the expired ones, because its process has started during
// their absence. A crash loop would do so for ever: each life counts for a whole wait, and may be too short for a vote. An
// anonymous answer that no heartbeat has followed may be that of a new process too.
func (s *State) yields(m *member) bool {
	return !s.overdueSince.IsZero() &&
		(m.startedAt.After(s.overdueSince) || !s.config.Identified && m.answeredAt.Sub(m.beatAt) > s.config.Fail)
}

func (s *State) majorityWait() time.Duration { return MajorityWait(s.config.Fail, s.config.Stall) }

// misses reports whether the node is short of a voter that it knows only by name. Peers also name members that they
// have just declared failed, so it takes the word of an isolated peer: see [State.omits]. The member has T_fail to
// give a sign of life, because the fault may be that peer's own.
func (s *State) misses(m *member) bool {
	return m.missed && m.life == nameOnly && m.decides && m.status != Gone && s.counts(m) &&
		s.now.Sub(m.statusSince) >= s.config.Fail
}

// called handles a message from a member. That member is not absent, nor are those that it lists as alive, in a row that
// it has written since they fell silent.
//
// In a calm cluster of the library only the predecessor calls, and it sends no row. A node whose own calls all fail
// cannot ask for one. So a caller that the node cannot reach lists all members as alive, until a row says otherwise. It
// must have sent the same mark for T_fail, or it may be a new process in a crash loop.
func (s *State) called(in Called) {
	by := s.members[in.From]
	if by == nil || !by.active() {
		return
	}
	if t := &by.silence; by.silent() {
		if in.Mark == 0 || t.mark != in.Mark {
			t.mark, t.markedAt = in.Mark, s.now
		}
		if s.now.Sub(t.markedAt) < s.config.Fail {
			return
		}
	}
	for _, m := range s.unsettled {
		lists := by.silent()
		if by.row != noRow && by.wroteAt.After(m.silence.since) {
			lists = by.opinions.vouches(m)
		}
		if m.silent() && (m == by || by.decides && lists) {
			m.silence.presentAt = s.now
		}
	}
}

// reachesQuorum reports whether [Config.Quorum] voters have given a sign of life after since. A partition
// makes members fall silent one by one, so the node may not have noticed yet that it is below its quorum.
func (s *State) reachesQuorum(since time.Time) bool {
	missing := s.config.Quorum - 1
	for _, by := range s.sorted {
		if missing <= 0 {
			break
		}
		if by != s.self && by.votes() && !by.silent() && by.aliveAt.After(since) {
			missing--
		}
	}
	return missing <= 0
}

// updateStanding emits an event when the node becomes cut off, or is connected again. A new process is below its quorum
// until it has met its peers, which is worth an event only if it lasts for T_fail.
func (s *State) updateStanding() {
	t := s.stand()
	s.standing = t
	if t.cutOff() == s.saidCutOff || t.cutOff() && !t.isolated && s.now.Sub(s.began) < s.config.Fail {
		return
	}
	e := Event{Kind: Connected, Hears: t.hears, Of: t.of, GaveUp: !t.cutOff() && 2*t.hears < t.of}
	if s.saidCutOff = t.cutOff(); s.saidCutOff {
		e.Kind, e.Others, e.Uncalled = CutOff, s.unreachable(), s.uncalled
	}
	if t.belowQuorum {
		e.Quorum = s.config.Quorum
	}
	s.emit(e)
}

// unreachable lists the members that the node misses while it is cut off, and has not declared failed.
func (s *State) unreachable() []gossip.Address {
	var all []gossip.Address
	for _, v := range s.Verdicts().Members {
		if v.Unreachable {
			all = append(all, v.Node)
		}
	}
	return all
}

// omits reports whether the node leaves m out of its own row. An isolated node leaves out itself, so that its peers can
// tell. It also leaves out the failed members, so its row suspects only those that a new process must count.
func (s *State) omits(m *member) bool {
	return s.standing.isolated && (m.address == s.config.Self || m.status == Dead && m.silence.accusing)
}

// CutOff reports whether the node declares nobody failed, because it is isolated or below its quorum.
func (s *State) CutOff() bool { return s.standing.cutOff() }

// LostQuorum reports whether the node is below its quorum while a member is silent. Peers that have a quorum may then
// declare the node failed.
func (s *State) LostQuorum() bool {
	return s.standing.belowQuorum &&
		slices.ContainsFunc(s.unsettled, func(m *member) bool { return m.life != nameOnly && m.silent() })
}

// Isolated reports whether the node hears fewer than half of the members that count, or none can call it.
func (s *State) Isolated() bool { return s.standing.isolated }

// Misses reports whether the node is isolated, and waits for the member a.
func (s *State) Misses(a gossip.Address) bool {
	m := s.members[a]
	return s.standing.isolated && m != nil && (m.active() || s.misses(m))
}

// Lost reports whether the node is cut off, and a member has not answered for longer than any verdict would take. The
// member still counts towards the size of the cluster, but no longer keeps the node from pausing its gossip.
func (s *State) Lost(a gossip.Address) bool {
	return s.CutOff() && s.members[a] != nil && s.lost(s.members[a])
}

func (s *State) lost(m *member) bool {
	return m.active() && s.CutOff() && s.longSilent(m)
}

// longSilent reports whether a member has been silent for longer than any verdict by a majority takes.
func (s *State) longSilent(m *member) bool { return s.silentFor(m) >= s.config.Stall+2*s.config.Fail }
