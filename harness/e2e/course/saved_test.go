package course

import (
	"io"
	"strings"
	"testing"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/experiments/sweep"
	"gossiprpc/harness/internal/support/terminal"
)

// TestSavedScriptNamesItsMonitor takes a student's copy of a lesson from the lab to gossiprpc measure. The lessons of
// commit c49b6ac7 had no monitor=on, and only the lab gives these detectors a monitor by itself.
func TestSavedScriptNamesItsMonitor(t *testing.T) {
	for _, saved := range []string{
		"cluster 8 classic fail=10s\nsleep 45s\ncut node6 monitor\ncalm 6s\nexpect alive others\n",
		"cluster 8 swim\nawait settled\nkill node6\nmenu 1\nawait results\n[monitor] expect alive others\n",
	} {
		s, err := sweep.New([]string{"REPEAT=1"}, "saved.txt", []byte(saved), nil)
		if err == nil {
			err = s.Play(t.Context(), terminal.On(io.Discard), t.TempDir())
		}
		if err == nil || !strings.Contains(err.Error(), "write monitor=on in the cluster line") {
			t.Errorf("%q: error %v, want the advice to write monitor=on", saved, err)
		}
		for i, out := range simulate(t, "saved.txt", strings.Replace(saved, "\n", " monitor=on\n", 1)) {
			if out.Verdict != harness.Pass {
				t.Errorf("%q with monitor=on, seed %d: %q", saved, i+1, out.Reasons)
			}
		}
	}
}
