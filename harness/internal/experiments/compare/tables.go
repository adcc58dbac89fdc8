package compare

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/commands/legend"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/internal/trial"
)

// resultRow has the runs of a contestant under one condition, for one kind of judge.
type resultRow struct {
	under faultCondition
	*trial.Series
	defect string // of a user's detector; optional
	// foreign is true for another system.
	foreign bool
	// voting is true for the additional row of a gossip protocol, in which the nodes vote.
	voting bool
	// kept points to the folder of the entry's run, once RERUN_SEED has started it.
	kept *string
}

// label returns the contestant's name for tables and plots, with its defect if it has one.
func (e resultRow) label() string {
	if e.defect == "" {
		return e.Name
	}
	return e.Name + " (defect: " + e.defect + ")"
}

// labels returns the first column of a table. Only labels with a defect are broken into lines.
func labels(all []resultRow) terminal.Column {
	if slices.ContainsFunc(all, func(e resultRow) bool { return e.defect != "" }) {
		return terminal.Column{Wrap: 14}
	}
	return terminal.Column{}
}

func jobsOf(all []resultRow) (jobs []trial.Job) {
	for _, e := range all {
		jobs = append(jobs, trial.Jobs(e.Series)...)
	}
	return jobs
}

func (e resultRow) judge() string { return history.History{ByNodes: e.ByNodes()}.Judge() }

// grouped returns the entries that have the same key, in the order in which the keys first appear.
func grouped(all []resultRow, key func(resultRow) string) (groups [][]resultRow) {
	for _, e := range all {
		i := slices.IndexFunc(groups, func(g []resultRow) bool { return key(g[0]) == key(e) })
		if i < 0 {
			i, groups = len(groups), append(groups, nil)
		}
		groups[i] = append(groups[i], e)
	}
	return groups
}

func byCondition(all []resultRow) [][]resultRow {
	return grouped(all, func(e resultRow) string { return e.under.name })
}

// rows returns the entries of each contestant and judge.
func rows(all []resultRow) [][]resultRow {
	return grouped(all, func(e resultRow) string { return e.Name + " " + e.judge() })
}

// print prints the description of the runs and the overview, and with DETAILS the tables of each condition.
func (c comparison) print(screen *terminal.Screen, r results) {
	all := r.entries
	fmt.Fprint(screen, "\n", screen.Bounded().Fill(c.experiment(r).Text(headline), 0), "\n\n")
	screen.Table(overview(all))
	for _, e := range all {
		if found, of := e.fewJudges(); found > 0 && e.Fault == nil {
			fmt.Fprintf(screen, "Some: %s, %s: at most %d of %d members reported the death, the first after %v s.\n",
				e.Name, e.under.name, found, of, e.Mean(history.Forgiven))
		}
	}
	for _, of := range c.contestants {
		if of.defect.Name != "" {
			fmt.Fprint(screen, screen.Fill(of.defect.Explanation+"\n", 2))
		}
	}
	for _, why := range unknowns(all) {
		*c.unknown = true
		fmt.Fprint(screen, screen.Fill("Unknown: "+why+".\n", 2))
	}
	if !c.Details {
		return
	}
	for _, entries := range byCondition(all) {
		fmt.Fprintf(screen, "\n%d nodes, %s\n", c.Nodes, entries[0].under.title)
		screen.Table(means(entries))
		if r.simulated() && entries[0].Name != entries[len(entries)-1].Name { // real runs make no pairs
			fmt.Fprintf(screen, "\ndifference to %s, over the same seeds\n", entries[0].Name)
			screen.Table(differences(entries))
		}
	}
}

// unknowns returns a sentence for each row with a run whose result is unknown.
func unknowns(all []resultRow) (sentences []string) {
	for _, row := range rows(all) {
		if i := slices.IndexFunc(row, func(e resultRow) bool { return e.Unknown() != "" }); i >= 0 {
			sentences = append(sentences, fmt.Sprintf("%s, %s: %s", row[i].Name, row[i].under.name, row[i].Unknown()))
		}
	}
	return sentences
}

// moreColumns ends the note about columns that do not fit.
const moreColumns = "; a wider window and the CSV files show more"

// overview returns a table with a row for each contestant and judge, and a column for each question.
func overview(all []resultRow) terminal.Table {
	t := terminal.Table{Columns: []terminal.Column{labels(all), {Title: "judge"}}, More: moreColumns}
	var answers []func(row []resultRow) string
	ask := func(c terminal.Column, m history.Measure, in func(resultRow) bool) {
		if !slices.ContainsFunc(all, in) {
			return
		}
		c.Right = true
		t.Columns = append(t.Columns, c)
		answers = append(answers, func(row []resultRow) string { return answer(row, m.Of, in) })
	}
	for _, entries := range byCondition(all) {
		u := entries[0].under
		m := metric("verdict_s")
		if u.Fault != nil {
			m = metric("verdict_changes")
		}
		ask(terminal.Column{Group: m.Title, Title: u.name}, m, func(e resultRow) bool { return e.under.name == u.name })
	}
	overall := func(name string, spare int, in func(resultRow) bool) {
		ask(terminal.Column{Title: stacked(metric(name).Title), Spare: spare}, metric(name), in)
	}
	overall("false_verdicts_per_hour", 0, func(e resultRow) bool { return e.Calm > 0 })
	overall("healthy_nodes_failed", 0, func(resultRow) bool { return true })
	// A narrow window drops the traffic, and keeps speed and accuracy.
	overall("wire_bytes_per_node_s", 1, func(e resultRow) bool { return e.under.atRest() && e.Calm > 0 })
	for _, row := range rows(all) {
		cells := []any{row[0].label(), row[0].judge()}
		for _, answer := range answers {
			cells = append(cells, answer(row))
		}
		t.Row(cells...)
	}
	return t
}

// metric returns a metric with its label as the title.
func metric(name string) history.Measure { return legend.Labelled(history.Named(name))[0] }

// stacked breaks a title into lines, so that its column is about as narrow as its numbers. "per" stays with its word.
func stacked(title string) string {
	return strings.NewReplacer("per ", "per ", " ", "\n").Replace(title)
}

// answer returns a cell of the overview: the largest mean of some entries in a row.
func answer(row []resultRow, of func(history.History) float64, in func(resultRow) bool) string {
	most, known := 0.0, false
	for _, e := range row {
		if !in(e) {
			continue
		}
		mean := e.Mean(of)
		if e.Unknown() != "" {
			return "?"
		} else if mean.Late > 0 {
			if found, _ := e.fewJudges(); found > 0 {
				return "some"
			}
			return "miss"
		}
		most, known = max(most, mean.Mean), true
	}
	switch {
	case !known || math.IsNaN(most):
		return "-"
	case most >= 99.95 || most == 0:
		return strconv.FormatFloat(most, 'f', 0, 64)
	}
	return strconv.FormatFloat(max(most, 0.1), 'f', 1, 64) // a rare verdict must not look like none
}

// legend says how to read the tables.
func (c comparison) legend() string {
	var b strings.Builder
	for _, u := range c.conditions {
		fmt.Fprintf(&b, "%-6s %s", u.name, u.title)
		if u.ServersLoss > 0 && c.Backend != "sim" {
			b.WriteString(" (in real time, only of those between nodes)")
		}
		b.WriteString("\n")
	}
	b.WriteString(overviewLegend + c.explainIntervals())
	if !c.Details {
		return b.String() + "--details adds confidence intervals, more metrics, and the differences between rows.\n"
	}
	return b.String() + detailsLegend
}

const overviewLegend = `
Judge: who declares a node failed (gives the verdict), either the monitor or each node by itself.
Detection time, where a node dies: from the death until the monitor, or the last healthy node, declares it.
"miss" in place of a time: in at least one run, the death was not detected.
Changes of verdict, where a faulty node keeps running: how often a judge declares it failed or takes that back.
False failures per hour: how often one judge declares a running node failed, before the death; the worst condition.
Healthy nodes declared failed: by a healthy judge, not counting slow or faulty ones; the worst condition.
Traffic per node: all that one node sends in steady state, with headers. The backend local cannot count them.
Gossip nodes send far less without a monitor, because they make no reports and use a compact encoding.
`

const detailsLegend = `± gives the 95 % confidence interval.
Time to the first suspicion: 0 s means that the node was already suspected when it died. An early verdict counts as false.
Observers wrong: the fraction of the time for which a node suspects a running peer.
Mistake lasts, recurs: how long one judge wrongly considers one node failed (T_M), and the time between two such mistakes (T_MR).
`

// measures returns the measures that the entry's runs have.
func (e resultRow) measures() []history.Measure {
	all := slices.Clone(ofDeaths)
	if e.Fault != nil {
		all = slices.Clone(ofFaults)
	} else if e.Calm > 0 {
		all = append(all, ofCalm...)
	}
	return slices.DeleteFunc(all, func(m history.Measure) bool {
		mean := e.Mean(m.Of)
		return m.Spare > 0 && mean.Runs+mean.Late == 0
	})
}

func columns(all []resultRow, measures []history.Measure) []terminal.Column {
	return append([]terminal.Column{labels(all), {Title: "verdict by", Wrap: 7}},
		trial.Columns(legend.Labelled(measures))...)
}

// means returns a table of means.
func means(all []resultRow) terminal.Table {
	compared := all[0].measures()
	t := terminal.Table{Columns: columns(all, compared), More: moreColumns}
	calm := all[0].Calm > 0
	if calm {
		t.Columns = append(t.Columns, terminal.Column{Title: "mistake lasts (s)", Right: true, Spare: 1},
			terminal.Column{Title: "mistake recurs (s)", Right: true, Spare: 1})
	}
	for _, e := range all {
		row := append([]any{e.label(), e.judge()}, e.Means(compared)...)
		if duration, recurrence := e.Mistakes(); calm {
			row = append(row, trial.Mean([]float64{duration}), trial.Mean([]float64{recurrence})) // or "none"
		}
		t.Row(row...)
	}
	return t
}

// differences returns a table of how far the others are from the first contestant. Each is compared with
// the same kind of verdict, if the first contestant has it.
func differences(all []resultRow) terminal.Table {
	compared := all[0].measures()
	t := terminal.Table{Columns: columns(all, compared), More: "; a wider window shows more"}
	for _, e := range all {
		base := all[0]
		for _, b := range all {
			if b.Name == base.Name && b.judge() == e.judge() {
				base = b
			}
		}
		if e.Name == base.Name {
			continue
		}
		row := []any{e.label(), e.judge()}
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
	between := make([]float64, min(len(values), len(base)))
	for i := range between {
		if between[i] = values[i] - base[i]; math.IsInf(base[i], 0) { // two missed deaths would give NaN
			between[i] = math.Inf(1)
		}
	}
	switch e := trial.Mean(between); {
	case e.Late > 0:
		return e.String()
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
