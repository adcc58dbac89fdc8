package scenario

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"gossiprpc/harness"
)

func openSession(t *testing.T, b *fakeBackend) *Session {
	t.Helper()
	o := SeededOptions()
	o.Backend, o.Runs, o.Name, o.Speed = b, t.TempDir(), "mine", 2
	s, err := Open(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// TestTry checks that a session continues after an unmet expectation and that its
// verdict includes it.
func TestTry(t *testing.T) {
	s := openSession(t, goodBackend())
	for _, c := range []struct {
		line string
		met  bool
	}{
		{"await joined", true},
		{"kill node3", true},
		{"await dead node3", true},
		{"expect alive node3", false},
		{"sleep 4s", true},
	} {
		if met, err := s.Try(c.line); err != nil || met != c.met {
			t.Errorf("%s: %v, %v", c.line, met, err)
		}
	}
	for _, line := range []string{"exec rm", "kil node3", "kill"} {
		if _, err := s.Try(line); !errors.Is(err, ErrScript) {
			t.Errorf("%s: %v, want %v", line, err, ErrScript)
		}
	}
	if err := s.Do("await joined"); !errors.Is(err, ErrScript) {
		t.Errorf("Do waits: %v", err)
	}
	if _, err := s.Try("kill node9"); err == nil {
		t.Error("there is no node9")
	}
	if all, excused := s.Verdicts(); all != 1 || len(excused) > 0 {
		t.Errorf("%d verdicts, excused %v", all, excused)
	}
	s.Wrong("it rained")
	verdict, reasons := s.Judge(nil)
	want := "expect alive node3: expected alive, but the monitor has declared node3 failed; it rained"
	if text := strings.Join(reasons, "; "); verdict != harness.Fail || text != want {
		t.Errorf("%s because of %q, want %q", verdict, text, want)
	}
	if !strings.HasSuffix(s.Script(), "kill node3\nawait dead node3\nsleep 4s\n") {
		t.Errorf("script:\n%s", s.Script())
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	var kept Outcome
	text, err := os.ReadFile(filepath.Join(s.Folder(), "verdict.json"))
	if err := errors.Join(err, json.Unmarshal(text, &kept)); err != nil || kept.Verdict != harness.Fail || kept.Name != "mine" {
		t.Errorf("verdict.json: %v, %s", err, text)
	}
}

// TestDuring checks that verdicts are watched while a function runs.
func TestDuring(t *testing.T) {
	b := goodBackend()
	b.wrongly, b.wronglyFrom, b.wronglyFor = "node3", 5*time.Second, 100*time.Hour
	s := openSession(t, b)
	err := s.During(func() {
		for deadline := time.Now().Add(10 * time.Second); time.Now().Before(deadline); {
			if log, err := os.ReadFile(filepath.Join(s.Folder(), "log.txt")); err != nil || strings.Contains(string(log), wrongWord) {
				return
			}
		}
	})
	if err != nil {
		t.Error(err)
	}
	if verdict, reasons := s.Judge(nil); verdict != harness.Fail {
		t.Errorf("%s because of %q", verdict, reasons)
	}
	if err := s.Close(); err != nil {
		t.Error(err)
	}
}

// TestWaitReportsVerdicts checks that a session reports a verdict when it comes, not at the next command.
func TestWaitReportsVerdicts(t *testing.T) {
	o := SeededOptions()
	o.Backend, o.Runs = goodBackend(), t.TempDir()
	var last string
	o.Progress = Events(func(_ time.Duration, text string) { last = text })
	s, err := Open(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	if err := s.Do("kill node3"); err != nil {
		t.Fatal(err)
	}
	for range 100 {
		if _, err := s.Wait(); err != nil {
			t.Fatal(err)
		}
	}
	if want := "the monitor declares node3 failed (12.0 s after the kill)"; last != want {
		t.Errorf("the last message is %q, want %q", last, want)
	}
	if err := s.Close(); err != nil {
		t.Error(err)
	}
}
