// Package process implements a whole node as a pure state machine. Besides running the gossip
// protocol (gossipnode/protocol), a node joins the provider, reports to the monitor, fetches member
// lists, limits its own calls and understands console commands.
//
// The machine takes the events of internal/machine and returns effects. internal/host carries them
// out for a real process, and harness/sim in virtual time. internal/recording replays recorded
// processes. Two processes with equal settings and equal events have equal effects, byte for byte.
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
	Self      gossip.Address     `json:"self"`
	Seed      gossip.Address     `json:"seed,omitempty"` // the node to shake hands with; empty: none
	Monitor   gossip.Address     `json:"monitor"`        // empty: none; only with Protocol
	Provider  gossip.Address     `json:"provider"`
	ClusterID int32              `json:"cluster_id,omitempty"` // for its SYNs; 0: the original's
	Timing    protocol.Timing    `json:"timing"`
	Aligned   bool               `json:"aligned"`
	Freshness protocol.Freshness `json:"freshness"`
	Detector  detector.Settings  `json:"detector,omitzero"`
	Agree     bool               `json:"agree,omitempty"`    // decide with the other nodes who has failed; see protocol.Spec.Decides
	Quiet     bool               `json:"quiet,omitempty"`    // see protocol.Config; only with Protocol and without Monitor
	Stall     time.Duration      `json:"stall,omitempty"`    // see protocol.Config
	Outage    time.Duration      `json:"outage,omitempty"`   // see protocol.Config
	Recover   time.Duration      `json:"recover,omitempty"`  // see protocol.Config
	Protocol  string             `json:"protocol,omitempty"` // its name; with it the node needs no provider
	Seeds     []gossip.Address   `json:"seeds,omitempty"`    // more nodes to join through, in place of the provider's list
	Connect   bool               `json:"connect"`            // gossip without waiting for connect at the console
	Console   bool               `json:"console"`            // show the original's console
	Talk      bool               `json:"talk"`               // print what happens, for people at the terminal
	// SeedNews makes a node that talks say that it has joined once it knows a peer, and say if its
	// seed cannot be reached. Older records lack it: their nodes said it when the provider answered.
	SeedNews bool   `json:"seed_news,omitempty"`
	Random   uint64 `json:"random"` // seed for target draws and retry delays
	// RunSeed is the seed of the whole run, if it is not Random. Errors name it.
	RunSeed uint64 `json:"run_seed,omitempty"`
	// Set has the protocol's parameters, each as NAME=VALUE. A provider tells only the protocol.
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
	if err := checkAddresses(setting{"own address", c.Self}); err != nil {
		return err
	}
	if err := c.validateServers(); err != nil {
		return err
	}
	if c.Seed != "" {
		if err := checkAddresses(setting{"seed address", c.Seed}); err != nil {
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
	config  Config
	now     time.Time     // of the event being handled
	ahead   time.Duration // offset of the wall clock: see machine.WallClock
	lastID  uint64
	jitter  *rand.Rand // for retry delays
	effects []machine.Effect

	node       *protocol.Node   // nil until the provider has admitted the node
	connect    bool             // start the rounds as soon as node is set
	beatAt     time.Time        // next heartbeat to the monitor while node is nil; zero: not due
	peerCalls  int              // calls to peers under way
	bytesSent  int64            // bytes sent to peers so far
	answered   bool             // a peer has answered a call
	pending    []protocol.Event // for the protocol, after the current one
	lines      peerLines
	leaving    bool
	leaveCalls map[uint64]bool // calls to await before the node leaves; nil: it stays

	answering map[uint64]bool           // calls under way that answer a handshake, by the protocol's ID
	peers     map[uint64]gossip.Address // targets of the calls under way
	unreached map[gossip.Address]bool   // peers with a warning in the log: see logFailure
	warnsAt   time.Time                 // no such warning is logged before

	callBacks callBacks
	provider  provider
	reports   outbox
	said      said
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
		config: c, connect: c.Connect,
		answering: map[uint64]bool{}, peers: map[uint64]gossip.Address{}, unreached: map[gossip.Address]bool{},
		jitter:   rand.New(rand.NewPCG(^c.Random, nameHash(c.Self))),
		provider: provider{waits: machine.Waits{First: c.Timing.Heartbeat}},
		reports:  outbox{waits: machine.Waits{First: c.Timing.Heartbeat, Limit: monitorTimeout(c.Timing)}},
	}, nil
}

// Observe adds an observer.
func (p *Machine) Observe(o Observer) { p.observe = append(p.observe, o) }

// Node returns the protocol's state, or nil if the provider has not admitted the node yet. The
// caller must not step it.
func (p *Machine) Node() *protocol.Node { return p.node }

// Awaits returns why the node is not settled, or "" if it is.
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

// start registers the node at the monitor. The node calls the provider and its peers only after
// that call has ended, as the original does. Otherwise a peer might hear from a restarted node and
// tell the monitor before the node does. The monitor would then conclude that the node had never
// died, and count the correct verdict as a mistake.
func (p *Machine) start() {
	p.prompt()
	if p.config.Monitor == "" {
		p.join()
		return
	}
	p.flush()
	p.beatAt = p.now.Add(p.config.Timing.Heartbeat)
}

// beat tells the monitor that the process is alive while it waits for the provider, which may be
// away for long. After joining, the protocol sends the heartbeats.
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
	toMonitorExtra // a heartbeat beside the flush: see heartbeat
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
		p.reports.extraBeats-- // the next heartbeat makes up for a lost one
	default:
		p.provided(kind, p.identify(kind, e))
	}
}

// monitorTimeout returns the timeout of a call to the monitor, which is also the longest retry delay.
// A single lost answer must not hold up the node's reports for T_fail.
func monitorTimeout(t protocol.Timing) time.Duration { return max(t.Fail/3, 500*time.Millisecond) }

// call starts a call to the monitor or the provider. An original provider may take seconds to
// answer.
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
