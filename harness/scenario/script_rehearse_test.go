package scenario

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gossiprpc/harness/sim"
)

// TestRehearsalAcceptsShippedScripts checks that a rehearsal finds no fault in scripts that run.
func TestRehearsalAcceptsShippedScripts(t *testing.T) {
	files, err := fs.Glob(Scenarios, "scenarios/*.txt")
	if err != nil || len(files) == 0 {
		t.Fatal(files, err)
	}
	o := DefaultOptions()
	o.Backend, o.Seed = sim.Backend{}, 1
	for _, file := range files {
		text, err := Scenarios.ReadFile(file)
		if err == nil {
			_, err = Rehearse(t.Context(), o, file, text)
		}
		if err != nil && !strings.Contains(err.Error(), "the script skipped the rest") {
			t.Error(err)
		}
	}
}

func TestRehearsalWritesNothing(t *testing.T) {
	o, folder := SeededOptions(), filepath.Join(t.TempDir(), "made")
	o.Backend, o.Variables = sim.Backend{}, map[string]string{"FOLDER": folder}
	r, err := Rehearse(t.Context(), o, "x.txt", []byte("cluster 4 rr\nmkdir $FOLDER\n[!sim] sleep 5\n"))
	if _, missing := os.Stat(folder); err != nil || missing == nil || len(r.Lines) != 1 || r.Cluster.Nodes != 4 {
		t.Errorf("%+v, %v; the folder: %v", r, err, missing)
	}
}
