package webfeed

import (
	"slices"
	"strings"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/door"
	"gossiprpc/gossipnode/process"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/gossipnode/swim"
	"gossiprpc/harness"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/viewer"
)

// narratedNode wraps a node's state machine and reports its events to the viewer.
type narratedNode struct {
	cluster *Narrator
	stream  *viewer.Stream
	life    Life
	process *process.Machine

	self  int
	now   time.Duration     // time of the current step
	calls map[uint64]uint64 // maps the process's IDs of current calls to the stream's numbers
	known []protocol.Endpoint
	spare []protocol.Endpoint // the slice is reused for the next value of known
	begun bool                // the protocol has handled an event

	// due is the round that was next before the current step. Its Target is empty once it has been called.
	due protocol.Round
	// view has the statuses that have been reported, and members their source. Both are for nodes without a monitor.
	view    harness.View
	members []agreement.Member
}

func (c *Narrator) node(l Life, p *process.Machine) *narratedNode {
	n := &narratedNode{cluster: c, stream: c.stream, life: l, process: p, calls: map[uint64]uint64{}}
	n.view = harness.View{}
	p.Observe(n.observe)
	return n
}

// Deadline implements [machine.Machine].
func (n *narratedNode) Deadline() (time.Time, bool) { return n.process.Deadline() }

// Step implements [machine.Machine].
func (n *narratedNode) Step(now time.Time, ev machine.Event) []machine.Effect {
	n.now = n.life.At(now)
	switch ev := ev.(type) {
	case machine.Start:
		n.start()
	case machine.Ended:
		if call, ok := n.calls[ev.ID]; ok {
			delete(n.calls, ev.ID)
			n.put(viewer.CallEnd{ID: call, How: outcome(ev.Error)})
		}
	}
	if node := n.process.Node(); node != nil {
		n.due, _ = node.NextRound()
	}
	effects := n.process.Step(now, ev)
	for _, e := range effects {
		n.effect(e)
	}
	return effects
}

func (n *narratedNode) start() {
	n.self = n.stream.Name(n.now, n.life.Self, n.life.Name)
	n.cluster.rank(n.now)
	n.put(viewer.Start{Who: n.life.Name, Node: &n.self, Life: n.life.Number})
}

func (n *narratedNode) effect(e machine.Effect) {
	switch e := e.(type) {
	case machine.Call:
		if m, ok := e.Request.(machine.Message); ok {
			n.send(e, m.Message)
		}
	case machine.Log:
		if e.Level >= machine.Warn {
			n.put(viewer.Log{Who: n.life.Name, Text: e.String()})
		}
	case machine.Exit:
		if e.Error != "" {
			n.put(viewer.Log{Who: n.life.Name, Text: "exit: " + e.Error})
		}
	}
}

func (n *narratedNode) send(c machine.Call, m gossip.Message) {
	s := viewer.Send{ID: n.stream.Call(), From: n.self, To: n.stream.Node(n.now, c.To), Message: m.Kind()}
	if next, ok := n.process.Node().NextRound(); ok {
		s.Round = next.Number - 1
	}
	if s.Round == n.due.Number && c.To == n.due.Target {
		s.Scheduled, n.due.Target = true, ""
	}
	n.calls[c.ID] = s.ID
	n.put(s)
}

// outcome returns how a call ended. Only the error's text shows that a call has timed out.
func outcome(e *machine.CallError) viewer.Outcome {
	switch {
	case e == nil:
		return viewer.OK
	case e.Fault:
		return viewer.Fault
	case strings.Contains(e.Text, "no answer within"):
		return viewer.Timeout
	}
	return viewer.Refused
}

func (n *narratedNode) observe(now time.Time, ev protocol.Event, effects []protocol.Effect) {
	if r, ok := ev.(protocol.Receive); ok {
		n.compare(now, r.From, r.Message.Kind())
	} else if !n.begun {
		n.compare(now, n.life.Self, "") // nodes that it knows from the start
	}
	if !n.begun {
		n.begun = true
		if _, decides := n.process.Node().Verdicts(); decides {
			n.put(viewer.Decision{Node: n.self, Of: n.self})
		}
	}
	run := n.stream.Run()
	for _, e := range effects {
		switch e := e.(type) {
		case protocol.OpinionChanged:
			if run.Votes {
				continue // the gossip protocol's timeouts lead to no verdict
			}
			n.put(viewer.Opinion{
				Node: n.self, Of: n.stream.Node(n.now, e.Peer), Suspect: e.Suspected, Why: n.reason(ev, e),
			})
		case door.Note:
			n.put(viewer.Note{Node: n.self, Of: n.stream.Node(n.now, e.Peer), Text: e.Text})
		case agreement.Event:
			if !run.Alone && (e.Kind == agreement.Failed || e.Kind == agreement.Returned) {
				n.put(viewer.Decision{Node: n.self, Of: n.stream.Node(n.now, e.Node), Failed: e.Kind == agreement.Failed})
			}
		}
	}
	if run.Alone {
		n.compareStatuses()
	}
}

// reason says why the node has changed an opinion. Only a few members of SWIM ping a dead peer, and they tell the others.
func (n *narratedNode) reason(cause protocol.Event, e protocol.OpinionChanged) string {
	r, _ := cause.(protocol.Receive)
	probe, _ := r.Message.(gossip.Probe)
	accuses := func(u swim.Update) bool { return u.Member == e.Peer && u.Status != swim.Alive }
	if e.Reason == catalog.Unanswered && slices.ContainsFunc(probe.Updates, accuses) {
		return "told by " + n.stream.Label(n.stream.Node(n.now, r.From))
	}
	return string(e.Reason)
}

// compare reports what a message has changed in the node's knowledge. It walks through the old and
// the new endpoints together, as both are sorted by address.
func (n *narratedNode) compare(now time.Time, from gossip.Address, kind string) {
	heard := viewer.Heard{Node: n.self, Message: kind}
	before := n.known
	after := n.spare[:0]
	for e := range n.process.Node().Endpoints() {
		after = append(after, e)
		before = startingAt(before, e.Address)
		knew := len(before) > 0 && before[0].Address == e.Address
		renewed := !knew || !e.Heard.Equal(before[0].Heard)
		if renewed || e.Generation != before[0].Generation || e.Heartbeat != before[0].Heartbeat {
			n.add(&heard, e, renewed, now)
			generation := e.Generation
			if knew && generation == before[0].Generation {
				generation = 0
			}
			heard.Generation = append(heard.Generation, generation)
		}
	}
	n.known, n.spare = after, n.known
	if len(heard.Of) == 0 {
		return
	}
	heard.Via = n.stream.Node(n.now, from)
	if !slices.ContainsFunc(heard.Generation, func(g int32) bool { return g != 0 }) {
		heard.Generation = nil
	}
	if !slices.Contains(heard.Renewed, 0) {
		heard.Renewed = nil
	}
	if !slices.ContainsFunc(heard.Age, func(s float64) bool { return s > 0 }) {
		heard.Age = nil
	}
	n.put(heard)
}

// startingAt returns the endpoints from address a on. Those before it have been compared, or the
// node has forgotten them.
func startingAt(sorted []protocol.Endpoint, a gossip.Address) []protocol.Endpoint {
	for len(sorted) > 0 && sorted[0].Address < a {
		sorted = sorted[1:]
	}
	return sorted
}

func (n *narratedNode) add(h *viewer.Heard, e protocol.Endpoint, renewed bool, now time.Time) {
	h.Of = append(h.Of, n.stream.Node(n.now, e.Address))
	h.Beat = append(h.Beat, e.Heartbeat)
	counts, age := 0, 0.0
	if renewed {
		counts, age = 1, viewer.Seconds(max(0, now.Sub(e.Heard)))
	}
	h.Renewed, h.Age = append(h.Renewed, counts), append(h.Age, age)
}

func (n *narratedNode) put(e viewer.Event) { n.stream.Put(n.now, e) }
