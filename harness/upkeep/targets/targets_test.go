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

func TestReportCountsAndPrintsLikeGoTest(t *testing.T) {
	events := `{"Action":"build-output","ImportPath":"a","Output":"a.go:1: broken\n"}
{"Action":"output","Package":"p","Test":"TestA","Output":"=== RUN TestA\n"}
{"Action":"pass","Package":"p","Test":"TestA"}
{"Action":"skip","Package":"p","Test":"TestB"}
{"Action":"output","Package":"p","Output":"ok  \tp\t0.1s\n"}
{"Action":"pass","Package":"p"}
{"Action":"output","Package":"q","Test":"TestC","Output":"    q_test.go:1: it is wrong\n"}
{"Action":"output","Package":"q","Test":"TestC","Output":"--- FAIL: TestC (0.00s)\n"}
{"Action":"fail","Package":"q","Test":"TestC"}
{"Action":"output","Package":"q","Output":"FAIL\tq\t0.1s\n"}
{"Action":"fail","Package":"q"}
no JSON
`
	var out strings.Builder
	got := report(&out, strings.NewReader(events))
	counted := fmt.Sprint(got.passed, got.failed, got.skipped, got.failures, got.broken)
	if want := "1 1 1 [q.TestC\n    q_test.go:1: it is wrong\n] []"; counted != want {
		t.Errorf("counted %s, want %s", counted, want)
	}
	for _, want := range []string{"broken", "ok  \tp", "it is wrong", "FAIL\tq", "no JSON"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("%s\nlacks %q", out.String(), want)
		}
	}
	if strings.Contains(out.String(), "RUN TestA") {
		t.Error("it prints what a package that passed has said")
	}
}

func TestGoTestFails(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := goTest(ctx, io.Discard, nil, "./none"); err == nil {
		t.Error("a run that could not start went well")
	}
}

// TestSecondTry tests a module with a test that fails the first time, and others that fail for good.
func TestSecondTry(t *testing.T) {
	const busy = `func TestBusy(t *testing.T) {
		t.Run("part", func(t *testing.T) {
			if os.Mkdir("tried", 0o700) == nil {
				t.Error("the machine was busy")
			}
		})
	}
	func TestCalm(t *testing.T) {}
	`
	for name, c := range map[string]struct {
		tests, want string
		fails       bool
	}{
		"passes then": {busy, "3 passed, 0 failed, [tested.TestBusy/part\n    tested_test.go:6: the machine was busy\n tested.TestBusy\n]", false},
		"one ends the others": {"func TestEarly(t *testing.T) { if os.Mkdir(\"early\", 0o700) == nil { t.Error(\"busy\") } }\n" +
			"func TestExit(t *testing.T) { os.Exit(3) }", "0 passed, 1 failed, []", true},
		"never passes": {busy + `func TestWrong(t *testing.T) { t.Error("wrong") }`, "3 passed, 1 failed, [tested.TestBusy/part\n    tested_test.go:6: the machine was busy\n tested.TestBusy\n]", true},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			for file, text := range map[string]string{
				"go.mod":         "module tested\n",
				"tested_test.go": "package tested\nimport (\"os\"; \"testing\")\n" + c.tests,
			} {
				if err := os.WriteFile(filepath.Join(dir, file), []byte(text), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			var out strings.Builder
			got, err := goTest(t.Context(), &out, []string{"-C", dir}, ".")
			said := fmt.Sprintf("%d passed, %d failed, %v", got.passed, got.failed, got.unsteady)
			if said != c.want || (err != nil) != c.fails {
				t.Errorf("%s, error %v; want %s\n%s", said, err, c.want, &out)
			}
		})
	}
}

func TestNoSecondTry(t *testing.T) {
	failed := func(test, said string) tally { return tally{failures: []failure{{"p", test, []string{said}}}} }
	all := tally{}
	for i := range maxAgain {
		all = all.plus(failed(fmt.Sprint("Test", i), "").plus(failed(fmt.Sprintf("Test%d/part", i), "")))
	}
	for name, c := range map[string]struct {
		t    tally
		want bool
	}{
		"nothing failed":     {tally{}, false},
		"some tests":         {all, true},
		"many tests":         {all.plus(failed("TestMore", "")), false},
		"a panic":            {failed("TestA", "panic: it is nil [recovered]\n"), false},
		"a timeout":          {failed("TestA", "panic: test timed out after 10m0s\n"), false},
		"a race":             {failed("TestA", "    testing.go:1490: race detected during execution of test\n"), false},
		"a package, no test": {all.plus(tally{broken: []string{"q"}}), false},
	} {
		if got := c.t.mayTryAgain(); got != c.want {
			t.Errorf("%s: second try %v, want %v", name, got, c.want)
		}
	}
}

// TestTwice lets a check of a folder fail some times.
func TestTwice(t *testing.T) {
	for fails, want := range []string{
		"1 calls, <nil>, []", "2 calls, <nil>, [nodes.python\nfailure 1\n]", "2 calls, failure 2, []",
	} {
		var got tally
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
