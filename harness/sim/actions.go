package sim

import (
	"strings"
	"time"

	"gossiprpc/gossipnode/process"
	"gossiprpc/internal/consensus"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
)

// Kill ends processes at once. Their computers refuse calls from then on.
func (w *World) Kill(names ...string) {
	for _, name := range names {
		w.end(w.host(name), false)
	}
}

// Unplug ends processes and their computers at once. Calls to them time out, without even
// a refusal, until the processes are started again.
func (w *World) Unplug(names ...string) {
	for _, name := range names {
		w.end(w.host(name), true)
	}
}

// Leave makes a running node tell the others that it leaves, and then end. Only nodes that give verdicts can leave.
func (w *World) Leave(name string) {
	if h, n := w.host(name), w.Node(name); h.up && (n == nil || !n.Leaving()) {
		w.deliver(h, h.life, machine.Line{Text: "leave"})
	}
}

// Restart starts processes again under the same names, after killing those that still run.
func (w *World) Restart(names ...string) {
	for _, name := range names {
		w.end(w.host(name), false)
		w.start(w.host(name))
	}
}

// Pause stops processes without ending them. Messages to them wait.
func (w *World) Pause(names ...string) {
	for _, name := range names {
		if h := w.host(name); h.up && !h.paused {
			h.paused = true
			w.tellProcess(h, Paused)
		}
	}
}

// Resume continues paused processes. Chance decides whether expired timers or waiting
// messages are handled first, as in a real process.
func (w *World) Resume(names ...string) {
	for _, name := range names {
		if h := w.host(name); h.paused {
			h.paused = false
			w.tellProcess(h, Resumed)
			w.resume(h)
		}
	}
}

func (w *World) resume(h *host) {
	h.paused = false
	if w.draws.IntN(2) == 0 && !h.busy(w.now) {
		w.act(h, machine.Tick{})
	}
	w.drain(h)
}

// Stall stops a process for d, as a machine without free processor time does. Unlike a paused
// process it counts as running, so it is wrong to suspect it.
func (w *World) Stall(name string, d time.Duration) {
	h := w.host(name)
	if !h.up || h.paused {
		return
	}
	h.paused = true
	life := h.life
	w.At(w.Elapsed()+d, func() {
		if h.life == life && h.paused {
			w.resume(h)
		}
	})
}

// Join adds a node, starts it now and returns its name.
func (w *World) Join() string {
	h := w.addNode(len(w.Nodes()) + 1)
	w.start(h)
	return h.name
}

// SetClock moves a node's wall clock by the given duration. Timers of the node's
// process are not affected.
func (w *World) SetClock(name string, by time.Duration) {
	h := w.host(name)
	h.clock.ahead += by
	if h.up {
		h.machine.Step(h.clock.read(w.now), machine.WallClock{Ahead: h.clock.ahead})
	}
}

// SetWork makes a node slow: each event keeps it busy for d. Zero makes it fast again.
func (w *World) SetWork(name string, d time.Duration) { w.host(name).work = int64(d) }

// Type enters a line at the monitor's menu. It returns false if the monitor does
// not run or is paused.
func (w *World) Type(line string) bool {
	if !w.monitor.up || w.monitor.paused {
		return false
	}
	w.act(w.monitor, machine.Line{Text: strings.TrimSpace(line)})
	return true
}

// Monitor returns the monitor's conclusions so far, or nil if the monitor does not run.
// The caller must not step the state.
func (w *World) Monitor() *consensus.State {
	if !w.monitor.up {
		return nil
	}
	return w.monitor.monitor.State()
}

// Node returns a node's protocol state machine. It returns nil if the process does not
// run or has not registered with the provider yet. The caller must not step the machine.
func (w *World) Node(name string) *process.Node {
	if h := w.host(name); h.node != nil {
		return h.node.Node()
	}
	return nil
}

// Running reports whether a process runs, paused or not.
func (w *World) Running(name string) bool { return w.host(name).up }

// Paused reports whether a process is paused.
func (w *World) Paused(name string) bool { return w.host(name).paused }

// Spinning reports whether a node's next deadline had already passed after its last step.
// The loop of a real process would then spin.
func (w *World) Spinning(name string) bool { return w.host(name).spun }

// Nodes lists the nodes in the order of their numbers.
func (w *World) Nodes() []string {
	names := make([]string, 0, len(w.hosts))
	for _, h := range w.hosts {
		if h.kind == aNode {
			names = append(names, h.name)
		}
	}
	return names
}

// Address returns a node's address, or "" if name is not a node.
func (w *World) Address(name string) gossip.Address {
	if h := w.named[name]; h != nil && h.kind == aNode {
		return h.address
	}
	return ""
}

// AwaitJoined lets time pass until every running node has heard of every other, and the
// monitor of all of them. It returns false if that takes longer than limit.
func (w *World) AwaitJoined(limit time.Duration) bool {
	end := w.now + int64(limit)
	for {
		if w.allJoined() {
			return true
		}
		if w.now >= end {
			return false
		}
		w.Run(min(w.config.Timing.Heartbeat/5, time.Duration(end-w.now)))
	}
}

func (w *World) allJoined() bool {
	running := 0
	for _, h := range w.hosts {
		if h.kind == aNode && (h.up || h.life == 0) {
			running++
		}
	}
	if m := w.Monitor(); m != nil && m.Len() < running {
		return false
	}
	for _, h := range w.hosts {
		if h.kind != aNode || !h.up && h.life > 0 {
			continue
		}
		if n := w.Node(h.name); n == nil || n.Known() < running-1 {
			return false
		}
	}
	return true
}
