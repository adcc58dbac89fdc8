package scenario

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/detectors"
	"gossiprpc/harness/internal/plan"
	"gossiprpc/harness/internal/script/syntax"
)

// ClusterLine returns a script's cluster line with its variables expanded. Its Args are nil if there is no such line.
// sure is false if a condition that only the run can evaluate may lead to another cluster.
func (o Options) ClusterLine(script syntax.Script) (_ syntax.Line, sure bool) {
	return script.Assume(o.facts()).Cluster(o.variables())
}

// Planned returns the cluster that a script will start. It returns false if only a run can tell, or if the script's
// cluster line is refused.
func (o Options) Planned(text []byte) (plan.Cluster, bool) {
	p := &setup{options: o, script: syntax.Parse(text)}
	line, sure := o.ClusterLine(p.script)
	ok := sure && p.readCluster(line.Args, "") == nil
	return p.spec, ok
}

// label returns the detector and the number of nodes that the script asks for, even if its cluster line is refused.
// The options supply what the line does not state.
func (o Options) label(script syntax.Script) (name string, nodes int) {
	line, _ := o.ClusterLine(script)
	args := line.Args
	if args == nil {
		return filepath.Base(o.Protocol), o.Nodes
	}
	if c, err := o.Resolve(script, args); err == nil {
		return c.Program.Label(), c.Nodes
	}
	nodes, err := strconv.Atoi(args[0])
	if err != nil || nodes < 0 {
		nodes = o.Nodes
	}
	d, _ := o.detector(args[1])                                                              // the run reports the error
	return fmt.Sprintf("%.24s", filepath.Base(cmp.Or(d.Base(), args[1], o.Protocol))), nodes // it names a folder
}

// detector returns the detector that a cluster line names. If the options choose another system, such as memberlist,
// that system replaces whatever the line names.
func (o Options) detector(name string) (d detectors.Detector, err error) {
	chosen := o.Chosen != nil && o.Chosen.Base() == o.Protocol
	if chosen && (name == o.Protocol || o.replacesName()) {
		return *o.Chosen, nil
	}
	d, err = detectors.ParseWithout(name, o.Overrides.Replaces)
	if err != nil && !errors.Is(err, detectors.ErrUnknown) {
		err = fmt.Errorf("%s: %w", name, err)
	}
	if chosen && o.Chosen.Foreign() && d.Base() != o.Protocol {
		return *o.Chosen, err
	}
	return d, err
}

func (o Options) replacesName() bool { return slices.Contains(o.Overrides.Replaces, "protocol") }

// Resolve returns the cluster for the expanded arguments of a script's cluster line.
func (o Options) Resolve(script syntax.Script, args []string) (plan.Cluster, error) {
	facts := plan.Facts{
		NoMonitor: !harness.Can(o.Backend, harness.Monitor), OwnVerdicts: o.OwnVerdicts,
		CountsInRounds: script.CountsInRounds(o.Variables),
		AnyDetector:    slices.ContainsFunc(script.Lines, hasVariableName) && !o.replacesName(),
	}
	d, err := o.detector(args[1])
	if err == nil && d.Foreign() && (d.Base() != o.Protocol || o.Backend != nil && !facts.NoMonitor) {
		err = fmt.Errorf("%s needs its own backend, want it as the run's protocol too", args[1])
	}
	line, errLine := plan.Line(args, d, o.Overrides.Replaces)
	if err := cmp.Or(err, errLine); err != nil {
		return plan.Cluster{}, err
	}
	return plan.Resolve(facts, o.Values(), line, o.Overrides)
}

// readCluster reads the arguments of a cluster line. dir is the run's folder.
func (p *setup) readCluster(args []string, dir string) error {
	o := &p.options
	c, err := o.Resolve(p.script, args)
	if o.Speed = cmp.Or(c.Speed, o.Speed); err != nil {
		return err
	}
	o.Alone = c.Alone()
	c.Dir, c.Machines, c.Joining = dir, p.machines, p.joinLimit()
	c.Unrecorded = o.Unrecorded || c.Nodes+p.addedNodes() > harness.MostRecorded
	p.spec = c
	if err := checkSpread(c.Machines, c.Nodes); err != nil || o.Varied {
		return err
	}
	return c.CheckLine()
}

// hasVariableName reports whether a line starts a cluster whose detector is a variable.
func hasVariableName(l syntax.Line) bool {
	return l.Command == "cluster" && len(l.Args) > 1 && len(syntax.Line{Args: l.Args[1:2]}.Variables()) > 0
}
