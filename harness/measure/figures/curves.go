package figures

import (
	"cmp"
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"gossiprpc/harness/history"
	"gossiprpc/harness/measure"
)

// Curves is a figure with a panel for each measure, against one setting.
type Curves struct {
	Title, Note string
	Setting     string   // title of the horizontal axis
	Values      []string // of the setting, as the user wrote them
	// Places has the values as numbers. If it is nil, they stand side by side and no lines connect them.
	Places   []float64
	Measures []history.Measure
	Lines    []Line
}

// Line has the runs for each value of the setting, with all other settings equal.
type Line struct {
	Name string
	Runs []measure.Histories
}

// Draw writes NAME.png and NAME.svg into folder.
func (c Curves) Draw(folder, name string) error {
	s := sheet{name: name, title: c.Title, note: c.Note, columns: 3, width: 3.1 * vg.Inch, height: 2.4 * vg.Inch}
	for _, m := range c.Measures {
		s.panels = append(s.panels, c.panel(m))
	}
	return s.save(folder)
}

func (c Curves) panel(m history.Measure) panel {
	p := panel{title: m.Title, x: c.Setting, ticksX: c.Places, wordsX: c.Values}
	if c.Places == nil {
		for i := range c.Values {
			p.ticksX = append(p.ticksX, float64(i))
		}
	}
	low, high := slices.Min(p.ticksX), slices.Max(p.ticksX)
	p.logX = low > 0 && high >= 8*low
	var legend []series
	for i, l := range c.Lines {
		s := series{name: l.Name, colour: colours[i%len(colours)], glyph: glyphs[i%len(glyphs)], line: c.Places != nil}
		bounds := series{colour: s.colour, glyph: arrowGlyph{}}
		for k, runs := range l.Runs {
			if e := runs.Mean(m.Of); e.Late > 0 {
				bounds.points = append(bounds.points, dot{x: p.ticksX[k], y: e.Above})
			} else {
				s.points = append(s.points, around(p.ticksX[k], e))
			}
		}
		slices.SortFunc(s.points, func(a, b dot) int { return cmp.Compare(a.x, b.x) })
		p.series = append(p.series, s, bounds)
		if len(bounds.points) > 0 {
			legend = []series{{name: "more than this: runs ended too early", colour: grey, glyph: bounds.glyph}}
		}
	}
	p.series = append(p.series, legend...)
	return p
}

// arrowGlyph is an arrow that points up from a lower bound.
type arrowGlyph struct{}

// DrawGlyph implements [draw.GlyphDrawer].
func (arrowGlyph) DrawGlyph(c *draw.Canvas, style draw.GlyphStyle, at vg.Point) {
	line, r := draw.LineStyle{Color: style.Color, Width: vg.Points(1)}, style.Radius
	tip := vg.Point{X: at.X, Y: at.Y + 3*r}
	c.StrokeLines(line, []vg.Point{{X: at.X - r, Y: at.Y}, {X: at.X + r, Y: at.Y}}, []vg.Point{at, tip},
		[]vg.Point{{X: tip.X - r, Y: tip.Y - r}, tip, {X: tip.X + r, Y: tip.Y - r}})
}
