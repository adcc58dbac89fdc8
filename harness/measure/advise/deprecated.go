//nolint:revive // these functions only keep released names
package advise

import (
	"context"
	"io"

	"gossiprpc/harness/tasks/settings"
)

// Deprecated: Use [Answer].
func Recommend(ctx context.Context, out io.Writer, environ []string) error {
	return settings.From(environ).Run(ctx, out, Target, Answer)
}

// Deprecated: Use [FindLimits].
func Limits(ctx context.Context, out io.Writer, environ []string, name string) error {
	return settings.From(environ).With("PROTOCOL", name).Run(ctx, out, "advise", FindLimits)
}
