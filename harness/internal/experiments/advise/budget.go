package advise

import (
	"math"
	"time"

	"gossiprpc/gossipnode/door/textbook"
	"gossiprpc/harness/internal/trial"
)

// The work of advise is planned in estimated processor time. A clock would make the answer depend on the machine.
const (
	// searchBudget is for the search among the candidates.
	searchBudget = 30 * time.Second
	// detailBudget is for each further question about the best candidate, such as the time for a hang.
	detailBudget = 2 * time.Second
	// leastCalm is the number of gossip rounds to which the measurement window may be shortened.
	leastCalm = 20
)

// scaled returns a budget for the user's effort and cluster size. Neither reduces it, because the deaths must still
// be simulated.
func (q requirements) scaled(budget time.Duration) time.Duration {
	size := max(1, float64(q.Nodes)/32)
	return time.Duration(float64(budget) * max(1, q.effort) * size * size)
}

// roundCost returns about how much processor time a simulated gossip round takes. The factors are fitted to
// measurements with 5 to 32 nodes. Nodes that vote ask their peers about each lost call: among 32, a round takes 2 ms
// without loss, and 20 ms with a loss of 10 %.
func roundCost(t trial.Trial) time.Duration {
	n := float64(t.Nodes)
	microseconds := 90*n + n*n
	switch {
	case t.NodesVote():
		microseconds = 5*n + n*n*(1.3+110*math.Pow(t.Loss, 0.75))
	case t.Protocol.Name == textbook.AllToAll.Name:
		microseconds = 50 * n * n
	}
	return time.Duration(microseconds * float64(time.Microsecond))
}

// cost returns about how much processor time a run takes that goes on for some time after its warm-up.
func cost(t trial.Trial, length time.Duration) time.Duration {
	return (t.WarmUp() + length) / t.Timing.Gossip * roundCost(t)
}

// plannedCost returns the cost of a series that has not run yet.
func (q requirements) plannedCost(s *trial.Series) time.Duration {
	death := 2*s.Timing.Fail + s.NewsSpread(s.Nodes)
	faults := time.Duration(s.Deaths) * death
	switch _, stall := s.Timeouts(); {
	case s.Fault != nil:
		faults = pausesPerRun * (q.Pause + trial.Recovery)
	case s.Hang:
		faults = time.Duration(s.Deaths) * (death + stall)
	case s.Rack && s.NodesVote() && 2*s.Deaths >= s.Nodes:
		faults += s.MajorityWait()
	}
	return time.Duration(s.Runs) * cost(s.Trial, s.Calm+faults)
}

// spentOn returns the cost of the finished runs of some series.
func spentOn(all ...*trial.Series) (sum time.Duration) {
	for _, s := range all {
		for _, h := range s.Histories {
			sum += cost(s.Trial, h.Whole.Length)
		}
	}
	return sum
}

// fit shortens a series until it is within a budget, or has one short run with one death.
func (q requirements) fit(s *trial.Series, budget time.Duration) *trial.Series {
	for q.plannedCost(s) > budget {
		switch least := leastCalm * s.Timing.Gossip; {
		case s.Runs > 1:
			s.Runs--
		case s.Calm > least:
			s.Calm = least
		case s.Deaths > 1 && !s.Rack:
			s.Deaths--
		default:
			return s
		}
	}
	return s
}

// fill is like [requirements.fit], but spends what is left on a longer measurement window. For that part, the budget
// follows a low effort too, and does not grow with the cluster.
func (q requirements) fill(s *trial.Series, budget time.Duration) *trial.Series {
	q.fit(s, budget)
	unscaled := float64(budget) * float64(time.Second) / float64(q.scaled(time.Second))
	left := time.Duration(q.effort*unscaled) - q.plannedCost(s)
	s.Calm += max(0, left/time.Duration(s.Runs)/roundCost(s.Trial)) * s.Timing.Gossip
	return s
}
