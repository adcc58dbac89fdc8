package sweep

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/script/syntax"
	"gossiprpc/harness/internal/trial"
	"gossiprpc/harness/scenario"
)

const (
	// mostSettled is the size up to which clusters settle on any backend, as those of a scenario do.
	mostSettled = 32
	// settlingBudget is the processor time that a larger, simulated cluster may take to settle. It suffices for 128
	// nodes of each gossip protocol.
	settlingBudget = 15 * time.Second
)

// beginAlike gives all rows the same $BEGIN, unless the user has chosen it. They begin in the steady state if each of
// them can afford that.
func (s *Sweep) beginAlike(out io.Writer) {
	if s.settings.Begin != "" || !slices.Contains(syntax.Parse(s.scripts[0].text).Variables(), "BEGIN") {
		return
	}
	begin := scenario.AtRest
	if i := slices.IndexFunc(s.Points, (*Point).settlesSlowly); i >= 0 {
		begin = scenario.JustJoined
		fmt.Fprintf(out, "note: all runs begin just after joining, because %d nodes take long to settle; "+
			"--begin settled waits for that\n", s.Points[i].clusterSpec().Nodes)
	}
	for _, p := range s.Points {
		p.options.Begin = begin
	}
}

// clusterSpec returns the point's cluster, as far as it is known before the rehearsal.
func (p *Point) clusterSpec() harness.ClusterSpec {
	if cluster, ok := p.options.Planned(p.text); ok {
		return cluster.ClusterSpec
	}
	return harness.ClusterSpec{Parameters: p.values.Choice.Parameters, Nodes: p.values.Nodes}
}

// settlesSlowly reports whether the wait for the steady state costs too much for a default.
func (p *Point) settlesSlowly() bool {
	c := p.clusterSpec()
	if c.Nodes <= mostSettled || !p.simulated() {
		return c.Nodes > mostSettled
	}
	wait := c.SettleTime(c.Nodes) + c.RestPeriod(c.Nodes) + c.Memory(c.Nodes) + c.Cycle(c.Nodes)/2
	rounds := wait.Seconds() / c.Timing.Gossip.Seconds()
	return rounds*trial.Trial{ClusterSpec: c}.RoundEffort().Seconds() > settlingBudget.Seconds()
}

// begun returns the state for which the script waits before it acts on a node, or "" if it waits for none.
func (p *Point) begun() scenario.Begin {
	var begin scenario.Begin
	for _, line := range p.rehearsal.Lines {
		switch words := append(strings.Fields(line), "", ""); {
		case actsOnNodes(line):
			return begin
		case words[0] == "await" && words[1] == string(scenario.AtRest):
			return scenario.AtRest
		case words[0] == "await" && words[1] == string(scenario.JustJoined):
			begin = scenario.JustJoined
		}
	}
	return begin
}
