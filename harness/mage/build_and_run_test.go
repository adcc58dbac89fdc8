package mage

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestProgress checks that a build is announced once, and that the compiler's errors are kept.
func TestProgress(t *testing.T) {
	for _, c := range []struct{ said, printed, mistakes string }{
		{"", "", ""},
		{"internal/byteorder\ngithub.com/x/y-z\n", "building demo, up to a minute the first time\n", ""},
		{
			"go: downloading a/b v1.0.0\na/b\n",
			"go: downloading a/b v1.0.0\nbuilding demo, up to a minute the first time\n", "",
		},
		{
			"a/b\n# a/c\nc/c.go:3:1: undefined: x\n", "building demo, up to a minute the first time\n",
			"# a/c\nc/c.go:3:1: undefined: x",
		},
	} {
		out, err := os.Create(filepath.Join(t.TempDir(), "out"))
		if err != nil {
			t.Fatal(err)
		}
		mistakes := progress(out, strings.NewReader(c.said), "demo")
		printed, err := os.ReadFile(out.Name())
		if err != nil || out.Close() != nil || string(printed) != c.printed || mistakes != c.mistakes {
			t.Errorf("%q: printed %q, mistakes %q, %v", c.said, printed, mistakes, err)
		}
	}
}

func TestMayUseContainers(t *testing.T) {
	t.Setenv("NODE_IMAGE", "")
	for backend, want := range map[string]bool{"local": false, "sim": false, "docker": true, "swarm": true, "kubernetes": true} {
		t.Setenv("BACKEND", backend)
		if got := mayUseContainers(t.Context()); got != want {
			t.Errorf("BACKEND=%s: %v, want %v", backend, got, want)
		}
	}
	t.Setenv("BACKEND", "")
	t.Setenv("PATH", t.TempDir()) // no docker command
	t.Setenv("DOCKER_HOST", "tcp://127.0.0.1:1")
	if !mayUseContainers(t.Context()) {
		t.Error("DOCKER_HOST is set, and containers are left out")
	}
}
