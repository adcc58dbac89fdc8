package sim_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/consensus"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/needs"
)

// siege is a cluster that receives messages from a stranger. It counts how often the monitor
// declares a live node failed.
type siege struct {
	*sim.World
	wrong int
}

func besiege(t *testing.T, s protocol.Spec, nodes int, seed uint64) *siege {
	t.Helper()
	c := sim.DefaultConfig(s)
	c.Nodes, c.Seed = nodes, seed
	w := simtest.World(t, c)
	if !w.AwaitJoined(time.Minute) {
		t.Fatal("not joined")
	}
	w.Run(time.Minute)
	b := &siege{World: w}
	w.Observe(sim.Hooks{Input: func(_ time.Time, _ consensus.Input, events []consensus.Event) {
		for _, e := range events {
			if e.Kind == consensus.Failed && w.Address(e.Node.Name()) != "" && w.Running(e.Node.Name()) {
				b.wrong++
			}
		}
	}})
	return b
}

// every schedules do at each interval, for the given length of time.
func (b *siege) every(interval, length time.Duration, do func()) {
	for at := time.Duration(0); at < length; at += interval {
		b.At(b.Elapsed()+at, do)
	}
}

// digest returns a digest with an entry for each name.
func (b *siege) digest(names []gossip.Address) gossip.Digest {
	var d []gossip.DigestEntry
	for _, g := range names {
		d = append(d, gossip.DigestEntry{Address: g, AppVersion: 1, Generation: int32(b.Now().Unix()), Heartbeat: 5})
	}
	return gossip.NewDigest(d)
}

// TestInventedNamesCauseNoVerdict sends names whose computers accept calls and never answer.
// The monitor must not declare a live node failed. Single nodes may suspect one: they trust their peers.
func TestInventedNamesCauseNoVerdict(t *testing.T) {
	const siegeTime = time.Minute
	for _, attack := range []struct {
		what string
		do   func(*siege, []gossip.Address)
	}{
		{"gossip of a stranger", func(b *siege, names []gossip.Address) {
			b.Tell("node2", machine.Message{From: names[0], Message: gossip.Gossip{Digest: b.digest(names)}})
		}},
		{"gossip in a member's name", func(b *siege, names []gossip.Address) {
			b.Tell("node2", machine.Message{From: b.Address("node1"), Message: gossip.Gossip{Digest: b.digest(names)}})
		}},
		{"registered at the provider", func(b *siege, names []gossip.Address) {
			for _, g := range names {
				b.Tell(harness.Provider, machine.Join{Node: g})
			}
		}},
		{"a SYN in each name at each node", func(b *siege, names []gossip.Address) {
			for _, g := range names {
				for _, node := range b.Nodes() {
					b.Tell(node, machine.Message{From: g, Message: gossip.Syn{ClusterID: 1, Digest: b.digest([]gossip.Address{g})}})
				}
			}
		}},
		{"50 SYNs a second in one name", func(b *siege, names []gossip.Address) {
			b.every(time.Second/50, siegeTime, func() {
				b.Tell("node2", machine.Message{From: names[0], Message: gossip.Syn{ClusterID: 1}})
			})
		}},
		{"50 SYNs a second in all names", func(b *siege, names []gossip.Address) {
			i := 0
			b.every(time.Second/50, siegeTime, func() {
				i++
				b.Tell("node2", machine.Message{From: names[i%len(names)], Message: gossip.Syn{ClusterID: 1}})
			})
		}},
	} {
		for _, s := range protocol.All() {
			for _, n := range []int{6, 60} {
				t.Run(fmt.Sprintf("%s/%s/%d", strings.ReplaceAll(attack.what, " ", "_"), s.Name, n), func(t *testing.T) {
					t.Parallel()
					b := besiege(t, s, 8, uint64(n))
					attack.do(b, b.Ghosts(n))
					b.Run(siegeTime)
					if b.wrong > 0 {
						t.Errorf("%d wrong verdicts", b.wrong)
					}
				})
			}
		}
	}
}

// A node that cannot call the monitor depends on its peers' reports. So its rounds must reach a peer, however many
// names it has that have never given a sign of life.
func TestSilentNamesDoNotHideANode(t *testing.T) {
	needs.Seconds(t)
	for source, tell := range map[string]func(*siege, []gossip.Address){
		"provider": func(b *siege, names []gossip.Address) {
			for _, g := range names {
				b.Tell(harness.Provider, machine.Join{Node: g})
			}
		},
		"gossip": func(b *siege, names []gossip.Address) {
			b.Tell("node4", machine.Message{From: b.Address("node1"), Message: gossip.Gossip{Digest: b.digest(names)}})
		},
	} {
		for _, s := range protocol.All() {
			for seed := range needs.BySize[uint64](20, 60) {
				b := besiege(t, s, 4, seed+1)
				tell(b, b.Ghosts(200))
				b.Cut("node4", harness.Monitor)
				if seed%2 == 1 { // the calls of one round time out
					b.Run(time.Duration(seed%5) * time.Second)
					for _, share := range []float64{1, 0} {
						for _, peer := range b.Nodes()[:3] {
							b.Drop("node4", peer, share)
						}
						b.Run(3 * time.Second)
					}
				}
				if b.Run(time.Minute); b.wrong > 0 {
					t.Errorf("names from %s, %s, seed %d: %d wrong verdicts", source, s.Name, seed+1, b.wrong)
				}
			}
		}
	}
}
