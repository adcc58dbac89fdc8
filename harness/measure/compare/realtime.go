package compare

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/history"
	"gossiprpc/harness/measure"
	"gossiprpc/harness/scenario"
	"gossiprpc/harness/tasks"
	"gossiprpc/harness/tasks/settings"
	"gossiprpc/harness/tasks/terminal"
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
func (c contest) realBackends(ctx context.Context, out io.Writer) ([]harness.Backend, error) {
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
		b, err := tasks.BackendOf(ctx, out, v)
		if err != nil {
			return nil, err
		}
		all = append(all, b)
	}
	return all, nil
}

// inRealTime measures the contestants as processes. It prints a table of its own, because these figures depend on
// the machine.
func (c contest) inRealTime(ctx context.Context, screen *terminal.Screen, backends []harness.Backend) (err error) {
	folder, err := scenario.MakeFolder(c.Runs, c.name(), time.Now())
	if err != nil {
		return err
	}
	defer fmt.Fprintf(screen, "logs in %s\n", folder)
	if !c.Given("REPEAT") {
		c.Repeat = realRuns
	}
	if !c.Given("CALM") {
		c.Calm = realCalm
	}
	results, b := c.realEntries(screen, backends, folder), backends[0]
	if len(results) == 0 {
		return nil
	}
	jobs := jobsOf(results)
	for i := range jobs {
		jobs[i].Weight = float64(1000 - i%c.Repeat) // seed by seed, so that all contestants meet the same load
	}
	together := cmp.Or(c.Together, max(1, mostAtOnce[b.Name()]/c.Nodes))
	if err = measure.WorkLimited(ctx, screen, "in real time", jobs, together); !anyRun(results) {
		return err
	}
	how := fmt.Sprintf("in real time, BACKEND=%s, means of %d runs", b.Name(), c.Repeat)
	if c.Repeat == 1 {
		how = fmt.Sprintf("in real time, BACKEND=%s, one run", b.Name())
	}
	c.print(screen, how, results)
	for i, on := range backends {
		if foreign, ok := on.(harness.Foreign); ok {
			system, _ := foreign.System()
			fmt.Fprintf(screen, "%s: %s\n", c.contestants[i].Name, system)
		}
	}
	if failed := c.setAside(); failed != nil {
		return errors.Join(err, failed)
	}
	base := filepath.Join(c.Figures, c.name()+"-real")
	return errors.Join(err, writeConditions(screen, base, results), writeReal(base+".csv", plain(results)),
		c.drawPatience(screen, c.name()+"-real", how, results))
}

// realEntries returns the series that the backends can play. Each run keeps its logs in a folder below folder.
func (c contest) realEntries(out io.Writer, backends []harness.Backend, folder string) (all []entry) {
	for i, of := range c.contestants {
		on := backends[i]
		possible := slices.DeleteFunc(slices.Clone(c.conditions), func(u condition) bool {
			lacks := slices.ContainsFunc(u.needs(), func(word string) bool { return !harness.Can(on, word) })
			if lacks {
				fmt.Fprintf(out, "%s: BACKEND=%s cannot play %s, so that is left out\n", of.Name, on.Name(), u.name)
			}
			return lacks
		})
		for _, e := range c.entries(of, possible) {
			if of.OwnTiming {
				e.Warm = realWarm
			}
			e.Play = func(ctx context.Context, t measure.Trial) (h history.History, err error) {
				name := fmt.Sprintf("%s-%s-%s-%d", filepath.Base(of.Name), e.judge(), e.under.name, t.Seed)
				if t.Dir, err = scenario.MakeFolder(folder, name, time.Now()); err != nil {
					return h, err
				}
				return t.Run(ctx, on)
			}
			all = append(all, e)
		}
	}
	return all
}

// writeReal writes all runs.
func writeReal(path string, results []entry) error {
	var rows [][]string
	for _, e := range results {
		for _, h := range e.Histories {
			rows = append(rows, append(e.cells(), measure.Number(history.Verdict(h)),
				strconv.Itoa(h.Calm.Verdicts.Count), measure.Number(history.Processor(h)*float64(e.Nodes)/1000)))
		}
	}
	head := append(entryHead(), "verdict_s", "false_verdicts", "cores")
	return measure.WriteTable(path, head, rows)
}
