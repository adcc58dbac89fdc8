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
	// beatAt is when the member sent its latest known heartbeat.
	beatAt time.Time
	// startedAt is when the node first heard of the member's current process.
	startedAt time.Time
	life      processState
	// outdated is set if the member has given signs of life since the last heartbeat of this generation. Its clock was
	// set back, and the process that answers in its place will take a higher generation when it hears of this one.
	outdated bool
	// decides is set if the member takes part in votes, as its app version shows. Python nodes do not.
	decides bool

	// aliveAt is the time of the member's last sign of life: a heartbeat, or an answer to a call.
	aliveAt time.Time
	// answeredAt is when the member last answered one of the node's calls.
	answeredAt time.Time
	// acceptedAt is when the member's machine last accepted a TCP probe.
	acceptedAt time.Time
	// silence describes the calls that have gone unanswered since aliveAt.
	silence unansweredPeriod
	// badLink is set if the member did not answer the node's last calls, although gossip shows that it was running.
	badLink bool

	// accusedAt is when the node last learnt that another member accuses this one.
	accusedAt time.Time
	// firstAccusedAt is when another member first accused this one after its last sign of life.
	firstAccusedAt time.Time
	// doubtedAt is when the member was last silent or recovering, or suspected in a row. For the node itself, being cut
	// off counts too.
	doubtedAt time.Time

	// opinions is the member's own row of the suspect matrix.
	opinions opinions
	// row is the value of the member's heartbeat counter when it wrote that row, or noRow.
	row int32
	// wroteAt is when the member wrote its row. rowAt is the same, but zero if the row must not count as a vote.
	wroteAt, rowAt time.Time

	status      Status
	statusSince time.Time
	failure     failure
	// missed is set once an isolated peer has suspected the member while the node knew it only by name.
	missed bool
	// outvoted is set once a peer has declared such a member failed. It gets no verdict from the node, which has never
	// known it alive.
	outvoted bool
	// buried is set if the member was taken out of the matrix. See buried.go.
	buried bool
	// unsettled is set while the member is in State.unsettled.
	unsettled bool
	// rank is the member's index in State.sorted. column is its index in the roster's columns, if it has one.
	rank, column int
}

// processState is what the node knows of a member's process.
type processState uint8

const (
	// nameOnly means that the node knows the member's name, but has had no sign of life from it.
	nameOnly processState = iota
	// proven means that the member has given a sign of life.
	proven
	// restarted means that the member runs in a new process, and no event has reported that yet.
	restarted
)

// noRow is the value of member.row until the node has received a row from the member's current process.
const noRow = -1

// accused reports whether another member has begun to suspect the member since its last sign of life.
func (m *member) accused() bool { return m.accusedAt.After(m.aliveAt) }

// ended reports whether the member is declared failed, or has left.
func (m *member) ended() bool { return m.status == Dead || m.status == Gone }

// active reports whether the member has given a sign of life, and has neither failed nor left.
func (m *member) active() bool { return m.life != nameOnly && !m.ended() }

// votes reports whether the member has a vote. It must take part in votes at all, and be active or recovering.
func (m *member) votes() bool { return m.decides && (m.active() || m.recovering()) }

func (s *State) admit(a gossip.Address) *member {
	m := &member{address: a, status: Unknown, statusSince: s.now, row: noRow}
	at, _ := slices.BinarySearchFunc(s.sorted, a, func(m *member, a gossip.Address) int {
		return cmp.Compare(m.address, a)
	})
	s.sorted = slices.Insert(s.sorted, at, m)
	s.members[a], s.changedAt = m, s.now
	s.renumber(at)
	s.unsettle(m)
	return m
}

// renumber is called after s.sorted has changed at an index.
func (s *State) renumber(from int) {
	s.revision++
	for i := from; i < len(s.sorted); i++ {
		s.sorted[i].rank = i
	}
}

// after returns the member a, or nil. It is quickest if a follows the member previous, which may be nil.
func (s *State) after(previous *member, a gossip.Address) *member {
	if previous != nil && previous.rank+1 < len(s.sorted) && s.sorted[previous.rank+1].address == a {
		return s.sorted[previous.rank+1]
	}
	return s.members[a]
}

// doubt records that a member may have needed votes at the given time.
func (s *State) doubt(m *member, at time.Time) {
	m.doubtedAt, s.doubtedAt = latest(m.doubtedAt, at), latest(s.doubtedAt, at)
}

// hear merges a peer's gossip: newer heartbeats, and newer rows of the suspect matrix.
func (s *State) hear(in Heard) {
	if all := s.roster().columns; slices.Equal(in.Columns, all) {
		// Share the slice, so that withColumns can compare pointers instead of names for each row.
		in.Columns = all
	}
	sender := in.senderRow()
	var m *member
	for i, e := range in.Digest {
		if m = s.after(m, e.Address); e.Address == s.config.Self {
			continue // the node knows its own state best
		}
		row, aged := gossip.Row{}, e.Address == in.From
		if i < len(in.Rows) {
			row, aged = in.Rows[i], in.Rows[i].Age < gossip.MaxAge
		}
		if (m == nil || m.buried) && s.Full() {
			s.sayFull()
			continue
		}
		learnt := m == nil
		if learnt {
			m = s.admit(e.Address)
		}
		s.unsettle(m)
		s.unbury(m)
		// The heartbeats of a Python node often have no age. It has no vote, so counting it wrongly decides nothing.
		rose := s.readEntry(m, e, row, aged)
		if m.life == nameOnly && m.status != Gone && e.Generation == m.generation && (e.Address == in.From ||
			aged && s.recent(m, row.Age) && !sender.suspects(m) || rose && !learnt && !m.decides) {
			s.prove(m, row, aged)
		}
		if m.life == nameOnly && row.Age >= gossip.MaxAge && sender.suspects(m) {
			m.outvoted = true
		}
		if row.Said != nil {
			s.readRow(m, e, row, in.Columns)
		}
		s.settleLast()
	}
}

// senderRow returns the sender's own opinions. They are empty if the message has none.
func (in Heard) senderRow() opinions {
	i := slices.IndexFunc(in.Digest, func(e gossip.DigestEntry) bool { return e.Address == in.From })
	if i < 0 || i >= len(in.Rows) {
		return opinions{}
	}
	return opinions{in.Columns, in.Rows[i].Said, in.Rows[i].Suspected}
}

// recent reports whether a relayed heartbeat of this age is a sign of life of m, which is known only by name. It must
// have been younger than T_fail when the node learnt that name. So the node may count a member that has just died, as
// its peers still do, and then shares their verdict.
//
// A higher heartbeat alone is no proof, because peers that were cut off keep different old heartbeats of a dead
// member. Nor is a peer's opinion, because that peer may just have resumed after a long stall.
func (s *State) recent(m *member, age time.Duration) bool {
	return s.arrival().Add(-age).After(m.statusSince.Add(-s.config.Fail))
}

// prove records the first sign of life of a member that was known only by name. The heartbeat need not be new, because
// a handshake may already have brought it without its age.
func (s *State) prove(m *member, row gossip.Row, aged bool) {
	if m.life = proven; aged {
		m.beatAt = latest(m.beatAt, s.arrival().Add(-row.Age))
		s.alive(m, m.beatAt)
	}
}

// readEntry merges the digest entry e into m, and reports whether it has a newer heartbeat. aged says that the
// heartbeat's age is known.
func (s *State) readEntry(m *member, e gossip.DigestEntry, row gossip.Row, aged bool) (rose bool) {
	newer := e.NewerThan(m.generation, m.heartbeat)
	if row.Left && (newer || e.Generation == m.generation && e.Heartbeat == m.heartbeat) {
		m.generation, m.heartbeat = e.Generation, e.Heartbeat
		s.leave(m)
		return false
	}
	if !newer || m.status == Gone && e.Generation == m.generation {
		return false
	}
	if e.Generation > m.generation {
		m.row, m.startedAt = noRow, s.now
		if m.outdated = m.active() && row.Age > s.now.Sub(m.aliveAt)+s.config.Fail; m.outdated {
			m.beatAt = time.Time{} // or the node would pass this entry on with the age of the running process
		}
		if m.life != nameOnly || m.status == Gone {
			m.life = restarted
		}
	}
	m.generation, m.heartbeat, m.decides = e.Generation, e.Heartbeat, e.AppVersion == gossip.AppVersionDeciding
	if aged {
		m.beatAt = s.arrival().Add(-row.Age)
		s.alive(m, m.beatAt)
	}
	m.badLink = m.badLink && m.life != restarted
	return true
}

// readRow stores a member's row of the suspect matrix, if it is newer than the known one. It also notes new
// accusations in the row.
func (s *State) readRow(m *member, e gossip.DigestEntry, row gossip.Row, columns []gossip.Address) {
	reported := e.Heartbeat - row.Behind
	if row.Behind > e.Heartbeat || m.life == nameOnly || m.status == Gone || e.Generation != m.generation ||
		reported <= m.row {
		return
	}
	was, wasAt := m.opinions, m.wroteAt
	m.row, m.opinions = reported, opinions{columns, row.Said, row.Suspected}
	m.rowAt = s.arrival().Add(-row.Age).Add(-time.Duration(row.Behind) * s.config.Heartbeat)
	m.wroteAt = m.rowAt
	isolated := !row.Suspected.Empty() && !m.opinions.vouches(m)
	for i := range row.Suspected.Below(len(columns)) {
		accused := s.members[columns[i]]
		if accused == nil {
			continue
		}
		s.unsettle(accused)
		s.doubt(accused, m.rowAt)
		accused.missed = accused.missed || isolated && accused.life == nameOnly
		// A repeated accusation counts as new once it is T_fail later than the accused member's last sign of life.
		// The node may have missed that it ended and began again.
		lasts := accused.active() && m.rowAt.Sub(accused.aliveAt) > s.config.Fail ||
			accused == s.self && m.rowAt.Sub(wasAt) > s.config.Fail
		if was.suspects(accused) && !lasts {
			continue
		}
		if accused.accusedAt = s.now; !accused.firstAccusedAt.After(accused.aliveAt) {
			accused.firstAccusedAt = m.rowAt
		}
		// The accuser has changed its mind, and needs fresh rows for its verdict. So keep gossiping, even if all
		// other members have reached theirs.
		if was.vouches(accused) {
			s.troubledAt = s.now
		}
	}
}

// alive records that the member was up at the given time.
func (s *State) alive(m *member, at time.Time) {
	if m.silent() && latest(m.aliveAt, at).After(m.silence.since) {
		s.endSilence(m)
	}
	m.aliveAt, m.outdated = latest(m.aliveAt, at), m.outdated && !at.After(m.aliveAt)
}

func (s *State) endSilence(m *member) {
	if m.silence.accusing {
		m.rowAt = time.Time{} // its row dates from before its silence, so it must not count as a vote
	}
	m.silence, m.badLink = unansweredPeriod{}, true
}

// answered records that a member has answered a call. An answer alone does not undo a verdict, because only the
// member's next heartbeat shows whether it has restarted.
func (s *State) answered(a gossip.Address) {
	if m := s.members[a]; m != nil && !m.buried && (!m.ended() || m.recovering()) {
		s.unsettle(m)
		s.alive(m, s.now)
		m.life, m.answeredAt, m.badLink = max(m.life, proven), s.now, false
	}
}

// leave marks a member as having left. Its row is dropped, and it can no longer be declared failed.
func (s *State) leave(m *member) {
	if m == nil || m.status == Gone {
		return
	}
	m.row, m.silence = noRow, unansweredPeriod{}
	s.change(m, Gone, Event{Kind: Left})
}

func (s *State) sayFull() {
	if !s.full {
		s.full = true
		s.emit(Event{Kind: Full})
	}
}
