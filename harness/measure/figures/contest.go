package figures

import (
	"cmp"
	"math"
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"gossiprpc/harness/history"
	"gossiprpc/harness/measure"
)

// Rival is a failure detector in a [Contest], with its runs.
type Rival struct {
	Name string
	measure.Histories
}

// Contest is what some failure detectors did under the same faults.
type Contest struct {
	Title  string
	Rivals []Rival // the same in all contests of a figure
}

// contestLooks are the colours and glyphs of the contests in a figure.
var contestLooks = []series{
	{colour: blue, glyph: draw.CircleGlyph{}},
	{colour: orange, glyph: draw.TriangleGlyph{}},
	{colour: purple, glyph: draw.BoxGlyph{}},
}

// DrawContests draws a row for each failure detector, as NAME.png and NAME.svg in folder. It takes up to
// three contests.
func DrawContests(folder, name, title, note string, all []Contest) error {
	order := fastestFirst(all[0].Rivals)
	s := sheet{name: name, title: title, note: note, columns: 4, width: 1.85 * vg.Inch}
	s.height = vg.Length(1+0.23*float64(len(order))) * vg.Inch
	for i, column := range []struct {
		title string
		of    figure
	}{
		{"death to verdict, s", history.Verdict},
		{"false verdicts an hour", history.FalseVerdicts},
		{"observers wrong, %", history.ObserversWrong},
		{"bytes/s from a node", history.Wire},
	} {
		p := ranking(all, order, column.of)
		p.x = column.title
		if i > 0 {
			clear(p.rows) // the names stand beside the first panel
		}
		s.panels = append(s.panels, p)
	}
	return s.save(folder)
}

// fastestFirst returns the places of the rivals, sorted by their time.
func fastestFirst(rivals []Rival) []int {
	order := make([]int, len(rivals))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(late(rivals[a]), late(rivals[b])) })
	return order
}

// late returns the time of a rival. It is infinite if the rival has missed a death.
func late(r Rival) float64 {
	if e := r.Mean(history.Verdict); !math.IsNaN(e.Mean) {
		return e.Mean
	}
	return math.Inf(1)
}

// ranking returns a panel with a row for each failure detector, and a point for each contest.
func ranking(all []Contest, order []int, of figure) panel {
	p := panel{rows: make([]string, len(order)), minY: -0.6, maxY: float64(len(order)) - 0.4, maxX: 1}
	for i, c := range all {
		line := contestLooks[i]
		line.name = c.Title
		for k, at := range order {
			r, row := c.Rivals[at], len(order)-1-k // the first is at the top
			p.rows[row] = r.Name
			e := r.Mean(of)
			if math.IsNaN(e.Mean) {
				continue
			}
			d := dot{x: e.Mean, y: float64(row) + 0.22*float64(1-i)}
			if e.Half > 0 {
				d.from, d.to = max(0, e.Mean-e.Half), e.Mean+e.Half
			}
			p.maxX = max(p.maxX, 1.08*e.Mean, 1.04*min(d.to, 2*e.Mean))
			line.points = append(line.points, d)
		}
		p.series = append(p.series, line)
	}
	return p
}

// Patience is what a system gains and pays with one setting of its timeout.
type Patience struct {
	System, Setting string
	Finds           measure.Estimate // seconds until a dead machine is found
	Forgives        measure.Estimate // seconds of the longest pause without a verdict
}

// DrawPatience draws a curve for each system, as NAME.png and NAME.svg in folder.
func DrawPatience(folder, name, note string, all []Patience) error {
	p := panel{x: "longest pause without a verdict, s", y: "dead machine found in, s", logX: true, logY: true}
	shortest, longest := all[0].Forgives.Mean, all[0].Forgives.Mean
	for _, at := range all {
		i := slices.IndexFunc(p.series, func(s series) bool { return s.name == at.System })
		if i < 0 {
			i = len(p.series)
			p.series = append(p.series, series{
				name: at.System, colour: colours[i%len(colours)], glyph: glyphs[i%len(glyphs)], line: true,
				wordsBelow: i%2 == 0, wordsLeft: i%2 == 1, // the curves rise, and often lie close together
			})
		}
		d := around(at.Forgives.Mean, at.Finds)
		d.word, d.from, d.to = at.Setting, d.x-at.Forgives.Half, d.x+at.Forgives.Half
		p.series[i].points = append(p.series[i].points, d)
		slices.SortFunc(p.series[i].points, func(a, b dot) int { return cmp.Compare(a.x, b.x) })
		shortest, longest = min(shortest, d.x), max(longest, d.x)
	}
	equal := []dot{{x: shortest / 1.3, y: shortest / 1.3}, {x: longest * 1.5, y: longest * 1.5}}
	p.series = append(p.series, series{name: "both equal", colour: grey, dashes: dotted, line: true, points: equal})
	for _, tick := range p.logTicks(equal[0].x, equal[1].x) {
		if tick.Label != "" {
			p.ticksX = append(p.ticksX, tick.Value)
		}
	}
	s := sheet{
		name: name, title: "What patience costs: right and low is good", note: note + "; 95 % intervals",
		columns: 1, width: 6.4 * vg.Inch, height: 4.4 * vg.Inch, panels: []panel{p},
	}
	return s.save(folder)
}
