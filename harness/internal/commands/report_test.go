package commands

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/mage"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
)

// runsOfAll is the number of runs of "scenario all".
var runsOfAll = len(protocol.All()) * len(Cases)

// summaryOf returns the table and the reasons at the end of an output, without the paths of the logs.
func summaryOf(t *testing.T, out string) string {
	t.Helper()
	_, summary, found := strings.Cut(out, "on sim, speed")
	if !found {
		t.Fatalf("no summary in\n%s", out)
	}
	return regexp.MustCompile(`runs[/\\]\S+`).ReplaceAllString(summary, "FOLDER")
}

func TestThePrintedCommandRepeatsAFailure(t *testing.T) {
	inNewFolder(t)
	const script = "cluster $NODES $PROTOCOL\nawait joined\nkill $LAST\nmenu 1\nawait results\nexpect within 1s\n"
	testfile.Write(t, "mine.txt", script)
	for byMage, pattern := range map[string]string{
		"":  `repeat it: gossiprpc scenario mine.txt (.*--seed=\d+.*)\n`,
		"1": `repeat it: (.*SEED=\d+.*) go tool mage scenario:run mine.txt\n`,
	} {
		t.Setenv(mage.Mage, byMage)
		var first, second strings.Builder
		given := []string{"BACKEND=sim", "--nodes=5", "PROTOCOL=rr+phi", "PHI_THRESHOLD=3", "SPEED=2"}
		err := PlayScript(t.Context(), &first, settings.From(given), "mine.txt")
		command := regexp.MustCompile(pattern).FindStringSubmatch(first.String())
		if command == nil {
			t.Fatalf("%v, want %s in\n%s", err, pattern, &first)
		}
		err = PlayScript(t.Context(), &second, settings.From(strings.Fields(command[1])), "mine.txt")
		if summaryOf(t, first.String()) != summaryOf(t, second.String()) {
			t.Errorf("%v: the runs differ:\n%s\n%s", err, &first, &second)
		}
	}
}

func TestEachFailureOfAllHasItsCommand(t *testing.T) {
	inNewFolder(t)
	t.Setenv(mage.Mage, "")
	out, err := simulated(t, "all", "NODES=4", "LOSS=0.9", "TOGETHER=2")
	const want = "repeat it: gossiprpc scenario single --backend=sim --loss=0.9 --nodes=4 --protocol=rr --seed=1\n"
	if !strings.Contains(out, want) {
		t.Errorf("%v, want %s in\n%s", err, want, out)
	}
}

func TestTogetherKeepsTheTable(t *testing.T) {
	inNewFolder(t)
	inTurn, errInTurn := simulated(t, "all", "NODES=4", "TOGETHER=1")
	parallel, err := simulated(t, "all", "NODES=4", "TOGETHER=5")
	if err != nil || errInTurn != nil || summaryOf(t, inTurn) != summaryOf(t, parallel) {
		t.Errorf("%v, %v: the tables differ:\n%s\n%s", errInTurn, err, inTurn, parallel)
	}
	if !strings.Contains(parallel, fmt.Sprint(runsOfAll, " runs, 5 at a time")) || strings.Contains(inTurn, "at a time") {
		t.Errorf("want only the second to run in parallel:\n%s\n%s", inTurn, parallel)
	}
	wantInJUnit(t, "runs", fmt.Sprintf(`tests="%d" failures="0" errors="0" skipped="0"`, runsOfAll))
}

func wantInJUnit(t *testing.T, folder string, parts ...string) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(folder, "junit.xml"))
	for _, want := range parts {
		if !strings.Contains(string(text), want) {
			t.Errorf("%v, want %s in\n%s", err, want, text)
		}
	}
}

func TestJUnitHasEachRun(t *testing.T) {
	folder := t.TempDir()
	var runs []finishedRun
	for _, verdict := range []harness.Verdict{harness.Pass, harness.Fail, harness.Unknown, harness.Ran} {
		o := outcome(verdict)
		o.Folder, o.Reasons = filepath.Join(folder, string(verdict)), []string{"it <rained>"}
		runs = append(runs, finishedRun{o, "this command"})
	}
	if err := report(io.Discard, settings.Values{}, runs, context.Canceled); err == nil {
		t.Error("no error")
	}
	wantInJUnit(t, folder, `tests="5" failures="1" errors="2" skipped="1"`, `<error message="it &lt;rained&gt;"`,
		"repeat it: this command", runs[1].Folder, "the remaining runs")
}

func TestNoOldReportOutlivesAnError(t *testing.T) {
	inNewFolder(t)
	if _, err := simulated(t, "single", "NODES=4"); err != nil {
		t.Fatal(err)
	}
	testfile.Write(t, "bad.txt", "cluster 4 rr\nkil node1\n")
	err := PlayScript(t.Context(), io.Discard, settings.From([]string{"BACKEND=sim"}), "bad.txt")
	if _, errReport := os.Stat(filepath.Join("runs", "junit.xml")); err == nil || !os.IsNotExist(errReport) {
		t.Errorf("the script gives %v and the report %v, want an error and no report", err, errReport)
	}
}

func TestUncheckedRulesAreNamed(t *testing.T) {
	inNewFolder(t)
	testfile.Write(t, "large.txt", "cluster 65 rr\nexpect rules\n")
	var out strings.Builder
	err := PlayScript(t.Context(), &out, settings.From([]string{"BACKEND=sim", "SEED=1"}), "large.txt")
	if !strings.Contains(out.String(), "the rules are not checked") {
		t.Errorf("%v, want a line about the rules in\n%s", err, &out)
	}
}

func TestJUnitHasWallClockTimes(t *testing.T) {
	inNewFolder(t)
	began := time.Now()
	if _, err := simulated(t, "all", "NODES=4", "TOGETHER=6"); err != nil {
		t.Fatal(err)
	}
	took := time.Since(began).Seconds() + 0.001 // the report rounds
	text, err := os.ReadFile(filepath.Join("runs", "junit.xml"))
	times := regexp.MustCompile(`time="([\d.]+)"`).FindAllStringSubmatch(string(text), -1)
	if err != nil || len(times) != runsOfAll+1 {
		t.Fatalf("%v, want a time for the suite and for each run in\n%s", err, text)
	}
	for _, found := range times {
		if s, err := strconv.ParseFloat(found[1], 64); err != nil || s > took {
			t.Errorf("%s, but the whole command took %.3f s", found[0], took)
		}
	}
}

func TestAnInterruptedBatchPrintsItsFinishedRows(t *testing.T) {
	for together, after := range map[string]string{"1": "kill node3 node4", "3": fmt.Sprintf("(1 of %d)", runsOfAll)} {
		inNewFolder(t)
		ctx, interrupt := context.WithCancel(t.Context())
		out := &stopping{after: after, stop: interrupt}
		err := Ended(ctx, settings.From([]string{"BACKEND=sim", "NODES=4", "SEED=1", "TOGETHER=" + together}).Run(ctx, out, "scenario:all", PlayAll))
		interrupt()
		passed := len(regexp.MustCompile(`(?m)^(pass$|.* pass after )`).FindAllString(out.String(), -1))
		want := fmt.Sprintf("interrupted, so any results above are partial: %d of %d runs did not finish",
			runsOfAll-passed, runsOfAll)
		if err == nil || err.Error() != want || ExitStatus(err) != exitUnknown {
			t.Errorf("%s at a time: %v, want %s", together, err, want)
		}
		summary := summaryOf(t, out.String())
		noise := regexp.MustCompile("cancel|unknown|passed")
		if strings.Count(summary, " pass\n") != passed || noise.MatchString(out.String()) {
			t.Errorf("%s at a time: want only the rows of %d finished runs in\n%s", together, passed, out)
		}
		wantInJUnit(t, "runs", fmt.Sprintf(`tests="%d" failures="0" errors="1"`, passed+1))
	}
}

func TestAShellReadsThePrintedCommands(t *testing.T) {
	needs.Source(t)
	needs.Unix(t, "sh")
	inNewFolder(t)
	t.Setenv(mage.Mage, "")
	for _, name := range []string{"loss>5%", "it's $HOME", "a*`b`"} {
		testfile.Write(t, name+".txt", "cluster 2 rr\nexpect dead node1\n")
		out, _ := simulated(t, name+".txt") // it fails, so that both commands are printed
		for _, label := range []string{"see it", "repeat it"} {
			_, rest, _ := strings.Cut(out, "\n"+label+": ")
			command, _, _ := strings.Cut(rest, "\n")
			read, err := exec.CommandContext(t.Context(), "sh", "-c", "set -- "+command+`; printf %s "$3"`).Output()
			if _, errFile := os.Stat(string(read)); err != nil || errFile != nil {
				t.Errorf("%s: %s: a shell reads %q: %v, %v", label, command, read, err, errFile)
			}
		}
	}
}
