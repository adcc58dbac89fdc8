package sim_test

import (
	"encoding/json"
	"fmt"
	"math/bits"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/detectors"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/harness/scenario"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
)

// deaths lists the scripts about failures that are hard to detect, and about live nodes
// that are easily declared failed.
var deaths = []string{
	"early-deaths", "firewall", "forgotten", "monitor-restarted", "newcomers", "one-way-to-the-monitor", "power-cut",
	"slow-monitor", "two-nodes",
}

// protocols returns all protocols that a node can run, with SWIM.
func protocols() []protocol.Spec {
	all := protocol.All()
	for _, name := range catalog.Choices()[len(all):] {
		p, _ := catalog.ByName(name)
		all = append(all, p)
	}
	return all
}

// TestScenarios runs all other shipped scripts under all protocols. Except in test:all, the protocols take turns.
func TestScenarios(t *testing.T) {
	needs.Seconds(t)
	scripts, err := scenario.Scenarios.ReadDir("scenarios")
	if err != nil {
		t.Fatal(err)
	}
	for i, script := range scripts {
		if slices.Contains(deaths, strings.TrimSuffix(script.Name(), ".txt")) {
			continue
		}
		text := simtest.Shipped(t, script.Name())
		for k, p := range protocols() {
			if needs.BySize(k != i%len(protocols()), false) {
				continue
			}
			d := detectors.Detector{Parameters: catalog.DefaultParameters(p)}
			if !d.Relays() && script.Name() == "emission.txt" {
				continue // it resets no timeout for relayed heartbeats
			}
			t.Run(fmt.Sprintf("%s/%s", script.Name(), p.Name), func(t *testing.T) {
				o := options(t, p.Name, 8)
				if _, why, skips := strings.Cut(text, "[sim] skip '"); skips {
					why, _, _ = strings.Cut(why, "'")
					out, err := scenario.Run(t.Context(), o, script.Name(), []byte(text))
					if err != nil || out.Verdict != harness.Unknown || !strings.Contains(fmt.Sprint(out.Reasons), why) {
						t.Errorf("%v: %s: %v, want unknown: %s", err, out.Verdict, out.Reasons, why)
					}
					return
				}
				runScript(t, o, script.Name(), text)
			})
		}
	}
}

// TestDeaths runs the scripts in deaths under all protocols. One seed is not enough,
// because the seed decides whether a node has sent a report before it dies.
func TestDeaths(t *testing.T) {
	needs.Seconds(t)
	for _, name := range deaths {
		text := simtest.Shipped(t, name+".txt")
		for _, p := range protocols() {
			for seed := range needs.BySize[uint64](1, 3) {
				t.Run(fmt.Sprintf("%s/%s/%d", name, p.Name, seed+1), func(t *testing.T) {
					o := options(t, p.Name, 8)
					o.Seed = seed + 1
					runScript(t, o, name+".txt", text)
				})
			}
		}
	}
}

// TestDemoWithFewNodes kills two of the last three nodes, so that the monitor hears only one.
func TestDemoWithFewNodes(t *testing.T) {
	needs.Seconds(t)
	text := simtest.Shipped(t, "demo.txt")
	for _, p := range protocols() {
		for seed := range uint64(5) {
			t.Run(fmt.Sprintf("%s/%d", p.Name, seed+1), func(t *testing.T) {
				o := options(t, p.Name, 4)
				o.Seed = seed + 1
				runScript(t, o, "demo.txt", text)
			})
		}
	}
}

func options(t *testing.T, protocolName string, nodes int) scenario.Options {
	o := simtest.Options(t, 7)
	o.Protocol, o.Nodes = protocolName, nodes
	if protocolName == "classic" { // its T_fail must grow with the cluster
		o.Timing.Fail = time.Duration(3*bits.Len(uint(nodes))) * protocol.DefaultTiming().Gossip
	}
	return o
}

func runScript(t *testing.T, o scenario.Options, name, text string) scenario.Outcome {
	t.Helper()
	began := time.Now()
	out := simtest.Run(t, o, name, text)
	if out.Verdict != harness.Pass {
		t.Errorf("%s: %v", out.Verdict, out.Reasons)
	}
	t.Logf("%v of virtual time took %v", out.Took, time.Since(began))
	return out
}

// TestRepeatable checks that two runs with the same seed give the same bytes.
func TestRepeatable(t *testing.T) {
	text := simtest.Shipped(t, "demo.txt")
	var results [2][]byte
	for i := range results {
		o := options(t, "scrr", 9)
		o.Backend = sim.Backend{Configure: func(c *sim.Config) {
			c.Peers = sim.Network{Delay: sim.Delay{Shape: sim.Exponential, Low: time.Millisecond, High: 5 * time.Millisecond}}
		}}
		out := runScript(t, o, "demo.txt", text)
		for _, name := range []string{"results.txt", "results.jsonl", "log.txt"} {
			b := testfile.Read(t, filepath.Join(out.Folder, name))
			results[i] = append(results[i], b...)
		}
		cases, err := json.Marshal(out.Cases)
		if err != nil {
			t.Fatal(err)
		}
		results[i] = append(results[i], cases...)
	}
	if string(results[0]) != string(results[1]) {
		t.Errorf("two runs with one seed differ:\n%s\n\n%s", results[0], results[1])
	}
}

// TestFaultsInScripts runs most kinds of faults in one script.
func TestFaultsInScripts(t *testing.T) {
	const script = `cluster 6 brr
await joined
pause node3
await dead node3
resume node3
await alive node3
partition node5,node6
await dead node5 node6
heal
await alive node5 node6
allow dead others
loss 30%
sleep 20s
heal
sleep bound
expect alive others
kill monitor
sleep 5s
restart monitor
sleep 10s
expect alive node1..node6
kill provider
interrupt node2
await dead node2
restart provider
restart node2
await alive node2
kill node6
await dead node6
menu forget node6
await menu forgotten
`
	for _, p := range protocols() {
		t.Run(p.Name, func(t *testing.T) {
			runScript(t, options(t, p.Name, 6), "faults.txt", script)
		})
	}
}

// TestLarge runs the three test cases with 64 nodes, or with SIM_NODES nodes.
func TestLarge(t *testing.T) {
	needs.Seconds(t)
	nodes := 64
	if n := os.Getenv("SIM_NODES"); n != "" {
		if err := json.Unmarshal([]byte(n), &nodes); err != nil {
			t.Fatal(err)
		}
	}
	text := simtest.Shipped(t, "demo.txt")
	for _, p := range protocols() {
		t.Run(p.Name, func(t *testing.T) {
			out := runScript(t, options(t, p.Name, nodes), "demo.txt", text)
			for _, c := range out.Cases {
				t.Logf("case %d: %v, bound %v, %d messages, %d false suspicions", c.Case, c.Measured, c.Bound, c.Messages, c.FalseSuspicions)
			}
		})
	}
}

// TestSettled checks that a cluster settles after it has joined and after a restart. A
// cluster with a paused node must not settle, and the reason must name that node.
func TestSettled(t *testing.T) {
	const script = `cluster 6 $PROTOCOL
await settled
kill node6
menu 1
await results
expect victims node6
restart node6
await settled
expect alive others
`
	for _, p := range protocols() {
		t.Run(p.Name, func(t *testing.T) {
			out := runScript(t, options(t, p.Name, 6), "settled.txt", script)
			if !out.Cases[0].AtRest {
				t.Errorf("%+v did not begin at rest", out.Cases[0])
			}
		})
	}
	o := options(t, "brr", 6)
	out := simtest.Run(t, o, "paused.txt", "cluster 6 brr\nawait joined\npause node3\nawait settled\n")
	if reasons := strings.Join(out.Reasons, "\n"); out.Verdict != harness.Fail ||
		!strings.Contains(reasons, "for the cluster to settle: node3: it is paused") {
		t.Errorf("%s: %s", out.Verdict, reasons)
	}
}

// TestResultsAreLabelled checks that results.jsonl states the seed, backend, freshness
// and speed of the run.
func TestResultsAreLabelled(t *testing.T) {
	o := options(t, "brr", 4)
	o.Speed, o.Freshness, o.Seed = 5, protocol.Emission, 77
	out := runScript(t, o, "labels.txt", "cluster 4 brr\nawait joined\nkill node4\nmenu 1\nawait results\nexpect case 1\n")
	line, err := os.ReadFile(filepath.Join(out.Folder, "results.jsonl"))
	for _, want := range []string{`"seed":77`, `"labels":{"backend":"sim","freshness":"emission","speed":"5"}`} {
		if err != nil || !strings.Contains(string(line), want) {
			t.Errorf("%v: %s lacks %s", err, line, want)
		}
	}
}
