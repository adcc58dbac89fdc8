package replay

import (
	"path/filepath"
	"testing"
	"time"

	"gossiprpc/internal/recording"
	"gossiprpc/internal/testfile"
	"gossiprpc/internal/viewer"
)

// TestOneClock notes that a node's clock was behind, and expects the node's start so much later.
func TestOneClock(t *testing.T) {
	folder := filepath.Join(testfile.Unzip(t, "testdata/feff13d.zip"), "feff13d", "single-brr-4")
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	starts := func() map[string]time.Duration {
		all := map[string]time.Duration{}
		r, err := Open(folder)
		check(err)
		check(r.Stream(t.Context(), func(at time.Duration, e viewer.Event) {
			if start, ok := e.(viewer.Start); ok {
				all[start.Who] = at
			}
		}))
		return all
	}
	before := starts()
	check(recording.WriteAhead(filepath.Join(folder, "records", "node2-1.rec"), -20*time.Second))
	after := starts()
	for name, want := range map[string]time.Duration{"node1": 0, "node2": 20 * time.Second} {
		if got := after[name] - before[name]; got != want {
			t.Errorf("%s starts %v later, want %v", name, got, want)
		}
	}
}
