// Package machine defines what goes into a whole process (a node, the monitor, the provider) and
// what comes out of it.
//
// A process is a [Machine]. It takes events with the time at which they happened, and returns
// effects for others to carry out. internal/host does that with sockets, files and a terminal, and
// harness/sim in virtual time. internal/recording records the events and plays them again. All of
// them run the same machine, and none of them may contain its rules.
//
// Events and effects are plain values. After they have been handed over, in either direction, they
// are read-only and may be shared between goroutines. A Machine itself belongs to one goroutine.
package machine

import (
	"strings"
	"time"

	"gossiprpc/internal/gossip"
)

// Machine is a whole process without its clock, network, files and terminal.
type Machine interface {
	// Step applies one event that happened at now, and returns the effects to carry out, in order.
	// now must never go back on its monotonic clock. The returned slice belongs to the caller.
	Step(now time.Time, ev Event) []Effect
	// Deadline returns when the next Tick is due. It returns false if none is due.
	Deadline() (time.Time, bool)
}

// Event is something that has happened to a process: one of [Start], [Tick],
// [Line], [Called], [Ended], [Written] and [WallClock].
type Event interface{ event() }

// Start is the first event of a process. The process listens from now on.
type Start struct{}

// Tick reports that time has passed. It is due at [Machine.Deadline].
type Tick struct{}

// Line is a line that was typed at the process's terminal, without surrounding space.
type Line struct{ Text string }

// Called is an incoming call. The effects of the same Step must have exactly one [Reply] to it.
type Called struct{ Request Request }

// Ended is the outcome of the [Call] with this ID: an answer or an error.
type Ended struct {
	ID     uint64
	Answer Answer
	Error  *CallError // nil: answered
	// Sent is the total size of the bodies of all calls to nodes so far, in bytes. A call counts
	// once, and only if there was a connection for it. Sent never falls.
	Sent int64
}

// CallError says why a call has no answer.
type CallError struct {
	Fault bool   // the other side answered with a fault; false: it was not reached, or gave no answer
	Text  string // of the fault, or what went wrong
	Cause Cause  `json:",omitempty"`
}

// Cause is what the transport has found out about a call without an answer.
type Cause uint8

// The causes.
const (
	Unexplained Cause = iota // such as no answer in time, no route, or an unknown name
	Refused                  // the other computer has refused the connection
	Unreachable              // a [Knock] has got no connection in time
	Exhausted                // the caller's own machine has no file descriptor or port left
)

func (e *CallError) Error() string { return e.Text }

// Written is the outcome of the [Write] with this ID.
type Written struct {
	ID    uint64
	Error string // empty: written
}

// WallClock says how far the wall clock is ahead of the times that Step gets, from the next event
// on. It has no other effect on a machine.
//
// Simulations and replays send it. Their times have no monotonic reading, and must not jump when
// the wall clock is set. Real processes need no WallClock, because the times of [time.Now] have the
// readings of both clocks.
type WallClock struct{ Ahead time.Duration }

func (Start) event()     {}
func (Tick) event()      {}
func (Line) event()      {}
func (Called) event()    {}
func (Ended) event()     {}
func (Written) event()   {}
func (WallClock) event() {}

// Effect is something that a machine wants done: one of [Call], [Reply], [Print], [Log], [Write]
// and [Exit].
type Effect interface{ effect() }

// Call is a call to another process. Its outcome must come back as [Ended], at most Timeout later.
type Call struct {
	ID      uint64 // never 0, used once by its process
	To      gossip.Address
	Request Request
	Timeout time.Duration
	// ToSeed is set if To may stand for several nodes, and any of them will do. Flight records leave it out.
	ToSeed bool
}

// Reply is the answer to the [Called] event of the same Step.
type Reply struct {
	Answer Answer
	Fault  string // empty: none
}

// Print writes text to the process's terminal.
type Print struct{ Text string }

// Log is a line for the process's log.
type Log struct {
	Level  Level
	Text   string
	Fields []Field
	// Verdict is set if the line reports a verdict. Flight records store it, and leave it out of their hash.
	Verdict *Verdict `json:",omitempty"`
}

// Verdict is a conclusion of a process about a node.
type Verdict struct {
	Kind VerdictKind
	Node gossip.Address
	// By lists the observers whose opinions have led to the verdict.
	By []gossip.Address
	// False is set if a return shows that the node had not failed.
	False bool
}

// VerdictKind says what has become of a node. Flight records store these numbers.
type VerdictKind uint8

// The kinds of verdict.
const (
	NodeFailed VerdictKind = iota + 1
	NodeReturned
	NodeLeft
	NodeForgotten
)

// Level is the severity of a log line.
type Level uint8

// The levels, from the least severe on.
const (
	Debug Level = iota
	Info
	Warn
)

// String returns the line as people read it, without its level.
func (l Log) String() string {
	var b strings.Builder
	b.WriteString(l.Text)
	for _, f := range l.Fields {
		b.WriteString(" " + f.Key + "=" + f.Value)
	}
	return b.String()
}

// Field is a key of a log line, with its value.
type Field struct{ Key, Value string }

// Write puts data into a file. If a crash interrupts an append, the next append first cuts off the
// incomplete data. The outcome must come back as [Written]. Writes are carried out one after the
// other, in order.
type Write struct {
	ID     uint64 // never 0, used once by its process
	File   string // path, as in the process's settings
	Append bool   // add the data at the end; false: replace the file's content
	Data   []byte
}

// Exit ends the process.
type Exit struct {
	Error string // why the process cannot go on; empty: it was told to end
}

func (Call) effect()  {}
func (Reply) effect() {}
func (Print) effect() {}
func (Log) effect()   {}
func (Write) effect() {}
func (Exit) effect()  {}
