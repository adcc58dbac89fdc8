package sweep

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"gossiprpc/harness"
	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/commands/legend"
	"gossiprpc/harness/internal/commands/rerun"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/experiments/description"
	"gossiprpc/harness/internal/experiments/folderlock"
	"gossiprpc/harness/internal/script/syntax"
	"gossiprpc/harness/internal/support/commandhint"
	"gossiprpc/harness/internal/support/targets"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/internal/trial"
	"gossiprpc/harness/scenario"
)

// Run measures a script, which is a file or comes with the program. The name "all" stands for the three test cases.
// Run prints a table, and writes CSV files and a plot. Runs that do not pass are measured too, and make it return an
// error afterwards. If it ends early, table and files have the runs that have finished.
//
// It plots the metrics whose names in the CSV files are in plot, or "all". Without names it plots those that answer the
// script's question. title names the plot, and may be empty.
func Run(ctx context.Context, out io.Writer, in settings.Input, name string, vary, plot []string, title string) error {
	w, err := readWish(plot)
	if err != nil {
		return err
	}
	s, err := newNamedSweep(ctx, out, in, name, vary)
	if err != nil {
		return err
	}
	s.wish, s.title = w, title
	return s.task(ctx, terminal.On(out))
}

func (s *Sweep) task(ctx context.Context, screen *terminal.Screen) error {
	if s.reruns() {
		return s.rerun(ctx, screen)
	}
	if err := trial.Prepare(s.settings.Figures); err != nil {
		return err
	}
	logs, err := os.MkdirTemp("", "gossiprpc-measure-")
	if err != nil {
		return err
	}
	stopped := s.Play(ctx, screen, logs)
	if s.runs() == 0 {
		return errors.Join(stopped, os.RemoveAll(logs))
	}
	s.print(screen)
	err = s.write(screen)
	if s.printFailures(screen); !slices.ContainsFunc(s.Points, (*Point).leftLogs) {
		err = errors.Join(err, os.RemoveAll(logs))
	}
	return errors.Join(stopped, err, s.conclusion())
}

// rerun runs one seed, and prints where its runs are kept. It leaves the tables and plots of the sweep alone.
func (s *Sweep) rerun(ctx context.Context, screen *terminal.Screen) error {
	stopped := s.Play(ctx, screen, s.settings.Runs)
	if s.runs() == 0 {
		return stopped
	}
	s.print(screen)
	s.printFailures(screen)
	for _, p := range s.Points {
		for _, o := range p.Outcomes {
			rerun.PrintKept(screen, s.describe(p, o.Seed), o.Folder, o.History)
		}
	}
	return errors.Join(stopped, s.conclusion())
}

// print prints the description of the runs, the table, and how to read it.
func (s *Sweep) print(screen *terminal.Screen) {
	all := s.histories()
	shown := legend.Labelled(s.shown(all))
	fmt.Fprint(screen, screen.Bounded().Fill(s.experiment().Text(shown), 0), "\n\n")
	table := s.table(shown)
	screen.Wide().Table(table)
	explained := s.settings.Spell(legend.Below(shown, screen.Wide().LeftOut(table), s.settings.Details))
	fmt.Fprint(screen, "\n", screen.Fill(explained, 2), screen.Fill(s.remarks(all, shown), 0))
}

// shown returns the metrics of the table. For the three cases together, these are the numbers of the original's
// study, and those that the user has named.
func (s *Sweep) shown(all trial.Histories) []history.Measure {
	wanted := metrics()
	if len(s.scripts) > 1 && !s.wish.all {
		wanted = results
		if slices.ContainsFunc(all, func(h history.History) bool { return !hasResult(h) }) {
			wanted = union(wanted, history.Named("verdict_s", "return_s", "false_verdicts"))
		}
		wanted = union(wanted, s.wish.named)
	}
	shown, _ := measured(wanted, all)
	mistakes := append(history.Named("deaths_missed", "false_verdicts"), reportedFalse)
	for i, m := range shown { // a narrow terminal keeps the metrics that the user has named, and all mistakes
		happened := slices.ContainsFunc(all, func(h history.History) bool { return m.Of(h) > 0 })
		if hasMetric(s.wish.named, m) || happened && hasMetric(mistakes, m) {
			shown[i].Spare = 0
		} else if len(s.wish.named) > 0 {
			shown[i].Spare++
		}
	}
	return shown
}

// remarks returns what else the reader of the table must know.
func (s *Sweep) remarks(all trial.Histories, shown []history.Measure) string {
	text := when(s.settings.Repeat > 1, "± gives the 95 % confidence interval of a mean.\n")
	noted := func(o scenario.Outcome) bool { return slices.Contains(o.Notes, syntax.EarlierCaseNote) }
	if slices.ContainsFunc(s.Points, func(p *Point) bool { return slices.ContainsFunc(p.Outcomes, noted) }) {
		text += "note: " + syntax.EarlierCaseNote + "\n"
	}
	for _, a := range s.axes {
		if !a.setting && !a.parameter && !a.inCluster && slices.Contains(targets.Varied(), a.name) {
			text += fmt.Sprintf("The column %s has the script's $%s, and not the setting of that name.\n", a.name, a.variable)
		}
	}
	if slices.ContainsFunc(all, hasResult) {
		text += "results.txt: the time, messages and false failures that the monitor reported for the script's last " +
			"test case. If that case is a node's return, it lasts until all nodes know of it, not only the monitor.\n"
	}
	for _, p := range s.Points {
		if !strings.Contains(text, p.defect.Explanation) {
			text += p.defect.Explanation + "\n"
		}
	}
	if slices.ContainsFunc(shown, func(m history.Measure) bool { return all.Mean(m.Of).Late > 0 }) {
		text += "more than: only a lower bound, because a run ended or the node came back before this happened. " +
			"Let the script wait longer to get a mean.\n"
	}
	return text + s.phaseRemark()
}

// judge returns who gives the verdicts of a point.
func (p *Point) judge() string { return history.History{ByNodes: p.rehearsal.Cluster.Alone()}.Judge() }

// runs returns how many runs have finished.
func (s *Sweep) runs() (count int) {
	for _, p := range s.Points {
		count += len(p.Outcomes)
	}
	return count
}

func (s *Sweep) table(shown []history.Measure) terminal.Table {
	labels, e := s.names(), s.experiment()
	for i, a := range s.axes {
		labels[len(labels)-len(s.axes)+i] += a.scope()
	}
	different := e.Differing()
	// The text above the table has these settings too. A narrow window leaves them out, after the spare metrics.
	described, measures := terminal.Titled(different...), trial.Columns(shown)
	for i := range described {
		described[i].Spare = 1
	}
	for i := range measures {
		if measures[i].Spare > 0 {
			measures[i].Spare++
		}
	}
	t := terminal.Table{
		Columns: slices.Concat(terminal.Titled(labels...), described, measures, terminal.Titled("passed")),
		More:    "; a wider window, COLUMNS=500 and the CSV files show more",
	}
	if slices.ContainsFunc(s.Points, func(p *Point) bool { return p.defect.Name != "" }) {
		t.Columns = append(t.Columns, terminal.Column{Title: "defect", Wrap: 11})
	}
	for i, p := range s.Points {
		var row []any
		for _, value := range s.key(p) {
			row = append(row, value)
		}
		for _, name := range different {
			row = append(row, e.Points[i].Settings[name])
		}
		row = append(row, p.Means(shown)...)
		row = append(row, p.passedCell())
		if p.defect.Name != "" {
			row = append(row, p.defect.Name)
		}
		t.Row(row...)
	}
	return t
}

// extras returns the columns that say how the runs have ended, and what their clusters were.
func (s *Sweep) extras() []trial.Extra {
	cluster := func(p int) string { return s.Points[p].describeCluster() }
	judge := func(p int) string { return s.Points[p].judge() }
	defect := func(p int) string { return s.Points[p].defect.Name }
	begun := func(p int) string { return string(s.Points[p].begun()) }
	backend := func(p int) string { return s.Points[p].options.Backend.Name() }
	victims := func(p, run int) string { return s.Points[p].victimNames(s.Points[p].FirstSeed + uint64(run)) }
	lost, commands := make([]string, len(s.Points)), make([]func(uint64) string, len(s.Points))
	for i, p := range s.Points {
		lost[i], commands[i] = p.loss().String(), s.command(p)
	}
	command := func(p, run int) string { return commands[p](s.Points[p].FirstSeed + uint64(run)) }
	return slices.Concat([]trial.Extra{
		{Name: "passed", OfPoint: func(p int) string { return fmt.Sprint(s.Points[p].count(harness.Pass)) }},
		{Name: "outcome", OfRun: func(p, run int) string { return string(s.Points[p].Outcomes[run].Verdict) }},
		{Name: "reason", OfRun: func(p, run int) string { return strings.Join(s.Points[p].Outcomes[run].Reasons, "; ") }},
		{Name: "cluster", OfPoint: cluster, OfRun: func(p, _ int) string { return cluster(p) }},
		{Name: "verdict_by", OfPoint: judge, OfRun: func(p, _ int) string { return judge(p) }},
		{Name: "defect", OfPoint: defect, OfRun: func(p, _ int) string { return defect(p) }},
	}, s.columnsOf(reportedMessages, reportedFalse), []trial.Extra{
		{Name: "begun", OfPoint: begun, OfRun: func(p, _ int) string { return begun(p) }},
		{Name: "ran_on", OfPoint: backend, OfRun: func(p, _ int) string { return backend(p) }},
		{Name: "drawn_victims", OfRun: victims},
		{
			Name: description.LossColumn, OfPoint: func(p int) string { return lost[p] },
			OfRun: func(p, _ int) string { return lost[p] },
		},
		{Name: rerun.Column, OfRun: command},
	})
}

// write writes the CSV files, the recipe and the figure.
func (s *Sweep) write(out io.Writer) error {
	name := "measure-" + s.name()
	base := filepath.Join(s.settings.Figures, name)
	points := make([]trial.Point, len(s.Points))
	for i, p := range s.Points {
		points[i] = p.Point
		points[i].Settings = s.key(p)
	}
	defer folderlock.Take(s.settings.Figures)()
	if err := trial.SetAside(out, s.settings.Figures, name); err != nil {
		return err
	}
	measures := append(slices.Clone(history.Measures), reportedTime)
	if err := trial.WritePoints(base, s.names(), measures, points, s.extras()...); err != nil {
		return err
	}
	if err := settings.WriteRecipe(base, s.recipe()...); err != nil {
		return err
	}
	fmt.Fprintf(out, "tables: %s.csv and -runs.csv\nhow they were made: %[1]s-how.txt\n", base)
	return s.draw(out, name)
}

// recipe returns the lines that say how to repeat the sweep.
func (s *Sweep) recipe() []string {
	p, isVariable := s.Points[0], func(a axis) bool { return a.variable != "" }
	// Flags alone would leave the script's values in force, and its variables unset.
	varies := p.rehearsal.Cluster.ReplacesLine() || slices.Contains(p.row.Replaces, "protocol") ||
		!slices.Equal(p.text, p.script.text) || slices.ContainsFunc(s.axes, isVariable)
	flags := s.settings.Effective()
	maps.DeleteFunc(flags, func(name, _ string) bool {
		return varies && p.row.omits(name) || name == "LOSS" && !p.lossApplies() ||
			name == "GOSSIP" && !p.rehearsal.Cluster.UsesGossip()
	})
	first := []string{s.settings.Recipe(p.withDerived(flags))}
	if varies {
		for i, a := range s.axes {
			first = append(first, commandhint.Path("--vary="+a.name+"="+p.Settings[i]))
		}
	}
	lines := append([]string{strings.Join(first, " ") + " (first row)"}, s.experiment().Recipe(s.shown(s.histories()))...)
	for _, p := range s.Points {
		lines = append(lines, fmt.Sprintf("%scluster %s; %s", s.prefix(p), p.describeCluster(),
			settings.Tuning(p.values.Choice)))
	}
	for _, script := range s.scripts {
		lines = append(lines, "script:", string(script.text))
	}
	return lines
}
