package compare

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"slices"
	"strconv"

	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/commands/rerun"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/experiments/description"
	"gossiprpc/harness/internal/trial"
)

// entryHead names the cells of an entry in CSV files.
func entryHead() []string { return []string{"contestant", "verdict_by", "nodes", "loss", "slow"} }

func (e resultRow) cells() []string {
	return []string{e.Name, e.judge(), strconv.Itoa(e.Nodes), trial.Number(e.Loss), trial.Number(e.Slow)}
}

// isPlain reports whether loss and slow tell an entry from the others: it has a calm, and one node dies.
func isPlain(e resultRow) bool { return e.Calm > 0 }

// name begins the names of all files.
func (c comparison) name() string { return fmt.Sprintf("compare-%d", c.Nodes) }

// write writes the CSV files and the plots of some results.
func (c comparison) write(out io.Writer, r results) error {
	name := c.name()
	if !r.simulated() {
		name += "-real"
	}
	base, plain := filepath.Join(c.Figures, name), r.only(isPlain)
	under := func(e resultRow) string { return e.under.name }
	err := c.writePoints(base+"-conditions", r, history.Measures, "condition", under)
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "\nall metrics: %s-conditions.csv and -runs.csv\n", base)
	if !r.simulated() {
		err = c.writeReal(base+".csv", plain)
	} else if len(plain.entries) > 0 {
		err = c.writePlot(out, plain)
	}
	return errors.Join(err, c.drawPatience(out, name, r))
}

// writePoints writes the means and all runs. The column that follows the entry's cells has a name and a value.
func (c comparison) writePoints(
	base string, r results, measures []history.Measure, column string, of func(resultRow) string,
) error {
	var points []trial.Point
	var commands []func(seed uint64) string
	for _, e := range r.entries {
		points = append(points, trial.Point{
			Settings: append(e.cells(), of(e)), FirstSeed: e.Seed, Histories: e.Histories, Partial: e.Partial(),
		})
		commands = append(commands, c.command(e, r.backend))
	}
	return trial.WritePoints(base, append(entryHead(), column), measures, points, trial.Extra{
		Name:    "unknown",
		OfPoint: func(p int) string { return points[p].Unknown() },
		OfRun:   func(p, run int) string { return points[p].Histories[run : run+1].Unknown() },
	}, trial.Extra{
		Name:    "defect",
		OfPoint: func(p int) string { return r.entries[p].defect },
		OfRun:   func(p, _ int) string { return r.entries[p].defect },
	}, trial.Extra{
		Name:    description.LossColumn,
		OfPoint: func(p int) string { return r.entries[p].loss().String() },
		OfRun:   func(p, _ int) string { return r.entries[p].loss().String() },
	}, trial.Extra{
		Name:  rerun.Column,
		OfRun: func(p, run int) string { return commands[p](points[p].FirstSeed + uint64(run)) },
	})
}

// writeRecipe writes what has run, and how to make all files of the comparison again.
func (c comparison) writeRecipe(out io.Writer, all []results) error {
	flags, unused := c.Effective(), c.unused(c.Values)
	maps.DeleteFunc(flags, func(name, _ string) bool { return unused[name] != "" })
	lines := []string{c.Recipe(flags)}
	for _, r := range all {
		if r.anyRun() {
			lines = append(lines, c.experiment(r).Recipe(headline)...)
		}
	}
	for _, of := range c.contestants {
		if tuning := settings.Tuning(of.chosen); !slices.Contains(lines, tuning) {
			lines = append(lines, tuning)
		}
	}
	base := filepath.Join(c.Figures, c.name())
	if err := settings.WriteRecipe(base, lines...); err != nil {
		return err
	}
	fmt.Fprintf(out, "how they were made: %s-how.txt\n", base)
	return nil
}
