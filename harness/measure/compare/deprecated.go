//nolint:revive // these functions only keep released names
package compare

import (
	"context"
	"io"

	"gossiprpc/harness/tasks/settings"
)

// Deprecated: Use [Run].
func Task(ctx context.Context, out io.Writer, environ []string, names []string) error {
	return Run(ctx, out, settings.From(environ), names)
}
