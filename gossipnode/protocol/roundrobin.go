package protocol

// roundRobin is the protocol "Round Robin Gossip" of the original's report. In round r, a node calls the node r
// places ahead in the ring, with r running from 1 to n-1. A heartbeat that sets out in round 1 reaches 1 + r(r+1)/2
// nodes in r rounds.
var roundRobin = Spec{
	Number:  2,
	Name:    "rr",
	Title:   "Round Robin",
	Ring:    KnownRing,
	Offset:  inTurn,
	Period:  func(n int) int { return n - 1 },
	Spread:  spreadInTurn,
	Hearsay: always,
}

// inTurn returns the offsets 1 to n-1 in turn.
func inTurn(round int64, n int) int {
	return int(modulo(round, int64(n-1))) + 1
}

// spreadInTurn returns how many rounds a heartbeat needs in the worst case to reach all n nodes under round robin.
//
// The worst case sets out so that half of its rounds come before the offsets wrap around to 1. The last m offsets of
// a cycle lead 1 to m places back, so m rounds reach m(m+1)/2 nodes behind the source. The first p offsets of the
// next cycle then reach p(p+1)/2 nodes ahead of it.
func spreadInTurn(n int) int {
	rounds := 0
	for reached := 1; reached < n; rounds++ {
		reached += rounds/2 + 1
	}
	return rounds
}
