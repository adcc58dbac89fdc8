package figures

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"math"
	"os"
	"path"
	"slices"
	"strconv"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/trial"
	"gossiprpc/harness/scenario"
)

// caseScripts are the scenario scripts of the three test cases.
var caseScripts = []string{1: "single", 2: "simultaneous", 3: "revive"}

// caseTitles are the titles of the test cases.
var caseTitles = []string{1: "one node dies", 2: "two die at once", 3: "a dead node comes back"}

// caseSettings is a combination of settings at which a test case is measured.
type caseSettings struct {
	Backend   string
	Protocol  string
	Freshness protocol.Freshness
	Begin     scenario.Begin
	Case      int
	Nodes     int
	Speed     float64
}

// caseRun is the result of one test case that a scenario script has run.
type caseRun struct {
	caseSettings
	Seed     uint64
	Passed   bool
	Why      string // first reason, if it has not passed
	Measured float64
	Found    float64 // seconds until all its nodes had the right verdict; infinite: never
	Messages float64
	False    float64
}

// runCase runs the script of the case. It removes the run's folder if the case has passed.
func runCase(ctx context.Context, b harness.Backend, p caseSettings, seed uint64, folder string) (caseRun, error) {
	name := caseScripts[p.Case]
	text, err := scenario.Scenarios.ReadFile(path.Join("scenarios", name+".txt"))
	if err != nil {
		return caseRun{}, err
	}
	o := scenario.DefaultOptions()
	o.Backend, o.Protocol, o.Nodes, o.Speed, o.Seed, o.Runs = b, p.Protocol, p.Nodes, p.Speed, seed, folder
	o.Freshness, o.Begin = p.Freshness, p.Begin
	outcome, err := scenario.Run(ctx, o, name, text)
	if err != nil {
		return caseRun{}, err
	}
	r := caseRun{caseSettings: p, Seed: seed, Passed: outcome.Verdict == harness.Pass, Found: math.Inf(1)}
	if len(outcome.Reasons) > 0 {
		r.Why = outcome.Reasons[0]
	}
	if len(outcome.Cases) == 0 {
		if ctx.Err() != nil {
			return r, ctx.Err()
		}
		r.Measured, r.Messages, r.False = math.Inf(1), math.NaN(), math.NaN()
		return r, nil
	}
	c := outcome.Cases[len(outcome.Cases)-1]
	r.Measured, r.Messages, r.False = c.Measured.Seconds(), float64(c.Messages), float64(c.FalseFailures)
	if c.Found > 0 {
		r.Found = c.Found.Seconds()
	}
	if r.Passed {
		err = os.RemoveAll(outcome.Folder)
	}
	return r, err
}

// casePoints returns the points of the report's figures.
func (o Options) casePoints() (all []caseSettings) {
	for _, t := range o.trials(0, 0) {
		for _, n := range o.CaseNodes {
			for c := 1; c <= 3; c++ {
				for _, begin := range []scenario.Begin{scenario.AtRest, scenario.JustJoined} {
					all = append(all, caseSettings{"sim", t.Protocol.Name, t.Freshness, begin, c, n, o.Speed})
				}
			}
		}
	}
	return all
}

// caseJobs returns the jobs that run the cases several times at each point. They write into results.
func (o Options) caseJobs(b harness.Backend, points []caseSettings, runs int, folder string) ([]trial.Job, []caseRun) {
	var jobs []trial.Job
	results := make([]caseRun, len(points)*runs)
	for i, p := range points {
		p.Backend = b.Name()
		for k := range runs {
			jobs = append(jobs, trial.Job{Weight: p.weight(), Do: func(ctx context.Context) error {
				r, err := runCase(ctx, b, p, o.Seed+uint64(k), folder)
				if err = cmp.Or(err, ctx.Err()); err != nil {
					return fmt.Errorf("%v: %w", p, err)
				}
				results[i*runs+k] = r
				return nil
			}})
		}
	}
	return jobs, results
}

// finished returns the runs whose jobs are done.
func finished(runs []caseRun) []caseRun {
	return slices.DeleteFunc(slices.Clone(runs), func(r caseRun) bool { return r.Case == 0 })
}

func (p caseSettings) String() string {
	return fmt.Sprintf("case %d, %s by %v, %d nodes, %s", p.Case, p.Protocol, p.Freshness, p.Nodes, begun(p.Begin))
}

// printFailed says which runs have not passed. Their folders stay.
func printFailed(out io.Writer, runs []caseRun) {
	for _, c := range runs {
		if !c.Passed {
			fmt.Fprintf(out, "%v, seed %d has not passed: %s\n", c.caseSettings, c.Seed, c.Why)
		}
	}
}

// weight estimates the processor time of a run.
func (p caseSettings) weight() float64 {
	spec, _ := catalog.ByName(p.Protocol)
	t := trial.Trial{Parameters: catalog.DefaultParameters(spec), Nodes: p.Nodes}
	if p.Begin == scenario.AtRest {
		t.Calm = t.SettleTime(p.Nodes) + t.RestPeriod(p.Nodes)
	}
	return 4 * float64(t.Effort()) // scripts ask the cluster often, and keep records
}

// begun returns the state in which a case began, as a text.
func begun(b scenario.Begin) string {
	if b == scenario.AtRest {
		return "at rest"
	}
	return "just joined"
}

// caseSummary has the results of all runs at one point.
type caseSummary struct {
	caseSettings
	Runs, Passed                     int
	Seconds, Found, Messages, Falses trial.Estimate
	FirstSeed                        uint64
}

func summarise(runs []caseRun) []caseSummary {
	var all []caseSummary
	var order []caseSettings
	by := map[caseSettings][]caseRun{}
	for _, r := range runs {
		if by[r.caseSettings] == nil {
			order = append(order, r.caseSettings)
		}
		by[r.caseSettings] = append(by[r.caseSettings], r)
	}
	for _, p := range order {
		s := caseSummary{caseSettings: p, Runs: len(by[p]), FirstSeed: by[p][0].Seed}
		var seconds, found, messages, falses []float64
		for _, r := range by[p] {
			if r.Passed {
				s.Passed++
			}
			seconds, found = append(seconds, r.Measured), append(found, r.Found)
			messages, falses = append(messages, r.Messages), append(falses, r.False)
		}
		s.Seconds, s.Found = trial.Mean(seconds), trial.Mean(found)
		s.Messages, s.Falses = trial.Mean(messages), trial.Mean(falses)
		all = append(all, s)
	}
	return all
}

var caseHead = []string{
	"backend", "protocol", "freshness", "begun", "case", "nodes", "speed", "loss", "runs", "passed", "first_seed",
	"seconds_mean", "seconds_ci95", "seconds_low", "seconds_high", "verdict_s_mean", "verdict_s_ci95",
	"messages_mean", "messages_ci95", "false_failures_mean", "false_failures_ci95",
}

// writeCases writes a CSV file with a row for each point.
func writeCases(path string, all []caseSummary) error {
	var rows [][]string
	for _, s := range all {
		row := []string{
			s.Backend, s.Protocol, s.Freshness.String(), begun(s.Begin), strconv.Itoa(s.Case), strconv.Itoa(s.Nodes),
			trial.Number(s.Speed), "0", strconv.Itoa(s.Runs), strconv.Itoa(s.Passed),
			strconv.FormatUint(s.FirstSeed, 10),
		}
		for _, v := range []float64{
			s.Seconds.Mean, s.Seconds.Half, s.Seconds.Low, s.Seconds.High, s.Found.Mean, s.Found.Half,
			s.Messages.Mean, s.Messages.Half, s.Falses.Mean, s.Falses.Half,
		} {
			row = append(row, trial.Number(v))
		}
		rows = append(rows, row)
	}
	return trial.WriteTable(path, caseHead, rows)
}
