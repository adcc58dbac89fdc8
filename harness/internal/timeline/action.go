package timeline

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

const (
	// Other is a change that [State] does not follow, such as a slow node or a new key. Action.Command describes it.
	Other Verb = "other"
	// Menu types Action.Text at the monitor's menu. It does not change the cluster.
	Menu Verb = "menu"
	// Undo takes back the previous action, which the backend has refused. Action.Processes are dead afterwards.
	Undo Verb = "undo"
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
}
