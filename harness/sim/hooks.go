package sim

import (
	"time"

	"gossiprpc/gossipnode/process"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/consensus"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/monitor/testcase"
)

// Hooks are callbacks for the events of a world. They run in the order of the events, on
// the world's goroutine. Each may be nil. Their arguments are read-only.
type Hooks struct {
	// Step is called after a node has handled an event.
	Step func(Step)
	// Process is called when a process starts, ends, is paused or is resumed.
	Process func(at time.Duration, name string, change Change)
	// Sent is called when a node begins a call to a peer. bytes is the size of the call's body.
	Sent func(from, to gossip.Address, m gossip.Message, bytes int)
	// Missed is called when a network's Loss or Reorder loses or delays a message between two processes.
	Missed func(from, to string)
	// MissedRequest is called too, unless that message is the answer to the request.
	MissedRequest func(machine.Request)
	// Input is called after the monitor has handled an input. events are its conclusions.
	Input func(at time.Time, in consensus.Input, events []consensus.Event)
	// Result is called when a test case has ended.
	Result func(testcase.Result)
	// After is called after each event of the world and its immediate effects.
	After func()
}

// Step is one step of a node's state machine.
type Step struct {
	At      time.Duration // virtual time
	Now     time.Time     // the node's time, which does not jump when its wall clock is set
	Wall    time.Time     // by the node's wall clock
	Name    string
	Life    uint32 // grows with each start of the process
	Node    *process.Node
	Event   protocol.Event
	Effects []protocol.Effect
}

// Change is a change in the state of a process.
type Change string

// The changes in the state of a process.
const (
	Started Change = "started"
	Ended   Change = "ended"
	Paused  Change = "paused"
	Resumed Change = "resumed"
)

// Observe adds hooks.
func (w *World) Observe(h Hooks) { w.hooks = append(w.hooks, h) }

func (w *World) tellProcess(h *host, c Change) {
	for i := range w.hooks {
		if f := w.hooks[i].Process; f != nil {
			f(w.Elapsed(), h.name, c)
		}
	}
}

func (w *World) tellMissed(c *call, from, to *host) {
	for i := range w.hooks {
		if f := w.hooks[i].Missed; f != nil {
			f(from.name, to.name)
		}
		if f := w.hooks[i].MissedRequest; f != nil && (from == c.from || c.dialing) {
			f(c.request)
		}
	}
}
