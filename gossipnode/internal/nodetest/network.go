// Package nodetest drives nodes in virtual time, for the tests of package protocol and of the other strategies.
package nodetest

import (
	"container/heap"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/process"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
)

// Network runs nodes in virtual time. It simulates the agents, the provider and the wire between
// them, and contains none of the protocol's rules.
type Network struct {
	T         testing.TB
	Now       time.Time
	Spec      protocol.Spec
	Timing    protocol.Timing
	Aligned   bool
	Freshness protocol.Freshness
	Delay     time.Duration
	Nodes     map[string]*Host
	List      []gossip.Address // the provider's list
	NoList    bool             // the provider is away
	queue     eventQueue
	sequence  int
	Seed      uint64
	Random    *rand.Rand // source of loss and delay; nil: none
	Loss      float64
	Jitter    time.Duration
	Trace     func(at time.Time, node, what string)
	Check     func(h *Host, effects []protocol.Effect)

	Generations map[string]int32 // of nodes that act as originals
	Votes       process.Votes    // of the other nodes
	Monitored   bool             // see protocol.Members
}

// Host is a machine of a [Network].
type Host struct {
	Name    string
	Node    *process.Node
	Up      bool
	Life    int
	origin  time.Time          // when its clock was last set
	rate    float64            // network seconds in one second of its clock
	resumes time.Time          // it is paused until then
	Vector  gossip.FaultVector // last reported
	Reports map[string]int
	Sent    map[string]int // messages by kind
	Silent  bool           // calls to it are not refused while it is down
}

type queued struct {
	at       time.Time
	sequence int
	host     *Host
	life     int
	event    protocol.Event
	deadline bool
}

type eventQueue []queued

func (q eventQueue) Len() int { return len(q) }
func (q eventQueue) Less(i, j int) bool {
	if !q[i].at.Equal(q[j].at) {
		return q[i].at.Before(q[j].at)
	}
	return q[i].sequence < q[j].sequence
}
func (q eventQueue) Swap(i, j int) { q[i], q[j] = q[j], q[i] }
func (q *eventQueue) Push(x any)   { *q = append(*q, x.(queued)) }
func (q *eventQueue) Pop() any {
	old := *q
	last := old[len(old)-1]
	*q = old[:len(old)-1]
	return last
}

// NewNetwork returns a network without nodes. It starts at a round boundary.
func NewNetwork(t testing.TB, protocolName string, timing protocol.Timing) *Network {
	spec, ok := catalog.ByName(protocolName)
	if !ok {
		t.Fatalf("no protocol %q", protocolName)
	}
	return &Network{
		T: t, Spec: spec, Timing: timing, Aligned: true, Delay: time.Millisecond,
		Now: time.Unix(1_600_000_000-1_600_000_000%3, 0), Nodes: map[string]*Host{}, Seed: 1,
	}
}

// Address returns the address of a node.
func Address(name string) gossip.Address { return gossip.Address(name + ":5000") }

// Start starts a node. Its seed is node1, or node2 for node1 itself.
func (w *Network) Start(name string) *Host {
	h := w.Nodes[name]
	if h == nil {
		h = &Host{Name: name, Reports: map[string]int{}, Sent: map[string]int{}}
		w.Nodes[name] = h
	}
	seed := "node1"
	if name == seed {
		seed = "node2"
	}
	self := Address(name)
	if !slices.Contains(w.List, self) {
		w.List = append(w.List, self)
	}
	generation, ok := w.Generations[name]
	if !ok {
		generation = int32(w.Now.Unix())
	}
	votes := w.Votes
	if ok {
		votes = process.NoVotes
	}
	node, err := process.NewNode(catalog.Config{
		Self: self, Seed: Address(seed), Parameters: w.Parameters().Parameters,
		Generation: generation, Random: rand.New(rand.NewPCG(w.Seed, uint64(len(w.Nodes)))),
	}, votes, w.Now, w.Now)
	if err != nil {
		w.T.Fatal(err)
	}
	h.Node, h.Up, h.Silent, h.Vector, h.origin, h.rate = node, true, false, nil, w.Now, 1
	h.Life++
	w.Step(h, protocol.Connect{})
	return h
}

func (w *Network) Cluster(n int) {
	for i := range n {
		w.Start(fmt.Sprintf("node%d", i+1))
	}
}

func (w *Network) Kill(name string) {
	w.Nodes[name].Up = false
	w.Nodes[name].Life++
}

// Silence kills a node and its host, so that calls to it time out and are not refused.
func (w *Network) Silence(name string) {
	w.Kill(name)
	w.Nodes[name].Silent = true
}

// Pause keeps a node from doing anything for d. Its events wait.
func (w *Network) Pause(name string, d time.Duration) { w.Nodes[name].resumes = w.Now.Add(d) }

// Slow changes the rate of a node's clock from now on.
func (w *Network) Slow(name string, rate float64) {
	h := w.Nodes[name]
	h.origin, h.rate = w.Now, rate
}

func (h *Host) clock(t time.Time) time.Time {
	return h.origin.Add(time.Duration(float64(t.Sub(h.origin)) / h.rate))
}

// deadline returns when the node's next tick is due on the network's clock. It is rounded up,
// because an early tick does nothing.
func (h *Host) deadline() time.Time {
	d := h.Node.Deadline()
	if h.rate == 1 {
		return d
	}
	return h.origin.Add(time.Duration(float64(d.Sub(h.origin))*h.rate) + time.Microsecond)
}

func (w *Network) Push(at time.Time, h *Host, ev protocol.Event) {
	w.sequence++
	heap.Push(&w.queue, queued{at: at, sequence: w.sequence, host: h, life: h.Life, event: ev})
}

func (w *Network) Step(h *Host, ev protocol.Event) {
	effects := h.Node.Step(h.clock(w.Now), ev)
	if due := h.Node.Deadline(); !due.After(h.clock(w.Now)) {
		w.T.Fatalf("after %T at %v the next tick of %s is due at %v", ev, h.clock(w.Now), h.Name, due)
	}
	if w.Check != nil {
		w.Check(h, effects)
	}
	for _, effect := range effects {
		w.apply(h, effect)
	}
	w.sequence++
	heap.Push(&w.queue, queued{at: h.deadline(), sequence: w.sequence, host: h, life: h.Life, event: protocol.Tick{}, deadline: true})
}

func (w *Network) apply(h *Host, effect protocol.Effect) {
	switch e := effect.(type) {
	case protocol.Send:
		h.Sent[e.Message.Kind()]++
		w.say(h, "%s -> %s%s", e.Message.Kind(), e.To.Name(), wantedBy(e.Message))
		w.deliver(h, e)
	case protocol.FetchMembers:
		if !w.NoList {
			w.Push(w.Now.Add(w.Delay), h, protocol.Members{List: slices.Clone(w.List), Monitored: w.Monitored})
		}
	case protocol.Rejoin:
		w.say(h, "rejoin")
		if !w.NoList && !slices.Contains(w.List, h.Node.Self()) {
			w.List = append(w.List, h.Node.Self())
		}
	case protocol.ReportVector:
		h.Vector = e.Vector
		h.Reports["vector"]++
	case protocol.ReportStates:
		h.Reports["states"]++
	case protocol.ReportHeartbeat:
		h.Reports["heartbeat"]++
	case protocol.OpinionChanged:
		verb := "trusts"
		if e.Suspected {
			verb = "suspects"
		}
		w.say(h, "%s %s: %s", verb, e.Peer.Name(), e.Reason)
	case protocol.SteppedOver:
		w.say(h, "steps over generation %+d heartbeat %d", e.Generation-int32(w.Now.Unix()), e.Heartbeat)
	case protocol.PaceMismatch:
		w.say(h, "%s beats every %v", e.Peer.Name(), e.Observed)
	}
}

func wantedBy(m gossip.Message) string {
	ack, ok := m.(gossip.Ack)
	if !ok || len(ack.Wanted) == 0 {
		return ""
	}
	names := make([]string, len(ack.Wanted))
	for i, a := range ack.Wanted {
		names[i] = a.Name()
	}
	return " wants " + strings.Join(names, ",")
}

// deliver sends a message. It takes one delay, and its answer another. A node that is down refuses
// after the same time.
func (w *Network) deliver(from *Host, e protocol.Send) {
	there := w.Now.Add(w.Delay)
	if w.Random != nil {
		if w.Random.Float64() < w.Loss {
			w.Push(w.Now.Add(w.Timing.Gossip), from, protocol.Failed{ID: e.ID})
			return
		}
		there = there.Add(time.Duration(w.Random.Float64() * float64(w.Jitter)))
	}
	to := w.Nodes[e.To.Name()]
	if to != nil && to.Silent {
		w.Push(w.Now.Add(w.Timing.Gossip), from, protocol.Failed{ID: e.ID})
		return
	}
	if to == nil || !to.Up {
		w.Push(there.Add(w.Delay), from, protocol.Failed{ID: e.ID})
		return
	}
	w.Push(there, to, protocol.Receive{From: from.Node.Self(), Message: e.Message})
	w.Push(there.Add(w.Delay), from, protocol.Delivered{ID: e.ID})
}

func (w *Network) say(h *Host, format string, args ...any) {
	if w.Trace != nil {
		w.Trace(w.Now, h.Name, fmt.Sprintf(format, args...))
	}
}

// Run lets d pass.
func (w *Network) Run(d time.Duration) {
	end := w.Now.Add(d)
	for len(w.queue) > 0 && !w.queue[0].at.After(end) {
		next := heap.Pop(&w.queue).(queued)
		if !next.host.Up || next.life != next.host.Life {
			continue
		}
		if next.deadline && next.host.deadline().After(next.at) {
			continue // an event in between has moved it
		}
		if next.at.Before(next.host.resumes) {
			next.at = next.host.resumes
			heap.Push(&w.queue, next)
			continue
		}
		w.Now = next.at
		w.Step(next.host, next.event)
	}
	w.Now = end
}

// UntilRound lets time pass until just before the next round whose number modulo period is at.
func (w *Network) UntilRound(at, period int64) {
	gossipInterval := w.Timing.Gossip
	next := w.Now.Truncate(gossipInterval).Add(gossipInterval)
	for ; (next.UnixNano()/int64(gossipInterval))%period != at; next = next.Add(gossipInterval) {
	}
	w.Run(next.Sub(w.Now) - time.Nanosecond)
}

// Suspects returns the names of the nodes that a node suspects.
func (w *Network) Suspects(name string) []string {
	var names []string
	for _, s := range w.Nodes[name].Node.FaultVector() {
		if s.Suspected {
			names = append(names, s.Address.Name())
		}
	}
	return names
}

// HeartbeatOf returns the heartbeat of other that node knows.
func (w *Network) HeartbeatOf(node, other string) int32 {
	e, _ := w.Nodes[node].Node.Digest().Get(Address(other))
	return e.Heartbeat
}

func (w *Network) Names() []string {
	names := make([]string, 0, len(w.Nodes))
	for name := range w.Nodes {
		names = append(names, name)
	}
	slices.Sort(names)
	return names
}

func (w *Network) Parameters() catalog.Parameters {
	return catalog.Parameters{Protocol: w.Spec, Timing: w.Timing, Aligned: w.Aligned, Freshness: w.Freshness}
}

// Settled reports whether all running nodes are settled.
func (w *Network) Settled() bool {
	for _, h := range w.Nodes {
		if h.Up && !h.Node.Settled() {
			return false
		}
	}
	return true
}

// RunUntilSettled runs the network until all nodes are settled. It fails after an hour.
func (w *Network) RunUntilSettled() {
	w.T.Helper()
	for end := w.Now.Add(time.Hour); !w.Settled(); w.Run(time.Second) {
		if w.Now.After(end) {
			w.T.Fatalf("%s, %d nodes: not settled within an hour", w.Spec.Name, len(w.Nodes))
		}
	}
}
