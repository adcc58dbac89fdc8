package figures

import (
	"errors"
	"fmt"
	"image/color"
	"os"
	"path/filepath"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/vgimg"
	"gonum.org/v1/plot/vg/vgsvg"
)

// sheet is one figure: panels in a grid under a title, above one legend.
type sheet struct {
	name    string // of its files
	title   string
	note    string // line below the panels, about the data
	columns int
	width   vg.Length // of a panel
	height  vg.Length
	panels  []panel
}

const (
	titleHeight  = 24 * vg.Length(1)
	legendHeight = 20 * vg.Length(1) // for each line of the legend
	noteHeight   = 16 * vg.Length(1)
	resolution   = 144
)

// save writes the sheet as PNG and SVG.
func (s sheet) save(folder string) error {
	rows := (len(s.panels) + s.columns - 1) / s.columns
	w := s.width * vg.Length(s.columns)
	h := s.height*vg.Length(rows) + titleHeight + legendHeight*vg.Length(len(s.legend(w))) + noteHeight
	image := vgimg.PngCanvas{Canvas: vgimg.NewWith(vgimg.UseWH(w, h), vgimg.UseDPI(resolution),
		vgimg.UseBackgroundColor(color.White))}
	vector := vgsvg.New(w, h)
	for ending, c := range map[string]vg.CanvasWriterTo{".png": image, ".svg": vector} {
		if err := s.write(c, filepath.Join(folder, s.name+ending)); err != nil {
			return fmt.Errorf("figure %s: %w", s.name, err)
		}
	}
	return nil
}

func (s sheet) write(c vg.CanvasWriterTo, path string) error {
	if err := s.draw(draw.New(c)); err != nil {
		return err
	}
	f, err := os.Create(path)
	if err != nil {
		return err
	}
	_, err = c.WriteTo(f)
	return errors.Join(err, f.Close())
}

func (s sheet) draw(c draw.Canvas) error {
	c.SetColor(color.White)
	c.Fill(c.Rectangle.Path())
	style := textStyle(11, black)
	style.XAlign, style.YAlign = draw.XCenter, draw.YTop
	c.FillText(style, vg.Point{X: c.Center().X, Y: c.Max.Y - 6}, s.title)
	style = textStyle(7, grey)
	style.XAlign, style.YAlign = draw.XCenter, draw.YBottom
	c.FillText(style, vg.Point{X: c.Center().X, Y: c.Min.Y + 4}, s.note)

	middle := draw.Crop(c, 0, 0, noteHeight, -titleHeight)
	legend := s.legend(c.Size().X)
	legendTop := legendHeight * vg.Length(len(legend))
	for i, line := range legend {
		at := vg.Point{X: middle.Center().X, Y: middle.Min.Y + legendTop - legendHeight*(vg.Length(i)+0.5)}
		line.draw(middle, at)
	}
	rows := (len(s.panels) + s.columns - 1) / s.columns
	tiles := draw.Tiles{
		Rows: rows, Cols: s.columns, PadX: 10, PadY: 10, PadLeft: 8, PadRight: 14,
		PadBottom: legendTop + 2, PadTop: 4,
	}
	plots := make([]*plot.Plot, rows*s.columns) // nil at the end of the last row
	for i, p := range s.panels {
		var err error
		if plots[i], err = p.plot(); err != nil {
			return err
		}
	}
	areas := plot.Align(slices.Collect(slices.Chunk(plots, s.columns)), tiles, middle)
	for i := range s.panels {
		plots[i].Draw(areas[i/s.columns][i%s.columns])
	}
	return nil
}

// legendLine is one line of the legend: some names side by side, and their total width.
type legendLine struct {
	entries []series
	width   vg.Length
}

const thumb, thumbGap, legendSpace = vg.Length(26), vg.Length(5), vg.Length(16)

func legendStyle() text.Style {
	style := textStyle(8, black)
	style.YAlign = draw.YCenter
	return style
}

// legend returns the lines of the legend. Each name occurs once.
func (s sheet) legend(width vg.Length) []legendLine {
	style := legendStyle()
	lines := []legendLine{{}}
	seen := map[string]bool{}
	for _, p := range s.panels {
		for _, e := range p.series {
			if e.name == "" || seen[e.name] {
				continue
			}
			seen[e.name] = true
			wide := thumb + thumbGap + style.Width(e.name)
			last := &lines[len(lines)-1]
			if len(last.entries) > 0 && last.width+legendSpace+wide > width-2*legendSpace {
				lines = append(lines, legendLine{})
				last = &lines[len(lines)-1]
			}
			if len(last.entries) > 0 {
				last.width += legendSpace
			}
			last.entries, last.width = append(last.entries, e), last.width+wide
		}
	}
	return lines
}

// draw draws the line, centred at middle.
func (l legendLine) draw(c draw.Canvas, middle vg.Point) {
	style := legendStyle()
	x, y := middle.X-l.width/2, middle.Y
	for _, e := range l.entries {
		if e.band {
			c.FillPolygon(faint(e.colour), []vg.Point{
				{X: x, Y: y - 4},
				{X: x + thumb, Y: y - 4},
				{X: x + thumb, Y: y + 4},
				{X: x, Y: y + 4},
			})
		}
		if e.line {
			c.StrokeLine2(e.lineStyle(), x, y, x+thumb, y)
		}
		if e.glyph != nil {
			c.DrawGlyph(e.glyphStyle(), vg.Point{X: x + thumb/2, Y: y})
		}
		c.FillText(style, vg.Point{X: x + thumb + thumbGap, Y: y}, e.name)
		x += thumb + thumbGap + style.Width(e.name) + legendSpace
	}
}

func textStyle(size vg.Length, c color.Color) text.Style {
	s := plot.New().Title.TextStyle
	s.Font.Size, s.Color, s.XAlign, s.YAlign = size, c, draw.XLeft, draw.YBottom
	return s
}

func (s series) lineStyle() draw.LineStyle {
	return draw.LineStyle{Color: s.colour, Width: vg.Points(1.3), Dashes: s.dashes}
}

func (s series) glyphStyle() draw.GlyphStyle {
	return draw.GlyphStyle{Color: s.colour, Radius: vg.Points(3), Shape: s.glyph}
}

func faint(c color.Color) color.Color {
	r, g, b, _ := c.RGBA()
	mix := func(v uint32) uint8 { return uint8(255 - (255-v>>8)*3/10) }
	return color.RGBA{mix(r), mix(g), mix(b), 255}
}
