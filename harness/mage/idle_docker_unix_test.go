//go:build unix

package mage

import (
	"os"
	"path/filepath"
	"testing"
)

// In its Resource Saver mode, Docker Desktop lists images, but does not find them by name.
func TestAnIdleDockerDesktopMayRunContainers(t *testing.T) {
	bin := t.TempDir()
	const docker = "#!/bin/sh\n" + `case "$*" in "image ls "*" gossip") echo 1 ;; "image ls "*) ;; *) exit 1 ;; esac`
	if err := os.WriteFile(filepath.Join(bin, "docker"), []byte(docker), 0o700); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", bin)
	t.Setenv("BACKEND", "")
	t.Setenv("NODE_IMAGE", "")
	for image, want := range map[string]bool{"": true, "missing": false} {
		t.Setenv("IMAGE", image)
		if got := mayUseContainers(t.Context()); got != want {
			t.Errorf("IMAGE=%s: got %t, want %t", image, got, want)
		}
	}
}
