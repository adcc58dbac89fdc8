package commands

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/internal/backend/usernode"
	"gossiprpc/harness/internal/commands/batch"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/grading/check"
	"gossiprpc/harness/internal/grading/grade"
	"gossiprpc/harness/internal/support/commandhint"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/scenario"
)

// Class has the submissions of a class, and their limits.
type Class grade.Options

// Run checks all submissions of a class, and prints a table of the results.
func (c Class) Run(ctx context.Context, out io.Writer, v settings.Values) error {
	o := grade.Options(c)
	if err := validate(o, v.Choice.Protocol); err != nil {
		return settings.WrongUse{Err: err}
	}
	runs, err := folderForRuns(v, out)
	if err != nil {
		return err
	}
	o.Folder = filepath.Join(runs, time.Now().Format("20060102-150405")+"-grade")
	o.Protocol, o.Seed = v.Choice.Protocol.Name, cmp.Or(v.Seed, 1) // the same task for everybody
	screen := terminal.On(out)
	o.Warn = func(dangers string) { fmt.Fprintln(screen, screen.Fill(dangers, 0)) }
	o.Together = cmp.Or(o.Together, batch.Fit(runtime.GOMAXPROCS(0), "local", check.ClusterSize, check.FastTiming()))
	results, err := grade.Run(ctx, o, gradingPool(screen))
	screen.Clear()
	if len(results) == 0 {
		return err
	}
	fmt.Fprintln(screen)
	screen.Table(grade.Table(results)) // also after an error or Ctrl-C
	fmt.Fprintf(screen, "\nwith explanations: %s and %s\n", commandhint.Path(filepath.Join(o.Folder, grade.HTMLFile)),
		grade.CSVFile)
	return err
}

// gradingPool returns a pool that shows a line for each result. A terminal also shows the current steps.
func gradingPool(screen *terminal.Screen) grade.Pool {
	return func(ctx context.Context, jobs []grade.Job, together int) error {
		b := batch.Batch[string]{Together: together, Verdict: func(result string) string { return result }}
		for _, job := range jobs {
			do := func(ctx context.Context, out io.Writer, p scenario.Progress) (string, error) {
				began := time.Now()
				fmt.Fprintf(out, "%s, alone:\n", job.Name)
				result, err := job.Do(ctx, func(what, detail string) {
					if screen.Terminal() {
						p.Waiting(time.Since(began), what, detail)
					}
				})
				if err == nil {
					fmt.Fprintf(out, "  %s after %.0f s\n", result, time.Since(began).Seconds())
				}
				return result, err
			}
			b.Jobs = append(b.Jobs, batch.Job[string]{Name: job.Name, Do: do})
		}
		_, err := b.Run(ctx, screen)
		return err
	}
}

// mostTogether is the highest value of --together, as for scenarios.
const mostTogether = 32

// validate returns an error if the options are wrong, whatever the submissions do.
func validate(o grade.Options, p protocol.Spec) error {
	switch {
	case o.Until < 0 || o.Until > check.Steps():
		return fmt.Errorf("--until=%d: want 1 to %d", o.Until, check.Steps())
	case o.Together < 0 || o.Together > mostTogether:
		return fmt.Errorf("--together=%d: want 1 to %d", o.Together, mostTogether)
	case o.Limits.Time <= 0 || o.Limits.Memory <= 0 || o.Limits.Files <= 0 || o.Limits.Processes <= 0:
		return fmt.Errorf("--time=%v --memory=%d --files=%d --processes=%d: want limits above 0",
			o.Limits.Time, o.Limits.Memory>>20, o.Limits.Files>>20, o.Limits.Processes)
	}
	for _, path := range o.Paths {
		if _, err := os.Stat(path); err != nil {
			return err
		}
	}
	if o.Command == "" {
		return nil // each submission has its own command
	}
	nodes, err := usernode.New(o.Command, usernode.All)
	if err != nil {
		return err
	}
	return nodes.Check(catalog.DefaultParameters(p), false)
}
