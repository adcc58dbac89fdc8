package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"gossiprpc/harness/internal/commands"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/support/tools"
	"gossiprpc/internal/needs"
)

func TestWrongUse(t *testing.T) {
	for name, c := range map[string]struct {
		err  error
		want string
	}{
		"soak": {
			runSoak(t.Context(), io.Discard, settings.From([]string{"BACKEND=local"}), "5s"),
			"soak 5s: want a duration of 30s or more, such as 20m",
		},
		"soak in containers": {
			runSoak(t.Context(), io.Discard, settings.From([]string{"BACKEND=docker"}), "1m"),
			"BACKEND=docker: the soak test needs BACKEND=local",
		},
		"no tool":          {runTool(mageTargetInput{args: []string{"sok"}}), `dev has no tool "sok"`},
		"missing argument": {runTool(mageTargetInput{args: []string{"soak"}}), "dev soak: want dev soak DURATION"},
		"extra argument":   {runTool(mageTargetInput{args: []string{"mutants", "x"}}), "dev mutants x: want dev mutants"},
		"soak of many":     {runSoak(t.Context(), io.Discard, settings.From([]string{"NODES=64"}), "1m"), "NODES=64: the soak test needs 6 to 32"},
	} {
		if c.err == nil || !strings.Contains(c.err.Error(), c.want) || commands.ExitStatus(c.err) != 2 {
			t.Errorf("%s: %v, want %q and exit code 2", name, c.err, c.want)
		}
	}
}

func TestGoTestFails(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := (suite{packages: []string{"./none"}}).run(ctx, io.Discard); err == nil {
		t.Error("a run that could not start went well")
	}
}

// Tests for [module]. first reports whether this is the first try.
const (
	preamble = `package tested
		import ("os"; "sync"; "testing"; "time")
		var lock, earlier = sync.Mutex{}, time.Now().Add(-time.Minute)
		func first(t *testing.T) bool { return os.Mkdir(t.Name()+".tried", 0o700) == nil }
		func real(t *testing.T) { t.Attr("` + needs.RealTime + `", "processes") }
		func flaky(t *testing.T) { if real(t); first(t) { t.Error("busy") } }
		func TestLong(t *testing.T) { t.Attr("` + needs.LeftTo + `", "test:all"); t.Skip("takes long") }
	`
	part  = "b := first(t); t.Run(`part`, func(t *testing.T) { if b { t.Fail() } })"
	busy  = "func TestBusy(t *testing.T) { real(t); " + part + " }\n"
	mixed = "func TestMixed(t *testing.T) { t.Run(`real`, real); " + part + " }\n"
	wrong = "func TestWrong(t *testing.T) { real(t); t.Error(`wrong`) }\n"
	lacks = "func TestLacks(t *testing.T) { t.Skip(`no ruby`) }\n"
	quits = "func TestQuits(t *testing.T) { real(t); if first(t) { t.Fatal(`wrong`) }; t.Skip(`port in use`) }\n"
	leaks = `var code int
		func TestMain(m *testing.M) { m.Run(); os.Exit(code) }
		func TestLeaks(t *testing.T) { code = 1 }`
)

// module writes a module that has the preamble and the tests.
func module(t *testing.T, tests string) suite {
	t.Helper()
	dir := t.TempDir()
	for file, text := range map[string]string{"go.mod": "module tested\n", "x_test.go": preamble + tests} {
		if err := os.WriteFile(filepath.Join(dir, file), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return suite{dir: dir, packages: []string{"tested"}}
}

// TestSecondTry tests a module whose tests fail in different ways, as CI would.
func TestSecondTry(t *testing.T) {
	needs.Seconds(t)
	t.Setenv("CI", "true")
	flaky := func(n int) (tests string) {
		for i := range n {
			tests += fmt.Sprintf("func Test%d(t *testing.T) { flaky(t) }\n", i)
		}
		return tests
	}
	once := func(statement string) string {
		return "func TestOnce(t *testing.T) { if first(t) { " + statement + " } }\n"
	}
	const race = `real(t); os.Stderr.WriteString("WARNING: DATA RACE\n"); t.Fail()`
	for name, c := range map[string]struct {
		tests, counts, output string
		fails                 bool
	}{
		"passes then":     {busy, "2 passed, 0 failed, 1 skipped", "second try: tested.TestBusy/part\n", false},
		"skip by size":    {once(""), "1 passed, 0 failed, 1 skipped", "tested.TestLong: x_test.go:7: takes long", false},
		"unexpected skip": {once("") + lacks, "1 passed, 0 failed, 2 skipped", "CI:\ntested.TestLacks: x_test.go:9: no", true},
		"a property":      {once("t.Error(`seed 7`)"), "0 passed, 1 failed", "TestOnce\n    x_test.go:8: seed 7", true},
		"a virtual part":  {mixed, "1 passed, 2 failed", "failed: tested.TestMixed/part", true},
		"never passes":    {busy + wrong, "2 passed, 1 failed", "failed: tested.TestWrong\n    x_test.go:9", true},
		"skips then":      {quits, "0 passed, 1 failed", "failed: tested.TestQuits\n    x_test.go:8: wrong", true},
		"six fail":        {flaky(6), "0 passed, 6 failed", "failed: tested.Test5", true},
		"panic":           {once("real(t); panic(1)"), "0 passed, 1 failed", "failed: tested.TestOnce", true},
		"data race":       {once(race), "0 passed, 1 failed", "failed: tested.TestOnce", true},
		"fatal error":     {once("real(t); lock.Unlock()"), "0 passed", "unlock of unlocked mutex", true},
		"exit":            {flaky(1) + once("os.Exit(3)"), "0 passed, 1 failed", "before its tests had ended", true},
		"after the last":  {leaks, "1 passed, 0 failed", "outside of a test", true},
		"no build":        {"var _ = nothing", "0 passed, 0 failed", "undefined: nothing", true},
	} {
		t.Run(name, func(t *testing.T) {
			var out strings.Builder
			s := steps{out: &out, larger: []string{"test:all"}}
			s.test("tests", func() (results, error) { return module(t, c.tests).run(t.Context(), &out) })
			err := s.conclude()
			lines := strings.Split(strings.TrimSpace(out.String()), "\n")
			if (err != nil) != c.fails || !strings.HasPrefix(lines[len(lines)-1], c.counts) ||
				!strings.Contains(out.String(), c.output) {
				t.Errorf("error %v; want %q, and %q at the end of\n%s", err, c.output, c.counts, &out)
			}
		})
	}
}

// TestCache runs a test that passes only once, for a reason that Go's test cache does not see.
func TestCache(t *testing.T) {
	needs.Seconds(t)
	t.Setenv("GOFLAGS", "")
	tested := module(t, "func TestBreaks(t *testing.T) { if !first(t) { t.Fail() } }")
	for _, want := range []string{"pass", "pass", "fail"} {
		var out strings.Builder
		tested.cached = want == "pass"
		if all, err := tested.run(t.Context(), &out); err != nil || all.count(want) != 1 {
			t.Fatalf("error %v; want the test to %s:\n%s", err, want, &out)
		}
	}
}

// TestCacheAfterAnEdit runs a test during which a file is saved. The test would fail with that file.
func TestCacheAfterAnEdit(t *testing.T) {
	needs.Seconds(t)
	t.Setenv("GOFLAGS", "")
	tested := module(t, `func TestBreaks(t *testing.T) {
		if !first(t) { t.Fail() }
		os.WriteFile("saved.txt", nil, 0o600)
		os.Chtimes("saved.txt", earlier, earlier) // as if the test had gone on for a while
	}`)
	other := module(t, "func TestBreaks(t *testing.T) { if !first(t) { t.Fail() } }")
	tested.cached, other.cached = true, true
	for _, want := range []string{"pass", "fail"} {
		var out strings.Builder
		if all, err := other.run(t.Context(), &out); err != nil || all.count("pass") != 1 {
			t.Fatalf("error %v; want another project to keep its cached result:\n%s", err, &out)
		}
		if all, err := tested.run(t.Context(), &out); err != nil || all.count(want) != 1 {
			t.Fatalf("error %v; want the test to %s:\n%s", err, want, &out)
		}
	}
}

// TestSkipsBySize checks that a set of tests may leave a test only to a larger set.
func TestSkipsBySize(t *testing.T) {
	t.Setenv("CI", "true")
	for _, c := range []struct {
		larger []string
		leftTo string
		fails  bool
	}{
		{[]string{"CI", "test:all"}, "CI", false},
		{[]string{"test:all"}, "test:all", false},
		{[]string{"test:all"}, "CI", true},
		{nil, "test:all", true},
	} {
		s := steps{out: io.Discard, larger: c.larger, tests: results{{Action: "pass"}, {Action: "skip", LeftTo: c.leftTo}}}
		if err := s.conclude(); (err != nil) != c.fails {
			t.Errorf("a test is left to %s, and the larger sets are %q: error %v", c.leftTo, c.larger, err)
		}
	}
}

// TestCIRunsTheRest checks that test:ci runs just the tests that test has left to it, and that it refuses results
// without any such test.
func TestCIRunsTheRest(t *testing.T) {
	needs.Seconds(t)
	quick := results{
		{testName: testName{"tested", "TestA"}, Action: "pass"},
		{testName: testName{"tested", "TestB"}, Action: "skip", LeftTo: "CI"},
	}
	if _, err := longerTests(quick[:1]); err == nil {
		t.Error("CI would run only the quick set")
	}
	left, err := longerTests(quick)
	if err != nil {
		t.Fatal(err)
	}
	tested := module(t, "func TestA(t *testing.T) {}; func TestB(t *testing.T) {}")
	if all, err := tested.each(t.Context(), t.Output(), left, 1); err != nil || len(all) != 1 || all[0].Test != "TestB" {
		t.Errorf("error %v, results %v; want TestB alone", err, all)
	}
}

// The second run must not hide a failure of the first.
func TestATestMayAskToRunWithoutTheRaceDetector(t *testing.T) {
	needs.Seconds(t)
	all, err := module(t, `func TestParts(t *testing.T) {
		raced := first(t)
		t.Run("slow", func(t *testing.T) { if raced { t.Attr("`+needs.LeftTo+`", "`+needs.Unraced+`"); t.Skip() } })
		t.Run("racy", func(t *testing.T) { if raced { t.Fail() } })
	}`).runRaced(t.Context(), io.Discard)
	if err != nil || all.count("pass") != 1 || all.count("fail") != 2 {
		t.Errorf("error %v, results %v; want the slow part to pass, and the other one to fail", err, all)
	}
}

func TestOnlyCIInsistsOnTheRaceDetector(t *testing.T) {
	t.Setenv("CC", "no-such-compiler")
	for ci, want := range map[string]bool{"true": true, "": runtime.GOOS == "darwin"} {
		t.Setenv("CI", ci)
		if flags := (suite{}).raced(t.Context(), io.Discard).flags; slices.Contains(flags, "-race") != want {
			t.Errorf("CI=%s without a C compiler: flags %q", ci, flags)
		}
	}
}

// TestSuites checks which packages get the race detector.
func TestSuites(t *testing.T) {
	needs.Seconds(t)
	needs.Source(t)
	t.Chdir("../../../..")
	parts, err := newSuites(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	listed, err := tools.Output(t.Context(), "go", "list", "-f", "{{if or .TestGoFiles .XTestGoFiles}}x{{end}}", "./...")
	if all := parts.virtual.with(parts.programs, parts.lab, parts.browser); len(all.packages) != strings.Count(listed, "x") {
		t.Errorf("the suites have %d of %d packages with tests: %v", len(all.packages), strings.Count(listed, "x"), err)
	}
	for folder, part := range map[string]suite{
		"/internal/host": parts.programs, "/gossipnode/member": parts.programs, "/harness/internal/trial": parts.lab,
		"/harness/sim": parts.virtual, "/internal/consensus": parts.virtual, "/harness/e2e/browser": parts.browser,
		"/harness/internal/dev/mutants": parts.lab, "/harness/internal/chaos": parts.lab, "/harness/e2e/byhand": parts.lab,
	} {
		if !slices.ContainsFunc(part.packages, func(p string) bool { return strings.HasSuffix(p, folder) }) {
			t.Errorf("%s is not among %s", folder, part.packages)
		}
	}
}
