package figures

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"image/png"
	"io"
	"math"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/trial"
	"gossiprpc/harness/scenario"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
)

var update = flag.Bool("update", false, "rewrite golden files")

// TestGolden checks that the same seeds give the same table, byte for byte.
func TestGolden(t *testing.T) {
	var all []*trial.Series
	for _, one := range DefaultOptions().trials(8, 0) {
		one.Loss = 0.1
		all = append(all, repeat(t, one, 2, time.Minute))
	}
	folder, golden := t.TempDir(), filepath.Join("testdata", "quality.csv")
	if *update {
		folder = "testdata"
	}
	if err := writeSeries(folder, "quality", qualityColumns, all); err != nil {
		t.Fatal(err)
	}
	got := testfile.Read(t, filepath.Join(folder, "quality.csv"))
	want := testfile.Text(t, golden)
	if string(got) != want {
		t.Errorf("not as in %s (-update rewrites it; its diff is to be understood):\n%s", golden, got)
	}
}

func TestRead(t *testing.T) {
	// The target's settings and this package must have the same defaults.
	v, err := settings.From(nil).Plan("figures")
	if got := read(v); err != nil || !reflect.DeepEqual(got, DefaultOptions()) {
		t.Errorf("%+v, %v, want %+v", got, err, DefaultOptions())
	}
	v, err = settings.From([]string{"SIZES=64, 8", "FIGURES=x", "LOSS=10%", "REPEAT=3"}).Plan("figures")
	if o := read(v); err != nil || !reflect.DeepEqual(o.Sizes, []int{8, 64}) || o.Folder != "x" || o.Loss != 0.1 ||
		o.Runs != 3 {
		t.Errorf("%+v, %v", o, err)
	}
	commands := map[string]settings.Command{"figures": MakeAll, "figures:real": MakeReal, "figures:large": MakeLarge}
	for target, do := range commands {
		err := settings.From([]string{"LOSS=1"}).Run(t.Context(), io.Discard, target, do)
		if !errors.As(err, new(settings.WrongUse)) {
			t.Errorf("LOSS=1: %v", err)
		}
	}
}

func TestReadReal(t *testing.T) {
	valuesOf := func(environ ...string) settings.Values {
		v, err := settings.From(environ).Plan("figures:real")
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
	o, err := readReal(valuesOf())
	if err != nil || len(o.Protocols) != len(protocol.All()) || o.Repeat != 1 || o.Backend.Name() != "local" ||
		len(o.Nodes) != 3 {
		t.Errorf("%+v, %v", o, err)
	}
	o, err = readReal(valuesOf("PROTOCOL=rr", "NODES=8", "CASES=3,1", "BACKEND=docker"))
	if err != nil || !reflect.DeepEqual(o.Protocols, []string{"rr"}) || !reflect.DeepEqual(o.Nodes, []int{8}) ||
		!reflect.DeepEqual(o.Cases, []int{1, 3}) || o.Backend.Name() != "docker" {
		t.Errorf("%+v, %v", o, err)
	}
	if _, err := readReal(valuesOf("BACKEND=sim")); !errors.As(err, new(settings.WrongUse)) {
		t.Errorf("BACKEND=sim: %v", err)
	}
}

// TestLargeColumns checks that large runs are read as they are written.
func TestLargeColumns(t *testing.T) {
	folder := t.TempDir()
	if err := settings.From([]string{"SIZES=8", "FIGURES=" + folder}).Run(t.Context(), io.Discard, "figures:large", MakeLarge); err != nil {
		t.Fatal(err)
	}
	if runs, err := readLarge(folder); err != nil || len(runs) != len(DefaultOptions().large(8)) {
		t.Errorf("%v, %v", runs, err)
	}
	text, errNew := os.ReadFile(filepath.Join(folder, "large.csv"))
	stored, errOld := os.ReadFile("testdata/large.csv")
	head := stored[:slices.Index(stored, '\n')+1]
	if err := errors.Join(errNew, errOld); err != nil || !bytes.HasPrefix(text, head) {
		t.Errorf("%v, want the head %s in\n%s", err, head, text)
	}
}

func TestLargeRuns(t *testing.T) {
	if runs, err := readLarge("testdata"); err != nil || len(runs) != 1 || runs[0].verdict != 37.1532 {
		t.Errorf("stored runs: %v, %v", runs, err)
	}
	if runs, err := readLarge(t.TempDir()); err != nil || len(runs) != 0 {
		t.Errorf("%d large runs, %v", len(runs), err)
	}
}

func TestCompare(t *testing.T) {
	took := func(times ...time.Duration) []*caseSeries {
		c := &caseSeries{Histories: make(trial.Histories, len(times))}
		for _, d := range times {
			c.outcomes = append(c.outcomes, scenario.Outcome{Cases: []scenario.CaseResult{{Measured: d}}})
		}
		c.outcomes = append(c.outcomes, scenario.Outcome{}) // a run that has not finished
		return []*caseSeries{c}
	}
	g := compare(took(11100*time.Millisecond, 14*time.Second), took(9*time.Second, 11*time.Second))
	if g.Runs != 2 || g.Inside != 1 || math.Abs(g.Signed.Mean-2.55) > 1e-9 {
		t.Errorf("%+v", g)
	}
}

// TestMake runs the whole target with the smallest settings.
func TestMake(t *testing.T) {
	needs.Seconds(t)
	s := DefaultOptions()
	s.Folder, s.Runs, s.Sizes, s.CaseNodes = t.TempDir(), 1, []int{4, 8}, []int{8}
	s.small = true
	var out strings.Builder
	if err := Make(t.Context(), &out, s); err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(out.String(), "figures in") {
		t.Errorf("said %q", out.String())
	}
	cases := testfile.Read(t, filepath.Join(s.Folder, "cases.csv"))
	for _, name := range protocol.Names() {
		for _, begun := range []string{"at rest", "just joined"} {
			if row := "\nsim," + name + ",arrival," + begun + ",1,8,"; !strings.Contains(string(cases), row) {
				t.Errorf("no row %q in cases.csv", row)
			}
			if !strings.Contains(out.String(), begun+", s") {
				t.Errorf("the table has no column %s", begun)
			}
		}
		drawn, err := os.ReadFile(filepath.Join(s.Folder, "detection.svg"))
		if err != nil || !strings.Contains(string(drawn), ">"+name+"<") {
			t.Errorf("no line of %s in detection.svg, %v", name, err)
		}
		table, err := os.ReadFile(filepath.Join(s.Folder, "detection.csv"))
		if err != nil || !strings.Contains(string(table), "\n"+name+",") {
			t.Errorf("no row of %s in detection.csv, %v", name, err)
		}
	}
	for _, name := range []string{"report-times", "report-counts", "detection", "traffic", "frontier", "quality"} {
		f, err := os.Open(filepath.Join(s.Folder, name+".png"))
		if err != nil {
			t.Fatal(err)
		}
		if _, err := png.Decode(f); err != nil {
			t.Errorf("%s.png: %v", name, err)
		}
		f.Close()
		if text, err := os.ReadFile(filepath.Join(s.Folder, name+".svg")); err != nil ||
			!strings.Contains(string(text), "</svg>") {
			t.Errorf("%s.svg: %v", name, err)
		}
	}
}

// TestGrowth checks that all measured values are drawn, and that a death that was not measured is
// not drawn at 0 s.
func TestGrowth(t *testing.T) {
	some := Spent{Cores: 0.1, Memory: 1e6}
	g := Growth{
		Nodes: 8, AllNodes: some, Monitor: some, Provider: some, Sent: 1000,
		Joined: time.Second, Death: 20 * time.Second, Bound: 30 * time.Second,
	}
	shapes := func(g Growth) int {
		t.Helper()
		folder := t.TempDir()
		if err := DrawGrowth(folder, "x", "a title", "a note", []Growth{g}); err != nil {
			t.Fatal(err)
		}
		text := testfile.Read(t, filepath.Join(folder, "x.svg"))
		for _, want := range []string{"a title", "a note", "all nodes", "monitor", "provider", "joined", "death found", "bound"} {
			if !strings.Contains(string(text), want+"</text>") {
				t.Errorf("the figure does not say %q", want)
			}
		}
		return strings.Count(string(text), "<path")
	}
	whole := shapes(g)
	g.Death = 0
	if without := shapes(g); without >= whole {
		t.Errorf("%d shapes without a death, %d with one", without, whole)
	}
}

// TestDraw checks that values which a logarithmic axis cannot show cause no error.
func TestDraw(t *testing.T) {
	values := []dot{{x: 1, y: 0}, {x: 2, y: math.NaN()}, {x: 3, y: 5, low: -1, high: 9, word: "w"}}
	for _, p := range []panel{
		{logX: true, logY: true, floorY: 0.5, series: []series{{
			name: "a", colour: blue, glyph: draw.RingGlyph{},
			line: true, points: values,
		}}},
		{logY: true, series: []series{{name: "a", colour: blue, points: values[:2]}}},
		{series: []series{{name: "b", colour: green, band: true, points: values}}},
		{logY: true},
	} {
		s := panelGrid{name: "x", columns: 1, width: 3 * vg.Inch, height: 2 * vg.Inch, panels: []panel{p}}
		if err := s.save(t.TempDir()); err != nil {
			t.Error(err)
		}
	}
}

// TestInterruptedFigures checks that new tables say that they are partial, and that earlier files stay.
func TestInterruptedFigures(t *testing.T) {
	o := DefaultOptions()
	o.Folder = t.TempDir()
	testfile.Write(t, filepath.Join(o.Folder, "quality.png"), "old")
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := Make(ctx, io.Discard, o); !errors.Is(err, context.Canceled) {
		t.Fatal(err)
	}
	table, err := os.ReadFile(filepath.Join(o.Folder, "quality.csv"))
	kept, _ := filepath.Glob(filepath.Join(o.Folder, "earlier", "*", "quality.png"))
	if err != nil || !bytes.HasSuffix(table, []byte(",true\n")) || len(kept) != 1 {
		t.Errorf("%v; earlier plots %q, table:\n%s", err, kept, table)
	}
}
