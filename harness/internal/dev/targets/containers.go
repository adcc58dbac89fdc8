package main

import (
	"context"
	"fmt"
	"io"
	"slices"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/internal/backend/docker"
	"gossiprpc/harness/internal/backend/image"
	"gossiprpc/harness/internal/commands"
	"gossiprpc/harness/internal/commands/batch"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/scenario"
)

// virtualOnly are scripts that test:all runs only in virtual time, because they take long.
var virtualOnly = []string{"early-deaths", "forgotten", "long-pause", "monitor-restarted", "newcomers"}

// scriptJob returns the job that runs a script that comes with the project.
func scriptJob(o scenario.Options, script string) batch.Job[scenario.Outcome] {
	return batch.Job[scenario.Outcome]{
		Name: o.Protocol + " " + script,
		Do: func(ctx context.Context, out io.Writer, p scenario.Progress) (scenario.Outcome, error) {
			o.Progress = p
			return commands.Announced(ctx, out, o, script)
		},
	}
}

// containerJobs returns the three cases of all protocols at five times the normal speed. With all, those of
// o.Protocol run at normal speed, and that protocol also runs the other scripts, except those that take long.
func containerJobs(out io.Writer, o scenario.Options, all bool) ([]batch.Job[scenario.Outcome], error) {
	full := o.Protocol
	var jobs []batch.Job[scenario.Outcome]
	for _, name := range protocol.Names() {
		o.Protocol, o.Speed = name, 5
		if all && name == full {
			o.Speed = 1
		}
		for _, script := range commands.Cases {
			jobs = append(jobs, scriptJob(o, script))
		}
	}
	if !all {
		return jobs, nil
	}
	o.Protocol, o.Speed = full, 5
	others, err := commands.OtherScripts(out, o)
	for _, script := range others {
		if !slices.Contains(virtualOnly, script) {
			jobs = append(jobs, scriptJob(o, script))
		}
	}
	return jobs, err
}

// inContainers runs the scripts of [containerJobs], several at a time.
func inContainers(ctx context.Context, out io.Writer, o scenario.Options, all bool, together int,
) ([]scenario.Outcome, error) {
	jobs, err := containerJobs(out, o, all)
	if err != nil {
		return nil, err
	}
	verdict := func(o scenario.Outcome) string { return commands.PaintVerdict(terminal.On(out), o.Verdict) }
	return batch.Batch[scenario.Outcome]{Jobs: jobs, Together: together, Verdict: verdict}.Run(ctx, out)
}

// ciContainers runs [inContainers] as a part of test:ci or test:all. Without an engine or an image it is
// skipped, except in CI, where it fails.
func ciContainers(ctx context.Context, out io.Writer, v settings.Values, o scenario.Options, all bool,
) ([]scenario.Outcome, error) {
	containers := &docker.Backend{Image: v.Image, Prefix: v.Prefix}
	if err := containers.Available(ctx); err != nil {
		if inCI() {
			return nil, fmt.Errorf("scenarios in containers: %w", err)
		}
		fmt.Fprintf(out, "\nno scenarios in containers: %v\n", err)
		return nil, nil
	}
	if err := image.Current(ctx, image.Recipe{Dir: ".", Tag: v.Image, Out: out}); err != nil {
		return nil, fmt.Errorf("scenarios in containers: %w", err)
	}
	o.Backend = containers
	return inContainers(ctx, out, o, all, 3)
}

// buildImage builds the container image.
func buildImage(ctx context.Context, out io.Writer, v settings.Values) error {
	return image.Build(ctx, image.Recipe{Dir: ".", Tag: v.Image, BuildBase: v.BuildBase, RunBase: v.RunBase, Out: out})
}

// clean removes all containers and networks that the harness has left behind.
func clean(ctx context.Context, out io.Writer) error { return docker.Clean(ctx, "", "", out) }
