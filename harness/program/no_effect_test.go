//go:build !light

package program

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/internal/needs"
)

func TestASweepRefusesOnlyWhatNoRowUses(t *testing.T) {
	needs.Seconds(t)
	const both, rest = "--vary protocol=brr,swim", "; await joined; expect alive others"
	for _, c := range []struct{ lines, flags, refusal string }{
		{"brr gossip=2s", both, ""},
		{"brr align=false", both, ""},
		{"brr freshness=emission", "--vary protocol=random,brr", ""},
		{"brr; [monitor] ghosts 10", both, ""},
		{"brr", both + " --gossip 2s", ""},
		{"brr; ghosts 10", both, `"[monitor] ghosts 10"`},
		{"swim align=false", "--vary protocol=swim,all-to-all", "align=false has no effect"},
		{"swim gossip=2s", "--vary nodes=4,5", "gossip=2s has no effect"},
		{"swim", "--vary gossip=1s,2s", "--vary gossip: it has no effect"},
		{"brr; unplug node4", "--vary death=crash,power", "--vary death: it has no effect"},
	} {
		r := tryScript(t, "measure", "cluster 4 "+c.lines+rest, c.flags+" --repeat 1")
		if (r.err == nil) != (c.refusal == "") || !strings.Contains(fmt.Sprint(r.err), c.refusal) {
			t.Errorf("%+v: %v", c, r.err)
		}
		for _, row := range csvRows(t, "*-runs.csv") {
			repeatRow(t, row)
		}
	}
}

// Commands and scripts may name a gossip interval below a short T_fail, as all other detectors need one.
func TestSWIMTakesAGossipIntervalWithAShortTFail(t *testing.T) {
	ran(t, "scenario --backend=sim --seed=1 --heartbeat=200ms --gossip=1s --fail=2s "+deathIn(t, "4 swim"))
}

func TestAGossipIntervalThatTheScriptOverridesIsRefusedUnderSWIM(t *testing.T) {
	r := tryScript(t, "scenario", "cluster 4 swim gossip=1s; sleep 2*gossip", "--gossip 2s")
	if !wrongUse(r.err) || !strings.Contains(r.err.Error(), "cluster line overrides it") {
		t.Errorf("%v, want a refusal", r.err)
	}
}

func TestALargeClusterNeverGetsAMonitorByItself(t *testing.T) {
	plan := func(flags string) (settings.Values, error) {
		in := settings.From(strings.Fields(flags))
		in.Script = []byte("cluster 129 swim\nawait joined\n")
		return in.Plan("scenario:run")
	}
	for flags, alone := range map[string]bool{"--backend=sim": true, "--backend=local --monitor=on": false} {
		if v, err := plan(flags); err != nil || v.Choice.Alone() != alone {
			t.Errorf("%s: %v, want the nodes to judge: %t", flags, err, alone)
		}
	}
	if _, err := plan("--backend=local"); !wrongUse(err) || !strings.Contains(err.Error(), "--monitor on") {
		t.Errorf("%v, want a refusal that names --monitor on", err)
	}
}

func TestMeasureDoesNotCountARunWithoutACheckAsPassed(t *testing.T) {
	for last, passed := range map[string]string{"sleep 1s": "0", "expect alive others": "2"} {
		r := tryScript(t, "measure", "cluster 4 brr; sleep 10s; "+last, "--repeat 2")
		if got := csvRows(t, "measure-mine.csv")[0]["passed"]; r.err != nil || got != passed ||
			strings.Contains(r.out, "no check") != (passed == "0") {
			t.Errorf("%s: %v, %s runs have passed, want %s\n%s", last, r.err, got, passed, r.out)
		}
	}
}

func TestMeasureSaysOnceHowToAllowFalseFailures(t *testing.T) {
	r := try(t, "measure", "single", "--protocol=classic", "--repeat=2")
	if r.exit() != 1 || strings.Count(r.out, `"allow dead`) != 1 || !strings.Contains(r.out, "classic needs") {
		t.Errorf("%v, want a failure with the advice:\n%s", r.err, r.out)
	}
}

var repeatCommand = regexp.MustCompile(`(?m)^repeat it: \S+ (.*)`)

// TestRepeatCommandsRun has failing runs with variables that would be refused as flags.
func TestRepeatCommandsRun(t *testing.T) {
	for cluster, variables := range map[string]string{
		"4 brr seed=3":      "NODES=32 PROTOCOL=rr BEGIN=joined SEED=9 KEEP_CLUSTER=on",
		"4 $PROTOCOL":       "PROTOCOL=swim GOSSIP=700ms PHI_THRESHOLD=3",
		"4 swim":            "LIVE_PAGE=on",
		"4 random fail=8s":  "FRESHNESS=emission FAIL=9s IMAGE=mine",
		"4 swim monitor=on": "MONITOR=off",
	} {
		t.Chdir(t.TempDir())
		file := scriptFile(t, "cluster "+cluster+"\nawait joined\nkill node4\nawait dead node4 within 1s\n")
		first := tryLine(t, variables+" scenario "+file+" --backend=sim")
		printed := repeatCommand.FindStringSubmatch(first.out)
		if printed == nil {
			t.Fatalf("%s: %v, want a failed run\n%s", cluster, first.err, first.out)
		}
		if again := try(t, words(printed[1])...); again.exit() != 1 || effect(again, "") != effect(first, "") {
			t.Errorf("%s: %s: %v\n%s, want\n%s", cluster, printed[1], again.err, effect(again, ""), effect(first, ""))
		}
	}
}

func TestExtraSkipsWhatADetectorCannotRun(t *testing.T) {
	needs.Seconds(t)
	for _, name := range []string{"swim", "all-to-all"} {
		r := try(t, "scenario", "extra", "--backend=sim", "--seed=1", "--begin=joined", "--protocol="+name)
		if r.err != nil || !strings.Contains(r.out, "emission: skipped") || !strings.Contains(r.out, "scenarios passed") {
			t.Errorf("%s: %v\n%s", name, r.err, r.out)
		}
	}
}

func TestAnOptionRunsIfAnyValueOfTheVariableUsesIt(t *testing.T) {
	needs.Seconds(t)
	for _, options := range []string{
		"heartbeat=500ms gossip=1s fail=5s", "heartbeat=500ms gossip=1s fail=2s", "heartbeat=500ms fail=2s", "align=false",
		"heartbeat=500ms gossip=3s fail=2s",
	} {
		for command, flags := range map[string]string{"scenario": "--seed 1", "measure": "--repeat 1"} {
			r := tryScript(t, command, "cluster 4 $PROTOCOL "+options+"; await joined; kill node4; await dead node4",
				flags+" --protocol swim")
			if r.err != nil || regexp.MustCompile(`gossip (\d|interval)`).MatchString(r.out) {
				t.Errorf("%s with %s: %v, want a pass without a gossip interval\n%s", command, options, r.err, r.out)
			}
		}
	}
	ran(t, "scenario all --backend=sim --seed=1 --protocol=swim --heartbeat=200ms --fail=2s")
}

func TestSWIMsRowsHaveNoGossipInterval(t *testing.T) {
	r := tryScript(t, "measure", "cluster 4 brr; await joined; kill node4; await dead node4",
		"--repeat 1 --profile lan --monitor off --vary fail=2s,5s --vary protocol=swim,brr")
	if r.err != nil || strings.Count(r.out, "gossip ") != 1 || strings.Contains(r.out, "unless noted") {
		t.Errorf("%v, want only the gossip interval of brr\n%s", r.err, r.out)
	}
	for _, row := range csvRows(t, "*-runs.csv") {
		if strings.Contains(row["cluster"], "gossip=") != (row["protocol"] == "brr") {
			t.Errorf("%s has the cluster %s", row["protocol"], row["cluster"])
		}
		repeatRow(t, row)
	}
	if r := tryScript(t, "measure", "cluster 4 swim fail=2s; await joined", "--vary gossip=1s,500ms"); !wrongUse(r.err) {
		t.Errorf("%v, want a refusal of an axis without effect", r.err)
	}
}
