package calibration

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/detectors"
	"gossiprpc/internal/needs"
)

// row is a line of a CSV file, by the names of the columns.
type row map[string]string

// rows runs a command, and returns the lines of one of its CSV files.
func (l lab) rows(t *testing.T, line, file string) (all []row) {
	t.Helper()
	out, code := l.run(t, line+" --figures theory")
	text, err := os.ReadFile(filepath.Join(string(l), "theory", file))
	if code != 0 || err != nil {
		t.Fatalf("%s: exit code %d, %v\n%s", line, code, err, out)
	}
	records, err := csv.NewReader(bytes.NewReader(text)).ReadAll()
	if err != nil || len(records) < 2 {
		t.Fatalf("%s: %d lines, %v", file, len(records), err)
	}
	for _, record := range records[1:] {
		r := row{}
		for i, column := range records[0] {
			r[column] = record[i]
		}
		all = append(all, r)
	}
	return all
}

// estimate is a mean, and half of its 95 % interval.
type estimate struct{ mean, half float64 }

func (r row) estimate(t *testing.T, measure string) estimate {
	t.Helper()
	mean, errMean := strconv.ParseFloat(r[measure+"_mean"], 64)
	half, errHalf := strconv.ParseFloat(r[measure+"_ci95"], 64)
	if errMean != nil || errHalf != nil {
		t.Fatalf("no %s in %v", measure, r)
	}
	return estimate{mean, half}
}

// agree checks that two intervals overlap, give or take 1 %. They must be narrow enough to prove something.
func agree(t *testing.T, what string, a, b estimate) {
	t.Helper()
	text := fmt.Sprintf("%s: %.4g ± %.2g and %.4g ± %.2g", what, a.mean, a.half, b.mean, b.half)
	if math.Abs(a.mean-b.mean) > a.half+b.half+b.mean/100 || max(a.half, b.half) > b.mean/4 {
		t.Error(text + ", want narrow intervals that overlap")
	} else {
		t.Log(text)
	}
}

// formulasHold has the closed forms of NFD-S, with a heartbeat a second and delta = 2.5 s. A judge errs about one of
// its three peers when a heartbeat arrives and the next three are lost. It finds a crash delta and half a heartbeat
// interval later.
func (l lab) formulasHold(t *testing.T) {
	const nfd = "nfd:delta=2500ms --nodes 4"
	for _, loss := range []float64{0.2, 0.4} {
		want := estimate{mean: 3 * 3600 * (1 - loss) * loss * loss * loss}
		for file, line := range map[string]string{
			"compare-4-conditions.csv": fmt.Sprintf("compare %s --conditions loss --loss %g --calm 10m", nfd, loss),
			"measure-formula.csv":      fmt.Sprintf("measure formula.txt --protocol %s --vary share=%g", nfd, loss),
		} {
			agree(t, line, l.rows(t, line+" --repeat 6", file)[0].estimate(t, "false_verdicts_per_hour"), want)
		}
	}
	crash := l.rows(t, "compare "+nfd+" --conditions crash --calm 10s --repeat 40", "compare-4-conditions.csv")[0]
	agree(t, "seconds to the verdict", crash.estimate(t, "verdict_s"), estimate{mean: 3})
	agree(t, "messages a second", crash.estimate(t, "messages_per_node_s"), estimate{mean: 3})
}

// commandsAgree lets measure and compare find the same crash, with each detector that runs in virtual time.
func (l lab) commandsAgree(t *testing.T) {
	for _, name := range append(detectors.Variants(), "brr+agree") {
		d, err := detectors.Parse(name)
		if err != nil {
			t.Fatal(err)
		}
		if d.Foreign() {
			continue
		}
		nodes, repeat := needs.BySize(5, 8), needs.BySize(10, 100)
		if name == "library" {
			repeat = 60 // its times vary most
		}
		both := fmt.Sprintf("%s --nodes %d --repeat %d", name, nodes, repeat)
		if name == "classic" {
			both += " --fail 45s" // otherwise it errs all the time
		}
		measure, compare := "measure single --protocol "+both, "compare "+both+" --conditions crash --calm 10s"
		if d.Judges == harness.MonitorAndNodes {
			measure += " --monitor off"
		} else if d.Gossips() {
			compare += " --agree off"
		}
		agree(t, name, l.rows(t, measure, "measure-single.csv")[0].estimate(t, "verdict_s"),
			l.rows(t, compare, fmt.Sprintf("compare-%d-conditions.csv", nodes))[0].estimate(t, "verdict_s"))
	}
}

// calmDoesNotMatter checks that a cluster at rest is the same at all times.
func (l lab) calmDoesNotMatter(t *testing.T) {
	const measure, file = "measure phase.txt --protocol ", "measure-phase.csv"
	library := l.rows(t, measure+"library --nodes 5 --vary length=3.2s,12s,12.8s --repeat 60", file)
	for _, r := range library[1:] {
		agree(t, "library after "+r["length"], r.estimate(t, "verdict_s"), library[0].estimate(t, "verdict_s"))
	}
	const sent = "wire_bytes_per_node_s"
	agree(t, "bytes in 2 cycles and in 8", library[0].estimate(t, sent), library[2].estimate(t, sent))
	rr := l.rows(t, fmt.Sprint(measure, "rr --vary length=1s,6s --repeat ", needs.BySize(20, 200)), file)
	agree(t, "rr", rr[0].estimate(t, "verdict_s"), rr[1].estimate(t, "verdict_s"))
}

// definitionIsExamined has variants of NFD-S that find a single death as well as the honest one.
func (l lab) definitionIsExamined(t *testing.T) {
	for detector, cause := range map[string]string{
		"once":            "a second one of the same peer",
		"unheard":         "that it has never heard",
		"forget:keep=12s": "although it is still dead",
		"forget:keep=4m":  "although it is still dead",
		"stuck":           "although both run",
		"wrap":            "although both run",
	} {
		out, code := l.run(t, commands(detector, "single")["compare"])
		if code != 1 || !strings.Contains(strings.Join(strings.Fields(out), " "), cause) {
			t.Errorf("%s: exit code %d, want 1 and %q in\n%.2000s", detector, code, cause, out)
		}
	}
	crash := l.rows(t, "compare bystander --nodes 4 --conditions crash --repeat 2", "compare-4-conditions.csv")
	if crash[0].estimate(t, "healthy_nodes_failed").mean == 0 {
		t.Error("bystander takes its false failures back, so it passes, but its table must show them")
	}
}
