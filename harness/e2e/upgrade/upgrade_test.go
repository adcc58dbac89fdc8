package upgrade

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/local"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/harness/internal/support/tools"
	"gossiprpc/harness/scenario"
	"gossiprpc/internal/buildinfo"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/recording"
)

const previousRelease, previousCommit = "1.3.0", "1f14f885"

// oneWay starts each process once more, and so changes its release. The crash finds two nodes of each release.
const oneWay = `
REPLACE node1
REPLACE node2
[monitor] restart provider
[monitor] await settled
kill node5
await dead node5
restart node5
await alive node5
REPLACE node3
REPLACE node4
[monitor] restart monitor
await settled
expect alive others
`

func TestRollingUpgradeAndRollback(t *testing.T) {
	needs.Minutes(t)
	needs.Unix(t, "a shell")
	programs := changingPrograms(t)
	for _, detector := range []string{"brr", "brr+agree", "brr monitor=off", "swim", "library"} {
		t.Run(detector, func(t *testing.T) {
			needs.Processes(t)
			o := scenario.DefaultOptions()
			o.Backend, o.Runs, o.Speed = &local.Backend{Programs: programs}, t.TempDir(), 4
			steps := strings.ReplaceAll(oneWay, "REPLACE", "rollout")
			switch detector {
			case "brr": // these nodes cannot leave
				steps = strings.ReplaceAll(oneWay, "REPLACE", "await settled\nrestart")
			case "library":
				o.Speed = 1
			}
			out := simtest.Run(t, o, "upgrade.txt", "cluster 5 "+detector+"\nawait settled"+steps+steps)
			if out.Verdict != harness.Pass {
				log, err := os.ReadFile(filepath.Join(out.Folder, "log.txt"))
				t.Fatalf("%s: %v\n%s%v", out.Verdict, out.Reasons, log, err)
			}
			processes := strings.Fields("node1 node2 node3 node4 node5")
			if detector == "brr" || detector == "brr+agree" {
				processes = append(processes, harness.Monitor, harness.Provider)
			}
			wantReleases(t, out.Folder, processes)
		})
	}
}

// changingPrograms returns a folder of programs that run this source in the second life of a process, and otherwise
// the previous release. The name of the flight record says which life it is.
func changingPrograms(t *testing.T) string {
	t.Helper()
	present, err := local.Build(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	source, previous, changing := t.TempDir(), t.TempDir(), t.TempDir()
	_, err = tools.Output(t.Context(), "git", "cat-file", "-e", previousCommit)
	needs.Present(t, "the history of Git", err)
	for _, c := range [][]string{
		{"git", "clone", "--quiet", "--shared", "--no-checkout", "../../..", source},
		{"git", "-C", source, "checkout", "--quiet", previousCommit},
		{"go", "build", "-C", source, "-trimpath", "-o", previous + "/", "./monitor", "./provider", "./gossipnode"},
	} {
		if _, err := tools.Output(t.Context(), c[0], c[1:]...); err != nil {
			t.Fatal(err)
		}
	}
	const script = "#!/bin/sh\ncase \"$*\" in *-2.rec*) exec %q \"$@\" ;; esac\nexec %q \"$@\"\n"
	for _, name := range []string{"monitor", "provider", "gossipnode"} {
		text := fmt.Appendf(nil, script, filepath.Join(present, name), filepath.Join(previous, name))
		if err := os.WriteFile(filepath.Join(changing, name), text, 0o700); err != nil {
			t.Fatal(err)
		}
	}
	return changing
}

// wantReleases checks that each process has run the previous release, this one, and the previous one again.
func wantReleases(t *testing.T, folder string, processes []string) {
	t.Helper()
	for _, name := range processes {
		for i, want := range []string{previousRelease, buildinfo.Release, previousRelease} {
			file, err := os.Open(harness.ClusterSpec{Dir: folder}.RecordFile(name, i+1))
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { file.Close() })
			r, err := recording.NewReader(file)
			if err != nil {
				t.Fatal(err)
			}
			if !strings.HasPrefix(r.Header.Version, want) {
				t.Errorf("%s is from %s, want %s", file.Name(), r.Header.Version, want)
			}
		}
	}
}
