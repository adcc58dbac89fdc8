package admission

import (
	"log/slog"
	"strings"
	"testing"

	"go.uber.org/goleak"

	"gossiprpc/internal/needs"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// logged returns a logger, and a function that returns the attributes of each logged line.
func logged() (*slog.Logger, func() []string) {
	text := &needs.Buffer{}
	bare := &slog.HandlerOptions{ReplaceAttr: func(_ []string, a slog.Attr) slog.Attr {
		if a.Key == slog.TimeKey || a.Key == slog.LevelKey || a.Key == slog.MessageKey {
			return slog.Attr{}
		}
		return a
	}}
	return slog.New(slog.NewTextHandler(text, bare)), func() []string {
		return strings.Split(strings.TrimSpace(text.String()), "\n")
	}
}
