package figures

import (
	"fmt"
	"image/color"
	"math"
	"slices"
	"strings"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/trial"
)

// The colours and marks of the protocols, in the order of their table. If there are more protocols
// than colours, the colours start again with the first.
var (
	colours = []color.Color{blue, orange, green, purple, black}
	glyphs  = []draw.GlyphDrawer{
		draw.CircleGlyph{},
		polygonGlyph{corners: 4, turn: math.Pi / 4, size: 1.25, hollow: true},
		polygonGlyph{corners: 3, turn: math.Pi / 2, size: 1.35},
		polygonGlyph{corners: 4, size: 1.3, hollow: true},
		polygonGlyph{corners: 3, turn: -math.Pi / 2, size: 1.35},
		polygonGlyph{corners: 24, size: 1, hollow: true},
	}
)

// look returns the colour and the mark of a protocol in all charts.
func look(name string) (color.Color, draw.GlyphDrawer) {
	i := slices.Index(protocol.Names(), name)
	return colours[i%len(colours)], glyphs[i%len(glyphs)]
}

var ruleTitles = map[protocol.Freshness]string{
	protocol.Arrival:  "timeout from a heartbeat's arrival (default)",
	protocol.Emission: "timeout from its sending (+emission)",
}

// bothRules has the rules for the two panels of most charts. Random gossip takes no hearsay, and is
// in both.
var bothRules = []protocol.Freshness{protocol.Arrival, protocol.Emission}

func under(q *trial.Series, rule protocol.Freshness) bool {
	return q.Freshness == rule || !q.Protocol.Hearsay(false)
}

// line returns a protocol's line through the series that take picks.
func line(p protocol.Spec, all []*trial.Series, take func(*trial.Series) (dot, bool)) series {
	colour, glyph := look(p.Name)
	s := series{name: p.Name, colour: colour, glyph: glyph, line: true}
	for _, q := range all {
		if d, ok := take(q); ok && q.Protocol.Name == p.Name {
			s.points = append(s.points, d)
		}
	}
	return s
}

// byFormula returns the detection time that follows from the spread of news, for sizes that no run
// has reached. It is T_fail, plus the time in which news reaches the last node, less half an
// interval for the phase. The time for the news is a mean over all rounds in which the node can
// die.
func byFormula(p protocol.Spec, t protocol.Timing, n int) float64 {
	if p.Offset == nil {
		return math.NaN()
	}
	period := p.Period(n)
	step := max(1, period/64)
	var sum, count float64
	for start := 0; start < period; start += step {
		sum += float64(p.SpreadRoundsFrom(n, int64(start)))
		count++
	}
	return t.Fail.Seconds() + (sum/count-0.5)*t.Gossip.Seconds()
}

// detectionSheet shows the detection time against n.
func detectionSheet(all []*trial.Series, large []largeRun, timing protocol.Timing, note string) panelGrid {
	s := panelGrid{
		name: "detection", title: "Time until the monitor detects one death, without message loss", columns: 2,
		width: 4.2 * vg.Inch, height: 3.6 * vg.Inch, note: note,
	}
	for _, rule := range bothRules {
		d := panel{
			title: ruleTitles[rule], x: "nodes", y: "detection time (s)", logX: true, logY: true,
			ticksX: []float64{4, 8, 16, 32, 64, 128, 256, 512, 1024, 2048, 4096},
		}
		for _, p := range protocol.All() {
			d.series = append(d.series, line(p, all, func(q *trial.Series) (dot, bool) {
				return aroundOrRange(float64(q.Nodes), q.Mean(history.Verdict)), under(q, rule)
			}))
			colour, glyph := look(p.Name)
			single := series{colour: colour, glyph: glyph}
			for _, l := range large {
				if l.protocol == p.Name && (l.freshness == rule || !p.Hearsay(false)) {
					single.points = append(single.points, dot{x: float64(l.nodes), y: l.verdict})
				}
			}
			d.series = append(d.series, single)
			if rule == protocol.Arrival && p.Offset != nil && p.Hearsay(true) {
				f := series{name: p.Name + ", predicted", colour: colour, line: true, dashes: dotted}
				for n := 4; n <= 4096; n *= 2 {
					f.points = append(f.points, dot{x: float64(n), y: byFormula(p, timing, n)})
				}
				d.series = append(d.series, f)
			}
		}
		s.panels = append(s.panels, d)
	}
	alike(s.panels)
	return s
}

// trafficSheet shows the bytes per node and second against n. The number of calls hardly varies, and stands in the
// note.
func trafficSheet(all []*trial.Series, note string) panelGrid {
	d := panel{x: "nodes", y: "bytes per node and second, with headers", logX: true, logY: true}
	var calls []float64
	for k, p := range protocol.All() {
		// The lines coincide. Shift the points of each protocol, so that all can be seen.
		apart := math.Pow(1.06, float64(k)-1.5)
		d.series = append(d.series, line(p, all, func(q *trial.Series) (dot, bool) {
			at := aroundOrRange(float64(q.Nodes)*apart, q.Mean(history.Wire))
			return at, under(q, protocol.Arrival) && q.Calm > 0
		}))
	}
	for _, q := range all {
		if q.Calm > 0 && q.Protocol.Number == protocol.All()[0].Number {
			d.ticksX = append(d.ticksX, float64(q.Nodes))
		}
		if q.Calm > 0 && under(q, protocol.Arrival) {
			calls = append(calls, q.Mean(history.Messages).Mean)
		}
	}
	if e := trial.Mean(calls); e.Runs > 0 {
		rates := slices.Compact([]string{fmt.Sprintf("%.2f", e.Low), fmt.Sprintf("%.2f", e.High)})
		note += "; at all sizes, a node calls its peers " + strings.Join(rates, " to ") + " times a second"
	}
	return panelGrid{
		name: "traffic", title: "Traffic per node, without message loss", columns: 1,
		width: pageWidth, height: 3.2 * vg.Inch, note: note, panels: []panel{d},
	}
}

// frontierSheet shows the detection time against wrong suspicions, for several values of T_fail. It has a second row
// for false verdicts if there were any.
func frontierSheet(all []*trial.Series, note string) panelGrid {
	s := panelGrid{
		name: "frontier", columns: len(protocol.All()), width: 2.5 * vg.Inch, height: 3 * vg.Inch, note: note,
		title: fmt.Sprintf("Mistakes against detection time as T_fail grows: %d nodes, %g %% loss between nodes",
			all[0].Nodes, 100*all[0].Loss),
	}
	for _, p := range protocol.All() {
		s.panels = append(s.panels, frontierPanel(p, all, observers, "false suspicions (fraction of time)", 1e-5))
	}
	if !slices.ContainsFunc(all, func(q *trial.Series) bool { return q.Sum(verdicts.wrong) > 0 }) {
		s.note += "; no false failure in any run"
		return s
	}
	for _, p := range protocol.All() {
		s.panels = append(s.panels, frontierPanel(p, all, verdicts, "false failures (fraction of time)", 1e-6))
	}
	return s
}

// frontierPanel shows for one protocol how much of the time some opinions are wrong. It draws less than floor as 0.
func frontierPanel(p protocol.Spec, all []*trial.Series, of errorSelector, axis string, floor float64) panel {
	d := panel{
		title: p.Title, x: "detection time (s)", y: axis, logX: true, logY: true, floorY: floor,
		minY: floor / 3, maxY: 1.6, ticksX: []float64{5, 10, 20, 50, 100},
	}
	for _, rule := range bothRules {
		l := series{name: ruleTitles[rule], colour: blue, glyph: draw.CircleGlyph{}, line: true}
		if rule == protocol.Emission {
			l.colour, l.glyph, l.dashes, l.wordsBelow = orange, draw.TriangleGlyph{}, dashed, true
		}
		for _, q := range all {
			if q.Protocol.Name != p.Name || q.Freshness != rule {
				continue
			}
			v := dot{x: q.Mean(history.Verdict).Mean, y: q.Mean(of.wrong).Mean}
			if fail := q.Timing.Fail.Seconds(); fail == 10 || fail == 24 || fail == 42 {
				v.word = fmt.Sprintf("%g s", fail)
			}
			l.points = append(l.points, v)
		}
		d.series = append(d.series, l)
	}
	return d
}

// qualitySheet shows how much of the time single observers are wrong, against the loss.
func qualitySheet(all []*trial.Series, note string) panelGrid {
	s := panelGrid{
		name: "quality", title: "How much of the time a node suspects a running peer", columns: 3,
		width: 3.1 * vg.Inch, height: 2.9 * vg.Inch, note: note,
	}
	for _, rule := range bothRules {
		for _, n := range []int{8, 32, 128} {
			d := panel{
				title: fmt.Sprintf("%d nodes, timeout from %v", n, rule), x: "message loss between nodes (%)",
				y: "fraction of time", minY: -0.02, maxY: 1,
			}
			for _, p := range protocol.All() {
				d.series = append(d.series, line(p, all, func(q *trial.Series) (dot, bool) {
					return aroundOrRange(100*q.Loss, q.Mean(observers.wrong)), q.Nodes == n && under(q, rule)
				}))
			}
			s.panels = append(s.panels, d)
		}
	}
	return s
}
