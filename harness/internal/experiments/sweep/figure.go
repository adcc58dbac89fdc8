package sweep

import (
	"cmp"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/internal/commands/legend"
	"gossiprpc/harness/internal/experiments/description"
	"gossiprpc/harness/internal/experiments/figures"
	"gossiprpc/harness/internal/trial"
)

const (
	// mostLines is the number of lines that a plot can tell apart by colour and mark.
	mostLines = 30
	// mostPanels is the number of panels over which the third and later axes may spread a metric.
	mostPanels = 6
)

// draw draws the chosen metrics against the first axis, or against the seed if nothing varies.
func (s *Sweep) draw(out io.Writer, name string) error {
	runs := s.histories()
	_, missing := measured(s.wish.named, runs)
	for _, m := range missing {
		fmt.Fprintf(out, "note: --plot %s: no run has a value for it\n", m.Name)
	}
	drawn, constant := s.choose(runs)
	if len(drawn) == 0 {
		fmt.Fprintln(out, "no plot: the runs have measured nothing")
		return nil
	}
	c, ok := s.curves()
	if !ok {
		fmt.Fprintf(out, "no plot: it can show at most %d lines\n", mostLines)
		return nil
	}
	c.Title, c.Note = s.scripts[0].title(), s.caption(c, drawn, constant)
	if len(s.scripts) > 1 {
		c.Title = "The three test cases" + when(len(drawn) == 1, ": "+legend.LabelOf(drawn[0]).Words)
	}
	c.Title = cmp.Or(s.title, c.Title)
	c.Measures = legend.Labelled(drawn)
	if err := c.Draw(s.settings.Figures, name); err != nil {
		return err
	}
	fmt.Fprintf(out, "plot: %s.png and .svg\n", filepath.Join(s.settings.Figures, name))
	return nil
}

// curves arranges the runs. The first axis is horizontal, and the second has a line for each value. Further axes and
// the test cases get panels of their own. It returns false if there are too many lines.
func (s *Sweep) curves() (c figures.Curves, ok bool) {
	if len(s.axes) == 0 {
		return s.bySeed(), true
	}
	x := s.axes[0]
	c.Setting, c.Values = x.ticks()
	c.Places = x.places()
	inLines := min(2, len(s.axes)) // the axes before this one are in each panel
	if size(s.axes[inLines:]) > mostPanels {
		inLines = len(s.axes)
	}
	if size(s.axes[1:inLines]) > mostLines {
		return c, false
	}
	for along := range slices.Chunk(s.Points, len(x.values)) {
		p := along[0]
		line := figures.Line{Name: s.phrases(p, 1, inLines), Panel: s.phrases(p, inLines, len(s.axes))}
		if inLines == 2 && s.axes[1].name == "protocol" {
			line.Name = spelledOut(line.Name)
		}
		if len(s.scripts) > 1 {
			line.Panel = strings.TrimSpace(p.script.title() + "\n" + line.Panel)
		}
		for _, p := range along {
			line.Runs = append(line.Runs, p.Histories)
		}
		c.Lines = append(c.Lines, line)
	}
	// Each row of panels has the three cases.
	perCase := len(c.Lines) / len(s.scripts)
	var lines []figures.Line
	for i := range c.Lines {
		lines = append(lines, c.Lines[i%len(s.scripts)*perCase+i/len(s.scripts)])
	}
	c.Lines = lines
	return c, true
}

// bySeed returns a point for each run of the only row.
func (s *Sweep) bySeed() figures.Curves {
	c := figures.Curves{Setting: "random seed"}
	for _, p := range s.Points { // one for each script
		line := figures.Line{Panel: when(len(s.scripts) > 1, p.script.title())}
		for i, h := range p.Histories {
			line.Runs = append(line.Runs, trial.Histories{h})
			if i == len(c.Values) {
				c.Values = append(c.Values, fmt.Sprint(p.FirstSeed+uint64(i)))
			}
		}
		c.Lines = append(c.Lines, line)
	}
	return c
}

// size returns the number of combinations of some axes.
func size(axes []axis) int {
	count := 1
	for _, a := range axes {
		count *= len(a.values)
	}
	return count
}

// phrases returns a point's values of a range of axes, in words.
func (s *Sweep) phrases(p *Point, from, to int) string {
	var all []string
	for i := from; i < to; i++ {
		all = append(all, s.axes[i].phrase(p.Settings[i]))
	}
	return strings.Join(all, ", ")
}

// spelledOut adds its title to a gossip protocol's abbreviation.
func spelledOut(name string) string {
	if p, ok := catalog.ByName(name); ok && p.Offset != nil && p.Name == name && slices.Contains(protocol.Names(), name) {
		return name + " (" + p.Title + ")"
	}
	return name
}

// phrase returns a value of the axis in words, such as "8 nodes" or "timeout T_fail 5 s".
func (a axis) phrase(value string) string {
	switch {
	case a.name == "protocol":
		return value
	case a.words != "":
		return a.words + "\u00a0" + description.Spaced(value)
	case a.setting || a.inCluster:
		return description.Phrase(a.name, a.canonical(value))
	}
	return a.name + " " + description.Spaced(a.canonical(value))
}

// canonical returns a value as a description has it: a loss of 0.1 is 10%.
func (a axis) canonical(value string) string {
	if share := (axis{values: []string{value}}).places(); a.name == "loss" && share != nil {
		return description.Percent(share[0])
	}
	return value
}

// ticks returns the title of an axis with its unit, and the labels of its values in that unit.
func (a axis) ticks() (title string, words []string) {
	title, places := a.name, a.places()
	if a.setting || a.inCluster {
		title = cmp.Or(a.words, when(a.name == "nodes", "number of nodes"), description.Words(a.name)+a.scope())
	}
	isDuration := func(value string) bool { d, err := time.ParseDuration(value); return err == nil && d != 0 }
	isPercent := func(value string) bool { return strings.HasSuffix(value, "%") }
	unit, factor := "", 1.0
	switch {
	case places == nil:
		return title, a.values
	case a.name == "loss" || slices.ContainsFunc(a.values, isPercent):
		unit, factor = "%", 100
	case !slices.ContainsFunc(a.values, isDuration):
	case slices.Max(places) < 1:
		unit, factor = "ms", 1000
	default:
		unit = "s"
	}
	for _, place := range places {
		words = append(words, fmt.Sprintf("%.6g", place*factor))
	}
	return legend.Label{Words: title, Unit: unit}.String(), words
}

// histories returns those of all runs.
func (s *Sweep) histories() (all trial.Histories) {
	for _, p := range s.Points {
		all = append(all, p.Histories...)
	}
	return all
}
