// Package original runs the Python original in containers, in one cluster with the Go programs. It is separate from
// package python because Docker's client takes long to compile.
package original

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/docker"
	"gossiprpc/harness/internal/backend/image"
	"gossiprpc/harness/internal/backend/python"
)

// Backend is the backend docker with Python processes.
type Backend struct {
	*docker.Backend
	// Original is an image whose working directory has the original's programs.
	Original string
	Mix      string // see [python.Nodes]
}

// Start implements [harness.Backend].
func (b Backend) Start(ctx context.Context, s harness.ClusterSpec) (harness.Cluster, error) {
	nodes, err := python.Nodes(b.Mix, s.Nodes)
	if err := cmp.Or(err, python.Check(b.Original, s)); err != nil {
		return nil, err
	}
	return b.StartWith(ctx, s, nodes)
}

// StartWith starts a cluster in which the named processes are the original's. It ignores Mix.
func (b Backend) StartWith(ctx context.Context, s harness.ClusterSpec, processes []string) (harness.Cluster, error) {
	on := *b.Backend
	on.Instead = map[string]docker.Program{}
	for _, name := range processes {
		args, typed := []string{"gossip_server.py"}, ""
		switch name {
		case harness.Monitor:
			args = []string{"Monitoring_Node.py", "--config", "config_files/monitor.json"}
		case harness.Provider:
			args = []string{"Provider_Node.py", "--config", "config_files/provider.json", "--version", s.Protocol.Name}
		case python.ConsoleNode:
			args, typed = append(args, "--config", "config_files/config1.json"), "connect"
		}
		// Otherwise Python buffers its output until it ends.
		command := append([]string{"env", "PYTHONUNBUFFERED=1", "python"}, args...)
		on.Instead[name] = docker.Program{Image: b.Original, Command: command, Typed: typed}
	}
	return python.StartMixed(ctx, &on, s, processes)
}

// imageName matches what may be the name of an image. The engine checks the rest.
var imageName = regexp.MustCompile(`^[a-z0-9][\w./:@-]*$`)

// CheckImages returns an error unless the original's image and ours can run.
func (b Backend) CheckImages(ctx context.Context) error {
	const want = "want local, or the image that the original's README builds, with a tag such as gossip-original"
	if !imageName.MatchString(b.Original) {
		return errors.New("this is not the name of an image, " + want)
	}
	if err := b.Available(ctx); err != nil {
		return err
	}
	if (&docker.Backend{Image: b.Original}).Available(ctx) != nil {
		return errors.New("the engine has no such image, " + want)
	}
	if _, err := image.Ask(ctx, b.Original, "ls Monitoring_Node.py"); err != nil {
		return fmt.Errorf("it lacks the original's programs, %s: %w", want, err)
	}
	return nil
}
