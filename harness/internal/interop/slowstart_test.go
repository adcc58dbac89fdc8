package interop

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/python"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/harness/scenario"
	"gossiprpc/internal/needs"
)

// altered is a mixed backend on which a test chooses the commands of the Python processes.
type altered struct {
	Backend
	commands map[string][]string
}

func (b altered) Start(ctx context.Context, s harness.ClusterSpec) (harness.Cluster, error) {
	return python.Local{}.StartWith(ctx, s, b.commands)
}

func mixNamed(name string) Mix {
	return Mixes()[slices.IndexFunc(Mixes(), func(m Mix) bool { return m.Name == name })]
}

// withSlowNode returns the backend of a mixture of up to four nodes, one of which starts with a delay.
func withSlowNode(t *testing.T, mixture, node, delay string) altered {
	t.Helper()
	needs.Seconds(t)
	needs.Unix(t, "signals")
	t.Parallel()
	mix := mixNamed(mixture)
	commands := needPython(t).Instead(4, mix.Python)
	commands[node] = append(commands[node], "--start-delay", delay)
	return altered{Backend{Mix: mix}, commands}
}

// run runs a script at five times the original's speed, and returns its outcome and its output.
func (b altered) run(t *testing.T, script string) (scenario.Outcome, string) {
	t.Helper()
	var output strings.Builder
	o := scenario.DefaultOptions()
	o.Backend, o.Speed, o.Runs, o.Progress = b, 5, t.TempDir(), scenario.NewPrinter(&output)
	outcome := simtest.Run(t, o, "slow.txt", script)
	return outcome, output.String()
}

func TestSlowStartLeavesNoGap(t *testing.T) {
	b := withSlowNode(t, "half", "node4", "5500ms") // a gap of over 5 s would make the run unknown
	got, output := b.run(t, "cluster 3 rr\nadd\nawait alive node4\nrestart node4\nawait alive node4\n")
	if got.Verdict != harness.Pass {
		t.Errorf("%s: %q\n%s", got.Verdict, got.Reasons, output)
	}
}

func TestConnectWaitsForASlowSeed(t *testing.T) {
	for _, name := range []string{"random", "rr"} {
		t.Run(name, func(t *testing.T) {
			b := withSlowNode(t, "monitor", "node2", "1500ms") // node1's first round is 600 ms after connect
			got, output := b.run(t, "cluster 2 "+name+"\nawait joined\nsleep 2*fail\nexpect alive others\n")
			if got.Verdict != harness.Pass {
				t.Errorf("%s: %q\n%s", got.Verdict, got.Reasons, output)
			}
			if strings.Contains(output, "nodes have heard of each other") {
				t.Errorf("the harness cannot know whom Python nodes have heard of:\n%s", output)
			}
		})
	}
}

func TestADeadSchedulerIsNamed(t *testing.T) {
	b := withSlowNode(t, "monitor", "node2", "1500ms")
	b.commands["node1"] = needPython(t).Command("node") // it connects at once, and finds nobody
	got, output := b.run(t, "cluster 2 rr\nawait joined\nexpect alive others\n")
	for _, want := range []string{"node1 has stopped sending heartbeats", "IndexError: nobody to gossip to"} {
		if got.Verdict != harness.Fail || !strings.Contains(strings.Join(got.Reasons, "\n"), want) {
			t.Errorf("%s: %q, want a failure with %q\n%s", got.Verdict, got.Reasons, want, output)
		}
	}
}

func TestMonitorAmongPythonKnowsTheProtocol(t *testing.T) {
	b := withSlowNode(t, "monitor", "node2", "0s")
	got, _ := b.run(t, "cluster 2 brr\nmenu 1\nsleep fail\n")
	log, err := os.ReadFile(filepath.Join(got.Folder, "monitor.log"))
	if err != nil || got.Verdict != harness.Ran || strings.Contains(string(log), "protocol unknown") {
		t.Errorf("%v, %s: %q\n%s", err, got.Verdict, got.Reasons, log)
	}
}
