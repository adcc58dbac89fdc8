package claims

import (
	"encoding/json"
	"math"
	"os"
	"testing"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/needs"
)

func spec(t *testing.T, name string) protocol.Spec {
	t.Helper()
	s, ok := catalog.ByName(name)
	if !ok {
		t.Fatalf("no protocol %q", name)
	}
	return s
}

// TestTable1 compares the simulation with table 1 of the report.
func TestTable1(t *testing.T) {
	table := map[string][]int{"rr": {1, 2, 4, 5, 8}, "brr": {1, 2, 3, 4, 5}}
	table["scrr"] = table["rr"]
	for name, want := range table {
		for i, n := range []int{2, 4, 8, 16, 32} {
			got, err := Spread(spec(t, name), n, 0)
			if err != nil || got != want[i] {
				t.Errorf("%s, %d nodes: %d rounds, %v; the report has %d", name, n, got, err, want[i])
			}
		}
	}
}

// TestClosedForms checks the formulas behind table 1 of the report. From offset 1, an
// update reaches 1 + r(r+1)/2 nodes in r rounds of round robin. In binary round robin it
// reaches all n nodes in ceil(log2 n) rounds.
func TestClosedForms(t *testing.T) {
	for n := 2; n <= 70; n += 1 + n/6 {
		least := 0
		for least*(least+1)/2+1 < n {
			least++
		}
		for name, want := range map[string]int{"rr": least, "scrr": least, "brr": int(math.Ceil(math.Log2(float64(n))))} {
			if got, err := Spread(spec(t, name), n, 0); err != nil || got != want {
				t.Errorf("%s, %d nodes: %d rounds, %v; by the formula %d", name, n, got, err, want)
			}
		}
	}
}

// TestSpreadFormulas checks the formula behind the detection bound. From each round of
// the cycle, an update must take as many rounds as the formula says.
func TestSpreadFormulas(t *testing.T) {
	for _, name := range []string{"rr", "brr", "scrr"} {
		s := spec(t, name)
		for _, n := range []int{3, 8, 16, 21} {
			for round := range s.Period(n) {
				got, err := Spread(s, n, int64(round))
				if want := s.SpreadRoundsFrom(n, int64(round)); err != nil || got != want {
					t.Errorf(
						"%s, %d nodes from round %d: %d rounds, %v; by formula %d",
						name,
						n,
						round,
						got,
						err,
						want,
					)
				}
			}
		}
	}
}

// TestUntouched checks that about one in e nodes receives no gossip in a round of random gossip.
func TestUntouched(t *testing.T) {
	needs.Seconds(t)
	c := sim.DefaultConfig(spec(t, "random"))
	c.Nodes, c.Joined = 64, true
	share, err := Untouched(c, 10*time.Minute)
	if err != nil {
		t.Fatal(err)
	}
	want := math.Pow(1-1/63.0, 63)
	// Rounds of one run are not independent, since a target is not drawn again within
	// T_fail. The test therefore allows three times the confidence interval.
	low, high := share.Interval()
	if d := math.Abs(share.Value() - want); d > 3*(high-low)/2 {
		t.Errorf("%v, want %.4f", share, want)
	}
	t.Logf("%v; (1-1/(n-1))^(n-1) is %.4f", share, want)
}

// TestHalfDies kills half of a cluster at once. The monitor must declare no survivor
// failed and must find the dead nodes within the bound (docs/DECISIONS.md, "Targets").
// CLAIM_RUNS sets the number of runs.
func TestHalfDies(t *testing.T) {
	needs.Minutes(t)
	runs := 30
	if n := os.Getenv("CLAIM_RUNS"); n != "" {
		if err := json.Unmarshal([]byte(n), &runs); err != nil {
			t.Fatal(err)
		}
	}
	for _, s := range protocol.All() {
		for _, n := range []int{4, 8, 16, 24} {
			for _, f := range []protocol.Freshness{protocol.Arrival, protocol.Emission} {
				c := sim.DefaultConfig(s)
				c.Nodes, c.Joined, c.Freshness = n, true, f
				wrong, missed, err := HalfDies(c, runs, 1)
				if err != nil {
					t.Fatal(err)
				}
				if wrong.Hits > 0 || missed.Hits > 0 {
					t.Errorf(
						"%s, %d nodes, freshness by %s: a live node declared dead in %v; a dead one not found in time in %v",
						s.Name,
						n,
						f,
						wrong,
						missed,
					)
				}
			}
		}
	}
}

// TestRing checks that a round with offset d goes to the node d places further in the ring.
func TestRing(t *testing.T) {
	for _, s := range protocol.All() {
		if s.Offset == nil {
			continue
		}
		c := sim.DefaultConfig(s)
		c.Nodes, c.Joined = 12, true // node10 comes before node1 in the order of addresses
		w := simtest.World(t, c)
		w.Run(time.Minute)
		names := ring(w)
		for i, name := range names {
			next, ok := w.Node(name).NextRound()
			to := w.Address(names[(i+s.Offset(next.Number, len(names)))%len(names)])
			if !ok || next.Target != to {
				t.Errorf("%s: round %d of %s goes to %s, %v; by the ring %v to %s",
					s.Name, next.Number, name, next.Target, ok, names, to)
			}
		}
	}
}

// TestNeighboursDie kills several neighbours in the ring, in different rounds of the
// cycle. They must be found within the bound, or within twice the bound if they are more
// than half of the cluster. In large clusters, only some rounds are tried.
func TestNeighboursDie(t *testing.T) {
	for _, c := range []struct {
		name          string
		nodes, deaths int
		step          int // distance between two rounds that are tried
	}{
		{"rr", 16, 8, 1},
		{"rr", 32, 16, 1},
		{"rr", 32, 20, 2},
		{"rr", 64, 16, 9},
		{"rr", 64, 32, 7},
		{"rr", 64, 40, 7},
		{"brr", 32, 16, 1},
		{"brr", 64, 32, 2},
		{"scrr", 32, 16, 5},
	} {
		if c.nodes > needs.BySize(16, 64) {
			continue
		}
		s := spec(t, c.name)
		config := sim.DefaultConfig(s)
		config.Nodes = c.nodes
		slowest := time.Duration(0)
		for round := 0; round < s.Period(c.nodes); round += c.step {
			took, err := NeighboursDie(config, c.deaths, int64(round))
			if err != nil || took == history.None {
				t.Errorf(
					"%s, %d of %d nodes die in round %d: a wrong verdict, or none within the bound; %v",
					c.name,
					c.deaths,
					c.nodes,
					round,
					err,
				)
			}
			slowest = max(slowest, took)
		}
		t.Logf("%s, %d of %d nodes die: found after %v at most, bound %v", c.name, c.deaths, c.nodes, slowest,
			config.DetectionBound(c.nodes, c.deaths))
	}
}

// TestTooTight checks from which cluster size on a T_fail of 10 s is too short for the original's
// gossip interval of 3 s. Single nodes then suspect live nodes although no message is lost.
//
// Under the indirect protocols, a node hears of each peer only every few rounds, and
// T_fail is three rounds. Under random gossip, a node hears of a peer only from that
// peer, once in n-1 rounds.
func TestTooTight(t *testing.T) {
	sizes := []int{2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 14, 16}
	for name, want := range map[string]int{"random": 3, "rr": 6, "scrr": 6, "brr": 9} {
		n, err := TooTight(sim.DefaultConfig(spec(t, name)), sizes, 5*time.Minute)
		if err != nil || n != want {
			t.Errorf("%s: from %d nodes on, %v; want %d", name, n, err, want)
		}
	}
}
