package scenario_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/harness/scenario"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/needs"
)

// simulated runs lines, which are separated by "; ", on four nodes in virtual time.
func simulated(t *testing.T, lines string) (scenario.Outcome, *sim.World) {
	t.Helper()
	var world *sim.World
	o := scenario.DefaultOptions()
	o.Runs, o.Seed, o.Agree, o.Unrecorded = t.TempDir(), 7, true, true
	o.Backend = sim.Backend{World: func(c sim.Config) (_ *sim.World, err error) {
		world, err = sim.New(c)
		return world, err
	}}
	text := "cluster 4 rr\nawait joined\n" + strings.ReplaceAll(lines, "; ", "\n") + "\n"
	out, err := scenario.RunOrRefuse(t.Context(), o, "plan.txt", []byte(text))
	if err != nil {
		t.Fatalf("%s: %v", lines, err)
	}
	return out, world
}

func TestCommandsOfChaosPlans(t *testing.T) {
	for lines, want := range map[string]string{ // a part of the reasons, or "" for a pass
		"unplug node4; converge monitor bound 20s; converge nodes 1m":                  "",
		"unplug node4; converge monitor 1s":                                            "has not declared node4 failed",
		"kill node4; converge nodes 1s":                                                "does not consider node4 failed",
		"partition node4; await dead node4; mend; await alive node4; partition node3":  "",
		"cut node1 monitor; cut node2 monitor; kill node3 node4; converge monitor 30s": "has not declared node3 node4",
		"cut node1 monitor; mend node1 monitor; kill node2..node4; await dead node2":   "",
		"network servers lose 100%; sleep 15s; converge monitor 1s":                    "no sign of",
		"network servers lose 100%; converge monitor 1s 30s":                           "no sign of",
		"slow node1 1m; sleep 1m":                                                      "node1 is running, but",
		"slow node1 1m; slow node1 0s; converge monitor 1s 1m":                         "",
		"clock node2 -5s; ghosts 3; converge monitor 1s 1m":                            "",
		"partition node4; kill node4; heal; converge monitor 1m":                       "",
		"converge all 1s":           "want monitor or nodes",
		"slow monitor 1s":           `"monitor" is not a node`,
		"slow node1 -1s":            "not a duration",
		"clock node1 9000h":         "not a duration",
		"leave node9":               `"node9" is not a process`,
		"distance node1 node9 1s":   `"node9" is not a process`,
		"distance node1 node2 2h":   "not a duration of up to 1h",
		"ghosts 1001":               "from 1 to 1000",
		"mend node1 node9":          `"node9" is not a process`,
		"network all lose 0.1":      "want peers or servers",
		"network peers lose 2":      "not a share",
		"network peers delay 0.1":   "delay SHARE D",
		"network peers delay 0.1 x": "not a duration",
		"allow dead node4; loss 99.9% from node4; await dead node4 within 5m; mend from node4; await alive node4": "",
		"loss 20% to node4; sleep 2m; expect alive others":                                                        "",
		"[unplug] unplug node4; await dead node4; restart node4; await alive node4":                               "",
		"loss 80% node3":      `"node3": want from or to, and then names`,
		"loss 80% from":       `"from": want from or to`,
		"loss 80% from node9": `"node9" is not a process`,
		"mend node1":          "want FROM TO, from NAME...",
	} {
		out, _ := simulated(t, lines)
		if (out.Verdict == harness.Pass) != (want == "") || !strings.Contains(fmt.Sprint(out.Reasons), want) {
			t.Errorf("%s: %v %q, want %q", lines, out.Verdict, out.Reasons, want)
		}
	}
}

func TestNetwork(t *testing.T) {
	_, w := simulated(t, "network peers duplicate 20%; network servers delay 0.3 gossip; network servers lose 0.1")
	peers, servers := w.Config().Peers, w.Config().Servers
	peers.Duplicate, servers.Reorder, servers.Late, servers.Loss = 0.2, 0.3, 3*time.Second, 0.1
	if w.Peers() != peers || w.Servers() != servers {
		t.Errorf("%+v and %+v, want %+v and %+v", w.Peers(), w.Servers(), peers, servers)
	}
}

// TestListsOfNames requires the same run from each way to write a list, for each command that takes one.
func TestListsOfNames(t *testing.T) {
	for _, line := range []string{
		"calls node1 LIST drop", "calls LIST others hang", "distance LIST node1 2s", "cut LIST node1", "leave LIST",
		"slow LIST 2s", "clock LIST 2s", "kill LIST", "pause LIST", "partition LIST", "loss 50% from LIST",
	} {
		runWith := func(list string) string {
			out, _ := simulated(t, "allow dead others; "+strings.Replace(line, "LIST", list, 1)+"; sleep 20s")
			if out.Verdict != harness.Ran {
				t.Errorf("%s with %s: %s, %q", line, list, out.Verdict, out.Reasons)
			}
			return fmt.Sprint(out.Measures)
		}
		if want := runWith("node3,node4"); runWith("node3..node4") != want || runWith("NODE3,newest") != want {
			t.Errorf("%s: the runs differ", line)
		}
	}
}

// A start waits for the node's registration only if the provider can answer.
func TestAStartDoesNotWaitForAProviderThatCannotAnswer(t *testing.T) {
	for _, fault := range []string{
		"kill provider", "unplug provider", "pause provider", "partition provider", "cut others provider",
		"cut provider others", "loss 100% to provider", "network servers lose 100%",
	} {
		for _, start := range []string{"restart node4", "add"} {
			lines := "allow dead others; kill node4; await dead node4; " + fault + "; " + start + "; sleep 1s"
			_, without := simulated(t, strings.Replace(lines, start+"; ", "", 1))
			out, world := simulated(t, lines)
			// The end of a run waits for up to T_fail for the news of a return.
			if took := world.Elapsed() - without.Elapsed(); out.Verdict != harness.Pass || took > 11*time.Second {
				t.Errorf("%s: %s: %v; the start has taken %v", lines, out.Verdict, out.Reasons, took)
			}
		}
	}
}

// On a slow network a registration takes several heartbeat intervals. The next line must still find it done.
func TestAStartWaitsForTheRegistrationOnASlowNetwork(t *testing.T) {
	for _, delay := range []string{"50ms", "150ms", "300ms"} {
		for _, start := range []string{"restart node4", "add"} {
			lines := "network servers delay 100% " + delay + "; " + start + "; kill provider; await joined; expect alive node4"
			if out, _ := simulated(t, lines); out.Verdict != harness.Pass {
				t.Errorf("%s: %s: %v", lines, out.Verdict, out.Reasons)
			}
		}
	}
}

// No verdict of a monitor comes within 5 s. A limit must not pass because the harness was busy with a start meanwhile.
func TestALongStartHidesNoLateVerdict(t *testing.T) {
	for _, start := range []string{"add", "restart node4", "restart monitor node4", "restart provider monitor node3 node4"} {
		longest := time.Duration(0)
		for _, fault := range []string{
			"loss 45% to provider", "loss 85% to provider", "network servers delay 100% 1s", "network servers delay 100% 2s",
		} {
			lines := fmt.Sprintf("allow dead others; %s; kill node2; %s; await dead node2 within 5s", fault, start)
			out, world := simulated(t, lines)
			if out.Verdict == harness.Pass {
				t.Errorf("%s: passes after %v", lines, world.Elapsed())
			}
			if out.Verdict == harness.Fail {
				longest = max(longest, world.Elapsed())
			}
		}
		if longest < 10*time.Second {
			t.Errorf("%s: the longest failed run took %v, so no start has outlasted the limit", start, longest)
		}
	}
}

// A process that first reaches the monitor after a verdict may be older than the verdict. Its peers have reported it.
func TestALateRegistrationHidesNoFalseFailure(t *testing.T) {
	needs.Seconds(t)
	const failed = "; await dead node3 within 2m; "
	const verdict = "; partition node3" + failed
	for away := range 8 {
		for _, cut := range []string{"cut monitor node3", "cut node3 monitor", "clock node3 -2s; cut node3 monitor"} {
			back := fmt.Sprintf("sleep %dms; heal; await alive node3 within 1m; sleep 20s", away*1700)
			for lines, want := range map[string]int64{
				cut + "; restart node3; sleep 30s" + verdict + back:                     1,
				cut + verdict + "restart node3; sleep 20s; " + back:                     0,
				cut + "; restart node3; sleep 30s" + verdict + "restart node3; " + back: 0,

				// The peers know a generation that the monitor has not had from node3, but it is a predecessor's.
				cut + "; restart node3; sleep 30s; partition node3; restart node3" + failed + back: 0,
				"kill node3; restart monitor; partition node3; restart node3" + failed + back:      0,
				"kill node3; partition node3; restart node3; restart monitor" + failed + back:      0,
				cut + "; restart node3; sleep 30s; restart monitor" + verdict + back:               1,
			} {
				out, world := simulated(t, "allow dead others; "+lines)
				if got := world.Monitor().Totals().FalseFailures; got != want || out.Verdict != harness.Pass {
					t.Errorf("%s: %s with %d false failures, want %d", lines, out.Verdict, got, want)
				}
			}
		}
	}
}

// What the peers remember of a node's earlier process is no news of one that registers late.
func TestJoinedWaitsForAProcessThatRegistersLate(t *testing.T) {
	for _, restart := range []string{
		"network servers delay 100% 100ms; restart node3",
		"cut node3 provider; restart node3; heal",
		"pause provider; restart node3; resume provider",
		"pause provider; restart node3; cut node1 node2; mend; resume provider",
		"kill provider; restart node3; restart provider",
		"kill provider; restart node3; cut node1 node2; heal; restart provider",
	} {
		o := simtest.Options(t, 1)
		o.Unrecorded = true
		for limit, want := range map[string]harness.Verdict{"3s": harness.Fail, "1m": harness.Pass} { // it takes rounds
			lines := "cluster 16 rr; await settled; " + restart + "; await joined within " + limit + "; expect alive node1"
			out, err := scenario.Run(t.Context(), o, "late.txt", []byte(strings.ReplaceAll(lines, "; ", "\n")))
			if err != nil || out.Verdict != want {
				t.Errorf("%s: %v, %s: %v; want %s", lines, err, out.Verdict, out.Reasons, want)
			}
		}
	}
}

// A node that runs has started, however rarely or late the provider's answers reach it.
func TestABadLinkToTheProviderDoesNotEndARun(t *testing.T) {
	const repair = "; heal; network servers delay 0% 1s; await joined; expect alive node1"
	for fault, hopeless := range map[string]bool{
		"loss 90% to provider": true, "loss 90% from provider": true, "network servers lose 90%": true,
		"network servers delay 100% 3s": true, "network servers delay 100% 20s": true,
		"network servers delay 100% 2s": false, "network servers delay 45% 1m": false,
		"network servers lose 45%; loss 45% to provider; loss 45% from provider": false,
	} {
		for _, start := range []string{"restart node4", "add", "restart node3 node4; add"} {
			lines := "allow dead others; " + fault + "; " + start
			if out, _ := simulated(t, lines+repair); out.Verdict != harness.Pass {
				t.Errorf("%s: %s: %v", lines, out.Verdict, out.Reasons)
			}
			// As with a paused provider, the start must not make other faults last longer than the script says.
			paused, _ := simulated(t, "pause provider; "+start+"; exists nothing")
			if out, _ := simulated(t, lines+"; exists nothing"); hopeless && out.Took != paused.Took {
				t.Errorf("%s: it takes %v, and %v with a paused provider", lines, out.Took, paused.Took)
			}
		}
	}
}
