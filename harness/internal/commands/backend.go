package commands

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"strings"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/image"
	"gossiprpc/harness/internal/backend/local"
	"gossiprpc/harness/internal/backend/python"
	"gossiprpc/harness/internal/backend/usernode"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/detectors"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/internal/support/tools"
	"gossiprpc/harness/sim"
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

// StandIn wraps the chosen backend. Tests replace it, to record the clusters that a real backend would start.
var StandIn = func(b harness.Backend) harness.Backend { return b }

// BackendOf returns the chosen backend. If there is none, it returns containers if they are available, or
// else processes on this machine, and prints which.
func BackendOf(ctx context.Context, out io.Writer, v settings.Values) (b harness.Backend, err error) {
	switch d := v.Choice; d.Runs {
	case detectors.Memberlist:
		if _, err := local.MemberlistModule(ctx); err != nil {
			return nil, settings.WrongUse{Err: err}
		}
		fmt.Fprintln(out, "The nodes run hashicorp/memberlist, without a monitor.")
		v.Node, v.Backend = "", cmp.Or(v.Backend, "local")
	case detectors.Folder:
		v.Backend = "docker"
	case detectors.Command:
		fmt.Fprintf(out, v.Spell("Your command starts the nodes (MIX=%s): %s\n"), v.Mix, d.Source)
	}
	if b, err = pick(ctx, v, out); err != nil {
		return nil, err
	}
	if v.Choice.Runs == detectors.Memberlist {
		b = local.Memberlist{On: b}
	}
	return StandIn(b), nil
}

// pick returns the backend that the settings ask for.
func pick(ctx context.Context, v settings.Values, out io.Writer) (harness.Backend, error) {
	configs, _ := v.Configs()
	processes := &local.Backend{Relays: true, Configs: configs}
	switch {
	case v.Choice.Runs == detectors.Command && v.NodeImage == "":
		nodes, err := usernode.New(v.Choice.Source, v.Mix)
		return &local.Backend{Own: nodes, Configs: configs}, err
	case v.PythonNodes == python.StandIns:
		if _, err := python.Interpreter(); err != nil {
			return nil, v.Errorf("PYTHON_NODES", "%w", err)
		}
		return python.Local{Mix: v.Mix, Relays: true, Configs: configs}, nil
	case v.Backend == "sim":
		return simulator(v), nil
	case v.Backend == "local":
		return processes, nil
	}
	b, err := pickContainers(ctx, v, out)
	if errors.Is(err, image.ErrBuild) || ctx.Err() != nil {
		return nil, cmp.Or(err, ctx.Err())
	}
	if err == nil {
		return b, nil
	}
	if refusal := refuseFallback(v, err); refusal != nil {
		return nil, refusal
	}
	screen := terminal.On(out).Bounded()
	fmt.Fprintln(screen, "The nodes run as local processes instead of in containers, because:")
	fmt.Fprintln(screen, screen.Fill("  "+strings.ReplaceAll(err.Error(), "\n", "\n  "), 2))
	return processes, nil
}

func simulator(v settings.Values) sim.Backend {
	if !v.Given("DELAY") {
		return sim.Backend{}
	}
	return sim.Backend{Configure: func(c *sim.Config) { c.Peers.Delay, c.Servers.Delay = v.Delays, v.Delays }}
}

// pickContainers returns a backend of [Containers]. It prints the choice if the user has not made it.
func pickContainers(ctx context.Context, v settings.Values, out io.Writer) (harness.Backend, error) {
	if Containers == nil {
		return nil, whyNoContainers(ctx, cmp.Or(v.Image, "gossip"))
	}
	b, err := Containers.Pick(ctx, out, v)
	if err == nil && v.Backend == "" {
		fmt.Fprintln(out, v.Spell("The nodes run in containers (BACKEND=local runs them as local processes)."))
	}
	return b, err
}

// whyNoContainers explains why this program was built without containers. Mage does that if Docker or the image is
// missing, so the user needs to hear which.
func whyNoContainers(ctx context.Context, tag string) error {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	if _, err := tools.Output(ctx, "docker", "version"); errors.Is(err, exec.ErrNotFound) {
		return errors.New("Docker is not installed") //nolint:staticcheck // a name
	} else if err != nil {
		return fmt.Errorf("no Docker engine answers: %w", err)
	}
	if _, err := tools.InspectImage(ctx, tag, "{{.Id}}"); err != nil {
		return fmt.Errorf("the image %s is missing; `go tool mage image` builds it", tag)
	}
	return errors.New("this program was built without containers")
}

// refuseFallback returns an error that names the setting which needs an unavailable backend. It returns nil if local
// processes can take that backend's place.
func refuseFallback(v settings.Values, unavailable error) error {
	switch {
	case v.Choice.Runs == detectors.Folder:
		return settings.Wrongf("%s runs in containers: %w", v.Choice.Source, unavailable)
	case v.Choice.Runs == detectors.Command:
		return v.Errorf("NODE_IMAGE", "%w", unavailable)
	case v.PythonNodes != "":
		return v.Errorf("PYTHON_NODES", "%w", unavailable)
	case v.Given("BACKEND"):
		return v.Errorf("BACKEND", "%w", unavailable)
	case v.Backend != "":
		return settings.Wrongf(v.Spell("the other settings need BACKEND=%s: %w"), v.Backend, unavailable)
	}
	return nil
}
