package batch

import "gossiprpc/gossipnode/protocol"

// nodesPerCore is how many nodes a core carries safely at the original's intervals. Six clusters of eight ran well in
// containers on two cores, and twelve overloaded them.
var nodesPerCore = map[string]float64{"docker": 24, "local": 48}

// mostClusters limits the default on large machines. A Docker engine has addresses for only about 30 networks.
const mostClusters = 12

// Fit returns how many clusters with these nodes and intervals can safely run at a time on some cores. It returns 1
// for the simulator, which never waits, and for backends on other machines.
func Fit(cores int, backend string, nodes int, t protocol.Timing) int {
	usual := protocol.DefaultTiming()
	t = t.Or(usual)
	speed := max(1, usual.Heartbeat.Seconds()/t.Heartbeat.Seconds(), usual.Gossip.Seconds()/t.Gossip.Seconds(),
		usual.Fail.Seconds()/t.Fail.Seconds())
	// Most of a node's cost is its start, which does not grow with the speed. At speed 5 a node counts twice.
	load := float64(nodes) * (3 + speed) / 4
	return min(max(1, int(float64(cores)*nodesPerCore[backend]/load)), mostClusters)
}
