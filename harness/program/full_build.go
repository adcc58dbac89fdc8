//go:build !light

package program

import (
	"context"
	"io"
	"slices"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/image"
	detectors "gossiprpc/harness/measure/compare"
	"gossiprpc/harness/measure/sweep"
	"gossiprpc/harness/tasks"
	"gossiprpc/harness/tasks/containers"
	"gossiprpc/harness/tasks/settings"
)

// The tag light leaves out containers and measurements, whose large packages would delay the first build.
func init() {
	tasks.Containers, contest, sweepTask = customImageEngine{}, detectors.Run, sweep.Run
}

// customImageEngine gives a program with detectors of its own an image that has them.
type customImageEngine struct{ containers.Engine }

func (e customImageEngine) Pick(ctx context.Context, out io.Writer, v settings.Values) (b harness.Backend, err error) {
	if extended && v.Image == "" && slices.Contains([]string{"", "docker", "swarm"}, v.Backend) {
		if v.Image, err = image.Extended(ctx, out, v.RunBase); err != nil {
			return nil, err
		}
	}
	return e.Engine.Pick(ctx, out, v)
}
