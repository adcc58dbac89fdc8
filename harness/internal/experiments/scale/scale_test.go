//go:build linux

package scale

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/local"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/scenario"
	"gossiprpc/internal/needs"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// TestASmallRun runs all steps with 12 nodes in 2 processes.
func TestASmallRun(t *testing.T) {
	needs.Minutes(t)
	needs.Processes(t)
	spec, _ := catalog.ByName("brr")
	programs, err := local.Build(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	o := Options{
		Parameters: catalog.DefaultParameters(spec), Nodes: 12, Seed: 7, Runs: t.TempDir(), Programs: programs,
		Crowd: filepath.Join(t.TempDir(), "gossip-crowd"), Crowds: 2, Calm: time.Second, Tell: func(line string) { t.Log(line) },
	}
	folder := ""
	o.Opened = func(f string) { folder = f }
	o.Timing = protocol.Timing{Heartbeat: 200 * time.Millisecond, Gossip: 600 * time.Millisecond, Fail: 3 * time.Second}
	build := exec.CommandContext(t.Context(), "go", "build", "-o", o.Crowd, "./crowd/gossip-crowd")
	if text, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	report, err := Run(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	report.print(terminal.On(&out))
	if !report.Passed() || len(report.Steps) != 5 {
		t.Errorf("not passed:\n%s", &out)
	}
	if len(report.Costs) != 3 || report.Costs[2].Of != 12 || report.Costs[2].Memory < 1<<20 || report.Sent <= 0 {
		t.Errorf("costs %+v, %v bytes a second", report.Costs, report.Sent)
	}
	lines, err := os.ReadFile(filepath.Join(folder, "results.jsonl"))
	if err != nil || bytes.Count(lines, []byte("\n")) != 3 {
		t.Errorf("%v, results:\n%s", err, lines)
	}
}

// TestJudge checks that a failed run gives the reason at its last step, or returns an error.
func TestJudge(t *testing.T) {
	for _, c := range []struct {
		steps   int
		wrong   string // heard during the last step
		verdict harness.Verdict
		cases   int
		want    Report
		broken  bool
	}{
		{steps: 5, verdict: harness.Pass, cases: 3},
		{steps: 1, verdict: harness.Fail, want: Report{Steps: []Step{{Wrong: "why"}}}},
		{steps: 2, verdict: harness.Fail, wrong: "node3 is held dead", want: Report{Steps: []Step{{}, {Wrong: "node3 is held dead"}}}},
		{steps: 5, verdict: harness.Unknown, cases: 3, want: Report{Doubts: "why"}},
		{steps: 4, verdict: harness.Unknown, cases: 1, want: Report{Doubts: "why", Steps: []Step{3: {Wrong: "it broke off"}}}},
		{steps: 0, verdict: harness.Fail, broken: true},
	} {
		r := &crowdCluster{}
		for range c.steps {
			r.begin()
		}
		if c.wrong != "" {
			r.hear(fmt.Appendf(nil, `{"event": "wrong", "detail": %q}`, c.wrong))
		}
		err := r.judge(scenario.Outcome{Verdict: c.verdict, Reasons: []string{"why"}, Cases: make([]scenario.CaseResult, c.cases)})
		if (err != nil) != c.broken || r.err != nil || r.report.Doubts != c.want.Doubts {
			t.Errorf("%+v: %v, %v, doubts %q", c, err, r.err, r.report.Doubts)
		}
		if passed := c.verdict == harness.Pass; err == nil && (r.report.err() == nil) != passed {
			t.Errorf("%+v: the run ends with %v", c, r.report.err())
		}
		for i, s := range r.report.Steps {
			want := ""
			if i < len(c.want.Steps) {
				want = c.want.Steps[i].Wrong
			}
			if s.Wrong != want {
				t.Errorf("%+v: step %d is wrong: %q, want %q", c, i+1, s.Wrong, want)
			}
		}
	}
	if (Report{}).Passed() {
		t.Error("a run without steps has passed")
	}
}

func TestWhatDoesNotFitIsSaidBefore(t *testing.T) {
	const gigabyte = 1 << 30
	for _, c := range []struct {
		nodes, descriptors int
		memory             int64
		crowds             int
		wrong              string
	}{
		{8, 1024, gigabyte, 1, ""},
		{1000, 20000, 8 * gigabyte, 4, ""},
		{1000, 4096, 8 * gigabyte, 10, ""},
		{1000, 1024, 8 * gigabyte, 0, "descriptors"},
		{1000, 20000, gigabyte, 0, "of memory"},
	} {
		crowds, err := fits(c.nodes, c.descriptors, c.memory)
		if crowds != c.crowds || (err == nil) != (c.wrong == "") || err != nil && !strings.Contains(err.Error(), c.wrong) {
			t.Errorf("%+v: %d processes, %v", c, crowds, err)
		}
	}
	for _, nodes := range []string{"7", "5000", "many"} {
		err := Grow(context.Background(), &bytes.Buffer{}, settings.From(nil), "brr", nodes)
		if wrong := (settings.WrongUse{}); !errors.As(err, &wrong) {
			t.Errorf("NODES=%s: %v", nodes, err)
		}
	}
	err := Grow(context.Background(), &bytes.Buffer{}, settings.From([]string{"SPEED=50", "HEARTBEAT=200ms", "FAIL=4s"}), "brr", "8")
	if wrong := (settings.WrongUse{}); !errors.As(err, &wrong) || !strings.Contains(err.Error(), "4ms") {
		t.Errorf("heartbeats of 4 ms: %v", err)
	}
}
