// Package compose is the backend that runs a cluster in the containers of docker-compose.yml. It does by docker exec
// what docs/BY-HAND.md tells a person to do.
//
// The containers belong to the user, so the backend never creates, stops or removes one. It opens a shell in each, and
// starts the programs as jobs of these shells. A shell kills its jobs when its input ends, and so at the latest when
// the harness ends. Only results.txt and results.jsonl remain, in the monitor's container.
package compose

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/moby/moby/client"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/cluster"
	"gossiprpc/harness/internal/backend/docker"
	"gossiprpc/harness/internal/support/commandhint"
)

// Backend runs clusters in the containers of a Compose project, one at a time. The zero value is ready to use.
type Backend struct {
	// Project is the name of the Compose project. If it is empty, the backend finds the project by its services.
	Project string
	// Nodes is the largest size of the cluster that Available and Introduce check.
	Nodes int
	// Follow copies flight records to the run's folder while they grow, for a live view.
	Follow bool

	notes io.Writer // set by Introduce
}

// Name returns "compose".
func (b *Backend) Name() string { return "compose" }

// Cannot implements [harness.Limited]. A packet filter would change the user's containers.
func (b *Backend) Cannot() []string { return []string{"partition", "cut", "loss"} }

// Available returns an error unless the project has idle containers for a cluster. It reserves the containers until
// this program ends.
func (b *Backend) Available(ctx context.Context) error {
	engine, _, err := b.open(ctx, b.Nodes)
	if err != nil {
		return err
	}
	return engine.Close()
}

// Introduce is like Available, and also prints which process runs in which container. It warns if the containers
// differ from the checkout in dir. shipped has the texts of the config files that dir lacks, by their names.
func (b *Backend) Introduce(ctx context.Context, out io.Writer, dir string, shipped map[string][]byte) (err error) {
	engine, p, err := b.open(ctx, b.Nodes)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, engine.Close()) }()
	b.notes = out
	fmt.Fprint(out, p.describe(b.Nodes))
	for _, note := range p.editedConfigs(dir, shipped) {
		fmt.Fprintln(out, note)
	}
	outdated, err := p.outdated(ctx, engine, dir)
	if outdated {
		commandhint.Last(ctx, out, "warning: the containers' image is older than this checkout, so it may lack your edits.\n"+
			p.howToRecreate())
	}
	return err
}

// Start implements [harness.Backend].
func (b *Backend) Start(ctx context.Context, s harness.ClusterSpec) (harness.Cluster, error) {
	engine, p, err := b.open(ctx, s.Nodes)
	if err != nil {
		return nil, err
	}
	g := &ground{engine: engine, project: p, run: s.Dir, notes: cmp.Or(b.notes, io.Discard)}
	c, err := cluster.Start(ctx, s, cluster.Options{Backend: b, Ground: g, Follow: b.Follow})
	if err != nil {
		return nil, err
	}
	return c, nil
}

// open connects to the engine, and finds, reserves and examines the containers. The caller must close the connection.
func (b *Backend) open(ctx context.Context, nodes int) (*client.Client, *project, error) {
	engine, err := docker.Dial(ctx, "")
	if err != nil {
		return nil, nil, err
	}
	p, err := find(ctx, engine, b.Project, nodes)
	if err == nil {
		err = reserve(ctx, engine, p.monitor)
	}
	if err == nil {
		err = p.examine(ctx, engine)
	}
	if err != nil {
		return nil, nil, errors.Join(err, engine.Close())
	}
	return engine, p, nil
}

var _ harness.Limited = (*Backend)(nil)
