package commands

import (
	"io"
	"slices"
	"testing"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/kubernetes"
	"gossiprpc/harness/internal/backend/local"
	"gossiprpc/harness/scenario"
	"gossiprpc/harness/sim"
)

// Scripts that need what a backend cannot do are not run there, because their result would be unknown.
func TestScriptsOfABackend(t *testing.T) {
	cuts, partitions, encrypts := "one-way", "cut-off", "tls"
	for _, c := range []struct {
		backend harness.Backend
		without []string
	}{
		{&sim.Backend{}, []string{encrypts}},
		{&local.Backend{}, []string{cuts, partitions}},
		{&kubernetes.Backend{}, []string{cuts, partitions}},
	} {
		o := scenario.DefaultOptions()
		o.Backend = c.backend
		scripts, err := OtherScripts(io.Discard, o)
		if err != nil {
			t.Fatal(err)
		}
		for _, script := range []string{cuts, partitions, encrypts, "pause"} {
			if slices.Contains(scripts, script) == slices.Contains(c.without, script) {
				t.Errorf("%s runs %v: want all but %v", c.backend.Name(), scripts, c.without)
			}
		}
	}
}
