package scenario

import (
	"fmt"
	"strings"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/detector"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/plan"
	"gossiprpc/harness/internal/script/syntax"
)

// setup has the options, the script, and the cluster that they describe. It does not change after the cluster line.
type setup struct {
	options Options
	// script is empty in a session, whose lines come one by one.
	script syntax.Script
	// machines is the argument of a machines command before the cluster line, or 0.
	machines int

	// spec comes from the script's "cluster" command. spec.Nodes does not count nodes added later.
	spec plan.Cluster
	// pythonNodes is the number of nodes that the backend has started as Python programs.
	pythonNodes int
}

// pollInterval returns the time between two polls.
func (p *setup) pollInterval() time.Duration {
	return min(max(p.spec.Timing.Heartbeat/5, 20*time.Millisecond), 200*time.Millisecond)
}

// maxPollGap returns how long the verdicts may go unobserved before the run's result is unknown. It is at least 5 s,
// because a poll is no faster in a cluster with short intervals.
func (p *setup) maxPollGap() time.Duration { return max(5*time.Second, p.spec.Timing.Fail/2) }

// foreign reports whether the nodes are those of another system, such as memberlist.
func (p *setup) foreign() bool {
	_, ok := p.options.Backend.(harness.Foreign)
	return ok
}

// title returns the detector's full name.
func (p *setup) title() string {
	if foreign, ok := p.options.Backend.(harness.Foreign); ok {
		title, _ := foreign.System()
		return title
	}
	if p.spec.Program.Foreign() {
		return p.spec.Program.Label()
	}
	return p.spec.Protocol.Title
}

// judge names who declares nodes dead: the monitor, or the nodes themselves if there is none.
func (p *setup) judge() string {
	if p.options.Holds(harness.Monitor) {
		return "the monitor"
	}
	return "the cluster"
}

// judgeName returns the value of [Outcome.Judge].
func (p *setup) judgeName() string {
	return history.History{ByNodes: !p.options.Holds(harness.Monitor)}.Judge()
}

// variants returns the value of [Outcome.Rules].
func (p *setup) variants() (rules string) {
	if p.spec.Freshness == protocol.Emission {
		rules += "+emission"
	}
	if p.spec.Judges == harness.MonitorAndNodes { // without a monitor the nodes always vote
		rules += "+agree"
	}
	if p.spec.Detector.Rule == detector.Phi {
		rules += fmt.Sprintf("+phi:%g", p.spec.Detector.Threshold)
	}
	return rules
}

// unusual returns the value of [Outcome.Unusual]. It has the intervals before the speed divides them.
func (p *setup) unusual() string {
	var all []string
	add := func(name string, value, usual any) {
		if value != usual {
			all = append(all, fmt.Sprint(name, " ", value))
		}
	}
	t, usual := p.spec.Timing.Scaled(1/p.options.Speed), catalog.DefaultTiming(p.spec.Protocol)
	add("heartbeat", t.Heartbeat.Round(time.Microsecond), usual.Heartbeat)
	if p.spec.UsesGossip() {
		add("gossip", t.Gossip.Round(time.Microsecond), usual.Gossip)
	}
	add("fail", t.Fail.Round(time.Microsecond), usual.Fail)
	voting := p.spec.Voting.Scaled(1 / p.options.Speed)
	add("outage", voting.Outage.Round(time.Microsecond), time.Duration(0))
	add("stall", voting.Stall.Round(time.Microsecond), time.Duration(0))
	add("quorum", voting.Quorum, 0)
	add("loss", p.options.Loss, 0.0)
	if p.options.Power {
		all = append(all, "death power")
	}
	if p.pythonNodes > 0 {
		all = append(all, plural(p.pythonNodes, "Python node"))
	}
	return strings.Join(all, ", ")
}
