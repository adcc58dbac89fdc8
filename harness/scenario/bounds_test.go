package scenario

import (
	"context"
	"strings"
	"testing"
	"time"

	"gossiprpc/harness"
	"gossiprpc/monitor/testcase"
)

// mixedBackend starts fake clusters with these Python nodes.
type mixedBackend struct {
	*fakeBackend
	python []string
}

type mixedCluster struct {
	*fakeCluster
	python []string
}

func (b mixedBackend) Start(ctx context.Context, s harness.ClusterSpec) (harness.Cluster, error) {
	_, err := b.fakeBackend.Start(ctx, s)
	return mixedCluster{b.last, b.python}, err
}

func (c mixedCluster) PythonNodes() []string { return c.python }

func TestAllowancesForPythonNodes(t *testing.T) {
	const (
		death   = "cluster 8 rr\nkill node8\nmenu 1\nawait results\nexpect within bound\n" // the bound is 33 s
		revival = death + "restart node8\nmenu 3\nawait results\n"
	)
	for _, c := range []struct {
		script        string
		detect        time.Duration
		falseFailures int64
		want          harness.Verdict // with Python nodes; without them, all fail
	}{
		{death, 65 * time.Second, 0, harness.Pass},
		{death, 67 * time.Second, 0, harness.Fail},
		{death, time.Second, 1, harness.Fail},
		{revival, time.Second, 2, harness.Pass},
		{revival, time.Second, 3, harness.Fail},
	} {
		for python, want := range map[string]harness.Verdict{"": harness.Fail, "node2 node8": c.want} {
			b := goodBackend()
			b.detect, b.change = c.detect, func(r *testcase.Result) { r.FalseFailures = c.falseFailures }
			out, _ := runSettled(t, b, c.script+"expect false-failures 0\n", func(o *Options) {
				o.Backend = mixedBackend{b, strings.Fields(python)}
			})
			if out.Verdict != want || (out.Unusual == "2 Python nodes") != (python != "") {
				t.Errorf("%+v, Python nodes %q: %s %q, heading %q", c, python, out.Verdict, out.Reasons, out.Unusual)
			}
		}
	}
}

// A monitor that has lost its quorum waits for the whole bound, from when it hears the nodes again. The limit still
// counts from the death.
func TestBoundAfterTheMonitorHearsAgain(t *testing.T) {
	for lines, want := range map[string]string{
		"partition monitor; kill node3; sleep 40s; heal":                   "69 s",
		"partition node2..node8; sleep 20s; heal; kill node3":              "29 s",
		"cut others monitor; sleep 20s; heal; kill node3":                  "29 s",
		"pause monitor; kill node3; sleep 20s; resume monitor":             "49 s",
		"pause others; sleep 20s; resume node1..node8; kill node3":         "29 s",
		"partition monitor; sleep 20s; heal; sleep 1s; kill node3":         "28 s",
		"partition monitor; sleep 20s; heal; sleep 5s; kill node3":         "27 s",
		"partition node7,node8; sleep 20s; heal; kill node3":               "27 s",
		"kill node3; await dead node3; partition monitor; sleep 20s; heal": "27 s",
		"kill node2..node8; sleep 20s; restart node2..node8; pause node3":  "29 s",
	} {
		got := lastRow(inSim(t, 2, "cluster 8 brr; await settled; "+lines+"; await dead node3"))
		if want = "pass: node3 failed within " + want; !strings.HasPrefix(got, want) {
			t.Errorf("%s\ngot  %s\nwant %s", lines, got, want)
		}
	}
}
