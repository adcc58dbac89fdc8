package settings

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/detector"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/detectors"
	"gossiprpc/harness/internal/script/syntax"
	"gossiprpc/harness/internal/support/targets"
	"gossiprpc/harness/scenario"
)

// Options returns the settings as the options of a scenario, without backend and progress.
func (v Values) Options() scenario.Options {
	o, d, named := scenario.DefaultOptions(), v.Choice, withoutRules(v.Choice)
	o.Protocol, o.Chosen, o.Nodes, o.Speed, o.Timing = d.Base(), &named, v.Nodes, v.Speed, v.intervals()
	o.Freshness, o.Detector, o.Agree, o.Alone = d.Freshness, d.Detector, v.Agree, d.Alone()
	o.Voting = d.Voting
	o.Seed, o.Begin, o.Power, o.Key = v.Seed, scenario.Begin(v.Begin), v.Power(), v.Key
	o.Variables, o.OwnVerdicts = v.script.variables, !v.Given("MONITOR") && !v.watched()
	if v.Given("LOSS") {
		o.Loss = v.Loss
	}
	if v.target.Replaces {
		o.Adjust, o.Varied = v.impose, true
	}
	return o
}

// watched reports whether the command has a monitor by default, because it shows the cluster live.
func (v Values) watched() bool {
	return v.target.Monitored || v.Given("LIVE_PAGE") && v.Page && v.target.hasFlag("LIVE_PAGE")
}

// withoutRules returns the detector that [detectors.Detector.Base] names.
func withoutRules(d detectors.Detector) detectors.Detector {
	d.Parameters, d.Speed, d.Judges = catalog.DefaultParameters(d.Protocol), 1, harness.JudgesOf(false, d.Foreign())
	return d
}

const ownValue = "the script's cluster line overrides it"

// script is the script that the settings are for.
type script struct {
	syntax.Script
	text      []byte                 // nil if the command has no script
	variables map[string]string      // in addition to those that all scripts have
	facts     syntax.ConditionValues // what is known about its conditions
}

// clusterLine returns the script's cluster line for some values of $NODES, $PROTOCOL and $SPEED.
func (s script) clusterLine(nodes int, protocol string, speed float64) (_ syntax.Line, sure bool) {
	variables := map[string]string{"NODES": fmt.Sprint(nodes), "PROTOCOL": protocol, "SPEED": fmt.Sprint(speed)}
	maps.Copy(variables, s.variables)
	return s.Assume(s.facts).Cluster(variables)
}

// scripted returns the number of nodes and the detector that the script's cluster line states literally. nodes is 0
// for $NODES, and named is false for $PROTOCOL.
func (v Values) scripted() (nodes int, d detectors.Detector, named bool) {
	line, sure := v.script.clusterLine(0, "", 1)
	if line.Args == nil {
		return 0, d, false
	}
	if sure {
		nodes, _ = strconv.Atoi(line.Args[0]) // the run reports mistakes, with their lines
	}
	d, err := detectors.Parse(line.Args[1])
	return nodes, d, err == nil && (sure || d.Foreign()) // another system needs its backend before the run
}

// withScript chooses between d, from the settings, and the detector that the script names. It leaves out the script's
// suffixes, such as +phi, which the run applies itself.
func (in *allFields) withScript(d detectors.Detector) detectors.Detector {
	_, own, named := in.scripted()
	if named && own.Speed == d.Speed {
		d.Speed = 1 // both have the same :speed, which must apply only once
	}
	// Another system takes the place of this project's nodes in any script.
	stays := own.Base() == d.Base() || in.target.Replaces || d.Foreign() && !own.Foreign()
	if !named || in.Given("PROTOCOL") && stays {
		return d
	}
	if in.Given("PROTOCOL") {
		in.overruled["PROTOCOL"] = ownValue + "; write $PROTOCOL in that line"
	} else {
		in.typed["PROTOCOL"] = rawValue{"protocol", own.Base(), "the script"}
	}
	if d.Runs == detectors.Command {
		own.Runs, own.Source = d.Runs, d.Source
	}
	return withoutRules(own)
}

// followScript records the cluster that the script will start, and decides whether it has a monitor.
func (in *allFields) followScript() {
	line, sure := in.script.clusterLine(in.Nodes, in.Choice.Base(), in.Speed)
	in.relative = slices.DeleteFunc(slices.Clone(line.Args), func(arg string) bool { return !syntax.IsRelative(arg) })
	if !sure {
		o := in.Options()
		if in.script.text == nil && strings.HasPrefix(in.target.name, targets.Scenarios) {
			in.judge(in.Choice.Alone() || o.OwnVerdicts && in.Choice.Protocol.Decides())
		}
		return
	}
	o := in.Options()
	o.Varied = true // only the whole script tells whether an option has an effect
	d, cluster, ok := o.Planned([]byte(line.Quoted()))
	if !ok {
		return
	}
	in.cluster = &cluster
	maps.Copy(in.overruled, in.Replaced(d, cluster))
	if nodes, _, _ := in.scripted(); nodes > 0 {
		in.Nodes = cluster.Nodes
	}
	in.judge(cluster.Alone())
}

// impose overrides the script's cluster with the settings that the user has given.
func (v Values) impose(s *harness.ClusterSpec) {
	d := v.Choice
	if v.Given("NODES") {
		s.Nodes = v.Nodes
	}
	if v.Given("PROTOCOL") {
		if s.Timing == v.TimingOf(s.Protocol).Scaled(s.Speed) {
			s.Timing = d.Timing.Scaled(s.Speed)
		}
		s.Protocol = d.Protocol
	}
	if v.Given("FRESHNESS") {
		s.Freshness = d.Freshness
	}
	if v.Given("DETECTOR") && s.Detector.Rule != d.Detector.Rule {
		s.Detector = d.Detector
	}
	if v.Given("PHI_THRESHOLD") && s.Detector.Rule == detector.Phi {
		s.Detector.Threshold = v.Threshold
	}
	if s.Voting = d.Voting.Scaled(s.Speed).Or(s.Voting); v.Given("QUORUM") { // 0 is a value too
		s.Quorum = d.Quorum
	}
	s.Timing, s.Seed = v.withoutRelative(v.Intervals).Scaled(s.Speed).Or(s.Timing), v.Seed
}

// withoutRelative clears the intervals on which the cluster line builds. They do not compete with the line's values.
func (v Values) withoutRelative(t protocol.Timing) protocol.Timing {
	for _, option := range v.relative {
		switch name, _, _ := strings.Cut(option, "="); name {
		case "heartbeat":
			t.Heartbeat = 0
		case "gossip":
			t.Gossip = 0
		case "fail":
			t.Fail = 0
		}
	}
	return t
}

// Replaced returns the settings that a script's cluster line overrides. d and s are the result of that line.
func (v Values) Replaced(d detectors.Detector, s harness.ClusterSpec) Reasons {
	r, t := Reasons{}, v.withoutRelative(v.intervals()).Scaled(s.Speed).Or(s.Timing)
	r.Add(s.Nodes != v.Nodes, "NODES", ownValue+"; write $NODES in that line")
	r.Add(d.Base() != v.Choice.Base() && !v.target.Replaces, "PROTOCOL", ownValue+"; write $PROTOCOL in that line")
	voting := v.Choice.Voting.Scaled(s.Speed).Or(s.Voting)
	for name, differs := range map[string]bool{
		"STALL": s.Stall != voting.Stall, "OUTAGE": s.Outage != voting.Outage, "QUORUM": s.Quorum != v.Choice.Quorum,
		"HEARTBEAT": s.Timing.Heartbeat != t.Heartbeat,
		"GOSSIP":    s.Timing.Gossip != t.Gossip && !detectors.IgnoresGossip(s.Protocol, s.Alone()),
		"FAIL":      s.Timing.Fail != t.Fail, "FRESHNESS": s.Freshness != v.Freshness, "AGREE": s.Agree() && !v.Agree,
		"DETECTOR": s.Detector.Rule != v.Choice.Detector.Rule, "PHI_THRESHOLD": s.Detector.Threshold != v.Threshold,
		"MONITOR": s.Alone() != v.Choice.Alone(), "SEED": s.Seed != v.Seed, "KEY": s.Key != v.Key,
	} {
		r.Add(differs, name, ownValue)
	}
	return r
}
