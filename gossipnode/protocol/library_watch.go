package protocol

import (
	"slices"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/internal/gossip"
)

// A quiet node watches the running members that follow it in the order of their names. It calls one after the
// other with its summary, until one answers that it reaches all members that it watches itself. These calls are a
// walk, which has one step in a healthy cluster.
//
// So the nearest healthy predecessor of a member watches it, whatever is wrong with the members between them. For the
// same reason a node need not mind a bad link to its successor: its predecessor then calls both.

// walk is the state of a node's walks.
type walk struct {
	ahead   []gossip.Address // members that this walk may still call
	call    uint64           // its latest call; 0: it has none yet
	peer    gossip.Address   // the target of that call
	at      time.Duration    // and its start
	gap     bool             // a call of this walk was in vain
	lastGap bool             // a call of the walk before was
}

// beginWalk begins a walk through the running members, which are sorted, unless the last walk is under way.
func (n *quiet) beginWalk(running []gossip.Address) {
	n.watched = len(running)
	if len(n.walk.ahead) == 0 {
		next, _ := slices.BinarySearch(running, n.self)
		n.walk = walk{ahead: slices.Concat(running[next:], running[:next]), lastGap: n.walk.gap}
	}
}

// routine reports whether other members watch the peer of a call if the node cannot reach it.
func (n *quiet) routine(c call) bool { return n.watched > 1 && !c.alwaysCounts }

// continueWalk takes the next step of a walk, unless the last call may still be answered in a moment.
func (n *quiet) continueWalk() {
	w := &n.walk
	if _, waiting := n.calls[w.call]; waiting {
		if n.clock-w.at <= n.answerWindow(w.peer) {
			return
		}
		w.gap = true
	}
	if len(w.ahead) == 0 {
		return
	}
	covers := w.peer != ""
	w.peer, w.at, w.ahead = w.ahead[0], n.clock, w.ahead[1:]
	if w.call = n.sendSummary(w.peer); w.call != 0 {
		n.calls[w.call] = call{to: w.peer, at: n.clock, round: never, alwaysCounts: covers}
	}
}

// ended notes the end of any call.
func (w *walk) ended(c call, o outcome) {
	switch {
	case c.to != w.peer || c.at != w.at:
	case o != answered:
		w.gap = true
	case !c.gap:
		w.ahead, w.lastGap = nil, false
	}
}

// wakeBehindGap gossips with a member that a walk has reached past others, unless the node is calm. All members whose
// rounds lead to that member may be silent, and it would stay calm until the first verdict.
func (n *quiet) wakeBehindGap(c call, o outcome) {
	if o == answered && c.alwaysCounts && c.to == n.walk.peer && c.at == n.walk.at && n.find(c.to) != nil && !n.calm() {
		n.count()
		id := n.send(c.to, n.gossipFor(c.to))
		n.calls[id] = call{to: c.to, at: max(n.clock, c.at+1), round: never} // not the walk's own call, even at the same instant
	}
}

// Gap returns the answer to a message, which its sender gets in [Delivered]. It matters only with [Config.Quiet],
// where each node monitors its successor by sending it a summary of the member list. True asks the sender to call the
// next member too, because this node cannot reach its own successor or has a different member list.
func (n *Node) Gap(m gossip.Message) bool {
	q, quiet := n.strategy.(*quiet)
	s, summary := m.(gossip.Summary)
	return quiet && summary && (q.walk.gap || q.walk.lastGap || s.Mark != q.ownMark())
}

// Knows reports whether the node knows another node called a. That includes failed members that it no longer gossips
// about.
func (n *Node) Knows(a gossip.Address) bool {
	q, quiet := n.strategy.(*quiet)
	return n.find(a) != nil || quiet && q.remembers(a)
}

// noteUncalled tells the agreement whether nobody can call the node. Some member watches each other one, and a member
// that holds the node failed answers its summary with a gap.
func (n *quiet) noteUncalled() {
	since := max(n.calledAt, n.clock-n.now.Sub(n.state.Woke()))
	uncalled := n.watched > 0 && n.firstGapAt > since && n.lastGapAt-n.firstGapAt >= 2*n.timing.Fail &&
		n.clock-n.lastGapAt < n.stall+n.timing.Fail
	if n.firstGapAt <= since {
		n.firstGapAt = n.lastGapAt
	}
	if uncalled != n.uncalled {
		n.uncalled = uncalled
		n.decide(agreement.Uncalled(uncalled))
	}
}
