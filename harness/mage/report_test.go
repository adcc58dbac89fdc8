package mage

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"gossiprpc/harness/internal/support/junit"
	"gossiprpc/internal/needs"
)

// compileMage builds the real mage, and returns a function that prepares a simulated run of it.
func compileMage(t *testing.T, runs string) func(args ...string) *exec.Cmd {
	t.Helper()
	command := func(program string, args ...string) *exec.Cmd {
		cmd := exec.CommandContext(t.Context(), program, args...)
		cmd.Dir, cmd.Env = "../..", append(os.Environ(), "BACKEND=sim", "SEED=1", "RUNS="+runs)
		return cmd
	}
	mage := filepath.Join(t.TempDir(), "mage.exe")
	if out, err := command("go", "tool", "mage", "-compile", mage).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return func(args ...string) *exec.Cmd { return command(mage, args...) }
}

// TestReportHasAllTargets runs the real mage. Each command line must also replace the report of the one before.
func TestReportHasAllTargets(t *testing.T) {
	needs.Minutes(t)
	runs := t.TempDir()
	mage := compileMage(t, runs)
	const single = "scenario:single rr 4 "
	for _, c := range []struct {
		line, want string
		refused    bool
	}{
		{single + "scenario:revive rr 4 settings " + single, "single, 4 nodes, sim; revive, 4 nodes, sim; single, 4 nodes, sim (2)", false},
		{single + "scenario:revive rrr 4", "single, 4 nodes, sim; the remaining runs", true},
		{single + "scenario:revvie rr 4", "single, 4 nodes, sim", true},
	} {
		out, failed := mage(strings.Fields(c.line)...).CombinedOutput()
		text, err := os.ReadFile(filepath.Join(runs, "junit.xml"))
		var names []string
		for _, found := range regexp.MustCompile(`<testcase .* name="(.*?)"`).FindAllSubmatch(text, -1) {
			names = append(names, string(found[1]))
		}
		if strings.Join(names, "; ") != c.want || (failed != nil) != c.refused {
			t.Errorf("%s: %v, %v, want %s in:\n%s\n%s", c.line, failed, err, c.want, text, out)
		}
	}
}

// passOneRun does to the report what a target's program does.
func passOneRun(t *testing.T, joint *jointReport, target string) {
	t.Helper()
	name, value, _ := strings.Cut(joint.variable([]string{target}), "=")
	t.Setenv(name, value)
	runs, passed := os.Getenv("RUNS"), []junit.Case{{Name: "run", Outcome: junit.Pass}}
	if err := errors.Join(junit.Remove(runs), junit.Save(runs, target, passed)); err != nil {
		t.Fatal(err)
	}
}

func TestJointReport(t *testing.T) {
	runs := t.TempDir()
	t.Setenv("RUNS", runs)
	file := filepath.Join(runs, junit.File)
	var joint jointReport
	for _, step := range []struct {
		target  string
		writes  bool
		failure error
		cases   int
	}{
		{"demo", true, nil, 1},
		{"lint", false, nil, 1},
		{"scenario", false, nil, 1},
		{"interop:mixed", true, nil, 2},
		{"scenario", true, errors.New("a run has failed"), 3},
		{"scenario", false, errors.New("refused"), 4},
	} {
		if err := joint.begin([]string{step.target}); err != nil {
			t.Fatal(err)
		}
		if step.writes {
			passOneRun(t, &joint, step.target)
		}
		errEnd := joint.end([]string{step.target}, step.failure)
		text, err := os.ReadFile(file)
		if err := errors.Join(errEnd, err); err != nil || strings.Count(string(text), "<testcase ") != step.cases ||
			strings.Count(string(text), `name="run"`) != 1 {
			t.Fatalf("%+v: %v\n%s", step, err, text)
		}
	}
}

// Only mage knows what the rest of its command line means: it may be a user's own target, an alias or a flag.
func TestReportHasOnlyTheTargetsThatBegan(t *testing.T) {
	args := os.Args
	t.Cleanup(func() { os.Args, reports = args, jointReport{} })
	for _, rest := range []string{"", "upload", "upload -to=ci", "dmeo", "scenario:revive rr", "lint demo"} {
		t.Setenv("RUNS", t.TempDir())
		os.Args, reports = strings.Fields("mage demo "+rest), jointReport{}
		RemoveReport()
		passOneRun(t, &reports, "demo")
		for unfinished, step := range []func([]string) error{
			func(args []string) error { return reports.end(args, nil) }, reports.begin,
		} {
			errStep := step([]string{"demo"})
			text, err := os.ReadFile(filepath.Join(os.Getenv("RUNS"), junit.File))
			if err := errors.Join(errStep, err); err != nil || strings.Count(string(text), "<error") != unfinished {
				t.Errorf("demo %s: %v, want %d errors in:\n%s", rest, err, unfinished, text)
			}
		}
	}
}
