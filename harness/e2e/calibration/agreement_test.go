package calibration

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness/scenario"
	"gossiprpc/internal/testfile"
)

// outcome runs a script in simulation, and returns its verdict.json and what the command has printed.
func (l lab) outcome(t *testing.T, arguments string) (o scenario.Outcome, out string) {
	t.Helper()
	runs := filepath.Join(string(l), "outcome")
	out, code := l.run(t, "scenario "+arguments+" --backend sim --runs outcome")
	files, err := filepath.Glob(filepath.Join(runs, "2*", "verdict.json"))
	if code != 0 || err != nil || len(files) != 1 {
		t.Fatalf("scenario %s: exit code %d, files %v, %v\n%s", arguments, code, files, err, out)
	}
	text, err := os.ReadFile(files[0])
	if err := errors.Join(err, json.Unmarshal(text, &o), os.RemoveAll(runs)); err != nil {
		t.Fatal(err)
	}
	return o, out
}

// configure writes the monitor's config file, for the rest of the test.
func (l lab) configure(t *testing.T, fields string) {
	t.Helper()
	dir := filepath.Join(string(l), "config_files")
	testfile.Write(t, filepath.Join(dir, "monitor.json"), fields)
	t.Cleanup(func() {
		if err := os.RemoveAll(dir); err != nil {
			t.Error(err)
		}
	})
}

// crashTimes checks that scenario, measure and compare detect a crash equally fast. The arguments are a detector and
// flags. It returns the means of measure and compare.
func (l lab) crashTimes(t *testing.T, arguments string, nodes, repeat int) (measured, compared row) {
	t.Helper()
	once := fmt.Sprintf("%s --nodes %d", arguments, nodes)
	often := fmt.Sprintf("%s --repeat %d", once, repeat)

	first := l.rows(t, "measure single --repeat 1 --protocol "+once, "measure-single-runs.csv")[0]
	shipped, err := scenario.Scenarios.ReadFile("scenarios/single.txt")
	sameVictim := strings.ReplaceAll(string(shipped), "$LAST", first["drawn_victims"])
	if err := errors.Join(err, os.WriteFile(filepath.Join(string(l), "drawn.txt"), []byte(sameVictim), 0o644)); err != nil {
		t.Fatal(err)
	}
	single, _ := l.outcome(t, "drawn.txt --seed 1 --protocol "+once)
	if want := fmt.Sprintf("%.6g", single.Measures["verdict_s"]); first["verdict_s"] != want {
		t.Errorf("%s, seed 1: measure says %s s, and scenario %s s", arguments, first["verdict_s"], want)
	}

	measured = l.rows(t, "measure single --protocol "+often, "measure-single.csv")[0]
	if spec, builtIn := catalog.ByName(strings.Fields(arguments)[0]); builtIn && !spec.Decides() {
		often += " --agree off"
	}
	compared = l.rows(t, "compare "+often+" --conditions crash --calm 1s",
		fmt.Sprintf("compare-%d-conditions.csv", nodes))[0]
	agree(t, arguments, measured.estimate(t, "verdict_s"), compared.estimate(t, "verdict_s"))
	return measured, compared
}

// templateFollowsTheory has seven judges with independent timers. Each declares a dead peer 6 to 7 s after its death,
// so on average the first does so after 6 1/8 s, and the last after 6 7/8 s.
func (l lab) templateFollowsTheory(t *testing.T) {
	measured, compared := l.crashTimes(t, "mine", 8, 12)
	for command, r := range map[string]row{"measure": measured, "compare": compared} {
		agree(t, command+", first verdict", r.estimate(t, "first_verdict_s"), estimate{mean: 6.125})
		agree(t, command+", last verdict", r.estimate(t, "verdict_s"), estimate{mean: 6.875})
	}
}

// intervalsApply has a detector of each kind, with an interval that changes its detection time.
func (l lab) intervalsApply(t *testing.T) {
	for _, c := range []struct {
		detector, interval, value string
		repeat                    int
	}{
		{"mine", "heartbeat", "500ms", 6},
		{"brr", "fail", "30s", 6},
		{"swim", "heartbeat", "2s", 8},
		{"library", "fail", "1s", 30}, // too short for the gossip protocols' rounds
		{"library", "fail", "6s", 30},
	} {
		t.Run(c.detector+" "+c.value, func(t *testing.T) {
			_, byFlag := l.crashTimes(t, fmt.Sprintf("%s --%s %s", c.detector, c.interval, c.value), 4, c.repeat)
			l.configure(t, fmt.Sprintf("{%q: %q}", c.interval, c.value))
			_, byFile := l.crashTimes(t, c.detector, 4, c.repeat)
			if a, b := byFlag["verdict_s_mean"], byFile["verdict_s_mean"]; a != b {
				t.Errorf("%s s with the flag, and %s s with the file", a, b)
			}
		})
	}
}

const quickAdvice = "advise --nodes 4 --effort 0.1 --within 12s"

// adviceReadsConfigFiles checks that advise uses an interval from a file, or says that it does not.
func (l lab) adviceReadsConfigFiles(t *testing.T) {
	l.configure(t, `{"fail": "17s"}`)
	for line, want := range map[string]string{
		"advise random --nodes 4 --effort 0.1": `as given +3s +17s`,
		quickAdvice + " --monitor on":          `note: .*17s.*no effect`,
	} {
		if out, _ := l.run(t, line); !regexp.MustCompile(want).MatchString(out) {
			t.Errorf("%s: want %q in\n%s", line, want, out)
		}
	}
}

// adviceCanBeCompared runs the command that advise prints for the library. Both must report a similar detection
// time, which is more than twice that of the library's defaults.
func (l lab) adviceCanBeCompared(t *testing.T) {
	out, _ := l.run(t, quickAdvice+" --monitor off")
	found := regexp.MustCompile(`(?s).* ([\d.]+) s on average.* (compare library [^\n]*)`).FindStringSubmatch(out)
	if found == nil {
		t.Fatalf("no detection time and compare command in\n%s", out)
	}
	advised, err := strconv.ParseFloat(found[1], 64)
	if err != nil {
		t.Fatal(err)
	}
	r := l.rows(t, found[2]+" --conditions loss --calm 1s --repeat 16", "compare-4-conditions.csv")[0]
	agree(t, found[2], r.estimate(t, "verdict_s"), estimate{advised, advised / 10})
}

// summaryAgreesWithMeasures compares the two tables of a run. The script has two short faults, and then a long one.
func (l lab) summaryAgreesWithMeasures(t *testing.T) {
	for _, detector := range []string{"brr", "swim", "library", "mine"} {
		o, out := l.outcome(t, "brief.txt --seed 7 --protocol "+detector)
		summary := o.Awaited[len(o.Awaited)-1].Took.Seconds()
		const polling = 0.5 // the summary's time comes from samples
		if math.Abs(summary-o.Measures["verdict_s"]) > polling || o.Measures["deaths_missed"] != 0 {
			t.Errorf("%s: want no missed death, and a verdict after %.1f s in\n%s", detector, summary, out)
		}
	}
}

// growingClusterIsMeasured checks that a row's size is that of the cluster at its start.
func (l lab) growingClusterIsMeasured(t *testing.T) {
	for _, r := range l.rows(t, "measure newcomer --vary nodes=4,8 --repeat 1", "measure-newcomer.csv") {
		if !strings.HasPrefix(r["cluster"], r["nodes"]+" ") || r["passed"] != "1" {
			t.Errorf("nodes=%s: cluster %s, %s passed", r["nodes"], r["cluster"], r["passed"])
		}
	}
}

// resultsAreMeasured checks that measure has the time that scenario reads from results.txt.
func (l lab) resultsAreMeasured(t *testing.T) {
	for _, script := range []string{"single", "revive"} {
		o, _ := l.outcome(t, script+" --protocol brr --seed 1")
		line, want := "measure "+script+" --protocol brr --repeat 1", o.Cases[0].Printed
		cell := l.rows(t, line, "measure-"+script+"-runs.csv")[0]["results_txt_s"]
		if got, err := strconv.ParseFloat(cell, 64); err != nil || math.Abs(got-want) > 0.001 {
			t.Errorf("%s: the file has %q, want %v", line, cell, want)
		}
		out, _ := l.run(t, line)
		if got := figures(out, "time in results.txt (s)"); len(got) != 1 || math.Abs(got[0]-want) > 0.1 {
			t.Errorf("%s: want %v in\n%s", line, want, out)
		}
	}
}

// defectsAreNamed has detectors that handle single deaths and restarts well. They run, but their rows are marked.
func (l lab) defectsAreNamed(t *testing.T) {
	for detector, defect := range map[string]string{
		"grudge": "no recovery after a cut", "single-minded": "misses double deaths", "nfd": "", "mine": "",
	} {
		lines := commands(detector, "single")
		for command, mark := range map[string]string{"scenario": "pass", "measure": "2 of 2", "compare": detector} {
			out, code := l.run(t, lines[command]+" --nodes 4")
			inRow := regexp.MustCompile(mark + ".*" + defect + "|" + defect + ".*" + mark).MatchString(out)
			if code != 0 || !inRow || strings.Contains(out, "defect") != (defect != "") {
				t.Errorf("%s: exit code %d, want 0 and the defect %q in\n%s", lines[command], code, defect, out)
			}
		}
		for command, file := range map[string]string{"measure": "measure-single.csv", "compare": "compare-4.csv"} {
			if got := l.rows(t, lines[command]+" --nodes 4", file)[0]["defect"]; got != defect {
				t.Errorf("%s: %s has the defect %q, want %q", detector, file, got, defect)
			}
		}
	}
}
