package docker

import (
	"context"

	"github.com/moby/moby/client"

	"gossiprpc/harness/internal/backend/dockerio"
)

// Exec starts a command in a container. It returns the ID of the execution, and a connection to the
// command's standard streams.
func Exec(ctx context.Context, engine *client.Client, container string, command ...string) (string,
	client.HijackedResponse, error,
) {
	return dockerio.Exec(ctx, engine, container, "", command...)
}
