package sim

import (
	"fmt"
	"slices"
	"time"

	"gossiprpc/harness"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
)

// Network describes how messages travel between two processes. A call takes two messages,
// one in each direction. If no connection is open, setting one up takes two more. Those take time, but
// chance never loses them. So each request has the same chance to arrive, whatever became of earlier calls.
type Network struct {
	Delay     Delay
	Loss      float64       // share of messages that are lost; their calls time out
	Duplicate float64       // share of requests that arrive twice, as after a client's retry
	Reorder   float64       // share of messages that are delayed by an additional Late
	Late      time.Duration // see Reorder
}

// call is one remote call from its beginning to its outcome.
type call struct {
	from, to *host
	name     gossip.Address // that was called
	life     uint32         // life of from
	id       uint64
	timeout  time.Duration
	deadline int64
	dialing  bool // its connection is still being set up
	shaking  bool // the setup has reached the handshake of TLS
	settled  bool // the caller has its outcome
	bytes    int  // size of its body, if it goes to a node
	size     int  // of its request, with the HTTP header
	short    bool // it has the short form
	request  machine.Request
	reply    machine.Reply
}

func (c *call) knocks() bool {
	_, knocks := c.request.(machine.Knock)
	return knocks
}

// connection is an open connection to one life of a process.
type connection struct {
	life uint32
	used int64
}

// keepIdle is how long a client keeps an idle connection.
const keepIdle = int64(45 * time.Second)

// link is one direction between two processes.
type link struct{ from, to int }

// call carries out a machine's Call effect.
func (w *World) call(h *host, e machine.Call) {
	to := w.addressed[e.To]
	c := &call{
		from: h, to: to, name: e.To, life: h.life, id: e.ID, timeout: e.Timeout, deadline: w.now + int64(e.Timeout),
		request: e.Request,
	}
	w.measure(c)
	switch r := e.Request.(type) {
	case machine.Message:
		w.cost.Messages++
		for i := range w.hooks {
			if f := w.hooks[i].Sent; f != nil {
				f(h.address, e.To, r.Message, c.bytes)
			}
		}
		r.Message = w.known.pack(r.Message)
		c.request = r
	case machine.States:
		c.request = w.lean(r)
	case machine.Report:
		if r.States != nil {
			states := w.lean(*r.States)
			r.States = &states
			c.request = r
		}
	}
	if price := w.config.Price; price != nil && h.kind == aNode {
		w.cost.Bytes += int64(price(e.Request))
	} else {
		w.cost.Bytes += int64(c.bytes)
	}
	if to == nil {
		w.queue.push(event{at: w.now, kind: callEnds, host: h, life: c.life, call: c}) // no such name
		return
	}
	if c.knocks() {
		c.dialing = true
		w.request(c) // the process has the address from the late call
		return
	}
	switch to.kind {
	case aNode:
		w.peerTimeout = e.Timeout
	case aMonitor:
		w.monitorTimeout = e.Timeout
	}
	if k, ok := h.kept[to.id]; !ok || to.life != k.life && !to.silent || w.now-k.used > keepIdle {
		delete(h.kept, to.id)
		c.dialing = true
		if h.names > 0 {
			w.lookUp(c)
			return
		}
	}
	w.request(c)
}

// lean returns the states to send to the monitor. If Config.Lean is set, these are
// only the sender's own.
func (w *World) lean(s machine.States) machine.States {
	if own, ok := s.Map.Get(s.Node); w.config.Lean && ok {
		s.Map = gossip.StateMap{own}
	}
	return s
}

// request sends the first message of a call: a connection request if no connection is
// open, else the request itself.
func (w *World) request(c *call) {
	if !c.dialing {
		c.from.sent += int64(c.bytes)
	}
	w.transmitRequest(c)
	there, ok := w.travel(c, c.from, c.to)
	if !ok {
		w.expires(c)
		return
	}
	w.queue.push(event{at: there, kind: callComes, call: c})
	if c.dialing {
		return
	}
	if n := w.networkOf(c.from, c.to); n.Duplicate > 0 && w.random.Float64() < n.Duplicate {
		if again, ok := w.travel(c, c.from, c.to); ok {
			w.queue.push(event{at: again, kind: callComes, call: c})
		}
	}
}

// expires makes an unanswered call end at its deadline.
func (w *World) expires(c *call) {
	w.queue.push(event{at: max(c.deadline, w.now), kind: callEnds, host: c.from, life: c.life, call: c})
}

// travel returns the arrival time of a call's message that is sent now. It returns false if
// the message is lost.
func (w *World) travel(c *call, from, to *host) (int64, bool) {
	n := w.networkOf(from, to)
	if !w.open(from, to) {
		return 0, false
	}
	spared := c.dialing && !c.knocks() && c.to.up // a knock and a refused call have no other messages to lose
	if !spared && n.Loss > 0 && w.random.Float64() < n.Loss {
		w.tellMissed(c, from, to)
		return 0, false
	}
	if share := w.dropped(from, to); !spared && share > 0 && w.random.Float64() < share {
		return 0, false
	}
	at := w.now + n.Delay.draw(w.random)
	if len(w.far) > 0 {
		at += w.far[link{from.id, to.id}]
	}
	if n.Reorder > 0 && w.random.Float64() < n.Reorder {
		w.tellMissed(c, from, to)
		at += int64(n.Late)
	}
	return at, true
}

// open reports whether messages get from one process to another.
func (w *World) open(from, to *host) bool {
	return from.group == to.group && w.dropped(from, to) < 1
}

// dropped returns the share of messages that a link loses by [World.Drop].
func (w *World) dropped(from, to *host) float64 {
	if len(w.drops) == 0 {
		return 0
	}
	return w.drops[link{from.id, to.id}]
}

// linked reports whether two processes can call each other.
func (w *World) linked(a, b *host) bool { return w.open(a, b) && w.open(b, a) }

// heavyDelay is the one-way delay with which a call to the provider can time out.
const heavyDelay = 2500 * time.Millisecond

// providerAnswersWell reports whether a node can expect the provider to answer its calls in time.
func (w *World) providerAnswersWell(node *host) bool {
	lost := max(w.servers.Loss, w.dropped(node, w.provider), w.dropped(w.provider, node))
	if w.servers.Late >= heavyDelay {
		lost = max(lost, w.servers.Reorder)
	}
	return w.provider.up && !w.provider.paused && w.linked(node, w.provider) && lost < harness.HeavyLoss
}

func (w *World) networkOf(from, to *host) *Network {
	if from.kind == aNode && to.kind == aNode {
		return &w.peers
	}
	return &w.servers
}

// comes handles the arrival of a call, or of its connection request, at the callee.
func (w *World) comes(c *call) {
	to := c.to
	switch how := w.breakage(c); {
	case how == Dropping, how == Hanging && !c.dialing:
		w.expires(c)
	case how == Refusing:
		w.answer(c, false)
	case how == Hanging:
		w.accept(c)
	case !to.up:
		w.unserved(c)
	case c.dialing:
		w.accept(c)
	case to.stuck(w.now):
		// The call waits in the socket, and the caller is not notified.
		to.inbox = append(to.inbox, pendingInput{call: c})
		w.expires(c)
	default:
		w.take(c)
	}
}

// accept answers a connection request. The kernel does so even for a paused process. The
// call's request follows when the answer has reached the caller.
func (w *World) accept(c *call) {
	back, arrives := w.travel(c, c.to, c.from)
	if !arrives || back > c.deadline {
		w.expires(c)
		return
	}
	if c.knocks() {
		w.queue.push(event{at: back, kind: callEnds, host: c.from, life: c.life, call: c, ok: true})
		return
	}
	life := c.to.life
	w.queue.push(event{at: back, kind: actionDue, do: func() {
		if c.from.life != c.life {
			return
		}
		if w.handshakes && !c.shaking {
			c.shaking = true
			w.request(c)
			return
		}
		c.dialing = false
		w.transmitConnection(c)
		c.from.kept[c.to.id] = connection{life: life, used: w.now}
		w.request(c)
	}})
}

// take hands a call to its callee and answers it.
func (w *World) take(c *call) {
	r := c.request
	if m, ok := r.(machine.Message); ok {
		m.Message = unpack(m.Message)
		if r = m; c.name != c.to.address {
			r = machine.Misdirected{Message: m, To: c.name}
		}
	}
	c.reply = w.act(c.to, machine.Called{Request: r})
	w.transmitAnswer(c)
	w.answer(c, true)
}

// unserved ends a call to a process that does not run. The computer refuses the call. If
// the computer is silent, the call times out.
func (w *World) unserved(c *call) {
	if c.to.silent {
		w.expires(c)
		return
	}
	w.answer(c, false)
}

// answer sends the outcome of a call back to the caller. ok is false for a refusal.
func (w *World) answer(c *call, ok bool) {
	back, arrives := w.travel(c, c.to, c.from)
	if !arrives || back > c.deadline {
		w.expires(c)
		return
	}
	w.queue.push(event{at: back, kind: callEnds, host: c.from, life: c.life, call: c, ok: ok})
}

// ends gives the caller the outcome of its call: an answer, a refusal or a timeout.
func (w *World) ends(e event) {
	h, c := e.host, e.call
	if c.settled || e.life != h.life {
		return
	}
	c.settled = true
	ended := machine.Ended{ID: c.id, Sent: h.sent}
	switch {
	case c.to == nil:
		ended.Error = &machine.CallError{Text: "no such name"}
	case e.ok && c.reply.Fault != "":
		ended.Error = &machine.CallError{Fault: true, Text: c.reply.Fault}
	case e.ok:
		ended.Answer = c.reply.Answer
		w.noteOffer(c)
	case w.now >= c.deadline && c.knocks():
		ended.Error = &machine.CallError{Text: "no connection", Cause: machine.Unreachable}
	case w.now >= c.deadline:
		ended.Error = &machine.CallError{Text: fmt.Sprintf("no answer within %v", c.timeout)}
	default:
		ended.Error = &machine.CallError{Text: "connection refused", Cause: machine.Refused}
	}
	if c.to != nil && !c.knocks() {
		if k, kept := h.kept[c.to.id]; kept && e.ok {
			k.used = w.now
			h.kept[c.to.id] = k
		} else if !e.ok {
			delete(h.kept, c.to.id)
		}
	}
	w.deliver(h, e.life, ended)
}

// Loss sets the share of messages between nodes that are lost, from 0 to 1.
func (w *World) Loss(share float64) { w.peers.Loss = share }

// SetPeers changes how messages travel between nodes from now on.
func (w *World) SetPeers(n Network) { w.peers = n }

// Peers returns how messages travel between nodes.
func (w *World) Peers() Network { return w.peers }

// SetServers changes how messages travel between nodes, monitor and provider from
// now on.
func (w *World) SetServers(n Network) { w.servers = n }

// Servers returns how messages travel between nodes, monitor and provider.
func (w *World) Servers() Network { return w.servers }

// SetDistance sets by how much a round trip between two processes is longer than the network's.
func (w *World) SetDistance(a, b string, roundTrip time.Duration) {
	from, to := w.host(a).id, w.host(b).id
	w.far[link{from, to}], w.far[link{to, from}] = int64(roundTrip/2), int64(roundTrip/2)
}

// Cut stops messages in one direction between two processes. Messages in transit still arrive.
func (w *World) Cut(from, to string) { w.Drop(from, to, 1) }

// Drop sets the share of messages that are lost in one direction between two processes, from 0 to 1.
func (w *World) Drop(from, to string, share float64) {
	w.drops[link{w.host(from).id, w.host(to).id}] = share
}

// Mend undoes a [World.Cut] or a [World.Drop].
func (w *World) Mend(from, to string) { delete(w.drops, link{w.host(from).id, w.host(to).id}) }

// Partition cuts groups of processes off from each other. All processes that are in no
// group form one more group. A new partition replaces the earlier one.
func (w *World) Partition(groups ...[]string) {
	for _, h := range w.hosts {
		h.group = 1 + slices.IndexFunc(groups, func(g []string) bool { return slices.Contains(g, h.name) })
	}
}

// Heal ends the partition, all cuts, all breakages and all loss.
func (w *World) Heal() {
	w.Partition()
	clear(w.drops)
	clear(w.broken)
	w.peers.Loss, w.servers.Loss = 0, 0
}
