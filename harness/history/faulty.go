package history

import (
	"maps"
	"math"
	"slices"
	"time"

	"gossiprpc/internal/gossip"
)

// Faulty names the nodes that keep running with a fault, such as heavy packet loss. The other nodes and the monitor
// are healthy. Several faulty nodes may be the ends of a bad link, so their verdicts about each other count.
type Faulty struct {
	Nodes  []gossip.Address
	Since  time.Duration
	Judges int // number of judges that were healthy when the last node was marked
}

// MarkFaulty records that running nodes have a fault from now on. It replaces the earlier ones. If it names them
// all again, the verdicts since the earlier call still count.
func (w *Watcher) MarkFaulty(nodes ...gossip.Address) {
	healthy := func(a gossip.Address) bool { return !slices.Contains(nodes, a) }
	if len(w.faulty.Nodes) == 0 || slices.ContainsFunc(w.faulty.Nodes, healthy) {
		w.faulty.Since = w.now()
	}
	judges := 0
	for a, n := range w.nodes {
		if w.byNodes && n.runs && healthy(a) {
			judges++
		}
	}
	w.faulty.Nodes, w.faulty.Judges = nodes, max(1, judges)
}

// covers reports whether a false verdict has stood at some time since the fault began, however old it is.
func (f Faulty) covers(m Mistake) bool { return m.Ended == None || m.Ended > f.Since }

// HealthyFailed returns how many healthy nodes were declared failed by any healthy judge since [Watcher.MarkFaulty].
func HealthyFailed(h History) float64 {
	if h.Faulty.Judges == 0 {
		return math.NaN()
	}
	failed := map[gossip.Address]bool{}
	for _, m := range h.Mistakes {
		if h.Faulty.covers(m) && !slices.Contains(h.Faulty.Nodes, m.Node) && !slices.Contains(h.Faulty.Nodes, m.Judge) {
			failed[m.Node] = true
		}
	}
	return float64(len(failed))
}

// FaultyFailed returns how often a judge has declared a faulty node failed, on average.
func FaultyFailed(h History) float64 { return h.perJudge(false) }

// Changes returns how often a judge has declared a faulty node failed or has taken that back, on average.
func Changes(h History) float64 { return h.perJudge(true) }

// perJudge counts the verdicts about faulty nodes, and if asked their withdrawals. Each is divided by the number of
// judges at its time.
func (h History) perJudge(withdrawals bool) (sum float64) {
	if h.Faulty.Judges == 0 {
		return math.NaN()
	}
	counts := map[int]float64{} // by the number of judges, so that a unanimous verdict gives exactly 1
	for i, m := range h.Mistakes {
		if !h.Faulty.covers(m) || !slices.Contains(h.Faulty.Nodes, m.Node) {
			continue
		}
		c := Circumstances{Judges: h.Faulty.Judges} // for a history that no recorder has made
		if i < len(h.Circumstances) {
			c = h.Circumstances[i]
		}
		if counts[c.Judges]++; withdrawals && m.Ended != None && !c.Died {
			counts[c.Judges]++
		}
	}
	for _, judges := range slices.Sorted(maps.Keys(counts)) {
		sum += counts[judges] / float64(judges)
	}
	return sum
}
