package voting

import (
	"encoding/binary"
	"hash/crc32"
	"iter"
	"math"
	"slices"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/bounds"
	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
)

// Quiet is the [protocol.Strategy] of the Go library, for clusters without a monitor and a provider. It is a [Voter] that
// saves traffic by pausing its gossip rounds while the cluster is calm, that is, while nothing changes.
//
// Verdicts depend on unanswered calls, so it is enough that some healthy node calls each member. Every 0.75*T_fail,
// each node sends its successor a summary: a hash of its list of running members (see successor.go). A
// node resumes its rounds if a summary goes unanswered, if a peer's summary differs from its own, or if gossip brings a
// change. Its rounds then wake the other nodes. They carry votes only if these are needed (see
// news.go).
type Quiet struct {
	*Voter
	schedule bounds.Schedule
	// hasQuorum is set if [catalog.Voting.Quorum] is.
	hasQuorum bool
	// away holds, for each peer that is not running, the time from which it may have missed gossip. See tellReturned.
	away     map[gossip.Address]time.Duration
	roll     majorityCheck
	walk     successorWalk
	search   absentSearch
	seedPass seedPass

	identities identities
	lockout    lockout

	callBacks awaitedCallBacks
	// watched is the number of running peers at the time of the last summary.
	watched     int
	nextSummary time.Duration
	// differedAt is when the node last saw that a peer's member list differs from its own, or had another reason to
	// resume its gossip.
	differedAt time.Duration
	// gossipAt is when the node last received any message but a summary or a farewell.
	gossipAt time.Duration
	// lastAnswered is the start time of the most recent call that was answered.
	lastAnswered time.Duration

	// joining is nil unless the member list is incomplete. joinedAt is when it last became complete.
	joining  *joinState
	joinedAt time.Time
	// probation is nil unless the node may have been declared failed. reviewedAt is when it last checked that. See
	// ready.go.
	probation  *probation
	reviewedAt time.Duration
	lastCalls  map[gossip.Address]peerContactTimes
	// omittedAt is when the summary of any peer last left this node out.
	omittedAt time.Duration
	// markText is the buffer of mark.
	markText []byte

	// listener is a member that does not support summaries, if the node knows one. It depends on ordinary gossip, and
	// would forget peers that pause. So the cluster is never calm while the listener is running.
	listener gossip.DigestEntry
}

// maxWaiting is the number of pending calls at which a node is congested. A quiet one then skips rounds. These are short,
// so on a busy machine further calls would pile up until none is answered in time.
const maxWaiting = 2

// NewQuiet returns the strategy of a library's node. wall is what the wall clock shows now.
func NewQuiet(core protocol.Core, c catalog.Config, now, wall time.Time) *Quiet {
	q := &Quiet{schedule: c.Protocol.Schedule(), hasQuorum: c.Quorum > 0, seedPass: seedPass{first: c.Seed}}
	q.Voter, q.search.aliases = newVoter(core, c, now, q), map[gossip.Address]bool{}
	q.gossiper.Standalone(maxWaiting)
	q.away, q.lastCalls = map[gossip.Address]time.Duration{}, map[gossip.Address]peerContactTimes{}
	q.identities = newIdentities(c, wall)
	q.callBacks = awaitedCallBacks{
		waiting: map[gossip.Address][]waitingMessage{},
		answers: map[gossip.Address]recentAnswer{},
	}
	return q
}

func (n *Quiet) Handle(now time.Time, clock time.Duration, ev protocol.Event) {
	n.now, n.clock = now, clock
	switch e := ev.(type) {
	case protocol.Receive:
		n.screen(e.From, e.Message)
	case protocol.Forget:
		n.dismiss(e.Node)
	default:
		n.Voter.Handle(now, clock, ev)
	}
}

// calm reports whether the node may pause its gossip, because the last change has had time to reach all members. A
// join or a departure needs no votes, so one cycle of rounds is enough for it. A member that has missed the change is
// found later, because its summary differs.
func (n *Quiet) calm() bool {
	brief, long := n.periods()
	changed, differed := n.now.Sub(n.state.CalmSince()), n.clock-n.differedAt
	// If a summary differs although nothing has changed recently, its sender may be waiting for votes. The node then
	// gossips for the long period.
	explained := changed-differed < long
	// A node without peers keeps looking for its seeds. It may pause only if a seed has answered, and the node is still
	// alone. That seed may be the node itself under another name, and then there is nobody to join.
	joined := n.Known() > 0 || len(n.search.aliases) > 0 && n.clock >= n.stall
	return joined && !n.listenerRuns() && !n.voteIsOpen(brief, long) &&
		(changed >= brief || n.voteIsOver(brief)) && differed >= brief && (explained || differed >= long)
}

// voteIsOver reports whether the node may pause early after its verdict. A verdict needs no spreading, because each
// peer reaches it by itself. The peers need only rows that are less than T_fail/2 old, so the rows that are already on
// their way serve for most of that time. Gossip that arrives well after the pause shows that a peer needs newer ones.
func (n *Quiet) voteIsOver(brief time.Duration) bool {
	changed, ended := n.state.EndedInVerdict()
	verdict, round := n.state.CalmSince(), n.timing.Gossip
	wait := max(brief-(n.timing.Fail/2-round*3/2), round/2)
	return ended && n.now.Sub(changed) >= brief && n.now.Sub(verdict) >= wait &&
		n.instant(n.gossipAt).Sub(verdict) <= wait+2*round
}

func (n *Quiet) listenerRuns() bool { return n.listener.Address != "" && n.runs(n.listener) }

// resumeGossip is called when peers need to hear from the node. A plain voter gossips all the time anyway.
func (n *Voter) resumeGossip() {
	if n.quiet != nil {
		n.quiet.differedAt = n.clock
	}
}

// voteIsOpen reports whether a peer may still need fresh rows after the last suspicion or verdict. Normally none does
// once all rows agree. But a row does not show whether its owner has reached its verdict, and a peer whose calls fail
// in another way waits longer. That peer keeps gossiping after the others have paused, which reopens the vote.
func (n *Quiet) voteIsOpen(brief, long time.Duration) bool {
	sound := n.state.SoundSince()
	reopened := n.instant(n.gossipAt).Sub(sound) > brief+n.timing.Fail/2
	return n.now.Sub(sound) < long && (reopened || !n.state.Unanimous())
}

// periods returns the time in which a change reaches all members, and the time that a vote may take.
func (n *Quiet) periods() (brief, long time.Duration) {
	cycle := time.Duration(n.schedule.SpreadRounds(len(n.Addresses()))) * n.timing.Gossip
	return cycle + n.timing.Gossip, n.timing.Fail + 2*cycle
}

// watches reports whether a member is alive or suspected, and the node has not given it up as lost in a partition. A
// summary is the hash of these members.
func (n *Quiet) watches(a gossip.Address) bool {
	status, _ := n.state.Status(a)
	return active(status) && !n.state.Lost(a)
}

// unwatched returns the peers that the node does not watch, sorted.
func (n *Quiet) unwatched() (missing []gossip.Address) {
	for a := range n.watching(false) {
		missing = append(missing, a)
	}
	return missing
}

// watching yields the peers that the node watches, or those that it does not, sorted.
func (n *Quiet) watching(want bool) iter.Seq2[gossip.Address, *protocol.Peer] {
	return func(yield func(gossip.Address, *protocol.Peer) bool) {
		all := n.state.Watched()
		for a, e := range n.Peers {
			for len(all) > 0 && all[0] != a && all[0] < a {
				all = all[1:]
			}
			watched := len(all) > 0 && all[0] == a
			if watched {
				all = all[1:]
			}
			if watched == want && !yield(a, e) {
				return
			}
		}
	}
}

func (n *Quiet) Work(beats bool) {
	if n.Leaving() {
		n.repeatFarewell(beats)
		return
	}
	if beats {
		n.afterBeat()
	}
	if !n.calm() {
		n.gossip(n.congested() || n.waitsForSeeds())
	}
}

func (n *Quiet) Due() time.Duration {
	if n.Leaving() || n.calm() {
		return math.MaxInt64
	}
	return n.Voter.Due()
}

func (n *Quiet) afterBeat() {
	n.noteBeat()
	n.noteUncalled(n.watched > 0)
	n.reviewProbation()
	n.tellHeldBack()
	n.callSeeds()
	n.recheckLockout()
	n.askForList()
	n.finishJoining()
	// A connection to another member shows that the node's own network works: see [agreement.Config.Witness].
	if a, ok := gossip.Pick(n.rand, n.state.Witnesses()); ok {
		n.knockAt(a, n.clock, n.lateAfter(a))
	}
	calm := n.calm()
	if calm || n.onlyNews() {
		n.gossiper.CountAsHeard(n.state.Watched()) // if one were silent, its predecessor would have accused it
	}
	if !calm && (!n.overloaded() || !n.congested()) {
		n.pursueSilent()
	}
	if n.Started() && n.clock >= n.nextSummary {
		n.nextSummary = n.clock + n.timing.Fail*3/4
		n.tellReturned()
		n.sendSummaries()
		n.pruneIdentities()
	}
	n.continueWalk()
}

// sendSummaries sends the periodic summaries. It starts a walk at the node's successor, and calls one member that is
// not running, in case it has returned.
//
// In two cases it also calls a random running member. One is an overdue verdict: the others may have reached it long
// ago and paused, and the summary makes them send their votes. The other is a member that does not support summaries,
// and so sends none to its own successor.
func (n *Quiet) sendSummaries() {
	running, missing := n.state.Watched(), n.unwatched()
	running = slices.DeleteFunc(slices.Clone(running), func(a gossip.Address) bool { return a == n.self })
	overdue := slices.ContainsFunc(n.state.Suspected(), func(a gossip.Address) bool {
		_, since := n.state.Status(a)
		return n.watches(a) && n.now.Sub(since) > n.timing.Fail
	})
	n.beginWalk(running)
	// The kernel repeats a call to a dead machine each second, so only the member's predecessor makes it. A member that
	// returns calls by itself, unless it has lost all its peers.
	missing = slices.DeleteFunc(missing, func(a gossip.Address) bool {
		return n.state.Mute(a) && !n.precedes(a, running)
	})
	if a, ok := gossip.Pick(n.rand, missing); ok && !n.congested() && (n.state.Lost(a) || !n.waitsFor(a, n.answerWindow(a))) {
		n.sendSummary(a)
	}
	n.searchAbsent()
	// Unlike a round, reconnect even while answers are slow. A node without peers gets no answers that would lower
	// its lag. Paused rounds drop no expired peers, so that is done here too.
	calm := n.calm()
	if n.gossiper.Tend(calm); calm {
		return
	}
	if a, ok := gossip.Pick(n.rand, running); ok && (overdue || n.listenerRuns()) {
		n.sendSummary(a)
	}
}

// sendSummary sends a peer the hash of the node's member list, and returns the call's ID. It sends nothing and
// returns 0 if the peer does not support summaries.
func (n *Quiet) sendSummary(to gossip.Address) uint64 { return n.sendMark(to, n.ownMark()) }

// sendMark is like sendSummary, for the hash of any list.
func (n *Quiet) sendMark(to gossip.Address, mark uint32) uint64 {
	s := gossip.Summary{Mark: mark}
	if n.listenerRuns() {
		s.Listener, s.Generation = n.listener.Address, n.listener.Generation
	}
	if to == s.Listener {
		return 0
	}
	n.Count()
	return n.Send(to, s)
}

// ownMark returns the hash for the node's summaries. It covers the node itself and the members that it watches.
func (n *Quiet) ownMark() uint32 { return n.mark(true) }

// mark returns a hash of the addresses and generations of the peers that the node watches, and optionally its own.
func (n *Quiet) mark(withSelf bool) uint32 {
	text := n.markText[:0]
	add := func(a gossip.Address, generation int32) {
		text = binary.BigEndian.AppendUint32(append(text, a...), uint32(generation))
	}
	for a, e := range n.watching(true) {
		if withSelf && a > n.self {
			add(n.self, n.own().Generation)
			withSelf = false
		}
		add(a, e.Entry().Generation)
	}
	if withSelf {
		add(n.self, n.own().Generation)
	}
	n.markText = text
	return crc32.ChecksumIEEE(text)
}

// read handles the message of a reachable peer: see callback.go.
func (n *Quiet) read(from gossip.Address, m gossip.Message) {
	if m = n.readMembership(from, m); n.Leaving() {
		return
	}
	if n.Known() == 0 {
		n.beginJoining(m)
	}
	s, summary := m.(gossip.Summary)
	switch left := n.sentByDeparted(from, m); {
	// The sender is recorded as having left, but is running. Ask for its generation.
	case left && summary:
		n.askForEntry(from)
	case left:
		n.readFarewell(from, m)
	case summary:
		n.readSummary(from, s)
	default:
		n.receiveGossip(from, m)
		n.offerList(from, m)
		n.noteGossip(from)
		n.noteJoining(from, m)
		n.checkUnproven()
	}
	n.finishJoining()
}

// readSummary compares a peer's summary with the node's own. If they differ, the node resumes its rounds and sends
// the peer its gossip. A known peer's empty list needs no such reply: see tellHeldBack.
func (n *Quiet) readSummary(from gossip.Address, s gossip.Summary) {
	if listener := (gossip.DigestEntry{Address: s.Listener, Generation: s.Generation}); n.runs(listener) {
		n.listener = listener
	}
	n.decide(agreement.Called{From: from, Mark: s.Mark})
	n.noteSummary(from, s.Mark)
	if s.Mark == n.ownMark() {
		// The fault may have lasted for a heartbeat longer than the probation knows, and held up this summary.
		// A summary does not show that its sender is about to declare the node failed, which a quorum must rule out.
		if !n.hasQuorum {
			n.confirm(from, n.clock-n.timing.Heartbeat)
		}
	} else if (s.Mark != emptyMark || n.Peer(from) == nil) && n.gossiper.Regreet(from) {
		n.differedAt = n.clock
	}
}

// Ended handles the outcome of a call. A running peer that rejects a summary as unsupported becomes the listener.
func (n *Quiet) Ended(ended protocol.Call, outcome protocol.Event) {
	c, o := n.untrack(ended, outcome)
	if n.Leaving() {
		n.farewellEnded(c, n.checkIdentity(c, o))
		return
	}
	if c.knockFor > 0 {
		n.knockEnded(c, o)
		return
	}
	if c.isHint {
		return
	}
	if o == answered {
		n.noteStanding(c)
	}
	defer n.noteReach(c, o) // with the outcome so far: a new process at the address has been reached too
	if o = n.checkIdentity(c, o); c.callsBack {
		return
	}
	n.countRoll(c, o)
	n.wakeBehindGap(c, o)
	n.walk.ended(c, o)
	if c.gap && o == answered && c.by.Standing != gossip.Inside {
		n.incoming.lastDueAt = n.clock
	}
	if e := n.Peer(c.To); e == nil {
		n.absentEnded(c, o)
	} else if o == unsupported {
		o = dropped // any XML-RPC server may say so, so it is no sign of life
		if listener := (gossip.DigestEntry{Address: c.To, Generation: e.Entry().Generation}); n.runs(listener) {
			n.listener = listener
		}
	}
	if n.joining != nil && o == refused {
		n.joining.down[c.To] = true
	}
	n.callEnded(c, o)
	if c.confirms && o == answered && (!c.gap || c.by.Standing == gossip.Inside) {
		n.confirm(c.To, c.At)
	}
	n.finishJoining()
}

// Awaits returns "" once the node has paused its rounds, because it will then not call the remaining targets.
func (n *Quiet) Awaits() string {
	if n.calm() {
		return ""
	}
	return n.Voter.Awaits()
}
