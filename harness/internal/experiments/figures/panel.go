package figures

import (
	"cmp"
	"fmt"
	"image/color"
	"math"
	"slices"
	"strconv"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"gossiprpc/harness/internal/trial"
)

// panel is one diagram. On a logarithmic axis, values below the floor are drawn at the floor, whose
// tick says 0.
type panel struct {
	title, x, y string
	logX, logY  bool
	floorY      float64
	ticksX      []float64 // empty: the axis's own ticks
	wordsX      []string  // labels of these ticks; empty: their numbers
	slanted     bool      // these labels are too wide to stand side by side
	marginX     float64   // beside the outer ones of these ticks; 0: in proportion to their range
	minY, maxY  float64   // both 0: taken from the values
	maxX        float64   // end of an axis that begins at 0; 0: taken from the values
	rows        []string  // names on the vertical axis at 0, 1 and so on, in place of numbers
	series      []series
}

// series is one line with its points.
type series struct {
	name   string
	colour color.Color
	dashes []vg.Length
	glyph  draw.GlyphDrawer // nil: no points
	line   bool
	band   bool // draw the intervals as an area, not as bars

	wordsBelow bool
	wordsLeft  bool // above the points, and ending at them
	points     []dot
}

// dot is a value with its interval (0: none) and a word beside it.
type dot struct {
	x, y      float64
	low, high float64
	from, to  float64 // the same for x
	word      string
}

// around returns a dot for an estimate, with its interval.
func around(x float64, e trial.Estimate) dot {
	d := dot{x: x, y: e.Mean}
	if e.Half > 0 { // false for NaN
		d.low, d.high = e.Mean-e.Half, e.Mean+e.Half
	}
	return d
}

// fewRuns is the number of runs below which a confidence interval is too wide to say anything.
const fewRuns = 5

// aroundOrRange is like around, but for few runs the interval is the range of their values.
func aroundOrRange(x float64, e trial.Estimate) dot {
	if e.Runs >= fewRuns || math.IsNaN(e.Mean) {
		return around(x, e)
	}
	return dot{x: x, y: e.Mean, low: e.Low, high: e.High}
}

// Colours by Okabe and Ito, which people with any colour vision tell apart.
var (
	blue   = color.RGBA{0x00, 0x72, 0xB2, 0xFF}
	orange = color.RGBA{0xD5, 0x5E, 0x00, 0xFF}
	green  = color.RGBA{0x00, 0x9E, 0x73, 0xFF}
	purple = color.RGBA{0xAA, 0x3F, 0x8B, 0xFF}
	grey   = color.RGBA{0x77, 0x77, 0x77, 0xFF}
	black  = color.RGBA{0x20, 0x20, 0x20, 0xFF}
)

var (
	dashed = []vg.Length{vg.Points(5), vg.Points(3)}
	dotted = []vg.Length{vg.Points(1.5), vg.Points(2.5)}
)

// marginShare is the room beside the outer ticks of an axis with words, as a fraction of their range.
const marginShare = 0.1

func (p panel) plot() (*plot.Plot, error) {
	d := plot.New()
	d.Title.Text, d.X.Label.Text, d.Y.Label.Text = p.title, p.x, p.y
	d.Title.TextStyle.Font.Size, d.Title.Padding = 9, 4
	for _, a := range []*plot.Axis{&d.X, &d.Y} {
		a.Label.TextStyle.Font.Size, a.Tick.Label.Font.Size = 9, 8
		a.Tick.Length, a.Padding, a.Label.Padding = 3, 0, 2
	}
	grid := plotter.NewGrid()
	grid.Horizontal.Color, grid.Vertical.Color = color.Gray{0xE4}, color.Gray{0xE4}
	d.Add(grid)
	low, high := math.Inf(1), math.Inf(-1)
	for _, s := range p.series {
		for _, v := range s.points {
			for _, y := range []float64{v.y, v.low, v.high} {
				if y = p.lift(y); !math.IsNaN(y) && (y > 0 || !p.logY) {
					low, high = min(low, y), max(high, y)
				}
			}
		}
		if err := p.add(d, s); err != nil {
			return nil, fmt.Errorf("%s: %w", s.name, err)
		}
	}
	if p.logX {
		d.X.Scale = logScale{}
		d.X.Tick.Marker = plot.LogTicks{}
		d.X.Min, d.X.Max = d.X.Min/1.12, d.X.Max*1.12
	}
	if len(p.ticksX) > 0 {
		var ticks []plot.Tick
		for _, v := range p.ticksX {
			ticks = append(ticks, plot.Tick{Value: v, Label: strconv.FormatFloat(v, 'g', -1, 64)})
		}
		for i, word := range p.wordsX {
			ticks[i].Label = word
		}
		d.X.Tick.Marker = plot.ConstantTicks(ticks)
	}
	if p.slanted {
		style := &d.X.Tick.Label
		style.Rotation, style.XAlign, style.YAlign = math.Pi/5, draw.XRight, draw.YTop
	}
	if len(p.wordsX) > 0 {
		low, high := slices.Min(p.ticksX), slices.Max(p.ticksX)
		room := cmp.Or(p.marginX, marginShare*(high-low), 1)
		if d.X.Min, d.X.Max = low-room, high+room; p.logX {
			d.X.Min, d.X.Max = low/math.Pow(high/low, marginShare), high*math.Pow(high/low, marginShare)
		}
	}
	switch {
	case p.logY && !math.IsInf(low, 0):
		d.Y.Scale = logScale{}
		d.Y.Min, d.Y.Max = low/1.25, high*1.25
		d.Y.Tick.Marker = plot.TickerFunc(p.logTicks)
	case !p.logY && p.maxY == 0 && !math.IsInf(low, 0):
		d.Y.Min, d.Y.Max = min(0, low), cmp.Or(high*1.08, 1)
	}
	if !p.logY {
		d.Y.Tick.Marker = plot.TickerFunc(roundTicks)
	}
	if p.minY != 0 || p.maxY != 0 {
		d.Y.Min, d.Y.Max = p.minY, p.maxY
	}
	if p.maxX > 0 {
		d.X.Min, d.X.Max = 0, p.maxX
	}
	if len(p.rows) > 0 {
		var ticks []plot.Tick
		for i, name := range p.rows {
			ticks = append(ticks, plot.Tick{Value: float64(i), Label: name + " "})
		}
		d.Y.Tick.Marker, d.Y.Tick.Length, d.Y.Tick.Label.Font.Size = plot.ConstantTicks(ticks), 0, 8
		d.X.Tick.Marker = plot.TickerFunc(labelled)
	}
	return d, nil
}

// logScale is gonum's logarithmic scale, except at the middle of the range. Gonum uses that point
// to reserve room for an axis's label, and then draws the label in the middle of the axis. Without
// the exception the room would be in the wrong place.
type logScale struct{ plot.LogScale }

// Normalize returns the place of x on the axis, 0 to 1.
func (s logScale) Normalize(low, high, x float64) float64 {
	if x == 0.5*(low+high) {
		return 0.5
	}
	return s.LogScale.Normalize(low, high, x)
}

// alike gives all panels the same range, so that they can be compared.
func alike(panels []panel) {
	low, high := span(panels)
	for i := range panels {
		panels[i].minY, panels[i].maxY = low, high
	}
}

// span returns a range for a logarithmic axis that includes all values of the panels.
func span(panels []panel) (low, high float64) {
	low, high = math.Inf(1), 0
	for _, p := range panels {
		for _, s := range p.series {
			for _, v := range s.points {
				if y := p.lift(v.y); y > 0 {
					low, high = min(low, y), max(high, y, v.high/1.3)
				}
			}
		}
	}
	return low / 1.4, high * 1.4
}

// lift returns y, or the floor of a logarithmic axis if y is below it.
func (p panel) lift(y float64) float64 {
	if p.logY && y < p.floorY {
		return p.floorY
	}
	return y
}

// logTicks labels powers of ten. If the range is small, it also labels 2 and 5 between them.
func (p panel) logTicks(low, high float64) (ticks []plot.Tick) {
	if low <= 0 || math.IsInf(high, 0) {
		return nil
	}
	few := high/low < 400
	for exponent := math.Floor(math.Log10(low)); exponent <= math.Ceil(math.Log10(high)); exponent++ {
		for m := 1.0; m <= 9; m++ {
			v := m * math.Pow(10, exponent)
			if v < low || v > high || v <= p.floorY*1.001 {
				continue
			}
			t := plot.Tick{Value: v}
			if m == 1 || few && (m == 2 || m == 5) {
				t.Label = tickLabel(v)
			}
			ticks = append(ticks, t)
		}
	}
	if p.floorY > 0 && low <= p.floorY {
		ticks = append(ticks, plot.Tick{Value: p.floorY, Label: "0"})
	}
	return ticks
}

// roundTicks returns three to eight ticks of a linear axis, at multiples of 1, 2 or 5 times a power of ten.
func roundTicks(low, high float64) (ticks []plot.Tick) {
	unit := math.Pow(10, math.Floor(math.Log10((high-low)/8)))
	step := unit
	for _, factor := range []float64{2, 5, 10} {
		if (high-low)/step >= 8 {
			step = factor * unit
		}
	}
	for i := int(math.Ceil(low / step)); float64(i)*step <= high; i++ {
		v, digits := float64(i)*step, max(0, -int(math.Floor(math.Log10(step))))
		ticks = append(ticks, plot.Tick{Value: v, Label: strconv.FormatFloat(v, 'f', digits, 64)})
	}
	return ticks
}

// labelled returns the ticks of a linear axis that have a label.
func labelled(low, high float64) []plot.Tick {
	ticks := slices.DeleteFunc(plot.DefaultTicks{}.Ticks(low, high), plot.Tick.IsMinor)
	for i := range ticks {
		ticks[i].Label = tickLabel(ticks[i].Value)
	}
	return ticks
}

// tickLabel formats the label of a tick, without an exponent if it is short.
func tickLabel(v float64) string {
	if v >= 1e-4 && v < 1e6 {
		return strconv.FormatFloat(v, 'f', -1, 64)
	}
	return strconv.FormatFloat(v, 'g', 3, 64)
}

func (p panel) add(d *plot.Plot, s series) error {
	var points plotter.XYs
	var dots []dot
	for _, v := range s.points {
		if math.IsNaN(v.y) || p.logX && v.x <= 0 || p.logY && p.floorY == 0 && v.y <= 0 {
			continue
		}
		v.y = p.lift(v.y)
		if v.high > v.low && p.logY {
			v.low, v.high = max(v.low, p.floorY, v.y/1e6), p.lift(v.high)
		}
		dots, points = append(dots, v), append(points, plotter.XY{X: v.x, Y: v.y})
	}
	if len(points) == 0 {
		return nil
	}
	if _, err := plotter.CopyXYs(points); err != nil { // it refuses infinite values
		return err
	}
	if s.band {
		var edge plotter.XYs
		for _, v := range dots {
			edge = append(edge, plotter.XY{X: v.x, Y: v.low})
		}
		for _, v := range slices.Backward(dots) {
			edge = append(edge, plotter.XY{X: v.x, Y: v.high})
		}
		area, err := plotter.NewPolygon(edge)
		if err != nil {
			return err
		}
		area.Color, area.LineStyle.Width = faint(s.colour), 0
		d.Add(area)
	} else {
		d.Add(errorBars{draw.LineStyle{Color: s.colour, Width: vg.Points(0.8)}, dots})
	}
	if s.line {
		d.Add(&plotter.Line{XYs: points, LineStyle: s.lineStyle()})
	}
	if s.glyph != nil {
		d.Add(&plotter.Scatter{XYs: points, GlyphStyle: s.glyphStyle()})
	}
	style := textStyle(6.5, s.colour)
	if s.wordsLeft {
		style.XAlign = -1.2
	}
	d.Add(pointLabels{style, dots, s.wordsBelow})
	return nil
}

// errorBars are intervals, cut off at the diagram's edges, and words are labels beside the
// points. The layout ignores both, so that panels line up.
type errorBars struct {
	style draw.LineStyle
	dots  []dot
}

func (b errorBars) Plot(c draw.Canvas, p *plot.Plot) {
	x, y := p.Transforms(&c)
	for _, v := range b.dots {
		if from, to := max(v.from, p.X.Min), min(v.to, p.X.Max); from < to {
			c.StrokeLine2(b.style, x(from), y(v.y), x(to), y(v.y))
		}
		low, high := max(v.low, p.Y.Min), min(v.high, p.Y.Max)
		if low >= high {
			continue
		}
		at := x(v.x)
		c.StrokeLine2(b.style, at, y(low), at, y(high))
		for _, end := range []float64{v.low, v.high} {
			if end == low || end == high {
				c.StrokeLine2(b.style, at-2, y(end), at+2, y(end))
			}
		}
	}
}

type pointLabels struct {
	style text.Style
	dots  []dot
	below bool
}

func (w pointLabels) Plot(c draw.Canvas, p *plot.Plot) {
	x, y := p.Transforms(&c)
	for _, v := range w.dots {
		if v.word == "" {
			continue
		}
		at := vg.Point{X: x(v.x) + 3, Y: y(v.y) + 3}
		if w.below {
			at = vg.Point{X: x(v.x) - 3, Y: y(v.y) - 10}
		}
		c.FillText(w.style, at, v.word)
	}
}
