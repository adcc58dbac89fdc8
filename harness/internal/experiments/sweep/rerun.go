package sweep

import (
	"context"
	"maps"
	"math"
	"slices"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/commands/rerun"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/scenario"
)

// command returns the command line that repeats each run of a point.
func (s *Sweep) command(p *Point) func(seed uint64) string {
	flags, arguments := rerun.OfExperiment(p.values), []string{"measure", p.script.argument}
	for i, a := range s.axes {
		if a.variable != "" || !a.parameter { // the protocol's name has the other parameters
			arguments = append(arguments, "--vary="+a.name+"="+p.Settings[i])
		}
	}
	maps.DeleteFunc(flags, func(name, _ string) bool { return p.row.omits(name) })
	if p.options.Protocol != p.values.Choice.Base() { // see giveWay
		flags["PROTOCOL"] = p.options.Protocol
	}
	return p.withDerived(flags).BySeed(arguments...)
}

// withDerived adds the flags for the beginning that a row owes to the others, and for the intervals that its cluster
// line derives from config_files. A flag replaces an option such as fail=2*fail, so it needs the option's result.
func (p *Point) withDerived(flags rerun.Settings) rerun.Settings {
	if p.values.Begin == "" && p.options.Begin != "" {
		flags["BEGIN"] = string(p.options.Begin)
	}
	c := p.rehearsal.Cluster
	for i, d := range []time.Duration{c.Timing.Heartbeat, c.Timing.Gossip, c.Timing.Fail} {
		name := settings.Variable(intervals[i])
		if flags[name] != "" && c.BuildsOn(intervals[i]) && !slices.Contains(p.row.Passed, intervals[i]) {
			flags[name] = time.Duration(math.Ceil(float64(d) * c.Speed)).String()
		}
	}
	return flags
}

// reruns reports whether the user wants the runs of one seed kept, instead of tables.
func (s *Sweep) reruns() bool { return s.settings.RerunSeed > 0 }

// skipsRules reports whether the runs of a point ignore "expect rules". That check needs flight records, which a sweep
// does not write. A simulated run skips it also when it is kept, so that it has the outcome of its row.
func (s *Sweep) skipsRules(p *Point) bool { return !s.reruns() || p.simulated() }

// optionsOf returns the options for the runs of a point.
func (s *Sweep) optionsOf(p *Point) scenario.Options {
	o := p.options
	if o.Unrecorded = s.skipsRules(p); o.Unrecorded && s.reruns() {
		o.Backend = recordingBackend{o.Backend}
	}
	return o
}

// recordingBackend is a backend that writes flight records, although the script's checks assume that there are none.
type recordingBackend struct{ harness.Backend }

func (b recordingBackend) Start(ctx context.Context, s harness.ClusterSpec) (harness.Cluster, error) {
	s.Unrecorded = false
	return b.Backend.Start(ctx, s)
}
