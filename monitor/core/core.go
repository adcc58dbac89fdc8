// Package core is the whole monitor as a pure state machine. It decides which nodes may
// report, and contains the consensus, the test cases, the menu and the output of results.
//
// Its inputs are events of internal/machine: calls of nodes, typed lines and the passing of
// time. Its outputs are effects: replies, terminal output, files to write, log lines and
// calls to the provider. It has no clock, network, files or goroutines. monitor/service
// carries out the effects on a real machine, and harness/sim does so in virtual time.
//
// Web pages and callers read the state between two steps with [Core.Snapshot], [Core.Matrix]
// and similar methods, which change nothing.
//
// The menu is in menu.go. result_file.go retries results that cannot be written. settings.go and unregistered_nodes.go
// warn of nodes with other settings, or of another cluster.
package core

import (
	"fmt"
	"time"

	"gossiprpc/internal/consensus"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/monitor/testcase"
)

// Core is a monitor. It is not safe for concurrent use.
type Core struct {
	config Config
	setup  testcase.Setup
	// named is the protocol from the provider's last answer.
	named    string
	zone     *time.Location
	watchers []Observer

	state  *consensus.State
	memory testcase.Memory
	log    eventLog
	states stateMapMemory

	settings  nodeSettings
	strangers unregisteredNodes
	warnings  warningLimiter
	announced announcements

	resultFiles [2]*resultFile // results.txt and results.jsonl

	running *runningTestCase // nil while no test case is running
	// queue holds the results that still have to be printed, or written to one of the two files.
	queue []queuedResult
	// printed is the number of results at the front of queue that have been printed.
	printed int
	// dropped counts the results that have found no room in queue.
	dropped    int
	collecting collectInProgress

	// roomAt is the earliest time at which makeRoom may evict another node.
	roomAt time.Time
	// sweepAt is when sweep next looks for nodes that failed long ago.
	sweepAt time.Time

	lastID  uint64
	effects []machine.Effect // effects of the current step
	// ahead is the offset of the wall clock from the time that Step gets. See machine.WallClock.
	ahead time.Duration
}

// Observer watches the inputs of the consensus and the results of test cases. Simulations use
// it to measure and to check. Either function may be nil, and neither may change anything.
type Observer struct {
	Input  func(now time.Time, in consensus.Input, events []consensus.Event)
	Result func(testcase.Result)
}

// New returns a monitor that knows no nodes. It returns an error if c is not valid.
func New(c Config) (*Core, error) {
	if err := c.Validate(); err != nil {
		return nil, err
	}
	core := &Core{
		config: c, setup: c.setup(), zone: c.zone(),
		state: consensus.New(c.Timing.Fail), log: eventLog{size: c.MaxEvents},
		states:      stateMapMemory{limit: maxStates, sizes: map[gossip.Address]int{}},
		settings:    nodeSettings{nodes: map[gossip.Address]*reportedSettings{}},
		strangers:   unregisteredNodes{callers: map[gossip.Address]bool{}, seen: map[gossip.Address]time.Time{}},
		resultFiles: newResultFiles(c.Results),
	}
	core.state.SetBound(core.setup.Bound)
	core.state.SetMost(c.MaxNodes)
	return core, nil
}

// Observe adds an observer.
func (c *Core) Observe(o Observer) { c.watchers = append(c.watchers, o) }

// Step implements [machine.Machine].
func (c *Core) Step(now time.Time, ev machine.Event) []machine.Effect {
	if clock, ok := ev.(machine.WallClock); ok {
		c.ahead = clock.Ahead
		return nil
	}
	c.sweep(now)
	switch ev := ev.(type) {
	case machine.Start:
		c.strangers.began = now
		c.prompt()
	case machine.Tick:
		c.conclude(now, consensus.Tick{})
	case machine.Line:
		c.typed(now, ev.Text)
	case machine.Called:
		c.emit(c.answer(now, ev.Request))
	case machine.Ended:
		c.identify(ev)
	case machine.Written:
		if !c.appended(now, ev) {
			c.collected(ev)
		}
	}
	c.deliver(now)
	c.progress(now)
	c.resumePrompt()
	effects := c.effects
	c.effects = nil
	return effects
}

// Deadline implements [machine.Machine].
func (c *Core) Deadline() (time.Time, bool) {
	next, ok := c.state.NextDeadline()
	sooner := func(at time.Time, due bool) {
		if due && (!ok || at.Before(next)) {
			next, ok = at, true
		}
	}
	for _, f := range c.resultFiles {
		sooner(f.next, !f.next.IsZero())
	}
	if c.running != nil {
		sooner(c.running.nextProgress, true)
		sooner(c.running.Next())
	}
	return next, ok
}

// conclude passes an input to the consensus, logs the resulting events, and ends the running
// test case if it is over.
func (c *Core) conclude(now time.Time, in consensus.Input) {
	events := c.state.Step(now, in)
	for _, e := range events {
		b := briefly(e)
		c.log.add(loggedEvent{at: c.wall(e.At), event: b})
		if l := level(e.Kind); l > machine.Debug || c.config.Debug {
			fields := []machine.Field{{Key: "event", Value: b.String()}}
			if e.Node != "" {
				fields = append([]machine.Field{{Key: "node", Value: string(e.Node)}}, fields...)
			}
			c.emit(machine.Log{Level: l, Text: e.Kind.String(), Fields: fields, Verdict: verdictOf(e)})
		}
		c.announce(now, e)
	}
	for _, o := range c.watchers {
		if o.Input != nil {
			o.Input(now, in, events)
		}
	}
	c.check(now)
}

var verdictKinds = map[consensus.Kind]machine.VerdictKind{
	consensus.Failed: machine.NodeFailed, consensus.Alive: machine.NodeReturned,
	consensus.Forgotten: machine.NodeForgotten,
}

// verdictOf returns the verdict that an event reports, or nil.
func verdictOf(e consensus.Event) *machine.Verdict {
	if kind, ok := verdictKinds[e.Kind]; ok {
		return &machine.Verdict{Kind: kind, Node: e.Node, By: e.Observers, False: e.False}
	}
	return nil
}

func level(k consensus.Kind) machine.Level {
	switch k {
	case consensus.Failed, consensus.Alive, consensus.Restarted, consensus.Joined, consensus.TakenIn, consensus.Forgotten:
		return machine.Info
	case consensus.Deaf, consensus.Hears:
		return machine.Warn
	}
	return machine.Debug
}

// wall converts a time of the state machine to wall-clock time. It is used for output only.
func (c *Core) wall(at time.Time) time.Time { return at.Add(c.ahead) }

// note adds a line to the event log.
func (c *Core) note(at time.Time, text string) { c.log.add(loggedEvent{at: c.wall(at), text: text}) }

func (c *Core) emit(e machine.Effect) { c.effects = append(c.effects, e) }

// printf writes to the terminal. Consecutive calls become one effect.
func (c *Core) printf(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	if n := len(c.effects); n > 0 {
		if before, ok := c.effects[n-1].(machine.Print); ok {
			c.effects[n-1] = machine.Print{Text: before.Text + text}
			return
		}
	}
	c.emit(machine.Print{Text: text})
}

func (c *Core) nextID() uint64 {
	c.lastID++
	return c.lastID
}

// State returns the consensus, which the caller must not change.
func (c *Core) State() *consensus.State { return c.state }

// find returns the nodes whose address or host name is name, in any spelling.
func (c *Core) find(name string) []gossip.Address {
	var found []gossip.Address
	address, host := gossip.Address(name).Canonical(), gossip.CanonicalHost(name)
	for i := range c.state.Len() {
		if a := c.state.At(i).Address.Canonical(); a == address || a.Name() == host {
			found = append(found, c.state.At(i).Address)
		}
	}
	return found
}
