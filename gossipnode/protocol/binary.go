package protocol

import "gossiprpc/gossipnode/bounds"

// binaryRoundRobin is the protocol "Binary Round Robin Gossip" of the original's report. In round r, a node calls the
// node 2^r places ahead in the ring. When 2^r reaches the size of the ring, it starts again at one place. A heartbeat
// reaches all n nodes in ceil(log2 n) rounds, whichever round it starts in.
//
// The Python original's cycle has floor(log2 n) + 2 rounds. In some of these a node gossips to itself, and they are
// left out here.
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
