package compare

import (
	"fmt"
	"math"

	"gossiprpc/harness/measure/figures"
	"gossiprpc/harness/tasks/terminal"
)

// result has all runs of a contestant under one condition, for one judge, in the order of their seeds.
type result struct {
	name  string
	judge string
	runs  []Outcome
}

// resultsOf sorts a contestant's outcomes by judge.
func resultsOf(name string, runs [][]Outcome) []result {
	var all []result
	for judge := range runs[0] {
		r := result{name: name, judge: runs[0][judge].Judge}
		for _, run := range runs {
			r.runs = append(r.runs, run[judge])
		}
		all = append(all, r)
	}
	return all
}

// measure is a column of the tables.
type measure struct {
	title string
	name  string // in CSV files
	of    func(Outcome) float64
	spare int
}

var all = []measure{
	{"first suspicion, s", "first_suspicion_s", func(o Outcome) float64 { return o.Suspected }, 1},
	{"verdict, s", "verdict_s", func(o Outcome) float64 { return o.Found }, 0},
	{"false verdicts an hour", "false_verdicts_per_hour", func(o Outcome) float64 { return o.Alarms }, 0},
	{"nodes wrong, % of time", "wrong_suspicion_percent", func(o Outcome) float64 { return 100 * o.Mistaken }, 0},
	{"messages/s", "messages_per_node_s", func(o Outcome) float64 { return o.Messages }, 2},
	{"bytes/s", "bytes_per_node_s", func(o Outcome) float64 { return o.Bytes }, 0},
}

func (r result) values(m measure) []float64 {
	values := make([]float64, len(r.runs))
	for i, o := range r.runs {
		values[i] = m.of(o)
	}
	return values
}

func (r result) mean(m measure) figures.Estimate { return figures.Mean(r.values(m)) }

func columns(wrap int) []terminal.Column {
	c := []terminal.Column{{Title: ""}, {Title: "verdict by", Wrap: 7}}
	for _, m := range all {
		c = append(c, terminal.Column{Title: m.title, Right: true, Wrap: wrap, Spare: m.spare})
	}
	return c
}

// measures returns a table of means.
func measures(results []result) terminal.Table {
	t := terminal.Table{Columns: columns(9), More: "; a wider window and the CSV files show more"}
	for _, r := range results {
		row := []any{r.name, r.judge}
		for _, m := range all {
			row = append(row, cell(r.mean(m), len(r.runs)))
		}
		t.Row(row...)
	}
	return t
}

// cell returns an estimate from some runs as a text. It says how many of them have no value.
func cell(e figures.Estimate, runs int) string {
	if e.Runs == 0 {
		return "never"
	}
	return plain(e) + without(runs-e.Runs, runs)
}

// plain returns an estimate as a text, without an interval if all values are 0.
func plain(e figures.Estimate) string {
	if e.Mean == 0 && e.Half == 0 {
		return "0"
	}
	return e.String()
}

// differences returns a table of how far the others are from the first contestant. Each is compared with
// the same kind of verdict, if the first contestant has it.
func differences(results []result) terminal.Table {
	t := terminal.Table{Columns: columns(10), More: "; a wider window shows more"}
	for _, r := range results {
		base := results[0]
		for _, b := range results {
			if b.name == base.name && b.judge == r.judge {
				base = b
			}
		}
		if r.name == base.name {
			continue
		}
		row := []any{r.name, r.judge}
		if r.judge != base.judge {
			row[1] = r.judge + ", not " + base.judge
		}
		for _, m := range all {
			row = append(row, difference(r.values(m), base.values(m)))
		}
		t.Row(row...)
	}
	return t
}

// difference returns the mean difference between pairs of runs with its interval, or says that none can
// be seen. It also says how many pairs lack a value, such as the time to a verdict that never came.
func difference(values, base []float64) string {
	between := make([]float64, len(values))
	for i := range values {
		between[i] = values[i] - base[i]
	}
	e := figures.Mean(between)
	text := e.String()
	switch {
	case e.Runs == 0:
		return "unknown"
	case e.Runs > 1 && math.Abs(e.Mean) <= e.Half:
		text = "no difference seen"
	case e.Mean > 0:
		text = "+" + text
	}
	return text + without(len(values)-e.Runs, len(values))
}

// without says how many runs have no value, if any.
func without(missing, runs int) string {
	if missing == 0 {
		return ""
	}
	return fmt.Sprintf(" (not in %d of %d)", missing, runs)
}
