package voting

import (
	"cmp"
	"math"
	"math/rand/v2"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
)

// Voter is the [protocol.Strategy] of a node that gossips, and votes with its peers on which members have failed. It
// makes the calls that the rules of package agreement need, and adds the suspect matrix to its gossip.
type Voter struct {
	protocol.Core
	gossiper protocol.Gossiper
	// quiet is the library's node that has this voter, or nil.
	quiet *Quiet
	state *agreement.State

	self      gossip.Address
	clusterID int32
	timing    protocol.Timing
	rand      *rand.Rand
	// origin is when the node was created. now is the time of the present step, and clock the time between the two.
	origin, now time.Time
	clock       time.Duration
	// list and monitored are from the last [protocol.Members].
	list      []gossip.Address
	monitored bool
	// purposes holds what the voter has noted about pending calls, by ID.
	purposes map[uint64]purpose
	failed   agreement.Failures

	// stall is [catalog.Voting.Stall], but at least T_fail.
	stall time.Duration
	// departed holds the last departure under each name, for up to [agreement.MaxFailures] names.
	departed map[gossip.Address]departure
	farewell farewell
	// lastProbed is the member that probeSilent called last. Before the first probe it is the node's own address.
	lastProbed gossip.Address
	// roundTrips has an entry for each peer that has answered.
	roundTrips map[gossip.Address]roundTrips
	// slowness is how long a call on a new connection may take, to judge by recent answers. Only a quiet node has one.
	slowness time.Duration
	// backlogUntil is the time until which the node assumes that it is behind with its events. See noteBacklog.
	backlogUntil time.Duration
	// overloadedUntil is the time until which the node assumes that its peers are busy. See overloaded.
	overloadedUntil time.Duration
	// lateBeatUntil is the time until which a late heartbeat counts, and starved what follows from it. See noteStarvation.
	lateBeatUntil time.Duration
	starved       bool
	// shortUntil is the time until which the node assumes that its machine lacks descriptors. See noteShortage.
	shortUntil time.Duration
	// roundAt is when the node last began a round that it has not skipped.
	roundAt  time.Duration
	incoming incomingCalls
	// hasAges is set once a peer has sent the heartbeats of other members with their ages.
	hasAges bool
}

// New returns the voter of a node.
func New(core protocol.Core, c catalog.Config, now time.Time) *Voter {
	return newVoter(core, c, now, nil)
}

func newVoter(core protocol.Core, c catalog.Config, now time.Time, quiet *Quiet) *Voter {
	n := &Voter{
		Core: core, quiet: quiet, self: c.Self, clusterID: cmp.Or(c.ClusterID, gossip.ClusterID), timing: c.Timing,
		rand: c.Random, origin: now, now: now, purposes: map[uint64]purpose{}, failed: agreement.Failures{},
		lastProbed: c.Self, roundTrips: map[gossip.Address]roundTrips{},
		stall: max(c.Stall, c.Timing.Fail), departed: map[gossip.Address]departure{},
		state: agreement.New(agreement.Config{
			Self: c.Self, Heartbeat: c.Timing.Heartbeat, Fail: c.Timing.Fail, Stall: c.Stall, Outage: c.Outage,
			Recover: c.Recover, Second: quiet != nil, Witness: quiet != nil, Identified: quiet != nil, Quorum: c.Quorum,
			Takeover: takeover(c, quiet != nil),
		}),
	}
	n.gossiper = protocol.NewGossiper(core, c.Config, n)
	return n
}

// takeover returns how long the library's verdicts wait for the small side of a partition. A user who sets a shorter
// Outage has given up that order. A step is a round, and the way to a distant member on a new connection with TLS.
func takeover(c catalog.Config, library bool) agreement.Takeover {
	one := catalog.OrderlyOutage(c.Timing)
	if !library || c.Quorum == 0 || c.Outage < one {
		return agreement.Takeover{}
	}
	return agreement.Takeover{One: one, Step: c.Timing.Gossip + c.Timing.Fail/2}
}

// instant converts a reading of n.clock to a time.Time.
func (n *Voter) instant(at time.Duration) time.Time { return n.now.Add(at - n.clock) }

// own returns the node's own digest entry.
func (n *Voter) own() gossip.DigestEntry {
	e := gossip.DigestEntry{Address: n.self, AppVersion: gossip.AppVersionDeciding}
	e.Generation, e.Heartbeat = n.Version()
	return e
}

// votes reports whether a peer takes part in votes, as its app version shows.
func votes(e *protocol.Peer) bool { return e.Entry().AppVersion == gossip.AppVersionDeciding }

func (n *Voter) Understands(m gossip.Message) bool { return n.gossiper.Understands(m) }
func (n *Voter) Awaits() string                    { return n.gossiper.Awaits() }

func (n *Voter) Handle(now time.Time, clock time.Duration, ev protocol.Event) {
	n.now, n.clock = now, clock
	switch e := ev.(type) {
	case protocol.Connect:
		n.tell(ev)
	case protocol.Members:
		n.list, n.monitored = e.List, e.Monitored
		n.tell(ev)
	case protocol.Receive:
		n.receive(e.From, e.Message)
	case protocol.Leave:
		n.leave()
	}
}

// tell passes an event to the gossiper.
func (n *Voter) tell(ev protocol.Event) { n.gossiper.Handle(n.now, n.clock, ev) }

// decide passes an input to the agreement, and emits its events.
func (n *Voter) decide(in agreement.Input) {
	heard, _ := in.(agreement.Heard)
	for _, e := range n.state.Step(n.now, in) {
		// A member that a third one has introduced gets its list from that one, and needs no greeting.
		if peer := n.Peer(e.Node); e.Kind == agreement.Joined && heard.From != "" && heard.From != e.Node && peer != nil {
			peer.Vouch(0)
			peer.SetGreeted(votes(peer))
		}
		for _, e := range n.failed.Record(n.now, n.noteReturn(e)) {
			n.Emit(e)
		}
	}
}

func (n *Voter) Work(beats bool) {
	if n.Leaving() {
		n.repeatFarewell(beats)
		return
	}
	if beats {
		n.expireCalls() // first, so that the row of this heartbeat has their accusations
		n.noteBeat()
		n.askForCall()
		n.noteUncalled(true)
		n.pursueSilent()
	}
	n.expireCalls()
	n.gossip(false)
}

// gossip lets the rounds and the agreement do what is due. With skip, the present round makes no more calls.
func (n *Voter) gossip(skip bool) {
	// The calls of a node that is behind only lengthen its queue. It makes just enough rounds to show that it is alive.
	if n.gossiper.Advance(skip || n.behind() && n.clock-n.roundAt < n.timing.Fail/4) {
		n.roundAt = n.clock
	}
	if due, ok := n.state.Deadline(); ok && !due.After(n.now) {
		n.decide(agreement.Tick{})
	}
}

func (n *Voter) Due() time.Duration {
	if n.Leaving() {
		return math.MaxInt64
	}
	next := n.gossiper.Due()
	for _, c := range n.calls {
		next = min(next, n.expiresAt(c))
	}
	if due, ok := n.state.Deadline(); ok {
		next = min(next, n.clock+due.Sub(n.now))
	}
	return next
}

// noteBeat passes the node's own heartbeat to the agreement, and checks the pending calls. A late call already counts
// as unanswered, because it may take long to fail. It may also trigger a TCP probe.
func (n *Voter) noteBeat() {
	n.decide(agreement.Beat{Generation: n.own().Generation, Heartbeat: n.own().Heartbeat, Slowness: n.slowness})
	n.noteStarvation()
	n.tendEndpoints()
	var knocks []call
	for _, c := range n.sortedCalls(func(c call) bool { return c.knockFor == 0 }) {
		if !c.unreached && (n.state.Unconnected(c.To) || n.state.Mute(c.To)) {
			c.unreached = true
			n.track(c.id, c.purpose)
		}
		if n.late(c) && !n.backlogged() {
			n.decide(n.asUnanswered(c, failed))
		}
		if n.clock-c.At >= n.answerWindow(c.To) && n.state.WantsKnock(n.asUnanswered(c, failed)) {
			knocks = append(knocks, c)
		}
	}
	n.knock(knocks)
}

func (n *Voter) Ended(c protocol.Call, outcome protocol.Event) { n.callEnded(n.untrack(c, outcome)) }

func (n *Voter) callEnded(c call, o callOutcome) {
	if n.Leaving() {
		n.farewellEnded(c, o)
		return
	}
	if c.knockFor > 0 {
		n.knockEnded(c, o)
		return
	}
	if o == answered {
		if c.by.Identity == 0 { // the peer is no member of the library
			n.noteStranger(c.To)
		}
		n.noteAnswerTime(c)
		n.decide(agreement.Answered{Node: c.To})
		n.noteBacklog(c)
		if c.asksForCall {
			n.incoming.lastDueAt = n.clock
		}
	} else if o == exhausted {
		n.noteShortage(c)
	} else if o != dropped && !n.backlogged() {
		n.decide(n.asUnanswered(c, o))
	}
	n.tellOutcome(c, o)
	n.checkUnproven()
}

// Merged passes a peer's digest on to the agreement, without the entries that the merge has ignored.
func (n *Voter) Merged(from gossip.Address, m gossip.Matrix) {
	heard := agreement.Heard{
		From: from, Columns: m.Columns,
		Digest: make(gossip.Digest, 0, len(m.Digest)), Rows: make([]gossip.Row, 0, len(m.Rows)),
	}
	i := 0
	for a, e := range n.Peers { // both lists are sorted
		for i < len(m.Digest) && m.Digest[i].Address != a && m.Digest[i].Address < a {
			i++
		}
		if i == len(m.Digest) {
			break
		}
		entry, known := m.Digest[i], e.Entry()
		if entry.Address != a {
			continue
		}
		if i++; entry.NewerThan(known.Generation, known.Heartbeat) || n.Ignores(entry) {
			continue
		}
		heard.Digest = append(heard.Digest, entry)
		if i <= len(m.Rows) {
			heard.Rows = append(heard.Rows, m.Rows[i-1])
		}
	}
	n.hasAges = n.hasAges || len(heard.Rows) > 1
	n.decide(heard)
}

// active reports whether a member with this status has given a sign of life, and has not failed or left.
func active(s agreement.Status) bool { return s == agreement.Running || s == agreement.Suspicion }
