package swarm

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	cerrdefs "github.com/containerd/errdefs"
	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/client"

	"gossiprpc/harness"
)

// gateway is the bridge network that connects the containers of overlay networks with this machine.
const gateway = "docker_gwbridge"

// task is one life of a process.
type task struct {
	container string
	address   string // IP address at which this machine reaches the task; "" until it has one
	started   time.Time
}

// hostPort returns where this machine reaches the process of that name in the task.
func (t task) hostPort(name string) string {
	port := map[string]int{harness.Monitor: 8000, harness.Provider: 9000}[name]
	return net.JoinHostPort(t.address, strconv.Itoa(cmp.Or(port, nodePort)))
}

// awaitTasks waits until each of these processes has a task that the harness has not ended.
func (c *stackCluster) awaitTasks(ctx context.Context, names []string) (map[string]task, error) {
	found := map[string]task{}
	return found, poll(ctx, "Swarm to start the tasks of "+strings.Join(names, " "), upLimit, func() (bool, error) {
		tasks, err := c.tasks(ctx)
		for _, name := range names {
			t := tasks[name]
			if t.address == "" || c.ended[t.container] {
				return false, err
			}
			found[name] = t
		}
		return true, err
	})
}

// note records that processes run in these tasks.
func (c *stackCluster) note(tasks map[string]task) {
	maps.Copy(c.running, tasks)
	if t, ok := tasks[harness.Monitor]; ok {
		c.Monitor.HostPort = t.hostPort(harness.Monitor)
	}
	if t, ok := tasks[harness.Provider]; ok {
		c.Provider.HostPort = t.hostPort(harness.Provider)
	}
}

// tasks returns the latest running task of each process. Paused tasks count as running.
func (c *stackCluster) tasks(ctx context.Context) (map[string]task, error) {
	found, err := c.engine.ContainerList(ctx, client.ContainerListOptions{Filters: ofStack(c.backend.stack())})
	if err != nil {
		return nil, fmt.Errorf("list containers: %w", err)
	}
	// The network may be missing: the engine creates it for the first container that needs it.
	bridge, err := c.engine.NetworkInspect(ctx, gateway, client.NetworkInspectOptions{})
	if err != nil && !cerrdefs.IsNotFound(err) {
		return nil, fmt.Errorf("inspect network %s: %w", gateway, err)
	}
	slices.SortFunc(found.Items, byCreation)
	tasks := map[string]task{}
	for _, item := range found.Items {
		t := task{container: item.ID, started: time.Unix(item.Created, 0)}
		if end, ok := bridge.Network.Containers[item.ID]; ok && end.IPv4Address.IsValid() {
			t.address = end.IPv4Address.Addr().String()
		}
		if name := c.processOf(item.Labels); name != "" {
			tasks[name] = t
		}
	}
	return tasks, nil
}

func byCreation(a, b container.Summary) int { return cmp.Compare(a.Created, b.Created) }

// processOf returns the name of the process that runs in a container with these labels, or "" if
// the container does not belong to the stack. A task's name has the form STACK_SERVICE.SLOT.ID.
func (c *stackCluster) processOf(labels map[string]string) string {
	name, ours := strings.CutPrefix(labels["com.docker.swarm.task.name"], c.backend.stack()+"_")
	parts := strings.Split(name, ".")
	if !ours || len(parts) != 3 {
		return ""
	}
	switch service := parts[0]; service {
	case "node":
		return service + parts[1]
	case harness.Monitor + "-node", harness.Provider + "-node":
		return strings.TrimSuffix(service, "-node")
	}
	return ""
}
