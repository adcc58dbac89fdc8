package compare

import (
	"fmt"
	"math"

	"gossiprpc/harness/history"
	"gossiprpc/harness/measure"
	"gossiprpc/harness/tasks/terminal"
)

// entry has the runs of a contestant under one fault, for one kind of judge.
type entry struct {
	name string
	*measure.Series
}

func jobsOf(all []entry) (jobs []measure.Job) {
	for _, e := range all {
		jobs = append(jobs, measure.Jobs(e.Series)...)
	}
	return jobs
}

func (e entry) judge() string {
	if e.ByNodes() {
		return "nodes"
	}
	return "monitor"
}

func (e entry) faults() string {
	switch {
	case e.Loss > 0:
		return fmt.Sprintf("%.4g %% of all messages lost", 100*e.Loss)
	case e.Slow > 0:
		return fmt.Sprintf("%d of %d nodes slow", e.SlowNodes(), e.Nodes)
	}
	return "no faults"
}

// compared are the measures in the tables.
var compared = history.Named("first_suspicion_s", "verdict_s", "false_verdicts_per_hour", "wrong_suspicion_percent",
	"messages_per_node_s", "bytes_per_node_s")

func columns() []terminal.Column {
	return append([]terminal.Column{{Title: ""}, {Title: "verdict by", Wrap: 7}}, measure.Columns(compared)...)
}

// means returns a table of means.
func means(all []entry) terminal.Table {
	t := terminal.Table{Columns: columns(), More: "; a wider window and the CSV files show more"}
	for _, e := range all {
		t.Row(append([]any{e.name, e.judge()}, e.Means(compared)...)...)
	}
	return t
}

// differences returns a table of how far the others are from the first contestant. Each is compared with
// the same kind of verdict, if the first contestant has it.
func differences(all []entry) terminal.Table {
	t := terminal.Table{Columns: columns(), More: "; a wider window shows more"}
	for _, e := range all {
		base := all[0]
		for _, b := range all {
			if b.name == base.name && b.judge() == e.judge() {
				base = b
			}
		}
		if e.name == base.name {
			continue
		}
		row := []any{e.name, e.judge()}
		if e.judge() != base.judge() {
			row[1] = e.judge() + ", not " + base.judge()
		}
		for _, m := range compared {
			row = append(row, difference(e.Values(m.Of), base.Values(m.Of)))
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
	switch e := measure.Mean(between); {
	case e.Runs == 0:
		return "unknown"
	case e.Runs > 1 && math.Abs(e.Mean) <= e.Half:
		return "no difference seen" + e.Gaps()
	case e.Mean > 0:
		return "+" + e.String()
	default:
		return e.String()
	}
}
