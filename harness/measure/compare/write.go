package compare

import (
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"gossiprpc/harness/history"
	"gossiprpc/harness/measure"
	"gossiprpc/harness/measure/figures"
	"gossiprpc/harness/tasks/settings"
	"gossiprpc/harness/tasks/terminal"
)

// entryHead names the cells of an entry in CSV files.
func entryHead() []string { return []string{"contestant", "verdict_by", "nodes", "loss", "slow"} }

func (e entry) cells() []string {
	return []string{e.Name, e.judge(), strconv.Itoa(e.Nodes), measure.Number(e.Loss), measure.Number(e.Slow)}
}

// plain returns the entries that loss and slow tell apart: those with a calm, in which one node dies.
func plain(all []entry) []entry {
	return slices.DeleteFunc(slices.Clone(all), func(e entry) bool { return e.Calm == 0 })
}

// writePoints writes the means and all runs. The column that follows the entry's cells has a name and a value.
func writePoints(base string, all []entry, measures []history.Measure, column string, of func(entry) string) error {
	var points []measure.Point
	for _, e := range all {
		points = append(points, measure.Point{
			Settings: append(e.cells(), of(e)), FirstSeed: e.Seed, Histories: e.Histories, Partial: e.Partial(),
		})
	}
	return measure.WritePoints(base, append(entryHead(), column), measures, points, measure.Extra{
		Name:    "unknown",
		OfPoint: func(p int) string { return points[p].Unknown() },
		OfRun:   func(p, run int) string { return points[p].Histories[run : run+1].Unknown() },
	}, measure.Extra{
		Name:    "defect",
		OfPoint: func(p int) string { return all[p].defect },
		OfRun:   func(p, _ int) string { return all[p].defect },
	})
}

// writeConditions writes all measures of all conditions.
func writeConditions(out *terminal.Screen, base string, all []entry) error {
	base += "-conditions"
	err := writePoints(base, all, history.Measures, "condition", func(e entry) string { return e.under.name })
	if err == nil {
		fmt.Fprintf(out, "\nall metrics: %s.csv and -runs.csv\n", base)
	}
	return err
}

// name begins the names of all files.
func (c contest) name() string { return fmt.Sprintf("compare-%d", c.Nodes) }

// writeRecipe writes how to make all files of the comparison again.
func (c contest) writeRecipe(inRealTime bool) error {
	lines := []string{c.Recipe()}
	if inRealTime {
		lines = append(lines, fmt.Sprintf("defaults in real time: --repeat=%d --calm=%v", realRuns, realCalm))
	}
	for _, of := range c.contestants {
		if lines = append(lines, settings.Tuning(of.chosen)); !of.Foreign {
			lines = append(lines, fmt.Sprintf("intervals of %s: %+v", of.Name, c.timing(of)))
		}
	}
	return settings.WriteRecipe(filepath.Join(c.Figures, c.name()), lines...)
}

// write writes the files of the simulations, and the plot.
func (c contest) write(out *terminal.Screen, all []entry) error {
	name := c.name()
	base := filepath.Join(c.Figures, name)
	if err := writeConditions(out, base, all); err != nil || len(plain(all)) == 0 {
		return err
	}
	measures := history.Named("first_suspicion_s", "verdict_s", "false_verdicts_per_hour", "wrong_suspicion_percent",
		"messages_per_node_s", "bytes_per_node_s", "wire_bytes_per_node_s")
	delay := func(e entry) string { return measure.Number(e.Delay.Seconds()) }
	if err := writePoints(base, plain(all), measures, "delay_s", delay); err != nil {
		return err
	}
	var contests []figures.Contest
	for _, entries := range byCondition(plain(all)) {
		drawn := figures.Contest{Title: entries[0].under.title}
		for _, e := range entries {
			rival := figures.Rival{Name: e.label() + ", " + e.judge(), Histories: e.Histories}
			drawn.Rivals = append(drawn.Rivals, rival)
		}
		contests = append(contests, drawn)
	}
	title := fmt.Sprintf("%d nodes: verdicts by the monitor or by the nodes themselves, the fastest first", c.Nodes)
	note := fmt.Sprintf("%d simulated runs a point from seed %d, with 95 %% confidence intervals; %s", c.Repeat, c.Seed,
		c.caption())
	if err := figures.DrawContests(c.Figures, name, title, note, contests); err != nil {
		return err
	}
	fmt.Fprintf(out, "plot and its data: %s.png, .svg, .csv and -runs.csv\n", base)
	return nil
}

// drawPatience draws the time to find a dead machine against the longest pause that is forgiven, if both were
// measured. Contestants that differ only in what follows a colon make one curve.
func (c contest) drawPatience(out *terminal.Screen, name, how string, all []entry) error {
	system := func(e entry) string {
		base, _, _ := strings.Cut(e.Name, ":")
		base += strings.TrimPrefix(e.label(), e.Name) // its defect
		if !e.ByNodes() {
			return base + " with a monitor"
		}
		return base
	}
	var points []figures.Patience
	for _, row := range rows(all) {
		_, setting, _ := strings.Cut(row[0].Name, ":")
		p := figures.Patience{System: system(row[0]), Setting: setting}
		for _, e := range row {
			switch e.under.name {
			case "power":
				p.Finds = e.Mean(history.Verdict)
			case "hang":
				p.Forgives = e.Mean(history.Forgiven)
			}
		}
		if p.Finds.Mean > 0 && p.Forgives.Mean > 0 {
			points = append(points, p)
		}
	}
	if len(points) == 0 {
		return nil
	}
	name += "-patience"
	if err := figures.DrawPatience(c.Figures, name, fmt.Sprintf("%d nodes %s", c.Nodes, how), points); err != nil {
		return err
	}
	fmt.Fprintf(out, "plot of detection time against tolerated pauses: %s.png and .svg\n",
		filepath.Join(c.Figures, name))
	return nil
}
