package figures

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"gonum.org/v1/plot/vg"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/trial"
)

// Curves is a figure with a panel for each measure, against one setting. It is as wide as the text of a printed page.
type Curves struct {
	Title, Note string
	Setting     string   // title of the horizontal axis
	Values      []string // of the setting, as the axis shows them
	// Places has the values as numbers. If it is nil, they stand side by side and no lines connect them.
	Places   []float64
	Measures []history.Measure
	Lines    []Line
}

// Line has the runs for each value of the setting, with all other settings equal.
type Line struct {
	Name string
	Runs []trial.Histories
	// Panel is the title of the line's panel. If lines differ in it, each measure has several panels with the same
	// scale. Optional.
	Panel string
}

const (
	pageWidth = 16 * vg.Centimeter
	// axisWidth is about how much of a panel's width its vertical axis and the margins take.
	axisWidth = 45 * vg.Length(1)
	// axisHeight is the same for its height, with the title.
	axisHeight = 50 * vg.Length(1)
)

// lineDashes tell lines apart in greyscale.
var lineDashes = [][]vg.Length{nil, dashed, {1.2, 1.8}, {6, 2, 1.2, 2}}

// Draw writes NAME.png and NAME.svg into folder.
func (c Curves) Draw(folder, name string) error {
	titles := c.distinct(func(l Line) string { return l.Panel })
	s := panelGrid{name: name, title: c.Title, note: c.Note, dpi: printDPI}
	s.columns = columnsFor(len(c.Measures))
	if len(titles) > 1 {
		s.columns = columnsFor(len(titles))
	}
	s.width, s.height = pageWidth/vg.Length(s.columns), 5.4*vg.Centimeter
	if len(c.Measures)*len(titles) <= s.columns {
		s.height = 7.2 * vg.Centimeter
	}
	frame := c.frame(s.width - axisWidth)
	for _, m := range c.Measures {
		var row []panel
		for i, title := range titles {
			p := frame
			p.title, p.series = title, c.series(frame, m, title, s.width-axisWidth)
			if i == 0 || (len(s.panels)+i)%s.columns == 0 {
				p.y = twoLines(m.Title, s.height-axisHeight)
			}
			row = append(row, p)
		}
		fromZero(row)
		s.panels = append(s.panels, row...)
	}
	if frame.slanted {
		s.height += vg.Centimeter
	}
	return s.save(folder)
}

// twoLines breaks the title of an axis before its unit, if it is longer than the axis.
func twoLines(title string, length vg.Length) string {
	at := strings.LastIndex(title, " (")
	if at < 0 {
		at = strings.LastIndex(title[:len(title)*2/3], " ")
	}
	if at < 0 || textStyle(9, black).Width(title) <= length {
		return title
	}
	return title[:at] + "\n" + title[at+1:]
}

// columnsFor returns how many of some panels stand side by side.
func columnsFor(panels int) int {
	if panels == 4 {
		return 2
	}
	return max(1, min(panels, 3))
}

// distinct returns the different texts of the lines, in their order.
func (c Curves) distinct(of func(Line) string) (all []string) {
	for _, l := range c.Lines {
		if !slices.Contains(all, of(l)) {
			all = append(all, of(l))
		}
	}
	return all
}

// frame returns an empty panel with the horizontal axis, which has some length.
func (c Curves) frame(length vg.Length) panel {
	p := panel{x: c.Setting, ticksX: c.Places, wordsX: slices.Clone(c.Values)}
	if c.Places == nil {
		for i := range c.Values {
			p.ticksX = append(p.ticksX, float64(i))
		}
		p.marginX = max(0.5, 0.03*float64(len(c.Values)))
	}
	low, high := slices.Min(p.ticksX), slices.Max(p.ticksX)
	p.logX = low > 0 && high >= 8*low
	if p.logX {
		p.x += ", log scale"
	}
	crowded := p.crowded(length)
	isWord := func(value string) bool { return strings.Trim(value, "0123456789") != "" }
	if p.slanted = c.Places == nil && len(crowded) > 0 && slices.ContainsFunc(c.Values, isWord); !p.slanted {
		for _, i := range crowded {
			p.wordsX[i] = ""
		}
	}
	return p
}

// crowded returns the ticks whose labels must go, so that the others do not touch on an axis of some length.
func (p panel) crowded(length vg.Length) (ticks []int) {
	order := make([]int, len(p.ticksX))
	for i := range order {
		order[i] = i
	}
	slices.SortFunc(order, func(a, b int) int { return cmp.Compare(p.ticksX[a], p.ticksX[b]) })
	style, free, first, span := textStyle(8, black), vg.Length(math.Inf(-1)), p.linear(p.ticksX[order[0]]), p.spanX()
	for _, i := range order {
		at, half := length*vg.Length((p.linear(p.ticksX[i])-first)/span), style.Width(p.wordsX[i])/2
		if at-half < free {
			ticks = append(ticks, i)
		} else {
			free = at + half + 3
		}
	}
	return ticks
}

// linear returns x, or its logarithm on a logarithmic axis.
func (p panel) linear(x float64) float64 {
	if p.logX {
		return math.Log(x)
	}
	return x
}

// spanX returns the range of the horizontal axis with its margins, in the units of [panel.linear].
func (p panel) spanX() float64 {
	inner := p.linear(slices.Max(p.ticksX)) - p.linear(slices.Min(p.ticksX))
	return inner + 2*cmp.Or(p.marginX, marginShare*inner, 1)
}

// shifted returns x, moved by a fraction of the axis.
func (p panel) shifted(x, share float64) float64 {
	if p.logX {
		return x * math.Exp(share*p.spanX())
	}
	return x + share*p.spanX()
}

// series returns the lines of one panel. They are shifted sideways a little, so that no bar hides another.
func (c Curves) series(frame panel, m history.Measure, title string, length vg.Length) (all []series) {
	names := c.distinct(func(l Line) string { return l.Name })
	step := min(float64(3.2/length), 0.12/float64(len(names)))
	if c.Places == nil {
		step = min(float64(8/length), 0.7/frame.spanX()/float64(len(names)))
	}
	var legend []series
	for _, l := range c.Lines {
		if l.Panel != title {
			continue
		}
		i := slices.Index(names, l.Name)
		look := lookAmong(names, i)
		s := series{
			name: l.Name, colour: colours[look%len(colours)], glyph: glyphs[look%len(glyphs)],
			dashes: lineDashes[look%len(lineDashes)], line: c.Places != nil,
		}
		bounds := series{colour: s.colour, glyph: arrowGlyph{}}
		for k, runs := range l.Runs {
			x := frame.shifted(frame.ticksX[k], step*(float64(i)-float64(len(names)-1)/2))
			if e := runs.Mean(m.Of); e.Late > 0 {
				bounds.points = append(bounds.points, dot{x: x, y: e.Above})
			} else {
				s.points = append(s.points, around(x, e))
			}
		}
		slices.SortFunc(s.points, func(a, b dot) int { return cmp.Compare(a.x, b.x) })
		all = append(all, s, bounds)
		if len(bounds.points) > 0 {
			legend = []series{{name: "more than this: fault or run ended first", colour: grey, glyph: bounds.glyph}}
		}
	}
	return append(all, legend...)
}

// lookAmong returns the number of the i-th line's colour and mark. If the lines are different gossip protocols, each
// looks as in all other figures.
func lookAmong(names []string, i int) int {
	var looks []int
	for _, name := range names {
		first, _, _ := strings.Cut(name, " ")
		look := slices.Index(protocol.Names(), first)
		if look < 0 || slices.Contains(looks, look) {
			return i
		}
		looks = append(looks, look)
	}
	return looks[i]
}

// fromZero gives panels the same linear scale. A wide interval may reach beyond it, so that the means stay apart.
func fromZero(panels []panel) {
	low, mean, high := 0.0, 0.0, 0.0
	for _, p := range panels {
		for _, s := range p.series {
			for _, v := range s.points {
				if !math.IsNaN(v.y) {
					low, mean, high = min(low, v.y), max(mean, v.y), max(high, v.y, v.high)
				}
			}
		}
	}
	high = cmp.Or(max(1.1*mean, 1.04*min(high, 2*mean)), 1)
	for i := range panels {
		panels[i].minY, panels[i].maxY = low-0.04*(high-low), high // marks at 0 stay clear of the axis
	}
}
