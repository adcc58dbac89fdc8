//nolint:revive // these functions only keep released names
package figures

import (
	"context"
	"io"

	"gossiprpc/harness/tasks/settings"
)

// Deprecated: Use [MakeAll].
func Task(ctx context.Context, out io.Writer, environ []string) error {
	return settings.From(environ).Run(ctx, out, "figures", MakeAll)
}

// Deprecated: Use [MakeReport].
func ReportTask(ctx context.Context, out io.Writer, environ []string) error {
	return settings.From(environ).Run(ctx, out, "figures", MakeReport)
}

// Deprecated: Use [MakeReal].
func RealTask(ctx context.Context, out io.Writer, environ []string) error {
	return settings.From(environ).Run(ctx, out, "figures:real", MakeReal)
}

// Deprecated: Use [MakeLarge].
func LargeTask(ctx context.Context, out io.Writer, environ []string) error {
	return settings.From(environ).Run(ctx, out, "figures:large", MakeLarge)
}
