package cases_test

import (
	"runtime"
	"strings"
	"testing"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/local"
	"gossiprpc/internal/needs"
)

// TestRulesOfScriptsWithRealProcesses runs an example of each rule by which a run is judged.
func TestRulesOfScriptsWithRealProcesses(t *testing.T) {
	needs.Seconds(t)
	needs.Processes(t)
	if runtime.GOOS != "linux" {
		t.Skip("the backend local has all faults only on Linux")
	}
	programs, err := local.Build(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	const (
		monitored = "cluster 4 brr; await joined; expect alive others; "
		alone     = "cluster 4 brr monitor=off; await joined; expect alive others; "
		strict    = "cluster 4 brr monitor=off quorum=3; await joined; expect alive others; "
		mute      = "loss 100% from node4; await dead node4; heal; await alive node4"
	)
	for name, c := range map[string]struct{ script, reason string }{ // no reason: the run passes
		"false failure":         {monitored + mute, "node4 is running, but the monitor declared it failed"},
		"false failure by node": {alone + mute, "node4 is running, but node"},
		"allowed false failure": {monitored + "allow dead node4; " + mute, ""},
		"false failure in exec": {monitored + "loss 100% from node4; exec sleep 7; heal", "node4 is running"},
		"last death":            {monitored + "kill node4", ""},
		"undeclared death":      {strict + "kill node2..node4", `write "allow alive node2..node4"`},
		"limit":                 {monitored + "kill node4; sleep 6s; loss 1%; await dead node4 within 5s", `"kill node4"`},
		"old menu text":         {monitored + "menu status; await menu alive; menu help; await menu '4 alive' within 5s", "timed out"},
		"refused menu line":     {monitored + "menu cancel", "no test case is running"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := options(t, "brr", 4, 1)
			o.Backend, o.Speed = &local.Backend{Programs: programs, Relays: true}, 5
			out := runText(t, o, "rules", strings.ReplaceAll(c.script, "; ", "\n"))
			want := map[bool]harness.Verdict{true: harness.Pass, false: harness.Fail}[c.reason == ""]
			if out.Verdict != want || !strings.Contains(strings.Join(out.Reasons, "\n"), c.reason) {
				t.Errorf("%s %q, want %s with %q", out.Verdict, out.Reasons, want, c.reason)
			}
			if c.reason == "" && out.Measures["deaths_missed"] != 0 {
				t.Errorf("the run passes with %v", out.Measures)
			}
		})
	}
}
