package compare

import (
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/experiments/description"
	"gossiprpc/harness/internal/experiments/figures"
	"gossiprpc/harness/internal/trial"
)

// writePlot draws the simulated results that are plain, and writes the plot's data.
func (c comparison) writePlot(out io.Writer, r results) error {
	base := filepath.Join(c.Figures, c.name())
	measures := history.Named("first_suspicion_s", "verdict_s", "false_verdicts_per_hour", "wrong_suspicion_percent",
		"messages_per_node_s", "bytes_per_node_s", "wire_bytes_per_node_s")
	delay := func(e resultRow) string { return trial.Number(e.Delay.Seconds()) }
	if err := c.writePoints(base, r, measures, "delay_s", delay); err != nil {
		return err
	}
	var contests []figures.Contest
	for _, entries := range byCondition(r.entries) {
		drawn := figures.Contest{Title: entries[0].under.name + ": " + entries[0].under.title}
		for _, e := range entries {
			rival := figures.Rival{Name: e.label() + ", " + e.judge(), Histories: e.Histories}
			drawn.Rivals = append(drawn.Rivals, rival)
		}
		contests = append(contests, drawn)
	}
	title := fmt.Sprintf("%d nodes: verdicts by the monitor or by the nodes themselves, the fastest first", c.Nodes)
	if err := figures.DrawContests(c.Figures, c.name(), title, c.caption(r, headline), contests); err != nil {
		return err
	}
	fmt.Fprintf(out, "plot and its data: %s.png, .svg, .csv and -runs.csv\n", base)
	return nil
}

// caption returns the text below a plot of some metrics.
func (c comparison) caption(r results, drawn []history.Measure) string {
	text := c.experiment(r).Caption(drawn)
	if r.entries[0].Runs == 1 {
		return text
	}
	return description.Join(text, description.Bars)
}

// drawPatience draws the time to find a dead machine against the pause until the first verdict, if both were
// measured. Contestants that differ only in what follows a colon make one curve.
func (c comparison) drawPatience(out io.Writer, name string, r results) error {
	system := func(e resultRow) string {
		base, _, _ := strings.Cut(e.Name, ":")
		base += strings.TrimPrefix(e.label(), e.Name) // its defect
		if !e.ByNodes() {
			return base + " with a monitor"
		}
		return base
	}
	r = r.only(func(e resultRow) bool { return e.under.name == "power" || e.under.name == "hang" })
	var points []figures.Patience
	for _, row := range rows(r.entries) {
		_, setting, _ := strings.Cut(row[0].Name, ":")
		if setting != "" && !strings.Contains(strings.Split(setting, ":")[0], "=") { // as in brr+phi:1
			setting = "threshold " + setting
		}
		p := figures.Patience{System: system(row[0]), Setting: setting}
		for _, e := range row {
			if e.Hang {
				p.Forgives = e.Mean(history.Forgiven)
			} else {
				p.Finds = e.Mean(history.Verdict)
			}
		}
		if p.Finds.Mean > 0 && p.Forgives.Mean > 0 {
			points = append(points, p)
		} else {
			r.leftOut = append(slices.Clip(r.leftOut), row[0].Name+" with "+description.Phrase("judge", row[0].judge())+
				", which lacks one of the two means")
		}
	}
	if len(points) == 0 {
		return nil
	}
	name += "-patience"
	if err := figures.DrawPatience(c.Figures, name, c.caption(r, nil), points); err != nil {
		return err
	}
	fmt.Fprintf(out, "plot of detection time against the pause until the first verdict: %s.png and .svg\n",
		filepath.Join(c.Figures, name))
	return nil
}
