package agreement

import (
	"cmp"
	"slices"
	"time"

	"gossiprpc/internal/gossip"
)

// member is what the node knows of a member.
type member struct {
	address               gossip.Address
	generation, heartbeat int32
	beatAt                time.Time // when it sent that heartbeat
	startedAt             time.Time // when the node first heard of the member's current process
	life                  life      // of that process
	decides               bool      // it has a vote, as its app version shows

	aliveAt    time.Time // when it was last up, by a heartbeat or an answer
	answeredAt time.Time // when it last answered a call
	acceptedAt time.Time // when its machine last accepted a knock
	silence    silence   // since aliveAt
	badLink    bool      // it did not answer the node's last calls, but news has shown that it ran

	accusedAt      time.Time // when the node last heard of a new accusation against it
	firstAccusedAt time.Time // when the first accusation since aliveAt was made

	opinions opinions  // of other members
	row      int32     // heartbeat at which it had these opinions, or noRow
	rowAt    time.Time // when it sent that heartbeat

	status      Status
	statusSince time.Time
	failure     failure
	buried      bool // see buried.go
}

// life is what the node knows of a member's process.
type life uint8

const (
	nameOnly  life = iota // the node has only learnt the name: see readEntry
	proven                // the member has been up since then
	restarted             // it runs in a new process, and no event has said so yet
)

// noRow is the row of a member whose current process has told no opinions.
const noRow = -1

// accused reports whether another member has begun to suspect the member since its last sign of life.
func (m *member) accused() bool { return m.accusedAt.After(m.aliveAt) }

// ended reports whether the member was declared failed, or has left.
func (m *member) ended() bool { return m.status == Dead || m.status == Gone }

// active reports whether the member has given a sign of life, and has not ended since.
func (m *member) active() bool { return m.life != nameOnly && !m.ended() }

// votes reports whether the member decides by itself, and is active or recovering. See [State.half].
func (m *member) votes() bool { return m.decides && (m.active() || m.recovering()) }

func (s *State) admit(a gossip.Address) *member {
	m := &member{address: a, status: Unknown, statusSince: s.now, row: noRow}
	at, _ := slices.BinarySearchFunc(s.sorted, a, func(m *member, a gossip.Address) int {
		return cmp.Compare(m.address, a)
	})
	s.sorted = slices.Insert(s.sorted, at, m)
	s.members[a], s.cachedColumns, s.changedAt = m, nil, s.now
	return m
}

// hear takes over what is new in a peer's gossip: risen heartbeats, and the rows of their senders.
func (s *State) hear(in Heard) {
	if all := s.columns(); slices.Equal(in.Columns, all) {
		in.Columns = all // so that over need not compare the names for each row
	}
	for i, e := range in.Digest {
		if e.Address == s.config.Self {
			continue // nobody else can tell what this node thinks
		}
		row, aged := gossip.Row{}, e.Address == in.From
		if i < len(in.Rows) {
			row, aged = in.Rows[i], true
		}
		m := s.members[e.Address]
		if (m == nil || m.buried) && len(s.members)-len(s.buried) >= MaxMembers {
			s.sayFull()
			continue
		}
		learnt := m == nil
		if learnt {
			m = s.admit(e.Address)
		}
		s.unbury(m)
		proof := e.Address == in.From || !learnt && (!s.config.Quiet || aged && s.recent(m, row.Age))
		s.readEntry(m, e, row, aged, proof)
		if row.Said != nil {
			s.readRow(m, e, row, in.Columns)
		}
	}
}

// recent reports whether a relayed heartbeat of this age shows that a named member runs. Peers that were cut off keep
// different old heartbeats of a dead member, so a higher one is not enough. The heartbeat must be from well after the
// node's start, because its age leaves out the time that it has travelled.
func (s *State) recent(m *member, age time.Duration) bool {
	return s.arrival().Add(-age).After(latest(s.began.Add(s.config.Fail/2), m.statusSince.Add(-s.config.Fail)))
}

// readEntry takes over what an entry tells of a member. aged says that the age of the news is known.
//
// A member that may have died before the node learnt of it does not count until it speaks, answers,
// or has a higher heartbeat (proof). Otherwise a newcomer would count the dead among the members that
// it should reach, and consider itself cut off.
func (s *State) readEntry(m *member, e gossip.DigestEntry, row gossip.Row, aged, proof bool) {
	newer := e.NewerThan(m.generation, m.heartbeat)
	if row.Left && (newer || e.Generation == m.generation && e.Heartbeat == m.heartbeat) {
		m.generation, m.heartbeat = e.Generation, e.Heartbeat
		s.leave(m)
		return
	}
	if !newer || m.status == Gone && e.Generation == m.generation {
		return
	}
	if e.Generation > m.generation {
		m.row, m.startedAt = noRow, s.now
		if m.life != nameOnly || m.status == Gone {
			m.life = restarted
		}
	}
	m.generation, m.heartbeat, m.decides = e.Generation, e.Heartbeat, e.AppVersion == gossip.AppVersionDeciding
	if proof {
		m.life = max(m.life, proven)
	}
	if aged {
		m.beatAt = s.arrival().Add(-row.Age)
		m.alive(m.beatAt)
	}
	m.badLink = m.badLink && m.life != restarted
}

// readRow takes over the row of a member, if it is new.
func (s *State) readRow(m *member, e gossip.DigestEntry, row gossip.Row, columns []gossip.Address) {
	reported := e.Heartbeat - row.Behind
	if row.Behind > e.Heartbeat || m.life == nameOnly || m.status == Gone || e.Generation != m.generation ||
		reported <= m.row {
		return
	}
	was := m.opinions
	m.row, m.opinions = reported, opinions{columns, row.Said, row.Suspected}
	m.rowAt = s.arrival().Add(-row.Age).Add(-time.Duration(row.Behind) * s.config.Heartbeat)
	for i := range row.Suspected.Below(len(columns)) {
		accused := s.members[columns[i]]
		// An accusation that lasts counts again, because the node may have missed that it ended and began anew.
		lasts := accused != nil && accused.active() && m.rowAt.Sub(accused.aliveAt) > s.config.Fail
		if accused == nil || was.suspects(accused.address) && !lasts {
			continue
		}
		if accused.accusedAt = s.now; !accused.firstAccusedAt.After(accused.aliveAt) {
			accused.firstAccusedAt = m.rowAt
		}
		if was.vouches(accused.address) { // the accuser needs new rows for its verdict, even if all others have theirs
			s.troubledAt = s.now
		}
	}
}

// alive records that the member was up at the given time.
func (m *member) alive(at time.Time) {
	m.aliveAt = latest(m.aliveAt, at)
	if !m.silent() || !m.aliveAt.After(m.silence.since) {
		return
	}
	if m.silence.accusing {
		m.rowAt = time.Time{} // its opinions are from before its silence
	}
	m.silence, m.badLink = silence{}, true
}

// answered records that a member is up. It leaves a verdict as it is: news of the member will show whether
// it has restarted.
func (s *State) answered(a gossip.Address) {
	if m := s.members[a]; m != nil && !m.buried && (!m.ended() || m.recovering()) {
		m.alive(s.now)
		m.life, m.answeredAt, m.badLink = max(m.life, proven), s.now, false
	}
}

// leave marks a member that has left. It has no row and gets no verdict any more.
func (s *State) leave(m *member) {
	if m == nil || m.status == Gone {
		return
	}
	m.row, m.silence = noRow, silence{}
	s.change(m, Gone, Event{Kind: Left})
}

func (s *State) sayFull() {
	if !s.full {
		s.full = true
		s.emit(Event{Kind: Full})
	}
}
