package story

import (
	"maps"
	"slices"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/script/timeline"
	"gossiprpc/internal/viewer"
)

// NodeVerdictReporter adds the suspect matrix and the verdicts to the stream of a cluster without a monitor. It has the
// rule by which scripts are judged. The jurors are the nodes that are not down, paused or cut off. A node has failed
// when some juror has declared it failed, and all others that know of it have given it up too.
type NodeVerdictReporter struct {
	// Partial is true if the stream lacks the opinions of some jurors. The caller then puts the verdicts.
	Partial bool

	next     func(time.Duration, viewer.Event)
	nodes    []*member // by index
	faults   viewer.Faults
	faultsAt time.Duration
}

// Instant is the time within which faults take precedence over a start. A script can start and kill a process in one
// instant, and a replay then has the start after both actions.
const Instant = time.Millisecond

type member struct {
	name          string
	view          map[int]harness.Opinion // nil while it has no process
	juror, failed bool
}

// NewNodeVerdictReporter returns a NodeVerdictReporter that passes all events on to next.
func NewNodeVerdictReporter(next func(time.Duration, viewer.Event)) *NodeVerdictReporter {
	return &NodeVerdictReporter{next: next}
}

// Put takes the next event of the stream.
func (j *NodeVerdictReporter) Put(at time.Duration, e viewer.Event) {
	if v, ok := e.(viewer.Verdict); ok {
		j.pass(at, v)
		return
	}
	j.next(at, e)
	switch e := e.(type) {
	case viewer.Node:
		if e.Index == len(j.nodes) {
			j.nodes = append(j.nodes, &member{name: e.Name})
		}
	case viewer.Start:
		if e.Node != nil {
			n := j.nodes[*e.Node]
			n.name, n.view = e.Who, map[int]harness.Opinion{}
			if at > j.faultsAt+Instant { // an orchestrator may start a process before the script does
				j.faults.Down = maps.Clone(j.faults.Down)
				delete(j.faults.Down, e.Who)
			}
			j.next(at, viewer.Row{By: *e.Node, Suspect: []int{}})
			j.chooseJurors(at)
		}
	case viewer.Faults:
		j.faults, j.faultsAt = e, at
		j.chooseJurors(at)
	case viewer.Status:
		view, opinion := j.nodes[e.Node].view, harness.Opinion(e.Status)
		if view == nil {
			return // the last steps of a process that is ending
		}
		if Suspects(opinion) != Suspects(view[e.Of]) {
			j.next(at, viewer.Cell{By: e.Node, Of: e.Of, Suspect: Suspects(opinion)})
		}
		view[e.Of] = opinion
		j.judge(at, e.Of)
	}
}

// Votes reports whether the nodes of a protocol vote on failures when they have no monitor.
func Votes(s protocol.Spec) bool { return catalog.Parameters{Protocol: s}.Votes(!s.Decides()) }

// Suspects reports whether the web UI shows an opinion as a suspicion. A member that has left is not suspected.
func Suspects(o harness.Opinion) bool { return o == harness.Suspected || o == harness.Failed }

func (j *NodeVerdictReporter) ended(n *member) bool {
	return timeline.ProcessState(j.faults.Down[n.name]).Ended()
}

// chooseJurors reports whose opinions count now, and the verdicts that follow from that.
func (j *NodeVerdictReporter) chooseJurors(at time.Duration) {
	cutOff := slices.Concat(j.faults.Groups...)
	runs := func(n *member) bool { return (n.view != nil || j.Partial) && j.faults.Down[n.name] == "" }
	judges := func(n *member) bool { return runs(n) && !slices.Contains(cutOff, n.name) }
	if len(cutOff) > 0 && !slices.ContainsFunc(j.nodes, judges) {
		judges = func(n *member) bool { return runs(n) && slices.Contains(j.faults.Groups[0], n.name) }
	}
	for i, n := range j.nodes {
		if j.ended(n) {
			n.view = nil
		}
		if n.juror != (judges(n) && n.view != nil) {
			n.juror = !n.juror
			j.next(at, viewer.Voice{Node: i, Eligible: n.juror})
		}
	}
	for i := range j.nodes {
		j.judge(at, i)
	}
}

// pass reports the caller's verdict, if it is new, with the jurors that are known to share it.
func (j *NodeVerdictReporter) pass(at time.Duration, v viewer.Verdict) {
	if v.Failed {
		v.By = append(v.By, j.opinions(v.Node)[harness.Failed]...)
	}
	if n := j.nodes[v.Node]; n.failed != v.Failed {
		n.failed = v.Failed
		j.next(at, v)
	}
}

// opinions lists the other jurors by their opinion of a node.
func (j *NodeVerdictReporter) opinions(node int) map[harness.Opinion][]int {
	by := map[harness.Opinion][]int{}
	for i, other := range j.nodes {
		if other.juror && i != node {
			by[other.view[node]] = append(by[other.view[node]], i)
		}
	}
	return by
}

// judge reports the verdict on a node, if it has changed.
func (j *NodeVerdictReporter) judge(at time.Duration, node int) {
	if j.Partial {
		return
	}
	n, by := j.nodes[node], j.opinions(node)
	accusers, defenders := by[harness.Failed], by[harness.Alive]
	if len(by) == 0 && n.juror {
		defenders = []int{node} // the only juror
	}
	// A restarted juror suspects a dead node among its seeds. That is no sign of life.
	if !n.failed || !j.ended(n) || len(accusers) == 0 {
		defenders = append(defenders, by[harness.Suspected]...)
	}
	switch {
	case !n.failed && len(defenders) == 0 && len(accusers) > 0:
		n.failed = true
		j.next(at, viewer.Verdict{Node: node, Failed: true, By: accusers})
	case n.failed && len(defenders) > 0:
		n.failed = false
		j.next(at, viewer.Verdict{Node: node, By: defenders})
	case n.failed && len(accusers) == 0 && len(by[harness.Left]) == 0:
		n.failed = false
		j.next(at, viewer.Verdict{Node: node, By: []int{}, Forgotten: true})
	}
}
