package scenario

import (
	"errors"
	"fmt"
	"slices"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/plan"
	"gossiprpc/harness/internal/script/syntax"
)

// CheckLines returns an error for the first line of a script that cannot act in the cluster that the script starts.
func (o Options) CheckLines(file string, text []byte) error {
	script, err := parse(file, text)
	if err != nil {
		return err
	}
	return o.checkLines(file, script)
}

// checkLines returns an error for the first line that may run, and cannot act in the script's cluster. It gives the
// options the judge that the cluster line chooses, so that the condition [monitor] has its final value from the start.
func (o *Options) checkLines(file string, script syntax.Script) error {
	p := &setup{options: *o, script: script}
	cluster, sure := o.ClusterLine(script)
	if !sure {
		return nil // the run checks each line when it comes
	}
	if err := p.readCluster(cluster.Args, ""); errors.As(err, new(plan.NoEffectError)) {
		return placed(file, cluster, err)
	} else if err != nil {
		return nil //nolint:nilerr // the run reports the mistake, with a folder and a verdict
	}
	o.Alone = p.options.Alone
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

// checkEffect returns an error if a line cannot act in the cluster.
func (p *setup) checkEffect(l line) error {
	spec, subject := p.spec, ""
	if len(l.args) > 0 {
		subject = l.args[0]
	}
	leaves := l.name == "leave" || l.name == syntax.Rollout
	switch plugIn := catalog.StyleOf(spec.Protocol) == catalog.Guest; {
	case spec.Alone() && needsServers(l):
		return plan.NoEffectf("%s: this cluster has no monitor and no provider, only its nodes; %s", l, p.insteadOfServers(l))
	case l.name == "clock" && plugIn:
		return plan.NoEffectf("%s: a plug-in detector never reads the wall clock; remove the line", l)
	case leaves && (p.foreign() || spec.Program.Foreign()):
		return plan.NoEffectf("%s: the harness cannot tell a member of %s to leave; write kill instead", l, p.title())
	case leaves && plugIn:
		return plan.NoEffectf("%s: a plug-in detector has no message for a departure; write kill instead", l)
	case leaves && !spec.Agree() && !catalog.Leaves(spec.Protocol):
		return plan.NoEffectf("%s: nodes of %s cannot leave while only a monitor judges; write %[2]s+agree or monitor=off "+
			"in the cluster line", l, spec.Protocol.Name)
	case l.name == "converge" && subject == "nodes" && !spec.Alone() && spec.Protocol.Decides():
		return plan.NoEffectf(`converge nodes: this cluster has a monitor, which gives the verdicts; write "converge ` +
			`monitor", or monitor=off in the cluster line`)
	case l.name == "converge" && subject == "nodes" && spec.Judges == harness.MonitorAlone:
		return plan.NoEffectf("converge nodes: the nodes give no verdicts, want AGREE=on, or %s+agree in the cluster line",
			spec.Protocol.Name)
	case l.name == "rekey" && spec.Key == "":
		return plan.NoEffectf("rekey: the cluster has no key, want key=new in its cluster line")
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
	if p.foreign() || !p.spec.MayHaveMonitor() {
		return instead
	}
	return "write monitor=on in the cluster line, or " + instead
}
