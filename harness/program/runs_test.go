package program

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// The manual writes a run as runs/*-single-brr-8. The shell expands that to all such runs, or on Windows not at all.
func TestCommandsTakeTheNewestOfSeveralRuns(t *testing.T) {
	t.Chdir(t.TempDir())
	gossiprpc := func(args ...string) (out, notes string, code int) {
		var stdout, stderr strings.Builder
		code = run(args, &stdout, &stderr)
		return stdout.String(), stderr.String(), code
	}
	// The names sort neither by length nor by their end as the times do.
	older, newest := filepath.Join("runs", "20260101-120000-single-rr-4"), filepath.Join("runs", "20260101-120001-a")
	for _, name := range []string{newest, older} {
		if _, notes, code := gossiprpc(strings.Fields("scenario single --backend sim --protocol rr --nodes 4 --runs new")...); code != 0 {
			t.Fatal(notes)
		}
		made, _ := filepath.Glob("new/*-single-rr-4") // the pattern is valid
		if err := os.MkdirAll("runs/chaos", 0o755); err != nil || os.Rename(made[0], name) != nil {
			t.Fatalf("cannot move %s: %v", made, err)
		}
	}
	if err := os.WriteFile("runs/junit.xml", nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for _, command := range []string{"replay RUN", "replay RUN why node4", "replay RUN AT 20s node1", "export RUN"} {
		with := func(runs string) []string { return strings.Fields(strings.Replace(command, "RUN", runs, 1)) }
		want, notes, code := gossiprpc(with(newest)...)
		if code != 0 || notes != "" {
			t.Fatalf("%s: exit code %d, %s", command, code, notes)
		}
		for _, runs := range []string{older + " " + newest, newest + " " + older + " runs/chaos runs/junit.xml", "runs/*"} {
			got, notes, code := gossiprpc(with(runs)...)
			if code != 0 || got != want || notes != "Taking the newest of 2 runs: "+newest+"\n" {
				t.Errorf("%s: exit code %d, %q, %s\nwant the answer for %s: %s", with(runs), code, notes, got, newest, want)
			}
		}
		for runs, want := range map[string]string{older + " runs/typo": "runs/typo", "runs/*-brr-8": "runs/*-brr-8"} {
			if _, notes, code := gossiprpc(with(runs)...); code != exitWrongUse || !strings.Contains(notes, want) {
				t.Errorf("%s: exit code %d, %q, want a refusal that names %s", with(runs), code, notes, want)
			}
		}
	}
}

func TestNewestOfRunsWithinASecond(t *testing.T) {
	t.Chdir(t.TempDir())
	for i, script := range []string{"single", "revive", "simultaneous", "revive"} {
		var notes strings.Builder
		if run(strings.Fields("scenario "+script+" --backend sim --nodes 4 --runs new"), io.Discard, &notes) != 0 {
			t.Fatal(&notes)
		}
		made, _ := filepath.Glob("new/*-4") // the pattern is valid
		want := fmt.Sprint("20260101-120000-", script, "-", i)
		if err := os.Rename(made[0], want); err != nil {
			t.Fatal(err)
		}
		if got, err := newestRun(io.Discard, []string{"2026*"}); got != want {
			t.Errorf("took %s, %v, want %s", got, err, want)
		}
	}
}
