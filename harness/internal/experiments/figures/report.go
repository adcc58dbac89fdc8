package figures

import (
	"fmt"
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/internal/lab/baseline"
	"gossiprpc/harness/internal/trial"
	"gossiprpc/harness/scenario"
)

// panelRow is a row of a sheet: one number of some test cases, with a panel for each protocol.
//
// The original's authors recorded times, messages and false failures, but their report plots only the times. Its
// figures 5 to 7 have one case each, and its figures 8 to 11 one protocol each.
type panelRow struct {
	name   string
	cases  []int
	floor  float64
	ours   func(*caseSeries) []float64
	theirs func(baseline.Reading) float64
}

// The numbers of the report's figures.
var (
	figureOfCase     = []int{1: 5, 2: 6, 3: 7}
	figureOfProtocol = map[string]int{"random": 8, "rr": 9, "brr": 10, "scrr": 11}
)

// byCase returns a row of the same measure for each case. name returns its name.
func (f panelRow) byCase(name func(c int) string) (all []panelRow) {
	for c := 1; c <= 3; c++ {
		f.name, f.cases = name(c), []int{c}
		all = append(all, f)
	}
	return all
}

var (
	reportTimes = panelRow{
		ours:   (*caseSeries).seconds,
		theirs: func(r baseline.Reading) float64 { return r.Seconds },
	}
	reportMessages = panelRow{
		floor:  0.5,
		ours:   (*caseSeries).messages,
		theirs: func(r baseline.Reading) float64 { return r.Messages },
	}
	reportFalses = panelRow{
		name: "all three cases\nfalse failures", cases: []int{1, 2, 3}, floor: 0.5,
		ours:   (*caseSeries).falseFailures,
		theirs: func(r baseline.Reading) float64 { return r.FalseFailures },
	}
)

// reportSheets returns the report's figures, with our results and the original's.
func reportSheets(ours []*caseSeries, setting string) ([]panelGrid, error) {
	recorded, err := baseline.Recorded()
	if err != nil {
		return nil, err
	}
	measured, err := baseline.Measured()
	if err != nil {
		return nil, err
	}
	sheets := []panelGrid{
		{
			name: "report-times", title: "The times of the report's figures 5 to 7 (rows) and 8 to 11 (columns)",
			note: setting + "; bars: 95 % intervals",
		},
		{
			name: "report-counts", title: "Messages and false failures, which the report does not plot",
			note: setting + "; bars: 95 % intervals; the last row has a point for each case",
		},
	}
	times := reportTimes.byCase(func(c int) string {
		return fmt.Sprintf("%s\ntime (s), figure %d", caseTitles[c], figureOfCase[c])
	})
	messages := reportMessages.byCase(func(c int) string { return caseTitles[c] + "\nmessages" })
	for i, figures := range [][]panelRow{times, append(messages, reportFalses)} {
		s := &sheets[i]
		s.columns, s.width, s.height = len(protocol.All()), 2.5*vg.Inch, 1.9*vg.Inch
		for row, f := range figures {
			var panels []panel
			for column, p := range protocol.All() {
				d := f.panel(p, ours, recorded, measured)
				if column == 0 {
					d.y = f.name
				}
				if row == 0 {
					d.title = p.Name
				}
				if number, ok := figureOfProtocol[p.Name]; ok && row == 0 && s.name == "report-times" {
					d.title += fmt.Sprint(", figure ", number)
				}
				if row == len(figures)-1 {
					d.x = "nodes"
				}
				panels = append(panels, d)
			}
			alike(panels)
			s.panels = append(s.panels, panels...)
		}
	}
	return sheets, nil
}

func (f panelRow) panel(p protocol.Spec, ours []*caseSeries, recorded, measured []baseline.Reading) panel {
	of := func(begin scenario.Begin) []dot {
		var dots []dot
		for _, o := range ours {
			if slices.Contains(f.cases, o.number) && o.Protocol.Name == p.Name && o.Freshness == protocol.Arrival &&
				o.begin == begin {
				dots = append(dots, around(float64(o.Nodes), trial.Mean(f.ours(o))))
			}
		}
		return dots
	}
	read := func(from []baseline.Reading) []dot {
		var dots []dot
		for _, r := range from {
			if slices.Contains(f.cases, r.Case) && r.Protocol == p.Name {
				dots = append(dots, dot{x: float64(r.Nodes), y: f.theirs(r)})
			}
		}
		return dots
	}
	lines := len(f.cases) == 1
	return panel{logX: true, logY: true, floorY: f.floor, ticksX: []float64{8, 16, 32}, series: []series{
		{
			name: "Go port, in steady state", colour: blue, glyph: draw.CircleGlyph{}, line: lines,
			points: of(scenario.AtRest),
		},
		{
			name: "Go port, just after joining", colour: purple, glyph: draw.RingGlyph{}, line: lines, dashes: dashed,
			points: of(scenario.JustJoined),
		},
		{
			name: "the original, recorded by its authors", colour: orange, glyph: draw.SquareGlyph{}, line: lines,
			dashes: dotted, points: read(recorded),
		},
		{name: "the original, run again in containers", colour: black, glyph: draw.CrossGlyph{}, points: read(measured)},
	}}
}
