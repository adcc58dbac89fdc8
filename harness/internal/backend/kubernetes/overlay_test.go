package kubernetes

import (
	"os"
	"path/filepath"
	"testing"

	"gossiprpc/internal/testfile"
)

// TestOverlay compares the overlay of a run with the one that the tests in deploy/kubernetes/check
// build with kustomize. UPDATE=1 writes it.
func TestOverlay(t *testing.T) {
	folder := t.TempDir()
	o := overlay{
		Namespace: "gossip-run-test", Image: "registry.example/gossip:1", Pods: 20, PerPod: 50,
		Machines: []string{"machine-1", "machine-2"}, Renewed: "2026-12-22T03:00:00Z",
	}
	if err := o.write(folder); err != nil {
		t.Fatal(err)
	}
	got := testfile.Read(t, filepath.Join(folder, "kustomization.yaml"))
	kept := filepath.Join("testdata", "kustomization.yaml")
	if os.Getenv("UPDATE") != "" {
		testfile.Write(t, kept, got)
	}
	want := testfile.Text(t, kept)
	if string(got) != want {
		t.Errorf("the overlay differs from %s; UPDATE=1 writes it:\n%s", kept, got)
	}
	if _, err := os.Stat(filepath.Join(folder, "base", "kustomization.yaml")); err != nil {
		t.Error(err)
	}
}
