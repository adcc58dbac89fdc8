package commands

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"gossiprpc/harness/internal/simtest"
)

func TestInstantsAreSecondsSinceTheStart(t *testing.T) {
	for text, want := range map[string]time.Duration{
		"21.4s": 21400 * time.Millisecond, "21.4": 21400 * time.Millisecond, "0": 0,
		"1m30s": 90 * time.Second, "250ms": 250 * time.Millisecond,
	} {
		if got, err := instant(text); err != nil || got != want {
			t.Errorf("%s: %v, error %v, want %v", text, got, err, want)
		}
	}
	for _, text := range []string{"", "soon", "-1s", "-1", "5x", "NaN", "1e300"} {
		if got, err := instant(text); exitOf(err) != exitUnknown {
			t.Errorf("%q: %v, error %v", text, got, err)
		}
	}
}

// TestReplayHasTheClockOfTheTerminal asks about the moments just before and after a kill in the run's log.
func TestReplayHasTheClockOfTheTerminal(t *testing.T) {
	run := simtest.Run(t, simtest.Options(t, 1), "test.txt", "cluster 4 rr\nsleep 20s\nkill node4\nsleep 5s\n")
	log, err := os.ReadFile(filepath.Join(run.Folder, "log.txt"))
	if err != nil || !regexp.MustCompile(`20\.0+ ?s? +kill node4`).Match(log) {
		t.Fatalf("no kill at 20 s in the log: %v\n%s", err, log)
	}
	for when, killed := range map[string]bool{"19.9s": false, "20.1s": true} {
		var out strings.Builder
		err := ReplayAt(t.Context(), &out, run.Folder, when, "node4")
		if err != nil || strings.Contains(out.String(), "killed") != killed {
			t.Errorf("at %s: want killed %v, got error %v and\n%s", when, killed, err, &out)
		}
	}
}

func TestReplayOfNothing(t *testing.T) {
	if err := ReplayWhy(t.Context(), io.Discard, "", "node6"); exitOf(err) != exitUnknown || !strings.Contains(err.Error(), "replay RUN why") {
		t.Errorf("without a run: %v", err)
	}
	if err := Replay(t.Context(), io.Discard, t.TempDir()); exitOf(err) != exitUnknown {
		t.Errorf("an empty folder: %v", err)
	}
}

func exitOf(err error) int {
	var e interface{ ExitStatus() int }
	if errors.As(err, &e) {
		return e.ExitStatus()
	}
	return -1
}
