package main

import (
	"context"
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"gossiprpc/harness/internal/commands"
	"gossiprpc/harness/internal/dev/mutants"
	"gossiprpc/harness/internal/support/tools"
	"gossiprpc/internal/needs"
)

// TestStagesGoOn runs test:all again and again in a repository, with the stages a, b and c.
func TestStagesGoOn(t *testing.T) {
	needs.Program(t, "git", "version")
	t.Chdir(t.TempDir())
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	git := func(args ...string) {
		t.Helper()
		if _, err := tools.Output(t.Context(), "git", args...); err != nil {
			t.Fatal(err)
		}
	}
	commit := func() {
		git("add", ".")
		git("-c", "user.name=test", "-c", "user.email=test@example.org", "commit", "-m", "change")
	}
	write := func(file, text string) {
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	git("init")
	write(".gitignore", "/runs/\n")
	commit()
	for _, c := range []struct {
		name     string
		before   func()
		args, b  string // b says how the stage b ends
		ran      string
		exitCode int
		output   string
	}{
		{name: "list", args: "list", output: "b              not run  checks b\n"},
		{name: "wrong name", args: "a d", exitCode: 2, output: `no stage "d", want list, or some of: a b c`},
		{name: "named", args: "a", ran: "a", output: "not run: b c\n1 of 3 stages have passed"},
		{name: "interrupted", b: "interrupted", ran: "b", exitCode: 2, output: "not run: c\n1 of 3"},
		{name: "unknown", b: "unknown", ran: "bc", exitCode: 2, output: "no clear result: b"},
		{name: "failed", b: "fails", ran: "b", exitCode: 1, output: "have failed: b"},
		{name: "the rest", ran: "b", output: "all 3 stages have passed"},
		{name: "nothing left", output: "all 3 stages have passed"},
		{name: "a repeat fails", args: "b", b: "fails", ran: "b", exitCode: 1, output: "2 of 3"},
		{name: "edit during a stage", b: "edits", ran: "b", exitCode: 2, output: "source has changed during the stage b"},
		{name: "dirty", args: "b", ran: "b", output: "not run: a c\n1 of 3 stages have passed; nothing is recorded"},
		{name: "dirty again", ran: "abc", output: "no result is recorded"},
		{name: "edit taken back", before: func() { git("clean", "-f") }, args: "list", output: "b              not run"},
		{name: "new commit", before: func() { write("new", ""); commit() }, ran: "abc", output: "all 3"},
	} {
		if c.before != nil {
			c.before()
		}
		ctx, interrupt := context.WithCancel(t.Context())
		var stages []stage
		ran := ""
		for _, name := range []string{"a", "b", "c"} {
			stages = append(stages, stage{name, "checks " + name, func(context.Context) error {
				ran += name
				switch name + " " + c.b {
				case "b interrupted":
					interrupt()
				case "b edits":
					write("edited", "")
				case "b unknown":
					return commands.Unknown("no Docker")
				case "b fails":
					return errors.New("wrong")
				}
				return nil
			}})
		}
		var out strings.Builder
		exitCode := 0
		if err := runStages(ctx, &out, stages, strings.Fields(c.args)); err != nil {
			exitCode = commands.ExitStatus(err)
			out.WriteString(err.Error())
		}
		interrupt()
		if ran != c.ran || exitCode != c.exitCode || !strings.Contains(out.String(), c.output) {
			t.Fatalf("%s: ran %q with exit code %d, want %q, %d, and %q in\n%s",
				c.name, ran, exitCode, c.ran, c.exitCode, c.output, &out)
		}
	}
}

func TestASkippedTestIsNoPass(t *testing.T) {
	pass, skip, fail := result{Action: "pass"}, result{Action: "skip"}, result{Action: "fail"}
	for _, c := range []struct {
		ci       string
		tests    results
		err      error
		exitCode int
	}{
		{"", results{pass, {Action: "skip", LeftTo: "kubernetes:test"}}, nil, 0},
		{"", results{pass, skip}, nil, 2},
		{"true", results{pass, skip}, nil, 1},
		{"", results{pass, skip}, errors.New("does not compile"), 1},
		{"", results{fail, skip}, commands.Unknown("no Docker"), 1},
		{"", nil, commands.Unknown("no Docker"), 2},
		{"", nil, nil, 1},
	} {
		t.Setenv("CI", c.ci)
		err := allChecks{out: io.Discard}.judge(c.tests, c.err)
		if (err == nil) != (c.exitCode == 0) || err != nil && commands.ExitStatus(err) != c.exitCode {
			t.Errorf("%+v: error %v", c, err)
		}
	}
}

// TestEachTestHasOneStage finds the tests with Go's parser, independently of the stages.
func TestEachTestHasOneStage(t *testing.T) {
	needs.Seconds(t)
	t.Chdir("../../../..")
	all, err := newSuites(t.Context())
	module, errModule := tools.Output(t.Context(), "go", "list", "-m")
	if err := errors.Join(err, errModule); err != nil {
		t.Fatal(err)
	}
	selections := map[string][]*regexp.Regexp{} // the values of -run with which each package is tested
	for _, part := range all.testParts() {
		s := part.of(all.virtual.with(all.programs, all.lab, all.browser))
		run := regexp.MustCompile("")
		if i := slices.Index(s.flags, "-run"); i >= 0 {
			run = regexp.MustCompile(s.flags[i+1])
		}
		for _, pkg := range s.packages {
			selections[pkg] = append(selections[pkg], run)
		}
		if len(s.packages) == 0 {
			t.Errorf("the stage %s has no packages", part.name)
		}
	}
	fuzzed, fuzzTests := slices.Concat(all.fuzzParts()...), 0
	for _, test := range declaredTests(t, module) {
		if strings.HasPrefix(test.Test, "Fuzz") {
			if fuzzTests++; !slices.Contains(fuzzed, test) {
				t.Errorf("no stage fuzzes %v", test)
			}
		}
		if strings.Contains(test.Package, memberlistModule) || strings.Contains(test.Package, kubernetesModule) {
			continue // the stage modules runs it
		}
		if n := count(selections[test.Package], test.Test); n != 1 {
			t.Errorf("%v is in %d stages, want 1", test, n)
		}
	}
	if fuzzTests == 0 || fuzzTests != len(fuzzed) {
		t.Errorf("the stages fuzz %v, want %d tests", fuzzed, fuzzTests)
	}
}

// count returns how many of the selections match a name.
func count(selections []*regexp.Regexp, name string) (n int) {
	for _, s := range selections {
		if s.MatchString(name) {
			n++
		}
	}
	return n
}

// declaredTests returns the tests, examples and fuzz tests below the working directory.
func declaredTests(t *testing.T, module string) (all []testName) {
	t.Helper()
	isTest := regexp.MustCompile(`^(Test|Example|Fuzz)`)
	err := filepath.WalkDir(".", func(file string, entry fs.DirEntry, err error) error {
		if err == nil && entry.IsDir() && (entry.Name() == "testdata" || file == "runs" || file == ".git") {
			return fs.SkipDir
		}
		if err != nil || !strings.HasSuffix(file, "_test.go") {
			return err
		}
		parsed, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		for _, d := range parsed.Decls {
			if f, ok := d.(*ast.FuncDecl); ok && f.Recv == nil && isTest.MatchString(f.Name.Name) {
				all = append(all, testName{path.Join(module, filepath.ToSlash(filepath.Dir(file))), f.Name.Name})
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func TestEachMutantHasOneStage(t *testing.T) {
	all, err := mutants.Read(mutants.List, "list")
	if err != nil {
		t.Fatal(err)
	}
	all = append(all, mutants.Mutant{Name: "new (a|b)"}, mutants.Mutant{Name: "new"})
	var selections []*regexp.Regexp
	for _, names := range mutantParts(all) {
		if selections = append(selections, regexp.MustCompile(exactly(names...))); len(names) > mutantsPerStage {
			t.Errorf("a stage has %d mutants, want at most %d", len(names), mutantsPerStage)
		}
	}
	for _, m := range all {
		if n := count(selections, m.Name); n != 1 {
			t.Errorf("the mutant %q is in %d stages, want 1", m.Name, n)
		}
	}
}

// The names become names of files, and jobs of the weekly workflow.
func TestStageNames(t *testing.T) {
	seen := map[string]bool{"list": true}
	c := allChecks{
		mutants: make([]mutants.Mutant, 2*mutantsPerStage),
		sources: map[string][]byte{"tested": []byte("func FuzzNew(f *testing.F) {}")},
	}
	for _, s := range c.stages() {
		if seen[s.name] || !regexp.MustCompile(`^[a-z0-9-]+$`).MatchString(s.name) {
			t.Errorf("stage %q: want a new name of small letters, digits and hyphens", s.name)
		}
		seen[s.name] = true
	}
	if !seen["library-1"] || !seen["mutants-2"] || !seen["fuzz"] {
		t.Errorf("stages %v, want tests, mutants and fuzz tests", seen)
	}
}

// TestFuzzStageFindsABug runs a fuzz test that passes with its seed, and fails with any other input.
func TestFuzzStageFindsABug(t *testing.T) {
	needs.Minutes(t) // Go first compiles the standard library for fuzzing
	const test = "\nfunc FuzzBug(f *testing.F) { f.Add(0); f.Fuzz(func(t *testing.T, n int) { if n != 0 { t.Fail() } }) }"
	t.Chdir(module(t, test).dir)
	all, err := newSuites(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	err = allChecks{suites: all, out: &out}.fuzzStages(time.Minute)[0].run(t.Context())
	if err == nil || commands.ExitStatus(err) != 1 || !strings.Contains(out.String(), "--- FAIL: FuzzBug") {
		t.Errorf("error %v, want a failure of FuzzBug:\n%s", err, &out)
	}
}
