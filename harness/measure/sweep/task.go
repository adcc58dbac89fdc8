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
	"gossiprpc/harness/measure/figures"
	"gossiprpc/harness/tasks"
	"gossiprpc/harness/tasks/settings"
	"gossiprpc/harness/tasks/terminal"
)

// Run measures a script, which is a file or comes with the program. It prints a table, and writes CSV files and a
// plot. Runs that do not pass are measured too, and make it return an error afterwards. If it ends early, table and
// files have the runs that have finished.
func Run(ctx context.Context, out io.Writer, in settings.Input, name string, vary []string) error {
	file, script, err := tasks.ReadScript(name)
	if err != nil {
		return err
	}
	s, err := plan(ctx, in, file, script, vary)
	if err != nil {
		return err
	}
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
	var all []history.History
	for _, p := range s.Points {
		all = append(all, p.Histories...)
	}
	if len(all) == 0 {
		return errors.Join(stopped, os.RemoveAll(logs))
	}
	shown := history.Shown(all...)
	if slices.ContainsFunc(all, hasResult) {
		shown = append(shown, reported)
	}
	screen.Table(s.table(shown))
	fmt.Fprint(screen, "\n", screen.Fill(legend.Of(shown), 2), "\n", screen.Fill(s.note()+".\n", 0))
	fmt.Fprint(screen, screen.Fill(s.remarks(all, shown), 0))
	return errors.Join(stopped, s.write(screen, shown), s.conclude(screen, logs))
}

// remarks returns what else the reader of the table must know.
func (s *Sweep) remarks(all measure.Histories, shown []history.Measure) string {
	text := "Cluster of the first row: " + s.Points[0].describeCluster() + "\n"
	if !s.judgesDiffer() {
		text += "Judge: " + s.Points[0].judge() + "\n"
	}
	for _, a := range s.axes {
		if !a.setting && !a.parameter && !a.inCluster && slices.Contains(varied(), a.name) {
			text += fmt.Sprintf("%s is the script's $%s, not the setting.\n", a.name, a.variable)
		}
	}
	if slices.ContainsFunc(all, hasResult) {
		text += "results.txt: the time that the monitor reported for the script's last test case. If that case is a " +
			"node's return, it lasts until all nodes know of it, not only the monitor.\n"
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

func (s *Sweep) names() (all []string) {
	for _, a := range s.axes {
		all = append(all, a.name)
	}
	return all
}

func (s *Sweep) table(shown []history.Measure) terminal.Table {
	labels := s.names()
	if s.judgesDiffer() {
		labels = append(labels, "judge")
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
		for _, value := range append(slices.Clone(p.Settings), p.judge())[:len(labels)] {
			row = append(row, value)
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
	return []measure.Extra{
		{Name: "passed", OfPoint: func(p int) string { return fmt.Sprint(s.Points[p].passes()) }},
		{Name: "outcome", OfRun: func(p, run int) string { return string(s.Points[p].Outcomes[run].Verdict) }},
		{Name: "reason", OfRun: func(p, run int) string { return strings.Join(s.Points[p].Outcomes[run].Reasons, "; ") }},
		{Name: "cluster", OfPoint: cluster, OfRun: func(p, _ int) string { return cluster(p) }},
		{Name: "verdict_by", OfPoint: judge, OfRun: func(p, _ int) string { return judge(p) }},
		{Name: "defect", OfPoint: defect, OfRun: func(p, _ int) string { return defect(p) }},
	}
}

// mostLines is the number of lines that a plot can tell apart by colour and mark.
const mostLines = 30

// write writes the CSV files. If something varies, it also draws each measure against the first axis.
func (s *Sweep) write(out io.Writer, shown []history.Measure) error {
	script := strings.TrimSuffix(filepath.Base(s.file), filepath.Ext(s.file))
	name := "measure-" + script
	base := filepath.Join(s.settings.Figures, name)
	points := make([]measure.Point, len(s.Points))
	for i, p := range s.Points {
		points[i] = p.Point
	}
	if err := measure.SetAside(out, s.settings.Figures, name); err != nil {
		return err
	}
	measures := append(slices.Clone(history.Measures), reported)
	if err := measure.WritePoints(base, s.names(), measures, points, s.extras()...); err != nil {
		return err
	}
	recipe := []string{s.settings.Recipe() + " (first row)"}
	for _, p := range s.Points {
		recipe = append(recipe, fmt.Sprintf("%scluster %s; %s", s.prefix(p), p.describeCluster(),
			settings.Tuning(p.values.Choice)))
	}
	if err := settings.WriteRecipe(base, append(recipe, "script:", string(s.script))...); err != nil {
		return err
	}
	fmt.Fprintf(out, "tables: %s.csv and -runs.csv\n", base)
	if len(s.axes) == 0 || len(s.Points) > mostLines*len(s.axes[0].values) {
		fmt.Fprintf(out, "no plot: it needs a --vary for its x axis, and can show at most %d lines\n", mostLines)
		return nil
	}
	x := s.axes[0]
	c := figures.Curves{
		Title: script, Note: s.note(), Setting: x.name, Values: x.values, Places: x.places(), Measures: shown,
	}
	for along := range slices.Chunk(s.Points, len(x.values)) {
		line := figures.Line{Name: strings.Join(s.pairs(along[0])[1:], ", ")}
		for _, p := range along {
			line.Runs = append(line.Runs, p.Histories)
		}
		c.Lines = append(c.Lines, line)
	}
	if err := c.Draw(s.settings.Figures, name); err != nil {
		return err
	}
	fmt.Fprintf(out, "plot: %s.png and .svg\n", base)
	return nil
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
