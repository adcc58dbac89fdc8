//go:build linux

package scale

import (
	"context"
	"strings"
	"testing"

	"gossiprpc/harness/internal/commands/settings"
)

func TestUnusedSettingsGetANote(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel() // the notes come before the build, which then fails
	unused := []string{"LOSS=0.5", "BACKEND=docker", "IMAGE=other"}
	in := settings.From(unused)
	var out strings.Builder
	for _, err := range []error{Grow(ctx, &out, in, "rr", "8,9"), Race(ctx, &out, in, "8"), Race(ctx, &out, in, "library")} {
		if err == nil {
			t.Error("a target has run in spite of its context")
		}
	}
	for _, pair := range unused {
		if strings.Count(out.String(), "note: "+pair) != 3 {
			t.Errorf("want one note about %s from each target:\n%s", pair, &out)
		}
	}
}
