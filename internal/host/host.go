// Package host runs one process: it gives a [machine.Machine] a clock, network calls, files, a
// terminal and a log.
//
// Its input is incoming calls ([Host.Call]), typed lines ([Host.Type]) and the outcomes of the
// machine's effects. Its output is these effects. One loop owns the machine, and waits only for the
// next event. Other goroutines make the calls, and one goroutine each writes the files, the terminal
// and the log. All of them end before [Host.Run] returns, unless the terminal or the log hangs.
package host

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"gossiprpc/internal/machine"
	"gossiprpc/internal/spool"
	"gossiprpc/internal/wire"
	"gossiprpc/internal/xmlrpc"
)

// ErrEnded is returned by [Host.Call] and [Look] after Run has ended.
var ErrEnded = errors.New("the process has ended")

// Options are the settings of a Host. Out and Logger are required. A client is required if the
// machine makes calls to that kind of process.
type Options struct {
	Peers   *xmlrpc.Client // for calls to nodes
	Servers *xmlrpc.Client // for calls to the monitor and the provider
	Out     io.Writer      // the terminal
	Logger  *slog.Logger
	// Admit returns nil if an incoming call may reach the machine. Its error becomes the call's
	// fault. A nil Admit admits every call.
	Admit func(context.Context, machine.Request) error
}

// Host is one running process. Its methods may be called from any goroutine.
type Host struct {
	machine machine.Machine
	options Options
	work    chan queuedEvent
	ended   chan struct{} // the loop has ended
	calls   sync.WaitGroup
	next    chan machine.Call // to a goroutine that waits for a call to make
	waiting atomic.Int32      // number of these goroutines
	files   *backlog[*pendingWrite]
	writes  []*pendingWrite      // whose outcome the machine has not had yet; only the loop uses them
	flushes []spool.Flush        // of the terminal and the log
	lists   wire.MemberListCache // cached member lists; only nodes use them
	told    wire.SentNodeList    // what the monitor has been told; only nodes use it
}

// queuedEvent is an event for the machine, or a function that looks at the machine's state.
type queuedEvent struct {
	event machine.Event
	look  func(now time.Time)
	done  chan<- machine.Reply // receives the reply, if the sender wants it; buffered for one
}

// workSize is how many events may wait for the machine.
const workSize = 1024

// New returns a process that has not started. Run may be called only once.
func New(m machine.Machine, o Options) *Host {
	var flushOut, flushLog spool.Flush
	o.Logger, flushLog = spool.Logger(o.Logger)
	o.Out, flushOut = spool.Output(o.Out, o.Logger)
	return &Host{
		machine: m, options: o, work: make(chan queuedEvent, workSize), ended: make(chan struct{}),
		next: make(chan machine.Call), files: newBacklog[*pendingWrite](), flushes: []spool.Flush{flushOut, flushLog},
	}
}

// Run runs the process until ctx ends or the machine exits. It finishes all pending writes to files. It returns the
// machine's error, and those of the writes that have failed too late for the machine to retry or report them.
func (h *Host) Run(ctx context.Context) error {
	ctx, stop := context.WithCancel(ctx)
	var writing sync.WaitGroup
	writing.Go(func() { h.files.serve(func(w *pendingWrite) { h.write(ctx, w) }) })
	err := h.loop(ctx)
	stop()
	close(h.ended)
	h.calls.Wait()
	h.files.close()
	err = errors.Join(err, h.awaitWrites())
	writing.Wait()
	deadline := time.Now().Add(spool.Patience)
	for _, flush := range h.flushes {
		flush(deadline)
	}
	return err
}

// loop is the one goroutine that owns the machine.
func (h *Host) loop(ctx context.Context) error {
	timer := time.NewTimer(0)
	defer timer.Stop()
	exit := h.step(ctx, queuedEvent{event: machine.Start{}})
	for exit == nil {
		if next, due := h.machine.Deadline(); due {
			timer.Reset(time.Until(next))
		} else {
			timer.Stop()
		}
		select {
		case <-ctx.Done():
			return nil
		case w := <-h.work:
			exit = h.step(ctx, w)
		case <-timer.C:
			exit = h.step(ctx, queuedEvent{event: machine.Tick{}})
		}
	}
	if exit.Error != "" {
		return errors.New(exit.Error)
	}
	return nil
}

// step passes one event to the machine and carries out the effects. It returns nil unless the
// machine exits.
func (h *Host) step(ctx context.Context, w queuedEvent) *machine.Exit {
	now := time.Now()
	if w.look != nil {
		w.look(now)
		w.done <- machine.Reply{}
		return nil
	}
	if written, ok := w.event.(machine.Written); ok {
		h.writes = slices.DeleteFunc(h.writes, func(w *pendingWrite) bool { return w.ID == written.ID })
	}
	var out *machine.Exit
	for _, effect := range h.machine.Step(now, w.event) {
		switch e := effect.(type) {
		case machine.Call:
			select {
			case h.next <- e:
			default:
				h.calls.Go(func() { h.makeCalls(ctx, e) })
			}
		case machine.Reply:
			if w.done != nil {
				w.done <- e
			}
		case machine.Print:
			_, _ = io.WriteString(h.options.Out, e.Text) // the queue logs errors
		case machine.Log:
			h.log(ctx, e)
		case machine.Write:
			pending := &pendingWrite{Write: e, done: make(chan struct{})}
			h.writes = append(h.writes, pending)
			h.files.put(pending)
		case machine.Exit:
			out = &e
		}
	}
	return out
}

// mostWaiting is the largest number of goroutines that wait for a call to make.
const mostWaiting = 2

// makeCalls makes the call c, and then waits for more calls unless enough goroutines wait already.
// Reused goroutines have large stacks: growing a new stack for each call took a fourteenth of a
// node's time in a cluster of 8.
func (h *Host) makeCalls(ctx context.Context, c machine.Call) {
	for {
		h.post(ctx, h.call(ctx, c))
		if h.waiting.Add(1) > mostWaiting {
			h.waiting.Add(-1)
			return
		}
		select {
		case c = <-h.next:
			h.waiting.Add(-1)
		case <-ctx.Done():
			return
		}
	}
}

func (h *Host) post(ctx context.Context, ev machine.Event) {
	select {
	case h.work <- queuedEvent{event: ev}:
	case <-ctx.Done():
	case <-h.ended:
	}
}

// Call passes an incoming call to the machine and returns the answer. A fault becomes the error.
func (h *Host) Call(ctx context.Context, r machine.Request) (machine.Answer, error) {
	if h.options.Admit != nil {
		if err := h.options.Admit(ctx, r); err != nil {
			return machine.Answer{}, err
		}
	}
	reply, err := h.hand(ctx, queuedEvent{event: machine.Called{Request: r}})
	if err == nil && reply.Fault != "" {
		err = errors.New(reply.Fault)
	}
	return reply.Answer, err
}

// Type passes a typed line to the machine.
func (h *Host) Type(ctx context.Context, line string) { h.post(ctx, machine.Line{Text: line}) }

// Console passes lines to the machine until there are no more, or ctx ends. The process goes on
// after the last line.
func (h *Host) Console(ctx context.Context, lines <-chan string) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-h.ended:
			return
		case line, open := <-lines:
			if !open {
				h.options.Logger.Info("console closed, the process continues")
				return
			}
			h.Type(ctx, line)
		}
	}
}

// Look calls f between two steps of the machine, and returns the result of f. f must not step the
// machine, and must be quick because the machine waits for it.
func (h *Host) Look[T any](ctx context.Context, f func(now time.Time) T) (T, error) {
	seen := make(chan T, 1) // f may still run after ctx has ended
	if _, err := h.hand(ctx, queuedEvent{look: func(now time.Time) { seen <- f(now) }}); err != nil {
		return *new(T), err
	}
	return <-seen, nil
}

func (h *Host) hand(ctx context.Context, w queuedEvent) (machine.Reply, error) {
	done := make(chan machine.Reply, 1)
	w.done = done
	select {
	case h.work <- w:
	case <-ctx.Done():
		return machine.Reply{}, ctx.Err()
	case <-h.ended:
		return machine.Reply{}, ErrEnded
	}
	select {
	case reply := <-done:
		return reply, nil
	case <-ctx.Done():
		return machine.Reply{}, ctx.Err()
	case <-h.ended:
		return machine.Reply{}, ErrEnded
	}
}

var levels = map[machine.Level]slog.Level{
	machine.Debug: slog.LevelDebug, machine.Info: slog.LevelInfo, machine.Warn: slog.LevelWarn,
}

func (h *Host) log(ctx context.Context, e machine.Log) {
	level := levels[e.Level]
	if !h.options.Logger.Enabled(ctx, level) {
		return
	}
	args := make([]any, 0, 2*len(e.Fields))
	for _, f := range e.Fields {
		args = append(args, f.Key, f.Value)
	}
	h.options.Logger.Log(ctx, level, e.Text, args...)
}
