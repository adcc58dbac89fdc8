package protocol

import (
	"fmt"
	"hash/fnv"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"gossiprpc/internal/gossip"
)

var began = time.Unix(1_800_000_000, 0)

// ours returns node1, which knows n other nodes of ours and has not started its rounds.
func ours(t *testing.T, n int) *Node {
	t.Helper()
	spec, _ := ByName("rr")
	var known gossip.Digest
	for i := range n + 1 {
		known = append(known, gossip.DigestEntry{
			Address: gossip.Address(fmt.Sprintf("node%d:5000", i+1)), AppVersion: 1, Generation: int32(began.Unix()),
		})
	}
	node, err := New(Config{
		Self: "node1:5000", Parameters: DefaultParameters(spec), Generation: int32(began.Unix()),
		Random: rand.New(rand.NewPCG(1, 1)), Known: NewAcquaintance(gossip.NewDigest(known)),
	}, began)
	if err != nil {
		t.Fatal(err)
	}
	return node
}

// State maps are sent once in a gossip interval, or less often if they would exceed 64 KiB a second
// at 820 bytes an endpoint.
func TestStateMapsKeepTheirRate(t *testing.T) {
	for endpoints, want := range map[int]time.Duration{
		1: 3 * time.Second, 239: 3 * time.Second, 480: 6005859375, 4096: 51250 * time.Millisecond,
	} {
		n := ours(t, endpoints-1)
		if got := n.timing.stateInterval(len(n.endpoints)); got != want {
			t.Errorf("%d endpoints: %v, want %v", endpoints, got, want)
		}
	}
}

// A forgotten name leaves no state that another node of the same name would inherit.
func TestNothingIsKeptOfAForgottenName(t *testing.T) {
	n := ours(t, 2)
	g := n.strategy.(*gossiper)
	const gone, stays = "node2:5000", "node3:5000"
	for _, a := range []gossip.Address{gone, stays} {
		n.status[a], g.targeted[a] = "DOWN", 1
		g.beats[a], n.pace[a] = &heartbeatTimeEstimator{}, heartbeatIntervalSample{}
	}
	g.forget(func(a gossip.Address, _ *endpoint) bool { return a == gone })
	for name, left := range map[string][]gossip.Address{
		"status": slices.Collect(maps.Keys(n.status)), "targeted": slices.Collect(maps.Keys(g.targeted)),
		"beats": slices.Collect(maps.Keys(g.beats)), "pace": slices.Collect(maps.Keys(n.pace)),
	} {
		if !slices.Equal(left, []gossip.Address{stays}) {
			t.Errorf("%s: %v is left, want %s", name, left, stays)
		}
	}
	if n.Known() != 1 || n.find(gone) != nil || n.find(stays) == nil {
		t.Errorf("knows %v", n.addresses)
	}
}

// A node that receives a message takes part in the cluster, so its rounds begin.
func TestAMessageBeginsTheRounds(t *testing.T) {
	for _, m := range []gossip.Message{gossip.Gossip{}, gossip.Syn{}, gossip.Ack{}, gossip.Ack2{}} {
		n := ours(t, 1)
		n.Step(began, Tick{})
		if n.started {
			t.Fatal("the rounds have begun without a message")
		}
		n.Step(began, Receive{From: "node2:5000", Message: m})
		if !n.started {
			t.Errorf("the rounds have not begun after a %T", m)
		}
	}
}

// firstAfter returns the node's own instant within the interval, which depends on its name and on
// the wall clock.
func TestWorkIsSpreadByName(t *testing.T) {
	const interval = 3 * time.Second
	h := fnv.New64a()
	h.Write([]byte("node1:5000"))
	own := time.Duration(h.Sum64() % uint64(interval))
	for _, passed := range []time.Duration{0, own - 1, own, own + 1, interval - 1} {
		n := ours(t, 1)
		n.wall = time.Unix(1_800_000_000, int64(passed))
		want := own - passed
		if want <= 0 {
			want += interval
		}
		if got := n.firstAfter(interval); got != want {
			t.Errorf("%v after a boundary: in %v, want %v", passed, got, want)
		}
	}
}

func TestForgottenSuspectsAreBounded(t *testing.T) {
	g := ours(t, maxUncleared+10).strategy.(*gossiper)
	g.forget(func(_ gossip.Address, e *endpoint) bool {
		e.opinion = suspected
		return true
	})
	if len(g.uncleared) != maxUncleared {
		t.Errorf("%d names are kept, want %d", len(g.uncleared), maxUncleared)
	}
}
