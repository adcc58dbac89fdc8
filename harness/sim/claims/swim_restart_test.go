package claims

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/needs"
)

// wantNoFailure fails the test if a node has been declared failed.
func (c *swimCluster) wantNoFailure() {
	c.t.Helper()
	if i := slices.IndexFunc(c.verdicts, func(v nodeVerdict) bool { return v.kind == agreement.Failed }); i >= 0 {
		c.t.Errorf("%v: %s has declared %s failed", c, c.verdicts[i].by, c.verdicts[i].about)
	}
}

// swimRestarts are ways to give node4 a process whose first incarnation is not just above that of the last one.
var swimRestarts = map[string]func(c *swimCluster){
	"twice in a second": func(c *swimCluster) {
		c.Restart("node4")
		c.Run(400 * time.Millisecond)
		c.Leave("node4")
		c.Run(50 * time.Millisecond)
		c.Restart("node4")
	},
	"at once, an hour behind": func(c *swimCluster) {
		c.Kill("node4")
		c.SetClock("node4", -time.Hour)
		c.Restart("node4")
	},
	"after its verdict, an hour behind":  func(c *swimCluster) { c.reviveWithClock(-time.Hour) },
	"after its verdict, 25 hours behind": func(c *swimCluster) { c.reviveWithClock(-25 * time.Hour) },
	"after its verdict, 25 hours ahead":  func(c *swimCluster) { c.reviveWithClock(25 * time.Hour) },
	"25 hours ahead, and then corrected": func(c *swimCluster) {
		c.reviveWithClock(25 * time.Hour)
		c.Run(30 * time.Second)
		c.reviveWithClock(-25 * time.Hour)
	},
}

// reviveWithClock kills node4, moves its clock, and starts it again after the verdict.
func (c *swimCluster) reviveWithClock(by time.Duration) {
	c.Kill("node4")
	c.Run(time.Minute)
	c.wantStatus("node4", agreement.Dead)
	c.SetClock("node4", by)
	c.Restart("node4")
}

// A new process must count as running, and its own end must get the right verdict.
func TestSwimFollowsANewProcess(t *testing.T) {
	needs.Seconds(t)
	for name, restart := range swimRestarts {
		for _, end := range []agreement.Status{agreement.Dead, agreement.Gone} {
			t.Run(fmt.Sprintf("%s, then %s", name, end), func(t *testing.T) {
				for seed := range uint64(10) {
					c := joinedSwim(t, "swim", 6, seed)
					c.Run(10*time.Second + time.Duration(seed)*100*time.Millisecond)
					restart(c)
					c.Run(30 * time.Second)
					for _, name := range c.Nodes() {
						c.wantStatus(name, agreement.Running)
					}
					if end == agreement.Dead {
						c.Kill("node4")
					} else {
						c.Leave("node4")
					}
					c.Run(30 * time.Second)
					c.wantStatus("node4", end)
				}
			})
		}
	}
}

// A node that leaves is not declared failed, whether it has long joined or its seeds have not answered yet.
func TestSwimDepartureIsNoFailure(t *testing.T) {
	needs.Seconds(t)
	for _, nodes := range []int{3, 16} {
		for _, age := range []time.Duration{0, time.Millisecond, 3 * time.Millisecond, time.Second, 30 * time.Second} {
			for seed := range uint64(10) {
				c := joinedSwim(t, "swim", nodes, seed)
				c.Run(10*time.Second + time.Duration(seed)*100*time.Millisecond)
				name := c.Join()
				c.Run(age)
				c.Leave(name)
				c.Run(90 * time.Second)
				c.wantNoFailure()
			}
		}
	}
}

// In a rolling restart no node is declared failed, and all know each other afterwards.
func TestSwimRollingRestart(t *testing.T) {
	for seed := range uint64(10) {
		c := joinedSwim(t, "swim", 8, seed)
		for _, name := range c.Nodes() {
			c.Leave(name)
			c.Run(50*time.Millisecond + time.Duration(seed)*300*time.Millisecond)
			c.Restart(name)
			c.Run(time.Second)
		}
		c.Run(time.Minute)
		c.wantNoFailure()
		for _, name := range c.Nodes() {
			c.wantStatus(name, agreement.Running)
		}
	}
}

// After it has announced a departure, a node reports nothing more about that peer.
func TestSwimSaysNothingAfterADeparture(t *testing.T) {
	for seed := range uint64(20) {
		c := joinedSwim(t, "swim", 3, seed)
		c.Run(10 * time.Second)
		told := map[string]bool{}
		c.Observe(sim.Hooks{Step: func(s sim.Step) {
			for _, e := range s.Effects {
				switch e.(type) {
				case agreement.Event, protocol.OpinionChanged:
					if told[s.Name] {
						t.Errorf("%v: after the departure, %s reports %+v", c, s.Name, e)
					}
					_, told[s.Name] = e.(agreement.Event)
				}
			}
		}})
		c.Leave("node3")
		c.Run(time.Minute)
		c.wantStatus("node3", agreement.Gone)
	}
}
