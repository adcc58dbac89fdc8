//nolint:revive // these functions only keep released names
package bench

import (
	"context"
	"io"

	"gossiprpc/harness/tasks/settings"
)

// Deprecated: Use [Run].
func Task(ctx context.Context, out io.Writer, environ []string) error {
	return settings.From(environ).Run(ctx, out, "bench", Run)
}
