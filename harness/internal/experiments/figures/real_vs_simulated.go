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

// compare compares each series of real runs with the simulated one at the same index.
func compare(real, simulated []*caseSeries) realVsSimulated {
	var g realVsSimulated
	var signed []float64
	for i, c := range real {
		band := trial.Mean(simulated[i].seconds())
		for _, took := range c.seconds() {
			g.Runs++
			if took >= band.Low-slack && took <= band.High+slack {
				g.Inside++
			}
			signed = append(signed, took-band.Mean)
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
	simulated, real := s.cases(sim.Backend{}, s.Simulated), s.cases(s.Backend, s.Repeat)
	screen := terminal.On(out)
	if err := trial.Work(ctx, screen, "simulated", caseJobs(simulated, scratch)); err != nil {
		return err
	}
	// Run one cluster after the other: clusters that share a machine would slow each other down.
	jobs := caseJobs(real, scratch)
	for i := range jobs {
		jobs[i].Weight = 1
	}
	stopped := trial.WorkLimited(ctx, screen, s.Backend.Name(), jobs, 1)
	if len(real[0].Histories) == 0 {
		return stopped
	}
	printFailed(screen, real)
	if err := s.setAside(screen, "real", "real-partial"); err != nil {
		return errors.Join(stopped, err)
	}
	if stopped != nil {
		file := filepath.Join(s.Folder, "real-partial.csv")
		fmt.Fprintf(screen, "partial: %s has the real runs that had finished\n", file)
		return errors.Join(stopped, writeCases(file, slices.Concat(simulated, real)))
	}
	return s.report(screen, real, simulated)
}

// cases returns the series on a backend.
func (s RealOptions) cases(b harness.Backend, runs int) (all []*caseSeries) {
	for _, t := range s.trials(0, 0) {
		if t.Freshness != protocol.Arrival || !slices.Contains(s.Protocols, t.Protocol.Name) {
			continue
		}
		for _, number := range s.Cases {
			for _, t.Nodes = range s.Nodes {
				all = append(all, s.newCase(b, t, number, s.Begin, runs))
			}
		}
	}
	return all
}

func (s RealOptions) report(out io.Writer, real, simulated []*caseSeries) error {
	if err := writeCases(filepath.Join(s.Folder, "real.csv"), slices.Concat(simulated, real)); err != nil {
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
			dots := series{name: "real", colour: orange, glyph: draw.CircleGlyph{}}
			for i, q := range simulated {
				if q.number != c || q.Protocol.Name != name {
					continue
				}
				x, band := float64(q.Nodes), trial.Mean(q.seconds())
				d.ticksX = append(d.ticksX, x)
				within.points = append(within.points, dot{x: x, y: band.Mean, low: band.Low, high: band.High})
				for _, took := range real[i].seconds() {
					if !math.IsInf(took, 0) {
						dots.points = append(dots.points, dot{x: x, y: took})
					}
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
