package commands

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/scenario"
	"gossiprpc/internal/needs"
)

func simulatedDemo(t *testing.T, more ...string) (printed string, outcome scenario.Outcome) {
	t.Helper()
	var out strings.Builder
	runs := t.TempDir()
	in := settings.From(append(more, "BACKEND=sim", "RUNS="+runs))
	if err := in.Run(t.Context(), &out, "demo", PlayDemo); err != nil {
		t.Fatalf("%v: %v\n%s", more, err, &out)
	}
	files, _ := filepath.Glob(filepath.Join(runs, "*", "verdict.json"))
	text, err := os.ReadFile(files[0])
	if err = errors.Join(err, json.Unmarshal(text, &outcome)); err != nil {
		t.Fatal(err)
	}
	return out.String(), outcome
}

// TestDemosFirstMinute checks in virtual time when the demo's first node dies, when the demo ends, and what it says.
func TestDemosFirstMinute(t *testing.T) {
	needs.Seconds(t)
	timed := regexp.MustCompile(`(?m)^ *([\d.]+) s +(.*)`)
	plain := regexp.MustCompile(`^(starting|kill|restart|the monitor declares) |heard of each other|suspect|` +
		`learn of the return|is back|heartbeats to spread`)
	for seed := range 10 {
		printed, outcome := simulatedDemo(t, fmt.Sprint("SEED=", seed+1))
		for _, line := range timed.FindAllStringSubmatch(printed, -1) {
			at, _ := strconv.ParseFloat(line[1], 64)
			if !plain.MatchString(line[2]) || len(line[0]) > 80 || line[2] == "kill node7" && at > 15 {
				t.Errorf("seed %d: %s", outcome.Seed, line[0])
			}
		}
		if got := strings.Count(printed, "misses its turn or is silent for"); got != 1 {
			t.Errorf("seed %d: the reason for suspicions stands %d times, want once", outcome.Seed, got)
		}
		for _, want := range []string{"s  kill node7\n", "node7 is suspected by ", "not yet by "} {
			if !strings.Contains(printed, want) || outcome.Took > 75*time.Second || outcome.Cases[0].AtRest {
				t.Fatalf("took %v, want 75 s at most, and %q:\n%s", outcome.Took, want, printed)
			}
		}
	}
	if printed, outcome := simulatedDemo(t, "--begin=settled", "SEED=1"); !outcome.Cases[0].AtRest {
		t.Errorf("--begin settled:\n%s", printed)
	}
}
