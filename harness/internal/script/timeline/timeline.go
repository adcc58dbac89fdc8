// Package timeline is the account of a run: what the harness did to the cluster, and what it observed.
//
// Commands add actions to a [Timeline], and the poller adds observations. The rest is derived from these two: the
// true [State] of the cluster, the command from which a limit counts, and the time at which a [Fact] first held.
// The package is pure, so callers pass the time in.
package timeline

import (
	"iter"
	"slices"
	"strings"
	"time"

	"gossiprpc/harness"
)

// Timeline records the actions and observations of one run. It stores changes, not polls. The zero value is empty.
type Timeline struct {
	// Instant is the gap below which two deaths count as simultaneous.
	Instant time.Duration

	state State
	// steps leaves out the idle ones, so nothing that is derived from it depends on them.
	steps []*Step
	// unnoticed has the steps whose nodes still lack the verdicts that the step calls for.
	unnoticed []*Step
	// pending is the step that has begun and not ended, or nil.
	pending *Step
	// epoch grows with each action. It orders actions and polls, which may have the same time in a simulation.
	epoch int

	facts    map[Fact]*factHistory
	counters [numCounters]counterHistory
	verdicts Verdicts
	// changes has all changes of the verdict about each node, in order.
	changes map[string][]verdictChange
	// victims has the nodes that a test case has reported as failed since the last poll of the verdicts.
	victims []string
	// stalledUntil is the end of the time in which a stall of the machine may still affect the cluster.
	stalledUntil time.Time
	settled      bool

	subscribers []func(at time.Time, e Event)
}

// Step is an action at its place in the timeline.
type Step struct {
	Action
	// At is when the action began, and CountsFrom is when the limits after it begin.
	At, CountsFrom time.Time
	// Nodes has the nodes that the action takes down, or brings back if Returns is true. It includes those that the
	// same verb took down an instant earlier.
	Nodes   []string
	Returns bool
	// Down is the number of nodes that are not up after the action. Undeclared counts those among them that are in
	// Nodes, or had no verdict yet.
	Down, Undeclared int
	// Idle is true if the action changes nothing, such as a heal without a fault.
	Idle bool
	// WasSettled is true if the cluster was in its steady state before the action.
	WasSettled bool

	// endsDeafness is true if the action lets the monitor hear half of the nodes again.
	endsDeafness bool

	after                    State
	ended                    time.Time
	atEpoch, countsFromEpoch int
}

// After returns the true state of the cluster after the action. The caller must not change it.
func (s *Step) After() *State { return &s.after }

// CommandName returns the script's command for the action, such as "kill".
func (s *Step) CommandName() string {
	if s.Verb == Reunite {
		return string(Mend)
	}
	return string(s.Verb)
}

// String returns the command and the nodes, such as "kill node7 node8".
func (s *Step) String() string { return s.CommandName() + " " + strings.Join(s.Nodes, " ") }

// Concerns reports whether the action takes down or brings back all these nodes.
func (s *Step) Concerns(nodes []string) bool {
	return len(s.Nodes) > 0 && !slices.ContainsFunc(nodes, func(n string) bool { return !slices.Contains(s.Nodes, n) })
}

func (s *Step) touches(nodes []string) bool {
	return slices.ContainsFunc(nodes, func(n string) bool { return slices.Contains(s.Nodes, n) })
}

// Begin records an action that is about to be carried out. [Timeline.End] or [Timeline.Undo] must follow.
func (t *Timeline) Begin(now time.Time, a Action) *Step {
	before := t.state
	t.state.Apply(a)
	t.epoch++
	s := &Step{Action: a, At: now, CountsFrom: now, WasSettled: t.settled, atEpoch: t.epoch, countsFromEpoch: t.epoch}
	s.after, s.endsDeafness = t.state, before.deaf() && !t.state.deaf()
	s.Idle = !slices.Contains([]Verb{Start, Restart, Menu, Redirect, Ghosts, Rekey}, a.Verb) && t.state.equal(&before)
	simultaneous := t.simultaneous(s)
	for _, name := range t.state.Nodes {
		up := t.state.Up(name)
		changed := up != before.Up(name) || t.state.Processes[name] != before.Processes[name] ||
			a.Verb == Restart && slices.Contains(a.Processes, name)
		concerned := changed && a.Verb != Start || slices.Contains(simultaneous, name)
		if concerned {
			s.Nodes = append(s.Nodes, name)
		}
		if !up {
			s.Down++
		}
		if !up && (concerned || !t.verdicts.Dead[name]) {
			s.Undeclared++
		}
	}
	s.Returns = len(s.Nodes) > 0 && slices.Contains([]Verb{Restart, Add, Resume, Reunite, Heal}, a.Verb)
	if t.pending = s; !s.Idle {
		t.steps = append(t.steps, s)
	}
	t.publish(now, ActionBegan{s, before})
	return s
}

// simultaneous returns the nodes that the verb of a new step took down an instant ago.
func (t *Timeline) simultaneous(s *Step) []string {
	last := t.LastOnNodes()
	if s.Idle || last == nil || last.Verb != s.Verb || last.Returns || s.At.Sub(last.ended) >= t.Instant {
		return nil
	}
	return last.Nodes
}

// End records that the pending action has succeeded, and the time from which limits count. If that is later than the
// action's beginning, the polls during the action do not satisfy those limits.
func (t *Timeline) End(now, countsFrom time.Time) {
	s := t.pending
	if countsFrom.After(s.At) {
		t.epoch++
		s.countsFromEpoch = t.epoch
	}
	s.CountsFrom, s.ended, t.pending = countsFrom, now, nil
	if len(s.Nodes) > 0 {
		t.unnoticed = append(slices.DeleteFunc(t.unnoticed, func(u *Step) bool { return u.touches(s.Nodes) }), s)
	}
	t.settled = t.settled && !s.Returns // returning nodes shake hands again
	t.publish(now, ActionEnded{s})
}

// Undo removes the pending action, which has failed. dead names the processes that it has left dead nevertheless.
func (t *Timeline) Undo(now time.Time, dead ...string) {
	s := t.pending
	undo := Action{Verb: Undo, Command: s.Command, Processes: dead}
	t.state.Apply(undo)
	t.steps, t.pending = slices.DeleteFunc(t.steps, func(step *Step) bool { return step == s }), nil
	t.publish(now, ActionFailed{s, undo})
}

// Backward yields the steps, the latest first.
func (t *Timeline) Backward() iter.Seq[*Step] {
	return func(yield func(*Step) bool) {
		for _, s := range slices.Backward(t.steps) {
			if !yield(s) {
				return
			}
		}
	}
}

func (t *Timeline) last(matches func(*Step) bool) *Step {
	for s := range t.Backward() {
		if matches(s) {
			return s
		}
	}
	return nil
}

// First returns the start of the cluster.
func (t *Timeline) First() *Step { return t.steps[0] }

// Last returns the latest step of any kind.
func (t *Timeline) Last() *Step { return t.last(func(*Step) bool { return true }) }

// LastOnCases returns the latest step that can bring about the result of a test case. A line at the menu can only if
// it starts a case, or makes the monitor forget a node.
func (t *Timeline) LastOnCases() *Step {
	return t.last(func(s *Step) bool {
		return s.Verb != Menu || s.Case != 0 || strings.HasPrefix(strings.ToLower(s.Text), "forget")
	})
}

// LastChange returns the latest step that changed the cluster.
func (t *Timeline) LastChange() *Step { return t.last(func(s *Step) bool { return s.Verb != Menu }) }

// LastOnNodes returns the latest step that took nodes down or brought them back, or nil.
func (t *Timeline) LastOnNodes() *Step { return t.last(func(s *Step) bool { return len(s.Nodes) > 0 }) }

// LastOn returns the latest step that took a node down or brought it back, or nil.
func (t *Timeline) LastOn(node string) *Step {
	return t.last(func(s *Step) bool { return slices.Contains(s.Nodes, node) })
}

// LastRepair returns the latest step that ended a fault, or nil.
func (t *Timeline) LastRepair() *Step { return t.last(func(s *Step) bool { return s.repairs() }) }

// LastAtMenu returns the latest step that typed a line at the menu or restarted the monitor, or nil.
func (t *Timeline) LastAtMenu() *Step {
	return t.last(func(s *Step) bool { return s.Verb == Menu || s.restartsMonitor() })
}

func (s *Step) restartsMonitor() bool {
	return s.Verb == Restart && slices.Contains(s.Processes, harness.Monitor)
}

// Later returns the later of two steps. One of them may be nil.
func Later(a, b *Step) *Step {
	if a == nil || b != nil && b.atEpoch > a.atEpoch {
		return b
	}
	return a
}

// Acting reports whether an action has begun and not ended.
func (t *Timeline) Acting() bool { return t.pending != nil }

// LastOnQuorum returns the latest step that let the monitor hear half of the nodes again, or nil.
func (t *Timeline) LastOnQuorum() *Step { return t.last(func(s *Step) bool { return s.endsDeafness }) }

// LastCase returns the latest step that started a test case at the menu, or nil.
func (t *Timeline) LastCase() *Step { return t.last(func(s *Step) bool { return s.Case != 0 }) }

// State returns the true state after all actions, including a pending one. The caller must not change it.
func (t *Timeline) State() *State { return &t.state }

// Size returns the number of nodes, running or not.
func (t *Timeline) Size() int { return len(t.state.Nodes) }

// Up is like [State.Up], except that a node is not up while it is still starting.
func (t *Timeline) Up(node string) bool {
	return t.state.Up(node) && (t.pending == nil || !slices.Contains(t.pending.Nodes, node))
}

// Nodes returns the nodes for which keep is true, in the order of their numbers.
func (t *Timeline) Nodes(keep func(node string) bool) []string {
	return slices.DeleteFunc(slices.Clone(t.state.Nodes), func(node string) bool { return !keep(node) })
}

// HasEnded reports whether a process is dead or has left.
func (t *Timeline) HasEnded(name string) bool { return t.state.Processes[name].Ended() }

// Killed reports whether a node is dead, and has not left by itself.
func (t *Timeline) Killed(node string) bool { return t.HasEnded(node) && !t.HasLeft(node) }

// HasLeft reports whether a node has left the cluster by itself.
func (t *Timeline) HasLeft(node string) bool { return t.state.Processes[node] == Left }

// MonitorDown reports whether the cluster has a monitor that is dead or paused.
func (t *Timeline) MonitorDown() bool {
	return t.HasEnded(harness.Monitor) || t.state.Processes[harness.Monitor] == Paused
}
