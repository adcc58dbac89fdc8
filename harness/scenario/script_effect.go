package scenario

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/detectors"
	"gossiprpc/harness/internal/script/syntax"
)

// CheckLines returns an error for the first line of a script that cannot act in the cluster that the script starts.
func (o Options) CheckLines(file string, text []byte) error {
	script, err := parse(file, text)
	if err != nil {
		return err
	}
	return o.withJudgeOf(script).checkLines(file, script)
}

// withJudgeOf returns the options with the judge that a script's cluster line chooses. The condition [monitor] then
// has its final value from the first line on.
func (o Options) withJudgeOf(script syntax.Script) Options {
	p := &setup{options: o, script: script}
	if args, sure := o.clusterLine(script); sure && p.readCluster(args, "") == nil {
		o.Alone = p.options.Alone
	}
	return o
}

// checkLines returns an error for the first line that may run, and cannot act in the script's cluster.
func (o Options) checkLines(file string, script syntax.Script) error {
	p := &setup{options: o, script: script}
	cluster, sure := script.Assume(o.facts()).Cluster(o.variables())
	if !sure {
		return nil // the run checks each line when it comes
	}
	if err := p.readCluster(cluster.Args, ""); errors.As(err, new(noEffectError)) {
		return placed(file, cluster, err)
	} else if err != nil {
		return nil //nolint:nilerr // the run reports the mistake, with a folder and a verdict
	}
	for _, l := range p.lines() {
		if slices.Contains(harmless, l.Command) && len(l.Conditions) == 0 {
			break
		}
		_, lines, _ := syntax.Unfold(l.Command, l.Args) // an invalid line fails when it runs
		for _, inner := range lines {
			if err := p.checkEffect(line{inner.Command, inner.Args}); err != nil {
				return placed(file, l, err)
			}
		}
	}
	return nil
}

// noEffectError says why a line or an option cannot act.
type noEffectError struct{ error }

func noEffectf(format string, args ...any) error { return noEffectError{fmt.Errorf(format, args...)} }

// checkEffect returns an error if a line cannot act in the cluster.
func (p *setup) checkEffect(l line) error {
	spec, subject := p.spec, ""
	if len(l.args) > 0 {
		subject = l.args[0]
	}
	leaves := l.name == "leave" || l.name == syntax.Rollout
	switch plugIn := catalog.StyleOf(spec.Protocol) == catalog.Guest; {
	case spec.Alone() && needsServers(l):
		return noEffectf("%s: this cluster has no monitor and no provider, only its nodes; %s", l, p.insteadOfServers(l))
	case l.name == "clock" && plugIn:
		return noEffectf("%s: a plug-in detector never reads the wall clock; remove the line", l)
	case leaves && (p.foreign() || p.chosen.Foreign()):
		return noEffectf("%s: the harness cannot tell a member of %s to leave; write kill instead", l, p.title())
	case leaves && plugIn:
		return noEffectf("%s: a plug-in detector has no message for a departure; write kill instead", l)
	case leaves && !spec.Agree() && !catalog.Leaves(spec.Protocol):
		return noEffectf("%s: nodes of %s cannot leave while only a monitor judges; write %[2]s+agree or monitor=off "+
			"in the cluster line", l, spec.Protocol.Name)
	case l.name == "converge" && subject == "nodes" && !spec.Alone() && spec.Protocol.Decides():
		return noEffectf(`converge nodes: this cluster has a monitor, which gives the verdicts; write "converge ` +
			`monitor", or monitor=off in the cluster line`)
	case l.name == "converge" && subject == "nodes" && spec.Judges == harness.MonitorAlone:
		return noEffectf("converge nodes: the nodes give no verdicts, want AGREE=on, or %s+agree in the cluster line",
			spec.Protocol.Name)
	case l.name == "rekey" && spec.Key == "":
		return noEffectf("rekey: the cluster has no key, want key=new in its cluster line")
	}
	return nil
}

// needsServers reports whether a line needs a monitor or a provider.
func needsServers(l line) bool {
	c, names := syntax.Lookup(l.name, l.args...), syntax.SplitNames(l.args)
	named := slices.ContainsFunc(names, func(n string) bool { return n == harness.Monitor || n == harness.Provider })
	return c.Has(syntax.NeedsMonitor) || l.name == "ghosts" || l.name == "network" && slices.Contains(names, "servers") ||
		c.Name != "" && l.name != syntax.Repeat && named
}

// insteadOfServers says what to write in place of a line that needs a monitor.
func (p *setup) insteadOfServers(l line) string {
	instead := fmt.Sprintf(`write "[monitor] %s" to skip the line here`, l)
	if syntax.Lookup(l.name, l.args...).Has(syntax.NeedsMonitor) {
		instead += `, and check the nodes' verdicts with "await dead" and "expect alive"`
	}
	if p.foreign() || catalog.StyleOf(p.spec.Protocol) == catalog.Library || !harness.Can(p.options.Backend, harness.Monitor) {
		return instead
	}
	return "write monitor=on in the cluster line, or " + instead
}

// checkOptions returns an error if an option of the cluster line cannot act.
func (p *setup) checkOptions(options []string) error {
	given := map[string]string{}
	for _, option := range options {
		name, _, _ := strings.Cut(option, "=")
		if earlier := given[name]; earlier != "" {
			return noEffectf("%s has no effect, because %s replaces it; write only one of them", earlier, option)
		}
		given[name] = option
	}
	if given["tls"] == "tls=on" && given["key"] != "" {
		return noEffectf("tls=on and key=new exclude each other: certificates replace the shared key; write only one")
	}
	for _, option := range options {
		if err := p.checkOption(option); err != nil && !p.options.Varied {
			return err
		}
	}
	return nil
}

func (p *setup) countsInRounds() bool { return p.script.CountsInRounds(p.options.Variables) }

// ignoresGossip reports whether neither a cluster nor the script has a use for the gossip interval.
func (p *setup) ignoresGossip(spec harness.ClusterSpec) bool {
	return detectors.IgnoresGossip(spec.Protocol, spec.Alone()) && !p.countsInRounds()
}

// checkOption is like [CheckOption], but also knows the script. Its durations may build on the gossip interval, and its
// detector may be a variable, for whose other values the option has an effect.
func (p *setup) checkOption(option string) error {
	variable := slices.ContainsFunc(p.script.Lines, func(l syntax.Line) bool {
		return l.Command == "cluster" && len(l.Args) > 1 && len(syntax.Line{Args: l.Args[1:2]}.Variables()) > 0
	})
	if variable || strings.HasPrefix(option, "gossip=") && p.countsInRounds() {
		return nil
	}
	return CheckOption(p.spec, option)
}

// CheckOption returns an error if the detector of a cluster does not use an option of its cluster line.
func CheckOption(spec harness.ClusterSpec, option string) error {
	name, _, _ := strings.Cut(option, "=")
	d, style := detectors.Detector{Parameters: spec.Parameters}, catalog.StyleOf(spec.Protocol)
	switch {
	case name == "gossip" && detectors.RefusesGossip(spec.Parameters, spec.Alone(), spec.Speed):
		return noEffectf("%s has no effect, because swim has no gossip rounds; set its pace with heartbeat=", option)
	case detectors.IsVoting(name) && !spec.NodesVote():
		return noEffectf("%s has no effect, because %s", option, detectors.NoVote)
	case name == "align" && !spec.Aligned && (style == catalog.SWIM || style == catalog.Guest):
		return noEffectf("%s has no effect, because %s has no gossip rounds; leave it out", option, spec.Protocol.Name)
	case name == "freshness" && spec.Freshness == protocol.Emission && !d.Relays():
		return noEffectf("%s has no effect, because %s resets no timeout for relayed heartbeats; leave it out, or "+
			"choose a protocol such as brr", option, spec.Protocol.Name)
	}
	return nil
}
