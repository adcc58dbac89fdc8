package protocol

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/internal/gossip"
)

// voter is the [way] of a node with [Config.Agree]. It gossips as any other node, and decides with its peers
// which members have failed. Package agreement has the rule. The voter makes the calls that the rule needs,
// and adds the suspect matrix to its gossip.
type voter struct {
	*gossiper
	callPolicy   callPolicy
	state        *agreement.State
	lastProbed   gossip.Address              // the node itself before the first probe
	quickest     map[gossip.Address]quickest // see vote_answers.go
	backlogUntil time.Duration               // see noteBacklog
}

// callPolicy has the places at which a [quiet] node judges unanswered calls in another way than a voter.
type callPolicy interface {
	lateAfter(peer gossip.Address) time.Duration // returns the age from which a call counts as unanswered
	routine(c call) bool                         // see [agreement.Unanswered]
	backlogged() bool                            // reports whether calls in vain are too old to count
}

func (n *voter) lateAfter(gossip.Address) time.Duration { return n.timing.Unanswered() }
func (*voter) routine(call) bool                        { return false }
func (*voter) ignores(gossip.DigestEntry) bool          { return false }

func (n *voter) nextLag(c call, lag time.Duration) time.Duration { return raiseLag(lag, n.clock-c.at) }

const (
	// maxProbes limits the silent members that a node calls at a heartbeat. On an overloaded machine many
	// are silent, and calls to all of them would keep it overloaded.
	maxProbes = 3
	// maxKnocks limits the knocks that a node begins within a moment.
	maxKnocks = 8
	// extraTargets is how many members a node gossips with at each heartbeat while one is unresponsive.
	extraTargets = 3
	// farewellFanout is how many peers a node tells that it leaves. They tell the others.
	farewellFanout = 8
)

func newVoter(n *core, c Config) *voter {
	v := &voter{
		gossiper: newGossiper(n, c), lastProbed: c.Self, quickest: map[gossip.Address]quickest{},
		state: agreement.New(agreement.Config{
			Self: c.Self, Heartbeat: c.Timing.Heartbeat, Fail: c.Timing.Fail, Stall: c.Stall, Outage: c.Outage,
			Recover: c.Recover, Second: c.Quiet, Witness: c.Quiet, Quiet: c.Quiet,
		}),
	}
	v.policy, v.callPolicy, n.appVersion = v, v, gossip.AppVersionDeciding
	return v
}

// votes reports whether the peer is a voter too.
func (e *endpoint) votes() bool { return e.appVersion == gossip.AppVersionDeciding }

// decide passes an input to the agreement, and emits its events.
func (n *voter) decide(in agreement.Input) {
	for _, e := range n.state.Step(n.now, in) {
		n.announce(e)
	}
}

func (n *voter) verdicts() (agreement.Verdicts, bool) { return n.state.Verdicts(), true }

func (n *voter) work() {
	n.gossiper.work()
	if due, ok := n.state.Deadline(); ok && !due.After(n.now) {
		n.decide(agreement.Tick{})
	}
}

func (n *voter) due() time.Duration {
	next := n.gossiper.due()
	if due, ok := n.state.Deadline(); ok {
		next = min(next, n.clock+due.Sub(n.now))
	}
	return next
}

func (n *voter) afterBeat() {
	n.noteBeat()
	if !n.left {
		n.pursueSilent()
	}
}

// noteBeat tells the agreement of a heartbeat. Late calls count as unanswered, because they may take long to fail.
func (n *voter) noteBeat() {
	n.decide(agreement.Beat{Generation: n.generation, Heartbeat: n.heartbeat})
	var knocks []uint64
	for _, id := range slices.Sorted(maps.Keys(n.calls)) {
		c := n.calls[id]
		if c.knockFor > 0 {
			continue
		}
		if n.late(c) && !n.callPolicy.backlogged() {
			n.decide(n.asUnanswered(c, failed))
		}
		if n.clock-c.at >= n.answerWindow(c.to) && !n.left && n.state.WantsKnock(n.asUnanswered(c, failed)) {
			knocks = append(knocks, id)
		}
	}
	n.knock(knocks)
}

// knock knocks at the peers of some of these calls, in turn.
func (n *voter) knock(ids []uint64) {
	slices.SortStableFunc(ids, func(a, b uint64) int { return cmp.Compare(n.calls[a].knockedAt, n.calls[b].knockedAt) })
	var knocking []gossip.Address
	for _, c := range n.calls {
		if c.knockFor > 0 && n.clock-c.at <= n.answerWindow(c.to) { // a longer knock must not hold up the next one
			knocking = append(knocking, c.to)
		}
	}
	for _, id := range ids {
		c := n.calls[id]
		if len(knocking) < maxKnocks && !slices.Contains(knocking, c.to) {
			knocking = append(knocking, c.to)
			n.knockAt(c.to, c.at, n.knockTimeout(c.to))
		}
		if slices.Contains(knocking, c.to) {
			c.knockedAt = n.clock
			n.calls[id] = c
		}
	}
}

// knockAt knocks at a peer. Without a connection, a call that began at the given time counts as unanswered too.
func (n *voter) knockAt(peer gossip.Address, called, within time.Duration) {
	n.lastID++
	n.calls[n.lastID] = call{to: peer, at: n.clock, round: never, knockFor: max(called, 1), alwaysCounts: true}
	n.emit(Knock{ID: n.lastID, To: peer, Within: within})
}

// pursueSilent calls the members that may have failed, and tells others of them.
func (n *voter) pursueSilent() {
	silent, urgent := n.state.ToProbe()
	n.probeSilent(silent)
	// Extra gossip adds only load if there is a round at each heartbeat. Among 128 members on one machine it
	// made further members unresponsive.
	if urgent && n.timing.Gossip > n.timing.Heartbeat {
		n.gossipExtra(silent)
	}
}

// probeSilent calls some of the silent members, in turn.
func (n *voter) probeSilent(silent []gossip.Address) {
	due := slices.DeleteFunc(slices.Clone(silent), n.calling)
	next, called := slices.BinarySearch(due, n.lastProbed)
	if called {
		next++
	}
	for i := range min(maxProbes, len(due)) {
		n.lastProbed = due[(next+i)%len(due)]
		n.count()
		id := n.sendOwnEntry(n.lastProbed)
		n.calls[id] = call{to: n.lastProbed, at: n.clock, round: never, alwaysCounts: true}
	}
}

// gossipExtra gossips with some voters that are not silent, so that a verdict need not wait for the rounds.
func (n *voter) gossipExtra(silent []gossip.Address) {
	var others []gossip.Address
	for a, e := range n.others() {
		if _, in := slices.BinarySearch(silent, a); !in && e.lastCall == answered && e.votes() {
			others = append(others, a)
		}
	}
	for range min(extraTargets, len(others)) {
		to, _ := pick(n.rand, others)
		n.count()
		n.send(to, n.gossipFor(to))
	}
}

func (n *voter) callEnded(c call, o outcome) {
	if c.knockFor > 0 {
		n.knockEnded(c, o)
		return
	}
	if o == answered {
		n.noteAnswerTime(c)
		n.decide(agreement.Answered{Node: c.to})
		n.noteBacklog(c)
	} else if o != dropped && !n.callPolicy.backlogged() {
		n.decide(n.asUnanswered(c, o))
	}
	n.gossiper.callEnded(c, o)
}

// knockEnded handles the end of a knock. Without a connection the late call is in vain too.
func (n *voter) knockEnded(c call, o outcome) {
	switch o {
	case answered:
		n.decide(agreement.Accepted{Node: c.to, Called: n.instant(c.at)})
	case refused, unreachable:
		n.decide(agreement.Unanswered{Node: c.to, Called: n.instant(c.knockFor)})
		n.decide(n.asUnanswered(c, o))
	}
}

func (n *voter) late(c call) bool {
	return n.clock-c.at >= max(n.answerTimeout(), n.callPolicy.lateAfter(c.to))
}

// asUnanswered describes a call that has failed or is late.
func (n *voter) asUnanswered(c call, o outcome) agreement.Unanswered {
	in := agreement.Unanswered{Node: c.to, Called: n.instant(c.at), Routine: n.callPolicy.routine(c)}
	switch o {
	case refused:
		in.Cause = agreement.Refused
	case unreachable:
		in.Cause = agreement.Unreachable
	}
	return in
}

// calling reports whether a call to a peer is under way that may still be answered in time.
func (n *voter) calling(peer gossip.Address) bool {
	for _, c := range n.calls {
		if c.to == peer && c.knockFor == 0 && !n.late(c) {
			return true
		}
	}
	return false
}

// gossipFor returns the node's digest, with the rows of the matrix if the peer understands them.
func (n *voter) gossipFor(to gossip.Address) gossip.Message {
	if !n.find(to).votes() {
		return gossip.Gossip{Digest: n.Digest()}
	}
	return n.state.Matrix(n.now, n.Digest())
}

// merged passes a peer's digest on to the agreement, without the entries that the merge has ignored.
func (n *voter) merged(from gossip.Address, m gossip.Matrix) {
	heard := agreement.Heard{
		From: from, Columns: m.Columns,
		Digest: make(gossip.Digest, 0, len(m.Digest)), Rows: make([]gossip.Row, 0, len(m.Rows)),
	}
	at := 0
	for i, entry := range m.Digest {
		var known bool
		if at, known = n.seek(at, entry.Address); !known || at == n.ownIndex {
			continue
		}
		if e := &n.endpoints[at]; entry.NewerThan(e.generation, e.heartbeat) || n.policy.ignores(entry) {
			continue
		}
		heard.Digest = append(heard.Digest, entry)
		if i < len(m.Rows) {
			heard.Rows = append(heard.Rows, m.Rows[i])
		}
	}
	n.decide(heard)
}

// expired reports whether a verdict about a member has stood for a day. A node that is cut off forgets nobody:
// it would soon be half of the members that it still knows.
func (n *voter) expired(a gossip.Address, e *endpoint) bool {
	status, since := n.state.Status(a)
	return !active(status) && !n.state.CutOff() && n.now.Sub(since) >= forgetAfter && n.clock-e.heard >= forgetAfter
}

// active reports whether a member with this status has given a sign of life, and has not failed or left.
func active(s agreement.Status) bool { return s == agreement.Running || s == agreement.Suspicion }

func (n *voter) forgot(a gossip.Address) {
	delete(n.quickest, a)
	n.decide(agreement.Forget{Node: a})
}

// markOwnDeparture ends the node's rounds. Its gossip from now on says that it has left.
func (n *voter) markOwnDeparture() {
	n.beat() // a node may leave before its first heartbeat, and peers would not know its row
	n.decide(agreement.Beat{Generation: n.generation, Heartbeat: n.heartbeat})
	n.decide(agreement.Leave{})
	n.started, n.left = false, true
}

// leave tells some peers that the node leaves. The node sends nothing else afterwards.
func (n *voter) leave() {
	n.markOwnDeparture()
	var peers []gossip.Address
	for a, e := range n.others() {
		if !e.suspected() && !e.timedOut() && e.votes() {
			peers = append(peers, a)
		}
	}
	told := min(farewellFanout, len(peers))
	for i := range told { // from all over the ring, because neighbours often fail together
		a := peers[i*len(peers)/told]
		n.send(a, n.gossipFor(a))
	}
}
