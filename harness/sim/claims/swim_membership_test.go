package claims

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/needs"
)

// swimCluster is a simulated SWIM cluster without monitor and provider.
type swimCluster struct {
	*sim.World
	t        *testing.T
	verdicts []nodeVerdict
}

// nodeVerdict is what one node has announced about another.
type nodeVerdict struct {
	by, about string
	kind      agreement.Kind
}

// joinedSwim starts a cluster, and waits for at most a minute until all nodes have heard of each other.
func joinedSwim(t *testing.T, variant string, nodes int, seed uint64) *swimCluster {
	t.Helper()
	config := simtest.Config(t, variant)
	config.Nodes, config.Judges, config.Seed = nodes, harness.NodesAlone, seed
	w := simtest.World(t, config)
	c := &swimCluster{World: w, t: t}
	w.Observe(sim.Hooks{Step: func(s sim.Step) {
		for _, e := range s.Effects {
			if d, ok := e.(agreement.Event); ok {
				c.verdicts = append(c.verdicts, nodeVerdict{s.Name, d.Node.Name(), d.Kind})
			}
		}
	}})
	if !c.joins(time.Minute) {
		t.Fatalf("%v: the nodes have not joined within a minute", c)
	}
	return c
}

// joins reports whether each node has an opinion of all others within the limit.
func (c *swimCluster) joins(limit time.Duration) bool {
	missesOne := func(name string) bool { return c.Node(name) == nil || len(c.Node(name).FaultVector()) < len(c.Nodes()) }
	for end := c.Elapsed() + limit; slices.ContainsFunc(c.Nodes(), missesOne); c.Run(time.Second) {
		if c.Elapsed() >= end {
			return false
		}
	}
	return true
}

func (c *swimCluster) String() string {
	return fmt.Sprintf("%s, %d nodes, seed %d", c.Config().Protocol.Name, c.Config().Nodes, c.Config().Seed)
}

// wantStatus fails the test unless all other running nodes give a node this status.
func (c *swimCluster) wantStatus(name string, want agreement.Status) {
	c.t.Helper()
	for _, by := range c.Nodes() {
		if by == name || !c.Running(by) {
			continue
		}
		v, _ := c.Node(by).Verdicts()
		i := slices.IndexFunc(v.Members, func(m agreement.Member) bool { return m.Node.Name() == name })
		if i < 0 || v.Members[i].Status != want {
			c.t.Errorf("%v: %s does not list %s as %s: %v", c, by, name, want, v.Members[max(i, 0)])
			return
		}
	}
}

func TestSwimJoinsManyNodes(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	for _, nodes := range []int{33, 100, 400} {
		t.Logf("%d nodes have joined after %v", nodes, joinedSwim(t, "swim", nodes, 1).Elapsed())
	}
}

// Two nodes are cut off while a third joins. All three must still learn of each other.
func TestSwimMembersFindEachOther(t *testing.T) {
	for seed := range uint64(80) {
		c := joinedSwim(t, "swim", 8, seed)
		c.Run(10 * time.Second)
		c.Partition([]string{"node7", "node8"})
		c.Join()
		c.Run(3 * time.Second)
		c.Heal()
		if !c.joins(3 * time.Minute) {
			t.Errorf("%v: some nodes have not learnt of each other", c)
		}
	}
}

// The lists must cost little once the cluster has joined. A node then sends a ping and an answer in each period.
func TestSwimListsAreRare(t *testing.T) {
	for _, nodes := range []int{4, 33} {
		c := joinedSwim(t, "swim", nodes, 1)
		c.Run(10 * time.Second)
		sent := 0
		c.Observe(sim.Hooks{Sent: func(_, _ gossip.Address, _ gossip.Message, _ int) { sent++ }})
		const periods = 300
		c.Run(periods * time.Second)
		if load := float64(sent) / float64(nodes*periods); load <= 2 || load > 2.04 {
			t.Errorf("%v: %.3f messages per node and period, want over 2 and at most 2.04", c, load)
		}
	}
}

// After a long partition, no node of the larger side may declare another one of that side failed.
func TestSwimSidesKeepTheirMembers(t *testing.T) {
	needs.Seconds(t)
	for _, variant := range []string{"swim", "swim+2002"} {
		for _, split := range []struct{ nodes, away int }{{8, 1}, {8, 3}, {8, 4}, {24, 2}} {
			for seed := range uint64(7) {
				c := joinedSwim(t, variant, split.nodes, seed)
				away := slices.Clone(c.Nodes()[:split.away])
				c.Partition(away)
				c.Run(time.Duration(2+seed) * time.Minute)
				for _, name := range away[:min(int(seed), len(away)-1)] { // new processes take over their side's verdicts
					c.Restart(name)
					c.Run(time.Duration(seed*seed*seed) * time.Second)
				}
				c.Heal()
				c.Run(2 * time.Minute)
				if i := slices.IndexFunc(c.verdicts, func(v nodeVerdict) bool {
					return v.kind == agreement.Failed && !slices.Contains(away, v.by) && !slices.Contains(away, v.about)
				}); i >= 0 {
					t.Errorf("%v, %d away: %+v", c, split.away, c.verdicts[i])
				}
				for _, name := range c.Nodes() {
					c.wantStatus(name, agreement.Running)
				}
			}
		}
	}
}

// A new process takes over the verdicts of its side, however its earlier one has ended.
func TestSwimDoubtsAMemberThatReturnsFromTheOtherSide(t *testing.T) {
	needs.Seconds(t)
	for _, how := range []string{"kill", "leave"} {
		for seed := range uint64(60) {
			c, away := joinedSwim(t, "swim", 6, seed), []string{"node5", "node6"}
			if how == "kill" {
				c.Kill("node6")
			} else {
				c.Leave("node6")
			}
			c.Run(time.Second)
			c.Partition(away)
			c.Restart("node6")
			c.Run(time.Duration(2+seed%3) * time.Minute)
			c.Heal()
			c.Run(time.Minute)
			if i := slices.IndexFunc(c.verdicts, func(v nodeVerdict) bool {
				return v.kind == agreement.Failed && !slices.Contains(away, v.by) && !slices.Contains(away, v.about)
			}); i >= 0 {
				t.Errorf("%v, after %s: %+v", c, how, c.verdicts[i])
			}
		}
	}
}

// A member that was cut off returns with suspicions of healthy members. Within T_fail the others find it again, and no
// such suspicion may become a verdict afterwards.
func TestSwimEndsOldSuspicionsAfterAReturn(t *testing.T) {
	for seed := range uint64(40) {
		c := joinedSwim(t, "swim", 8, seed)
		c.Partition([]string{"node8"})
		c.Run(time.Duration(20+seed) * time.Second)
		c.Heal()
		c.Run(c.Config().Timing.Fail)
		c.verdicts = nil
		c.Run(time.Minute)
		c.wantNoFailure()
	}
}

// Distrust of a member that has returned must not delay a right verdict, on either side.
func TestSwimFindsADeathSoonAfterAPartition(t *testing.T) {
	for _, nodes := range []int{3, 8} {
		for seed := range uint64(20) {
			c := joinedSwim(t, "swim", nodes, seed)
			c.Partition([]string{"node3"})
			c.Run(2 * time.Minute)
			c.Heal()
			c.Run(40 * time.Second)
			c.Kill("node2")
			c.Run(21 * time.Second)
			c.wantStatus("node2", agreement.Dead)
		}
	}
}

// A node that doubts most of its peers must still learn of a death that they have found.
func TestSwimFindsADeathSoonAfterMostHaveReturned(t *testing.T) {
	needs.Seconds(t)
	for name, fault := range map[string]struct{ begin, end func(*sim.World, ...string) }{
		"restart": {(*sim.World).Kill, (*sim.World).Restart}, "pause": {(*sim.World).Pause, (*sim.World).Resume},
	} {
		for seed := range uint64(30) {
			c := joinedSwim(t, "swim", 8, seed)
			away := c.Nodes()[1:6]
			fault.begin(c.World, away...)
			c.Run(40 * time.Second)
			fault.end(c.World, away...)
			c.Run(10 * time.Second)
			c.Kill("node8")
			c.Run(21 * time.Second)
			if c.wantStatus("node8", agreement.Dead); t.Failed() {
				t.Fatal("after the", name)
			}
		}
	}
}
