package docker

import (
	"context"
	"fmt"

	cerrdefs "github.com/containerd/errdefs"
	"github.com/moby/moby/client"
)

// makeNetwork creates a network and returns its ID. It replaces an empty network of the same name that an earlier run
// has left behind, or uses that one if the engine keeps it.
func (g *ground) makeNetwork(ctx context.Context, name string) (string, error) {
	name = g.prefix + name
	if kept, err := g.dropStale(ctx, name); kept != "" || err != nil {
		return kept, err
	}
	create, cancel := context.WithTimeout(context.WithoutCancel(ctx), patience) // see makeContainer
	defer cancel()
	made, err := g.engine.NetworkCreate(create, name, client.NetworkCreateOptions{
		Driver: "bridge", Labels: map[string]string{Label: g.backend.prefix()},
		EnableIPv6: new(false), // whatever the engine's default: cuts and loss match IPv4 addresses
	})
	if cerrdefs.IsConflict(err) || cerrdefs.IsAlreadyExists(err) {
		return "", taken("network", name)
	}
	if err != nil {
		return "", fmt.Errorf("make network %s: %w", name, err)
	}
	return made.ID, nil
}

// dropStale removes a network of this name that an earlier run has left behind. The engine would otherwise refuse to
// create the new one, or create a second network of the same name. It returns the network's ID if the engine keeps it.
func (g *ground) dropStale(ctx context.Context, name string) (string, error) {
	found, err := g.engine.NetworkInspect(ctx, name, client.NetworkInspectOptions{})
	if cerrdefs.IsNotFound(err) {
		return "", nil
	}
	if err != nil {
		return "", fmt.Errorf("look for network %s: %w", name, err)
	}
	if _, ours := found.Network.Labels[Label]; !ours || found.Network.Name != name || len(found.Network.Containers) > 0 {
		return "", taken("network", name)
	}
	kept, err := removeNetwork(ctx, g.engine, found.Network.ID)
	if err != nil {
		return "", fmt.Errorf("%s is left over by an earlier run: %w", name, err)
	}
	if kept {
		return found.Network.ID, nil
	}
	return "", nil
}

// removeNetwork removes a network, or reports that the engine keeps it although it is empty. The engine does that once
// it has miscounted the network's containers: https://github.com/moby/moby/issues/42119. Such a network still works.
func removeNetwork(ctx context.Context, engine *client.Client, id string) (kept bool, _ error) {
	_, err := engine.NetworkRemove(ctx, id, client.NetworkRemoveOptions{})
	if err == nil || cerrdefs.IsNotFound(err) {
		return false, nil
	}
	if cerrdefs.IsPermissionDenied(err) {
		found, errInspect := engine.NetworkInspect(ctx, id, client.NetworkInspectOptions{})
		if errInspect == nil && len(found.Network.Containers) == 0 {
			return true, nil
		}
	}
	return false, fmt.Errorf("remove network %s: %w", id, err)
}
