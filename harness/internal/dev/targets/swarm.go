package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"math"
	"os"
	"strconv"
	"strings"

	"gossiprpc/harness/internal/backend/image"
	"gossiprpc/harness/internal/backend/swarm"
	"gossiprpc/harness/internal/commands/settings"
)

// stack is the name of the stack that swarmUp deploys. Scenarios use another one.
const stack = "gossip"

// swarmUp deploys a stack with the given number of nodes, and leaves it running.
func swarmUp(ctx context.Context, out io.Writer, v settings.Values) (err error) {
	b, recipe := &swarm.Backend{Image: v.Image, Stack: stack}, image.Recipe{Dir: ".", Tag: v.Image, Out: out}
	if port := os.Getenv("WEB_PORT"); port != "" {
		if b.Web, err = strconv.Atoi(port); err != nil || b.Web < 1 || b.Web > math.MaxUint16 {
			return settings.Wrongf("WEB_PORT=%s, want a port from 1 to 65535", port)
		}
	}
	if err := cmp.Or(b.Available(ctx), image.Current(ctx, recipe)); err != nil {
		return err
	}
	fmt.Fprintf(out, "deploying stack %s: %d nodes, %s\n", stack, v.Nodes, v.Choice.Protocol.Title)
	spec := v.Choice.Cluster()
	spec.Timing, spec.Nodes, spec.Speed, spec.Key = spec.Timing.Scaled(v.Speed), v.Nodes, v.Speed, v.Key
	if err := b.Up(ctx, spec); err != nil {
		return err
	}
	page := "http://localhost:" + strconv.Itoa(b.Web)
	if b.Web == 0 {
		page = "not published; WEB_PORT=5000 publishes it on all addresses of this machine"
	} else if v.Key != "" {
		page = strings.Replace(page, "http", "https", 1) +
			"\n  its key       docker exec $(docker ps -qf name=" + stack + "_monitor-node) cat /run/secrets/key"
	}
	fmt.Fprintf(out, "all %d nodes have heard of each other\n\n"+
		"  web UI        %s\n"+
		"  menu          docker attach $(docker ps -qf name=%s_monitor-node)\n"+
		"  kill a node   docker kill $(docker ps -qf name=%s_node.%d) (Swarm restarts it after a while)\n"+
		"  remove all    go tool mage swarm:down\n",
		v.Nodes, page, stack, stack, v.Nodes)
	return nil
}

// swarmDown removes the stack that swarmUp has deployed, with its results.
func swarmDown(ctx context.Context, out io.Writer) error {
	if err := (&swarm.Backend{Stack: stack}).Down(ctx); err != nil {
		return err
	}
	fmt.Fprintf(out, "stack %s is gone\n", stack)
	return nil
}
