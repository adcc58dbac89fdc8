package settings

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/internal/detectors"
	"gossiprpc/harness/internal/plan"
	"gossiprpc/harness/internal/support/targets"
)

// Reasons maps the variables of settings to the reasons why they have no effect.
type Reasons map[string]string

// Add records why the settings, separated by spaces, have no effect. It does nothing unless holds is true.
func (r Reasons) Add(holds bool, settings, why string) {
	for name := range strings.FieldsSeq(settings) {
		if holds {
			r[name] = why
		}
	}
}

// misleading is the variable that gets an error instead of a note if it has no effect. Users would otherwise take the
// results of a fast network for those of a slow one.
const misleading = "DELAY"

// Note returns an error for a flag that has no effect. Variables and config files are not typed for one command, so it
// only prints why they have none.
func (v Values) Note(out io.Writer, unused Reasons) error {
	v.flushWarnings(out)
	for name := range strings.FieldsSeq(targets.Timing) {
		if v.typed[name].file != "" && unused[name] == "" {
			fmt.Fprintln(out, v.typed[name], "applies to the whole cluster")
		}
	}
	for _, name := range slices.Sorted(maps.Keys(unused)) {
		if slices.Contains(v.undeclared, name) { // it already has a note
			continue
		}
		if err := v.NoteOne(out, name, unused[name]); err != nil {
			return err
		}
	}
	return nil
}

// NoteOne is like [Values.Note] for one setting, and prints nothing else.
func (v Values) NoteOne(out io.Writer, name, why string) error {
	err := v.Errorf(name, "it has no effect, because %s", v.spell(name, why))
	if v.typed[name].isFlag() || name == misleading && v.Given(name) {
		return err
	} else if v.Typed(name) != "" {
		fmt.Fprintln(out, "note:", err)
	}
	return nil
}

// noteUndeclared adds the note for a variable that the target does not use.
func (v *Values) noteUndeclared(e rawValue) {
	typed, command := e.String(), strings.TrimPrefix(v.target.name, "gossiprpc ")
	if e.as == "KEY" {
		typed = e.as // the value may be the key itself
	}
	if strings.HasPrefix(command, targets.Scenarios) {
		command = "scenario"
	}
	v.undeclared = append(v.undeclared, e.as)
	v.warnings = append(v.warnings, fmt.Sprintf("%s: it has no effect, because %s does not use it", typed, command))
}

func (v *Values) flushWarnings(out io.Writer) {
	for _, warning := range v.warnings {
		fmt.Fprintln(out, "note:", warning)
	}
	v.warnings = nil
}

// oneAtATime has the backends whose clusters share names or ports.
var oneAtATime = []string{"compose", "ssh", "swarm", "kubernetes"}

// Unused returns the settings that have no effect with this backend, these nodes and this script.
func (v Values) Unused() Reasons {
	_, r := v.Configs()
	maps.Copy(r, v.overruled)
	for _, only := range onlyOn {
		on := strings.Fields(only.backends)
		r.Add(!slices.Contains(on, v.Backend) && (v.Backend != "" || on[0] != "docker"), only.setting,
			"only BACKEND="+oneOf(on)+" uses it")
	}
	r.Add(v.RerunSeed > 0, "SEED REPEAT FIGURES", "RERUN_SEED runs one seed, and writes no tables")
	r.Add(v.RerunSeed == 0 && v.target.name == "measure", "RUNS", "only RERUN_SEED keeps runs there")
	if v.target.Detectors == targets.ByArguments {
		return r
	}
	d, cluster := v.Choice, v.planned()
	for _, setting := range plan.Settings() {
		known := v.script.text == nil || v.cluster != nil || setting == "freshness" || setting == "gossip"
		r.Add(known && cluster.Idle(setting) != "", Variable(setting), cluster.Idle(setting))
	}
	r.Add(v.Page && v.target.name == "scenario:all", "LIVE_PAGE", "the web UI shows only a single scenario")
	several := v.target.name == "scenario:all" || v.target.name == "scenario:extra"
	r.Add(v.KeepCluster && several, "KEEP_CLUSTER", "only a single scenario can keep its cluster")
	r.Add(v.KeepCluster && v.Backend == "sim", "KEEP_CLUSTER", "a simulated cluster has no processes to keep")
	r.Add(several && v.Together > 1 && slices.Contains(oneAtATime, v.Backend), "TOGETHER",
		"this backend runs one cluster at a time")
	r.Add(strings.HasPrefix(v.target.name, targets.Scenarios) && !several, "TOGETHER",
		"a single scenario has only one cluster")
	r.Add(v.script.text != nil && !slices.Contains(v.script.Variables(), "BEGIN"), "BEGIN",
		"the script has no $BEGIN")
	r.Add(d.Runs != detectors.Command && v.PythonNodes == "", "MIX",
		"it applies only to nodes of your own and to Python nodes; see NODE and PYTHON_NODES")
	r.Add(d.Runs != detectors.Command && d.Runs != detectors.Folder, "NODE_IMAGE", "these nodes need no image of their own")
	r.Add(d.Runs == detectors.Command && v.Mix == "all" && v.Agree, "AGREE", "only built-in nodes vote; try MIX=half")
	r.Add(d.Runs == detectors.Memberlist, "GOSSIP FAIL", "memberlist takes all its intervals from HEARTBEAT")
	r.Add(d.Runs == detectors.Folder, "SPEED PROFILE HEARTBEAT GOSSIP FAIL",
		fmt.Sprintf("%s has its own intervals; set them with its parameters %v", d.Label(), d.Tunable()))
	return r
}

// planned returns the script's cluster. If that is not known before the run, it returns the cluster of the settings,
// at speed 1.
func (v Values) planned() plan.Cluster {
	if v.cluster != nil {
		return *v.cluster
	}
	c := plan.Cluster{ClusterSpec: v.Choice.Cluster(), CountsInRounds: v.script.CountsInRounds(v.script.row.Variables)}
	c.Speed, c.Key = 1, v.Key
	c.DropIdle()
	return c
}

// dropUnused takes settings without effect out of the values, so that no heading names them.
func (v *Values) dropUnused() {
	unused := v.Unused()
	for name, drop := range map[string]func(){
		"FRESHNESS":  func() { v.Choice.Freshness = protocol.Arrival },
		"AGREE":      func() { v.Agree = false },
		"NODE_IMAGE": func() { v.NodeImage = "" },
	} {
		if unused[name] != "" && v.target.hasFlag(name) && (v.script.text == nil || v.cluster != nil) {
			v.overruled[name] = unused[name]
			drop()
		}
	}
	v.judge(v.Choice.Alone())
	if !v.planned().UsesGossip() && !v.Foreign() { // a script that comes later must not count in it either
		v.Intervals.Gossip = 0
	}
}
