package figures

import (
	"fmt"
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/measure"
	"gossiprpc/harness/scenario"
	"gossiprpc/harness/watch/authors"
)

// reportFigure is a figure of the original's report, and a row of a sheet. The report has figures 5 to
// 11, and tables 3 to 6 of the same runs: run time, messages and false failures of three cases, by
// protocol and n. The order of the figures is not recorded. Here 5 to 7 show the times and 8 to 10 the
// messages, by case, and 11 shows the false failures.
type reportFigure struct {
	number int
	name   string
	cases  []int
	floor  float64
	ours   func(caseSummary) measure.Estimate
	theirs func(authors.Reading) float64
}

// byCase returns a figure of the same measure for each case, numbered from f's own number on.
func (f reportFigure) byCase() (all []reportFigure) {
	for c := 1; c <= 3; c++ {
		of := f
		of.number, of.name, of.cases = f.number+c-1, caseTitles[c], []int{c}
		all = append(all, of)
	}
	return all
}

var (
	reportTimes = reportFigure{
		number: 5,
		ours:   func(s caseSummary) measure.Estimate { return s.Seconds },
		theirs: func(r authors.Reading) float64 { return r.Seconds },
	}
	reportMessages = reportFigure{
		number: 8, floor: 0.5,
		ours:   func(s caseSummary) measure.Estimate { return s.Messages },
		theirs: func(r authors.Reading) float64 { return r.Messages },
	}
	reportFalses = reportFigure{
		number: 11, name: "false failures", cases: []int{1, 2, 3}, floor: 0.5,
		ours:   func(s caseSummary) measure.Estimate { return s.Falses },
		theirs: func(r authors.Reading) float64 { return r.FalseFailures },
	}
)

// reportSheets returns the report's figures, with our results and the original's.
func reportSheets(ours []caseSummary, setting string) ([]sheet, error) {
	recorded, err := authors.Recorded()
	if err != nil {
		return nil, err
	}
	measured, err := authors.Measured()
	if err != nil {
		return nil, err
	}
	sheets := []sheet{
		{
			name: "report-times", title: "The report's figures 5 to 7: duration of each test case (s)",
			note: setting + "; bars: 95 % intervals",
		},
		{
			name: "report-counts", title: "The report's figures 8 to 10: messages in a case; and 11: false failures",
			note: setting + "; bars: 95 % intervals; figure 11 has a point for each case",
		},
	}
	for i, figures := range [][]reportFigure{reportTimes.byCase(), append(reportMessages.byCase(), reportFalses)} {
		s := &sheets[i]
		s.columns, s.width, s.height = len(protocol.All()), 2.5*vg.Inch, 1.8*vg.Inch
		for row, f := range figures {
			var panels []panel
			for column, p := range protocol.All() {
				d := f.panel(p, ours, recorded, measured)
				if column == 0 {
					d.y = fmt.Sprintf("%d: %s", f.number, f.name)
				}
				if row == 0 {
					d.title = p.Name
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

func (f reportFigure) panel(p protocol.Spec, ours []caseSummary, recorded, measured []authors.Reading) panel {
	of := func(begin scenario.Begin) []dot {
		var dots []dot
		for _, o := range ours {
			if slices.Contains(f.cases, o.Case) && o.Protocol == p.Name && o.Freshness == protocol.Arrival && o.Begin == begin {
				dots = append(dots, around(float64(o.Nodes), f.ours(o)))
			}
		}
		return dots
	}
	read := func(from []authors.Reading) []dot {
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
