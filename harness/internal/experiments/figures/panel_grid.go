package figures

import (
	"cmp"
	"errors"
	"fmt"
	"image/color"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/vgimg"
	"gonum.org/v1/plot/vg/vgsvg"
)

// panelGrid is one figure: panels in a grid under a title, above one legend.
type panelGrid struct {
	name    string // of its files
	title   string
	note    string // caption below the panels; it is broken into lines
	columns int
	width   vg.Length // of a panel
	height  vg.Length
	panels  []panel
	dpi     int // of the PNG file; 0: screenDPI
}

const (
	titleHeight  = 24 * vg.Length(1)
	legendHeight = 14 * vg.Length(1) // for each line of the legend
	noteLine     = 10 * vg.Length(1) // for each line of the note
	margin       = 8 * vg.Length(1)

	screenDPI, printDPI = 144, 300
)

// save writes the sheet as PNG and SVG.
func (s panelGrid) save(folder string) error {
	rows := (len(s.panels) + s.columns - 1) / s.columns
	w := s.width * vg.Length(s.columns)
	h := s.height*vg.Length(rows) + titleHeight + legendHeight*vg.Length(len(s.legend(w))) + s.noteHeight(w)
	image := vgimg.PngCanvas{Canvas: vgimg.NewWith(vgimg.UseWH(w, h), vgimg.UseDPI(cmp.Or(s.dpi, screenDPI)),
		vgimg.UseBackgroundColor(color.White))}
	vector := vgsvg.New(w, h)
	for ending, c := range map[string]vg.CanvasWriterTo{".png": image, ".svg": vector} {
		if err := s.write(c, filepath.Join(folder, s.name+ending)); err != nil {
			return fmt.Errorf("figure %s: %w", s.name, err)
		}
	}
	return nil
}

func (s panelGrid) write(c vg.CanvasWriterTo, path string) error {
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

func (s panelGrid) draw(c draw.Canvas) error {
	c.SetColor(color.White)
	c.Fill(c.Rectangle.Path())
	style := textStyle(11, black)
	style.XAlign, style.YAlign = draw.XCenter, draw.YTop
	c.FillText(style, vg.Point{X: c.Center().X, Y: c.Max.Y - 6}, s.title)
	s.drawNote(c)

	middle := draw.Crop(c, 0, 0, s.noteHeight(c.Size().X), -titleHeight)
	legend := s.legend(c.Size().X)
	legendTop := legendHeight * vg.Length(len(legend))
	for i, line := range legend {
		at := vg.Point{X: middle.Center().X, Y: middle.Min.Y + legendTop - legendHeight*(vg.Length(i)+0.5)}
		line.draw(middle, at)
	}
	rows := (len(s.panels) + s.columns - 1) / s.columns
	tiles := draw.Tiles{
		Rows: rows, Cols: s.columns, PadX: 10, PadY: 10, PadLeft: margin, PadRight: margin + 2,
		PadBottom: legendTop + 5, PadTop: 4,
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
		drawPlot(plots[i], areas[i/s.columns][i%s.columns])
	}
	return nil
}

// drawPlot draws a plot with its title centred over the data. Gonum would centre it over the data and the axis.
func drawPlot(p *plot.Plot, c draw.Canvas) {
	title, data := p.Title.Text, p.DataCanvas(c)
	if title == "" {
		p.Draw(c)
		return
	}
	at := vg.Point{X: data.Center().X, Y: c.Max.Y + p.Title.TextStyle.FontExtents().Descent}
	c.FillText(p.Title.TextStyle, at, title)
	p.Title.Text = ""
	p.Draw(draw.Crop(c, 0, 0, 0, -p.Title.TextStyle.Rectangle(title).Size().Y-p.Title.Padding))
}

func noteStyle() text.Style { return textStyle(8, black) }

// noteLines breaks the note at spaces, so that it fits a sheet of some width.
func (s panelGrid) noteLines(width vg.Length) (lines []string) {
	style := noteStyle()
	for word := range strings.SplitSeq(s.note, " ") {
		if last := len(lines) - 1; last >= 0 && style.Width(lines[last]+" "+word) <= width-2*margin {
			lines[last] += " " + word
		} else {
			lines = append(lines, word)
		}
	}
	return lines
}

func (s panelGrid) noteHeight(width vg.Length) vg.Length {
	return noteLine*vg.Length(len(s.noteLines(width))) + margin
}

// drawNote draws the note at the bottom. A single line is centred.
func (s panelGrid) drawNote(c draw.Canvas) {
	lines, style, x := s.noteLines(c.Size().X), noteStyle(), c.Min.X+margin
	if len(lines) == 1 {
		style.XAlign, x = draw.XCenter, c.Center().X
	}
	for i, line := range lines {
		c.FillText(style, vg.Point{X: x, Y: c.Min.Y + margin/2 + noteLine*vg.Length(len(lines)-1-i)}, line)
	}
}

// legendLine is one line of the legend: some names side by side, and their total width.
type legendLine struct {
	entries []series
	width   vg.Length
}

const thumb, thumbGap, legendSpace = vg.Length(26), vg.Length(4), vg.Length(11)

func legendStyle() text.Style {
	style := textStyle(8, black)
	style.YAlign = draw.YCenter
	return style
}

// legend returns the lines of the legend. Each name occurs once.
func (s panelGrid) legend(width vg.Length) []legendLine {
	style := legendStyle()
	var lines []legendLine
	seen := map[string]bool{}
	for _, p := range s.panels {
		for _, e := range p.series {
			if e.name == "" || seen[e.name] {
				continue
			}
			seen[e.name] = true
			wide := thumb + thumbGap + style.Width(e.name)
			if len(lines) == 0 || lines[len(lines)-1].width+legendSpace+wide > width-2*margin {
				lines = append(lines, legendLine{})
			}
			last := &lines[len(lines)-1]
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
	return draw.LineStyle{Color: s.colour, Width: vg.Points(1.1), Dashes: s.dashes}
}

func (s series) glyphStyle() draw.GlyphStyle {
	return draw.GlyphStyle{Color: s.colour, Radius: vg.Points(2.3), Shape: s.glyph}
}

func faint(c color.Color) color.Color {
	r, g, b, _ := c.RGBA()
	mix := func(v uint32) uint8 { return uint8(255 - (255-v>>8)*3/10) }
	return color.RGBA{mix(r), mix(g), mix(b), 255}
}
