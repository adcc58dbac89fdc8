//go:build !light

package program

import (
	"context"
	"io"
	"slices"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/image"
	"gossiprpc/harness/internal/commands"
	"gossiprpc/harness/internal/commands/containers"
	"gossiprpc/harness/internal/commands/settings"
	detectors "gossiprpc/harness/internal/experiments/compare"
	"gossiprpc/harness/internal/experiments/sweep"
)

// The tag light leaves out containers and measurements, whose large packages would delay the first build.
func init() {
	commands.Containers, contest, sweepTask = customImageEngine{}, detectors.Run, sweep.Run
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
