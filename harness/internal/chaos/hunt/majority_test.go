package hunt

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/internal/chaos"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/needs"
)

// votingCluster is a simulated cluster without a monitor. Its checks read the nodes' own verdicts, so that no excuse of
// the harness can hide a wrong one.
type votingCluster struct {
	*testing.T
	player *chaos.Player
	timing protocol.Timing
	// declared holds, for each judge, all nodes that it has ever declared failed.
	declared map[string]map[string]bool
}

// withVoters runs a test with the library, and with voting brr at the original's intervals and at those of lan.
func withVoters(t *testing.T, size, quorum int, test func(c votingCluster)) {
	t.Helper()
	for name, s := range map[string]chaos.Setup{
		"library": {Protocol: "library", Timing: protocol.LANTiming()},
		"brr":     {Protocol: "brr", Timing: protocol.DefaultTiming(), Agree: true, Alone: true},
		"brr lan": {Protocol: "brr", Timing: protocol.LANTiming(), Agree: true, Alone: true},
	} {
		for seed := range needs.BySize[uint64](1, 20) {
			t.Run(fmt.Sprintf("%s/quorum %d/seed %d", name, quorum, seed+1), func(t *testing.T) {
				s.Seed, s.Nodes, s.Quorum, s.Aligned, s.Peers.Delay = seed+1, size, quorum, true, sim.DefaultDelay()
				p, err := chaos.Start(s, chaos.Patience{Verdicts: time.Hour})
				if err != nil {
					t.Fatal(err)
				}
				c := votingCluster{t, p, s.Timing, map[string]map[string]bool{}}
				p.World().Observe(sim.Hooks{Step: c.noteVerdicts})
				c.do("await joined within 90s; wait 10")
				test(c)
			})
		}
	}
}

func (c votingCluster) noteVerdicts(s sim.Step) {
	for _, effect := range s.Effects {
		if d, ok := effect.(agreement.Event); ok && d.Kind == agreement.Failed {
			if c.declared[s.Name] == nil {
				c.declared[s.Name] = map[string]bool{}
			}
			c.declared[s.Name][d.Node.Name()] = true
		}
	}
}

// do runs lines that are separated by "; ". The line "wait N" lets N times T_fail pass.
func (c votingCluster) do(lines string) {
	c.Helper()
	for line := range strings.SplitSeq(lines, "; ") {
		var n time.Duration
		if _, err := fmt.Sscanf(line, "wait %d", &n); err == nil {
			line = fmt.Sprint("sleep ", n*c.timing.Fail)
		}
		c.player.Do(line)
	}
	if o, err := c.player.Outcome(); err != nil || o.Failure != nil {
		c.Fatalf("%s: %v, %v", lines, o.Failure, err)
	}
}

// haveDeclared checks that each judge has declared exactly these nodes failed so far.
func (c votingCluster) haveDeclared(judges []string, failed ...string) {
	c.Helper()
	for _, judge := range judges {
		if got := slices.Sorted(maps.Keys(c.declared[judge])); !slices.Equal(got, slices.Sorted(slices.Values(failed))) {
			c.Errorf("at %v, %s has declared %v failed, want %v", c.player.World().Elapsed(), judge, got, failed)
		}
	}
}

// areCutOff checks whether nodes say that they are cut off, and that members of the library are otherwise ready.
func (c votingCluster) areCutOff(names []string, want bool) {
	c.Helper()
	for _, name := range names {
		node := c.player.World().Node(name)
		if v, _ := node.Verdicts(); v.CutOff != want || c.isLibrary() && node.Library.Ready() == want {
			c.Errorf("at %v, %s is cut off: %t, and ready: %t", c.player.World().Elapsed(), name, v.CutOff, node.Library.Ready())
		}
	}
}

func (c votingCluster) isLibrary() bool {
	return catalog.StyleOf(c.player.World().Config().Protocol) == catalog.Library
}

func TestSurvivorsGoOnAfterTheWait(t *testing.T) {
	for _, death := range []string{"kill", "unplug"} {
		withVoters(t, 3, 0, func(c votingCluster) {
			c.do(death + " node2 node3; wait 29")
			c.haveDeclared(nodes(1, 1))
			c.areCutOff(nodes(1, 1), true)
			c.do("wait 8")
			c.haveDeclared(nodes(1, 1), nodes(2, 3)...)
			c.areCutOff(nodes(1, 1), false)
		})
		withVoters(t, 10, 0, func(c votingCluster) {
			c.do(death + " node5..node10; wait 30; " + death + " node4; wait 10")
			c.haveDeclared(nodes(1, 3), nodes(4, 10)...)
			c.areCutOff(nodes(1, 3), false)
		})
	}
}

func TestANodeThatReturnsAfterMostHaveDied(t *testing.T) {
	deaths := func(c votingCluster, how string) {
		c.do("pause node1; wait 6")
		for _, name := range nodes(4, 8) {
			c.do(how + " " + name + "; wait 6")
		}
		c.do("restart node2 node3")
	}
	withVoters(t, 8, 0, func(c votingCluster) {
		deaths(c, "kill")
		c.do("sleep 3s; resume node1; wait 5; kill node3; wait 40")
		for _, judge := range nodes(1, 2) {
			if !c.declared[judge]["node3"] {
				c.Errorf("%s has not declared node3 failed", judge)
			}
		}
		c.areCutOff(nodes(1, 2), false)
	})
	withVoters(t, 8, 0, func(c votingCluster) {
		deaths(c, "unplug")
		c.do("wait 60; resume node1; wait 20")
		c.areCutOff(nodes(2, 3), false)
		c.do("wait 20")
		c.haveDeclared(nodes(1, 1), nodes(4, 8)...)
		c.areCutOff(nodes(1, 3), false)
	})
}

func TestAFirewallThatRefusesIsNoCrashOfTheLargeSide(t *testing.T) {
	withVoters(t, 7, 0, func(c votingCluster) {
		c.do("pause node1; calls node1..node3 node4..node7 refuse; calls node4..node7 node1..node3 refuse; wait 4; " +
			"restart node2 node3; wait 9; resume node1; wait 12")
		for _, judge := range nodes(1, 3) {
			delete(c.declared[judge], "node1") // it was paused
		}
		c.haveDeclared(nodes(1, 3))
	})
}

func TestALongPartition(t *testing.T) {
	needs.Seconds(t)
	for _, quorum := range []int{0, 5} {
		withVoters(t, 8, quorum, func(c votingCluster) {
			c.do("partition node6..node8; wait 29")
			c.haveDeclared(nodes(6, 8))
			c.areCutOff(nodes(6, 8), true)
			if quorum > 0 {
				c.do("restart node6; wait 40; restart node7 node8")
			}
			c.do("sleep 10m")
			c.areCutOff(nodes(6, 8), quorum > 0)
			c.do("heal; converge nodes " + fmt.Sprint(15*c.timing.Fail) + "; wait 20")
			c.haveDeclared(nodes(1, 5), nodes(6, 8)...)
			if quorum > 0 {
				c.haveDeclared(nodes(6, 8))
			} else {
				c.haveDeclared(nodes(6, 8), nodes(1, 5)...)
			}
			c.areCutOff(nodes(1, 8), false)
		})
	}
}

func TestAQuorumStopsBothHalves(t *testing.T) {
	for _, fault := range []string{
		"partition node5..node8", "calls node1..node4 node5..node8 refuse; calls node5..node8 node1..node4 refuse",
	} {
		withVoters(t, 8, 5, func(c votingCluster) {
			c.do(fault + "; wait 50")
			c.areCutOff(nodes(1, 8), true)
			c.do("heal; wait 10")
			c.haveDeclared(nodes(1, 8))
			c.areCutOff(nodes(1, 8), false)
		})
	}
}

func TestRestartsDoNotShortenTheWait(t *testing.T) {
	withVoters(t, 8, 0, func(c votingCluster) {
		c.do("partition node3,node4; wait 5; restart node3; wait 7; restart node4; wait 7; restart node3; wait 7")
		c.areCutOff(nodes(3, 4), true)
		c.do("wait 30")
		c.areCutOff(nodes(3, 4), false)
	})
}

// In the end no process of the small side has ever heard from the large one.
func TestARolloutOfTheWholeSmallSideDoesNotShortenTheWait(t *testing.T) {
	for _, apart := range []string{"wait 2", "wait 3", "wait 7"} {
		withVoters(t, 8, 0, func(c votingCluster) {
			c.do("partition node2,node3,node5; wait 5; restart node5; " + apart + "; restart node2; " + apart +
				"; restart node3; wait 4")
			c.areCutOff([]string{"node2", "node3", "node5"}, true)
		})
	}
}

func TestANodeWhoseOwnCallsFailKeepsWaiting(t *testing.T) {
	needs.Seconds(t)
	for _, how := range []string{"drop", "refuse", "hang"} {
		withVoters(t, 8, 0, func(c votingCluster) {
			c.do("calls node5 others " + how + "; wait 40; kill node4; wait 40; add; calls node5 node9 " + how +
				"; wait 40; restart node3; wait 40")
			delete(c.declared["node5"], "node4")
			c.haveDeclared(nodes(5, 5))
			if c.isLibrary() {
				c.areCutOff(nodes(5, 5), true)
			}
		})
	}
}

func TestANodeThatNobodyCanCallSaysSo(t *testing.T) {
	needs.Seconds(t)
	withVoters(t, 8, 0, func(c votingCluster) {
		c.do("calls others node5 drop; wait 10")
		c.areCutOff(nodes(5, 5), true)
		c.do("kill node8; wait 100")
		c.areCutOff(nodes(5, 5), true)
		c.haveDeclared(nodes(5, 5))
		c.do("heal; wait 20")
		c.areCutOff(nodes(1, 7), false)
	})
}

func TestTheOwnPauseIsNoAbsenceOfTheOthers(t *testing.T) {
	withVoters(t, 8, 0, func(c votingCluster) {
		c.do("pause node1; sleep 10m; resume node1; wait 40")
		c.haveDeclared(nodes(1, 1))
	})
	// Pauses stop the wait, but do not begin it again.
	withVoters(t, 3, 0, func(c votingCluster) {
		c.do("kill node2 node3; wait 14; pause node1; wait 100; resume node1; wait 14; pause node1; wait 1; resume node1")
		c.haveDeclared(nodes(1, 1))
		c.do("wait 8")
		c.haveDeclared(nodes(1, 1), nodes(2, 3)...)
	})
}

func TestASlowNodeGivesItsVerdict(t *testing.T) {
	withVoters(t, 8, 0, func(c votingCluster) {
		c.do("slow node3 50ms; wait 30; kill node8; wait 30")
		c.haveDeclared(nodes(1, 7), "node8")
	})
}

func TestANewNodeFindsACrashJustAfterItsStart(t *testing.T) {
	for _, after := range []string{"500ms", "2s", "4s", "8s"} {
		withVoters(t, 6, 0, func(c votingCluster) {
			c.do("leave node5; wait 1; restart node5; sleep " + after + "; kill node6; wait 8")
			c.haveDeclared(nodes(1, 5), "node6")
		})
	}
}

// The new node2 counts node4 and node5, which it knows only by name, until node1 has declared them failed.
func TestNamesNoLongerCountAfterTheVote(t *testing.T) {
	withVoters(t, 5, 0, func(c votingCluster) {
		c.do("kill node2..node5; wait 4; restart node2; wait 4")
		c.areCutOff(nodes(1, 2), true)
		c.do("restart node3; wait 4; kill node3; wait 5")
		c.haveDeclared(nodes(2, 2), "node3")
		c.areCutOff(nodes(1, 2), false)
	})
}

// Peers still name the members that they have just declared failed. These may outnumber the running ones.
func TestANewNodeDoesNotWaitForMembersThatHaveFailed(t *testing.T) {
	for size, deaths := range map[int]string{4: "kill node3 node4", 8: "kill node5..node8; wait 3; kill node3 node4"} {
		withVoters(t, size, 0, func(c votingCluster) {
			c.do(deaths + "; wait 3; add; wait 1; kill node2; wait 4")
			c.haveDeclared(nodes(size+1, size+1), "node2")
		})
	}
}

func TestNewProcessesDoNotLengthenTheWait(t *testing.T) {
	for _, start := range []string{"restart node2", "add", "add; wait 2; kill node2"} {
		withVoters(t, 9, 0, func(c votingCluster) {
			c.do("kill node3..node9; wait 20; " + start + "; wait 7; restart node2; wait 9")
			delete(c.declared["node1"], "node2")
			c.haveDeclared(nodes(1, 1), nodes(3, 9)...)
			c.areCutOff(nodes(1, 2), false)
		})
	}
}

// The node is too slow to answer in time, but its own gossip shows that it runs.
func TestAnOverloadedVoterIsNotDeclaredFailed(t *testing.T) {
	for _, work := range []string{"100ms", "200ms"} {
		withVoters(t, 8, 0, func(c votingCluster) {
			if c.do("slow node2 " + work + "; wait 20"); !c.isLibrary() { // a calm member sends no gossip
				c.haveDeclared(nodes(1, 8))
			}
		})
	}
}

// Three of the five dead nodes keep restarting, and die again before they have voted.
func TestACrashLoopHidesNoDeath(t *testing.T) {
	needs.Seconds(t)
	for _, death := range []string{"kill", "unplug"} {
		for _, tenths := range []time.Duration{1, 4, 7, 9, 12} {
			for _, pause := range []int{2, 10} {
				withVoters(t, 7, 0, func(c votingCluster) {
					c.do(death + " node3..node7")
					for end := c.player.World().Elapsed() + time.Duration(36+pause)*c.timing.Fail; c.player.World().Elapsed() < end; {
						c.do(fmt.Sprintf("wait %d; restart node3..node5; sleep %v; %s node3..node5", pause, tenths*c.timing.Fail/10, death))
					}
					for _, judge := range nodes(1, 2) {
						if !c.declared[judge]["node6"] || !c.declared[judge]["node7"] {
							c.Errorf("%s, lives of %d/10 T_fail, %d apart: %s has declared only %v failed",
								death, tenths, pause, judge, c.declared[judge])
						}
					}
				})
			}
		}
	}
}

// One restart is no crash loop, so the wait for the new processes begins anew.
func TestAPartitionJustAfterARestartHasItsWholeWait(t *testing.T) {
	for _, down := range []string{"wait 10", "wait 27", "wait 45"} {
		for _, fault := range []string{
			"partition node1", "pause node2 node3", "calls node1 others refuse; calls others node1 refuse",
		} {
			withVoters(t, 3, 0, func(c votingCluster) {
				c.do("kill node2 node3; " + down + "; restart node2 node3; wait 1")
				clear(c.declared)
				c.do(fault + "; wait 28")
				c.haveDeclared(nodes(1, 1))
			})
		}
	}
}
