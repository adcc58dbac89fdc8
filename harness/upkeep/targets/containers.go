package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"

	"golang.org/x/sync/errgroup"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/backend/docker"
	"gossiprpc/harness/scenario"
	"gossiprpc/harness/tasks"
	"gossiprpc/harness/tasks/image"
	"gossiprpc/harness/tasks/settings"
)

// virtualOnly are scripts that test:all runs only in virtual time, because they take long.
var virtualOnly = []string{"early-deaths", "forgotten", "long-pause", "monitor-restarted", "newcomers"}

// scenariosInContainers runs the scenarios that test:all runs in containers. It runs the three cases for all
// protocols: at normal speed for the protocol in PROTOCOL, and five times as fast for the
// others. For that protocol it also runs the other scripts, except those that take long.
func scenariosInContainers(ctx context.Context, out io.Writer, v settings.Values) error {
	o, err := tasks.Prepare(ctx, out, v)
	if err != nil {
		return err
	}
	containers := o.Backend.(*docker.Backend)
	outcomes, err := inContainers(ctx, out, o, true, containers, containers.Beside())
	return tasks.Conclude(out, outcomes, err)
}

// scriptRun is a script that comes with the project, and how to run it.
type scriptRun struct {
	scenario.Options
	script string
}

// containerJobs returns the three cases of all protocols at five times the normal speed. With all, it returns what
// [scenariosInContainers] runs.
func containerJobs(out io.Writer, o scenario.Options, backend harness.Backend, all bool) ([]scriptRun, error) {
	full := o.Protocol
	var jobs []scriptRun
	for _, name := range protocol.Names() {
		o.Protocol, o.Speed = name, 5
		if all && name == full {
			o.Speed = 1
		}
		for _, script := range tasks.Cases {
			jobs = append(jobs, scriptRun{o, script})
		}
	}
	if !all {
		return jobs, nil
	}
	o.Protocol, o.Speed, o.Backend = full, 5, backend
	others, err := tasks.OtherScripts(out, o)
	for _, script := range others {
		if !slices.Contains(virtualOnly, script) {
			jobs = append(jobs, scriptRun{o, script})
		}
	}
	return jobs, err
}

// inContainers runs as many scripts at a time as there are backends, because scripts spend most of
// their time waiting. It prints the output of each when it has ended.
func inContainers(ctx context.Context, out io.Writer, o scenario.Options, all bool, backends ...harness.Backend,
) ([]scenario.Outcome, error) {
	jobs, err := containerJobs(out, o, backends[0], all)
	if err != nil {
		return nil, err
	}
	fmt.Fprintf(out, "\n%d scripts, %d at a time\n", len(jobs), len(backends))
	next := make(chan int, len(jobs))
	for i := range jobs {
		next <- i
	}
	close(next)
	outcomes := make([]scenario.Outcome, len(jobs))
	var printing sync.Mutex
	var engine sync.RWMutex
	workers, ctx := errgroup.WithContext(ctx)
	for _, backend := range backends {
		workers.Go(func() error {
			for i := range next {
				var text bytes.Buffer
				o := jobs[i].Options
				o.Backend, o.Progress = backend, scenario.NewPrinter(&text)
				turn := engine.RLocker()
				if jobs[i].script == "newcomer" { // it sees no verdict while the engine makes a container, so it runs alone
					turn = &engine
				}
				turn.Lock()
				outcome, err := tasks.Announced(ctx, &text, o, jobs[i].script)
				turn.Unlock()
				printing.Lock()
				_, errOut := text.WriteTo(out)
				printing.Unlock()
				if err := errors.Join(err, errOut); err != nil {
					return err
				}
				outcomes[i] = outcome
			}
			return nil
		})
	}
	err = workers.Wait()
	return slices.DeleteFunc(outcomes, func(o scenario.Outcome) bool { return o.Name == "" }), err // those that have ended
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
	second := containers.Beside()
	return inContainers(ctx, out, o, all, containers, second, second.Beside())
}

// buildImage builds the container image.
func buildImage(ctx context.Context, out io.Writer, v settings.Values) error {
	return image.Build(ctx, image.Recipe{Dir: ".", Tag: v.Image, BuildBase: v.BuildBase, RunBase: v.RunBase, Out: out})
}

// clean removes all containers and networks that the harness has left behind.
func clean(ctx context.Context, out io.Writer) error { return docker.Clean(ctx, "", "", out) }
