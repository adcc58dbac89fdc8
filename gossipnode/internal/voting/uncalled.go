package voting

import (
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/internal/gossip"
)

// A node may be able to call its peers although no peer can call it. It then gets no votes, and must say that it is cut
// off. It finds out by answers that a call should follow:
//
//   - A node that has had no call for a while sends a SYN, to which a peer always replies with an ACK.
//   - A quiet node has its summaries for that. Peers that cannot reach it declare it failed. Their member lists then
//     differ from its own, which they say in their answers: see [Quiet.Gap].

// incomingCalls records when the node was called, and when it should have been.
type incomingCalls struct {
	calledAt time.Duration
	// firstDueAt and lastDueAt are the times of the first and the latest answer since calledAt that a call should follow.
	firstDueAt, lastDueAt time.Duration
	// askedAt is when askForCall last sent a SYN.
	askedAt  time.Duration
	uncalled bool
}

// lastCalled returns when the node last got a message, or resumed after a stall.
func (n *Voter) lastCalled() time.Duration {
	return max(n.incoming.calledAt, n.clock-n.now.Sub(n.state.Woke()))
}

// askForCall sends a SYN to a voter that answers, twice in T_fail, once nobody has called for 3*T_fail. Even under
// random gossip, chance alone hardly ever leaves a node without a call for that long.
func (n *Voter) askForCall() {
	if n.clock-n.lastCalled() < 3*n.timing.Fail || n.clock-n.incoming.askedAt < n.timing.Fail/2 {
		return
	}
	var answering []gossip.Address
	for a, e := range n.Peers {
		if votes(e) && !n.state.Doubtful(a) {
			answering = append(answering, a)
		}
	}
	if a, ok := gossip.Pick(n.rand, answering); ok {
		n.incoming.askedAt = n.clock
		n.Count()
		n.track(n.askForEntry(a), purpose{asksForCall: true})
	}
}

// noteUncalled tells the agreement whether no peer can call the node. That takes 2*T_fail of answers that a call
// should have followed.
func (n *Voter) noteUncalled(hasPeers bool) {
	c, since := &n.incoming, n.lastCalled()
	uncalled := hasPeers && c.firstDueAt > since && c.lastDueAt-c.firstDueAt >= 2*n.timing.Fail &&
		n.clock-c.lastDueAt < n.stall+n.timing.Fail
	if c.firstDueAt <= since {
		c.firstDueAt = c.lastDueAt
	}
	if uncalled != c.uncalled {
		c.uncalled = uncalled
		n.decide(agreement.Uncalled(uncalled))
	}
}
