package harness

import (
	"slices"

	"gossiprpc/gossipnode/protocol"
)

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

// Agree reports whether nodes need --agree for these judges. Protocols with verdicts of their own, such as swim, do not.
func (j Judges) Agree(s protocol.Spec) bool {
	return j == MonitorAndNodes || j == NodesAlone && !s.Decides()
}

// Alone reports whether the cluster has no monitor and no provider.
func (s ClusterSpec) Alone() bool { return s.Judges == NodesAlone }

// Agree reports whether the nodes run with --agree.
func (s ClusterSpec) Agree() bool { return s.Judges.Agree(s.Protocol) }

// NodesVote reports whether the nodes vote on failures, as those with --agree and the library's members do.
func (s ClusterSpec) NodesVote() bool { return s.Votes(s.Agree()) }

// WithServers returns the names of some nodes, followed by the monitor and the provider if the cluster has them.
func (s ClusterSpec) WithServers(nodes []string) []string {
	if s.Alone() {
		return nodes
	}
	return slices.Concat(nodes, []string{Monitor, Provider})
}
