package protocol

import (
	"encoding/binary"
	"hash/crc32"
	"math"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/internal/gossip"
)

// quiet is the [way] of a node with [Config.Quiet]: a [voter] that has no rounds while the cluster is calm.
//
// Verdicts rest on unanswered calls, so it is enough that some healthy node calls each member: see library_watch.go. A calm
// node takes up its rounds again if such a call is not answered, if a peer's summary differs from its own, or if
// gossip brings a change. Its rounds then wake the others.
type quiet struct {
	*voter
	stall        time.Duration
	departed     map[gossip.Address]departure
	away         map[gossip.Address]time.Duration // see tellReturned
	disputes     map[gossip.Address]dispute       // see forwardLasting
	roll         rollCall
	farewell     farewell
	walk         walk
	search       search
	seedPass     seedPass
	watched      int // running members that the node watches
	nextSummary  time.Duration
	differedAt   time.Duration // when a peer's summary last differed
	lastAnswered time.Duration // start of the latest call that was answered

	// See noteUncalled.
	calledAt              time.Duration // when the last message came
	firstGapAt, lastGapAt time.Duration // answers with a gap since then
	uncalled              bool

	// joining is nil unless the member list is incomplete. joinedAt is when it last became complete.
	joining  *joining
	joinedAt time.Time
	// holds has the signs that peers still consider the node failed: see library_ready.go.
	holds map[gossip.Address]holdSigns
	// readyFrom is the earliest time at which the node is ready after it was cut off.
	readyFrom time.Duration

	// A member that does not understand summaries would forget its silent peers. So the cluster is never calm while
	// that member runs.
	listener gossip.DigestEntry
}

// maxWaiting is how many calls a node waits for before it skips rounds. Its rounds are short, so on a busy machine
// further calls would pile up until none is answered in time.
const maxWaiting = 2

func newQuiet(n *core, c Config) *quiet {
	if n.spec.Ring == ListRing {
		n.spec.Ring = KnownRing // the list has only the seeds
	}
	q := &quiet{voter: newVoter(n, c), stall: max(c.Stall, c.Timing.Fail), departed: map[gossip.Address]departure{}}
	q.policy, q.callPolicy, q.search.aliases = q, q, map[gossip.Address]bool{}
	q.away, q.holds = map[gossip.Address]time.Duration{}, map[gossip.Address]holdSigns{}
	q.disputes = map[gossip.Address]dispute{}
	return q
}

// calm reports whether the last change has had time to reach all members. A join or a departure needs no votes, so
// one cycle of rounds is enough. A member that has missed it has another summary.
func (n *quiet) calm() bool {
	cycle := time.Duration(n.spec.SpreadRounds(len(n.addresses))) * n.timing.Gossip
	brief, long := cycle+n.timing.Gossip, n.timing.Fail+2*cycle
	changed, differed := n.now.Sub(n.state.CalmSince()), n.clock-n.differedAt
	// A summary that differs without a recent change may come from a member that waits for votes.
	explained := changed-differed < long
	joined := n.Known() > 0 || len(n.search.aliases) > 0 && n.clock >= n.stall // its seed may lead to itself
	return joined && !n.runs(n.listener) && n.now.Sub(n.state.SoundSince()) >= long &&
		min(changed, differed) >= brief && (explained || differed >= long)
}

// watches reports whether a member is active and not lost. The summary stands for these members.
func (n *quiet) watches(a gossip.Address) bool {
	status, _ := n.state.Status(a)
	return active(status) && !n.state.Lost(a)
}

// runs reports whether a member is active, in the entry's generation.
func (n *quiet) runs(m gossip.DigestEntry) bool {
	status, _ := n.state.Status(m.Address)
	e := n.find(m.Address)
	return e != nil && e.generation == m.Generation && active(status)
}

func (n *quiet) work() {
	if n.left || n.calm() {
		return
	}
	if n.congested() || n.waitsForSeeds() {
		n.skipRound()
	}
	n.voter.work()
}

func (n *quiet) due() time.Duration {
	if n.left || n.calm() {
		return math.MaxInt64
	}
	return n.voter.due()
}

func (n *quiet) afterBeat() {
	if n.left {
		n.sayFarewell(farewellFanout)
		return
	}
	n.noteBeat()
	n.noteUncalled()
	n.noteCutOff()
	n.callSeeds()
	n.finishJoining()
	if a, ok := pick(n.rand, n.state.Witnesses()); ok {
		n.knockAt(a, n.clock, n.lateAfter(a))
	}
	if n.calm() {
		for a, e := range n.others() {
			if n.watches(a) {
				n.heardOf(a, e, n.clock) // otherwise its predecessor would have said so
			}
		}
	} else if !n.congested() {
		n.pursueSilent()
	}
	if n.started && n.clock >= n.nextSummary {
		n.nextSummary = n.clock + n.timing.Fail*3/4
		n.tellReturned()
		n.sendSummaries()
	}
	n.continueWalk()
}

// sendSummaries begins a walk, and calls one member that may have returned. While a verdict is overdue it
// also calls a random member. The others may have given that verdict long ago, and answer with their votes.
// It does the same while a listener runs, because the listener passes no summary on.
func (n *quiet) sendSummaries() {
	var running, missing []gossip.Address
	overdue := false
	for a, e := range n.others() {
		status, since := n.state.Status(a)
		if active(status) && e.suspected() && n.state.CutOff() {
			e.seenAlive, e.heard = true, max(e.heard, n.clock-forgetAfter/4) // new processes must learn of it: see relays
		}
		if n.watches(a) {
			running = append(running, a)
			overdue = overdue || status == agreement.Suspicion && n.now.Sub(since) > n.timing.Fail
		} else {
			missing = append(missing, a)
		}
	}
	n.beginWalk(running)
	if a, ok := pick(n.rand, missing); ok && !n.congested() && (n.state.Lost(a) || !n.waitsFor(a, n.answerWindow(a))) {
		n.sendSummary(a)
	}
	n.searchAbsent()
	n.reconnect() // also if answers were late: without peers, no later answer would end that
	if n.calm() {
		n.forgetSilent() // as a round would
	} else if a, ok := pick(n.rand, running); ok && (overdue || n.runs(n.listener)) {
		n.sendSummary(a)
	}
}

// waitsFor reports whether a call to a peer has been under way for at least this long. Further calls would only fill
// the backlog of a stalled process. Younger calls say nothing: with a far peer, one may always be under way.
func (n *quiet) waitsFor(peer gossip.Address, age time.Duration) bool {
	for _, c := range n.calls {
		if c.to == peer && n.clock-c.at >= age {
			return true
		}
	}
	return false
}

// sendSummary returns the ID of its call, or 0 if the peer does not understand summaries.
func (n *quiet) sendSummary(to gossip.Address) uint64 {
	s := gossip.Summary{Mark: n.ownMark()}
	if n.runs(n.listener) {
		s.Listener, s.Generation = n.listener.Address, n.listener.Generation
	}
	if to == s.Listener {
		return 0
	}
	n.count()
	return n.send(to, s)
}

// ownMark returns [gossip.Summary.Mark].
func (n *quiet) ownMark() uint32 {
	return n.markOf(func(a gossip.Address) bool { return a == n.self || n.watches(a) })
}

// markOf returns the mark of a list that has the chosen members.
func (n *quiet) markOf(chosen func(gossip.Address) bool) uint32 {
	var text []byte
	for i, a := range n.addresses {
		generation := n.endpoints[i].generation
		if i == n.ownIndex {
			generation = n.generation
		}
		if chosen(a) {
			text = binary.BigEndian.AppendUint32(append(text, a...), uint32(generation))
		}
	}
	return crc32.ChecksumIEEE(text)
}

// receive handles a message. A node that leaves only notes who else has left.
func (n *quiet) receive(from gossip.Address, m gossip.Message) {
	m = n.filterDismissals(m)
	all := asMatrix(m)
	n.calledAt = n.clock
	if n.readDepartures(all); n.left {
		return
	}
	if n.Known() == 0 {
		n.beginJoining(m)
	}
	n.outliveEarlierProcess(all)
	n.withdraw(from, all)
	n.sendCorrections(from, all)
	sender, _ := all.Digest.Get(from)
	sender.Address = from
	s, summary := m.(gossip.Summary)
	switch left := n.find(from) == nil && n.hasLeft(sender); {
	case left && summary: // the name runs after all, and its answer tells in which generation
		n.askForEntry(from)
	case left: // a farewell may name members that only its sender knew
		n.merge(from, all.Digest)
		n.merged(from, all)
	case summary:
		n.readSummary(from, s)
	default:
		n.voter.receive(from, m)
		n.offerList(from, m)
		n.noteGossip(from, m)
		n.noteJoining(from, m)
		n.checkUnproven()
	}
	n.finishJoining()
}

// readSummary answers a summary that differs from the node's own with gossip.
func (n *quiet) readSummary(from gossip.Address, s gossip.Summary) {
	if listener := (gossip.DigestEntry{Address: s.Listener, Generation: s.Generation}); n.runs(listener) {
		n.listener = listener
	}
	if s.Mark == n.ownMark() {
		n.noteEqualSummary(from)
	} else if n.admit(from) {
		n.differedAt = n.clock
		n.noteDifferentSummary(from, s.Mark)
		e := n.find(from)
		if e.greeted = false; e.generation == 0 { // a stranger, which answers the first gossip
			n.sendOwnEntry(from)
		}
		n.greetBack(from)
	}
}

// callEnded notes a peer that does not understand summaries. Its fault shows that it runs.
func (n *quiet) callEnded(c call, o outcome) {
	if n.left {
		n.farewellEnded(c, o)
		return
	}
	if c.knockFor > 0 {
		n.knockEnded(c, o)
		return
	}
	n.countRoll(c, o)
	n.walk.ended(c, o)
	n.wakeBehindGap(c, o)
	if c.gap {
		n.lastGapAt = n.clock
	}
	if e := n.find(c.to); e == nil {
		n.absentEnded(c, o)
	} else if o == unsupported {
		o = answered
		if listener := (gossip.DigestEntry{Address: c.to, Generation: e.generation}); n.runs(listener) {
			n.listener = listener
		}
	}
	if n.joining != nil && o == refused {
		n.joining.down[c.to] = true
	}
	n.voter.callEnded(c, o)
	n.checkUnproven()
	n.finishJoining()
}
