package commands

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/scenario"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
)

// simulated runs a script, or "demo" or "all", in virtual time and returns its output, as a pipe gets it.
func simulated(t *testing.T, name string, more ...string) (string, error) {
	t.Helper()
	var out strings.Builder
	var err error
	switch environ := append(more, "BACKEND=sim", "SEED=1"); name {
	case "demo":
		err = settings.From(environ).Run(t.Context(), &out, "demo", PlayDemo)
	case "all":
		err = settings.From(environ).Run(t.Context(), &out, "scenario:all", PlayAll)
	default:
		err = PlayScript(t.Context(), &out, settings.From(environ), name)
	}
	return out.String(), err
}

// inNewFolder prepares a test whose output does not depend on the window, the folder or the program's name.
func inNewFolder(t *testing.T) {
	t.Helper()
	t.Chdir(t.TempDir())
	t.Setenv("COLUMNS", "")
	was := os.Args[0]
	os.Args[0] = "gossiprpc"
	t.Cleanup(func() { os.Args[0] = was })
}

// TestReadAtAGlance checks that all lines of the test cases fit 80 columns and have no words of the implementation,
// and that the runs end with the case, the expectation, the judge and the result.
func TestReadAtAGlance(t *testing.T) {
	needs.Seconds(t)
	inNewFolder(t)
	jargon := regexp.MustCompile(`digest|handshake|as printed|arrival|begun|verdict|menu:|B/s`)
	for _, c := range [][2]string{
		{"single", `judged by the monitor\n(?s:.*)\nsingle +node8 failed within 33 s +[\d.]+ s +0 +\d+ +pass\n`},
		{"revive NODES=17", `\nrevive +node17 alive within [\d.]+ s +[\d.]+ s +0 +\d+ +pass\n`},
		{"all NODES=4", `\nrandom +simultaneous +node3 node4 failed within [\d.]+ s +[\d.]+ s +0 +pass\n`},
		{"single PROTOCOL=brr+emission+agree+phi", `\nbrr\+emission\+agree\+phi:2, 8 nodes, on sim, speed 1, `},
		{"single PROTOCOL=library", `judged by the nodes\n(?s:.*)\n'declared after' is when`},
		{"demo", `\nsingle .* pass\nsimultaneous .* pass\nrevive .* pass\n`},
		{"demo PROTOCOL=swim", `\nsingle .* pass\nsimultaneous .* pass\nrevive .* pass\n`},
		{"demo MONITOR=off", `judged by the nodes\n(?s:.*)\nsimultaneous +node2 node8 failed .* [\d.]+ s +pass\n`},
		{"simultaneous NODES=20", `waiting for the monitor's result: \d+ of 18 suspect node19\n`},
	} {
		line, end := c[0], c[1]
		words := strings.Fields(line)
		out, err := simulated(t, words[0], words[1:]...)
		if err != nil || !regexp.MustCompile(end).MatchString(out) {
			t.Errorf("%s: %v, want %s in\n%s", line, err, end, out)
		}
		for printed := range strings.SplitSeq(out, "\n") {
			if len(printed) > 80 || jargon.MatchString(printed) {
				t.Errorf("%s: want plain words in 80 columns, got %d:\n%s", line, len(printed), printed)
			}
		}
	}
}

// TestActOnAnotherNode checks that a result counts from its own death, and not from a later act on another node.
func TestActOnAnotherNode(t *testing.T) {
	inNewFolder(t)
	out, err := simulated(t, "slow")
	want := `\nslow +node8 failed within [\d.]+ s +[12]\d\.\d s .* pass\n`
	if err != nil || !regexp.MustCompile(want).MatchString(out) || strings.Contains(out, "counts from") {
		t.Errorf("%v, want %s in\n%s", err, want, out)
	}
}

func TestDetails(t *testing.T) {
	inNewFolder(t)
	out, err := simulated(t, "single", "--details=on")
	for _, want := range []string{
		"is due", "menu: 1", "in the original", "at rest", "observers wrong, %", "1 verdict", fromFile,
	} {
		if err != nil || !strings.Contains(out, want) {
			t.Errorf("%v, want %q in\n%s", err, want, out)
		}
	}
}

func TestOwnScriptHasItsMeasures(t *testing.T) {
	inNewFolder(t)
	testfile.Write(t, "mine.txt", "cluster 4 rr\nawait joined\ncalm 10s\n")
	for flag, explained := range map[string]bool{"--details=off": false, "--details=on": true} {
		out, err := simulated(t, "mine.txt", flag)
		if err != nil || !strings.Contains(out, "observers wrong, %") || strings.Contains(out, "observers wrong: ") != explained ||
			strings.Contains(out, "EXPERIMENTS.md") == explained {
			t.Errorf("%s: %v, want the metrics, explained: %t\n%s", flag, err, explained, out)
		}
	}
}

// TestEachCaseHasItsResult checks that a run that fails shows which of its cases has failed, and against what limit.
func TestEachCaseHasItsResult(t *testing.T) {
	inNewFolder(t)
	const first = "cluster 8 rr\nawait joined\nkill node8\nmenu 1\nawait results\nexpect within 30s\n"
	const small = "cluster 4 rr\nawait joined\n"
	const passed = `\nmine +node8 failed within 30 s .* pass\n`
	for script, want := range map[string]string{
		first + "kill node7\nmenu 2\nawait results within 40s": passed + `mine +node7 failed .* 40 s.* none +fail\n`,
		first + "kill node7\nmenu 1\nawait results\nexpect within 2s": passed +
			`mine +node7 failed within 2 s +[\d.]+ s +0 +\d+ +fail\n`,
		small + "kill node4\nawait dead node4 within 1s": `\nmine +node4 failed within 1 s +none +fail\n`,
		small + "expect dead node4":                      `monitor\n\nmine rr at 4 nodes: fail\n`,
	} {
		testfile.Write(t, "mine.txt", script)
		out, err := simulated(t, "mine.txt")
		if ExitStatus(err) != exitFailed || err == nil || !regexp.MustCompile(want).MatchString(out) {
			t.Errorf("%q: %v, want a failure and %s in\n%s", script, err, want, out)
		}
	}
}

// A limit counts from the action, and the time in results.txt from the menu.
func TestACaseThatBeganEarlyShowsTheTimeOfItsLimit(t *testing.T) {
	inNewFolder(t)
	const script = "cluster 8 rr\nawait joined\nmenu 1\nsleep 42s\nkill node8\nawait results\nexpect within 30s\n"
	testfile.Write(t, "mine.txt", script)
	want := regexp.MustCompile(`within 30 s +[12]\d.\d s .* pass\n\nnote: the time [12]\d.\d s counts from "kill node8"`)
	if out, err := simulated(t, "mine.txt"); err != nil || !want.MatchString(out) {
		t.Errorf("%v, want %s in\n%s", err, want, out)
	}
}

// A run has a note for each event, and still counts as one run.
func TestNotesNameTheirRuns(t *testing.T) {
	for _, events := range []int{1, 2, 3} {
		a, b := outcome(harness.Pass), outcome(harness.Pass)
		a.Protocol, a.Notes, b.Notes = "random", slices.Repeat([]string{"of both", "of one"}, events), []string{"of both"}
		var out strings.Builder
		err := Conclude(&out, []scenario.Outcome{a, b}, nil)
		want := "\nnote: of both\n\nnote: of one (random " + a.Name + ")\n"
		if err != nil || !strings.Contains(out.String(), want) {
			t.Errorf("%d events: %v, want %q in\n%s", events, err, want, &out)
		}
	}
}

func TestALaterFaultLeavesTheTimeOfAVerdict(t *testing.T) {
	inNewFolder(t)
	const script = "cluster 5 brr\nawait joined\nkill node5\nsleep 40s\nloss 100% from node4\nawait dead node5\n"
	testfile.Write(t, "a-script-with-two-faults.txt", script)
	out, err := simulated(t, "a-script-with-two-faults.txt")
	row := regexp.MustCompile(`(?m)^.* node5 failed .* 10\.0 s +pass$`).FindString(out)
	if err != nil || row == "" || len(row) > 80 {
		t.Errorf("%v, want a row with the time since the kill, within 80 columns:\n%s", err, out)
	}
}
