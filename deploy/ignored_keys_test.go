package deploy

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
)

// The manual's commands write these files into the clone.
func TestGitIgnoresKeys(t *testing.T) {
	needs.Program(t, "git", "--version")
	rules := testfile.Read(t, "../.gitignore")
	clone := t.TempDir()
	testfile.Write(t, filepath.Join(clone, ".gitignore"), rules)
	git := func(args ...string) error {
		return exec.CommandContext(t.Context(), "git", append([]string{"-C", clone}, args...)...).Run()
	}
	if err := git("init"); err != nil {
		t.Fatal(err)
	}
	const secrets = "cluster.key deploy/cluster.key new.key certs/ca-key.pem certs/node1-key.pem mine/ca-key.pem"
	for file := range strings.FieldsSeq(secrets) {
		if err := git("-c", "core.excludesFile=", "check-ignore", file); err != nil {
			t.Errorf("%s is not ignored: %v", file, err)
		}
	}
}
