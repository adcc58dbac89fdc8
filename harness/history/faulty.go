package history

import (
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

// verdicts returns the false verdicts of healthy judges that have stood since the fault began, however old they are:
// those about faulty nodes, and those about others.
func (f Faulty) verdicts(all []Mistake) (faulty, healthy []Mistake) {
	for _, m := range all {
		switch {
		case m.Ended != None && m.Ended <= f.Since:
		case slices.Contains(f.Nodes, m.Node):
			faulty = append(faulty, m)
		case !slices.Contains(f.Nodes, m.Judge):
			healthy = append(healthy, m)
		}
	}
	return faulty, healthy
}

// HealthyFailed returns how many healthy nodes were declared failed by any healthy judge since [Watcher.MarkFaulty].
func HealthyFailed(h History) float64 {
	if h.Faulty.Judges == 0 {
		return math.NaN()
	}
	_, healthy := h.Faulty.verdicts(h.Mistakes)
	failed := map[gossip.Address]bool{}
	for _, m := range healthy {
		failed[m.Node] = true
	}
	return float64(len(failed))
}

// FaultyFailed returns how often one healthy judge has declared a faulty node failed.
func FaultyFailed(h History) float64 {
	faulty, _ := h.Faulty.verdicts(h.Mistakes)
	return float64(len(faulty)) / float64(h.Faulty.Judges) // NaN without a fault, because no verdict counts then
}

// Changes returns how often one healthy judge has declared a faulty node failed, or has taken that back.
func Changes(h History) float64 {
	faulty, _ := h.Faulty.verdicts(h.Mistakes)
	changes := len(faulty)
	for _, m := range faulty {
		if m.Ended != None {
			changes++
		}
	}
	return float64(changes) / float64(h.Faulty.Judges)
}
