package figures

import (
	"cmp"
	"slices"

	"gonum.org/v1/plot/vg"

	"gossiprpc/harness/internal/trial"
)

// Patience is what a system gains and pays with one setting of its timeout.
type Patience struct {
	System, Setting string
	Finds           trial.Estimate // seconds until a dead machine is found
	Forgives        trial.Estimate // seconds of a pause until the first verdict
}

// DrawPatience draws a curve for each system, as NAME.png and NAME.svg in folder.
func DrawPatience(folder, name, note string, all []Patience) error {
	p := panel{x: "pause until the first verdict (s)", y: "time to detect a power loss (s)", logX: true, logY: true}
	shortest, longest := all[0].Forgives.Mean, all[0].Forgives.Mean
	for _, at := range all {
		i := slices.IndexFunc(p.series, func(s series) bool { return s.name == at.System })
		if i < 0 {
			i = len(p.series)
			p.series = append(p.series, series{
				name: at.System, colour: colours[i%len(colours)], glyph: glyphs[i%len(glyphs)], line: true,
				wordsBelow: i%2 == 0, wordsLeft: i%2 == 1, // the curves rise, and often lie close together
			})
		}
		d := around(at.Forgives.Mean, at.Finds)
		d.word, d.from, d.to = at.Setting, d.x-at.Forgives.Half, d.x+at.Forgives.Half
		p.series[i].points = append(p.series[i].points, d)
		slices.SortFunc(p.series[i].points, func(a, b dot) int { return cmp.Compare(a.x, b.x) })
		shortest, longest = min(shortest, d.x), max(longest, d.x)
	}
	equal := []dot{{x: shortest / 1.3, y: shortest / 1.3}, {x: longest * 1.5, y: longest * 1.5}}
	p.series = append(p.series, series{name: "equal times", colour: grey, dashes: dotted, line: true, points: equal})
	for _, tick := range p.logTicks(equal[0].x, equal[1].x) {
		if tick.Label != "" {
			p.ticksX = append(p.ticksX, tick.Value)
		}
	}
	if slices.ContainsFunc(all, func(at Patience) bool { return at.Setting != "" }) {
		note += " A label gives the parameters that follow the detector's name."
	}
	s := panelGrid{
		name: name, title: "Detection time against the pause until the first verdict (lower right is better)",
		note:    note,
		columns: 1, width: 6.4 * vg.Inch, height: 4.4 * vg.Inch, panels: []panel{p},
	}
	return s.save(folder)
}
