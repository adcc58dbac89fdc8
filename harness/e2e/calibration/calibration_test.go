// Package calibration tests the lab with detectors that are known to be broken. Each command must fail, or show the
// defect in its first table. testdata/main.go has the detectors. theory_test.go holds the commands' files against
// closed forms, and against each other.
package calibration

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"gossiprpc/internal/needs"
	"gossiprpc/nodes"
)

// lab is a user's module: the template as "mine", and the detectors of testdata.
type lab string

func build(t *testing.T) lab {
	t.Helper()
	dir := t.TempDir()
	_, errModule := nodes.BeginDetector("mine", dir, "../../..")
	errMain := os.Remove(filepath.Join(dir, "main.go"))
	if err := errors.Join(errModule, errMain, os.CopyFS(dir, os.DirFS("testdata"))); err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), "go", "build", "-o", "lab.exe", ".")
	cmd.Dir, cmd.Env = dir, append(os.Environ(), "GOWORK=off")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return lab(dir)
}

// run returns the output and the exit code of a command line.
func (l lab) run(t *testing.T, line string) (string, int) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), filepath.Join(string(l), "lab.exe"), strings.Fields(line)...)
	cmd.Dir, cmd.Env = string(l), append(os.Environ(), "COLUMNS=1000")
	out, err := cmd.CombinedOutput()
	if exit := new(exec.ExitError); err != nil && !errors.As(err, &exit) {
		t.Fatal(err)
	}
	return string(out), cmd.ProcessState.ExitCode()
}

// commands returns the four commands for a detector.
func commands(detector, script string) map[string]string {
	return map[string]string{
		"scenario": "scenario " + script + " --backend sim --seed 1 --protocol " + detector,
		"measure":  "measure " + script + " --repeat 2 --protocol " + detector,
		"compare":  "compare " + detector + " --repeat 2 --calm 1m --conditions loss,link",
		"chaos":    "chaos --seeds 1-6 --protocol " + detector,
	}
}

var number = regexp.MustCompile(` ([\d.]+)( ± [\d.]+)?$`)

// figures returns the numbers that belong to a title: the one beside it, or those in the column below it.
func figures(out, title string) []float64 {
	lines := strings.Split(out, "\n")
	for at, line := range lines {
		before, beside, has := strings.Cut(line, title)
		if !has {
			continue
		}
		if v, err := strconv.ParseFloat(strings.TrimSpace(beside), 64); err == nil {
			return []float64{v}
		}
		// A title may stand some lines above the dashes. The text above the table ends with an empty line.
		below := lines[at:]
		i := slices.IndexFunc(below, func(line string) bool { return line == "" || strings.HasPrefix(line, "-") })
		if i >= 0 && below[i] != "" {
			return column(below[i+1:], len(before+title))
		}
	}
	return nil
}

// column returns the numbers that end at a place in some lines, up to the first line without one.
func column(lines []string, end int) (all []float64) {
	for _, line := range lines {
		cells := []rune(line)
		found := number.FindStringSubmatch(string(cells[:min(end, len(cells))]))
		if found == nil {
			break
		}
		v, _ := strconv.ParseFloat(found[1], 64) // a text such as "." is 0, which no test accepts
		all = append(all, v)
	}
	return all
}

func TestCalibration(t *testing.T) {
	needs.Seconds(t)
	l := build(t)
	for name, test := range map[string]func(*testing.T){
		"broken detectors fail":   l.brokenDetectorsFail,
		"weak detectors show":     l.weakDetectorsShow,
		"own verdicts count":      l.ownVerdictsCount,
		"the template passes":     l.templatePasses,
		"printed lines come once": l.linesComeOnce,
		"files have a recipe":     l.filesHaveARecipe,
		"why has notes":           l.whyHasNotesAndNoMonitor,
		"delays vary":             l.delaysVary,
		"formulas hold":           l.formulasHold,
		"commands agree":          l.commandsAgree,
		"calm does not matter":    l.calmDoesNotMatter,
		"definition is examined":  l.definitionIsExamined,
		"template follows theory": l.templateFollowsTheory,
		"intervals apply":         l.intervalsApply,
		"advice reads files":      l.adviceReadsConfigFiles,
		"advice can be compared":  l.adviceCanBeCompared,
		"summary and measures":    l.summaryAgreesWithMeasures,
		"growing cluster":         l.growingClusterIsMeasured,
		"results are measured":    l.resultsAreMeasured,
		"defects are named":       l.defectsAreNamed,
	} {
		t.Run(name, test)
	}
}

func (l lab) brokenDetectorsFail(t *testing.T) {
	for detector, cause := range map[string]string{
		"prejudiced":     "although both run",
		"never-declares": "never returns door.Declare",
		"never-clears":   "door.Clear",
		"map-order":      "the order of a map",
		"dice":           "Node.Random",
		"sharing":        "share a global variable",
		"tickless":       "Deadline",
		"boastful":       "Bound is too short",
	} {
		for _, line := range commands(detector, "single") {
			out, code := l.run(t, line)
			if code != 1 || !strings.Contains(strings.Join(strings.Fields(out), " "), cause) {
				t.Errorf("%s: exit code %d, want 1 and %q in\n%.2000s", line, code, cause, out)
			}
		}
	}
}

// weakDetectorsShow has detectors that follow all rules, and err. The template has no indirect probes.
func (l lab) weakDetectorsShow(t *testing.T) {
	const changes, allowed = "changes of verdict", "false failures in all:"
	for _, c := range []struct{ detector, script, inScenario, inMeasure, inCompare string }{
		{"mine:misses=1", "loss.txt", "false failures an hour", "false failures per hour", "per hour"},
		{"mine", "dead-link", changes, changes, "link"},
	} {
		titles := map[string]string{
			"scenario": c.inScenario, "measure": c.inMeasure, "compare": c.inCompare, "chaos": allowed,
		}
		for command, line := range commands(c.detector, c.script) {
			out, _ := l.run(t, line)
			if got := figures(out, titles[command]); len(got) != 1 || got[0] <= 0 {
				t.Errorf("%s: %q is %v, want more than 0 in\n%s", line, titles[command], got, out)
			}
		}
	}
}

// ownVerdictsCount checks the rule of the template: it declares a peer failed after 2 misses + 1 heartbeats at most.
func (l lab) ownVerdictsCount(t *testing.T) {
	out, code := l.run(t, "measure single --protocol mine --vary misses=2,3,5 --repeat 2")
	got := figures(out, "detection time (s)")
	if code != 0 || len(got) != 3 || !regexp.MustCompile(`verdicts\sby\sthe\snodes`).MatchString(out) {
		t.Fatalf("exit code %d, want three verdicts of the nodes in\n%s", code, out)
	}
	for i, misses := range []float64{2, 3, 5} {
		if got[i] < 2*misses || got[i] > 2*misses+1.1 {
			t.Errorf("misses=%v: verdict after %v s, want %v to %v s", misses, got[i], 2*misses, 2*misses+1)
		}
	}
	out, code = l.run(t, "measure single --protocol never-declares --monitor on --repeat 1")
	if code != 0 || !regexp.MustCompile(`verdicts\sby\sthe\smonitor`).MatchString(out) {
		t.Errorf("exit code %d, want a table of the monitor that the user has asked for in\n%s", code, out)
	}
}

func (l lab) templatePasses(t *testing.T) {
	for _, line := range commands("mine", "single") {
		if out, code := l.run(t, line); code != 0 {
			t.Errorf("%s: exit code %d\n%s", line, code, out)
		}
	}
}

func (l lab) linesComeOnce(t *testing.T) {
	out, code := l.run(t, commands("talkative", "single")["scenario"])
	printed := regexp.MustCompile(`printed by .*`).FindAllString(out, -1)
	slices.Sort(printed)
	examined := strings.Contains(out, "about node6") // that node dies in the examination
	if all := len(printed); code != 0 || all == 0 || examined || len(slices.Compact(printed)) != all {
		t.Errorf("exit code %d, want only the lines of the run, and each once, in\n%s", code, out)
	}
}

// whyHasNotesAndNoMonitor asks about the node that has died, and about one that has not.
func (l lab) whyHasNotesAndNoMonitor(t *testing.T) {
	l.run(t, commands("mine", "single")["scenario"]+" --runs asked")
	runs, err := filepath.Glob(filepath.Join(string(l), "asked", "*-mine-8"))
	if err != nil || len(runs) != 1 {
		t.Fatalf("runs %v, %v; want one", runs, err)
	}
	for node, want := range map[string]string{
		"node8": `node\d noted at .*: 6 questions are unanswered`, "node1": "no node has declared it failed",
	} {
		out, code := l.run(t, "replay asked/"+filepath.Base(runs[0])+" why "+node)
		if code != 0 || !regexp.MustCompile(want).MatchString(out) || strings.Contains(out, "monitor") {
			t.Errorf("exit code %d, want %q and no monitor in\n%s", code, want, out)
		}
	}
}

// delaysVary checks that a distribution reaches both commands. A detector that waits for two heartbeats errs only if
// some messages take far longer than the median.
func (l lab) delaysVary(t *testing.T) {
	for line, title := range map[string]string{
		"measure loss.txt --protocol mine:misses=1": "false failures per hour",
		"compare mine:misses=1 --conditions crash":  "per hour",
	} {
		steady, _ := l.run(t, line+" --repeat 1 --delay 100ms")
		varying, _ := l.run(t, line+" --repeat 1 --delay lognormal:0s:100ms:3")
		if a, b := figures(steady, title), figures(varying, title); len(a) != 1 || len(b) != 1 || b[0] <= a[0] {
			t.Errorf("%s: want more %q with varying delays, in\n%s\n%s", line, title, steady, varying)
		}
	}
}

// filesHaveARecipe checks the file that says how to make the tables again.
func (l lab) filesHaveARecipe(t *testing.T) {
	for file, line := range map[string]string{
		"compare-4-how.txt":      "compare mine --nodes 4 --repeat 1 --conditions crash --figures kept",
		"measure-single-how.txt": "measure single --protocol mine --repeat 1 --figures kept",
	} {
		l.run(t, line)
		text, err := os.ReadFile(filepath.Join(string(l), "kept", file))
		for _, want := range []string{"command: lab.exe " + line + "\n", "version: ", "--delay=1ms", "misses:3"} {
			if err != nil || !strings.Contains(string(text), want) {
				t.Errorf("%s: %v, want %q in\n%s", file, err, want, text)
			}
		}
	}
}
