// Package containers lets the commands of harness/internal/commands run clusters in containers and over SSH. It is a
// package of its own because Docker's client takes long to compile.
package containers

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/compose"
	"gossiprpc/harness/internal/backend/docker"
	"gossiprpc/harness/internal/backend/image"
	"gossiprpc/harness/internal/backend/kubernetes"
	"gossiprpc/harness/internal/backend/local"
	"gossiprpc/harness/internal/backend/python/original"
	"gossiprpc/harness/internal/backend/ssh"
	"gossiprpc/harness/internal/backend/swarm"
	"gossiprpc/harness/internal/backend/usernode"
	"gossiprpc/harness/internal/commands/settings"
)

// engineLimit is how long a Docker engine or a Kubernetes cluster may take to answer before it counts
// as unavailable.
const engineLimit = 5 * time.Second

// Engine implements commands.Engine.
type Engine struct{}

// Pick returns the backend that BACKEND names. Without a name it is docker.
func (Engine) Pick(ctx context.Context, out io.Writer, v settings.Values) (harness.Backend, error) {
	if v.Choice.Folder != nil {
		return pickContestant(ctx, out, v)
	}
	b, err := Describe(v)
	if err != nil {
		return nil, err
	}
	if composed, ok := b.(*compose.Backend); ok {
		if composed.Nodes, err = v.MostNodes(ctx, b); err != nil {
			return nil, err
		}
		shipped, _ := v.Configs()
		return b, composed.Introduce(ctx, out, ".", shipped)
	}
	limited, cancel := context.WithTimeout(ctx, engineLimit)
	defer cancel()
	if err := b.Available(limited); err != nil {
		return nil, err
	}
	if mixed, ok := b.(original.Backend); ok {
		if err := mixed.CheckImages(ctx); err != nil {
			return nil, err
		}
	}
	recipe := image.Recipe{Dir: ".", Tag: v.Image, BuildBase: v.BuildBase, RunBase: v.RunBase, Out: out}
	switch {
	case v.Backend == "ssh" || v.Choice.Foreign(): // the programs do not come from the image
	case v.Backend == "kubernetes": // its machines have images of their own
		image.WarnUnmatched(ctx, recipe)
	default:
		if err = image.Current(ctx, recipe); errors.Is(err, exec.ErrNotFound) {
			// A CI container may have the engine's socket, but no docker command to check or rebuild the image.
			image.WarnUnmatched(ctx, recipe)
			return b, nil
		}
	}
	return b, err
}

// Backend is a backend that may be unavailable.
type Backend interface {
	harness.Backend
	Available(context.Context) error
}

// Describe returns the backend that the settings describe. It asks no engine and no computer.
func Describe(v settings.Values) (_ Backend, err error) {
	switch v.Backend {
	case "compose":
		return &compose.Backend{Project: os.Getenv("COMPOSE_PROJECT_NAME"), Nodes: v.Nodes}, nil
	case "kubernetes":
		return &kubernetes.Backend{Image: v.Image, Context: v.Context, PerPod: v.PerPod}, nil
	case "ssh":
		return &ssh.Backend{Hosts: v.Hosts, FirstPort: v.FirstPort, Program: local.Self}, nil
	case "swarm":
		return &swarm.Backend{Image: v.Image}, nil
	}
	b := &docker.Backend{Image: v.Image, Prefix: v.Prefix, OwnImage: v.NodeImage}
	if b.Configs, _ = v.Configs(); v.Node != "" && v.Choice.Folder == nil {
		b.Own, err = usernode.New(v.Node, v.Mix)
	}
	if v.PythonNodes != "" {
		return original.Backend{Backend: b, Original: v.PythonNodes, Mix: v.Mix}, nil
	}
	return b, err
}

// pickContestant provides the image of a contestant, and adds the system's version to its title.
func pickContestant(ctx context.Context, out io.Writer, v settings.Values) (harness.Backend, error) {
	c := *v.Choice.Folder
	on := &docker.Backend{Image: cmp.Or(v.Image, "gossip"), Prefix: v.Prefix, OwnImage: v.NodeImage}
	err := on.Available(ctx)
	if err == nil && on.OwnImage == "" {
		on.OwnImage, err = image.Provide(ctx, out, c.Image, on.Image, c.Packages)
	}
	if err != nil {
		return nil, err
	}
	for _, why := range c.LeftOut {
		fmt.Fprintf(out, "%s: the members do not get the subfolder %s\n", c.Title, why)
	}
	if len(c.Capabilities) > 0 {
		fmt.Fprintf(out, "%s: its containers get the capabilities %s\n", c.Title, strings.Join(c.Capabilities, " "))
	}
	if c.Version != "" {
		version, err := image.Ask(ctx, on.OwnImage, c.Version)
		if err != nil {
			return nil, fmt.Errorf("find out its version: %w", err)
		}
		c.Title += " " + strings.Join(strings.Fields(version), " ")
	}
	return docker.Contestant{On: on, Folder: &c}, nil
}

// Follow makes a backend copy the flight records while a cluster runs. It returns false if the
// backend cannot do that.
func (Engine) Follow(b harness.Backend) bool {
	switch b := b.(type) {
	case *docker.Backend:
		b.Follow = true
	case original.Backend:
		b.Follow = true
	case *compose.Backend:
		b.Follow = true
	case *kubernetes.Backend:
		b.Follow = true
	case *ssh.Backend:
		b.Follow = true
	default:
		return false
	}
	return true
}
