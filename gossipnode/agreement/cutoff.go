package agreement

import (
	"slices"
	"time"

	"gossiprpc/internal/gossip"
)

// A node that is cut off signals that in its row of the matrix. It leaves out its opinion of itself, and of the members
// that it has declared failed. The members that such a row suspects have therefore not been declared failed, and a new
// process must count them.

// newFor is how long a process counts as new, as a multiple of T_fail. A new process may not know yet that it is cut
// off.
const newFor = 8

// aloneFor is like newFor for a process that has begun alone, from its first contact on. It is longer, because a peer
// that is cut off calls each lost member only rarely.
const aloneFor = 32

// age returns how long a member's process had run when it wrote its row.
func (s *State) age(m *member) time.Duration { return time.Duration(m.row) * s.config.Heartbeat }

func (s *State) isNew(m *member) bool { return s.age(m) < newFor*s.config.Fail }

// saysCutOff reports whether the member's row says that it is cut off.
func (m *member) saysCutOff() bool { return !m.opinions.vouches(m) }

// omits reports whether the node leaves m out of its own row. While it is cut off, it leaves out itself and the
// failed members, so that its peers can tell.
func (s *State) omits(m *member) bool {
	return s.cutOff && (m.address == s.config.Self || m.status == Dead && m.silence.accusing)
}

// inherit handles a new process whose older peers are all cut off. The process starts to count the members that those
// peers suspect, although it has never heard from them. Otherwise restarts would make the small side of a partition
// believe that it is the whole cluster.
//
// A process that has begun alone is new from its first contact on. It trusts no peer's age, because that peer may have
// been alone too.
func (s *State) inherit(self *member) {
	wasAlone := s.firstHeardAt.Sub(s.began) >= newFor/2*s.config.Fail &&
		s.now.Sub(s.firstHeardAt) < aloneFor*s.config.Fail
	if !s.isNew(self) && !wasAlone {
		return
	}
	var cutOff []*member
	for _, by := range s.sorted {
		switch {
		case by == self || !by.counted():
		case by.saysCutOff():
			cutOff = append(cutOff, by)
		case !s.isNew(by) && !wasAlone:
			return
		}
	}
	for _, by := range cutOff {
		for _, m := range s.sorted {
			missed := m.life == nameOnly && m.hasColumn() && by.opinions.suspects(m)
			if missed && s.now.Sub(m.statusSince) >= s.config.Fail {
				s.unsettle(m)
				m.life, m.silence = proven, unansweredPeriod{since: s.now, accusing: true}
				s.change(m, Suspicion, Event{Kind: Suspected})
			}
		}
	}
}

// mayInherit reports whether a member that is known only by name counts against a verdict. It does so until the peers
// have had time to say that they are cut off. Otherwise a process that starts just as a partition begins would take
// its own side for a majority.
func (s *State) mayInherit(m *member) bool {
	return !m.buried && s.now.Sub(s.began) < newFor/2*s.config.Fail
}

// Lost reports whether the node is cut off, and a member has not answered for longer than any verdict would take. The
// member still counts towards the size of the cluster, but no longer keeps the node from pausing its gossip.
func (s *State) Lost(a gossip.Address) bool {
	return s.cutOff && s.members[a] != nil && s.lost(s.members[a])
}

func (s *State) lost(m *member) bool {
	return m.active() && s.overdue(m) && !s.awaitsBurial(m)
}

// overdue reports whether the node is cut off, and m has been silent for longer than any verdict takes.
func (s *State) overdue(m *member) bool {
	return s.cutOff && s.silentFor(m) >= s.config.Stall+2*s.config.Fail
}

// reaches reports whether by is another member that answers, and whose row counts.
func (s *State) reaches(by *member) bool {
	return by.address != s.config.Self && by.counted() && !by.silent()
}

// awaitsBurial reports whether a peer that is not cut off suspects m. That peer will bury m, and the node needs its
// later rows for missedVerdict.
func (s *State) awaitsBurial(m *member) bool {
	return !s.uncalled && slices.ContainsFunc(s.sorted, func(by *member) bool {
		return s.reaches(by) && !by.saysCutOff() && by.opinions.suspects(m)
	})
}

// missedVerdict reports whether the others have declared m failed and buried it while the node was away. If most
// members have died meanwhile, the node is cut off by its own count, and no vote can tell it.
//
// The evidence is that the peers which are not cut off have no opinion of m. On the small side of a partition, peers
// are cut off too, or still suspect m. One peer is enough if the node knew its process when m was last heard of. Other
// processes may merely never have heard from m, as on the small side of a partition. So m's machine must then refuse the
// node's calls. A firewall can do that too, so it also takes two such processes that are no longer new, and no peer may
// be cut off. The node must have known those two for a while, so that they have had time to count m: see
// [State.inherit].
func (s *State) missedVerdict(m *member) bool {
	if !s.overdue(m) || s.uncalled {
		return false
	}
	var older, younger, cutOff int
	for _, by := range s.sorted {
		switch {
		case !s.reaches(by):
		case by.opinions.vouches(m), !by.saysCutOff() && by.opinions.suspects(m):
			return false
		case by.saysCutOff():
			cutOff++
		case !by.rowAt.After(m.silence.since):
		case by.startedAt.Before(m.aliveAt):
			older++
		case !s.isNew(by) && s.now.Sub(by.startedAt) >= newFor/2*s.config.Fail:
			younger++
		}
	}
	return older > 0 || m.silence.cause == Refused && younger > 1 && cutOff == 0
}
