package tasks

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"

	"gossiprpc/harness"
	"gossiprpc/harness/backend/local"
	"gossiprpc/harness/backend/own"
	"gossiprpc/harness/choice"
	"gossiprpc/harness/sim"
	"gossiprpc/harness/tasks/image"
	"gossiprpc/harness/tasks/settings"
)

// Engine runs clusters in containers and on other computers.
type Engine interface {
	// Pick returns the backend that BACKEND names. Without a name it is docker.
	Pick(ctx context.Context, out io.Writer, v settings.Values) (harness.Backend, error)
	// Follow makes a backend copy the flight records while a cluster runs. It returns false if the
	// backend cannot do that.
	Follow(b harness.Backend) bool
}

// Containers is the Engine of this program. It is nil if the program was built without containers.
var Containers Engine

// StandIn returns the backend that runs in place of a chosen one. Tests replace it, to see what real backends get.
var StandIn = func(b harness.Backend) harness.Backend { return b }

// BackendOf returns the backend of a plan. If it names none, BackendOf returns containers if they are available, or
// else processes on this machine, and prints which.
func BackendOf(ctx context.Context, out io.Writer, v settings.Values) (harness.Backend, error) {
	b, err := pickForNodes(ctx, v, out)
	if err != nil {
		return nil, err
	}
	if processes, ok := b.(*local.Backend); ok {
		processes.Configs, _ = v.Configs()
	}
	return StandIn(b), nil
}

// pickForNodes returns the backend that runs the chosen nodes.
func pickForNodes(ctx context.Context, v settings.Values, out io.Writer) (harness.Backend, error) {
	switch d := v.Choice; d.Runs {
	case choice.Memberlist:
		if _, err := local.MemberlistModule(ctx); err != nil {
			return nil, settings.WrongUse{Err: err}
		}
		fmt.Fprintln(out, "members of hashicorp/memberlist, without a monitor")
		v.Node, v.Backend = "", cmp.Or(v.Backend, "local")
		on, err := pick(ctx, v, out)
		return local.Memberlist{On: on}, err
	case choice.Folder:
		v.Backend = "docker"
		b, err := pickElsewhere(ctx, v, out)
		if err != nil {
			return nil, settings.Wrongf("%s runs in containers: %w", d.Source, err)
		}
		return b, nil
	case choice.Command:
		fmt.Fprintf(out, v.Spell("nodes of yours (MIX=%s): %s\n"), v.Mix, d.Source)
		if v.NodeImage == "" {
			nodes, err := own.New(d.Source, v.Mix)
			return &local.Backend{Own: nodes}, err
		}
		b, err := pickElsewhere(ctx, v, out)
		if err != nil {
			return nil, v.Errorf("NODE_IMAGE", "%w", err)
		}
		return b, nil
	}
	return pick(ctx, v, out)
}

// pick returns the backend for this project's nodes.
func pick(ctx context.Context, v settings.Values, out io.Writer) (harness.Backend, error) {
	switch {
	case v.Backend == "sim" && v.Given("DELAY"):
		return sim.Backend{Configure: func(c *sim.Config) { c.Peers.Delay, c.Servers.Delay = v.Delays, v.Delays }}, nil
	case v.Backend == "sim":
		return sim.Backend{}, nil
	case v.Backend == "local":
		return &local.Backend{Relays: true}, nil
	}
	b, err := pickElsewhere(ctx, v, out)
	switch {
	case errors.Is(err, image.ErrBuild) || ctx.Err() != nil:
		return nil, cmp.Or(err, ctx.Err())
	case v.Given("BACKEND") && err != nil:
		return nil, v.Errorf("BACKEND", "%w", err)
	case v.Backend != "" && err != nil:
		return nil, settings.Wrongf(v.Spell("the other settings need BACKEND=%s: %w"), v.Backend, err)
	case errors.Is(err, image.ErrForeign):
		fmt.Fprintln(out, err)
		fallthrough
	case err != nil:
		fmt.Fprintln(out, v.Spell("using processes on this machine; BACKEND=docker says why not containers"))
		return &local.Backend{Relays: true}, nil //nolint:nilerr // processes take the place of containers
	case v.Backend == "":
		fmt.Fprintln(out, v.Spell("using containers; BACKEND=local uses processes on this machine"))
	}
	return b, nil
}

// pickElsewhere returns a backend in containers or on other computers.
func pickElsewhere(ctx context.Context, v settings.Values, out io.Writer) (harness.Backend, error) {
	if Containers == nil {
		return nil, errors.New("this program was built without containers")
	}
	return Containers.Pick(ctx, out, v)
}
