package advise

import (
	"cmp"
	"math"
	"slices"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/detector"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
)

// Candidate is a way to run the cluster.
type Candidate struct {
	catalog.Parameters
	Judges harness.Judges
}

// alone reports whether there is no monitor, so that the nodes decide by themselves.
func (c Candidate) alone() bool { return c.Judges == harness.NodesAlone }

func (c Candidate) cluster() harness.ClusterSpec {
	return harness.ClusterSpec{Parameters: c.Parameters, Judges: c.Judges}
}

// phiThreshold is lower than the default. Nodes then suspect others sooner, and a verdict needs many of them.
const phiThreshold = 1

// kinds returns the protocols with their detectors and rules of freshness, those first that should find a
// death soonest by the rules. If several are equal, brr comes first, and the timeout before phi.
func kinds(nodes int, alone bool) []Candidate {
	var all []Candidate
	protocols := protocol.All()
	slices.Reverse(protocols[:4]) // the original's, of which brr is the last
	for _, p := range protocols {
		c := Candidate{Parameters: catalog.DefaultParameters(p), Judges: harness.JudgesOf(false, alone)}
		all = append(all, c)
		c.Freshness = protocol.Emission
		// Without hearsay the rule of freshness makes no difference. Nodes that decide by themselves always
		// count from the emission for their verdicts.
		if p.Hearsay(false) && !alone {
			all = append(all, c)
		}
		c.Detector = detector.Settings{Rule: detector.Phi, Threshold: phiThreshold}
		if c.Validate() == nil { // a protocol with slots has a rule of its own
			all = append(all, c)
		}
	}
	slices.SortStableFunc(all, func(a, b Candidate) int { return cmp.Compare(a.estimate(nodes), b.estimate(nodes)) })
	return all
}

// estimate returns about how long a death takes to be found: T_fail, and the time in which the last news of
// the node spreads. By emission, news that spreads slowly counts for less. Nodes that decide by themselves do
// not wait for news.
func (c Candidate) estimate(nodes int) time.Duration {
	if catalog.StyleOf(c.Protocol) == catalog.Library {
		return 3 * c.Timing.Fail
	}
	if c.alone() {
		return c.AgreementBound(nodes)
	}
	spread := c.NewsSpread(nodes)
	if c.Freshness == protocol.Emission {
		spread /= 2
	}
	return c.Timing.Fail + spread
}

// rounds lists the ratios of T_fail to the gossip interval that are tried. The first is the original's. The
// second suits protocols that relay news: for the same bytes and the same time to a verdict T_fail is longer,
// so the nodes bear longer pauses.
func (c Candidate) rounds() []float64 {
	if catalog.StyleOf(c.Protocol) == catalog.Library {
		return []float64{10} // as in its defaults
	}
	if c.alone() {
		return []float64{20. / 3}
	}
	return []float64{10. / 3, 20. / 3}
}

// beats is the number of heartbeats in T_fail. It is twice the original's, because they are cheap and some
// may get lost.
const beats = 20

// with returns the candidate with this T_fail and as many gossip rounds in it. The intervals are no shorter
// than a network with this delay allows.
func (c Candidate) with(fail time.Duration, rounds float64, delay time.Duration) Candidate {
	if catalog.StyleOf(c.Protocol) == catalog.Library {
		delay /= 10 // its guarantee needs a T_fail of five round trips, and this gives ten
	}
	least := shortest(delay)
	fail = max(fail, time.Duration(rounds*float64(least.Gossip)), 5*least.Heartbeat)
	c.Timing = protocol.Timing{
		Heartbeat: round(max(fail/beats, least.Heartbeat)), Gossip: round(time.Duration(float64(fail) / rounds)), Fail: round(fail),
	}
	return c
}

// shortest returns the shortest intervals that are recommended. A call and its answer take two delays, and
// four with a new connection. A target that has not answered after a quarter of the gossip interval counts as
// silent, and so does a monitor after half of the heartbeat interval.
func shortest(delay time.Duration) protocol.Timing {
	return protocol.Timing{Heartbeat: max(100*time.Millisecond, 10*delay), Gossip: max(200*time.Millisecond, 20*delay)}
}

// round returns a duration with two digits.
func round(d time.Duration) time.Duration {
	unit := time.Duration(math.Pow(10, math.Floor(math.Log10(float64(d)))-1))
	return d.Round(unit)
}
