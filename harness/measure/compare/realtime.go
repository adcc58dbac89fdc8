package compare

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/backend/local"
	"gossiprpc/harness/history"
	"gossiprpc/harness/measure"
	"gossiprpc/harness/tasks"
	"gossiprpc/harness/tasks/settings"
	"gossiprpc/harness/tasks/terminal"
)

// Real time passes slowly, so runs in real time are fewer and shorter by default. On this machine several go on at
// the same time, with up to mostProcesses nodes together, so that they do not wait for each other's processor time.
const (
	realRuns      = 3
	realCalm      = 20 * time.Second
	mostReal      = 64 // nodes in a cluster
	mostProcesses = 100
)

// realBackend returns the backend for runs in real time, or nil if the user wants none.
func (c contest) realBackend(ctx context.Context, out io.Writer) (harness.Backend, error) {
	members := slices.ContainsFunc(c.contestants, func(c Contestant) bool { return c.Name == Memberlist })
	v := c.Values
	if v.Node = ""; v.Backend == "" || v.Backend == "sim" {
		if !members {
			return nil, nil
		}
		v.Backend = "local"
	}
	if v.Nodes > mostReal {
		return nil, settings.Wrongf("%d nodes: clusters in real time are measured with %d at most", v.Nodes, mostReal)
	}
	if members {
		if _, err := local.MemberlistModule(ctx); err != nil {
			return nil, settings.WrongUse{Err: err}
		}
	}
	return tasks.PickBackend(v, out)
}

// inRealTime measures the contestants as processes. It prints a table of its own, because these figures depend on
// the machine.
func (c contest) inRealTime(ctx context.Context, screen *terminal.Screen, b harness.Backend) (err error) {
	folder, err := os.MkdirTemp("", "gossiprpc-compare-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(folder)) }()
	if !c.Given("REPEAT") {
		c.Repeat = realRuns
	}
	if !c.Given("CALM") {
		c.Calm = realCalm
	}
	results := c.realEntries(screen, b, folder)
	if len(results) == 0 {
		return nil
	}
	jobs, together := jobsOf(results), 1
	for i := range jobs {
		jobs[i].Weight = 1
	}
	if b.Name() == "local" {
		together = mostProcesses / c.Nodes
	}
	if err := measure.WorkLimited(ctx, screen, "in real time", jobs, together); err != nil {
		return err
	}
	fmt.Fprintf(screen, "\n%d nodes in real time, BACKEND=%s\n", c.Nodes, b.Name())
	screen.Table(realTable(results))
	fmt.Fprint(screen, "\n", screen.Fill(fmt.Sprintf("%d runs each, with %v before the death. Each node is a process, "+
		"and slow ones are stopped for %v again and again. memberlist has its LAN defaults. Lost: packets of "+
		"memberlist, and calls of the protocols between nodes. The judges are asked four times in a heartbeat "+
		"interval. The processor time is that of all processes, with monitor and provider, for each node; only "+
		"BACKEND=local has it. DELAY is only simulated.\n", c.Repeat, c.Calm, measure.Stop), 0))
	return c.writeReal(results)
}

// realEntries returns the series that a backend can play. They keep their logs in folder.
func (c contest) realEntries(out io.Writer, b harness.Backend, folder string) (all []entry) {
	for _, contestant := range c.contestants {
		on := b
		if contestant.Name == Memberlist {
			on = local.Memberlist{On: b}
		} else if contestant.Protocol.Pings {
			continue // these groups exist in simulation only
		}
		for _, f := range c.faults() {
			if f.loss > 0 && !harness.Can(on, "loss") {
				fmt.Fprintf(out, "%s: BACKEND=%s cannot lose messages, so that is left out\n", contestant.Name, b.Name())
				continue
			}
			for _, e := range c.entries(contestant, f) {
				e.Play = func(ctx context.Context, t measure.Trial) (h history.History, err error) {
					if t.Dir, err = os.MkdirTemp(folder, "run-"); err != nil {
						return h, err
					}
					return t.Run(ctx, on)
				}
				all = append(all, e)
			}
		}
	}
	return all
}

func realTable(results []entry) terminal.Table {
	t := terminal.Table{Columns: []terminal.Column{
		{Title: ""},
		{Title: "verdict by", Wrap: 7},
		{Title: "faults"},
		{Title: "verdict, s", Right: true},
		{Title: "false verdicts an hour", Wrap: 9, Right: true},
		{Title: "processor, ms/s for a node", Wrap: 10, Right: true},
	}}
	for _, e := range results {
		t.Row(e.name, e.judge(), e.faults(), e.Mean(history.Verdict), e.Mean(history.FalseVerdicts),
			e.Mean(history.Processor))
	}
	return t
}

// writeReal writes all runs.
func (c contest) writeReal(results []entry) error {
	var rows [][]string
	for _, e := range results {
		for _, h := range e.Histories {
			rows = append(rows, append(e.cells(), measure.Number(history.Verdict(h)),
				strconv.Itoa(h.Calm.Verdicts.Count), measure.Number(history.Processor(h)*float64(e.Nodes)/1000)))
		}
	}
	head := append(entryHead(), "verdict_s", "false_verdicts", "cores")
	return measure.WriteTable(filepath.Join(c.Figures, fmt.Sprintf("compare-%d-real.csv", c.Nodes)), head, rows)
}
