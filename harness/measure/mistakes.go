package measure

import (
	"fmt"
	"math"
	"strings"

	"gossiprpc/harness/history"
)

// Mistakes returns Chen's mean mistake duration T_M and mean mistake recurrence time T_MR in seconds. They describe
// the false verdicts of one judge about one node. The calms of all runs count as one, because a mean of the runs
// would leave out those without a mistake. Both are NaN if no run has one.
func (all Histories) Mistakes() (duration, recurrence float64) {
	count := float64(all.Count(func(h history.History) int { return h.Calm.Verdicts.Count + h.Stood }))
	if count == 0 || all.Sum(func(h history.History) float64 { return h.Calm.Length.Seconds() }) == 0 {
		return math.NaN(), math.NaN()
	}
	return all.Sum(func(h history.History) float64 { return h.Calm.Verdicts.Time.Seconds() }) / count,
		all.Sum(func(h history.History) float64 { return h.Calm.Verdicts.Watched.Seconds() }) / count
}

// Unknown returns why the result of a run is unknown, or "" if that of each run is known.
func (all Histories) Unknown() string {
	for _, h := range all {
		var names []string
		for _, a := range h.Absent {
			names = append(names, string(a))
		}
		if names != nil {
			return fmt.Sprintf("all judges have held %s for dead since the warm-up", strings.Join(names, ", "))
		}
	}
	return ""
}
