package commands

import (
	"cmp"
	"context"
	"io"
	"math"
	"runtime"
	"slices"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness/internal/commands/batch"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/detectorcheck"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/scenario"
)

// runEach runs the named built-in scripts with each protocol in of, several at a time, and reports the results.
func runEach(ctx context.Context, out io.Writer, v settings.Values, o scenario.Options, of, names []string) error {
	runs := batch.Batch[finishedRun]{
		Together: together(v, o, names), Details: v.Details,
		Verdict: func(f finishedRun) string { return PaintVerdict(terminal.On(out), f.Verdict) },
	}
	for _, protocol := range of {
		for _, name := range names {
			do := func(ctx context.Context, out io.Writer, p scenario.Progress) (finishedRun, error) {
				options := o
				options.Protocol, options.Progress = protocol, p
				outcome, err := Announced(ctx, out, options, name)
				again := repeatSettings(v, outcome)
				if len(of) > 1 {
					again["PROTOCOL"] = protocol
				}
				s, _ := shipped(name) // its run has reported the error
				return finishedRun{outcome, again.ForScript(s.text).Command("scenario "+name, "scenario:run "+name)}, err
			}
			runs.Jobs = append(runs.Jobs, batch.Job[finishedRun]{
				Name: protocol + " " + name, Length: length(protocol, name, o.Nodes), Do: do,
			})
		}
	}
	results, err := runs.Run(ctx, out)
	return report(out, v, results, err)
}

// length ranks the runs of the test cases by their duration. Most of it is spent waiting for the protocol's cycles,
// and revive waits for more of them. It returns 0 for detectors other than the built-in protocols.
func length(name, script string, nodes int) float64 {
	p, builtIn := catalog.ByName(name)
	if !builtIn {
		return 0
	}
	cycle := catalog.DefaultParameters(p).Cycle(nodes).Seconds()
	if script == "revive" {
		return 2 * cycle
	}
	return cycle
}

// together returns how many of the named scripts run in parallel.
func together(v settings.Values, o scenario.Options, names []string) int {
	backend := o.Backend.Name()
	switch {
	case !slices.Contains([]string{"docker", "local", "sim"}, backend): // their clusters share names or ports
		return 1
	case detectorcheck.Applies(v.Choice.Protocol): // a user's detector runs in this process, and may have global variables
		return 1
	case v.Together > 0:
		return v.Together
	case v.Node != "" || v.Choice.Foreign():
		return 1 // other people's nodes may be heavy, or share files
	}
	fit := math.MaxInt
	for _, name := range names {
		s, _ := shipped(name) // its run reports the error
		cluster, _ := o.Planned(s.text)
		fit = min(fit, batch.Fit(runtime.GOMAXPROCS(0), backend, cmp.Or(cluster.Nodes, o.Nodes), cluster.Timing))
	}
	return fit
}
