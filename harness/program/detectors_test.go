package program

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"gossiprpc/gossipnode/door"
	"gossiprpc/internal/needs"
)

// waiting is a detector whose steps last until the channel is closed.
type waiting chan struct{}

func (waiting) Deadline() time.Time                        { return time.Time{} }
func (w waiting) Step(time.Time, door.Event) []door.Effect { <-w; return nil }

func TestADetectorThatDoesNotReturnIsNamed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, began := make(waiting), time.Now()
		var got error
		k := watched(door.Kind{Name: "mine", New: func(door.Node) door.Detector { return w }}, func(err error) {
			got = err
			close(w)
		})
		k.New(door.Node{Self: "node2:5000", Seed: 7}).Step(began, door.Tick{})
		const want = "detector mine on node2:5000, seed 7: it has not returned for 5 s"
		if got.Error() != want || time.Since(began) != 5*time.Second {
			t.Errorf("after %v: %v, want %s", time.Since(began), got, want)
		}
	})
}

// TestNewDetector builds the module that "new detector" writes, and runs its detector as processes.
func TestNewDetector(t *testing.T) {
	needs.Seconds(t)
	dir := filepath.Join(t.TempDir(), "my detectors", "mine")
	var said strings.Builder
	if code := run([]string{"new", "detector", dir, "--source", "../.."}, &said, &said); code != 0 {
		t.Fatalf("exit code %d: %s", code, &said)
	}
	cmd := exec.CommandContext(t.Context(), "go", "run", "-tags=light", ".", "scenario", "single",
		"--protocol=mine:misses=5", "--backend=local", "--nodes=4", "--speed=4", "--live-page=off")
	cmd.Dir, cmd.Env = dir, append(os.Environ(), "GOWORK=off")
	out, err := cmd.CombinedOutput()
	if err != nil || !strings.Contains(string(out), "mine:misses=5,") {
		t.Errorf("%v\n%s", err, out)
	}
	if !strings.Contains(string(out), "see it: go run . open ") {
		t.Errorf("want a command without the temporary program:\n%s", out)
	}
	for want, args := range map[string][]string{
		"exists already":           {dir, "--source", "../.."},
		"there is a detector swim": {filepath.Join(dir, "SWIM")},
		"want a lower-case letter": {filepath.Join(dir, "a_b")},
		"want --source":            {filepath.Join(dir, "other"), "--source", dir},
	} {
		said.Reset()
		code := run(append([]string{"new", "detector"}, args...), &said, &said)
		if code != exitWrongUse || !strings.Contains(said.String(), want) {
			t.Errorf("%v: exit code %d: %s; want %s", args, code, &said, want)
		}
	}
}
