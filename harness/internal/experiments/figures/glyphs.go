package figures

import (
	"image/color"
	"math"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// polygonGlyph is a glyph in the form of a regular polygon. A hollow one hides the line behind it, which keeps it
// distinct from the filled ones in greyscale.
type polygonGlyph struct {
	corners int
	turn    float64 // angle of the first corner
	size    float64 // as a multiple of the style's radius
	hollow  bool
}

// DrawGlyph implements [draw.GlyphDrawer].
func (m polygonGlyph) DrawGlyph(c *draw.Canvas, style draw.GlyphStyle, at vg.Point) {
	var outline vg.Path
	for i := range m.corners {
		sin, cos := math.Sincos(m.turn + 2*math.Pi*float64(i)/float64(m.corners))
		corner := at.Add(vg.Point{X: vg.Length(cos), Y: vg.Length(sin)}.Scale(vg.Length(m.size) * style.Radius))
		if i == 0 {
			outline.Move(corner)
		} else {
			outline.Line(corner)
		}
	}
	outline.Close()
	if !m.hollow {
		c.Fill(outline)
		return
	}
	c.SetColor(color.White)
	c.Fill(outline)
	c.SetLineStyle(draw.LineStyle{Color: style.Color, Width: vg.Points(0.9)})
	c.Stroke(outline)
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
