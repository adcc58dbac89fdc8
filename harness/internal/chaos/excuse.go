package chaos

import (
	"slices"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/scenario"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/machine"
)

// The excuses beside [scenario.WasDown]. Each applies during its fault, and for 2 T_fail
// afterwards. Faults of other nodes, the monitor or the provider are no excuse by themselves.
const (
	WasCutOff    scenario.Excuse = "the node itself was cut off from the monitor's side, or from another node"
	OnlyGossiped scenario.Excuse = "under random, the node and another one were cut off from the monitor"
	NewsLost     scenario.Excuse = "under random, the node was cut off from the monitor and another one restarted"
	NewsErased   scenario.Excuse = "under random, the node was cut off from the monitor and another one was forgotten"
	WasSlow      scenario.Excuse = "the node itself was slow"
	PeersLossy   scenario.Excuse = "messages between nodes were lost or late"
	LinksLossy   scenario.Excuse = "all heartbeats of the node were lost or late for T_fail"

	reportsLost scenario.Excuse = "the node was cut off from the monitor, and its observers' reports were lost or late"
)

// faultEffect is a way in which faults affect a node.
type faultEffect int

const (
	down       faultEffect = iota // it has ended or is paused
	restarted                     // it has just lost what it knew
	erased                        // the monitor was just told to forget it, with its opinions
	joining                       // it waits for the provider, and takes no messages
	slowed                        // it needs time for each event
	unheard                       // its heartbeats may not reach the monitor in time
	offMonitor                    // it cannot call the monitor, but no partition cuts it off from other nodes
	cutOff                        // a partition cuts it off from the monitor and some nodes, or a cut from a node
	unreached                     // a bad link keeps one node from calling another: see pair
	parted                        // the same, by a partition
	missed                        // a message between it and the monitor was lost or late
	missedTwo                     // the same has happened before; the time is that of the earlier message
	missedBeat                    // a heartbeat was lost or late, and the monitor has heard none since
	missedFrom                    // the first of an unbroken row of such heartbeats
	missedAll                     // that row spans T_fail

	// This affects the whole cluster, whose name is "".
	peersLossy // see severe
)

type affectedNode struct {
	by   faultEffect
	node string
}

// note records whether a node has a trouble now.
func (l *faultEffectLog) note(by faultEffect, node string, has bool) {
	if key := (affectedNode{by, node}); has {
		l.last[key] = lasting
	} else if l.last[key] == lasting {
		l.last[key] = l.world.Elapsed()
	}
}

// had reports whether a node has had a trouble within the time d.
func (l *faultEffectLog) had(by faultEffect, node string, d time.Duration) bool {
	at, ever := l.last[affectedNode{by, node}]
	return ever && l.world.Elapsed()-at < d
}

// lately reports whether a trouble can still explain a verdict.
func (l *faultEffectLog) lately(by faultEffect, node string) bool {
	return l.had(by, node, l.excusing())
}

// excusing returns for how long after its end a fault explains a verdict.
func (l *faultEffectLog) excusing() time.Duration { return 2 * l.parameters.Timing.Fail }

// pair names the calls of one node to another.
func pair(from, to string) string { return from + ">" + to }

// leastLoss is the least share of lost or late messages between nodes that can explain a verdict.
const leastLoss = 0.2

// severe reports whether a network loses or delays enough messages to explain a verdict.
func severe(n sim.Network) bool { return n.Loss+n.Reorder >= leastLoss }

// isBeat reports whether a request ends a node's silence at the monitor.
func isBeat(r machine.Request) bool {
	switch r.(type) {
	case machine.Heartbeat, machine.Register, machine.Report:
		return true
	}
	return false
}

// missBeat notes a lost or late heartbeat. An interval in which the node has sent none breaks the row, because the
// network is not to blame for it. A heartbeat may wait for half an interval, also at both ends of the row.
func (l *faultEffectLog) missBeat(r machine.Request) {
	if !isBeat(r) {
		return
	}
	node, now, t := r.Sender().Name(), l.world.Elapsed(), l.parameters.Timing
	if !l.had(missedBeat, node, t.Heartbeat*7/4) {
		l.last[affectedNode{missedFrom, node}] = now
	}
	l.last[affectedNode{missedBeat, node}] = now
	if !l.had(missedFrom, node, t.Fail-3*t.Heartbeat) {
		l.last[affectedNode{missedAll, node}] = now
	}
}

// miss notes a lost or late message between a node and the monitor. Two can hold up the node's fault vector for
// T_fail, because each costs a timeout and a wait for the retry.
func (l *faultEffectLog) miss(from, to string) {
	if from == harness.Monitor {
		from = to
	} else if to != harness.Monitor {
		return
	}
	if at, ever := l.last[affectedNode{missed, from}]; ever {
		l.last[affectedNode{missedTwo, from}] = at
	}
	l.last[affectedNode{missed, from}] = l.world.Elapsed()
}

// update notes the troubles of all nodes. It must be called after acts, before time passes.
func (l *faultEffectLog) update() {
	if l.steady() < 0 {
		return // nodes that have not started yet are not down
	}
	l.note(peersLossy, "", severe(l.world.Peers()))
	side, cutPeers := l.state.Side, l.updateLinks()
	servers := l.runs(harness.Monitor) && l.runs(harness.Provider) && !l.serversLossy()
	for _, n := range l.nodes {
		elsewhere := func(name string) bool { return side(name) != side(n) }
		beyond := elsewhere(harness.Monitor) && slices.ContainsFunc(l.nodes, elsewhere)
		l.note(down, n, !l.runs(n))
		l.note(restarted, n, false)
		l.note(erased, n, false)
		l.note(slowed, n, l.state.Work(n) > 0)
		l.note(unheard, n, !servers || !l.reports(n) || !l.linked(n, harness.Provider) || l.state.Work(n) > 0)
		l.note(offMonitor, n, !l.linked(n, harness.Monitor) && !beyond)
		l.note(cutOff, n, beyond || cutPeers[n])
	}
}

// updateLinks notes the troubles of all pairs of nodes, and returns the nodes that have a bad link to a peer.
func (l *faultEffectLog) updateLinks() map[string]bool {
	cutPeers, wasWhole := map[string]bool{}, l.wasWhole
	if l.wasWhole = l.whole(); wasWhole && l.whole() {
		return cutPeers // the pairs of hundreds of nodes would take most of a run's time
	}
	for _, a := range l.nodes {
		for _, b := range l.nodes {
			cut := l.link(a, b).Cut || l.link(b, a).Cut || l.broken(a, b)
			cutPeers[a], cutPeers[b] = cutPeers[a] || cut, cutPeers[b] || cut
			l.note(unreached, pair(a, b), cut)
			l.note(parted, pair(a, b), l.state.Side(a) != l.state.Side(b))
		}
	}
	return cutPeers
}

// excuse returns the reason for which the monitor may declare a running node dead, or "" if there is none. A node
// is never dead if its heartbeats reach the monitor or if an observer hears from it.
func (l *faultEffectLog) excuse(node string) scenario.Excuse {
	// Under random, all rounds of the node may have gone to peers that cannot tell the monitor.
	another := func(by faultEffect, within time.Duration) bool {
		had := func(name string) bool { return name != node && l.had(by, name, within) }
		return !l.parameters.Protocol.Hearsay(false) && slices.ContainsFunc(l.nodes, had)
	}
	// The monitor has only the reports of peers about a node that cannot call it.
	observes := func(peer string) bool { return peer != node && l.reports(peer) }
	losing := l.count(func(peer string) bool { return observes(peer) && l.lately(missedTwo, peer) })
	switch {
	case !l.had(unheard, node, l.patience.Heartbeats):
		return ""
	case l.lately(down, node):
		return scenario.WasDown
	case l.lately(cutOff, node):
		return WasCutOff
	case l.lately(slowed, node):
		return WasSlow
	case l.lately(peersLossy, ""):
		return PeersLossy
	case l.lately(missedAll, node):
		return LinksLossy
	case !l.lately(offMonitor, node):
		return ""
	case losing > 0 && losing == l.count(observes), another(missedTwo, l.excusing()):
		return reportsLost
	case another(offMonitor, l.excusing()):
		return OnlyGossiped
	case another(restarted, l.parameters.Timing.Fail):
		return NewsLost
	case another(erased, l.parameters.Timing.Fail):
		return NewsErased
	}
	return ""
}
