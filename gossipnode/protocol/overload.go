package protocol

import (
	"time"

	"gossiprpc/internal/gossip"
)

// The rules in this file keep a node from adding to the load of a cluster that is already busy.

// maxUnanswered limits the calls of one round. Refused calls do not count. A call may take a whole interval to fail,
// so the calls of two rounds can be pending together. A process allows 160 pending calls, which leaves half for
// handshakes.
//
// In large clusters the limit is lower, down to minUnanswered, so that a round sends at most about roundBytes.
// Otherwise a brief overload would persist, because slow calls make the node send more. entryBytes is the approximate
// size of a digest entry in the original's encoding. The terse encoding needs a fifth of the bytes, but hardly less
// CPU time.
const (
	maxUnanswered = 40
	minUnanswered = 3
	roundBytes    = 1 << 20
	entryBytes    = 170
)

// unansweredLimit returns how many calls a round may make, apart from refused ones, at the current cluster size.
func (n *gossiper) unansweredLimit() int {
	return min(max(roundBytes/(entryBytes*len(n.addresses)), minUnanswered), n.maxCalls)
}

// busy reports whether recent answers were late. Work that can wait is then postponed.
func (n *gossiper) busy() bool { return n.lag > n.refusalTimeout() }

// raiseLag returns the new lag estimate after an answer that took this long. A slow answer raises the estimate at
// once. A quicker one lowers it by up to a quarter, so that a few quick answers shorten the timeouts again.
func raiseLag(lag, took time.Duration) time.Duration { return max(took, lag-lag/4) }

// sendRoundMessage sends a peer the message of the current round, and returns the call's ID. In a large cluster with
// busy peers, the round's later waves carry only the node's own entry. They only need to show that the node is alive,
// and whole digests would add to the load.
func (n *gossiper) sendRoundMessage(to gossip.Address) uint64 {
	if news := n.policy.NewsFor(to); news != nil {
		return n.send(to, news)
	}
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
