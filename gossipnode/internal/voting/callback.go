package voting

import (
	"maps"
	"slices"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/internal/gossip"
)

// A process may be able to call its peers although no peer can call it, because its name does not resolve or its port
// is blocked. Programs must not route to such a process, and its view of the cluster is wrong.
//
// So a quiet node reads a message only if some member has reached its sender by name. Any other message waits while the
// node calls the sender back. A process thus enters the gossip only through a member that has reached it, and the
// other members need not reach it themselves. A process that was declared failed must be reached again.
//
// If a call back fails, the fault may be the node's own. So it refers the sender to another member, which then greets
// it. A referral is a digest of one name without a generation.

// awaitedCallBacks holds the messages that wait for a call back.
type awaitedCallBacks struct {
	// waiting holds each sender's first message, which decides who joins whom, and the later ones: see replaces.
	waiting map[gossip.Address][]waitingMessage
	// answers holds the last answer of each peer that was not running.
	answers map[gossip.Address]recentAnswer
	// nextReferral is the earliest time of the next referral.
	nextReferral time.Duration
	// nextGreeting is the earliest time at which greetListed calls another name.
	nextGreeting time.Duration
}

type recentAnswer struct {
	by gossip.Identity
	at time.Duration
}

type waitingMessage struct {
	message gossip.Message
	arrived time.Duration
}

// maxCallBacks limits the senders whose messages wait. While all of them are being called, the messages of further
// senders are dropped, as if they had been lost.
const maxCallBacks = 64

// screen handles a peer's message, now or when the peer has answered a call back.
func (n *Quiet) screen(from gossip.Address, m gossip.Message) {
	n.incoming.calledAt = n.clock
	n.noteStranger(from)
	if n.isForEarlierProcess(m) {
		m = aged(m, n.clock+n.timing.Fail)
	}
	switch g, ok := m.(gossip.Gossip); {
	case IsCallBack(m): // it needs only its answer
	case ok && isReferral(g) && !n.Leaving() && n.watches(from):
		n.greetReferred(g.Digest[0].Address)
	case n.Leaving() || n.reachable(from, asMatrix(m)):
		n.read(from, m)
		n.readIntroduced()
	default:
		n.followHint(m)
		n.callBack(from, m)
	}
}

// isForEarlierProcess reports whether a message lists an earlier process of the node. Its call may then have waited for
// seconds, until the machine was back, so its ages do not prove that anybody else still runs.
func (n *Quiet) isForEarlierProcess(m gossip.Message) bool {
	if n.clock >= n.longestCall() {
		return false
	}
	listed, ok := gossip.DigestIn(m).Get(n.self)
	return ok && listed.Generation < n.own().Generation
}

// reachable reports whether a message needs no call back. A farewell needs none, because its sender refuses all calls.
func (n *Quiet) reachable(from gossip.Address, m gossip.Matrix) bool {
	sender, _ := m.Digest.Get(from)
	if a, ok := n.callBacks.answers[from]; ok && n.clock-a.at < n.timing.Fail/2 && !a.by.Excludes(from, sender.Generation) {
		return true
	}
	own := slices.IndexFunc(m.Digest, func(e gossip.DigestEntry) bool { return e.Address == from })
	if own < 0 {
		status, _ := n.state.Status(from)
		return active(status)
	}
	return n.runs(m.Digest[own]) || n.introduced(m.Digest[own]) || m.Rows != nil && m.Rows[own].Left
}

// introduced reports whether the node knows a process from its peers' gossip, but has had no sign of life from it.
func (n *Quiet) introduced(process gossip.DigestEntry) bool {
	status, _ := n.state.Status(process.Address)
	e := n.Peer(process.Address)
	return e != nil && e.Entry().Generation == process.Generation && status == agreement.Unknown
}

// readIntroduced reads the waiting messages of the senders that gossip has introduced in the meantime.
func (n *Quiet) readIntroduced() {
	for _, from := range slices.Sorted(maps.Keys(n.callBacks.waiting)) {
		if slices.ContainsFunc(n.callBacks.waiting[from], func(w waitingMessage) bool {
			own, ok := gossip.DigestIn(w.message).Get(from)
			return ok && n.introduced(own)
		}) {
			n.readWaiting(from, 0)
		}
	}
}

// readWaiting reads the messages of a sender that have waited for less than Config.Stall, and drops the older ones.
// It also drops those of another process than by, which has answered at the sender's address.
func (n *Quiet) readWaiting(from gossip.Address, by gossip.Identity) {
	waiting := n.callBacks.waiting[from]
	delete(n.callBacks.waiting, from)
	for _, w := range waiting {
		own, _ := gossip.DigestIn(w.message).Get(from)
		if waited := n.clock - w.arrived; waited < n.stall && !by.Excludes(from, own.Generation) {
			n.read(from, aged(w.message, waited))
		}
	}
}

// callBack keeps a message, and sends its sender an empty digest unless another call to it is under way.
func (n *Quiet) callBack(from gossip.Address, m gossip.Message) {
	earlier, ok := n.callBacks.waiting[from]
	if !ok && len(n.callBacks.waiting) == maxCallBacks {
		maps.DeleteFunc(n.callBacks.waiting, func(a gossip.Address, _ []waitingMessage) bool { return !n.waitsFor(a, 0) })
		if len(n.callBacks.waiting) == maxCallBacks {
			return
		}
	}
	var kept []waitingMessage
	for _, w := range earlier {
		if n.clock-w.arrived < n.stall && (kept == nil || !n.replaces(m, w.message)) {
			kept = append(kept, w)
		}
	}
	n.callBacks.waiting[from] = append(kept, waitingMessage{m, n.clock})
	if n.calling(from) {
		return
	}
	if kept != nil { // the last call is late, or has failed
		n.refer(from)
		n.greetListed(from)
	}
	n.Count()
	n.track(n.Send(from, gossip.Gossip{}), purpose{isSearch: true, callsBack: true})
}

// replaces reports whether a waiting message can be dropped for a later one. Gossip that names this node may be the
// member list, which a peer sends only once, so partial gossip does not replace it.
func (n *Quiet) replaces(later, earlier gossip.Message) bool {
	_, names := gossip.DigestIn(later).Get(n.self)
	_, named := gossip.DigestIn(earlier).Get(n.self)
	return later.Kind() == earlier.Kind() && (names || !named)
}

// refer asks a random member to call a sender that the node cannot reach. It does so at most once in T_fail/4.
func (n *Quiet) refer(sender gossip.Address) {
	if n.clock < n.callBacks.nextReferral {
		return
	}
	var helpers []gossip.Address
	for a, e := range n.Peers {
		if a != sender && votes(e) && !n.state.Doubtful(a) {
			helpers = append(helpers, a)
		}
	}
	if helper, ok := gossip.Pick(n.rand, helpers); ok {
		n.callBacks.nextReferral = n.clock + n.timing.Fail/4
		n.Count()
		n.Send(helper, gossip.Gossip{Digest: gossip.Digest{{Address: sender, AppVersion: gossip.AppVersion}}})
	}
}

// greetListed calls one unknown name from the messages of a sender that the node cannot reach. That sender may be a seed
// whose own name does not work, and the only link between the nodes that have called it.
func (n *Quiet) greetListed(sender gossip.Address) {
	if n.clock < n.callBacks.nextGreeting {
		return
	}
	var unknown []gossip.Address
	for _, w := range n.callBacks.waiting[sender] {
		for _, e := range gossip.DigestIn(w.message) {
			if a := e.Address; a != sender && a != n.self && n.Peer(a) == nil && !n.Ignores(e) && !n.waitsFor(a, 0) {
				unknown = append(unknown, a)
			}
		}
	}
	if a, ok := gossip.Pick(n.rand, unknown); ok {
		n.callBacks.nextGreeting = n.clock + n.timing.Fail/4
		// A summary is small, so a forged message cannot make the node send its whole list to any host.
		n.track(n.sendSummary(a), purpose{isSearch: true})
	}
}

func isReferral(g gossip.Gossip) bool {
	return len(g.Digest) == 1 && g.Digest[0].Generation == 0 && g.Digest[0].Heartbeat == 0
}

// greetReferred sends a SYN to a name that a peer cannot reach, unless the node calls that name anyway.
func (n *Quiet) greetReferred(a gossip.Address) {
	if a != n.self && !n.watches(a) && !n.calling(a) {
		n.searchWithSyn(a)
	}
}

// noteReach handles the end of any call but a TCP probe or a hint. After an answer it reads the messages that have waited for
// one.
func (n *Quiet) noteReach(c call, o callOutcome) {
	b := &n.callBacks
	if o != answered && o != unsupported || c.by.Identity.Excludes(c.To, 0) {
		if c.callsBack && b.waiting[c.To] != nil {
			n.refer(c.To)
			n.greetListed(c.To)
		}
		return
	}
	n.readWaiting(c.To, c.by.Identity)
	if status, _ := n.state.Status(c.To); !active(status) {
		maps.DeleteFunc(b.answers, func(_ gossip.Address, a recentAnswer) bool { return n.clock-a.at >= n.timing.Fail })
		b.answers[c.To] = recentAnswer{c.by.Identity, n.clock}
	}
}

// aged returns a copy of m in which the heartbeats are older by the time that m has waited.
func aged(m gossip.Message, waited time.Duration) gossip.Message {
	matrix, ok := m.(gossip.Matrix)
	if !ok {
		return m
	}
	matrix.Rows = slices.Clone(matrix.Rows)
	for i, row := range matrix.Rows {
		if row.Age < gossip.MaxAge { // that age marks a failed member
			matrix.Rows[i].Age = min(row.Age+waited, gossip.MaxAge-gossip.AgeUnit)
		}
	}
	return matrix
}

// IsCallBack reports whether a message only checks that its receiver can be called.
func IsCallBack(m gossip.Message) bool {
	g, ok := m.(gossip.Gossip)
	return ok && len(g.Digest) == 0
}
