package settings

import (
	"cmp"
	"slices"
	"strings"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/detectors"
	"gossiprpc/harness/internal/plan"
	"gossiprpc/harness/internal/script/syntax"
	"gossiprpc/harness/internal/support/targets"
	"gossiprpc/harness/scenario"
)

// Options returns the settings as the options of a scenario, without backend and progress.
func (v Values) Options() scenario.Options {
	o, d, named := scenario.DefaultOptions(), v.Choice, withoutRules(v.Choice)
	o.Protocol, o.Chosen, o.Nodes, o.Speed, o.Timing = d.Base(), &named, v.Nodes, v.Speed, v.Intervals
	o.Freshness, o.Detector, o.Agree, o.Alone, o.Voting = d.Freshness, d.Detector, v.Agree, d.Alone(), d.Voting
	o.Seed, o.Begin, o.Power, o.Key = v.Seed, scenario.Begin(v.Begin), v.Power(), v.Key
	o.Variables, o.OwnVerdicts = v.script.row.Variables, !v.Given("MONITOR") && !v.watched()
	if v.Given("LOSS") {
		o.Loss = v.Loss
	}
	if v.target.Replaces {
		o.Overrides, o.Varied = v.overrides(o), true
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
	d.Suffixes = nil
	return d
}

const ownValue = "the script's cluster line overrides it"

// Row is a row of measure, which wins over all other sources.
type Row struct {
	// Values has the row's settings, and Variables its variables of the script.
	Values, Variables map[string]string
	// Axes has the name of an axis for each setting whose flag or variable this axis replaces.
	Axes map[string]string
	// Replaces has the settings that the cluster line loses: see [plan.Layer].
	Replaces []string
	// Passed has the settings that the cluster line takes from the row's variables. No flag overrides them.
	Passed []string
}

// script is the script that the settings are for.
type script struct {
	syntax.Script
	text     []byte        // nil if the command has no script
	possible syntax.Script // the lines that may run on the backend
	row      Row
}

// scripted returns the detector that the script's cluster line states literally. named is false for $PROTOCOL.
func (v Values) scripted() (d detectors.Detector, named bool) {
	line, sure := scenario.Options{Speed: 1, Variables: v.script.row.Variables}.ClusterLine(v.script.possible)
	if line.Args == nil || slices.Contains(v.script.row.Replaces, "protocol") {
		return d, false
	}
	d, err := detectors.ParseWithout(line.Args[1], v.script.row.Replaces)
	return d, err == nil && (sure || d.Foreign()) // another system needs its backend before the run
}

// withScript chooses between d, from the settings, and the detector that the script names. It leaves out the script's
// suffixes, such as +phi, which the run applies itself.
func (in *allFields) withScript(d detectors.Detector) detectors.Detector {
	own, named := in.scripted()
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
	o := in.Options()
	line, sure := o.ClusterLine(in.script.possible)
	if !sure {
		if in.script.text == nil && strings.HasPrefix(in.target.name, targets.Scenarios) {
			in.judge(in.Choice.Alone() || o.OwnVerdicts && in.Choice.Protocol.Decides())
		}
		return
	}
	cluster, err := o.Resolve(in.script.Script, line.Args)
	if err != nil {
		return // the run reports it, with its line
	}
	for _, setting := range plan.Settings() {
		name, why := Variable(setting), ownValue
		if setting == "nodes" || setting == "protocol" {
			why += "; write $" + name + " in that line"
		}
		in.overruled.Add(cluster.Overrides(in.asked(o), setting), name, why)
	}
	in.cluster, in.Nodes = &cluster, cluster.Nodes
	in.judge(cluster.Alone())
}

// asked returns what the flags, the variables and the config files ask for. o are their options.
func (v Values) asked(o scenario.Options) plan.Values {
	asked := o.Values()
	asked.Program, asked.Detector.Threshold = v.Choice, cmp.Or(o.Detector.Threshold, v.PhiThreshold)
	return asked
}

// overrides returns the layer of flags and variables, for a target in which they win over the script. The script
// keeps its key and its speed. It loses its seed, which would make all runs equal.
func (v Values) overrides(o scenario.Options) plan.Layer {
	l := plan.Layer{Values: v.asked(o), From: map[string]string{"seed": "SEED"}, Replaces: v.script.row.Replaces}
	for _, setting := range plan.Settings() {
		name := Variable(setting)
		if !v.Given(name) && slices.Contains(strings.Fields(targets.Timing), name) {
			name = "PROFILE"
		}
		if v.Given(name) && setting != "key" && setting != "speed" && !slices.Contains(v.script.row.Passed, setting) {
			l.From[setting] = v.Typed(name)
		}
	}
	return l
}
