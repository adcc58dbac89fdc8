package sweep

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/detectorcheck"
	"gossiprpc/harness/internal/plan"
	"gossiprpc/harness/scenario"
)

// giveWay gives all rows the same default protocol, if that of one row has given way to its rules.
func (s *Sweep) giveWay(out io.Writer) {
	i := slices.IndexFunc(s.Points, func(p *Point) bool { return p.values.GaveWay != "" })
	if i < 0 {
		return
	}
	fmt.Fprintln(out, s.Points[i].values.GaveWay)
	for _, p := range s.Points {
		p.options.Protocol = s.Points[i].options.Protocol
	}
	s.settings.Choice.Protocol = s.Points[i].values.Choice.Protocol
}

// checkUse refuses the flags and axes that have no effect in any row. It only names such variables.
func (s *Sweep) checkUse(out io.Writer) error {
	inAll := s.settings.Unused()
	for _, p := range s.Points {
		unused := p.values.Unused()
		maps.DeleteFunc(inAll, func(name, _ string) bool { return unused[name] == "" })
	}
	inAll.Add(!slices.ContainsFunc(s.clusters(), plan.Cluster.HasRounds), "ALIGN", "these nodes have no gossip rounds")
	if !s.reruns() { // the command of a row has the loss that other rows may have needed
		inAll.Add(!slices.ContainsFunc(s.Points, (*Point).lossApplies), "LOSS",
			"the script sets another loss before any time has passed")
	}
	inAll.Add(s.sets("death") && !s.runsLine("kill "), "DEATH",
		"it applies to the command kill, which the script does not run")
	inAll.Add(s.sets("gossip") && !slices.ContainsFunc(s.clusters(), plan.Cluster.UsesGossip), "GOSSIP",
		"these nodes have no gossip rounds")
	for _, a := range s.axes {
		if name := settings.Variable(a.name); a.setting && len(a.values) > 1 && inAll[name] != "" {
			return settings.Wrongf("--vary %s: it has no effect, because %s", a.name, s.settings.Spell(inAll[name]))
		} else if a.setting && s.reruns() { // the setting may have had an effect on other rows of the sweep
			delete(inAll, name)
		}
	}
	if note := s.Points[0].row.note; note != "" {
		fmt.Fprintln(out, "note:", note)
	}
	return s.settings.Note(out, inAll)
}

// checkOptions returns an error for an option of the script's cluster line that no row uses.
func (s *Sweep) checkOptions() error {
	if s.reruns() && len(s.axes) > 0 { // other rows of the sweep may have used it
		return nil
	}
	if err := s.Points[0].rehearsal.Cluster.CheckLine(s.clusters()...); err != nil {
		return settings.Wrongf("%s: %w", s.Points[0].script.file, err)
	}
	return nil
}

func (s *Sweep) clusters() (all []plan.Cluster) {
	for _, p := range s.Points {
		all = append(all, p.rehearsal.Cluster)
	}
	return all
}

// describeCluster returns the settings of a cluster, in the form of a script's cluster line.
func describeCluster(s plan.Cluster) string {
	text := fmt.Sprintf("%d %s heartbeat=%v gossip=%v fail=%v freshness=%v detector=%s align=%t", s.Nodes,
		s.Protocol.Name, s.Timing.Heartbeat, s.Timing.Gossip, s.Timing.Fail, s.Freshness,
		strings.ReplaceAll(s.Detector.String(), " ", ":"), s.Aligned)
	voting := s.VotingInEffect()
	options := []string{text}
	for _, name := range slices.Sorted(maps.Keys(voting)) {
		options = append(options, name+"="+voting[name])
	}
	return strings.Join(options, " ")
}

// describeCluster returns the settings of a point's cluster, or those of the other system that it runs.
func (p *Point) describeCluster() string {
	if foreign, ok := p.options.Backend.(harness.Foreign); ok {
		name, _ := foreign.System()
		return fmt.Sprint(p.rehearsal.Cluster.Nodes, " ", name)
	}
	text := describeCluster(p.rehearsal.Cluster)
	if !p.rehearsal.Cluster.UsesGossip() {
		text = strings.Replace(text, fmt.Sprint(" gossip=", p.rehearsal.Cluster.Timing.Gossip), "", 1)
	}
	return text
}

// checkLabel returns an error if a cluster differs from what the label of its row says.
func (s *Sweep) checkLabel(p *Point) error {
	var why string
	cluster, gossip := p.rehearsal.Cluster, p.values.Intervals.Scaled(p.rehearsal.Cluster.Speed).Gossip
	switch v := p.values; {
	case gossip != 0 && gossip != cluster.Timing.Gossip && p.options.Overrides.Has("gossip"):
		why = "the script overrides these values, and starts the cluster " + describeCluster(cluster)
	case s.sets("agree") && cluster.Agree() != v.Agree:
		why = "nodes without a monitor always agree; want --vary agree with --monitor on, or only --vary monitor=on,off"
	case s.sets("monitor") && v.Unused()["MONITOR"] != "":
		why = "the detector or the script's cluster line decides who judges; leave out --vary monitor"
	default:
		return nil
	}
	return settings.Wrongf("%s%s", s.prefix(p), why)
}

// sets reports whether a setting varies.
func (s *Sweep) sets(name string) bool {
	return slices.ContainsFunc(s.axes, func(a axis) bool { return a.name == name && a.setting })
}

// rehearse checks the script with the values of a point.
func (s *Sweep) rehearse(ctx context.Context, p *Point) (err error) {
	if p.rehearsal, err = scenario.Rehearse(ctx, p.options, p.script.file, p.text); ctx.Err() != nil {
		return ctx.Err()
	} else if err != nil {
		return settings.Wrongf("%s%w", s.prefix(p), err)
	}
	for _, line := range p.rehearsal.Lines {
		all := strings.HasPrefix(line, "loss ") && len(strings.Fields(line)) == 2
		if s.sets("loss") && (all || strings.HasPrefix(line, "network peers lose ")) {
			return settings.Wrongf("--vary loss: the script's line %q would replace it, want: loss $LOSS", line)
		}
	}
	c := p.rehearsal.Cluster
	if err := cmp.Or(s.checkLabel(p), detectorcheck.Admit(ctx, c.Parameters, c.Alone())); err != nil {
		return err
	}
	p.defect, err = detectorcheck.Diagnose(ctx, c.Parameters, c.Alone())
	return err
}

// checkEffects returns an error if a variable of the script varies, but all its values give the same runs.
func (s *Sweep) checkEffects() error {
	stride := 1 // between points that differ only in this axis
	for _, a := range s.axes {
		effect := func(p *Point) string {
			if a.inCluster {
				c := p.rehearsal.Cluster
				return fmt.Sprint(describeCluster(c), c.TLS, c.Key, c.Judges)
			}
			return fmt.Sprint(describeCluster(p.rehearsal.Cluster), p.rehearsal.Lines)
		}
		matters := len(a.values) == 1 || a.parameter || a.setting && a.name != "begin"
		for i, p := range s.Points {
			matters = matters || i/stride%len(a.values) > 0 && effect(p) != effect(s.Points[i-stride])
		}
		switch {
		case !matters && a.inCluster:
			return settings.Wrongf("--vary %s: all values give the cluster %s; either the detector does not use that "+
				"option, or another setting replaces $%s",
				a.name, describeCluster(s.Points[0].rehearsal.Cluster), a.variable)
		case !matters:
			return settings.Wrongf("--vary %s: all values give the same runs, want $%s in a line of the script that runs",
				a.name, settings.Variable(a.name))
		}
		stride *= len(a.values)
	}
	return nil
}
