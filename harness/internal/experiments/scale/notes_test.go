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
	var out strings.Builder
	if err := Grow(ctx, &out, settings.From(unused), "rr", "8,9"); err == nil {
		t.Error("the target has run in spite of its context")
	}
	for _, pair := range unused {
		if strings.Count(out.String(), "note: "+pair) != 1 {
			t.Errorf("want one note about %s:\n%s", pair, &out)
		}
	}
}
