//nolint:revive // these functions only keep released names
package interop

import (
	"context"
	"io"

	"gossiprpc/harness/tasks/settings"
)

// Deprecated: Use [Peers.Run].
func Mixed(ctx context.Context, out io.Writer, environ []string, peers string) error {
	return settings.From(environ).Run(ctx, out, "interop:mixed", Peers(peers).Run)
}
