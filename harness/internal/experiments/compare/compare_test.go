package compare

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"strings"
	"testing"

	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/internal/trial"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
)

func TestChoose(t *testing.T) {
	chosen, err := Choose(strings.Fields("swim rr+emission brr+phi:1"))
	if err != nil || len(chosen) != 3 || chosen[2].Detector.Threshold != 1 || chosen[0].Name != "swim" || chosen[1].Name != "rr+emission" {
		t.Errorf("chose %v, %v", chosen, err)
	}
	for names, want := range map[string]string{
		"rr swmi":         `unknown contestant "swmi", did you mean "swim"?`,
		"rr+emissio":      `did you mean "rr+emission"?`,
		"carrier-pigeons": "want some of random, random+phi, rr, ",
		"rr swim rr":      "rr is named twice",
		"scrr+phi":        "scrr+phi: detector phi: scrr suspects nodes by their slots",
		"brr+phi:99":      "brr+phi:99: phi threshold 99: want 0.5 to 16",
		"brr+phi:x":       "want a threshold after the colon",
		"swim:speed=NaN":  "swim:speed=NaN: want a speed from 0.01 to 10",
		"redis:speed=2":   `unknown parameter "speed"`,
		"swim:3":          "only the detector phi has one",
	} {
		if _, err := Choose(strings.Fields(names)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", names, err, want)
		}
	}
}

// simulate runs a contestant among 8 nodes under a condition, for each kind of judge.
func simulate(t *testing.T, name, under string, runs int) []resultRow {
	t.Helper()
	v, err := settings.From([]string{"NODES=8", "CALM=1m", "CONDITIONS=" + under, fmt.Sprint("REPEAT=", runs)}).Plan("compare")
	chosen, errNames := Choose([]string{name})
	borne, errUnder := conditions(v)
	if err := errors.Join(err, errNames, errUnder); err != nil {
		t.Fatal(err)
	}
	all := comparison{Values: v}.entries(chosen[0], borne)
	if err := trial.Work(t.Context(), terminal.On(io.Discard), "", jobsOf(all)); err != nil {
		t.Fatal(err)
	}
	return all
}

// TestRepeats checks that a seed gives the same results again, and that every contestant finds the same death.
func TestRepeats(t *testing.T) {
	needs.Seconds(t)
	victims := map[string]gossip.Address{}
	for _, c := range Contestants() {
		if c.Foreign {
			continue
		}
		for _, under := range []string{"loss", "slow"} {
			for i, e := range simulate(t, c.Name, under, 1) {
				h := e.Histories[0]
				victims[under] = cmp.Or(victims[under], h.Deaths[0].Node)
				if found := history.Verdict(h); !(found >= 0 && found < 120 && history.Wire(h) > history.Bytes(h)) ||
					h.Deaths[0].Node != victims[under] {
					t.Errorf("%s, %v: %v, death of %s, want that of %s", c.Name, under, h.Figures(), h.Deaths[0].Node,
						victims[under])
				}
				if under == "loss" && !reflect.DeepEqual(h, simulate(t, c.Name, under, 1)[i].Histories[0]) {
					t.Errorf("%s, %v: the same seed gives another history", c.Name, under)
				}
			}
		}
	}
}

// TestHalfBroken tries each fault with all-to-all, whose verdicts follow from its rule: a node fails after 10 s of
// silence. The deaf node still sends, but its calls time out, and it then gets no new connection.
func TestHalfBroken(t *testing.T) {
	for under, changes := range map[string]float64{"pause": 0, "blip": 0, "deaf": 4, "link": 4. / 7} {
		h := simulate(t, "all-to-all", under, 1)[0].Histories[0]
		if history.Changes(h) != changes || history.FaultyFailed(h) != changes/2 || history.HealthyFailed(h) != 0 {
			t.Errorf("%s: %v, want %v changes, and no healthy node failed", under, h.Figures(), changes)
		}
		if wrong := len(h.Mistakes); (under == "link") != (wrong == 2) {
			t.Errorf("%s: %d false failures; want 2 if, and only if, the ends of a dead link give them", under, wrong)
		}
	}
	if e := simulate(t, "swim+2002", "lossy,deaf", 12); e[0].Sum(history.Changes) == 0 ||
		e[0].Sum(history.HealthyFailed)+e[1].Sum(history.HealthyFailed) == 0 {
		t.Error("SWIM without Lifeguard neither changes its verdicts about a lossy node, nor fails a healthy one")
	}
}

func TestConditions(t *testing.T) {
	for flags, want := range map[string]string{
		"--death=power --slow=0":       "power rack loss pause blip lossy deaf link",
		"--death=crash --loss=0":       "crash rack slow pause blip lossy deaf link",
		"--conditions=Link,crash,link": "crash link",
	} {
		v, err := settings.From(strings.Fields(flags)).Plan("compare")
		chosen, errChosen := conditions(v)
		var names []string
		for _, c := range chosen {
			if names = append(names, c.name); c.Fault == nil && v.Death != "" && c.Power != v.Power() {
				t.Errorf("%s: power is %v in %s", flags, c.Power, c.name)
			}
		}
		if got := strings.Join(names, " "); got != want || err != nil || errChosen != nil {
			t.Errorf("%s: %s, %v, %v; want %s", flags, got, err, errChosen, want)
		}
	}
}

// TestOverview checks that the default output is one table with a row for each judge, within 114 columns.
func TestOverview(t *testing.T) {
	var out strings.Builder
	flags := strings.Fields("--nodes=4 --repeat=1 --calm=20s --figures=" + t.TempDir())
	if err := Run(t.Context(), &out, settings.From(flags), []string{"brr", "all-to-all"}); err != nil {
		t.Fatal(err)
	}
	table := strings.Split(strings.Split(out.String(), "\n\n")[1], "\n")
	const head = "judge crash power rack loss slow pause blip lossy deaf link false healthy traffic"
	if len(table) != 6+3 || len(table[5]) > 114 || strings.Join(strings.Fields(table[1]), " ") != head ||
		strings.Contains(out.String(), "difference to") {
		t.Errorf("want three rows under %q in\n%s", head, &out)
	}
}

// TestPatience checks both ends of a curve. Members of all-to-all declare a node failed T_fail after its last
// heartbeat, whether it has died or stands still. The library forgives a pause for longer than it waits for a machine.
func TestPatience(t *testing.T) {
	for name, fail := range map[string]float64{"all-to-all": 10, "all-to-all:speed=2": 5} {
		for _, e := range simulate(t, name, "power,hang", 3) {
			if got := e.Mean(history.Forgiven).Mean; got < 0.9*fail || got > 1.01*fail {
				t.Errorf("%s, %s: first verdict after %v s, want up to a heartbeat before %v s", name, e.under.name, got, fail)
			}
		}
	}
	e := simulate(t, "library", "power,hang", 3)
	if finds, forgives := e[0].Mean(history.Verdict).Mean, e[1].Mean(history.Forgiven).Mean; finds > 5 || forgives < 6 {
		t.Errorf("library: finds a dead machine in %v s and forgives %v s, want at most 5 and at least 6", finds, forgives)
	}
	folder := t.TempDir()
	flags := strings.Fields("--conditions=power,hang --repeat=2 --calm=1s --agree=off --figures=" + folder)
	if err := Run(t.Context(), io.Discard, settings.From(flags), []string{"swim", "swim:speed=2", "brr"}); err != nil {
		t.Fatal(err)
	}
	drawn, err := os.ReadFile(filepath.Join(folder, "compare-8-patience.svg"))
	for _, want := range []string{">swim<", ">speed=2<", ">brr with a monitor<", "label"} {
		if err != nil || strings.Count(string(drawn), want) != 1 || strings.Contains(string(drawn), "default") {
			t.Errorf("want %s once in the figure, %v", want, err)
		}
	}
	svg := string(drawn)
	if !strings.Contains(svg, ">pause until the first verdict (s)<") || strings.Contains(svg, "tolerat") {
		t.Error("want the pause until the first verdict, and no tolerated pause: a shorter one can also cause a verdict")
	}
}

func TestDifference(t *testing.T) {
	for want, values := range map[string][]float64{
		"no difference seen": {9, 22, 29},
		"+1":                 {11, 21, 31},
		"-2.67 ± 1.4":        {7, 18, 27},

		"+1 (not in 1 of 3)": {math.NaN(), 21, 31},
	} {
		if got := difference(values, []float64{10, 20, 30}); got != want {
			t.Errorf("%v: %q, want %q", values, got, want)
		}
	}
}

func TestTask(t *testing.T) {
	folder := t.TempDir()
	var out strings.Builder
	flags := strings.Fields("--nodes=4 --repeat=2 --calm=20s --slow=0 --details=on --figures=" + folder)
	if err := Run(t.Context(), &out, settings.From(flags), []string{"brr", "swim", "swim+2002"}); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"4 nodes, a process crashes", "4 nodes, a death with 5 % of all messages lost", "difference to brr",
		"no difference seen",
	} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("no %q in\n%s", want, &out)
		}
	}
	for file, lines := range map[string]int{"compare-4.csv": 1 + 2*4, "compare-4-runs.csv": 1 + 2*4*2, "compare-4-conditions.csv": 1 + 9*4} {
		text, err := os.ReadFile(filepath.Join(folder, file))
		if got := strings.Count(string(text), "\n"); err != nil || got != lines {
			t.Errorf("%s: %d lines, want %d, %v", file, got, lines, err)
		}
	}
	drawn, err := os.ReadFile(filepath.Join(folder, "compare-4.svg"))
	if err != nil || !strings.Contains(string(drawn), ">swim+2002, nodes ") {
		t.Errorf("compare-4.svg does not name swim+2002, %v", err)
	}
	for setting, want := range map[string]string{
		"--nodes=1000":       "compare takes 512 at most",
		"--slow=0.6":         "want a fraction of the nodes, 0 to 0.5",
		"--conditions=flood": `unknown condition "flood", want some of crash, power`,
		"--death=fire":       "want crash or power",
		"--delay=2s":         "want a duration, 0s to 1s",
		"--fail=1s":          "do not go together",
	} {
		if err := Run(t.Context(), io.Discard, settings.From([]string{setting}), []string{"rr"}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", setting, err, want)
		}
	}
}

// TestMemberlistIsRefusedAtOnce checks that nothing is simulated if memberlist cannot be measured afterwards.
func TestMemberlistIsRefusedAtOnce(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("PATH", "")
	for setting, want := range map[string]string{"--nodes=65": "64 at most", "--nodes=8": "memberlist needs Go"} {
		var out strings.Builder
		err := Run(t.Context(), &out, settings.From([]string{setting}), []string{"rr", Memberlist})
		if err == nil || !strings.Contains(err.Error(), want) || out.Len() > 0 {
			t.Errorf("%s: %v, want %s; printed %q", setting, err, want, &out)
		}
	}
}

// TestInRealTime measures memberlist and a protocol as processes, with loss and with a slow node.
func TestInRealTime(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("needs Linux")
	}
	needs.Seconds(t)
	needs.Processes(t)
	folder := t.TempDir()
	var out strings.Builder
	flags := strings.Fields("--nodes=4 --repeat=1 --calm=2s --heartbeat=200ms --gossip=400ms --fail=2s " +
		"--conditions=crash,loss,slow --figures=" + folder + " --runs=" + folder)
	if err := Run(t.Context(), &out, settings.From(flags), []string{"random", Memberlist}); err != nil {
		t.Fatal(err)
	}
	logs, err := filepath.Glob(filepath.Join(folder, "*-compare-4", "*-memberlist-nodes-loss-1", "node4.log"))
	if len(logs) != 1 || !strings.Contains(out.String(), "logs in "+filepath.Dir(filepath.Dir(logs[0]))) {
		t.Errorf("logs of memberlist under loss: %v, %v; want one, and its folder in\n%s", logs, err, &out)
	}
	text := testfile.Read(t, filepath.Join(folder, "compare-4-real.csv"))
	rows, err := csv.NewReader(bytes.NewReader(text)).ReadAll()
	const head = "contestant,verdict_by,nodes,loss,slow,verdict_s,false_verdicts,cores,lost_messages,command\n"
	if err != nil || len(rows) != 1+3*3 || !bytes.HasPrefix(text, []byte(head)) {
		t.Fatalf("%v, want three judges under three faults in\n%s", err, text)
	}
	for _, row := range rows[1:] {
		if verdict, cores := row[5], row[7]; verdict == "" || cores == "" {
			t.Errorf("no verdict or no processor time in %q\n%s", row, &out)
		}
		if lossy := row[3] != "0"; lossy != (row[8] == "between nodes") || !strings.Contains(row[9], "--backend=local") {
			t.Errorf("want only messages between nodes lost, and a command for real processes in %q", row)
		}
	}
}
