package sweep

import (
	"io"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
)

// TestParallelSweepsKeepTheirFiles runs sweeps of the same name in one folder, as a shell loop with & does.
func TestParallelSweepsKeepTheirFiles(t *testing.T) {
	needs.Unix(t, "flock")
	folder := t.TempDir()
	var sweeps sync.WaitGroup
	for _, seed := range []string{"1", "2", "3"} {
		sweeps.Go(func() {
			flags := []string{"--nodes=4", "--repeat=1", "--seed=" + seed, "--figures=" + folder}
			if err := Run(t.Context(), io.Discard, settings.From(flags), "single", nil, nil, ""); err != nil {
				t.Error(err)
			}
		})
	}
	sweeps.Wait()
	earlier, err := filepath.Glob(filepath.Join(folder, "earlier", "*"))
	if err != nil || len(earlier) != 2 {
		t.Fatalf("earlier results: %q, %v; want two", earlier, err)
	}
	for _, set := range append(earlier, folder) {
		read := func(ending string) string {
			return testfile.Text(t, filepath.Join(set, "measure-single"+ending))
		}
		_, rest, _ := strings.Cut(read("-runs.csv"), "--rerun-seed=")
		want := "(seed " + rest[:1] + ")"
		if !strings.Contains(read("-how.txt"), want) || !strings.Contains(read(".svg"), want) {
			t.Errorf("%s: the recipe or the plot lacks %q", set, want)
		}
	}
}
