package figures

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"path/filepath"
	"slices"
	"strings"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/internal/trial"
	"gossiprpc/harness/scenario"
	"gossiprpc/harness/sim"
)

// RealOptions are the settings of [Real].
type RealOptions struct {
	Options
	Backend   harness.Backend
	Protocols []string
	Cases     []int
	Begin     scenario.Begin
	Nodes     []int
	Repeat    int // real runs of each point
	Simulated int // simulated runs of each point
}

// realVsSimulated is the difference between real and simulated runs, over all points.
type realVsSimulated struct {
	Runs   int
	Inside int            // real runs within the range of the simulated ones, give or take slack
	Signed trial.Estimate // seconds that real runs took longer than the simulated mean
}

// slack is how many seconds the harness's polling and the machine's other processes may add.
const slack = 0.2

// compare compares real runs with the simulated ones of the same points.
func compare(real []caseRun, simulated []caseSummary) realVsSimulated {
	var g realVsSimulated
	var signed []float64
	for _, r := range real {
		for _, s := range simulated {
			at := r.caseSettings
			at.Backend = s.Backend
			if at != s.caseSettings || math.IsNaN(r.Measured) {
				continue
			}
			g.Runs++
			if r.Measured >= s.Seconds.Low-slack && r.Measured <= s.Seconds.High+slack {
				g.Inside++
			}
			signed = append(signed, r.Measured-s.Seconds.Mean)
		}
	}
	g.Signed = trial.Mean(signed)
	return g
}

// Real runs the cases on a backend and in virtual time. It draws the real runs over the simulated
// ones, and prints the gap between them to out.
func Real(ctx context.Context, out io.Writer, s RealOptions) error {
	scratch, err := s.scratch()
	if err != nil {
		return err
	}
	var points []caseSettings
	for _, name := range s.Protocols {
		for _, c := range s.Cases {
			for _, n := range s.Nodes {
				points = append(points, caseSettings{"sim", name, protocol.Arrival, s.Begin, c, n, s.Speed})
			}
		}
	}
	screen := terminal.On(out)
	jobs, band := s.caseJobs(sim.Backend{}, points, s.Simulated, scratch)
	if err := trial.Work(ctx, screen, "simulated", jobs); err != nil {
		return err
	}
	// Run one cluster after the other: clusters that share a machine would slow each other down.
	jobs, real := s.caseJobs(s.Backend, points, s.Repeat, scratch)
	for i := range jobs {
		jobs[i].Weight = 1
	}
	stopped := trial.WorkLimited(ctx, screen, s.Backend.Name(), jobs, 1)
	if real = finished(real); len(real) == 0 {
		return stopped
	}
	printFailed(screen, real)
	if err := s.setAside(screen, "real", "real-partial"); err != nil {
		return errors.Join(stopped, err)
	}
	if stopped != nil {
		file := filepath.Join(s.Folder, "real-partial.csv")
		fmt.Fprintf(screen, "partial: %s has the %d of %d real runs that had finished\n", file, len(real), len(jobs))
		return errors.Join(stopped, writeCases(file, slices.Concat(summarise(band), summarise(real))))
	}
	return s.report(screen, real, summarise(band))
}

func (s RealOptions) report(out io.Writer, real []caseRun, simulated []caseSummary) error {
	if err := writeCases(filepath.Join(s.Folder, "real.csv"), slices.Concat(simulated, summarise(real))); err != nil {
		return err
	}
	g := compare(real, simulated)
	text := fmt.Sprintf("real runs took %s s longer than the simulated mean; "+
		"%d of %d lie in the simulated range, give or take %g s",
		signedText(g.Signed), g.Inside, g.Runs, slack)
	if g.Signed.Late > 0 {
		text = fmt.Sprintf("no mean, because %d of %d real runs have no result", g.Signed.Late, g.Runs)
	}
	fmt.Fprintf(out, "%s on %s: %s\n", strings.Join(s.Protocols, ", "), s.Backend.Name(), text)
	sheet := panelGrid{
		name: "real", title: fmt.Sprintf("Real clusters (%s) over simulated bands", s.Backend.Name()),
		columns: len(s.Protocols),
		width:   2.5 * vg.Inch, height: 2.8 * vg.Inch,
		note: fmt.Sprintf("%s, SPEED=%g, %d simulated and %d real runs a point, seed %d; %s", begun(s.Begin), s.Speed, s.Simulated, s.Repeat,
			s.Seed, text),
	}
	for _, c := range s.Cases {
		for _, name := range s.Protocols {
			d := panel{title: fmt.Sprintf("%s, case %d", name, c), x: "nodes", y: "seconds to the result", logX: true}
			within := series{name: "simulated: range and mean", colour: blue, line: true, band: true}
			for _, q := range simulated {
				if q.Case == c && q.Protocol == name {
					within.points = append(within.points,
						dot{x: float64(q.Nodes), y: q.Seconds.Mean, low: q.Seconds.Low, high: q.Seconds.High})
					d.ticksX = append(d.ticksX, float64(q.Nodes))
				}
			}
			dots := series{name: "real", colour: orange, glyph: draw.CircleGlyph{}}
			for _, r := range real {
				if r.Case == c && r.Protocol == name && !math.IsInf(r.Measured, 0) {
					dots.points = append(dots.points, dot{x: float64(r.Nodes), y: r.Measured})
				}
			}
			d.series = []series{within, dots}
			sheet.panels = append(sheet.panels, d)
		}
	}
	_, high := span(sheet.panels)
	for i := range sheet.panels {
		sheet.panels[i].maxY = high
	}
	if err := sheet.save(s.Folder); err != nil {
		return err
	}
	fmt.Fprintf(out, "real.csv, real.png and real.svg in %s\n", s.Folder)
	return nil
}

func signedText(e trial.Estimate) string {
	if math.IsNaN(e.Half) {
		return fmt.Sprintf("%+.2f", e.Mean)
	}
	return fmt.Sprintf("%+.2f ± %.2f", e.Mean, e.Half)
}
