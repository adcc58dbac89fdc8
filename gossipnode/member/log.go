package member

import (
	"context"
	"log/slog"
)

func (c Config) logger() *slog.Logger {
	if c.Logger != nil {
		return c.Logger
	}
	return slog.New(warningsOnlyLog{slog.Default().Handler()})
}

// warningsOnlyLog is a log that leaves out everything below a warning.
type warningsOnlyLog struct{ slog.Handler }

func (w warningsOnlyLog) Enabled(ctx context.Context, l slog.Level) bool {
	return l >= slog.LevelWarn && w.Handler.Enabled(ctx, l)
}
