package interop

import (
	"context"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/docker"
	"gossiprpc/harness/internal/backend/python"
	"gossiprpc/harness/internal/backend/python/original"
)

// Docker starts mixed clusters in containers. The Python processes run in an image whose working
// directory has the original's programs. They always use the original's intervals, so the
// [harness.ClusterSpec] must have the same.
type Docker struct {
	Mix    Mix
	Image  string
	Prefix string // see docker.Backend
	Ours   string // the image with this project's programs; "": the default
}

// Name returns "docker".
func (b Docker) Name() string { return "docker" }

// Cannot implements [harness.Limited].
func (b Docker) Cannot() []string { return new(docker.Backend).Cannot() }

// Start implements [harness.Backend].
func (b Docker) Start(ctx context.Context, s harness.ClusterSpec) (harness.Cluster, error) {
	return b.backend().StartWith(ctx, s, python.Processes(s.Nodes, b.Mix.Python))
}

func (b Docker) backend() original.Backend {
	return original.Backend{Backend: &docker.Backend{Image: b.Ours, Prefix: b.Prefix}, Original: b.Image}
}
