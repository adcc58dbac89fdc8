package interop

import (
	"context"
	_ "embed"
	"fmt"
	"strings"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/scenario"
)

// Options are the settings for running mixes.
type Options struct {
	Nodes int
	Speed float64 // divides all intervals
	// Freshness decides from which time relayed news counts at the Go nodes.
	Freshness protocol.Freshness
	Runs      string // parent folder of the runs' folders
	Progress  scenario.Progress
	Power     bool // nodes die together with their machines
	Watch     bool // with a Python monitor, also run cases 2 and 3, which may never end
	Explain   bool // see [scenario.Options.Explain]
	// Start creates the backend for a mix; nil: processes on loopback.
	Start func(Mix) harness.Backend

	seed uint64 // 0: the run chooses
}

// DefaultOptions returns options for 8 nodes at five times the original's speed.
func DefaultOptions() Options {
	return Options{Nodes: 8, Speed: 5, Runs: "runs", Progress: scenario.Silent{}}
}

// Case is the result of a test case, or of another check.
type Case struct {
	Name    string
	Verdict harness.Verdict
	Took    time.Duration // time since the kill or the restart
	Note    string
	Seen    bool // for information only, because the original may end the case with wrong verdicts
}

// Report is the result of running a mix.
type Report struct {
	Mix      Mix
	Protocol string
	Verdict  harness.Verdict // the verdict on the whole run
	Reasons  []string
	Cases    []Case
	Folder   string

	seed  uint64
	began time.Time
	took  time.Duration
}

// Run runs a mix. With a Go monitor it runs the script mixed.txt. With a Python monitor it checks
// the Go processes directly. An error means that the mix could not be run.
func Run(ctx context.Context, o Options, m Mix, spec protocol.Spec) (Report, error) {
	backend := harness.Backend(Backend{Mix: m})
	if o.Start != nil {
		backend = o.Start(m)
	}
	run := script
	if m.Python(harness.Monitor) {
		run = watch
	}
	began := time.Now()
	report, err := run(ctx, o, backend, spec, Report{Mix: m, Protocol: spec.Name})
	report.began, report.took = began, time.Since(began)
	return report, err
}

//go:embed scenarios/mixed.txt
var mixed []byte

// scenario returns the options of a run on a backend.
func (o Options) scenario(b harness.Backend, spec protocol.Spec) scenario.Options {
	return scenario.Options{
		Backend: b, Protocol: spec.Name, Nodes: o.Nodes, Freshness: o.Freshness, Speed: o.Speed, Runs: o.Runs,
		Progress: o.Progress, Power: o.Power, Explain: o.Explain, Seed: o.seed,
	}
}

func script(ctx context.Context, o Options, b harness.Backend, spec protocol.Spec, report Report) (Report, error) {
	out, err := scenario.Run(ctx, o.scenario(b, spec), report.Mix.Name+".txt", mixed)
	if err != nil {
		return report, err
	}
	report.Verdict, report.Reasons, report.Folder, report.seed = out.Verdict, out.Reasons, out.Folder, out.Seed
	for _, c := range out.Cases {
		note := "victims " + strings.Join(c.Victims, " ")
		if c.FalseFailures > 0 {
			note += fmt.Sprintf(", %d false failures", c.FalseFailures)
		}
		if len(c.Disputed) > 0 {
			note += ", disputed: " + strings.Join(c.Disputed, " ")
		}
		report.Cases = append(report.Cases, Case{Name: c.Act, Verdict: harness.Pass, Took: c.Measured, Note: note})
	}
	if len(out.Cases) < 4 && len(report.Cases) > 0 && out.Verdict != harness.Pass {
		report.Cases[len(report.Cases)-1].Verdict = out.Verdict
	}
	return report, nil
}
