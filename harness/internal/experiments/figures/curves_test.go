package figures

import (
	"fmt"
	"image/png"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gonum.org/v1/plot/vg"

	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/trial"
)

func TestCurvesFitAPrintedPage(t *testing.T) {
	c := Curves{Setting: "x", Values: []string{"1"}, Measures: history.Named("verdict_s", "return_s")}
	c.Lines = []Line{{Runs: []trial.Histories{nil}}}
	folder := t.TempDir()
	if err := c.Draw(folder, "c"); err != nil {
		t.Fatal(err)
	}
	f, err := os.Open(filepath.Join(folder, "c.png"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if size, err := png.DecodeConfig(f); err != nil || size.Width != 1890 {
		t.Errorf("%d pixels, %v; want 16 cm at 300 dpi", size.Width, err)
	}
}

func TestALongNoteIsBroken(t *testing.T) {
	s := panelGrid{note: strings.Repeat("a note of some length ", 30) + "ends"}
	lines := s.noteLines(pageWidth)
	tooWide := func(line string) bool { return noteStyle().Width(line) > pageWidth }
	if strings.Join(lines, " ") != s.note || slices.ContainsFunc(lines, tooWide) {
		t.Errorf("%q, want the whole note in lines that fit", lines)
	}
}

func TestCrowdedLabels(t *testing.T) {
	var numbers Curves
	for i := range 40 {
		numbers.Values, numbers.Places = append(numbers.Values, fmt.Sprint(100+i)), append(numbers.Places, float64(100+i))
	}
	p := numbers.frame(100)
	left := slices.DeleteFunc(p.wordsX, func(w string) bool { return w == "" })
	if len(left) < 4 || len(left) > 7 || p.slanted {
		t.Errorf("labels %q, slanted %v; want a few upright ones", left, p.slanted)
	}
	words := Curves{Values: []string{"brr+emission", "brr+emission+phi", "swim+2002"}}
	for length, slanted := range map[vg.Length]bool{100: true, 400: false} {
		if p := words.frame(length); p.slanted != slanted || !slices.Equal(p.wordsX, words.Values) {
			t.Errorf("%v points: labels %q, slanted %v; want all, slanted %v", length, p.wordsX, p.slanted, slanted)
		}
	}
}

func TestLinesDifferInGreyscale(t *testing.T) {
	c := Curves{Values: []string{"1"}, Places: []float64{1}}
	for _, name := range []string{"random", "rr (Round Robin)", "brr", "scrr"} {
		c.Lines = append(c.Lines, Line{Name: name})
	}
	looks := map[string]bool{}
	for _, s := range c.series(c.frame(100), history.Measures[0], "", 100) {
		if s.name == "" {
			continue
		}
		looks[fmt.Sprint(s.dashes)], looks[fmt.Sprintf("%#v", s.glyph)] = true, true
		if colour, _ := look(strings.Fields(s.name)[0]); s.colour != colour {
			t.Errorf("%s has another colour than in the other figures", s.name)
		}
	}
	if len(looks) != 2*len(c.Lines) {
		t.Errorf("%v, want dashes and a mark of its own for each line", looks)
	}
}

func TestRoundTicks(t *testing.T) {
	for high := 1e-4; high < 1e8; high *= 1.17 {
		ticks := roundTicks(-0.04*high, high)
		if len(ticks) < 3 || len(ticks) > 8 || ticks[0].Value != 0 || math.Signbit(ticks[0].Value) ||
			ticks[0].Label == ticks[1].Label {
			t.Errorf("up to %g: %v, want 3 to 8 different ticks from 0", high, ticks)
		}
	}
}
