package sim_test

import (
	"fmt"
	"testing"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/needs"
)

// deciding is a cluster whose nodes decide by themselves. It records their verdicts.
type deciding struct {
	*sim.World
	t      *testing.T
	failed map[string]time.Duration // "observer node": when the verdict came
	cutOff map[string]bool
}

func decidingCluster(t *testing.T, spec protocol.Spec, nodes int, seed uint64) *deciding {
	t.Helper()
	c := sim.DefaultConfig(spec)
	c.Nodes, c.Joined, c.Lean, c.Judges, c.Seed = nodes, true, true, harness.MonitorAndNodes, seed
	w := simtest.World(t, c)
	d := &deciding{w, t, map[string]time.Duration{}, map[string]bool{}}
	w.Observe(sim.Hooks{Step: func(s sim.Step) {
		for _, effect := range s.Effects {
			e, ok := effect.(agreement.Event)
			pair := s.Name + " " + e.Node.Name()
			switch {
			case !ok:
			case e.Kind == agreement.Failed:
				d.failed[pair] = s.At
			case e.Kind == agreement.Returned:
				delete(d.failed, pair)
			case e.Kind == agreement.CutOff, e.Kind == agreement.Connected:
				d.cutOff[s.Name] = e.Kind == agreement.CutOff
			}
		}
	}})
	w.Run(2 * time.Minute)
	if len(d.failed) > 0 || len(d.cutOff) > 0 {
		t.Fatalf("%s, %d nodes at rest: verdicts %v, cut off %v", spec.Name, nodes, d.failed, d.cutOff)
	}
	return d
}

func nodeNames(from, to int) []string {
	var names []string
	for i := from; i <= to; i++ {
		names = append(names, fmt.Sprintf("node%d", i))
	}
	return names
}

// TestNodesAgree kills a node. Every other one must declare it failed within the bound.
func TestNodesAgree(t *testing.T) {
	sizes := []int{3, 8, 32}
	if needs.Quick() {
		sizes = sizes[:2]
	}
	for _, spec := range protocol.All() {
		for _, n := range sizes {
			for seed := range uint64(3) {
				d := decidingCluster(t, spec, n, seed+1)
				died, bound := d.Elapsed(), d.Config().AgreementBound(n)
				d.Kill("node2")
				d.Run(bound)
				if len(d.failed) != n-1 {
					t.Errorf("%s, %d nodes, seed %d: %d verdicts within %v", spec.Name, n, seed+1, len(d.failed), bound)
				}
				for pair := range d.failed {
					if pair[len(pair)-6:] != " node2" || d.failed[pair] < died {
						t.Errorf("%s, %d nodes, seed %d: false failure %s", spec.Name, n, seed+1, pair)
					}
				}
			}
		}
	}
}

// TestAMinorityConvictsNobody cuts three of eight nodes off and heals the cluster.
func TestAMinorityConvictsNobody(t *testing.T) {
	for _, spec := range protocol.All() {
		d := decidingCluster(t, spec, 8, 5)
		few, many := nodeNames(1, 3), nodeNames(4, 8)
		d.Partition(few)
		d.Run(2 * d.Config().AgreementBound(8))
		for _, a := range few {
			for _, b := range many {
				if _, failed := d.failed[a+" "+b]; failed || !d.cutOff[a] {
					t.Errorf("%s: %s considers %s failed: %v, and itself cut off: %v", spec.Name, a, b, failed, d.cutOff[a])
				}
				if _, failed := d.failed[b+" "+a]; !failed || d.cutOff[b] {
					t.Errorf("%s: %s considers %s failed: %v, and itself cut off: %v", spec.Name, b, a, failed, d.cutOff[b])
				}
			}
		}
		d.Heal()
		d.Run(d.Config().AgreementBound(8))
		if len(d.failed) > 0 || d.cutOff["node1"] {
			t.Errorf("%s after healing: verdicts %v, cut off %v", spec.Name, d.failed, d.cutOff)
		}
	}
}
