package swarm

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/moby/moby/client"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/live"
	"gossiprpc/harness/internal/support/tools"
)

const (
	// upLimit is how long a task may take to start. The swarm manager places, pulls and starts the tasks
	// one after the other.
	upLimit     = 3 * time.Minute
	removeLimit = 2 * time.Minute

	// serverSuffix follows monitor and provider in the names of their services.
	serverSuffix = "-node"
)

// awaitTask waits until the task of a process runs, and returns its container.
func (b *Backend) awaitTask(ctx context.Context, engine *client.Client, name string) (container string, err error) {
	err = poll(ctx, "Swarm to start the task of "+name, upLimit, func() (bool, error) {
		found, err := engine.ContainerList(ctx, client.ContainerListOptions{Filters: ofStack(b.stack())})
		if err != nil {
			return false, fmt.Errorf("list containers: %w", err)
		}
		for _, item := range found.Items {
			if b.processOf(item.Labels) == name {
				container = item.ID
			}
		}
		return container != "", nil
	})
	return container, err
}

// processOf returns the name of the process that runs in a container with these labels, or "" if
// the container does not belong to the stack. A task's name has the form STACK_SERVICE.SLOT.ID.
func (b *Backend) processOf(labels map[string]string) string {
	name, ours := strings.CutPrefix(labels["com.docker.swarm.task.name"], b.stack()+"_")
	parts := strings.Split(name, ".")
	if !ours || len(parts) != 3 {
		return ""
	}
	switch service := parts[0]; service {
	case "node":
		return service + parts[1]
	case harness.Monitor + serverSuffix, harness.Provider + serverSuffix:
		return strings.TrimSuffix(service, serverSuffix)
	}
	return ""
}

// readMetrics prints the metrics of a task's process, or nothing if it does not listen yet. The image has no curl.
const readMetrics = `if exec 3<>/dev/tcp/127.0.0.1/9100; then printf 'GET /metrics HTTP/1.0\r\n\r\n' >&3; cat <&3; fi`

// awaitJoined waits until each node of a stack that starts its own processes has heard of all others.
func (b *Backend) awaitJoined(ctx context.Context, engine *client.Client, nodes int) error {
	knowsAll := fmt.Sprintf("\ngossip_node_known_nodes %d\n", nodes-1)
	for i := range nodes {
		name := fmt.Sprint("node", i+1)
		container, err := b.awaitTask(ctx, engine, name)
		if err != nil {
			return err
		}
		if err := poll(ctx, name+" to hear of all nodes", upLimit, func() (bool, error) {
			metrics, err := tools.Output(ctx, "docker", "exec", container, "bash", "-c", readMetrics)
			return strings.Contains(metrics, knowsAll), err
		}); err != nil {
			return err
		}
	}
	return nil
}

// poll is like [live.PollFor], with a longer polling interval for the slow steps of an
// orchestrator.
func poll(ctx context.Context, what string, limit time.Duration, done func() (bool, error)) error {
	return live.PollFor(ctx, what, limit, 200*time.Millisecond, done)
}
