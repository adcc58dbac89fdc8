package rules

import (
	"fmt"
	"slices"
	"time"

	"gossiprpc/internal/gossip"
)

// checkReportTimes checks that a node reports a changed opinion at once, and otherwise once in each gossip interval.
// In a crowded cluster, reports wait for a heartbeat.
func (n *Node) checkReportTimes(s Step) (int, error) {
	switch {
	case n.crowded:
		return 0, nil
	case len(s.Opinions) > 0 && s.Vector == nil:
		return 0, fmt.Errorf("%s changed its opinion of %s, and did not report that at once",
			n.name(), n.run.name(s.Opinions[0].Peer))
	case len(s.Opinions) > 0:
		n.reports.last = s.At
	case s.Vector != nil && n.reports.tooSoon(s.At, n.Gossip):
		return 0, fmt.Errorf("%s sent more than one unchanged report in each interval of %s", n.name(), seconds(n.Gossip))
	}
	if gap, late := n.reports.overdue(s, n.Gossip); late {
		return 0, fmt.Errorf("%s was going to send no report for at least %s, but the interval is %s",
			n.name(), seconds(gap), seconds(n.Gossip))
	}
	return 0, nil
}

// ServerCalls is what a node's process has done with the monitor and the provider in response to one event. It follows
// the steps that the same event has caused.
type ServerCalls struct {
	At        time.Duration
	Ended     bool // the event is the end of a call to the monitor
	Failed    bool // that call has failed
	Calls     int  // new calls to the monitor
	Heartbeat bool // one of them is a heartbeat
	Vector    gossip.FaultVector
	Joins     bool // the node has called the provider in order to register
}

// unsentReports is what a node still has to tell the monitor.
type unsentReports struct {
	heartbeat  bool
	vector     gossip.FaultVector
	underWay   int
	registered bool // the first call has ended
	failed     bool // a call has failed, so later ones may wait for a retry
}

// Exchange checks that the node registers with the monitor first, and that its heartbeats and reports really leave the
// process. They may wait only for another call to the monitor.
func (n *Node) Exchange(e ServerCalls) {
	o := &n.outbox
	if o.underWay += e.Calls; e.Ended {
		o.underWay--
		o.registered, o.failed = true, o.failed || e.Failed
	}
	o.heartbeat = o.heartbeat && !e.Heartbeat
	if slices.Equal(o.vector, e.Vector) {
		o.vector = nil
	}
	const held = "%s held back its %s, although no call to the monitor was under way"
	switch {
	case n.Agree:
	case e.Joins && !o.registered:
		n.run.tallies[joining].note(e.At, 0, fmt.Errorf("%s registered with the provider before the monitor", n.name()))
	case o.underWay > 0 || o.failed || n.crowded:
	case o.heartbeat:
		n.run.tallies[heartbeat].note(e.At, 0, fmt.Errorf(held, n.name(), "heartbeat"))
	case o.vector != nil:
		n.run.tallies[reports].note(e.At, 0, fmt.Errorf(held, n.name(), "report"))
	}
}
