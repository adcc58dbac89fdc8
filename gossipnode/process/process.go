// Package process implements a whole node as a pure state machine. Besides running the gossip
// protocol (gossipnode/protocol), a node joins the provider, reports to the monitor, fetches member
// lists, limits its own calls and understands console commands.
//
// The machine takes the events of internal/machine and returns effects. internal/host carries them
// out for a real process, and harness/sim in virtual time. internal/recording replays recorded
// processes. Two processes with equal settings and equal events have equal effects, byte for byte.
//
// A reader of the port can skip refusals.go and voter_calls.go, and node.go beyond NewNode.
package process

import (
	"cmp"
	"hash/fnv"
	"math/rand/v2"
	"strconv"
	"time"

	"gossiprpc/gossipnode/detector"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
)

// Config holds the settings of a node. It can be stored as JSON.
type Config struct {
	Self gossip.Address `json:"self"`
	// Seed is the node that gets the first SYN. It may be empty.
	Seed gossip.Address `json:"seed,omitempty"`
	// Monitor is the monitor's address. It may be empty only if Protocol is set.
	Monitor  gossip.Address `json:"monitor"`
	Provider gossip.Address `json:"provider"`
	// ClusterID is sent in each SYN. Zero means the Python original's value.
	ClusterID int32              `json:"cluster_id,omitempty"`
	Timing    protocol.Timing    `json:"timing"`
	Aligned   bool               `json:"aligned"`
	Freshness protocol.Freshness `json:"freshness"`
	Detector  detector.Settings  `json:"detector,omitzero"`
	// Agree makes the node vote with its peers on which nodes have failed. Protocols that give their own verdicts,
	// such as SWIM, do not use it.
	Agree bool `json:"agree,omitempty"`
	// Quiet makes the node pause its gossip while nothing changes. It requires Protocol, and an empty Monitor.
	Quiet bool `json:"quiet,omitempty"`
	// Quorum is [catalog.Voting.Quorum].
	Quorum int `json:"quorum,omitempty"`
	// Stall, Outage and Recover are the timeouts of the same names in [catalog.Config].
	Stall   time.Duration `json:"stall,omitempty"`
	Outage  time.Duration `json:"outage,omitempty"`
	Recover time.Duration `json:"recover,omitempty"`
	// Protocol is the name of the protocol. If it is set, the node needs no provider.
	Protocol string `json:"protocol,omitempty"`
	// Seeds lists further nodes to join through. Without a provider, they replace the provider's list.
	Seeds []gossip.Address `json:"seeds,omitempty"`
	// Connect makes the node start to gossip at once, instead of waiting for the console command connect.
	Connect bool `json:"connect"`
	// Console makes the node show the Python original's console prompt.
	Console bool `json:"console"`
	// Talk makes the node print what happens, for people at the terminal.
	Talk bool `json:"talk"`
	// WarnIgnored makes the node log a warning if a seed answers, but does not call back. Flight records have it under
	// an older name.
	WarnIgnored bool `json:"seed_news,omitempty"`
	// Random seeds the random choice of targets and of retry delays.
	Random uint64 `json:"random"`
	// RunSeed is the random seed of the whole run, if that differs from Random. Error messages quote it, so that the
	// run can be repeated.
	RunSeed uint64 `json:"run_seed,omitempty"`
	// Set holds the protocol's parameters, each as NAME=VALUE. The provider names only the protocol, not its
	// parameters.
	Set []string `json:"set,omitempty"`
	// Process identifies this process among those of all machines. If it is empty, the node does
	// not report its settings to the monitor.
	Process string `json:"process,omitempty"`

	// Known holds the nodes that the node knows from the start. It is for simulations of clusters
	// that have already joined.
	Known *protocol.Acquaintance `json:"known,omitempty"`
}

// Validate returns an error for the first invalid setting.
func (c Config) Validate() error {
	if err := checkAddresses(addressSetting{"own address", c.Self}); err != nil {
		return err
	}
	if err := c.validateServers(); err != nil {
		return err
	}
	if c.Seed != "" {
		if err := checkAddresses(addressSetting{"seed address", c.Seed}); err != nil {
			return err
		}
	}
	if err := c.Detector.Validate(); err != nil {
		return err
	}
	return cmp.Or(c.Timing.Validate(), c.validateWaits())
}

// Machine is one node from the start of its process to its end. It must not be
// shared between goroutines.
type Machine struct {
	config Config
	votes  Votes
	// now is the time of the event that is being handled.
	now, startedAt time.Time
	// ahead is the offset of the wall clock from now. See machine.WallClock.
	ahead  time.Duration
	lastID uint64
	// jitter randomises the retry delays.
	jitter  *rand.Rand
	effects []machine.Effect

	node *Node // nil until the provider has admitted the node
	// connect is set if the rounds are to start as soon as the provider has admitted the node.
	connect bool
	// beatAt is when to send the next heartbeat while the node waits for the provider. It is zero at other times.
	beatAt time.Time
	// peerCalls is the number of pending calls to peers.
	peerCalls int
	// bytesSent counts the bodies of the calls to peers, without headers.
	bytesSent int64
	// answered is set once any peer has answered a call.
	answered bool
	// pending holds the events that feed passes to the protocol after the current one.
	pending []protocol.Event
	lines   peerLogCounter
	leaving bool
	// leaveCalls holds the IDs of the calls that must end before a leaving node exits. It is nil until the node
	// leaves.
	leaveCalls map[uint64]bool
	// beforeLeave holds the calls that were pending when the node began to leave. leaveHeard is set once a peer has
	// answered a later call.
	beforeLeave map[uint64]peerCall
	leaveHeard  bool

	// answering holds the protocol's IDs of the pending calls that carry an ACK or ACK2.
	answering map[uint64]bool
	// peers maps the protocol's ID of each pending call to its description.
	peers map[uint64]peerCall
	// memberSeeds holds the seeds that are a member's own name. They stay here after that member has left.
	memberSeeds map[gossip.Address]bool
	// unreached holds the peers that logFailure has already warned about.
	unreached map[gossip.Address]clarity
	// warnsAt is T_fail after the protocol's start. Before that time, logFailure warns about no peer.
	warnsAt time.Time

	library   libraryState
	callBacks callBackTracker
	provider  provider
	reports   outbox
	printed   terminalState
	observe   []Observer
}

// Observer is called after each step of the protocol. Simulations use it to measure and check. It
// must not change anything.
type Observer func(now time.Time, ev protocol.Event, effects []protocol.Effect)

// New returns a node whose process has not started.
func New(c Config) (*Machine, error) {
	c = c.Resolved()
	if err := c.Validate(); err != nil {
		return nil, err
	}
	return &Machine{
		config: c, votes: c.votes(), connect: c.Connect, memberSeeds: map[gossip.Address]bool{},
		answering: map[uint64]bool{}, peers: map[uint64]peerCall{}, unreached: map[gossip.Address]clarity{},
		jitter:   rand.New(rand.NewPCG(^c.Random, nameHash(c.Self))),
		provider: provider{waits: machine.Waits{First: c.Timing.Heartbeat}},
		reports:  outbox{waits: machine.Waits{First: c.Timing.Heartbeat, Limit: monitorTimeout(c.Timing)}},
	}, nil
}

// Observe adds an observer.
func (p *Machine) Observe(o Observer) { p.observe = append(p.observe, o) }

// Node returns the protocol's state, or nil if the provider has not admitted the node yet. The
// caller must not step it.
func (p *Machine) Node() *Node { return p.node }

// Awaits returns what the node still needs to finish joining, or "" if it has finished.
func (p *Machine) Awaits() string {
	if p.node == nil {
		return "it has not joined the provider yet"
	}
	return p.node.Awaits()
}

// Step implements [machine.Machine].
func (p *Machine) Step(now time.Time, ev machine.Event) []machine.Effect {
	if clock, ok := ev.(machine.WallClock); ok {
		p.ahead = clock.Ahead
		return nil
	}
	p.now = now
	switch ev := ev.(type) {
	case machine.Start:
		p.start()
	case machine.Line:
		p.typed(ev.Text)
	case machine.Called:
		p.called(ev.Request)
	case machine.Ended:
		p.ended(ev)
	case machine.Written:
		p.written(ev)
	case machine.Tick:
	}
	p.timers()
	p.sayKnown()
	p.warnIfIgnored()
	effects := p.effects
	p.effects = nil
	return effects
}

// wall returns what the wall clock shows.
func (p *Machine) wall() time.Time { return p.now.Add(p.ahead) }

// Deadline implements [machine.Machine].
func (p *Machine) Deadline() (time.Time, bool) {
	var next time.Time
	for _, at := range []time.Time{p.provider.retryAt, p.reports.retryAt, p.reports.extraBeatAt, p.beatAt} {
		if !at.IsZero() && (next.IsZero() || at.Before(next)) {
			next = at
		}
	}
	if p.node != nil {
		if at := p.node.Deadline(); next.IsZero() || at.Before(next) {
			next = at
		}
	}
	return next, !next.IsZero()
}

// start registers the node with the monitor. Like a Python node, it calls the provider and its peers only after that
// call has ended or timed out.
//
// Otherwise a peer might report a restarted node as alive before the monitor knows of the restart. The monitor would
// conclude that the node had never died, and count its correct verdict as a false failure.
func (p *Machine) start() {
	p.startedAt = p.now
	p.prompt()
	if p.config.Monitor == "" {
		p.join()
		return
	}
	p.flush()
	p.beatAt = p.now.Add(p.config.Timing.Heartbeat)
}

// beat sends the monitor a heartbeat while the node waits for the provider, which may be down for a long time. After
// joining, the protocol sends the heartbeats.
func (p *Machine) beat() {
	p.beatAt = p.now.Add(p.config.Timing.Heartbeat)
	if p.provider.asked { // otherwise the first registration is under way
		p.heartbeat()
	}
	p.flush()
}

func (p *Machine) timers() {
	if due(p.beatAt, p.now) {
		p.beat()
	}
	if due(p.provider.retryAt, p.now) {
		p.provider.retryAt = time.Time{}
		p.join()
	}
	if p.node != nil && due(p.node.Deadline(), p.now) {
		p.feed(protocol.Tick{})
	}
	p.sendExtraBeat()
	if due(p.reports.retryAt, p.now) {
		p.reports.retryAt = time.Time{}
		p.flush()
	}
}

// due reports whether the time at has come. The zero time is never due.
func due(at, now time.Time) bool { return !at.IsZero() && !now.Before(at) }

// callKind says what a call is for. It is stored in the low bits of the call's ID, so that ended
// can handle the outcome.
type callKind uint64

const (
	toPeer callKind = iota
	toMonitor
	toJoin
	toRejoin
	toList
	toMonitorExtra // a heartbeat outside the flush
	toKnock
	kindBits = 3
)

func (p *Machine) ended(e machine.Ended) {
	p.bytesSent = max(p.bytesSent, e.Sent)
	switch kind := callKind(e.ID & (1<<kindBits - 1)); kind {
	case toPeer:
		p.delivered(e)
	case toKnock:
		p.knocked(e)
	case toMonitor:
		p.reported(p.identify(kind, e))
	case toMonitorExtra:
		p.reports.extraBeats-- // no retry: the next heartbeat replaces a lost one
	default:
		p.provided(kind, p.identify(kind, e))
	}
}

// monitorTimeout returns the timeout of a call to the monitor, which is also the longest retry delay. It is well
// below T_fail, so that a single lost answer does not make the node look silent.
func monitorTimeout(t protocol.Timing) time.Duration { return max(t.Fail/3, 500*time.Millisecond) }

// call starts a call to the monitor or the provider. Calls to the provider get at least 5 s, because a Python
// provider may take seconds to answer.
func (p *Machine) call(kind callKind, to gossip.Address, r machine.Request) {
	timeout := max(p.config.Timing.Fail, 5*time.Second)
	if kind == toMonitor || kind == toMonitorExtra {
		timeout = monitorTimeout(p.config.Timing)
	}
	p.lastID++
	p.emit(machine.Call{ID: p.lastID<<kindBits | uint64(kind), To: to, Request: r, Timeout: timeout})
}

func (p *Machine) emit(e machine.Effect) { p.effects = append(p.effects, e) }

func (p *Machine) log(level machine.Level, text string, fields ...machine.Field) {
	p.emit(machine.Log{Level: level, Text: text, Fields: fields})
}

func field[T ~string](key string, value T) machine.Field {
	return machine.Field{Key: key, Value: string(value)}
}

func number[T ~int | ~int32](key string, value T) machine.Field {
	return machine.Field{Key: key, Value: strconv.FormatInt(int64(value), 10)}
}

// nameHash returns a hash of a node's name, so that nodes with the same seed draw different
// numbers.
func nameHash(a gossip.Address) uint64 {
	h := fnv.New64a()
	h.Write([]byte(a))
	return h.Sum64()
}
