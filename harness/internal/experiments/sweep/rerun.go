package sweep

import (
	"context"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/commands/rerun"
	"gossiprpc/harness/scenario"
)

// command returns the command line that repeats each run of a point.
func (s *Sweep) command(p *Point) func(seed uint64) string {
	flags, arguments := rerun.OfExperiment(p.values), []string{"measure", p.script.argument}
	for i, a := range s.axes {
		if a.variable == "" && a.parameter {
			continue // the protocol's name has it
		}
		arguments = append(arguments, "--vary="+a.name+"="+p.Settings[i])
		if a.setting && a.name == "detector" && strings.Contains(p.Settings[i], ":") {
			delete(flags, "PHI_THRESHOLD")
		}
	}
	maps.DeleteFunc(flags, func(name, _ string) bool { return p.row.omits(name) })
	// A row may owe its protocol and its beginning to the other rows: see giveWay and beginAlike.
	if p.options.Protocol != p.values.Choice.Base() {
		flags["PROTOCOL"] = p.options.Protocol
	}
	if p.values.Begin == "" && p.options.Begin != "" {
		flags["BEGIN"] = string(p.options.Begin)
	}
	for name, value := range p.derivedIntervals() {
		flags[strings.ToUpper(name)] = value
	}
	return flags.BySeed(arguments...)
}

// derivedIntervals returns the intervals that the cluster line derives from config_files, as they are at speed 1.
// A flag replaces an option such as fail=2*fail, so it must have the option's result and not the file's value.
func (p *Point) derivedIntervals() map[string]string {
	c, derived := p.rehearsal.Cluster, map[string]string{}
	for i, d := range []time.Duration{c.Timing.Heartbeat, c.Timing.Gossip, c.Timing.Fail} {
		if name := intervals[i]; slices.Contains(p.row.relative, name) && p.values.Typed(strings.ToUpper(name)) != "" {
			derived[name] = time.Duration(math.Ceil(float64(d) * c.Speed)).String()
		}
	}
	return derived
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
