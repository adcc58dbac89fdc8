package interop

import (
	"context"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/backend/docker"
	"gossiprpc/harness/scenario"
	"gossiprpc/harness/tasks/image"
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
		if err := peers.check(ctx, out, v); err != nil {
			return settings.Wrongf("interop:mixed %s: %w", peers, err)
		}
		o.Start = func(m Mix) harness.Backend { return Docker{m, string(peers), v.Prefix, v.Image} }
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

// imageName matches what may be the name of an image. The engine checks the rest.
var imageName = regexp.MustCompile(`^[a-z0-9][\w./:@-]*$`)

// check returns an error unless the original's image and ours can run.
func (peers Peers) check(ctx context.Context, out io.Writer, v settings.Values) error {
	const want = "want local, or the image that the original's README builds, with a tag such as gossip-original"
	if !imageName.MatchString(string(peers)) {
		return errors.New("this is not the name of an image, " + want)
	}
	if err := (&docker.Backend{Image: v.Image, Prefix: v.Prefix}).Available(ctx); err != nil {
		return err
	}
	if (&docker.Backend{Image: string(peers)}).Available(ctx) != nil {
		return errors.New("the engine has no such image, " + want)
	}
	if _, err := image.Ask(ctx, string(peers), "ls Monitoring_Node.py"); err != nil {
		return fmt.Errorf("it lacks the original's programs, %s: %w", want, err)
	}
	return image.Current(ctx, image.Recipe{Dir: ".", Tag: v.Image, Out: out})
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
