package interop

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"testing"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/docker"
	"gossiprpc/harness/internal/backend/image"
	"gossiprpc/harness/scenario"
	"gossiprpc/internal/needs"
)

// TestMixed runs every mix with two of the protocols, and every protocol with at least two mixes. The
// command "go tool mage interop:mixed local" runs them all, which takes twice as long. The runs come one after
// the other. They have a fifth of the original's intervals, and processes that wait for a processor would look dead.
func TestMixed(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("no signals there")
	}
	needs.Minutes(t)
	needs.Processes(t)
	needPython(t)
	for i, mix := range Mixes() {
		for j, spec := range protocol.All() {
			if (i+j)%2 != 0 {
				continue
			}
			t.Run(mix.Name+"/"+spec.Name, func(t *testing.T) {
				o := DefaultOptions()
				o.Runs = t.TempDir()
				report, err := Run(t.Context(), o, mix, spec)
				if err != nil {
					t.Fatal(err)
				}
				for _, c := range report.Cases {
					t.Logf("%s: %s after %.1f s %s", c.Name, c.Verdict, c.Took.Seconds(), c.Note)
				}
				if report.Verdict != harness.Pass {
					t.Errorf("%s: %q", report.Verdict, report.Reasons)
				}
			})
		}
	}
}

// standInImage has the stand-ins under the original's file names. They run five times as fast as the original.
const standInImage = `FROM %s
USER root
COPY . .
RUN printf '#!/bin/sh\nexec python3 -B "$@" --heartbeat 200ms --gossip 600ms --fail 2s\n' >/usr/local/bin/python && \
	chmod +x /usr/local/bin/python && cp node.py gossip_server.py
USER app_user
`

// TestMixedInContainers runs the three cases with Python nodes in half of the containers.
func TestMixedInContainers(t *testing.T) {
	needs.Containers(t)
	needs.Present(t, "Docker and the image", new(docker.Backend).Available(t.Context()))
	base, err := image.Provide(t.Context(), t.Output(), "", "gossip", []string{"python3"})
	if err != nil {
		t.Fatal(err)
	}
	const name = "gossip-test-python"
	build := exec.CommandContext(t.Context(), "docker", "build", "--force-rm", "-t", name, "-f", "-",
		"../backend/python/standins")
	build.Stdin = strings.NewReader(fmt.Sprintf(standInImage, base))
	if said, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, said)
	}
	o := DefaultOptions()
	o.Runs, o.Progress = t.TempDir(), scenario.NewPrinter(t.Output())
	o.Start = func(m Mix) harness.Backend { return Docker{Mix: m, Image: name, Prefix: "gossip-test-mixed-"} }
	brr, _ := catalog.ByName("brr")
	report, err := Run(t.Context(), o, Mixes()[0], brr)
	if err != nil || report.Verdict != harness.Pass || len(report.Cases) != 4 {
		t.Errorf("%v: %s after %d cases: %q", err, report.Verdict, len(report.Cases), report.Reasons)
	}
}

// TestMixedSettles checks that a mixed cluster settles, although Python nodes cannot tell whether
// they have settled.
func TestMixedSettles(t *testing.T) {
	needs.Seconds(t)
	if runtime.GOOS == "windows" {
		t.Skip("no signals there")
	}
	needPython(t)
	mix := Mixes()[0]
	o := scenario.DefaultOptions()
	o.Backend, o.Protocol, o.Speed, o.Seed, o.Runs = Backend{Mix: mix}, "brr", 5, 1, t.TempDir()
	var progress strings.Builder
	o.Progress = scenario.NewPrinter(&progress)
	out, err := scenario.Run(t.Context(), o, "settled.txt",
		[]byte("cluster 4 $PROTOCOL\nawait settled\nexpect alive others\n"))
	if err != nil || out.Verdict != harness.Pass {
		t.Errorf("%s: %v %v\n%s", out.Verdict, out.Reasons, err, progress.String())
	}
	if !strings.Contains(progress.String(), "node2 node4 cannot tell whether they have settled") {
		t.Errorf("nobody was said to be unable to tell:\n%s", progress.String())
	}
}

func TestMixesAreAllThatWasAskedFor(t *testing.T) {
	for name, want := range map[string]struct {
		python   int // out of 8 nodes
		monitor  bool
		provider bool
	}{
		"half": {4, false, false}, "nodes": {0, true, true}, "monitor": {8, false, true},
		"provider": {8, true, false}, "node": {7, true, true},
	} {
		i := slices.IndexFunc(Mixes(), func(m Mix) bool { return m.Name == name })
		if i < 0 {
			t.Errorf("no mix %s", name)
			continue
		}
		m := Mixes()[i]
		if 8-m.golang(8) != want.python || m.Python(harness.Monitor) != want.monitor ||
			m.Python(harness.Provider) != want.provider {
			t.Errorf("%s: %d of 8 nodes are Go's", name, m.golang(8))
		}
	}
}

func TestWithoutPython(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	if _, err := NewPython(t.TempDir()); !errors.Is(err, ErrNoPython) {
		t.Errorf("%v, want %v", err, ErrNoPython)
	}
	if _, err := (Backend{}).Start(t.Context(), harness.ClusterSpec{Dir: os.TempDir()}); !errors.Is(err, ErrNoPython) {
		t.Errorf("%v, want %v", err, ErrNoPython)
	}
}
