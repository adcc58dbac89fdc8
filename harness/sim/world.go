package sim

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
)

// Config holds the initial settings of a world. Start from [DefaultConfig].
type Config struct {
	catalog.Parameters
	Nodes   int
	Seed    uint64
	Peers   Network // between nodes
	Servers Network // between nodes, monitor and provider

	// Spread is the time over which the nodes start, in the order of their numbers. The
	// intervals are even except for a random part. If rounds are not aligned, they get
	// their phases from these start times.
	Spread time.Duration
	// Joined starts nodes that know each other and have already shaken hands. A large
	// cluster can then be measured without its joining phase. All nodes are up at once
	// and begin to gossip over Spread.
	Joined bool
	// Lean reduces each state map for the monitor to the sender's own state. This saves
	// the monitor 80 bytes for each pair of nodes, but it can then no longer tell when
	// all views are identical. With Joined, the nodes start over one second, so that they
	// do not all hold the states of all nodes at once.
	Lean bool
	// Judges says who decides that a node has failed. Without a monitor, nodes join through the first four.
	Judges harness.Judges
	// Epoch is the wall time at the beginning. If it is zero, the seed decides, so that
	// runs begin in different rounds of the protocols' cycles.
	Epoch time.Time
	// Machine returns the computer of a node before the node starts. If Machine is nil,
	// all clocks are right and no node is slow.
	Machine func(node int) Machine
	// Labels describe the run in the monitor's results.
	Labels map[string]string
	// Price returns the bytes that a call of a node adds to the cluster's cost. If Price is nil,
	// these are the bodies of the messages to its peers.
	Price func(machine.Request) int
	// Wrap wraps each machine, for example in a flight recorder. Optional.
	Wrap func(Life, machine.Machine) machine.Machine

	// talk makes the monitor print each verdict, as the real program does.
	talk bool
}

// Machine is the computer that a node runs on.
type Machine struct {
	Offset time.Duration // error of its wall clock
	PPM    int64         // drift of its clocks in parts per million, -100000 to 100000
	Work   time.Duration // time that each event takes; makes a slow node
	Names  time.Duration // time of the name lookup before each new connection

	Seed gossip.Address // first peer of the node; if empty, node1, or node2 for node1 itself
}

// DefaultConfig returns a cluster of 8 nodes with the original's timing on a quiet network.
func DefaultConfig(s protocol.Spec) Config {
	n := Network{Delay: DefaultDelay()}
	p := catalog.DefaultParameters(s)
	return Config{Parameters: p, Nodes: 8, Seed: 1, Peers: n, Servers: n, Spread: p.Timing.Gossip}
}

// Alone reports whether the world has no monitor and no provider.
func (c Config) Alone() bool { return c.Judges == harness.NodesAlone }

// Agree reports whether the nodes run with --agree.
func (c Config) Agree() bool { return c.Judges.Agree(c.Protocol) }

// NodesVote reports whether the nodes vote on failures, as those with --agree and the library's members do.
func (c Config) NodesVote() bool { return c.Votes(c.Agree()) }

// Validate returns an error for the first invalid field.
func (c Config) Validate() error {
	switch {
	case c.Nodes < 1:
		return fmt.Errorf("nodes %d: want 1 or more", c.Nodes)
	case catalog.StyleOf(c.Protocol) == catalog.Library && !c.Alone():
		return errors.New("protocol library: its members have no monitor, want NodesAlone")
	case c.Spread < 0:
		return fmt.Errorf("spread %v: want 0 or more", c.Spread)
	}
	for _, n := range []Network{c.Peers, c.Servers} {
		if n.Loss < 0 || n.Loss > 1 || n.Duplicate < 0 || n.Duplicate > 1 || n.Reorder < 0 || n.Reorder > 1 || n.Late < 0 {
			return fmt.Errorf("network %+v: want shares from 0 to 1 and no negative time", n)
		}
		if err := n.Delay.validate(); err != nil {
			return err
		}
	}
	return cmp.Or(c.CheckAgree(c.Agree()), c.Parameters.Validate(), catalog.Listed(c.Protocol))
}

// World is a cluster in virtual time. It belongs to one goroutine. Processes are
// named "monitor", "provider", "node1", "node2" and so on; an unknown name panics.
type World struct {
	config  Config
	epoch   int64
	now     int64
	queue   queue
	random  *rand.Rand // for the network
	draws   *rand.Rand // for everything else, such as start times and races
	peers   Network
	servers Network
	broken  map[link]Breakage
	far     map[link]int64   // additional delay of each link
	drops   map[link]float64 // share that each link loses; 1 if it is cut
	// handshakes gives each new connection the extra round trip of TLS. Only tests set it.
	handshakes bool

	hosts     []*host // monitor, provider, node1 ...
	named     map[string]*host
	addressed map[gossip.Address]*host
	monitor   *host
	provider  *host
	hooks     []Hooks
	known     *initialKnowledge // set if the world begins joined
	events    uint64
	cost      harness.Cost
	err       error

	// peerTimeout and monitorTimeout are the timeouts of the last calls to a node and to the monitor.
	peerTimeout, monitorTimeout time.Duration
}

// leanStart is the time over which the nodes of a lean, joined world start. Until the
// monitor has registered a node, that node holds the states of all others for its report.
const leanStart = time.Second

// New creates a world at virtual time 0. Its nodes start as time passes.
func New(c Config) (*World, error) {
	if err := c.Validate(); err != nil {
		return nil, fmt.Errorf("simulation: %w", err)
	}
	w := &World{
		config: c, random: rand.New(rand.NewPCG(c.Seed, 1)), draws: rand.New(rand.NewPCG(c.Seed, 2)),
		peers: c.Peers, servers: c.Servers, drops: map[link]float64{}, far: map[link]int64{},
		broken: map[link]Breakage{}, named: map[string]*host{}, addressed: map[gossip.Address]*host{},
	}
	w.epoch = c.Epoch.UnixNano()
	if c.Epoch.IsZero() {
		w.epoch = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC).Add(w.draws.N(24 * time.Hour)).UnixNano()
	}
	w.monitor = w.add(harness.Monitor, aMonitor, monitorAddress, Machine{})
	w.provider = w.add(harness.Provider, aProvider, providerAddress, Machine{})
	for i := range c.Nodes {
		h := w.addNode(i + 1)
		share := (float64(i) + w.draws.Float64()) / float64(c.Nodes)
		h.begins = int64(share * float64(c.Spread))
		if c.Joined && catalog.StyleOf(c.Protocol) == catalog.SWIM {
			h.begins %= int64(c.Timing.Heartbeat) // the same phase, but soon enough to answer the first pings
		}
		at := h.begins
		switch {
		case c.Joined && c.Lean:
			at = int64(share * float64(leanStart))
			h.begins += int64(leanStart)
		case c.Joined:
			at = 0 // up before any node gossips to it
		}
		w.queue.push(event{at: at, kind: actionDue, do: func() { w.start(h) }})
	}
	if !c.Alone() {
		w.start(w.monitor)
		w.start(w.provider)
	}
	if c.Joined {
		w.acquaint()
	}
	return w, nil
}

func (w *World) add(name string, kind hostKind, a gossip.Address, m Machine) *host {
	h := &host{
		id: len(w.hosts), name: name, kind: kind, address: a, work: int64(m.Work),
		clock: clock{epoch: w.epoch + int64(m.Offset), ppm: m.PPM},
		files: map[string][]byte{},
	}
	w.hosts = append(w.hosts, h)
	w.named[name] = h
	w.addressed[a] = h
	return h
}

func (w *World) addNode(number int) *host {
	m := Machine{}
	if w.config.Machine != nil {
		m = w.config.Machine(number)
	}
	name := fmt.Sprintf("node%d", number)
	h := w.add(name, aNode, gossip.Address(fmt.Sprintf("%s:%d", name, gossip.DefaultPort)), m)
	seed := "node1"
	if number == 1 {
		seed = "node2"
	}
	h.seed = cmp.Or(m.Seed, gossip.Address(fmt.Sprintf("%s:%d", seed, gossip.DefaultPort)))
	h.names = m.Names
	return h
}

func (w *World) host(name string) *host {
	h := w.named[name]
	if h == nil {
		panic(fmt.Sprintf("simulation: no process %q", name))
	}
	return h
}

// Elapsed returns the virtual time since the beginning.
func (w *World) Elapsed() time.Duration { return time.Duration(w.now) }

// Now returns the true time, as a correct wall clock shows it.
func (w *World) Now() time.Time { return clock{epoch: w.epoch}.read(w.now) }

// Events returns the number of events handled so far. Unlike running time, this measure
// of cost does not depend on the computer.
func (w *World) Events() uint64 { return w.events }

// Err returns the error with which the first node has ended by itself, such as the panic of its detector.
func (w *World) Err() error { return w.err }

// Config returns the initial settings of the world.
func (w *World) Config() Config { return w.config }

// At schedules do for virtual time t, or for now if t has passed.
func (w *World) At(t time.Duration, do func()) {
	w.queue.push(event{at: max(int64(t), w.now), kind: actionDue, do: do})
}

// Run lets virtual time d pass.
func (w *World) Run(d time.Duration) { w.RunUntil(func() bool { return false }, d) }

// RunUntil lets time pass until done returns true after an event, but at most d. It
// reports whether done returned true.
func (w *World) RunUntil(done func() bool, d time.Duration) bool {
	end := w.now + int64(d)
	for len(w.queue.heap) > 0 && w.queue.heap[0].at <= end {
		e := w.queue.pop()
		w.now = e.at
		w.handle(e)
		if done() {
			return true
		}
	}
	w.now = end
	return false
}

func (w *World) handle(e event) {
	w.events++
	switch e.kind {
	case tickDue:
		w.tick(e)
	case callComes:
		w.comes(e.call)
	case callEnds:
		w.ends(e)
	case workDone:
		if e.life == e.host.life {
			w.drain(e.host)
		}
	case actionDue:
		e.do()
	}
	for i := range w.hooks {
		if w.hooks[i].After != nil {
			w.hooks[i].After()
		}
	}
}
