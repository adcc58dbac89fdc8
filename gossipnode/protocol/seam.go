package protocol

import (
	"iter"
	"maps"
	"time"

	"gossiprpc/internal/gossip"
)

// This file is the seam for the detectors that the original lacks, such as voting and SWIM. A reader of the port needs
// only Strategy, and the policy plain. Times of type Duration count from the node's creation.

// Strategy is the part of a node that detects failures. That of the port is a gossiper.
type Strategy interface {
	// Understands reports whether the strategy takes this kind of message. Handle gets a Tick in place of others.
	Understands(m gossip.Message) bool
	// Handle begins each step. The clock never goes back.
	Handle(now time.Time, clock time.Duration, ev Event)
	// Ended follows Handle if the event is the outcome of a pending call: [Delivered] or [Failed].
	Ended(c Call, outcome Event)
	// Work comes last, before the reports, and does whatever is due. beats says whether the node has just raised its heartbeat.
	Work(beats bool)
	// Due returns when Work must be called next.
	Due() time.Duration
	// Awaits implements [Node.Awaits] for a node that has a peer.
	Awaits() string
}

// Core is what another [Strategy] may do to its node. These operations keep the invariants of the package.
type Core struct{ *core }

// NewCore returns the state of a node that gives its own verdicts. c must be valid.
func NewCore(c Config, now, wall time.Time) Core {
	n := newCore(c, now, wall)
	n.ownVerdicts = true
	return Core{n}
}

// Node returns the node that runs s on this state. It must be called once.
func (n Core) Node(s Strategy) *Node { return newNode(n.core, s) }

// Start makes the node take part in the cluster. It returns false if the node already does so, or has stopped. A
// [Gossiper] starts by itself.
func (n Core) Start() bool {
	was := n.started
	n.started = !n.left
	return n.started && !was
}

// Started reports whether the node takes part in the cluster.
func (n Core) Started() bool { return n.started }

// Stop ends the node's part in the cluster for good, and discards its pending calls. It may still make new ones.
func (n Core) Stop() {
	n.started, n.left = false, true
	clear(n.calls)
}

// Beat raises the node's heartbeat out of turn.
func (n Core) Beat() { n.beat() }

// BeatDelay returns how much later than due the node's last regular heartbeat was.
func (n Core) BeatDelay() time.Duration { return n.beatDelay }

// Emit adds an effect to the step.
func (n Core) Emit(e Effect) { n.emit(e) }

// Send emits a [Send], and returns its ID.
func (n Core) Send(to gossip.Address, m gossip.Message) uint64 { return n.send(to, m) }

// Await returns the ID for a pending call without a message, such as a TCP probe. The strategy emits the effect.
func (n Core) Await(to gossip.Address) uint64 {
	n.lastID++
	n.calls[n.lastID] = Call{To: to, At: n.clock, round: never, bare: true}
	return n.lastID
}

// Count raises [Node.Messages].
func (n Core) Count() { n.count() }

// Calls iterates over the pending calls and their IDs, in no order.
func (n Core) Calls() iter.Seq2[uint64, Call] { return maps.All(n.calls) }

// Addresses returns the names of the node and its endpoints, sorted. The caller must not change them.
func (n Core) Addresses() []gossip.Address { return n.addresses }

// Peer returns the endpoint a, or nil. The pointer is valid until an endpoint is added or dropped.
func (n Core) Peer(a gossip.Address) *Peer { return (*Peer)(n.find(a)) }

// Peers yields the endpoints, sorted by address.
func (n Core) Peers(yield func(gossip.Address, *Peer) bool) {
	n.others()(func(a gossip.Address, e *endpoint) bool { return yield(a, (*Peer)(e)) })
}

// Add adds endpoints for unknown nodes, as far as there is room, and returns those that it has added.
func (n Core) Add(fresh gossip.Digest) gossip.Digest {
	fresh = n.limitToRoom(fresh)
	n.insert(fresh)
	return fresh
}

// Drop forgets the endpoints for which gone returns true.
func (n Core) Drop(gone func(gossip.Address) bool) {
	chosen := func(a gossip.Address, _ *endpoint) bool { return gone(a) }
	if n.gossiper != nil {
		n.gossiper.forget(chosen)
	} else {
		n.drop(chosen)
	}
}

// TooFarAhead reports whether a generation lies so far in the future that the node ignores it.
func (n Core) TooFarAhead(generation int32) bool { return n.tooFarAhead(generation) }

// Renew records the version of an endpoint, if it is newer than the known one. For a newer version of the node itself,
// the node steps over it.
func (n Core) Renew(e gossip.DigestEntry) {
	switch known := n.find(e.Address); {
	case n.tooFarAhead(e.Generation):
	case e.Address == n.self:
		n.stepOver(e)
	case known != nil && e.NewerThan(known.generation, known.heartbeat):
		n.renew(known, e)
	}
}

// Hear is for a strategy without a Gossiper, as are Add, Meet and Judge. It records the time of a peer's message,
// and warns if its version shows a wrong interval or clock.
func (n Core) Hear(from gossip.Address, generation, heartbeat int32) {
	if e := n.find(from); e != nil {
		e.heard = n.clock
	}
	n.checkPace(from, generation, heartbeat)
	n.checkClock(from, generation)
}

// Meet trusts a peer of which the node has no opinion yet.
func (n Core) Meet(p *Peer) { n.formOpinion((*endpoint)(p)) }

// Judge trusts the endpoint a, or suspects it if it is not suspected yet.
func (n Core) Judge(a gossip.Address, trusts bool, why Reason) {
	if e := n.find(a); trusts {
		n.trust(a, e, why)
	} else if !e.suspected() {
		n.suspect(a, e, why)
	}
}

// Absent returns the names on the provider's list and in more that have no endpoint, and are worth a call.
func (n Core) Absent(more []gossip.Address) []gossip.Address { return n.absent(more) }

// Spares reports whether a is a seed that has answered too recently for another call: see seed_backoff.go.
func (n Core) Spares(a gossip.Address) bool { return n.spares(a) }

// Peer is an endpoint, as another [Strategy] sees it. The fields of endpoint explain its methods.
type Peer endpoint

// Entry returns the peer's versions, without its address.
func (p *Peer) Entry() gossip.DigestEntry {
	return gossip.DigestEntry{AppVersion: p.appVersion, Generation: p.generation, Heartbeat: p.heartbeat}
}

// Vouch records that the peer was alive at the given time, so that the node keeps relaying it. No opinion changes.
func (p *Peer) Vouch(at time.Duration) { p.seenAlive, p.heard = true, max(p.heard, at) }

func (p *Peer) Heard() time.Duration { return p.heard }
func (p *Peer) SeenAlive() bool      { return p.seenAlive }
func (p *Peer) LearntOf() bool       { return p.opinion == learntOf }
func (p *Peer) Answers() bool        { return p.lastCall == answered }
func (p *Peer) Greeted() bool        { return p.greeted }
func (p *Peer) SetGreeted(to bool)   { p.greeted = to }
func (p *Peer) Withheld() bool       { return p.withheld }
func (p *Peer) SetWithheld(to bool)  { p.withheld = to }

// Avoid lets the rounds treat the peer as if their call to it had timed out, until it answers one of theirs or calls.
// Prefer undoes that.
func (p *Peer) Avoid()  { p.lastCall = failed }
func (p *Peer) Prefer() { p.lastCall = answered }

// Mark sets a flag that is for the strategy's own use. It lasts as long as the endpoint.
func (p *Peer) Mark()        { p.marked = true }
func (p *Peer) Marked() bool { return p.marked }

// Gossiper is the [Strategy] of the port, as a part of another one. The owner calls its Handle and Ended for the
// events that it should see, its Advance in each Work, and includes its Due. The other methods are for an owner that
// pauses the rounds, or judges answers differently.
type Gossiper struct{ *gossiper }

// NewGossiper returns a gossiper that follows p. Its entry tells the peers that the node gives its own verdicts.
func NewGossiper(n Core, c Config, p Policy) Gossiper {
	g := newGossiper(n.core, c)
	g.policy, n.appVersion = p, gossip.AppVersionDeciding
	return Gossiper{g}
}

// Standalone is for a cluster without a monitor and a provider, and must precede [Core.Node]. The node makes no periodic
// reports, and takes [Members] for seeds, not for a ring. Each round leaves at most maxCalls unanswered.
func (n Gossiper) Standalone(maxCalls int) {
	n.standalone, n.maxCalls = true, maxCalls
	if n.spec.Ring == ListRing {
		n.spec.Ring = KnownRing
	}
}

// Advance replaces Work, and reports whether a round has begun. With skip, the node sends nothing more in this round.
func (n Gossiper) Advance(skip bool) bool {
	if skip {
		n.round, n.attempt.open = n.roundNumber(), false
	}
	round := n.round
	n.Work(false)
	return n.round != round
}

// Tend looks for a missing peer, and optionally drops the expired ones, in place of a round.
func (n Gossiper) Tend(drop bool) {
	if n.reconnect(); drop {
		n.forgetSilent()
	}
}

// Lag returns how long peers currently take to answer, and how long a round waits for an answer.
func (n Gossiper) Lag() (lag, timeout time.Duration) { return n.lag, n.answerTimeout() }

// CorrectLag replaces the estimate: it was lag, and an answer has just taken this long.
func (n Gossiper) CorrectLag(lag, took time.Duration) { n.lag = raiseLag(lag, took) }

// Merge merges a peer's digest, but takes the message for no sign of life.
func (n Gossiper) Merge(from gossip.Address, d gossip.Digest) { n.merge(from, d) }

// CountAsHeard records a sign of life of each endpoint among names.
func (n Gossiper) CountAsHeard(names []gossip.Address) {
	for a, e := range n.findEach(names) {
		if e != nil {
			n.heardOf(a, e, n.clock)
		}
	}
}

// Regreet sends a peer the node's gossip as if they had just met. It returns false if there is no room for the peer.
func (n Gossiper) Regreet(a gossip.Address) bool {
	if !n.admit(a) {
		return false
	}
	e := n.find(a)
	// If the peer's generation is unknown, send it the node's own entry. It replies to first gossip with its own.
	if e.greeted = false; e.generation == 0 {
		n.sendOwnEntry(a)
	}
	n.greetBack(a)
	return true
}

// Policy answers the questions of a gossiper about members, and gives it its messages.
type Policy interface {
	// Ignores reports whether an incoming entry of an unknown node must not add that node.
	Ignores(e gossip.DigestEntry) bool
	// GossipFor returns the gossip message for a peer.
	GossipFor(to gossip.Address) gossip.Message
	// NewsFor is asked before each call of a round. It returns a message to send in place of the gossip, or nil.
	NewsFor(to gossip.Address) gossip.Message
	// Merged is called after a peer's digest has been merged.
	Merged(from gossip.Address, m gossip.Matrix)
	// Expired is asked once in T_fail whether to drop the endpoint a, which has been silent for this long.
	Expired(a gossip.Address, silence time.Duration) bool
	// Forgot is called after the endpoint a has been dropped.
	Forgot(a gossip.Address)
	// Absent returns addresses without an endpoint. The node calls one of them once in T_fail.
	Absent() []gossip.Address
}

// plain is the [Policy] of the port.
type plain struct{ *core }

func (plain) Ignores(gossip.DigestEntry) bool                      { return false }
func (n plain) GossipFor(gossip.Address) gossip.Message            { return gossip.Gossip{Digest: n.Digest()} }
func (plain) NewsFor(gossip.Address) gossip.Message                { return nil }
func (plain) Merged(gossip.Address, gossip.Matrix)                 {}
func (plain) Expired(_ gossip.Address, silence time.Duration) bool { return silence >= ForgetAfter }
func (plain) Forgot(gossip.Address)                                {}
func (n plain) Absent() []gossip.Address                           { return n.absent(nil) }
