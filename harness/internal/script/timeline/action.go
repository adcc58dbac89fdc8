package timeline

import "time"

// Verb is the kind of an [Action].
type Verb string

// These verbs act on Action.Processes.
const (
	Start     Verb = "cluster" // the first action of each run
	Kill      Verb = "kill"
	Unplug    Verb = "unplug"
	Interrupt Verb = "interrupt"
	Leave     Verb = "leave"
	Pause     Verb = "pause"
	Resume    Verb = "resume"
	Restart   Verb = "restart"
	Add       Verb = "add"
)

// These verbs act on the network.
const (
	// Partition separates Action.Groups from each other, and from all other processes.
	Partition Verb = "partition"
	// Reunite ends the partition.
	Reunite Verb = "reunite"
	// Cut drops everything on the links from Action.From to Action.To.
	Cut Verb = "cut"
	// Loss drops Action.Share of the messages on these links, or between all nodes if the action names no links.
	// Links that are cut stay cut.
	Loss Verb = "loss"
	// Mend ends the cuts and the loss on these links.
	Mend Verb = "mend"
	// Calls makes the calls on these links fail as Action.Text says: drop, refuse or hang. With pass they work again.
	Calls Verb = "calls"
	// Heal ends all the faults above. The loss between nodes returns to Action.Share, which is a setting of the run.
	Heal Verb = "heal"
)

// These verbs change how a simulated cluster behaves.
const (
	Slow     Verb = "slow"     // Action.Processes take Action.Span for each event
	Clock    Verb = "clock"    // their wall clocks move by Action.Span
	Distance Verb = "distance" // the round trips between Action.From and Action.To take Action.Span longer
	Redirect Verb = "redirect" // the name of the node Action.From leads to the node Action.To
	Ghosts   Verb = "ghosts"   // the provider lists Action.Count names that never answer
	// Network disturbs Action.Share of the messages as Action.Text says, such as "servers delay". Action.Span is the
	// delay. A loss between peers has the verb [Loss] instead.
	Network Verb = "network"
)

const (
	// Rekey replaces the cluster's key.
	Rekey Verb = "rekey"
	// Menu types Action.Text at the monitor's menu. It does not change the cluster.
	Menu Verb = "menu"
	// Undo takes back the previous action, which the backend has refused. Action.Processes are dead afterwards.
	Undo Verb = "undo"
	// Other stands for several verbs in events.jsonl: see [Action.Stored].
	Other Verb = "other"
)

// Action is something that the harness does to the cluster.
type Action struct {
	Verb Verb `json:"verb"`
	// Command is the script's line, such as "loss 10% from node4".
	Command string `json:"command"`

	Processes []string   `json:"processes,omitempty"`
	Groups    [][]string `json:"groups,omitempty"`
	From      []string   `json:"from,omitempty"`
	To        []string   `json:"to,omitempty"`
	Share     float64    `json:"share,omitempty"`
	Text      string     `json:"text,omitempty"`
	// Case is the number of the test case that a Menu action starts, or 0.
	Case int `json:"case,omitempty"`

	// Named has the groups as the script wrote them, if [State.Orient] has rewritten Groups. Nodes that are added later
	// join the side that is not named.
	Named [][]string `json:"named,omitempty"`

	// FromAll and ToAll are true if From or To stands for all nodes, also for those that are added later.
	FromAll bool `json:"-"`
	ToAll   bool `json:"-"`
	// Inherited has the earlier actions on links that also apply to the node of an Add: see [State.Inherited].
	Inherited []Action `json:"inherited,omitempty"`

	Span  time.Duration `json:"-"`
	Count int           `json:"-"`
}

// Written returns the groups of a partition as the script wrote them.
func (a Action) Written() [][]string {
	if a.Named != nil {
		return a.Named
	}
	return a.Groups
}

// Stored returns the action as events.jsonl has it. Only the command describes a change that the web UI does not draw.
func (a Action) Stored() Action {
	switch a.Verb {
	case Slow, Clock, Distance, Redirect, Ghosts, Network, Rekey:
		return Action{Verb: Other, Command: a.Command}
	}
	return a
}

// repairs reports whether the action ends a fault.
func (a Action) repairs() bool {
	switch a.Verb {
	case Restart, Resume, Reunite, Mend, Heal:
		return true
	case Calls:
		return a.Text == "pass"
	case Loss, Network:
		return a.Share == 0
	case Slow, Distance:
		return a.Span == 0
	}
	return false
}
