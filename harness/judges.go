package harness

import "slices"

// Judges says who decides that a node has failed.
type Judges uint8

// The judges of a cluster.
const (
	MonitorAlone    Judges = iota // the monitor, from the reports of the nodes
	MonitorAndNodes               // the nodes of a gossip protocol also vote among themselves
	NodesAlone                    // there is no monitor and no provider: see [Deciding]
)

// JudgesOf resolves a user's wishes for a vote and for no monitor. Gossip nodes without a monitor always vote.
func JudgesOf(agree, alone bool) Judges {
	switch {
	case alone:
		return NodesAlone
	case agree:
		return MonitorAndNodes
	}
	return MonitorAlone
}

// Alone reports whether the cluster has no monitor and no provider.
func (s ClusterSpec) Alone() bool { return s.Judges == NodesAlone }

// Agree reports whether the nodes run with --agree. Protocols with verdicts of their own, such as swim, do not need it.
func (s ClusterSpec) Agree() bool {
	return s.Judges == MonitorAndNodes || s.Alone() && !s.Protocol.Decides()
}

// NodesVote reports whether the nodes vote on failures, as those with --agree and the library's members do.
func (s ClusterSpec) NodesVote() bool { return s.Votes(s.Agree()) }

// WithServers returns the names of some nodes, followed by the monitor and the provider if the cluster has them.
func (s ClusterSpec) WithServers(nodes []string) []string {
	if s.Alone() {
		return nodes
	}
	return slices.Concat(nodes, []string{Monitor, Provider})
}
