package scenario

import (
	"gossiprpc/harness"
	"gossiprpc/harness/internal/model/syntax"
	"gossiprpc/harness/internal/model/timeline"
	"gossiprpc/harness/sim"
)

// Simulate applies an action such as calls, clock or slow to a world. Command and arguments come from [ReadLine].
//
// Deprecated: Use [Open], and give the line to the session.
func Simulate(w *sim.World, command string, args []string) error {
	var state timeline.State
	state.Apply(timeline.Action{Verb: timeline.Start, Processes: append(w.Nodes(), harness.Monitor, harness.Provider)})
	a, err := syntax.NameParser{State: &state}.Action(command, args,
		syntax.DurationParser{Speed: 1, Timing: w.Config().Timing})
	if err != nil {
		return err
	}
	return w.Apply(a)
}

// IsProcess reports whether a world has a process with this name.
//
// Deprecated: Use [sim.World.Address] to look up a node.
func IsProcess(w *sim.World, name string) bool {
	return name == harness.Monitor || name == harness.Provider || w.Address(name) != ""
}
