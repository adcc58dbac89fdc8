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
func BackendOf(ctx context.Context, out io.Writer, v settings.Values) (b harness.Backend, err error) {
	switch d := v.Choice; d.Runs {
	case choice.Memberlist:
		if _, err := local.MemberlistModule(ctx); err != nil {
			return nil, settings.WrongUse{Err: err}
		}
		fmt.Fprintln(out, "members of hashicorp/memberlist, without a monitor")
		v.Node, v.Backend = "", cmp.Or(v.Backend, "local")
	case choice.Folder:
		v.Backend = "docker"
	case choice.Command:
		fmt.Fprintf(out, v.Spell("nodes of yours (MIX=%s): %s\n"), v.Mix, d.Source)
	}
	if b, err = pick(ctx, v, out); err != nil {
		return nil, err
	}
	if v.Choice.Runs == choice.Memberlist {
		b = local.Memberlist{On: b}
	}
	return StandIn(b), nil
}

func pick(ctx context.Context, v settings.Values, out io.Writer) (b harness.Backend, err error) {
	configs, _ := v.Configs()
	d, processes := v.Choice, &local.Backend{Relays: true, Configs: configs}
	switch {
	case d.Runs == choice.Command && v.NodeImage == "":
		nodes, err := own.New(d.Source, v.Mix)
		return &local.Backend{Own: nodes, Configs: configs}, err
	case v.Backend == "sim" && v.Given("DELAY"):
		return sim.Backend{Configure: func(c *sim.Config) { c.Peers.Delay, c.Servers.Delay = v.Delays, v.Delays }}, nil
	case v.Backend == "sim":
		return sim.Backend{}, nil
	case v.Backend == "local":
		return processes, nil
	case Containers == nil:
		err = errors.New("this program was built without containers")
	default:
		b, err = Containers.Pick(ctx, out, v)
	}
	switch {
	case errors.Is(err, image.ErrBuild) || ctx.Err() != nil:
		return nil, cmp.Or(err, ctx.Err())
	case d.Runs == choice.Folder && err != nil:
		return nil, settings.Wrongf("%s runs in containers: %w", d.Source, err)
	case d.Runs == choice.Command && err != nil:
		return nil, v.Errorf("NODE_IMAGE", "%w", err)
	case v.Given("BACKEND") && err != nil:
		return nil, v.Errorf("BACKEND", "%w", err)
	case v.Backend != "" && err != nil:
		return nil, settings.Wrongf(v.Spell("the other settings need BACKEND=%s: %w"), v.Backend, err)
	case errors.Is(err, image.ErrForeign):
		fmt.Fprintln(out, err)
		fallthrough
	case err != nil:
		fmt.Fprintln(out, v.Spell("using processes on this machine; BACKEND=docker says why not containers"))
		return processes, nil //nolint:nilerr // processes take the place of containers
	case v.Backend == "":
		fmt.Fprintln(out, v.Spell("using containers; BACKEND=local uses processes on this machine"))
	}
	return b, nil
}
