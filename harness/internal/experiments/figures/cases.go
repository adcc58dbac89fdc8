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
	"strings"

	"gossiprpc/harness"
	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/trial"
	"gossiprpc/harness/scenario"
	"gossiprpc/harness/sim"
)

// caseScripts are the scenario scripts of the three test cases.
var caseScripts = []string{1: "single", 2: "simultaneous", 3: "revive"}

// caseTitles are the titles of the test cases.
var caseTitles = []string{1: "one node dies", 2: "two die at once", 3: "a dead node comes back"}

// caseSeries is a series whose runs follow the script of a test case.
type caseSeries struct {
	trial.Series
	number  int
	begin   scenario.Begin
	backend harness.Backend

	outcomes []scenario.Outcome // by seed: see finished
}

// newCase returns the series of a test case with the cluster of a trial.
func (o Options) newCase(b harness.Backend, t trial.Trial, number int, begin scenario.Begin, runs int) *caseSeries {
	if t.Speed = o.Speed; begin == scenario.AtRest {
		t.Calm = t.SettleTime(t.Nodes) + t.RestPeriod(t.Nodes) // only for the estimate of the effort
	}
	name := fmt.Sprintf("case %d, %s by %v, %s", number, t.Protocol.Name, t.Freshness, begun(begin))
	return &caseSeries{Trial: t, Name: name, Runs: runs, number: number, begin: begin, backend: b}
}

// reportCases returns the series of the report's figures. Each that begins at rest comes before its twin that does not.
func (o Options) reportCases() (all []*caseSeries) {
	for _, t := range o.trials(0, 0) {
		for _, t.Nodes = range o.CaseNodes {
			for number := 1; number <= 3; number++ {
				for _, begin := range []scenario.Begin{scenario.AtRest, scenario.JustJoined} {
					all = append(all, o.newCase(sim.Backend{}, t, number, begin, o.Runs))
				}
			}
		}
	}
	return all
}

// caseJobs returns the jobs of the series. Runs that do not pass leave their logs in folder.
func caseJobs(all []*caseSeries, folder string) (jobs []trial.Job) {
	for _, c := range all {
		c.outcomes = make([]scenario.Outcome, c.Runs)
		c.Play = func(ctx context.Context, t trial.Trial) (history.History, error) { return c.run(ctx, t.Seed, folder) }
		jobs = append(jobs, trial.Jobs(&c.Series)...)
	}
	return jobs
}

func (c *caseSeries) run(ctx context.Context, seed uint64, folder string) (history.History, error) {
	name := caseScripts[c.number]
	text, err := scenario.Scenarios.ReadFile(path.Join("scenarios", name+".txt"))
	if err != nil {
		return history.History{}, err
	}
	o := scenario.DefaultOptions()
	o.Backend, o.Protocol, o.Nodes, o.Speed, o.Seed, o.Runs = c.backend, c.Protocol.Name, c.Nodes, c.Speed, seed, folder
	o.Freshness, o.Begin = c.Freshness, c.begin
	outcome, err := scenario.Run(ctx, o, name, text)
	if c.outcomes[seed-c.Seed] = outcome; err == nil && outcome.Verdict == harness.Pass {
		err = os.RemoveAll(outcome.Folder)
	}
	return outcome.History, cmp.Or(err, ctx.Err())
}

// finished returns the outcomes of the runs that have a history.
func (c *caseSeries) finished() []scenario.Outcome { return c.outcomes[:len(c.Histories)] }

// failed returns the outcomes of the finished runs that have not passed.
func (c *caseSeries) failed() []scenario.Outcome {
	return slices.DeleteFunc(slices.Clone(c.finished()), func(o scenario.Outcome) bool { return o.Verdict == harness.Pass })
}

// results returns a number of each run's last result. A run without a result has the value none.
func (c *caseSeries) results(none float64, of func(scenario.CaseResult) float64) (all []float64) {
	for _, o := range c.finished() {
		if len(o.Cases) == 0 {
			all = append(all, none)
		} else {
			all = append(all, of(o.Cases[len(o.Cases)-1]))
		}
	}
	return all
}

// seconds returns each run's time until the monitor's result.
func (c *caseSeries) seconds() []float64 {
	return c.results(math.Inf(1), func(r scenario.CaseResult) float64 { return r.Measured.Seconds() })
}

// found returns each run's seconds until all nodes of the case had the right verdict.
func (c *caseSeries) found() []float64 {
	return c.results(math.Inf(1), func(r scenario.CaseResult) float64 { return cmp.Or(r.Found.Seconds(), math.Inf(1)) })
}

func (c *caseSeries) messages() []float64 {
	return c.results(math.NaN(), func(r scenario.CaseResult) float64 { return float64(r.Messages) })
}

func (c *caseSeries) falseFailures() []float64 {
	return c.results(math.NaN(), func(r scenario.CaseResult) float64 { return float64(r.FalseFailures) })
}

// printFailed says which runs have not passed, and reports whether there are any.
func printFailed(out io.Writer, all []*caseSeries) (failed bool) {
	for _, c := range all {
		for _, o := range c.failed() {
			failed = true
			fmt.Fprintf(out, "%s, %d nodes, seed %d has not passed: %s\n", c.Name, c.Nodes, o.Seed, strings.Join(o.Reasons, "; "))
		}
	}
	return failed
}

// begun returns the state in which a case began, as a text.
func begun(b scenario.Begin) string {
	if b == scenario.AtRest {
		return "at rest"
	}
	return "just joined"
}

var caseHead = []string{
	"backend", "protocol", "freshness", "begun", "case", "nodes", "speed", "loss", "runs", "passed", "first_seed",
	"seconds_mean", "seconds_ci95", "seconds_low", "seconds_high", "verdict_s_mean", "verdict_s_ci95",
	"messages_mean", "messages_ci95", "false_failures_mean", "false_failures_ci95",
}

// writeCases writes a CSV file with a row for each series that has runs.
func writeCases(path string, all []*caseSeries) error {
	var rows [][]string
	for _, c := range all {
		runs := len(c.Histories)
		if runs == 0 {
			continue
		}
		row := []string{
			c.backend.Name(), c.Protocol.Name, c.Freshness.String(), begun(c.begin), strconv.Itoa(c.number),
			strconv.Itoa(c.Nodes), trial.Number(c.Speed), "0", strconv.Itoa(runs), strconv.Itoa(runs - len(c.failed())),
			strconv.FormatUint(c.Seed, 10),
		}
		seconds, found := trial.Mean(c.seconds()), trial.Mean(c.found())
		messages, falses := trial.Mean(c.messages()), trial.Mean(c.falseFailures())
		for _, v := range []float64{
			seconds.Mean, seconds.Half, seconds.Low, seconds.High, found.Mean, found.Half,
			messages.Mean, messages.Half, falses.Mean, falses.Half,
		} {
			row = append(row, trial.Number(v))
		}
		rows = append(rows, row)
	}
	return trial.WriteTable(path, caseHead, rows)
}
