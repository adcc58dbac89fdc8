package claims

import (
	"slices"
	"testing"
	"time"

	"gossiprpc/harness/internal/simtest"
	"gossiprpc/harness/sim"
	"gossiprpc/monitor/testcase"
)

// withDeadNode returns a cluster of eight whose monitor has declared node8 failed, and the results of its test cases.
func withDeadNode(t *testing.T, name string, seed uint64) (*sim.World, *[]testcase.Result) {
	t.Helper()
	c := simtest.Config(t, name)
	c.Seed = seed
	w := simtest.World(t, c)
	var results []testcase.Result
	w.Observe(sim.Hooks{Result: func(r testcase.Result) { results = append(results, r) }})
	w.Run(30 * time.Second)
	w.Kill("node8")
	w.Run(40 * time.Second)
	if n, _ := w.Monitor().Node(w.Address("node8")); !n.Failed {
		t.Fatalf("%s, seed %d: node8 is not declared failed", name, seed)
	}
	return w, &results
}

var monitoredProtocols = []string{"random", "rr", "scrr", "brr", "swim"}

// A restarted node reaches its peers long before the monitor. The verdict about its earlier process was right.
func TestARestartBehindACutIsNoFalseFailure(t *testing.T) {
	for _, name := range monitoredProtocols {
		for seed := range uint64(3) {
			w, results := withDeadNode(t, name, seed)
			w.Cut("node8", "monitor")
			w.Type("3")
			w.Restart("node8")
			w.Run(15 * time.Second)
			w.Heal()
			w.Run(time.Minute)
			if len(*results) != 1 || (*results)[0].FalseFailures != 0 {
				t.Errorf("%s, seed %d: %+v, want one result without false failures", name, seed, *results)
			}
		}
	}
}

// A pause of the monitor must change only the time of a result, however long the pause is.
func TestACaseOutlastsAPauseOfTheMonitor(t *testing.T) {
	for _, name := range monitoredProtocols {
		for _, pause := range []time.Duration{5 * time.Second, 15 * time.Second, 26 * time.Second, time.Minute} {
			w, results := withDeadNode(t, name, 1)
			w.Kill("node4")
			w.Type("1")
			w.Run(2 * time.Second)
			w.Pause("monitor")
			w.Run(pause)
			w.Resume("monitor")
			w.Run(time.Minute)
			if r := *results; len(r) != 1 || len(r[0].Disputed) > 0 || !slices.Contains(r[0].Victims, w.Address("node4")) {
				t.Errorf("%s, pause of %v: %+v, want one result about node4 without disputed nodes", name, pause, r)
			}
		}
	}
}
