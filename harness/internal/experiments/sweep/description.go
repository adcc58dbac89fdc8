package sweep

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/detectors"
	"gossiprpc/harness/internal/experiments/description"
)

// experiment describes the runs that have finished.
func (s *Sweep) experiment() description.Experiment {
	e := description.Experiment{FirstSeed: s.settings.Seed, Planned: s.settings.Repeat, LeftOut: s.leftOut}
	for _, p := range s.Points {
		point := description.SettingCombination{Settings: s.settingsOf(p), Loss: p.loss(), Runs: p.Histories}
		if len(s.scripts) > 1 {
			point.Labels = []string{"case " + p.script.name()}
		}
		for i, a := range s.axes {
			point.Labels = append(point.Labels, a.phrase(p.Settings[i]))
		}
		for _, o := range p.Outcomes {
			if o.Verdict == harness.Fail {
				point.Failed++
			} else if !faultless(o) {
				point.Unknown++
			}
		}
		e.Points = append(e.Points, point)
	}
	e.Labelled = slices.DeleteFunc(description.Names(), func(name string) bool { return !s.labels(name, e.Points) })
	e.Remarks = append([]string{s.aboutVictims(), s.aboutSizes(), s.aboutNetwork(), s.aboutServers()},
		s.aboutNodes()...)
	if s.runsLine("expect rules") && slices.ContainsFunc(s.Points, s.skipsRules) {
		e.LeftOut = append(slices.Clip(e.LeftOut), `the check of the protocol's rules ("expect rules")`)
	}
	return e
}

// settingsOf returns the settings with which a point really runs.
func (s *Sweep) settingsOf(p *Point) description.Settings {
	c, v := p.rehearsal.Cluster, p.values
	all := description.Of(c.ClusterSpec, v.Choice.Runs != detectors.Folder, p.options.Backend.Name(), v)
	all["protocol"] = c.Program.Base()
	if slices.ContainsFunc(s.axes, func(a axis) bool { return a.parameter }) {
		all["protocol"] = s.withoutVaried(s.given.Choice.Base()) // the labels have the parameters that vary
	}
	if !v.Foreign() {
		all["freshness"], all["align"] = c.Freshness.String(), onOff(c.Aligned)
		all["detector"] = strings.ReplaceAll(c.Detector.String(), " ", ":")
		if s.sets("detector") && !s.sets("phi-threshold") && slices.Contains(p.Settings, "phi") && v.Given("PHI_THRESHOLD") {
			all["phi-threshold"] = fmt.Sprint(c.Detector.Threshold) // the label lacks it
		}
		all["agree"] = when(!c.Alone(), onOff(c.Agree())) // without a monitor, the judge says it
	}
	all["judge"], all["begin"] = p.judge(), string(p.begun())
	all["key"], all["tls"] = onOff(c.Key != ""), onOff(c.TLS)
	n := p.network()
	all["death"], all["loss"], all["servers-loss"] = p.death(), n.peers.String(), when(!c.Alone(), n.servers.String())
	all["node"] = when(v.Choice.Runs == detectors.Command, v.Choice.Source+" (mix "+v.Mix+")")
	return all
}

// withoutVaried returns a detector's name without the parameters that vary.
func (s *Sweep) withoutVaried(name string) string {
	varies := func(part string) bool {
		return slices.ContainsFunc(s.axes, func(a axis) bool { return a.parameter && strings.HasPrefix(part, a.name+"=") })
	}
	return strings.Join(slices.DeleteFunc(strings.Split(name, ":"), varies), ":")
}

// labels reports whether the values of an axis say which value a setting has. described has the points of the sweep.
func (s *Sweep) labels(name string, described []description.SettingCombination) bool {
	for i, a := range s.axes {
		repeats, spells := true, a.name == "protocol" && slices.Contains(rules, name) && !s.given.Given("PHI_THRESHOLD")
		for k, p := range s.Points {
			value := described[k].Settings[name]
			repeats = repeats && (value == "" || value == a.canonical(p.Settings[i]))
			spells = spells && hasSuffix(p.Settings[i], name) == described[k].Settings.IsUnusual(name)
		}
		switch {
		case a.name == name && (a.setting || a.inCluster) && name != "death", // a script may unplug in any case
			repeats && (a.inCluster || a.name == name || a.name == "loss" && name == "servers-loss"),
			a.name == "phi-threshold" && name == "detector" && !s.sets("protocol"),
			spells:
			return true
		}
	}
	return false
}

// noteSparedMonitor warns if loss harms the rows without a monitor more than those with one.
func (s *Sweep) noteSparedMonitor(out io.Writer) {
	spared := func(p *Point) bool { return !p.rehearsal.Cluster.Alone() && p.loss() == description.Loss{Peers: true} }
	exposed := func(p *Point) bool { return p.rehearsal.Cluster.Alone() && p.loss().Peers }
	if slices.ContainsFunc(s.Points, spared) && slices.ContainsFunc(s.Points, exposed) {
		fmt.Fprintln(out, "note: the monitor's links are spared from the loss, which favours the rows with a monitor; "+
			`in the simulator, a line such as "network servers lose 10%" in the script drops its messages too`)
	}
}

// aboutVictims says how the built-in test cases choose the nodes that die.
func (s *Sweep) aboutVictims() string {
	return when(s.scripts[0].isCase(), "Each run's seed chooses which nodes die.")
}

// mostFullReports is the size of the largest cluster whose nodes report as the original's do.
const mostFullReports = 64

// aboutSizes explains the step that a line may have where the nodes change their way of reporting.
func (s *Sweep) aboutSizes() string {
	large := func(p *Point) bool {
		return p.rehearsal.Cluster.Nodes > mostFullReports && !p.rehearsal.Cluster.Alone()
	}
	small := func(p *Point) bool { return p.rehearsal.Cluster.Nodes <= mostFullReports }
	return when(slices.ContainsFunc(s.Points, large) && slices.ContainsFunc(s.Points, small),
		fmt.Sprintf("Above %d nodes, the nodes send fewer and shorter reports.", mostFullReports))
}

// aboutNodes names other systems with their versions, defects of the user's detectors, and faults that the backend has
// injected only in a weaker form.
func (s *Sweep) aboutNodes() (all []string) {
	add := func(sentence string) {
		if sentence != "" && !slices.Contains(all, sentence) {
			all = append(all, sentence)
		}
	}
	for _, p := range s.Points {
		if foreign, ok := p.options.Backend.(harness.Foreign); ok {
			system, _ := foreign.System()
			add(p.values.Choice.Base() + " is " + system + ".")
		}
		add(p.aboutOwnTimeouts())
		add(when(p.defect.Name != "", p.rehearsal.Cluster.Protocol.Name+" has a defect: "+p.defect.Name+"."))
		if death := p.death(); death == "crash" || death == "both" {
			add(description.AboutCrashes(p.rehearsal.Cluster.ClusterSpec, p.options.Backend))
		}
		for _, o := range p.Outcomes {
			add(when(o.Caveat != "", strings.TrimSuffix(o.Caveat, ".")+"."))
		}
	}
	return all
}

func when(applies bool, value string) string {
	if applies {
		return value
	}
	return ""
}

func onOff(on bool) string { return cmp.Or(when(on, "on"), "off") }
