package main

import (
	"context"
	"io"

	"gossiprpc/harness/backend/docker"
	"gossiprpc/harness/tasks/image"
	"gossiprpc/harness/tasks/settings"
)

// buildImage builds the container image.
func buildImage(ctx context.Context, out io.Writer, v settings.Values) error {
	return image.Build(ctx, image.Recipe{Dir: ".", Tag: v.Image, BuildBase: v.BuildBase, RunBase: v.RunBase, Out: out})
}

// clean removes all containers and networks that the harness has left behind.
func clean(ctx context.Context, out io.Writer) error { return docker.Clean(ctx, "", "", out) }
