package compare

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/commands"
	"gossiprpc/harness/internal/commands/rerun"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/experiments/description"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/internal/trial"
	"gossiprpc/harness/scenario"
)

// Real time passes slowly, so runs in real time are fewer and shorter by default.
const (
	realRuns = 3
	realCalm = 20 * time.Second
	mostReal = 64               // nodes in a cluster
	realWarm = 15 * time.Second // of contestants with their own timing, in which news of the last joins dies down
)

// mostAtOnce has the number of nodes up to which a backend runs several clusters side by side. More would wait for
// each other's processor time.
var mostAtOnce = map[string]int{"local": 100, "docker": 32}

// realBackends returns each contestant's backend for runs in real time, or nil if the user wants none. All run on the
// same kind of backend. The other systems choose it if the user has not.
func (c comparison) realBackends(ctx context.Context, out io.Writer) ([]harness.Backend, error) {
	v := c.Values
	if v.Backend == "sim" {
		return nil, nil
	}
	if v.Nodes > mostReal {
		return nil, settings.Wrongf("%d nodes: clusters in real time are measured with %d at most", v.Nodes, mostReal)
	}
	var all []harness.Backend
	for _, of := range c.contestants {
		v.Use(of.chosen)
		v.Agree = of.chosen.Judges == harness.MonitorAndNodes
		b, err := commands.BackendOf(ctx, out, v)
		if err != nil {
			return nil, err
		}
		all = append(all, b)
	}
	return all, nil
}

// inRealTime measures the contestants as processes. It prints a table of its own, because these figures depend on
// the machine.
func (c comparison) inRealTime(
	ctx context.Context, screen *terminal.Screen, backends []harness.Backend, simulated results,
) (err error) {
	folder := ""
	if !c.reruns() {
		if folder, err = scenario.MakeFolder(c.Runs, c.name(), time.Now()); err != nil {
			return err
		}
		defer fmt.Fprintf(screen, "logs in %s\n", folder)
	}
	r := c.realResults(screen, backends, folder)
	if len(r.entries) == 0 {
		return nil
	}
	jobs := jobsOf(r.entries)
	for i := range jobs {
		jobs[i].Weight = float64(1000 - i%r.entries[0].Runs) // seed by seed, so that all contestants meet the same load
	}
	together := cmp.Or(c.Together, max(1, mostAtOnce[r.backend]/c.Nodes))
	err = trial.WorkLimited(ctx, screen, "in real time", jobs, together)
	for i, on := range backends {
		if foreign, ok := on.(harness.Foreign); ok {
			system, _ := foreign.System()
			r.remarks = append(r.remarks, c.contestants[i].Name+" is "+system+".")
		}
	}
	return errors.Join(err, c.report(screen, simulated, r))
}

// realResults returns the series that the backends can run. Each run keeps its logs in a folder below folder.
func (c comparison) realResults(out io.Writer, backends []harness.Backend, folder string) results {
	if !c.Given("REPEAT") && !c.reruns() {
		c.Repeat = realRuns
	}
	if !c.Given("CALM") {
		c.Calm = realCalm
	}
	r := results{backend: backends[0].Name()}
	for i, of := range c.contestants {
		on := backends[i]
		var possible []faultCondition
		var impossible []string
		for _, u := range c.conditions {
			if slices.ContainsFunc(u.needs(), func(command string) bool { return !harness.Can(on, command) }) {
				fmt.Fprintf(out, "%s: BACKEND=%s cannot play %s, so that is left out\n", of.Name, on.Name(), u.name)
				impossible = append(impossible, u.name)
			} else {
				possible = append(possible, u.inRealTime())
			}
		}
		if len(impossible) > 0 {
			r.leftOut = append(r.leftOut, fmt.Sprintf("%s for %s, which the backend cannot inject",
				strings.Join(impossible, ", "), of.Name))
		}
		for _, e := range c.entries(of, possible) {
			if of.OwnTiming {
				e.Warm = realWarm
			}
			remark := description.AboutCrashes(e.ClusterSpec, on)
			if e.under.crashes() && !slices.Contains(r.remarks, remark) {
				r.remarks = append(r.remarks, remark)
			}
			e.Play = c.realRunner(e, on, folder)
			r.entries = append(r.entries, e)
		}
	}
	return r
}

func (c comparison) realRunner(e resultRow, on harness.Backend, folder string) trialRunner {
	run := func(ctx context.Context, t trial.Trial) (history.History, error) { return t.Run(ctx, on) }
	if c.reruns() {
		return c.keeping(e, on.Name(), run)
	}
	return func(ctx context.Context, t trial.Trial) (h history.History, err error) {
		if t.Dir, err = scenario.MakeFolder(folder, e.folderName(t.Seed), time.Now()); err != nil {
			return h, err
		}
		return run(ctx, t)
	}
}

// writeReal writes a few metrics of each run in real time.
func (c comparison) writeReal(path string, r results) error {
	var rows [][]string
	for _, e := range r.entries {
		command := c.command(e, r.backend)
		for i, h := range e.Histories {
			rows = append(rows, append(e.cells(), trial.Number(history.Verdict(h)),
				strconv.Itoa(h.Calm.Verdicts.Count), trial.Number(history.Processor(h)*float64(e.Nodes)/1000),
				e.loss().String(), command(e.Seed+uint64(i))))
		}
	}
	head := append(entryHead(), "verdict_s", "false_verdicts", "cores", description.LossColumn, rerun.Column)
	return trial.WriteTable(path, head, rows)
}
