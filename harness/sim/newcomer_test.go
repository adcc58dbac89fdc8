package sim_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/needs"
)

// A node that was cut off has declared all others failed. A new node must neither believe that nor pass it on.
func TestANewcomerDoesNotTakeOverOldVerdicts(t *testing.T) {
	for name, middle := range map[string]string{
		"after the return":     "heal\nawait alive node2\nadd",
		"at the return":        "heal\nadd",
		"during the partition": "add\nsleep 2m\nheal",
	} {
		for seed := range needs.BySize[uint64](3, 40) {
			t.Run(fmt.Sprint(name, " ", seed), func(t *testing.T) {
				o := options(t, "swim", 5)
				o.Seed, o.Alone, o.Unrecorded = seed+1, true, true
				script := "cluster 5 swim\nawait settled\npartition node2\nsleep 2m\n" + middle + "\nsleep 1m\nexpect alive others\n"
				runScript(t, o, "newcomer.txt", script)
			})
		}
	}
}

// A hook that replaces a failed member must not run again on each node that starts later.
func TestNoVerdictOnAMemberThatWasNeverKnownAlive(t *testing.T) {
	for _, c := range []struct {
		protocol string
		alone    bool
	}{{"library", true}, {"swim", true}, {"swim", false}} {
		for ending, end := range map[string]func(*sim.World){
			"died": func(w *sim.World) { w.Kill("node5") },
			"left": func(w *sim.World) { w.Leave("node5") },
		} {
			config := simtest.Config(t, c.protocol)
			config.Nodes, config.Judges = 5, harness.JudgesOf(false, c.alone)
			w := simtest.World(t, config)
			w.Run(time.Minute)
			end(w)
			w.Run(75 * time.Second)
			w.Kill("node3")
			w.Restart("node3")
			late, said := map[string]bool{"node3": true, w.Join(): true}, map[string]int{}
			w.Observe(sim.Hooks{Step: func(s sim.Step) {
				for _, e := range s.Effects {
					if d, ok := e.(agreement.Event); ok && late[s.Name] && d.IsVerdict() && d.Node.Name() == "node5" {
						said[d.Kind.String()]++
					}
				}
			}})
			w.Run(2 * time.Minute)
			for name := range late {
				view, _ := w.Node(name).Verdicts()
				for _, m := range view.Members {
					if m.Node.Name() == "node5" && (c.alone || m.Status != agreement.Unknown) { // a provider still names it
						t.Errorf("%+v: node5 %s, and %s lists it as %s", c, ending, name, m.Status)
					}
				}
			}
			w.Restart("node5") // from now on they know it alive
			w.Run(time.Minute)
			w.Kill("node5")
			w.Run(2 * time.Minute)
			if len(said) != 1 || said["failed"] != len(late) {
				t.Errorf("%+v: node5 %s, started and died; the verdicts are %v, want one failure each", c, ending, said)
			}
		}
	}
}

// A suspicion must survive the processes that began it, and newcomers must help to confirm it.
func TestANewcomerTakesOverAnOpenSuspicion(t *testing.T) {
	for name, script := range map[string]string{
		"a rolling restart": "cluster 3 swim; await joined; sleep 10s; kill node3; sleep 3s; leave node2; restart node2; " +
			"sleep 2s; leave node1; restart node1; await dead node3 within 15s",
		"a scale-up": "cluster 2 swim; await joined; sleep 10s; kill node2; sleep 2s; add; add; await dead node2 within 15s",
		"a replacement": "cluster 2 swim; await joined; sleep 10s; kill node2; sleep 2s; add; sleep 2s; leave node1; " +
			"await dead node2 within 15s",
	} {
		for seed := range needs.BySize[uint64](3, 6) {
			t.Run(fmt.Sprint(name, " ", seed), func(t *testing.T) {
				o := options(t, "swim", 3)
				o.Seed, o.Alone, o.Unrecorded = seed+1, true, true
				runScript(t, o, "suspicion.txt", strings.ReplaceAll(script, "; ", "\n"))
			})
		}
	}
}
