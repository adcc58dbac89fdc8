package compare

import (
	"context"
	"fmt"
	"io"
	"os"
	"slices"

	"gossiprpc/harness/measure"
	"gossiprpc/harness/tasks/settings"
	"gossiprpc/harness/tasks/terminal"
)

// mostNodes is the largest cluster that can be simulated in reasonable time.
const mostNodes = 512

// contest is what the user has asked for.
type contest struct {
	contestants []Contestant
	settings.Values
}

// Task compares the contestants. It prints tables, and writes CSV files and a plot.
func Task(ctx context.Context, out io.Writer, environ []string, names []string) (err error) {
	var c contest
	if c.contestants, err = Choose(names); err != nil {
		return err
	}
	if c.Values, err = settings.Read("compare", environ); err != nil {
		return err
	}
	if c.Nodes > mostNodes {
		return settings.Wrongf("%d nodes: compare takes %d at most, because larger clusters take too long to simulate",
			c.Nodes, mostNodes)
	}
	backend, err := c.realBackend(ctx, out) // before the simulations, which take minutes
	if err != nil {
		return err
	}
	if err := os.MkdirAll(c.Figures, 0o755); err != nil {
		return err
	}
	screen := terminal.On(out)
	if err := c.inVirtualTime(ctx, screen); err != nil || backend == nil {
		return err
	}
	return c.inRealTime(ctx, screen, backend)
}

// fault is what a cluster has to bear: shares of all messages that are lost, and of the nodes that are slow.
type fault struct{ loss, slow float64 }

func (c contest) faults() []fault {
	all := []fault{{}}
	if c.Loss > 0 {
		all = append(all, fault{loss: c.Loss})
	}
	if c.Slow > 0 {
		all = append(all, fault{slow: c.Slow})
	}
	return all
}

// entries returns a contestant's series under a fault. A protocol is played once for the monitor, and with AGREE
// once more for the nodes. They send more then, which would help the monitor too.
func (c contest) entries(of Contestant, f fault) []entry {
	t := measure.Trial{Loss: f.loss, ServersLoss: f.loss, Slow: f.slow, Delay: c.Delay, Calm: c.Calm}
	t.Parameters, t.Nodes, t.Seed, t.Alone = of.Parameters, c.Nodes, c.Seed, of.Protocol.Pings
	if !t.Alone { // SWIM has its own timing
		t.Timing = c.Timing
	}
	all := []entry{{of.Name, &measure.Series{Trial: t, Runs: c.Repeat, Play: of.simulate}}}
	if t.Agree = c.Agree && !t.Alone; t.Agree {
		all = append(all, entry{of.Name, &measure.Series{Trial: t, Runs: c.Repeat}})
	}
	return all
}

func (c contest) inVirtualTime(ctx context.Context, screen *terminal.Screen) error {
	simulated := slices.DeleteFunc(slices.Clone(c.contestants), func(c Contestant) bool { return c.Name == Memberlist })
	if len(simulated) == 0 {
		return nil
	}
	var byFault [][]entry
	for _, f := range c.faults() {
		var entries []entry
		for _, contestant := range simulated {
			entries = append(entries, c.entries(contestant, f)...)
		}
		byFault = append(byFault, entries)
	}
	if err := measure.Work(ctx, screen, "compare", jobsOf(slices.Concat(byFault...))); err != nil {
		return err
	}
	for _, entries := range byFault {
		fmt.Fprintf(screen, "\n%d nodes, %s\n", c.Nodes, entries[0].faults())
		screen.Table(means(entries))
		if len(simulated) > 1 {
			fmt.Fprintf(screen, "\ndifference to %s, over the same seeds\n", entries[0].name)
			screen.Table(differences(entries))
		}
	}
	fmt.Fprint(screen, "\n", screen.Fill(c.explained(), 0))
	return c.write(screen, byFault)
}
