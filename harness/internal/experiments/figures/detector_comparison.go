package figures

import (
	"cmp"
	"math"
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/commands/legend"
	"gossiprpc/harness/internal/trial"
)

// Rival is a failure detector in a [Contest], with its runs.
type Rival struct {
	Name string
	trial.Histories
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
	s := panelGrid{name: name, title: title, note: note, columns: 4, width: 2.1 * vg.Inch}
	s.height = vg.Length(1+0.23*float64(len(order))) * vg.Inch
	drawn := history.Named("verdict_s", "false_verdicts_per_hour", "wrong_suspicion_percent", "wire_bytes_per_node_s")
	for i, m := range legend.Labelled(drawn) {
		p := ranking(all, order, m.Of)
		p.x = m.Title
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
