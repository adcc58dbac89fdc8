package interop

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"runtime"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/image"
	"gossiprpc/harness/internal/backend/python"
	"gossiprpc/harness/internal/commands"
	"gossiprpc/harness/internal/commands/batch"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/scenario"
)

// Peers is an image that contains the original's programs. With "local", the Python programs of this repository run
// on loopback.
type Peers string

// Run implements `mage interop:mixed PEERS`.
// It returns an error if a run has not passed. If ctx ends early, it prints the results so far.
func (peers Peers) Run(ctx context.Context, out io.Writer, v settings.Values) error {
	o := DefaultOptions()
	if v.Nodes != o.Nodes {
		return settings.Wrongf("NODES=%d: interop:mixed needs %d nodes, because its scenario names the victims",
			v.Nodes, o.Nodes)
	}
	o.Watch, o.Explain, o.seed = true, !v.Details, v.Seed
	o.Speed, o.Freshness, o.Runs, o.Power = v.Speed, v.Freshness, v.Runs, v.Power()
	backend := "local"
	if peers != "local" {
		backend = "docker"
		if v.Speed != 1 {
			return settings.Wrongf("SPEED=%g: the original's intervals are fixed, so an image needs SPEED=1", v.Speed)
		}
		if err := peers.check(ctx, out, v); err != nil {
			return settings.Wrongf("interop:mixed %s: %w", peers, err)
		}
		o.Start = func(m Mix) harness.Backend { return Docker{m, string(peers), v.Prefix, v.Image} }
	}
	unused := settings.Reasons{}
	unused.Add(!v.Choice.Gossips(), "PROTOCOL", "Python nodes run only random, rr, brr and scrr")
	unused.Add(true, "DETECTOR AGREE", "Python nodes have neither phi nor agree; the runs use the plain protocol")
	unused.Add(backend == "local", "IMAGE PREFIX", "the stand-ins run without containers")
	if err := v.Note(out, unused); err != nil {
		return err
	}
	reports, err := batch.Batch[Report]{
		Jobs: jobs(o, protocols(v)), Together: cmp.Or(v.Together, fit(backend, o)), Details: v.Details,
		Verdict: func(r Report) string { return commands.PaintVerdict(terminal.On(out), r.Verdict) },
	}.Run(ctx, out)
	return peers.conclude(out, v, reports, err)
}

// fit returns how many mixed clusters run at a time by default. Python processes need more processor time than ours,
// above all the original's provider, so a cluster counts as a few nodes larger.
func fit(backend string, o Options) int {
	extra := 1
	if backend == "docker" {
		extra = 4
	}
	return batch.Fit(runtime.GOMAXPROCS(0), backend, o.Nodes+extra, python.OriginalTiming().Scaled(o.Speed))
}

// protocols returns the protocol that the user has chosen, or else all of the original's.
func protocols(v settings.Values) []protocol.Spec {
	if v.Given("PROTOCOL") && v.Choice.Gossips() {
		return []protocol.Spec{v.Choice.Protocol}
	}
	return protocol.All()
}

// check returns an error unless the original's image and ours can run. It rebuilds ours if the code has changed.
func (peers Peers) check(ctx context.Context, out io.Writer, v settings.Values) error {
	if err := (Docker{Image: string(peers), Prefix: v.Prefix, Ours: v.Image}).backend().CheckImages(ctx); err != nil {
		return err
	}
	return image.Current(ctx, image.Recipe{Dir: ".", Tag: v.Image, Out: out})
}

// jobs returns a job for each mixture with each protocol.
func jobs(o Options, specs []protocol.Spec) (all []batch.Job[Report]) {
	for _, mix := range Mixes() {
		for _, spec := range specs {
			all = append(all, job(o, mix, spec))
		}
	}
	return all
}

func job(o Options, mix Mix, spec protocol.Spec) batch.Job[Report] {
	run := func(ctx context.Context, out io.Writer, p scenario.Progress) (Report, error) {
		fmt.Fprintf(out, "\n%s: %s\n%s, %d nodes, SPEED=%g\n", mix.Name, mix.Title, spec.Name, o.Nodes, o.Speed)
		o.Progress = p
		r, err := Run(ctx, o, mix, spec)
		if err == nil && r.Verdict == harness.Unknown {
			err = ctx.Err() // an interrupted run has no result
		}
		if err != nil {
			return r, fmt.Errorf("mixture %s, %s: %w", mix.Name, spec.Name, err)
		}
		fmt.Fprintf(out, "%s; logs in %s\n", commands.PaintVerdict(terminal.On(out), r.Verdict), r.Folder)
		for _, reason := range r.Reasons {
			fmt.Fprintln(out, " ", reason)
		}
		return r, nil
	}
	return batch.Job[Report]{Name: mix.Name + " " + spec.Name, Do: run}
}
