package interop

import (
	"context"
	"fmt"
	"io"
	"slices"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/scenario"
	"gossiprpc/harness/tasks/settings"
)

// Peers is an image that contains the original's programs. With "local", the Python programs of this repository run
// on loopback.
type Peers string

// Run implements `mage interop:mixed PEERS`.
// It returns an error if a required run has not passed. If ctx ends early, it prints the results so far.
func (peers Peers) Run(ctx context.Context, out io.Writer, v settings.Values) error {
	o := DefaultOptions()
	if v.Nodes != o.Nodes {
		return settings.Wrongf("NODES=%d: interop:mixed needs %d nodes, because its scenario names the victims",
			v.Nodes, o.Nodes)
	}
	o.Watch, o.Progress, o.Explain = true, scenario.NewPrinter(out), !v.Details
	o.Speed, o.Freshness, o.Runs, o.Power = v.Speed, v.Freshness, v.Runs, v.Power()
	if peers != "local" {
		if v.Speed != 1 {
			return settings.Wrongf("SPEED=%g: the original's intervals cannot be set, want 1", v.Speed)
		}
		o.Start = func(m Mix) harness.Backend { return Docker{Mix: m, Image: string(peers), Prefix: v.Prefix} }
	}
	reports, err := runAll(ctx, out, o)
	if len(reports) > 0 {
		fmt.Fprintln(out)
		printTable(out, reports)
	}
	bad := slices.DeleteFunc(reports, func(r Report) bool { return !r.Required || r.Verdict == harness.Pass })
	if err == nil && len(bad) > 0 {
		return fmt.Errorf("%d required runs did not pass", len(bad))
	}
	return err
}

// runAll runs every mix with every protocol.
func runAll(ctx context.Context, out io.Writer, o Options) (reports []Report, err error) {
	for _, mix := range Mixes() {
		for _, spec := range protocol.All() {
			if ctx.Err() != nil {
				return reports, ctx.Err()
			}
			fmt.Fprintf(out, "\n%s: %s\n%s, %d nodes, SPEED=%g\n", mix.Name, mix.Title, spec.Name, o.Nodes, o.Speed)
			r, err := Run(ctx, o, mix, spec)
			if err != nil {
				return reports, fmt.Errorf("mix %s, %s: %w", mix.Name, spec.Name, err)
			}
			fmt.Fprintf(out, "%s; logs in %s\n", r.Verdict, r.Folder)
			for _, reason := range r.Reasons {
				fmt.Fprintln(out, " ", reason)
			}
			reports = append(reports, r)
		}
	}
	return reports, nil
}
