package scenario_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/harness/scenario"
)

func simulate(t *testing.T, script string) scenario.Outcome {
	t.Helper()
	o := simtest.Options(t, 1)
	o.Unrecorded = true
	out, err := scenario.RunOrRefuse(t.Context(), o, "script.txt", []byte(script))
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// calmRandom has observers that are wrong for 1 - (10 s / 3 s) / 7 = 52.4 % of the calm.
const calmRandom = "cluster 8 random\nawait settled\nsleep 30s\ncalm 60s\n"

func TestExpectObserversWrong(t *testing.T) {
	for line, want := range map[string]struct {
		verdict harness.Verdict
		reason  string
	}{
		"53%":       {harness.Pass, ""},
		"52 %":      {harness.Fail, "expected 0 to 52 % of the time, got 52.4 %"},
		"52%..53%":  {harness.Pass, ""},
		"53..60%":   {harness.Fail, "expected 53 to 60 %"},
		"5":         {harness.Unknown, `"5": want a percentage`},
		"101%":      {harness.Unknown, "want a percentage"},
		"60%..50%":  {harness.Unknown, "want a percentage"},
		"NaN%":      {harness.Unknown, "want a percentage"},
		"several %": {harness.Unknown, "want a percentage"},
	} {
		out := simulate(t, calmRandom+"expect observers-wrong "+line)
		if out.Verdict != want.verdict || !strings.Contains(strings.Join(out.Reasons, " "), want.reason) {
			t.Errorf("%s: %s %q, want %v", line, out.Verdict, out.Reasons, want)
		}
	}
	out := simulate(t, "cluster 8 random\nawait joined\nexpect observers-wrong 100%")
	if out.Verdict != harness.Unknown || !strings.Contains(out.Reasons[0], "nothing was measured") {
		t.Errorf("without any time: %s %q", out.Verdict, out.Reasons)
	}
}

// TestMeasuresAreKept checks that verdict.json has the times of a death and a return, and the rates of the calm.
func TestMeasuresAreKept(t *testing.T) {
	out := simulate(t, calmRandom+"kill node8\nawait dead node8\nrestart node8\nawait alive node8\nawait joined\n")
	text, err := os.ReadFile(filepath.Join(out.Folder, "verdict.json"))
	var kept struct{ Measures map[string]float64 }
	if err == nil {
		err = json.Unmarshal(text, &kept)
	}
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string][2]float64{
		"verdict_s": {9, 10.1}, "return_s": {0, 1}, "wrong_suspicion_percent": {52, 53}, "deaths_missed": {0, 0},
		"false_verdicts_per_hour": {0, 0}, "messages_per_node_s": {0.33, 0.34},
	} {
		if got, ok := kept.Measures[name]; !ok || got < want[0] || got > want[1] {
			t.Errorf("%s: %v (there: %v), want %v to %v", name, got, ok, want[0], want[1])
		}
	}
}
