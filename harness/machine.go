package harness

import "context"

// Machine is a computer that runs nodes of a cluster. If all processes run on one computer, it is a
// group of nodes that a script treats like a computer.
type Machine struct {
	Name  string   `json:"name"`
	Nodes []string `json:"nodes"` // in the order of their numbers, running or not
}

// Placed is a Cluster whose nodes run on several computers. For any other Cluster, the harness
// itself divides the nodes into as many groups as the script says.
type Placed interface {
	Cluster
	// Machines lists the computers that run nodes, in the order of their first nodes. So the first
	// one runs node1. A node that is down stays on the computer where it ran last. If the cluster's
	// specification has a number of machines, the list has as many. It is nil if the backend has only one computer.
	Machines(ctx context.Context) ([]Machine, error)
}

// Unplugging is a Cluster that can lose whole computers. In any other Cluster, the harness kills the
// nodes of a lost machine, and calls to them are refused.
type Unplugging interface {
	Cluster
	// Unplug ends processes together with their computers, as close to the same instant as possible.
	// Until Restart starts the processes again, calls to them get no answer, not even a refusal.
	Unplug(ctx context.Context, names ...string) error
}
