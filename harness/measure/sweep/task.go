package sweep

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"gossiprpc/harness"
	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/legend"
	"gossiprpc/harness/measure"
	"gossiprpc/harness/tasks"
	"gossiprpc/harness/tasks/settings"
	"gossiprpc/harness/tasks/terminal"
)

// Run measures a script, which is a file or comes with the program. The name "all" stands for the three test cases.
// Run prints a table, and writes CSV files and a plot. Runs that do not pass are measured too, and make it return an
// error afterwards. If it ends early, table and files have the runs that have finished.
func Run(ctx context.Context, out io.Writer, in settings.Input, name string, vary []string) error {
	return RunAndPlot(ctx, out, in, name, vary, nil)
}

// RunAndPlot is like [Run], but plots the metrics with these names in the CSV files, or "all". Without names it plots
// those that answer the script's question.
func RunAndPlot(ctx context.Context, out io.Writer, in settings.Input, name string, vary, plot []string) error {
	w, err := readWish(plot)
	if err != nil {
		return err
	}
	s, err := planNamed(ctx, out, in, name, vary)
	if err != nil {
		return err
	}
	s.wish = w
	return s.task(ctx, terminal.On(out))
}

func (s *Sweep) task(ctx context.Context, screen *terminal.Screen) error {
	if err := measure.Prepare(s.settings.Figures); err != nil {
		return err
	}
	logs, err := os.MkdirTemp("", "gossiprpc-measure-")
	if err != nil {
		return err
	}
	stopped := s.Play(ctx, screen, logs)
	all := s.histories()
	if len(all) == 0 {
		return errors.Join(stopped, os.RemoveAll(logs))
	}
	shown := s.shown(all)
	screen.Table(s.table(shown))
	if meanings := legend.Of(shown); meanings != "" {
		fmt.Fprint(screen, "\n", screen.Fill(meanings, 2))
	}
	fmt.Fprint(screen, "\n", screen.Fill(s.note()+".\n", 0))
	fmt.Fprint(screen, screen.Fill(s.remarks(all, shown), 0))
	return errors.Join(stopped, s.write(screen), s.conclude(screen, logs))
}

// shown returns the metrics of the table. For the three cases together, these are the numbers of the original's
// study, and those that the user has named.
func (s *Sweep) shown(all measure.Histories) []history.Measure {
	wanted := metrics()
	if len(s.scripts) > 1 && !s.wish.all {
		wanted = results
		if slices.ContainsFunc(all, func(h history.History) bool { return !hasResult(h) }) {
			wanted = union(wanted, history.Named("verdict_s", "return_s", "false_verdicts"))
		}
		wanted = union(wanted, s.wish.named)
	}
	shown, _ := measured(wanted, all)
	return shown
}

// remarks returns what else the reader of the table must know.
func (s *Sweep) remarks(all measure.Histories, shown []history.Measure) string {
	text := "Cluster of the first row: " + s.Points[0].describeCluster() + "\n"
	if !s.judgesDiffer() {
		text += "Judge: " + s.Points[0].judge() + "\n"
	}
	for _, sentence := range []string{s.aboutBegin(), s.aboutVictims(), s.aboutSizes()} {
		text += when(sentence != "", sentence+"\n")
	}
	for _, a := range s.axes {
		if !a.setting && !a.parameter && !a.inCluster && slices.Contains(varied(), a.name) {
			text += fmt.Sprintf("%s is the script's $%s, not the setting.\n", a.name, a.variable)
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
		for _, o := range p.Outcomes {
			if o.Caveat != "" && !strings.Contains(text, o.Caveat) {
				text += o.Caveat + "\n"
			}
		}
	}
	if slices.ContainsFunc(shown, func(m history.Measure) bool { return all.Mean(m.Of).Late > 0 }) {
		text += "more than: only a lower bound, because a run ended or the node came back before this happened. " +
			"Let the script wait longer to get a mean.\n"
	}
	return text + s.phaseRemark()
}

// judge returns who gives the verdicts of a point.
func (p *Point) judge() string { return history.History{ByNodes: p.plan.Cluster.Alone}.Judge() }

func (s *Sweep) judgesDiffer() bool {
	return slices.ContainsFunc(s.Points, func(p *Point) bool { return p.judge() != s.Points[0].judge() })
}

// runs returns how many runs have finished.
func (s *Sweep) runs() (count int) {
	for _, p := range s.Points {
		count += len(p.Outcomes)
	}
	return count
}

func (s *Sweep) table(shown []history.Measure) terminal.Table {
	labels := s.names()
	_, different := s.sortTraits()
	for _, t := range different {
		labels = append(labels, t.name)
	}
	t := terminal.Table{
		Columns: slices.Concat(terminal.Titled(labels...), measure.Columns(shown), terminal.Titled("passed")),
		More:    "; a wider window and the CSV files show more",
	}
	if slices.ContainsFunc(s.Points, func(p *Point) bool { return p.defect.Name != "" }) {
		t.Columns = append(t.Columns, terminal.Column{Title: "defect", Wrap: 11})
	}
	for _, p := range s.Points {
		var row []any
		for _, value := range s.key(p) {
			row = append(row, value)
		}
		for _, t := range different {
			row = append(row, t.of(p))
		}
		row = append(row, p.Means(shown)...)
		row = append(row, fmt.Sprintf("%d of %d", p.passes(), len(p.Outcomes)))
		if p.defect.Name != "" {
			row = append(row, p.defect.Name)
		}
		t.Row(row...)
	}
	return t
}

// note says how the figures were measured.
func (s *Sweep) note() string {
	var backends []string
	for _, p := range s.Points {
		backends = append(backends, p.options.Backend.Name())
	}
	slices.Sort(backends)
	v := s.settings
	runs := fmt.Sprintf("Means over the seeds %d to %d", v.Seed, v.Seed+uint64(v.Repeat)-1)
	if planned := len(s.Points) * v.Repeat; s.runs() < planned {
		runs = fmt.Sprintf("Partial: %d of %d runs have finished. Means over the seeds from %d", s.runs(), planned, v.Seed)
	}
	return runs + " with 95 % confidence intervals, on " + strings.Join(slices.Compact(backends), " and ")
}

// extras returns the columns that say how the runs have ended, and what their clusters were.
func (s *Sweep) extras() []measure.Extra {
	cluster := func(p int) string { return s.Points[p].describeCluster() }
	judge := func(p int) string { return s.Points[p].judge() }
	defect := func(p int) string { return s.Points[p].defect.Name }
	begun := func(p int) string { return string(s.Points[p].begun()) }
	backend := func(p int) string { return s.Points[p].options.Backend.Name() }
	victims := func(p, run int) string { return s.Points[p].victimNames(s.Points[p].FirstSeed + uint64(run)) }
	return slices.Concat([]measure.Extra{
		{Name: "passed", OfPoint: func(p int) string { return fmt.Sprint(s.Points[p].passes()) }},
		{Name: "outcome", OfRun: func(p, run int) string { return string(s.Points[p].Outcomes[run].Verdict) }},
		{Name: "reason", OfRun: func(p, run int) string { return strings.Join(s.Points[p].Outcomes[run].Reasons, "; ") }},
		{Name: "cluster", OfPoint: cluster, OfRun: func(p, _ int) string { return cluster(p) }},
		{Name: "verdict_by", OfPoint: judge, OfRun: func(p, _ int) string { return judge(p) }},
		{Name: "defect", OfPoint: defect, OfRun: func(p, _ int) string { return defect(p) }},
	}, s.lastColumns(reportedMessages, reportedFalse), []measure.Extra{
		{Name: "begun", OfPoint: begun, OfRun: func(p, _ int) string { return begun(p) }, Last: true},
		{Name: "ran_on", OfPoint: backend, OfRun: func(p, _ int) string { return backend(p) }, Last: true},
		{Name: "drawn_victims", OfRun: victims, Last: true},
	})
}

// write writes the CSV files, the recipe and the figure.
func (s *Sweep) write(out io.Writer) error {
	name := "measure-" + s.name()
	base := filepath.Join(s.settings.Figures, name)
	points := make([]measure.Point, len(s.Points))
	for i, p := range s.Points {
		points[i] = p.Point
		points[i].Settings = s.key(p)
	}
	if err := measure.SetAside(out, s.settings.Figures, name); err != nil {
		return err
	}
	measures := append(slices.Clone(history.Measures), reportedTime)
	if err := measure.WritePoints(base, s.names(), measures, points, s.extras()...); err != nil {
		return err
	}
	if err := settings.WriteRecipe(base, s.recipe()...); err != nil {
		return err
	}
	fmt.Fprintf(out, "tables: %s.csv and -runs.csv\n", base)
	return s.draw(out, name)
}

// recipe returns the lines that say how to repeat the sweep.
func (s *Sweep) recipe() []string {
	first := s.settings.Recipe()
	if begin := s.Points[0].options.Begin; s.settings.Begin == "" && begin != "" {
		first += " --begin=" + string(begin)
	}
	lines := []string{first + " (first row)"}
	for _, p := range s.Points {
		lines = append(lines, fmt.Sprintf("%scluster %s; %s", s.prefix(p), p.describeCluster(),
			settings.Tuning(p.values.Choice)))
	}
	for _, script := range s.scripts {
		lines = append(lines, "script:", string(script.text))
	}
	return lines
}

// conclude prints for each point why its first run that did not pass has not, and returns an error if there is such
// a run. It removes the folder with the logs unless a real cluster has left some.
func (s *Sweep) conclude(screen *terminal.Screen, logs string) error {
	count, kept := map[harness.Verdict]int{}, false
	for _, p := range s.Points {
		others := slices.DeleteFunc(slices.Clone(p.Outcomes), passed)
		for _, o := range others {
			count[o.Verdict]++
		}
		if len(others) == 0 {
			continue
		}
		o := others[0]
		text := fmt.Sprintf("%s: %s: %s", s.describe(p, o.Seed), tasks.PaintVerdict(screen, o.Verdict), o.Reasons[0])
		if !p.simulated() {
			text, kept = text+"; see "+o.Folder, true
		}
		fmt.Fprintln(screen, screen.Fill(text, 4))
	}
	if !kept {
		if err := os.RemoveAll(logs); err != nil {
			return err
		}
	}
	const counted = "; the table includes what was measured until they ended"
	switch runs, others := s.runs(), count[harness.Fail]+count[harness.Unknown]; {
	case count[harness.Fail] > 0:
		return tasks.Failed("%d of %d runs did not pass"+counted, others, runs)
	case others > 0:
		return tasks.Unknown("%d of %d runs have no clear result"+counted, others, runs)
	}
	return nil
}
