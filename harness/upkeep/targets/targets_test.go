package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gossiprpc/harness/tasks"
	"gossiprpc/harness/tasks/terminal"
)

func TestWrongUse(t *testing.T) {
	for name, c := range map[string]struct {
		err  error
		want string
	}{
		"soak": {
			runSoak(t.Context(), io.Discard, []string{"BACKEND=local"}, "5s"),
			"soak 5s: want a duration of 30s or more, such as 20m",
		},
		"soak in containers": {
			runSoak(t.Context(), io.Discard, []string{"BACKEND=docker"}, "1m"),
			"BACKEND=docker: the soak test needs BACKEND=local",
		},
		"soak of many": {runSoak(t.Context(), io.Discard, []string{"NODES=64"}, "1m"), "NODES=64: the soak test needs 6 to 32"},
	} {
		if c.err == nil || !strings.Contains(c.err.Error(), c.want) || tasks.ExitStatus(c.err) != 2 {
			t.Errorf("%s: %v, want %q and exit code 2", name, c.err, c.want)
		}
	}
}

func TestGoTestFails(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := goTest(ctx, io.Discard, ".", nil, nil, "./none"); err == nil {
		t.Error("a run that could not start went well")
	}
}

// Tests of the module in TestSecondTry. first reports whether this is the first try.
const (
	preamble = `package tested
		import ("os"; "sync"; "testing")
		var lock sync.Mutex
		func first(t *testing.T) bool { return os.Mkdir(t.Name()+".tried", 0o700) == nil }
		func flaky(t *testing.T) { if first(t) { t.Error("busy") } }
		func TestSkipped(t *testing.T) { t.Skip() }
	`
	busy  = "func TestBusy(t *testing.T) { b := first(t); t.Run(`part`, func(t *testing.T) { if b { t.Fail() } }) }\n"
	wrong = "func TestWrong(t *testing.T) { t.Error(`wrong`) }\n"
	leaks = `var code int
		func TestMain(m *testing.M) { m.Run(); os.Exit(code) }
		func TestLeaks(t *testing.T) { code = 1 }`
	races = `func TestRace(t *testing.T) {
		if first(t) { os.Stderr.WriteString("WARNING: DATA RACE\n"); t.Fail() }
	}`
)

// TestSecondTry tests a module whose tests fail in different ways.
func TestSecondTry(t *testing.T) {
	flaky := func(n int) (tests string) {
		for i := range n {
			tests += fmt.Sprintf("func Test%d(t *testing.T) { flaky(t) }\n", i)
		}
		return tests
	}
	once := func(statement string) string {
		return "func TestOnce(t *testing.T) { if first(t) { " + statement + " } }\n"
	}
	for name, c := range map[string]struct {
		tests, counts, output string
		fails                 bool
	}{
		"passes then":    {busy, "2 passed, 0 failed, 1 skipped", "second try: tested.TestBusy/part\n", false},
		"never passes":   {busy + wrong, "2 passed, 1 failed", "failed: tested.TestWrong\n    x_test.go:8", true},
		"five fail":      {flaky(5), "5 passed, 0 failed", "second try: tested.Test4\n    x_test.go:5: busy", false},
		"six fail":       {flaky(6), "0 passed, 6 failed", "failed: tested.Test5", true},
		"panic":          {once("panic(1)"), "0 passed, 1 failed", "failed: tested.TestOnce", true},
		"data race":      {races, "0 passed, 1 failed", "failed: tested.TestRace", true},
		"fatal error":    {once("lock.Unlock()") + wrong, "1 passed, 0 failed", "cannot excuse", true},
		"exit":           {flaky(1) + once("os.Exit(3)") + wrong, "2 passed, 0 failed", "cannot excuse", true},
		"after the last": {leaks, "1 passed, 0 failed", "cannot excuse", true},
		"no build":       {"var _ = nothing", "0 passed, 0 failed", "undefined: nothing", true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir("../../..")
			dir := t.TempDir()
			for file, text := range map[string]string{"go.mod": "module tested\n", "x_test.go": preamble + c.tests} {
				if err := os.WriteFile(filepath.Join(dir, file), []byte(text), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			var out strings.Builder
			got, err := goTest(t.Context(), &out, dir, nil, []string{"-vet=off"}, ".")
			s := stages{out: &out, errs: []error{err}}
			err = s.conclude(terminal.On(&out), got)
			lines := strings.Split(strings.TrimSpace(out.String()), "\n")
			if (err != nil) != c.fails || !strings.HasPrefix(lines[len(lines)-1], c.counts) ||
				!strings.Contains(out.String(), c.output) {
				t.Errorf("error %v; want %q, and %q at the end of\n%s", err, c.output, c.counts, &out)
			}
		})
	}
}

// TestTwice lets a check of a folder fail some times.
func TestTwice(t *testing.T) {
	for fails, want := range []string{
		"1 calls, <nil>, []", "2 calls, <nil>, [nodes.python\nfailure 1\n]", "2 calls, failure 2, []",
	} {
		var got testCounts
		calls := 0
		err := got.twice(t.Context(), io.Discard, "nodes/python", func() error {
			if calls++; calls <= fails {
				return fmt.Errorf("failure %d", calls)
			}
			return nil
		})
		if said := fmt.Sprintf("%d calls, %v, %v", calls, err, got.unsteady); said != want {
			t.Errorf("it fails %d times: %s, want %s", fails, said, want)
		}
	}
}
