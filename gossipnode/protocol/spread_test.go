package protocol_test

import (
	"fmt"
	"testing"
	"time"

	"gossiprpc/gossipnode/internal/nodetest"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/needs"
)

// table1 is the report's table 1: the rounds that news needs, starting at offset 1.
var table1 = map[string]map[int]int{
	"rr":   {2: 1, 4: 2, 8: 4, 16: 5, 32: 8},
	"scrr": {2: 1, 4: 2, 8: 4, 16: 5, 32: 8},
	"brr":  {2: 1, 4: 2, 8: 3, 16: 4, 32: 5},
}

// worst is R* of docs/DECISIONS.md: the same from the worst starting round.
var worst = map[string]map[int]int{
	"rr":     {8: 5, 16: 7, 32: 11},
	"scrr":   {8: 5, 16: 7, 32: 11},
	"brr":    {8: 3, 16: 4, 32: 5},
	"random": {8: 1, 16: 1, 32: 1},
}

func TestTable1(t *testing.T) {
	for name, rows := range table1 {
		spec, _ := protocol.ByName(name)
		for n, want := range rows {
			if got := spec.SpreadRoundsFrom(n, 0); got != want {
				t.Errorf("%s: %d nodes take %d rounds from offset 1, table 1 says %d", name, n, got, want)
			}
		}
	}
}

func TestSpreadRoundsFromTheWorstRound(t *testing.T) {
	for _, spec := range protocol.All() {
		if one, two := spec.SpreadRounds(1), spec.SpreadRounds(2); one != 0 || two != 1 {
			t.Errorf("%s: R*(1) = %d, R*(2) = %d, want 0 and 1", spec.Name, one, two)
		}
	}
	for name, rows := range worst {
		spec, _ := protocol.ByName(name)
		for n, want := range rows {
			if got := spec.SpreadRounds(n); got != want {
				t.Errorf("%s: R*(%d) = %d, want %d", name, n, got, want)
			}
		}
	}
}

// TestSpreadIsWhatOffsetsGive compares the formulas for R* with the result of counting.
func TestSpreadIsWhatOffsetsGive(t *testing.T) {
	sizes := []int{256, 257, 500}
	for n := 2; n <= 150; n++ {
		sizes = append(sizes, n)
	}
	for _, spec := range protocol.All() {
		if spec.Spread == nil {
			continue
		}
		counted := spec
		counted.Name, counted.Spread = spec.Name+", counted", nil
		for _, n := range sizes {
			if got, want := spec.SpreadRounds(n), counted.SpreadRounds(n); got != want {
				t.Errorf("%s: R*(%d) = %d by formula, %d by the offsets", spec.Name, n, got, want)
			}
		}
	}
}

// TestSpreadFormulas compares the counts with the formulas of the report, for sizes that are in no
// table.
func TestSpreadFormulas(t *testing.T) {
	rr, _ := protocol.ByName("rr")
	brr, _ := protocol.ByName("brr")
	for n := 2; n <= 300; n++ {
		r := 0
		for r*(r+1)/2+1 < n {
			r++
		}
		if got := rr.SpreadRoundsFrom(n, 0); got != r {
			t.Errorf("rr: R(%d) = %d, least r with r(r+1)/2+1 >= n is %d", n, got, r)
		}
		log := 0
		for 1<<log < n {
			log++
		}
		for start := range int64(log) {
			if got := brr.SpreadRoundsFrom(n, start); got != log {
				t.Errorf("brr: R(%d) from round %d = %d, want ceil(log2 n) = %d", n, start, got, log)
			}
		}
	}
}

// TestNodesSpreadAsTable1 measures how many rounds a heartbeat needs to reach all running nodes.
// The result must be the computed one from each starting round, and that of table 1 from offset 1.
func TestNodesSpreadAsTable1(t *testing.T) {
	timing := protocol.Timing{Heartbeat: 3 * time.Second, Gossip: 3 * time.Second, Fail: time.Hour}
	for name, rows := range table1 {
		spec, _ := protocol.ByName(name)
		for _, n := range []int{2, 4, 8, 16, 32} {
			t.Run(fmt.Sprintf("%s/%d", name, n), func(t *testing.T) {
				w := nodetest.NewNetwork(t, name, timing)
				w.Cluster(n)
				w.Run(needs.BySize(3*time.Minute, 10*time.Minute))
				period := int64(spec.Period(n))
				for start := range period {
					w.UntilRound(start, period)
					got := roundsToAll(w, "node1", n)
					if want := spec.SpreadRoundsFrom(n, start); got != want {
						t.Errorf("news begun in round %d reached all %d nodes in %d rounds, computed %d", start, n, got, want)
					}
					if start == 0 && got != rows[n] {
						t.Errorf("%d rounds from offset 1, table 1 says %d", got, rows[n])
					}
				}
			})
		}
	}
}

// roundsToAll returns the number of rounds until all nodes know the current heartbeat of origin. It
// must be called just before a round.
func roundsToAll(w *nodetest.Network, origin string, n int) int {
	_, news := w.Nodes[origin].Node.Version()
	for rounds := range 10 * n {
		reached := 0
		for _, name := range w.Names() {
			if w.HeartbeatOf(name, origin) >= news {
				reached++
			}
		}
		if reached == n {
			return rounds
		}
		w.Run(w.Timing.Gossip)
	}
	w.T.Fatalf("news of %s has not reached all %d nodes in %d rounds", origin, n, 10*n)
	return 0
}
