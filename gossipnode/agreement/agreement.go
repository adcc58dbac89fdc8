// Package agreement lets a node decide by itself which nodes of its cluster have failed.
//
// A node doubts a member that does not answer its calls. It gossips whom it doubts, and so hears whom
// the others doubt. A member that a node has called in vain for T_fail has failed, if at least half of
// the members doubt it too. So a node that is cut off with fewer than half of the members declares
// nobody failed. It says so, and which members are unreachable.
//
// [State.Step] takes an [Input] and the time, and returns the [Event]s that follow. The package is
// pure: it has no clock, no network and no goroutines. gossipnode/protocol feeds it, calls the members
// in [State.ToProbe], and sends the doubts along with the digests.
package agreement

import (
	"slices"
	"time"

	"gossiprpc/internal/gossip"
)

// MaxMembers limits the size of the matrix, which grows with the square of this number. A node
// gives no verdicts about further members.
const MaxMembers = gossip.MaxColumns

// Config holds the settings of a [State]. All nodes of a cluster need the same.
type Config struct {
	Self      gossip.Address
	Heartbeat time.Duration // between two heartbeats of a node
	Fail      time.Duration // T_fail
}

// State is what one node knows of the members, and its verdicts. It is not safe for concurrent use.
type State struct {
	config  Config
	members map[gossip.Address]*member
	cutOff  bool
	full    bool
	now     time.Time
	woke    time.Time      // when the node last went on after it had stood still
	stale   gossip.Address // the member with the oldest news, if this heartbeat is to call it
	checked time.Time      // when stale was last set
	events  []Event
	listed  []gossip.Address // result of columns; nil: must be computed again
	due     time.Time        // when the next Tick is due; zero: never
	told    gossip.Matrix    // what Matrix has returned last; empty after each step
	toldAt  time.Time
}

// member is what the node knows of a member.
type member struct {
	generation, heartbeat int32
	at                    time.Time // when it sent that heartbeat
	lives                 bool      // it has been up since the node learnt of it: see sign
	decides               bool      // it has a vote, as its app version shows
	began                 time.Time // when the node first heard of the member's current process

	up      time.Time // when it was last up, by a heartbeat or an answer
	silent  time.Time // start of the first call since then that it did not answer; zero: there is none
	doubted bool      // it is silent, and that is no chance: see unanswered
	accused time.Time // when another member last began to doubt it

	opinions opinions  // of other members
	row      int32     // heartbeat at which it had these opinions
	rowAt    time.Time // when it sent that heartbeat
	hasRow   bool      // in this generation

	restarted bool // it runs in a new process, and no event has said so yet
	status    Status
	since     time.Time // when status last changed
	failed    int32     // the generation that was declared failed
}

// New returns the State of a node that knows nobody else.
func New(c Config) *State { return &State{config: c, members: map[gossip.Address]*member{}} }

// Input is an input of [State.Step]: one of [Beat], [Heard], [Answered], [Unanswered], [Forget],
// [Leave] and [Tick].
type Input interface{ input() }

// Beat is a heartbeat of the node itself.
type Beat struct{ Generation, Heartbeat int32 }

// Heard is gossip from a peer. The caller leaves out what it does not believe, such as names that
// may be invented.
type Heard struct {
	From    gossip.Address
	Digest  gossip.Digest
	Columns []gossip.Address
	Rows    []gossip.Row // see [gossip.Matrix]; nil if the peer does not decide by itself
}

// Answered says that a member has answered a call.
type Answered struct{ Node gossip.Address }

// Unanswered says that a call to a member has failed.
type Unanswered struct {
	Node   gossip.Address
	Called time.Time // when the call began
}

// Forget drops a member that the node no longer knows.
type Forget struct{ Node gossip.Address }

// Leave says that the node itself leaves the cluster. Its later rows tell the others.
type Leave struct{}

// Tick only lets time pass. It is due at [State.Deadline].
type Tick struct{}

func (Beat) input()       {}
func (Heard) input()      {}
func (Answered) input()   {}
func (Unanswered) input() {}
func (Forget) input()     {}
func (Leave) input()      {}
func (Tick) input()       {}

// Step applies an input at the given time and returns the events that follow, in order.
func (s *State) Step(now time.Time, in Input) []Event {
	s.told = gossip.Matrix{}
	s.wake(now)
	s.now = now
	switch in := in.(type) {
	case Beat:
		s.beat(in)
	case Heard:
		s.hear(in)
	case Answered:
		s.answered(in.Node)
	case Unanswered:
		s.unanswered(in)
	case Forget:
		if in.Node != s.config.Self {
			delete(s.members, in.Node)
			s.listed = nil
		}
	case Leave:
		s.leave(s.config.Self, s.members[s.config.Self])
	case Tick:
	}
	s.conclude()
	s.due = s.deadline()
	events := s.events
	s.events = nil
	return events
}

// wake forgets all doubts if the node itself has stood still: others may have answered meanwhile.
func (s *State) wake(now time.Time) {
	if now.Sub(s.now) <= max(s.config.Fail/2, 2*s.config.Heartbeat) {
		return
	}
	s.woke = now
	for _, m := range s.members {
		if m.status != Dead {
			m.silent, m.doubted = time.Time{}, false
		}
	}
}

func (s *State) beat(in Beat) {
	self := s.config.Self
	m := s.members[self]
	if m == nil {
		m = s.admit(self)
	}
	if m.status == Gone {
		return
	}
	m.generation, m.heartbeat, m.at, m.up = in.Generation, in.Heartbeat, s.now, s.now
	m.row, m.rowAt, m.hasRow, m.opinions = in.Heartbeat, s.now, true, s.own()
	s.stale = ""
	if s.now.Sub(s.checked) >= s.config.Fail {
		s.stale, s.checked = s.oldest(), s.now
	}
}

// oldest returns the member with the oldest news, if that is older than T_fail. It leaves out silent members, which
// are called anyway. Perhaps nobody's rounds lead to a member that died just after it had joined.
func (s *State) oldest() (a gossip.Address) {
	up := s.now.Add(-s.config.Fail)
	for b, m := range s.members {
		if !m.lives || !m.silent.IsZero() || m.status == Dead || m.status == Gone {
			continue
		}
		if m.up.Before(up) || a != "" && m.up.Equal(up) && b < a {
			a, up = b, m.up
		}
	}
	return a
}

func (s *State) admit(a gossip.Address) *member {
	self := a == s.config.Self
	m := &member{status: Unknown, since: s.now, lives: self, decides: self}
	s.members[a], s.listed = m, nil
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
		if m == nil && len(s.members) >= MaxMembers {
			s.sayFull()
			continue
		}
		learnt := m == nil
		if learnt {
			m = s.admit(e.Address)
		}
		s.sign(m, e, row, aged, !learnt || e.Address == in.From)
		if row.Said != nil {
			s.read(m, e, row, in.Columns)
		}
	}
}

// sign takes over what an entry tells of a member. aged says that the age of the news is known.
//
// A member that may have died before the node learnt of it does not count until it speaks, answers,
// or has a higher heartbeat (proof). Otherwise a newcomer would count the dead among the members that
// it should reach, and hold itself for cut off.
func (s *State) sign(m *member, e gossip.DigestEntry, row gossip.Row, aged, proof bool) {
	newer := e.NewerThan(m.generation, m.heartbeat)
	if row.Left && (newer || e.Generation == m.generation && e.Heartbeat == m.heartbeat) {
		m.generation, m.heartbeat = e.Generation, e.Heartbeat
		s.leave(e.Address, m)
		return
	}
	if !newer || m.status == Gone && e.Generation == m.generation {
		return
	}
	if e.Generation > m.generation {
		m.restarted, m.hasRow, m.began = m.lives || m.status == Gone, false, s.now
	}
	m.generation, m.heartbeat, m.decides = e.Generation, e.Heartbeat, e.AppVersion == gossip.AppVersionDeciding
	m.lives = m.lives || proof
	if aged {
		m.at = s.now.Add(-row.Age)
		m.alive(m.at)
	}
}

// read takes over the row of a member, if it is new.
func (s *State) read(m *member, e gossip.DigestEntry, row gossip.Row, columns []gossip.Address) {
	reported := e.Heartbeat - row.Behind
	if row.Behind > e.Heartbeat || !m.lives || m.status == Gone || e.Generation != m.generation || m.hasRow && reported <= m.row {
		return
	}
	was := m.opinions
	m.opinions = opinions{columns, row.Said, row.Suspected}
	for i, a := range columns {
		if row.Suspected.Has(i) && !was.doubt(a) && s.members[a] != nil {
			s.members[a].accused = s.now
		}
	}
	m.row, m.hasRow = reported, true
	m.rowAt = s.now.Add(-row.Age - time.Duration(row.Behind)*s.config.Heartbeat)
}

// alive records that the member was up at the given time.
func (m *member) alive(at time.Time) {
	if at.After(m.up) {
		m.up = at
	}
	if !m.up.After(m.silent) {
		return
	}
	if m.doubted {
		m.rowAt = time.Time{} // its opinions are from before its silence
	}
	m.silent, m.doubted = time.Time{}, false
}

// answered records that a member is up. It leaves a verdict as it is: news of the member will show whether
// it has restarted.
func (s *State) answered(a gossip.Address) {
	if m := s.members[a]; m != nil && m.status != Dead && m.status != Gone {
		m.lives = true
		m.alive(s.now)
	}
}

// unanswered records that a member is silent. A single lost call is no reason to doubt it, unless
// another member does. Otherwise all nodes would call each other all the time when messages are lost.
// A call from before the node stood still may have failed for that reason.
func (s *State) unanswered(in Unanswered) {
	m := s.members[in.Node]
	if m == nil || m.status == Gone || in.Called.Before(m.up) || in.Called.Before(s.woke) {
		return
	}
	again := !m.silent.IsZero() && in.Called.After(m.silent)
	m.doubted = m.doubted || again || m.accused.After(m.up)
	if m.silent.IsZero() {
		m.silent = in.Called
	}
}

// ToProbe returns the members that the node should call at this heartbeat, sorted: the silent ones, and
// those that another member has begun to doubt. After two T_fail only the rounds call them. Once in T_fail
// the member with the oldest news is among them. ToProbe returns true if the node itself doubts any of
// them, so that the others should hear of it.
func (s *State) ToProbe() (all []gossip.Address, tell bool) {
	for a, m := range s.members {
		call := m.accused.After(m.up) || a == s.stale
		if !m.silent.IsZero() {
			call = s.silence(m) < 2*s.config.Fail
		}
		if call && m.status != Dead && m.status != Gone {
			all = append(all, a)
			tell = tell || m.doubted
		}
	}
	slices.Sort(all)
	return all, tell
}

// leave marks a member that has left. It has no row and gets no verdict any more.
func (s *State) leave(a gossip.Address, m *member) {
	if m == nil || m.status == Gone {
		return
	}
	m.hasRow, m.silent, m.doubted = false, time.Time{}, false
	s.change(a, m, Gone, Event{Kind: Left})
}

func (s *State) sayFull() {
	if !s.full {
		s.full = true
		s.emit(Event{Kind: Full})
	}
}
