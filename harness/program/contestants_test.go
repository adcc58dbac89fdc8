package program

import (
	"cmp"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"gossiprpc/harness/internal/backend/docker"
	"gossiprpc/internal/needs"
)

// TestBrokenContestants runs the folders in testdata/contestants through each command that takes a contestant. A trial
// of compare restarts no member, so compare cannot meet the defect of mute.
func TestBrokenContestants(t *testing.T) {
	needs.Minutes(t)
	needs.Containers(t)
	image := cmp.Or(os.Getenv(needs.Image), "gossip")
	needs.Present(t, "Docker with the image", (&docker.Backend{Image: image}).Available(t.Context()))
	data, err := filepath.Abs("testdata/contestants")
	if err != nil {
		t.Fatal(err)
	}
	const compare = " --conditions crash --repeat 1 --calm 2s"
	for i, c := range []struct {
		line   string // @ stands for the folder with the test data
		status int
		want   string
	}{
		{"scenario @/calm.txt --node @/early-end", 1, "node2 is running, but .* declared it failed"},
		{"measure @/calm.txt --node @/early-end --repeat 1", 1, "node2 is running, but .* declared it failed"},
		{"compare @/early-end" + compare, 2, "Unknown: .* node2 may never have joined: considered failed by all"},
		{"scenario @/restart.txt --node @/mute", 1, "node2 said nothing about node4"},
		{"measure @/restart.txt --node @/mute --repeat 1", 1, "node2 said nothing about node4"},
		{"scenario revive --node @/mute", 1, "node4 has said nothing since its start"},
		{"scenario @/restart.txt --node @/leader", 1, "only node1 said down"},
		// Seed 1 would kill the leader.
		{"compare @/leader --seed 2" + compare, 0, `(?s)nodes +some .*at most 1 of 3 members reported the death`},
	} {
		t.Run(strings.ReplaceAll(c.line, "@/", ""), func(t *testing.T) {
			t.Parallel()
			prefix := "gossip-broken-" + strconv.Itoa(i) + "-"
			args := append(strings.Fields(c.line), "--nodes=4", "--image="+image, "--prefix="+prefix)
			for k := range args {
				args[k] = strings.Replace(args[k], "@", data, 1)
			}
			cmd := started(t, args...)
			cmd.Env = append(os.Environ(), asProgram+"=1")
			out, err := cmd.CombinedOutput()
			text := strings.Join(strings.Fields(string(out)), " ") // long lines are folded
			if cmd.ProcessState.ExitCode() != c.status || !regexp.MustCompile(c.want).MatchString(text) {
				t.Errorf("%v, want status %d and %q in\n%s", err, c.status, c.want, out)
			}
		})
	}
}
