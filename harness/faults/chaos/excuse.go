package chaos

import (
	"slices"
	"time"

	"gossiprpc/harness"
)

// Excuse is a reason for which a running node may be declared dead. It applies during its
// fault, and afterwards for as long as the cluster may need to recover.
type Excuse string

// All excuses. Faults of other nodes, the monitor or the provider are no excuse. A node is
// never declared dead if its heartbeats reach the monitor or if an observer hears from it.
const (
	WasDown      Excuse = "the node itself was down or paused"
	WasCutOff    Excuse = "the node itself was cut off from the monitor's side, or from another node"
	OnlyGossiped Excuse = "under random, the node and another one were cut off from the monitor"
	RingFlooded  Excuse = "the node was cut off from the monitor just after the provider had listed many silent names"
	WasSlow      Excuse = "the node itself was slow"
	PeersLossy   Excuse = "messages between nodes were lost or late"
	LinksLossy   Excuse = "messages to the monitor were lost or late"
)

// excuses records which nodes are excused, and until when.
type excuses struct {
	of     func(Fault) []excused // the excuses that a fault gives now
	direct bool                  // only a node's own messages count as news of it
	nodes  []string              // all nodes of the cluster, including newcomers
	linger time.Duration         // how long an excuse outlasts its fault
	spells map[excused]*spell
	faults []*inflicted // faults that have not ended
}

// inflicted is a fault and what it excuses, which can change when a node starts.
type inflicted struct {
	fault   Fault
	excuses []excused
}

// excused is a reason and the node to which it applies. The name "" stands for all nodes.
type excused struct {
	why  Excuse
	node string
}

func newExcuses(linger time.Duration, nodes []string) *excuses {
	e := &excuses{nodes: nodes, linger: linger, spells: map[excused]*spell{}}
	e.of = e.towardsMonitor
	return e
}

type spell struct {
	open  int
	until time.Duration // end of the excuse, valid if open is 0
}

// towardsMonitor returns the excuses that a fault gives for the monitor's verdicts.
func (e *excuses) towardsMonitor(f Fault) []excused {
	var out []excused
	each := func(why Excuse, names []string) {
		for _, name := range names {
			out = append(out, excused{why, name})
		}
	}
	switch f.Kind {
	case Crash, Unplug, Pause:
		each(WasDown, f.Who)
	case Cut:
		if nodes := onlyNodes(f.Who); len(nodes) == 2 {
			each(WasCutOff, nodes)
		} else if slices.Contains(f.Who, harness.Monitor) {
			each(OnlyGossiped, nodes)
		}
	case OldNames:
		each(RingFlooded, []string{""})
	case Apart:
		each(WasCutOff, f.Who)
	case Partition:
		if beyond := e.beyond(f.Who); len(beyond) < len(e.nodes) {
			each(WasCutOff, beyond)
		} else { // only the monitor is cut off
			each(OnlyGossiped, beyond)
		}
	case Slow:
		each(WasSlow, f.Who)
	case Lose, Reorder:
		each(map[Links]Excuse{Peers: PeersLossy, Servers: LinksLossy}[f.links()], []string{""})
	}
	return out
}

// beyond returns the nodes that a partition cuts off from the monitor.
func (e *excuses) beyond(group []string) []string {
	return slices.DeleteFunc(slices.Clone(e.nodes), func(n string) bool {
		return slices.Contains(group, n) == slices.Contains(group, harness.Monitor)
	})
}

func onlyNodes(names []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(n string) bool { return n == harness.Monitor || n == harness.Provider })
}

func (e *excuses) begin(f Fault) *inflicted {
	i := &inflicted{f, e.of(f)}
	e.faults = append(e.faults, i)
	e.open(i.excuses)
	return i
}

func (e *excuses) end(i *inflicted, now time.Duration) {
	e.faults = slices.DeleteFunc(e.faults, func(o *inflicted) bool { return o == i })
	e.close(i.excuses, now)
}

// join adds a node.
func (e *excuses) join(name string, now time.Duration) {
	e.nodes = append(e.nodes, name)
	e.renew(now)
}

// renew updates the excuses of current faults after a node has started: its side of a partition has
// become larger.
func (e *excuses) renew(now time.Duration) {
	for _, i := range e.faults {
		was := i.excuses
		i.excuses = e.of(i.fault)
		e.open(i.excuses)
		e.close(was, now)
	}
}

func (e *excuses) open(all []excused) {
	for _, x := range all {
		if e.spells[x] == nil {
			e.spells[x] = &spell{}
		}
		e.spells[x].open++
	}
}

func (e *excuses) close(all []excused, now time.Duration) {
	for _, x := range all {
		if s := e.spells[x]; s != nil && s.open > 0 {
			s.open--
			s.until = now + e.linger
		}
	}
}

// endAll ends all faults.
func (e *excuses) endAll(now time.Duration) {
	e.faults = nil
	for _, s := range e.spells {
		if s.open > 0 {
			s.open, s.until = 0, now+e.linger
		}
	}
}

// find returns the excuse for a failure verdict about a node, or "" if there is none.
func (e *excuses) find(node string, now time.Duration) Excuse {
	holds := func(why Excuse, name string) bool {
		s := e.spells[excused{why, name}]
		return s != nil && (s.open > 0 || now < s.until)
	}
	for _, why := range []Excuse{WasDown, WasCutOff, WasSlow, PeersLossy, LinksLossy} {
		for _, name := range []string{node, ""} {
			if holds(why, name) {
				return why
			}
		}
	}
	// The node's rounds may all have gone to peers that cannot tell the monitor.
	another := func(name string) bool { return name != node && holds(OnlyGossiped, name) }
	if e.direct && holds(OnlyGossiped, node) && slices.ContainsFunc(e.nodes, another) {
		return OnlyGossiped
	}
	if holds(OnlyGossiped, node) && holds(RingFlooded, "") {
		return RingFlooded
	}
	return ""
}

// Tally counts the faults of plans, and the verdicts that had to be excused.
type Tally struct {
	Faults  map[Kind]int
	Excused map[Excuse]int
}

func newTally() Tally { return Tally{Faults: map[Kind]int{}, Excused: map[Excuse]int{}} }

// Add adds the counts of another run.
func (t Tally) Add(o Tally) {
	for k, n := range o.Faults {
		t.Faults[k] += n
	}
	for k, n := range o.Excused {
		t.Excused[k] += n
	}
}
