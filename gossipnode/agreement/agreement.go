// Package agreement lets a node decide by itself which nodes of its cluster have failed.
//
// A node suspects a member that does not answer its calls. It gossips whom it suspects, and so hears whom
// the others suspect. A member that a node has called in vain for T_fail has failed, if at least half of
// the members suspect it too. So a node that is cut off with fewer than half of the members declares
// nobody failed. It says so, and which members are unreachable. The wait can depend on how the
// calls fail: see silence.go. decide.go begins with a table of all changes.
//
// [State.Step] takes an [Input] and the time, and returns the [Event]s that follow. The package is
// pure: it has no clock, no network and no goroutines. gossipnode/protocol feeds it, calls the members
// in [State.ToProbe], and sends the suspicions along with the digests.
package agreement

import (
	"cmp"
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
	// Stall is how long a member may be silent, unless its calls are refused or get no connection. It is at least Fail.
	Stall time.Duration
	// Outage is how long calls to a member may get no connection. It is from Fail to Stall; zero means Stall.
	Outage time.Duration
	// Recover is how long a failed process must be sound before it returns: see recovery.go.
	Recover time.Duration
	// Second makes a suspicion wait for a second member's accusation.
	Second bool
	// Witness makes a verdict wait until the node has opened a connection to some member: see [State.Witnesses].
	Witness bool
	// Quiet adds the rules for nodes that are cut off in cutoff.go, and takes only a recent heartbeat as a first
	// sign of life.
	Quiet bool
}

// State is what one node knows of the members, and its verdicts. It is not safe for concurrent use.
type State struct {
	config        Config
	members       map[gossip.Address]*member
	sorted        []*member // the same, by address
	buried        []*member // those of them that are buried, in the order of their burials
	cutOff        bool
	uncalled      bool // see [Uncalled]
	full          bool
	now           time.Time
	began         time.Time // of the first step
	stallBeganAt  time.Time // when the node last began to stand still
	stallEndedAt  time.Time // when the node last went on after it had stood still
	dialedAt      time.Time // start of the latest knock that was accepted
	changedAt     time.Time // see CalmSince
	troubledAt    time.Time // see SoundSince
	stale         *member   // the member with the oldest news, if this heartbeat is to call it
	checked       time.Time // when stale was last set
	events        []Event
	cachedColumns []gossip.Address // result of columns; nil: must be computed again
	due           time.Time        // when the next Tick is due; zero: never
	cached        gossip.Matrix    // the last result of Matrix; empty after each step
	cachedAt      time.Time
}

// New returns the State of a node that knows nobody else.
func New(c Config) *State {
	c.Stall = max(c.Stall, c.Fail)
	c.Outage = max(cmp.Or(c.Outage, c.Stall), c.Fail)
	return &State{config: c, members: map[gossip.Address]*member{}}
}

// Input is an input of [State.Step]: one of [Beat], [Heard], [Answered], [Unanswered], [Accepted],
// [Uncalled], [Forget], [Leave] and [Tick].
type Input interface{ input() }

// Beat is a heartbeat of the node itself.
type Beat struct{ Generation, Heartbeat int32 }

// Heard is gossip from a peer.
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
	Cause  Cause
	// Routine says that another member watches Node if this one cannot. The call then does not count while Node is
	// known to be behind a bad link.
	Routine bool
}

// Accepted says that a member's machine has accepted a knock: see [State.WantsKnock].
type Accepted struct {
	Node   gossip.Address
	Called time.Time // when the knock began
}

// Forget drops a member that the node no longer knows.
type Forget struct {
	Node gossip.Address
	Bury bool // a member that has failed or is unknown only leaves the matrix: see buried.go
}

// Uncalled says whether members answer the node's calls, but none calls it. Such a node is cut off.
type Uncalled bool

// Leave says that the node itself leaves the cluster. Its later rows tell the others.
type Leave struct{}

// Tick only lets time pass. It is due at [State.Deadline].
type Tick struct{}

func (Beat) input()       {}
func (Heard) input()      {}
func (Answered) input()   {}
func (Unanswered) input() {}
func (Accepted) input()   {}
func (Uncalled) input()   {}
func (Forget) input()     {}
func (Leave) input()      {}
func (Tick) input()       {}

// Step applies an input at the given time and returns the events that follow, in order.
func (s *State) Step(now time.Time, in Input) []Event {
	s.cached = gossip.Matrix{}
	s.noteStall(now)
	s.now, s.began = now, cmp.Or(s.began, now)
	switch in := in.(type) {
	case Beat:
		s.beat(in)
	case Heard:
		s.hear(in)
	case Answered:
		s.answered(in.Node)
	case Unanswered:
		s.unanswered(in)
	case Accepted:
		s.dialedAt = latest(s.dialedAt, in.Called)
		if m := s.members[in.Node]; m != nil {
			m.acceptedAt = now
		}
	case Forget:
		s.forget(in)
	case Uncalled:
		s.uncalled = bool(in)
	case Leave:
		s.leave(s.members[s.config.Self])
	case Tick:
	}
	s.conclude()
	s.due = s.deadline()
	events := s.events
	s.events = nil
	return events
}

// noteStall forgets all suspicions if the node itself has stood still: others may have answered meanwhile.
func (s *State) noteStall(now time.Time) {
	if now.Sub(s.now) <= max(s.config.Fail/2, 2*s.config.Heartbeat) {
		return
	}
	s.stallBeganAt, s.stallEndedAt = s.now, now
	for _, m := range s.sorted {
		if m.status != Dead {
			m.silence = silence{}
		}
	}
}

// arrival returns since when a message may have waited to be read. It is earlier than now after the node has stood
// still.
func (s *State) arrival() time.Time {
	if s.stallBeganAt.IsZero() || s.now.Sub(s.stallEndedAt) >= s.config.Heartbeat {
		return s.now
	}
	return s.stallBeganAt
}

func (s *State) beat(in Beat) {
	self := s.config.Self
	m := s.members[self]
	if m == nil {
		m = s.admit(self)
		m.life, m.decides = proven, true
	}
	if m.status == Gone {
		return
	}
	m.generation, m.heartbeat, m.beatAt, m.aliveAt = in.Generation, in.Heartbeat, s.now, s.now
	m.row, m.rowAt, m.opinions = in.Heartbeat, s.now, s.own()
	s.inherit(m)
	s.forgetBuried()
	s.stale = nil
	if s.now.Sub(s.checked) >= s.config.Fail {
		s.stale, s.checked = s.oldest(), s.now
	}
}

// oldest returns the member with the oldest news, or nil if no news is older than T_fail. It leaves out silent
// members, which are called anyway. Perhaps no round leads to a member that died just after it had joined.
func (s *State) oldest() (oldest *member) {
	up := s.now.Add(-s.config.Fail)
	for _, m := range s.sorted {
		if m.active() && !m.silent() && m.aliveAt.Before(up) {
			oldest, up = m, m.aliveAt
		}
	}
	return oldest
}

// ToProbe returns the members that the node should call at this heartbeat, sorted: the silent and the
// recovering ones, and those that another member has begun to suspect. T_fail after [Config.Stall] only the rounds
// call a silent member, until the members agree on it.
// Once in T_fail the member with the oldest news is among them. ToProbe returns true if the node itself
// suspects any of them, so that the others should hear of it.
func (s *State) ToProbe() (all []gossip.Address, urgent bool) {
	for _, m := range s.sorted {
		call := m.accused() || m == s.stale || m.recovering()
		if m.silent() {
			call = s.silentFor(m) < s.config.Stall+s.config.Fail || m.silence.agreedAt.After(m.silence.lastCall)
		}
		if call && !m.buried && (!m.ended() || m.recovering()) {
			all = append(all, m.address)
			urgent = urgent || m.silence.accusing
		}
	}
	return all, urgent
}
