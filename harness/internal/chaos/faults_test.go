package chaos

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/scenario"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/consensus"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/monitor/testcase"
)

// played returns a player of four nodes that has run the lines, which are separated by "; ".
func played(t *testing.T, protocolName, lines string) *Player {
	t.Helper()
	quiet := sim.Network{Delay: sim.DefaultDelay()}
	p, err := Start(Setup{
		Seed: 1, Protocol: protocolName, Nodes: 4, Aligned: true, Timing: protocol.DefaultTiming(),
		Peers: quiet, Servers: quiet, Agree: true,
	}, Patience{Heartbeats: 10 * time.Second, Gossip: 20 * time.Second, Verdicts: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	p.Do(strings.Split("await joined within 1m; "+lines, "; ")...)
	return p
}

// passed is like played for lines that must pass.
func passed(t *testing.T, protocolName, lines string) *groundTruth {
	t.Helper()
	p := played(t, protocolName, lines+"; sleep 0s")
	if o, err := p.Outcome(); err != nil || o.Failure != nil {
		t.Fatalf("%s: %v, %v", lines, err, o.Failure)
	}
	return p.truth
}

// TestWhoIsExcused checks that a fault excuses only nodes that may be unable to show the
// monitor, or other nodes, that they live.
func TestWhoIsExcused(t *testing.T) {
	for lines, want := range map[string]scenario.Excuse{ // of node1
		"cut node1 monitor":                               "", // its peers hear from it
		"cut node1 node4":                                 "", // its heartbeats arrive
		"cut node1 monitor; cut node1 node4":              WasCutOff,
		"cut node1 monitor; cut node3 node4":              "",
		"cut node1 monitor; cut node2 monitor":            OnlyGossiped,
		"cut node1 monitor; restart node2":                NewsLost,
		"cut node1 monitor; menu forget node2":            NewsErased,
		"cut node1 monitor; kill node2":                   "",
		"cut node1 monitor; ghosts 50":                    "",
		"cut node1 monitor; loss 0.5":                     PeersLossy,
		"restart node1":                                   scenario.WasDown,
		"restart node1; sleep 11s":                        "",
		"pause node1; sleep 1s; resume node1":             scenario.WasDown,
		"kill node2 node3 node4":                          "",
		"restart monitor":                                 "",
		"partition node1":                                 WasCutOff,
		"partition node1; sleep 1s; mend; sleep 9s":       WasCutOff,
		"partition node1; sleep 1s; heal; sleep 11s":      "",
		"partition node2,node3,node4":                     "",
		"partition node2,monitor":                         WasCutOff,
		"partition node1,node2,node3,node4":               OnlyGossiped,
		"partition node1,node2,node3,node4; add":          WasCutOff, // the new node is on the monitor's side
		"slow node1 100ms":                                WasSlow,
		"slow node2 100ms":                                "",
		"network servers delay 0.5 2s; sleep 3s":          "",
		"network servers delay 1 3s; sleep 20s":           LinksLossy,
		"network servers lose 0.3; sleep 30s":             "",
		"network servers lose 1; sleep 6s":                "",
		"network servers lose 1; sleep 10s":               LinksLossy,
		"network servers lose 0.5":                        "", // nothing is lost yet
		"network servers duplicate 0.5":                   "",
		"clock node1 1m":                                  "",
		"menu forget node2":                               "",
		"cut node1 node4; mend node1 node4; kill monitor": "",
	} {
		if why := passed(t, "random", lines).excuse("node1"); why != want {
			t.Errorf("%s: node1 is excused by %q, want %q", lines, why, want)
		}
	}
	if why := passed(t, "rr", "cut node1 monitor; cut node2 monitor").excuse("node1"); why != "" {
		t.Errorf("rr passes news on, but node1 is excused: %s", why)
	}
}

// isolate2 cuts node2 from all other nodes.
const isolate2 = "cut node2 node1; cut node1 node2; cut node2 node3; cut node3 node2; cut node2 node4; cut node4 node2"

// TestVerdictsOfNodes makes node1 say that node3 has failed.
func TestVerdictsOfNodes(t *testing.T) {
	for lines, excused := range map[string]bool{
		"sleep 1s":        false,
		"restart node3":   true,
		"cut node3 node4": false, // node1 reaches node3
		"cut node1 node3": false, // one bad link is not enough
		"cut node1 node3; calls node2 node3 hang": true,
		"partition node3":                         true,
		"partition node1,node2":                   true,
		"partition node1":                         false, // node1 is in a minority
		"partition node1 node2":                   false, // node1 must ask node3 anew when it meets node2
		"partition node3; heal; sleep 21s":        false,
		"partition node4":                         false,
		isolate2:                                  false, // node1 and node3 reach each other
		strings.NewReplacer("1", "2", "2", "1").Replace(isolate2): false, // the others reach node3
	} {
		truth := passed(t, "rr", lines)
		w := truth.world
		generation := int32(math.MaxInt32) // the verdict is not about an earlier process
		truth.nodeVerdict(sim.Step{Name: "node1", Node: w.Node("node1"), Now: w.Now()},
			agreement.Event{Kind: agreement.Failed, Node: w.Address("node3"), Generation: generation})
		if (truth.failure == nil) != excused {
			t.Errorf("%s: %v, want excused: %v", lines, truth.failure, excused)
		}
	}
}

// TestWrongMonitor gives the truth verdicts and results about node1 that the monitor has not reached.
func TestWrongMonitor(t *testing.T) {
	verdict := func(truth *groundTruth, a gossip.Address) {
		truth.input(time.Time{}, consensus.Tick{}, []consensus.Event{{Kind: consensus.Failed, Node: a}})
	}
	result := func(c testcase.Case) func(*groundTruth, gossip.Address) {
		return func(truth *groundTruth, a gossip.Address) {
			truth.result(testcase.Result{Case: c, Victims: []gossip.Address{a}})
		}
	}
	for _, c := range []struct {
		lines, want string
		says        func(*groundTruth, gossip.Address)
	}{
		{"sleep 1s", Accurate, verdict},
		{"kill node1 node2 node3 node4; sleep 11s", Deaf, verdict},
		{"sleep 1s", Ends, result(testcase.Simultaneous)},
		{"kill node1", Results, result(testcase.Simultaneous)},
		{"kill node1; sleep 11s", Ends, result(testcase.Revival)},
	} {
		truth := passed(t, "rr", c.lines)
		c.says(truth, truth.world.Address("node1"))
		if truth.failure == nil || truth.failure.Invariant != c.want {
			t.Errorf("%s: %v, want %q", c.lines, truth.failure, c.want)
		}
	}
}

// TestLimits checks that lines that wait fail if their limit is too short.
func TestLimits(t *testing.T) {
	for lines, want := range map[string]string{
		"kill node1; converge monitor 1m 30s":               "",
		"kill node1; converge monitor 1s":                   "node1 is dead but not declared failed",
		"kill node1; sleep 2s; converge monitor 1s":         Settles,
		"sleep 1m; kill node1; converge monitor 1s":         Detects,
		"restart monitor; converge monitor 0s":              "node1 is unknown",
		"kill node1 node2 node3 node4; converge monitor 1s": "the monitor does not report that",
		"kill node1; converge nodes 1m":                     "",
		"kill node1; converge nodes 1s":                     "node2 considers node1",
		"kill node1; menu 1; await results within 1m":       "",
		"kill node1; menu 1; await results within 1s":       Ends,
		"network servers lose 1; converge monitor 0s":       "",
		"network servers lose 1; converge monitor 0s 30s":   "is running but not heard",
	} {
		o, err := played(t, "rr", lines).Outcome()
		if err != nil || (o.Failure == nil) != (want == "") || !strings.Contains(fmt.Sprint(o.Failure), want) {
			t.Errorf("%s: %v, %v, want %q", lines, err, o.Failure, want)
		}
	}
}

// TestDeathBeforeTheMonitor checks when a monitor that has restarted must know a node that died before.
func TestDeathBeforeTheMonitor(t *testing.T) {
	for after, want := range map[string]bool{
		"sleep 1m":                          true,
		"partition node2; sleep 1m; heal":   true,
		"partition monitor; sleep 1m; heal": false,
		"sleep 1m; menu forget node1":       false,
	} {
		truth := passed(t, "rr", "kill node1; sleep 1m; restart monitor; "+after+"; converge monitor 1m")
		if got := truth.mustKnow("node1"); got != want {
			t.Errorf("%s: %v, want %v", after, got, want)
		}
	}
}

func TestBadLines(t *testing.T) {
	for line, want := range map[string]string{
		"dance":            "unknown word",
		"kill":             "lacks an argument",
		"kill node9":       `"node9" is not a process`,
		"partition a,b":    `"a" is not a process`,
		"mend node1":       "want FROM TO",
		"sleep fail":       "not a duration",
		"await joined":     "within D",
		"await dead node1": "within D",
		"rekey":            "it needs real processes",
	} {
		_, err := played(t, "rr", line).Outcome()
		if err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "line 2") {
			t.Errorf("%s: %v, want %q", line, err, want)
		}
	}
}

func TestSearch(t *testing.T) {
	broken, nothing := errors.New("broken"), func(Outcome, Tally) {}
	tally := Search(t.Context(), 100, func(i uint64) (Outcome, error) {
		o := Outcome{Excused: map[scenario.Excuse]int{WasSlow: 2}}
		if i%10 == 3 {
			o.Failure = &Failure{}
		}
		return o, nil
	}, nothing)
	if !errors.Is(tally.Err("runs"), ErrFound) || len(tally.Findings) != 10 || tally.Findings[9].Number != 93 ||
		tally.Excused[WasSlow] != 200 {
		t.Errorf("%+v", tally)
	}
	fails := func(uint64) (Outcome, error) { return Outcome{}, broken }
	if err := Search(t.Context(), 100, fails, nothing).Err("runs"); !errors.Is(err, broken) {
		t.Errorf("%v, want %v", err, broken)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := Search(ctx, 100, fails, nothing).Err("runs"); !errors.Is(err, context.Canceled) {
		t.Errorf("%v, want %v", err, context.Canceled)
	}
}

// TestLostReports checks whose lost messages excuse a verdict about node1. Only random passes no news on.
func TestLostReports(t *testing.T) {
	for _, c := range []struct {
		protocol, line, losing string
		want                   scenario.Excuse
	}{
		{"rr", "cut node1 monitor", "node2 node3 node4", reportsLost},
		{"rr", "cut node1 monitor", "node2 node3", ""},
		{"random", "cut node1 monitor", "node2", reportsLost},
		{"random", "network servers lose 0.000001", "node2 node3 node4", ""},
	} {
		l := passed(t, c.protocol, c.line)
		for peer := range strings.FieldsSeq(c.losing) {
			l.miss(peer, "monitor")
			l.miss(peer, "monitor")
		}
		if why := l.excuse("node1"); why != c.want {
			t.Errorf("%+v: node1 is excused by %q", c, why)
		}
	}
}

// TestUnsentHeartbeats checks that loss is no excuse for a node that has left out heartbeats.
func TestUnsentHeartbeats(t *testing.T) {
	for gap, want := range map[time.Duration]scenario.Excuse{time.Second: LinksLossy, 2 * time.Second: ""} {
		l := passed(t, "random", "cut node1 monitor")
		for range 10 {
			l.world.Run(gap)
			l.missBeat(machine.Heartbeat{Node: l.world.Address("node1")})
		}
		if why := l.excuse("node1"); why != want {
			t.Errorf("a heartbeat every %v: node1 is excused by %q, want %q", gap, why, want)
		}
	}
}

// Plans are read like scripts, so two ways to write an action leave the same world.
func TestPlansHaveTheCommandsOfScripts(t *testing.T) {
	for line, same := range map[string]string{
		"kill node1 node2":                 "kill node1..node2",
		"kill node1":                       "interrupt NODE1",
		"pause node3; pause node4":         "pause node3,newest",
		"cut node1 node2; cut node1 node3": "cut node1 node2,node3",
		"slow node1 3s; slow node2 3s":     "slow node1,node2 gossip",
		"cut node1 node2":                  "cut node1 node2; loss 50% from node1; mend from node1",
	} {
		describe := func(lines string) (text string) {
			p := played(t, "rr", lines)
			if _, err := p.Outcome(); err != nil {
				t.Fatal(err)
			}
			w, truth := p.World(), p.truth
			for _, a := range w.Nodes() {
				text += fmt.Sprintln(a, w.Running(a), w.Paused(a), truth.state.Work(a), truth.calm)
				for _, b := range w.Nodes() {
					if w.Calls(a, b) != truth.calls(a, b) {
						t.Errorf("%s: world and ledger differ about the calls from %s to %s", lines, a, b)
					}
					text += fmt.Sprintln(a, b, w.Calls(a, b))
				}
			}
			return text
		}
		if want, got := describe(line), describe(same); got != want {
			t.Errorf("%s gives\n%s\n%s gives\n%s", line, want, same, got)
		}
	}
}
