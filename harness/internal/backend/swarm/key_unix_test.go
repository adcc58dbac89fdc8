//go:build unix

package swarm

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness"
)

func TestTheKeyStaysOutOfTheRunsFolder(t *testing.T) {
	t.Chdir(t.TempDir())
	bin, run, temp := t.TempDir(), t.TempDir(), t.TempDir()
	const docker = "#!/bin/sh\n" + `echo "$(cat "$KEY") $KEY" >deployed`
	if err := os.WriteFile(filepath.Join(bin, "docker"), []byte(docker), 0o700); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", bin+":/usr/bin:/bin")
	t.Setenv("TMPDIR", temp)
	rr, _ := catalog.ByName("rr")
	spec := harness.ClusterSpec{Parameters: catalog.DefaultParameters(rr), Nodes: 3, Dir: run}
	if err := new(Backend).deploy(t.Context(), spec, "secret", true); err != nil {
		t.Fatal(err)
	}
	if got, err := os.ReadFile("deployed"); !strings.HasPrefix(string(got), "secret "+temp) {
		t.Errorf("docker got %q, %v; want the key in a file below %s", got, err, temp)
	}
	if left, err := os.ReadDir(temp); len(left) > 0 || err != nil {
		t.Errorf("left behind: %v, %v", left, err)
	}
}
