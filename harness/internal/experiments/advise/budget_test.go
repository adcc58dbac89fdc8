package advise

import (
	"testing"
	"time"

	"gossiprpc/harness/internal/trial"
	"gossiprpc/internal/needs"
)

// TestLongRunsKeepTheirBudget checks both bounds: a plan must not exceed its budget, nor leave most of it unused.
func TestLongRunsKeepTheirBudget(t *testing.T) {
	const budget = searchBudget / 2
	for _, name := range []string{"library", "brr+agree", "random", "swim"} {
		for _, nodes := range []int{3, 12, 32} {
			for _, loss := range []float64{0, 0.01, 0.1} {
				q := requirements{Nodes: nodes, Loss: loss, Pause: 3 * time.Second, effort: 1}
				usual, hard, paused := q.long(q.tuned(candidateNamed(t, name), 8*time.Second, 10), budget)
				var sum time.Duration
				for _, s := range []*trial.Series{usual, hard, paused} {
					if sum += q.plannedCost(s); s.Runs < 1 || s.Runs > usual.Runs {
						t.Errorf("%s, %+v: a series has %d runs, want 1 to %d", name, q.Conditions, s.Runs, usual.Runs)
					}
				}
				if sum > budget*5/4 || sum < budget/2 {
					t.Errorf("%s, %+v: the runs cost %v, want about %v", name, q.Conditions, sum, budget)
				}
			}
		}
	}
}

func TestASpentBudgetEndsTheSearch(t *testing.T) {
	needs.Seconds(t)
	for spent, tested := range map[time.Duration]int{0: 3, searchBudget: 1} {
		c := newContest()
		c.spent, c.alone, c.Bytes = spent, []bool{false}, 10 // no candidate can win early with so few bytes
		if err := c.enterScouts(t.Context(), false); err != nil {
			t.Fatal(err)
		}
		if len(c.tested) != tested || c.cutShort != (tested == 1) || c.spent <= spent {
			t.Errorf("from %v to %v spent: %d tested, want %d; cut short: %t", spent, c.spent, len(c.tested), tested,
				c.cutShort)
		}
	}
}
