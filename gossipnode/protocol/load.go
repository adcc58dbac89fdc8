package protocol

import (
	"time"

	"gossiprpc/internal/gossip"
)

// The rules in this file keep a node from adding to the load of a cluster that is already busy.

// maxUnanswered limits the calls of a round that were not refused. A call may take a whole interval
// to fail, so the calls of two rounds can be under way. A process makes at most 160 calls at once;
// the rest is for handshakes.
//
// In large clusters the limit is lower, down to leastUnanswered, so that a round sends at most
// about roundBytes. Otherwise a node that is overloaded for a moment would stay so: its slow calls
// would make it send more. A digest entry takes about entryBytes in the original's form. The terse
// form takes a fifth of the bytes, but hardly less CPU time.
const (
	maxUnanswered = 40
	minUnanswered = 3
	roundBytes    = 1 << 20
	entryBytes    = 170
)

// unansweredLimit returns the limit for the current number of known endpoints.
func (n *gossiper) unansweredLimit() int {
	return min(max(roundBytes/(entryBytes*len(n.addresses)), minUnanswered), n.maxCalls)
}

// busy reports whether recent answers were late. Work that can wait is then postponed.
func (n *gossiper) busy() bool { return n.lag > n.refusalTimeout() }

// raiseLag returns the lag after an answer that took this long. A slow answer raises the lag at once. Each
// quicker one lowers it by a quarter, so that a few quick answers shorten the timeout again.
func raiseLag(lag, took time.Duration) time.Duration { return max(took, lag-lag/4) }

// sendRoundMessage sends a peer the message of this round, which is normally the greeting. In a crowded cluster
// whose peers are busy, the later waves carry only the node's own entry. Their purpose is to show
// that the node is alive, and whole digests would keep the peers busy.
func (n *gossiper) sendRoundMessage(to gossip.Address) uint64 {
	e := n.find(to)
	if e == nil || e.original() || !n.Crowded() || !n.busy() || n.attempt.wave == 0 {
		return n.send(to, n.greeting(to))
	}
	return n.sendOwnEntry(to)
}

// sendOwnEntry sends a peer a digest with only the node's own entry.
func (n *gossiper) sendOwnEntry(to gossip.Address) uint64 {
	return n.send(to, gossip.Gossip{Digest: gossip.Digest{n.ownEntry()}})
}
