package protocol_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/internal/nodetest"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
	_ "gossiprpc/internal/property"
)

type version struct{ generation, heartbeat int32 }

// TestSafetyUnderFaults runs small clusters with random message loss, delay, reordering, kills,
// restarts and outages of the provider. It checks the invariants after every step.
func TestSafetyUnderFaults(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		name := rapid.SampledFrom(catalog.Choices()).Draw(r, "protocol")
		n := rapid.IntRange(1, 6).Draw(r, "nodes")
		w := nodetest.NewNetwork(t, name, protocol.DefaultTiming())
		w.Aligned = rapid.Bool().Draw(r, "aligned")
		w.Seed = rapid.Uint64().Draw(r, "seed")
		w.Random = rand.New(rand.NewPCG(w.Seed, 0))
		w.Loss = rapid.Float64Range(0, 0.5).Draw(r, "loss")
		w.Jitter = time.Duration(rapid.IntRange(0, 5000).Draw(r, "jitter")) * time.Millisecond
		known := map[string]map[gossip.Address]version{}
		w.Check = func(h *nodetest.Host, effects []protocol.Effect) { checkStep(r, h, known, effects) }
		w.Cluster(n)
		for range rapid.IntRange(1, 12).Draw(r, "steps") {
			node := fmt.Sprintf("node%d", rapid.IntRange(1, n).Draw(r, "node"))
			switch rapid.SampledFrom([]string{"run", "run", "kill", "restart", "provider", "connect"}).Draw(r, "action") {
			case "kill":
				w.Kill(node)
			case "restart":
				delete(known, node)
				w.Start(node)
			case "provider":
				w.NoList = !w.NoList
				w.List = nil
			case "connect":
				if w.Nodes[node].Up {
					w.Step(w.Nodes[node], protocol.Connect{})
				}
			}
			w.Run(time.Duration(rapid.IntRange(0, 20_000).Draw(r, "ms")) * time.Millisecond)
		}
	})
}

func checkStep(r *rapid.T, h *nodetest.Host, known map[string]map[gossip.Address]version, effects []protocol.Effect) {
	self := h.Node.Self()
	for _, s := range h.Node.FaultVector() {
		if s.Address == self && s.Suspected {
			r.Fatalf("%s suspects itself", self)
		}
	}
	seen := known[h.Name]
	if seen == nil {
		seen = map[gossip.Address]version{}
		known[h.Name] = seen
	}
	digest := h.Node.Digest()
	if !slices.IsSortedFunc(digest, func(a, b gossip.DigestEntry) int { return compare(a.Address, b.Address) }) {
		r.Fatalf("%s: digest is not sorted: %v", self, digest)
	}
	for _, e := range digest {
		before, had := seen[e.Address]
		if had && (e.Generation < before.generation || e.Generation == before.generation && e.Heartbeat < before.heartbeat) {
			r.Fatalf("%s: %s went back from %v to %v", self, e.Address, before, e)
		}
		seen[e.Address] = version{e.Generation, e.Heartbeat}
	}
	if known := h.Node.Known() + 1; known < len(seen) {
		r.Fatalf("%s forgot an endpoint: told of %d, knows %d", self, len(seen), known)
	}
	for _, effect := range effects {
		if send, ok := effect.(protocol.Send); ok && send.To == self {
			r.Fatalf("%s sends %s to itself", self, send.Message.Kind())
		}
	}
}

func compare(a, b gossip.Address) int {
	switch {
	case a < b:
		return -1
	case a > b:
		return 1
	}
	return 0
}

// TestDetectionWithinBound kills nodes of calm clusters at random times. Every survivor must
// suspect every victim within the detection bound, which the monitor and the harness rely on.
func TestDetectionWithinBound(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		name := rapid.SampledFrom(catalog.Choices()).Draw(r, "protocol")
		n := rapid.SampledFrom([]int{3, 4, 5, 8, 13, 16}).Draw(r, "nodes")
		victims := rapid.IntRange(1, min(n-1, 4)).Draw(r, "victims")
		w := nodetest.NewNetwork(t, name, protocol.DefaultTiming())
		w.Aligned = rapid.Bool().Draw(r, "aligned")
		w.Seed = rapid.Uint64().Draw(r, "seed")
		w.Cluster(n)
		w.Run(time.Minute + time.Duration(rapid.IntRange(0, 60_000).Draw(r, "ms"))*time.Millisecond)
		order := rand.New(rand.NewPCG(w.Seed, 1)).Perm(n)
		var dead []gossip.Address
		for _, i := range order[:victims] {
			victim := fmt.Sprintf("node%d", i+1)
			w.Kill(victim)
			dead = append(dead, nodetest.Address(victim))
		}
		w.Run(w.Parameters().DetectionBound(n, victims))
		for _, h := range w.Nodes {
			if !h.Up {
				continue
			}
			vector := h.Node.FaultVector()
			for _, a := range dead {
				if suspected, _ := vector.Get(a); !suspected {
					r.Fatalf("%s, %d nodes: %s does not suspect %s within the bound", name, n, h.Name, a)
				}
			}
		}
	})
}
