package protocol

import "gossiprpc/gossipnode/bounds"

// binaryRoundRobin sends round r to the node 2^r places further on (report, "Binary Round Robin
// Gossip"). When 2^r reaches the size of the ring, it starts again at one place. News reaches all n
// nodes in ceil(log2 n) rounds, whichever round it starts in.
//
// The original's cycle has floor(log2 n) + 2 rounds. In some of these a node gossips to itself;
// they are left out here.
var binaryRoundRobin = Spec{
	Number:  4,
	Name:    "brr",
	Title:   "Binary Round Robin",
	Ring:    ListRing,
	Offset:  func(round int64, n int) int { return 1 << modulo(round, int64(bounds.CeilLog2(n))) },
	Period:  bounds.CeilLog2,
	Spread:  bounds.CeilLog2,
	Hearsay: always,
}
