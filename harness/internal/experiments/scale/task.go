package scale

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"runtime"
	"time"

	"gossiprpc/harness/internal/backend/image"
	"gossiprpc/harness/internal/backend/kubernetes"
	"gossiprpc/harness/internal/backend/local"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/support/procusage"
	"gossiprpc/harness/internal/support/terminal"
)

// Limits of a run, and what it needs while the nodes join. The needs are estimates from runs of 128
// to 1,000 nodes.
const (
	leastNodes = 8
	mostNodes  = 4000 // the monitor takes 4096 at most
	perCrowd   = 250  // nodes in a process
	perPod     = 50   // nodes in a pod on Kubernetes
	perNode    = 36   // descriptors: a listener, and connections of 45 s to and from peers
	spare      = 256  // other descriptors of a process
	nodeMemory = 2 << 20
	pairMemory = 4500 // bytes for each pair of nodes, at both and at the monitor
)

// ErrFailed is wrapped by the error if a step has failed, or if the result is in doubt.
var ErrFailed = errors.New("not passed")

// unclearResultError is the error of a run without a clear result.
type unclearResultError struct{}

func (unclearResultError) Error() string { return "unknown" }
func (unclearResultError) Unwrap() error { return ErrFailed }

// ExitStatus returns the exit code. The program ends with it.
func (unclearResultError) ExitStatus() int { return 2 }

// connections returns how many connections the monitor and the provider accept. All nodes have the
// same address here, and one address may have three quarters of the connections.
func connections(nodes int) int { return 2*nodes + spare }

// Grow runs clusters of a protocol, one for each number of nodes (such as "8,32,128"), and prints
// the results. If there are several clusters, it also draws what they have used.
func Grow(ctx context.Context, out io.Writer, in settings.Input, name, nodes string) error {
	screen := terminal.On(out)
	var wanted []settings.Values
	for _, n := range sizes(nodes) { // check all sizes before the first run
		v, err := in.With("PROTOCOL", name).With("NODES", n).Plan("scale")
		if err != nil {
			return err
		}
		if _, err := crowds(v); err != nil {
			return err
		}
		v.Choice.Timing = v.Choice.Timing.Scaled(v.Speed)
		if err := v.Choice.Timing.Validate(); err != nil {
			return settings.Wrongf("SPEED=%g: %w", v.Speed, err)
		}
		wanted = append(wanted, v)
	}
	if err := noteUnused(out, wanted[0]); err != nil {
		return err
	}
	var all []Options
	for _, v := range wanted {
		o, err := prepare(ctx, v)
		if err != nil {
			return err
		}
		if all = append(all, o); o.Kubernetes != nil {
			image.WarnUnmatched(ctx, image.Recipe{Dir: ".", Tag: v.Image, Out: out})
		}
	}
	grown, err := each(ctx, screen, all)
	if len(grown) > 1 {
		err = errors.Join(err, curve(screen, wanted[0].Runs, all[0].Protocol.Name, all[0].Calm, grown))
	}
	return err
}

// noteUnused prints the notes about settings that have no effect on [Grow].
func noteUnused(out io.Writer, v settings.Values) error {
	unused, here := settings.Reasons{}, v.Backend != "kubernetes"
	unused.Add(here, "IMAGE CONTEXT PER_POD", "only BACKEND=kubernetes uses it")
	unused.Add(here && v.Backend != "local", "BACKEND", "scale runs only as local processes or on Kubernetes")
	return v.Note(out, unused)
}

// run runs one cluster, and prints its settings and results.
func (o Options) run(ctx context.Context, screen *terminal.Screen) (Report, error) {
	o.Opened = func(folder string) {
		fmt.Fprint(screen, screen.Fill(fmt.Sprintf("%d nodes of %s in %d processes, heartbeat %v, gossip %v, T_fail %v; logs in %s\n",
			o.Nodes, o.Protocol.Title, o.Crowds, o.Timing.Heartbeat, o.Timing.Gossip, o.Timing.Fail, folder), 2))
	}
	o.Tell = screen.NowAndThen
	report, err := Run(ctx, o)
	screen.Clear()
	report.print(screen)
	if err == nil {
		err = report.err()
	}
	return report, err
}

// err returns ErrFailed unless every step has passed, without doubts.
func (r Report) err() error {
	if r.Doubts != "" {
		return unclearResultError{}
	}
	if r.Passed() {
		return nil
	}
	return ErrFailed
}

// crowds returns how many processes the nodes need, or an error if they cannot run on this machine.
func crowds(v settings.Values) (int, error) {
	if v.Nodes < leastNodes || v.Nodes > mostNodes {
		return 0, settings.Wrongf("NODES=%d: want %d to %d", v.Nodes, leastNodes, mostNodes)
	}
	if v.Backend == "kubernetes" {
		each := cmp.Or(v.PerPod, perPod)
		return (v.Nodes + each - 1) / each, nil
	}
	if runtime.GOOS != "linux" {
		return 0, settings.Wrongf("scale needs /proc, which %s does not have", runtime.GOOS)
	}
	descriptors, err := procusage.Descriptors()
	if err != nil {
		return 0, err
	}
	memory, err := procusage.Available()
	if err != nil {
		return 0, err
	}
	return fits(v.Nodes, descriptors, memory)
}

// prepare builds the programs, and returns the options of the run.
func prepare(ctx context.Context, v settings.Values) (o Options, err error) {
	processes, err := crowds(v)
	if err != nil {
		return o, err
	}
	o = Options{
		Protocol: v.Choice.Protocol, Timing: v.Choice.Timing, Aligned: true, Freshness: v.Freshness,
		Nodes: v.Nodes, Seed: v.Seed, Runs: v.Runs, Crowds: processes, Calm: v.Calm,
	}
	if o.Programs, err = local.Build(ctx); err != nil {
		return o, err
	}
	o.Crowd = filepath.Join(o.Programs, "gossip-crowd")
	if v.Backend == "kubernetes" {
		o.Kubernetes = &kubernetes.Backend{Image: v.Image, Context: v.Context}
		if err := o.Kubernetes.Available(ctx); err != nil {
			return o, settings.Wrongf("BACKEND=kubernetes: %w", err)
		}
		return o, nil
	}
	return o, buildCrowd(ctx, o.Crowd)
}

// fits returns how many processes the nodes need. It returns an error if there are too few
// descriptors or too little memory.
func fits(nodes, descriptors int, memory int64) (crowds int, err error) {
	if need := connections(nodes) + spare; need > descriptors {
		return 0, settings.Wrongf("NODES=%d: the monitor needs %d descriptors, a process may have %d (ulimit -n)",
			nodes, need, descriptors)
	}
	each := min(perCrowd, (descriptors-spare)/perNode)
	if need := int64(nodes)*nodeMemory + int64(nodes)*int64(nodes)*pairMemory; need > memory {
		return 0, settings.Wrongf("NODES=%d: the nodes need about %d MB of memory, %d MB are available", nodes, need>>20, memory>>20)
	}
	return (nodes + each - 1) / each, nil
}

func (r Report) print(screen *terminal.Screen) {
	steps := terminal.Table{
		Columns: []terminal.Column{
			{Title: "step", Wrap: 16}, {Title: "took", Right: true}, {Title: "bound", Right: true}, {Title: "result", Wrap: 16},
		},
		Colour: func(column int, cell string) terminal.Colour {
			switch {
			case column != 3:
				return terminal.Plain
			case cell == "pass":
				return terminal.Good
			case r.Doubts != "":
				return terminal.Unsure
			default:
				return terminal.Bad
			}
		},
	}
	for _, s := range r.Steps {
		bound, result := "", "pass"
		if s.Bound > 0 {
			bound = s.Bound.Round(100 * time.Millisecond).String()
		}
		if s.Wrong != "" && r.Doubts != "" {
			result = "unknown: " + s.Wrong
		} else if s.Wrong != "" {
			result = "fail: " + s.Wrong
		}
		steps.Row(s.Name, s.Took.Round(100*time.Millisecond), bound, result)
	}
	screen.Table(steps)
	if r.Doubts != "" {
		fmt.Fprint(screen, screen.Fill("In doubt: "+r.Doubts+"\n", 0))
	}
	if len(r.Costs) == 0 {
		return
	}
	costs := terminal.Table{Columns: []terminal.Column{
		{Title: "before the first kill"},
		{Title: "cores", Right: true},
		{Title: "memory", Right: true},
		{Title: "core per node", Right: true},
		{Title: "memory per node", Right: true},
	}}
	for _, c := range r.Costs {
		row := []any{c.Name, fmt.Sprintf("%.2f", c.Cores), fmt.Sprintf("%d MB", c.Memory>>20)}
		if c.Of > 0 {
			row = append(row, fmt.Sprintf("%.3f %%", 100*c.Cores/float64(c.Of)),
				fmt.Sprintf("%.2f MB", float64(c.Memory)/float64(c.Of)/(1<<20)))
		}
		costs.Row(row...)
	}
	fmt.Fprintln(screen)
	screen.Table(costs)
	rest := "the cluster was at rest"
	if !r.Settled {
		rest = "nodes were still exchanging first digests, which takes one period of the ring"
	}
	fmt.Fprint(screen, screen.Fill(fmt.Sprintf("Measured once, for %v; %s. A node sends %.1f KiB of call bodies a second.\n",
		r.Calm, rest, r.Sent/1024), 0))
}
