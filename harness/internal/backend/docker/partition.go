package docker

import (
	"context"
	"fmt"
	"strconv"

	"github.com/moby/moby/api/types/network"
	"github.com/moby/moby/client"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/cluster"
)

// part makes a partition without a packet filter. Each side gets its own network, unless it has only one
// process. The monitor's side stays in the first network, through which the harness reaches the monitor.
func (g *ground) part(ctx context.Context, f cluster.Faults) error {
	if err := g.heal(ctx); err != nil {
		return err
	}
	sizes, networks := map[int]int{}, map[int]string{f.Sides[harness.Monitor]: g.home}
	for _, b := range g.boxes {
		side := f.Sides[b.role.Name]
		if sizes[side]++; sizes[side] > 1 && networks[side] == "" {
			id, err := g.makeNetwork(ctx, "part"+strconv.Itoa(side))
			if err != nil {
				return err
			}
			networks[side], g.parts = id, append(g.parts, id)
		}
	}
	return each(g.boxes, func(b *processContainer) error { return g.move(ctx, b, networks[f.Sides[b.role.Name]]) })
}

// heal moves all processes back into one network.
func (g *ground) heal(ctx context.Context) error {
	if err := each(g.boxes, func(b *processContainer) error { return g.move(ctx, b, g.home) }); err != nil {
		return err
	}
	for len(g.parts) > 0 {
		if _, err := removeNetwork(ctx, g.engine, g.parts[0]); err != nil {
			return err
		}
		g.parts = g.parts[1:]
	}
	return nil
}

// move disconnects a container from its network and connects it to another one. If to is empty, the
// container has no network afterwards.
func (g *ground) move(ctx context.Context, b *processContainer, to string) error {
	if b.network == to || b.Shell == nil || b.Lost() != nil {
		return nil //nolint:nilerr // a container that is gone has no network
	}
	if b.network != "" {
		_, err := g.engine.NetworkDisconnect(ctx, b.network, client.NetworkDisconnectOptions{
			Container: b.container,
			Force:     true,
		})
		if err != nil {
			return fmt.Errorf("disconnect container %s: %w", b.host, err)
		}
		b.network = ""
	}
	if to == "" {
		return nil
	}
	_, err := g.engine.NetworkConnect(ctx, to, client.NetworkConnectOptions{
		Container:      b.container,
		EndpointConfig: &network.EndpointSettings{},
	})
	if err != nil {
		return fmt.Errorf("connect container %s: %w", b.host, err)
	}
	b.network = to
	return nil
}
