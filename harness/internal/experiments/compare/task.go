package compare

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"gossiprpc/harness"
	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/commands"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/detectorcheck"
	"gossiprpc/harness/internal/experiments/folderlock"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/internal/trial"
)

// mostNodes is the largest cluster that can be simulated in reasonable time.
const mostNodes = 512

// comparison is what the user has asked for.
type comparison struct {
	contestants []Contestant
	conditions  []faultCondition
	settings.Values
	recipe  *fs.FileInfo // the file NAME-how.txt, once this comparison has written it
	unknown *bool        // a table has had a run whose result is unknown
}

// Run compares the contestants. It prints tables, and writes CSV files and a plot.
func Run(ctx context.Context, out io.Writer, in settings.Input, names []string) (err error) {
	c := comparison{recipe: new(fs.FileInfo), unknown: new(bool)}
	if c.contestants, err = Choose(names); err != nil {
		return err
	}
	if c.Values, err = in.Plan("compare"); err != nil {
		return err
	}
	if c.conditions, err = conditions(c.Values); err != nil {
		return err
	}
	if c.Nodes > mostNodes {
		return settings.Wrongf("%d nodes: compare takes %d at most, because larger clusters take too long to simulate",
			c.Nodes, mostNodes)
	}
	if c.Values, err = c.settle(out); err != nil {
		return err
	}
	backends, err := c.realBackends(ctx, out) // before the simulations, which take minutes
	if err != nil {
		return err
	}
	if c.reruns() {
		c.Details = true
	} else if err := trial.Prepare(c.Figures); err != nil {
		return err
	}
	if err := c.examine(ctx); err != nil {
		return err
	}
	screen := terminal.On(out)
	simulated, err := c.inVirtualTime(ctx, screen)
	if err == nil && backends != nil {
		err = c.inRealTime(ctx, screen, backends, simulated)
	}
	if err != nil {
		return err
	}
	if !c.reruns() {
		fmt.Fprint(screen, "\n", screen.Paint(terminal.Faint, screen.Fill(c.legend(), 0)))
	}
	if *c.unknown {
		return commands.Unknown("some runs have no clear result: see the lines that begin with Unknown")
	}
	return nil
}

// reruns reports whether the user wants the runs of one seed kept, instead of files with tables.
func (c comparison) reruns() bool { return c.RerunSeed > 0 }

// examine checks the user's own detectors, and notes their defects.
func (c comparison) examine(ctx context.Context) (err error) {
	for i, of := range c.contestants {
		of.Timing = c.timing(of)
		if err := of.Validate(); err != nil {
			return settings.Wrongf("%s: %w", of.Name, err)
		}
		if err := detectorcheck.Admit(ctx, of.Parameters, true); err != nil {
			return err
		}
		if c.contestants[i].defect, err = detectorcheck.Diagnose(ctx, of.Parameters, true); err != nil {
			return err
		}
	}
	return nil
}

// entries returns a contestant's series under all conditions. A protocol is run once for the monitor, and with
// AGREE once more for the nodes, without a monitor.
func (c comparison) entries(of Contestant, under []faultCondition) (all []resultRow) {
	rest := slices.IndexFunc(under, faultCondition.atRest)
	for i, u := range under {
		t := u.Trial
		t.ClusterSpec, t.Delay, t.Delays = of.ClusterSpec, c.Delay, c.Delays
		t.Nodes, t.Seed = c.Nodes, c.Seed
		if i == rest || t.Loss > 0 || t.Slow > 0 { // the other conditions would only measure the same calm again
			t.Calm = c.Calm
		}
		t.Timing = c.timing(of)
		add := func(voting bool) {
			all = append(all, resultRow{
				under: u, Series: &trial.Series{Trial: t, Name: of.Name, Runs: c.Repeat}, defect: of.defect.Name,
				foreign: of.Foreign, voting: voting, kept: new(string),
			})
		}
		add(false)
		if c.Agree && !t.ByNodes() && t.CheckAgree(true) == nil {
			t.Judges = harness.NodesAlone
			add(true)
		}
	}
	return all
}

// inVirtualTime simulates this project's contestants. With RERUN_SEED, a real backend replaces the simulation.
func (c comparison) inVirtualTime(ctx context.Context, screen *terminal.Screen) (results, error) {
	r := results{backend: "sim"}
	if c.reruns() && c.Backend != r.backend {
		return r, nil
	}
	for _, of := range c.contestants {
		if of.Foreign {
			r.leftOut = append(r.leftOut, of.Name+", which cannot be simulated")
		} else {
			r.entries = append(r.entries, c.entries(of, c.conditions)...)
		}
	}
	if len(r.entries) == 0 {
		return r, nil
	}
	if c.reruns() {
		simulate := func(ctx context.Context, t trial.Trial) (history.History, error) { return t.Simulate(ctx) }
		for _, e := range r.entries {
			e.Play = c.keeping(e, r.backend, simulate)
		}
	}
	err := trial.Work(ctx, screen, "compare", jobsOf(r.entries))
	return r, errors.Join(err, c.report(screen, r))
}

// report prints the last results, and writes their files. The recipe describes all results.
func (c comparison) report(screen *terminal.Screen, all ...results) error {
	r := all[len(all)-1]
	if !r.anyRun() {
		return nil
	}
	if c.print(screen, r); c.reruns() {
		printKept(screen, r)
		return nil
	}
	err := c.writeFiles(screen, all)
	c.printTroubles(screen, r)
	return err
}

// writeFiles writes the results that the folder does not have yet, and the recipe. It sets aside the files of other
// comparisons, also of one that has taken this one's place while the real clusters ran.
func (c comparison) writeFiles(out io.Writer, all []results) error {
	defer folderlock.Take(c.Figures)()
	name, missing := c.name(), all[len(all)-1:]
	recipe := filepath.Join(c.Figures, name+"-how.txt")
	if found, err := os.Stat(recipe); err != nil || !os.SameFile(found, *c.recipe) {
		missing = all
		if err := trial.SetAside(out, c.Figures, name, name+"-conditions", name+"-real-conditions",
			name+"-patience", name+"-real-patience"); err != nil {
			return err
		}
	}
	var err, errStat error
	for _, r := range missing {
		if r.anyRun() {
			err = errors.Join(err, c.write(out, r))
		}
	}
	if errRecipe := c.writeRecipe(out, all); errRecipe != nil {
		return errors.Join(err, errRecipe)
	}
	*c.recipe, errStat = os.Stat(recipe)
	return errors.Join(err, errStat)
}
