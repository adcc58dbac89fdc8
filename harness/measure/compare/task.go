package compare

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"

	"gossiprpc/harness/exam"
	"gossiprpc/harness/measure"
	"gossiprpc/harness/tasks"
	"gossiprpc/harness/tasks/settings"
	"gossiprpc/harness/tasks/terminal"
)

// mostNodes is the largest cluster that can be simulated in reasonable time.
const mostNodes = 512

// contest is what the user has asked for.
type contest struct {
	contestants []Contestant
	conditions  []condition
	settings.Values
	setAside func() error // keeps earlier files, and writes the recipe; only its first call does anything
	unknown  *bool        // a table has had a run whose result is unknown
}

// Run compares the contestants. It prints tables, and writes CSV files and a plot.
func Run(ctx context.Context, out io.Writer, in settings.Input, names []string) (err error) {
	c := contest{unknown: new(bool)}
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
	if err := measure.Prepare(c.Figures); err != nil {
		return err
	}
	if err := c.examine(ctx); err != nil {
		return err
	}
	screen := terminal.On(out)
	c.setAside = sync.OnceValue(func() error {
		err := measure.SetAside(screen, c.Figures, c.name(), c.name()+"-conditions", c.name()+"-real-conditions",
			c.name()+"-patience", c.name()+"-real-patience")
		if err != nil {
			return err
		}
		return c.writeRecipe(backends != nil)
	})
	if err := c.inVirtualTime(ctx, screen); err != nil {
		return err
	}
	if backends != nil {
		if err := c.inRealTime(ctx, screen, backends); err != nil {
			return err
		}
	}
	fmt.Fprint(screen, "\n", screen.Paint(terminal.Faint, screen.Fill(c.legend(), 0)))
	if *c.unknown {
		return tasks.Unknown("some runs have no clear result: see the lines that begin with Unknown")
	}
	return nil
}

// examine checks the user's own detectors, and notes their defects.
func (c contest) examine(ctx context.Context) (err error) {
	for i, of := range c.contestants {
		of.Timing = c.timing(of)
		if err := exam.Admit(ctx, of.Parameters, true); err != nil {
			return err
		}
		if c.contestants[i].defect, err = exam.Diagnose(ctx, of.Parameters, true); err != nil {
			return err
		}
	}
	return nil
}

// entries returns a contestant's series under all conditions. A protocol is played once for the monitor, and with
// AGREE once more for the nodes, without a monitor.
func (c contest) entries(of Contestant, under []condition) (all []entry) {
	rest := slices.IndexFunc(under, condition.atRest)
	for i, u := range under {
		t := u.Trial
		t.ClusterSpec, t.Delay, t.Delays = of.ClusterSpec, c.Delay, c.Delays
		t.Nodes, t.Seed = c.Nodes, c.Seed
		if i == rest || t.Loss > 0 || t.Slow > 0 { // the other conditions would only measure the same calm again
			t.Calm = c.Calm
		}
		t.Timing = c.timing(of)
		all = append(all, entry{u, &measure.Series{Trial: t, Name: of.Name, Runs: c.Repeat}, of.defect.Name})
		if c.Agree && !t.ByNodes() && t.CheckAgree(true) == nil {
			t.Agree, t.Alone = true, true
			all = append(all, entry{u, &measure.Series{Trial: t, Name: of.Name, Runs: c.Repeat}, of.defect.Name})
		}
	}
	return all
}

func (c contest) inVirtualTime(ctx context.Context, screen *terminal.Screen) error {
	var all []entry
	for _, contestant := range c.contestants {
		if !contestant.Foreign {
			all = append(all, c.entries(contestant, c.conditions)...)
		}
	}
	if len(all) == 0 {
		return nil
	}
	err := measure.Work(ctx, screen, "compare", jobsOf(all))
	if !anyRun(all) {
		return err
	}
	how := fmt.Sprintf("in virtual time, means of seeds %d to %d", c.Seed, c.Seed+uint64(c.Repeat)-1)
	c.print(screen, how, all)
	if failed := c.setAside(); failed != nil {
		return errors.Join(err, failed)
	}
	return errors.Join(err, c.write(screen, all), c.drawPatience(screen, c.name(), how, all))
}

// anyRun reports whether there are results to show, even if the work has ended early.
func anyRun(all []entry) bool {
	return slices.ContainsFunc(all, func(e entry) bool { return len(e.Histories) > 0 })
}
