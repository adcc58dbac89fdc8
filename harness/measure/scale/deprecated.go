//nolint:revive // these functions only keep released names
package scale

import (
	"context"
	"io"

	"gossiprpc/harness/tasks/settings"
)

// Deprecated: Use [Grow].
func Task(ctx context.Context, out io.Writer, environ []string, name, nodes string) error {
	return Grow(ctx, out, settings.From(environ), name, nodes)
}

// Deprecated: Use [Race].
func Against(ctx context.Context, out io.Writer, environ []string, nodes string) error {
	return Race(ctx, out, settings.From(environ), nodes)
}

// Deprecated: Use [Race].
func Library(ctx context.Context, out io.Writer, environ []string) error {
	return Race(ctx, out, settings.From(environ), "library")
}
