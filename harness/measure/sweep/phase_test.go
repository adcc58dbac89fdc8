package sweep

import (
	"strings"
	"testing"
)

func TestFixesPhase(t *testing.T) {
	for lines, want := range map[string]bool{
		"await joined; calm 62s; kill node4":            true,
		"sleep 1m; unplug node4; await settled":         true,
		"await settled; add; await joined; pause node4": true,
		"await settled within 1m; calm 62s; kill node4": false,
		"await joined; kill monitor; calm 1m":           false,
	} {
		if got := fixesPhase(strings.Split(lines, "; ")); got != want {
			t.Errorf("%s: %v, want %v", lines, got, want)
		}
	}
}
