package sim

import (
	"bytes"
	"errors"
	"slices"
	"time"

	"gossiprpc/gossipnode/process"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/monitor/core"
)

// host is one process and the computer it runs on: a node, the monitor or the
// provider.
type host struct {
	id      int
	name    string
	kind    hostKind
	address gossip.Address
	seed    gossip.Address
	seeds   []string // without a provider; empty: the first four nodes
	begins  int64    // virtual time of the first start, or of the first gossip in a world that begins joined
	clock   clock
	work    int64         // nanoseconds that each event takes
	group   int           // its group in the current partition
	names   time.Duration // duration of a name lookup

	up     bool
	paused bool
	silent bool           // calls to it time out instead of being refused while it is down
	life   uint32         // grows by one at each start and each end
	free   int64          // virtual time at which its last event is finished
	inbox  []pendingInput // calls and events that wait while it is paused or busy

	machine machine.Machine
	node    *process.Machine // state machine of a node, else nil
	monitor *core.Core       // state machine of the monitor, else nil
	view    lastView

	tickAt int64              // virtual time of the only valid tick in the queue, or 0
	spun   bool               // its next deadline had already passed after the last step
	sent   int64              // bytes of calls to nodes since its last start
	kept   map[int]connection // its open connections, by id of the other host
	offers map[*host]int64    // until when it may send each peer its matrices in short calls

	lookups map[int]dnsCacheEntry // by id of the other host

	files map[string][]byte // contents by name; they outlive the process
	out   bytes.Buffer      // terminal output
}

type hostKind uint8

const (
	aNode hostKind = iota
	aMonitor
	aProvider
	aGhost // no process ever runs there
)

// pendingInput is a call or an event that waits until a process can handle it.
type pendingInput struct {
	call  *call
	event machine.Event
}

// stuck reports whether the process cannot act now because it is paused or busy.
func (h *host) stuck(now int64) bool { return h.paused || h.busy(now) }

func (h *host) busy(now int64) bool { return h.work > 0 && now < h.free }

// start starts a process, unless it runs already.
func (w *World) start(h *host) {
	if h.up {
		return
	}
	h.up, h.paused, h.silent = true, false, false
	w.addressed[h.address] = h
	h.life++
	h.clock.start()
	h.free, h.inbox = w.now, nil
	h.tickAt, h.spun, h.sent, h.kept = 0, false, 0, map[int]connection{}
	h.lookups, h.offers = map[int]dnsCacheEntry{}, map[*host]int64{}
	w.tellProcess(h, Started)
	w.equip(h)
	w.act(h, machine.Start{})
	if h.kind == aNode && w.known != nil && h.life == 1 {
		w.connectLater(h)
	}
}

// end ends a process at once. Its waiting callers are refused, or time out if the
// computer is silent from now on.
func (w *World) end(h *host, silent bool) {
	if !h.up {
		h.silent = silent
		return
	}
	h.up, h.paused, h.silent = false, false, silent
	h.life++
	for _, i := range h.inbox {
		if i.call != nil {
			w.unserved(i.call)
		}
	}
	h.inbox, h.machine, h.node, h.monitor, h.view = nil, nil, nil, nil, lastView{}
	w.tellProcess(h, Ended)
}

// deliver hands an event to a process. The event waits while the process is paused or
// busy. It is dropped if the given life of the process has ended.
func (w *World) deliver(h *host, life uint32, ev machine.Event) {
	switch {
	case h.life != life:
	case h.stuck(w.now):
		h.inbox = append(h.inbox, pendingInput{event: ev})
	default:
		w.act(h, ev)
	}
}

func (w *World) tick(e event) {
	h := e.host
	if e.life != h.life || h.tickAt != e.at {
		return // a newer tick has replaced it
	}
	h.tickAt = 0
	if h.stuck(w.now) {
		return // the process gets a new tick when it continues
	}
	if next, due := h.machine.Deadline(); !due || h.clock.read(w.now).Before(next) {
		w.setTick(h) // later events have moved the deadline
		return
	}
	w.act(h, machine.Tick{})
}

// act steps a process that is neither paused nor busy. A slow process is busy afterwards.
func (w *World) act(h *host, ev machine.Event) machine.Reply {
	reply := w.step(h, ev)
	if h.work > 0 && h.up {
		h.free = w.now + h.work
		w.queue.push(event{at: h.free, kind: workDone, host: h, life: h.life})
	}
	return reply
}

// drain handles the waiting items in order, until the process is paused or busy again.
func (w *World) drain(h *host) {
	for len(h.inbox) > 0 && h.up && !h.stuck(w.now) {
		i := h.inbox[0]
		h.inbox = h.inbox[1:]
		if i.call != nil {
			w.take(i.call)
		} else {
			w.act(h, i.event)
		}
	}
	if h.up && !h.stuck(w.now) && h.tickAt == 0 {
		w.setTick(h)
	}
}

// step runs the machine and carries out its effects. It returns the reply if ev is a call.
func (w *World) step(h *host, ev machine.Event) machine.Reply {
	var reply machine.Reply
	var exits bool
	for _, effect := range h.machine.Step(h.clock.read(w.now), ev) {
		switch e := effect.(type) {
		case machine.Call:
			w.call(h, e)
		case machine.Reply:
			reply = e
		case machine.Print:
			h.out.WriteString(e.Text)
		case machine.Write:
			w.write(h, e)
		case machine.Log:
		case machine.Exit:
			exits = true
			if e.Error != "" && e.Error != process.Unheard && h.kind == aNode && w.err == nil {
				w.err = errors.New(e.Error)
			}
		}
	}
	if exits {
		w.end(h, false)
	} else {
		w.setTick(h)
	}
	return reply
}

// write stores data in a file. It takes no virtual time and never fails.
func (w *World) write(h *host, e machine.Write) {
	if !e.Append {
		h.files[e.File] = nil
	}
	h.files[e.File] = append(slices.Clip(h.files[e.File]), e.Data...)
	life := h.life
	w.At(w.Elapsed(), func() { w.deliver(h, life, machine.Written{ID: e.ID}) })
}

// setTick queues a tick for the machine's deadline, unless an earlier tick is queued already.
func (w *World) setTick(h *host) {
	next, due := h.machine.Deadline()
	if !due {
		return
	}
	at := h.clock.due(w.now, next)
	if h.spun = at <= w.now; h.spun {
		at = w.now + int64(time.Millisecond)
	}
	if h.tickAt != 0 && h.tickAt <= at {
		return
	}
	h.tickAt = at
	w.queue.push(event{at: at, kind: tickDue, host: h, life: h.life})
}

// observed returns an observer that passes the steps of a node's protocol to the hooks.
func (w *World) observed(h *host) process.Observer {
	return func(now time.Time, ev protocol.Event, effects []protocol.Effect) {
		for i := range w.hooks {
			if f := w.hooks[i].Step; f != nil {
				f(Step{
					At: w.Elapsed(), Now: now, Wall: now.Add(h.clock.ahead), Name: h.name, Life: h.life,
					Node: h.node.Node(), Event: ev, Effects: effects,
				})
			}
		}
	}
}
