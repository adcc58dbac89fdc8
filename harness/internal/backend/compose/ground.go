package compose

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"sync"

	"github.com/moby/moby/client"
	"golang.org/x/sync/errgroup"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/cluster"
	"gossiprpc/harness/internal/backend/dockerio"
	"gossiprpc/harness/internal/backend/place"
	"gossiprpc/harness/internal/support/commandhint"
)

// ground gives each process a shell in its container.
type ground struct {
	engine  *client.Client
	project *project
	run     string // the run's folder
	notes   io.Writer
	boxes   []*containerPlace
}

// containerPlace is the place in a container. Logs and records go to a temporary folder, which the shell removes.
type containerPlace struct {
	*place.Shell
	of    *container
	notes io.Writer
}

// resultFiles are the files that the monitor appends to in its container's working directory, as in a run by hand.
var resultFiles = []string{"results.txt", "results.jsonl"}

// Path implements [place.Place].
func (b *containerPlace) Path(file string) string {
	if slices.Contains(resultFiles, file) {
		return path.Join(b.of.home, file)
	}
	return b.Shell.Path(file)
}

// Start implements [place.Place]. It tells the user which fields of the container's config file the program gets.
func (b *containerPlace) Start(ctx context.Context, c place.Command) (*place.Process, error) {
	for _, note := range b.of.fieldNotes(c.Args) {
		commandhint.Last(ctx, b.notes, note)
	}
	return b.Shell.Start(ctx, c)
}

// createResults creates a missing result file for the owner of the working directory. If the run's monitor created it,
// it would belong to root, and a monitor that the user starts later could not append to it.
func (b *containerPlace) createResults(ctx context.Context, file string) error {
	const script = `if [[ -w . && ! -e %[1]s ]]; then : >>%[1]s && chown --reference=. %[1]s; fi`
	if _, err := b.Ask(ctx, fmt.Sprintf(script, file)); err != nil {
		return fmt.Errorf("create %s: %w", file, err)
	}
	return nil
}

// Container returns the container's name.
func (b *containerPlace) Container() string { return b.of.name }

// Seat implements [cluster.Ground].
func (g *ground) Seat(ctx context.Context, roles ...cluster.Role) ([]cluster.Seat, error) {
	boxes := make([]*containerPlace, len(roles))
	var entering errgroup.Group
	entering.SetLimit(atOnce)
	for i, r := range roles {
		entering.Go(func() (err error) {
			boxes[i], err = g.enter(ctx, r)
			return err
		})
	}
	err := entering.Wait()
	g.boxes = append(g.boxes, slices.DeleteFunc(slices.Clone(boxes), func(b *containerPlace) bool { return b == nil })...)
	if err != nil {
		return nil, err
	}
	seats := make([]cluster.Seat, len(roles))
	for i, r := range roles {
		c := boxes[i].of
		seats[i] = cluster.Seat{
			Place: boxes[i], Host: c.name, Port: r.UsualPort(), Near: "127.0.0.1", Command: []string{r.Program()},
		}
		if c.configFile != "" {
			seats[i].Flags = []string{"--config", path.Join(c.home, c.configFile)}
		}
	}
	return seats, nil
}

// enter opens a shell in the container of a process.
func (g *ground) enter(ctx context.Context, r cluster.Role) (*containerPlace, error) {
	c, err := g.project.containerOf(r)
	if err != nil {
		return nil, err
	}
	_, conn, err := dockerio.Exec(ctx, g.engine, c.id, user, "bash")
	if err != nil {
		return nil, fmt.Errorf("exec in container %s: %w", c.name, err)
	}
	b := &containerPlace{Shell: &place.Shell{Name: "container " + c.name, Run: g.run, Temp: "/tmp"}, of: c, notes: g.notes}
	if err := b.Connect(ctx, dockerio.Link(conn)); err != nil {
		return nil, err
	}
	if r.Name == harness.Monitor { // the run judges only the results that its own monitor appends
		for _, file := range resultFiles {
			err = errors.Join(err, b.createResults(ctx, file), b.Adopt(ctx, file, b.Path(file)))
		}
	}
	if err != nil {
		b.Close()
		return nil, err
	}
	return b, nil
}

// Close implements [cluster.Ground]. It ends the shells, and leaves the containers running.
func (g *ground) Close() error {
	var closing sync.WaitGroup
	for _, b := range g.boxes {
		closing.Go(b.Close)
	}
	closing.Wait()
	return g.engine.Close()
}
