package commands

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gossiprpc/internal/needs"
)

// Mage builds the program without containers if Docker or the image is missing. The user must learn which.
func TestFallingBackToProcessesSaysWhy(t *testing.T) {
	needs.Unix(t, "a shell script as the docker command")
	for _, c := range []struct{ docker, image, want string }{
		{"", "", "Docker is not installed"},
		{"echo 'Cannot connect to the Docker daemon' >&2; exit 1", "", "Cannot connect to the Docker daemon"},
		{`[ "$1" = version ]`, "", "the image gossip is missing; `go tool mage image` builds it"},
		{`[ "$1" = version ]`, "mine", "the image mine is missing"},
		{"true", "", "built without containers"},
	} {
		path := t.TempDir()
		t.Setenv("PATH", path)
		if c.docker != "" {
			if err := os.WriteFile(filepath.Join(path, "docker"), []byte("#!/bin/sh\n"+c.docker+"\n"), 0o700); err != nil {
				t.Fatal(err)
			}
		}
		var out strings.Builder
		o, err := demoOptions(t, &out, []string{"RUNS=" + t.TempDir(), "IMAGE=" + c.image})
		said := strings.Join(strings.Fields(out.String()), " ")
		if err != nil || o.Backend.Name() != "local" || !strings.Contains(said, c.want) ||
			strings.Contains(said, "built without") != (c.docker == "true") {
			t.Errorf("docker %q: %v, want local processes and only the reason %q:\n%s", c.docker, err, c.want, &out)
		}
	}
}
