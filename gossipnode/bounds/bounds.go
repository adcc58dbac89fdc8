// Package bounds has the formulas for how long a cluster takes: until news has reached all nodes, until a death
// is found, and until the cluster has settled. Monitor and harness wait by them. No rule of a node uses them.
package bounds

import (
	"math"
	"time"
)

// CrowdedFrom is the size of a cluster from which its nodes report only with a heartbeat.
const CrowdedFrom = 65

// Parameters are the facts about a cluster that the formulas need.
type Parameters struct {
	Schedule
	Heartbeat, Gossip, Fail time.Duration

	Silence       time.Duration // the longest silence that the detector allows
	SlowestPing   time.Duration // the longest period of a SWIM member; 0 for gossip
	Aligned       bool          // all nodes begin their rounds at the same time
	Phi           bool          // the detector is phi
	HearsayClears bool          // relayed news ends a suspicion
}

// boundMargin allows for message delays and slow machines. It does not scale with the intervals.
const boundMargin = 2 * time.Second

// DetectionBound returns the longest time that a cluster of the given size may take from the
// simultaneous death of some nodes to the verdicts. It is the sum of T_fail, the rounds that the
// last news needs to spread, two more rounds for different phases, and two seconds.
//
// The spread counts twice if rounds are not aligned or if more than two nodes die at once. With
// more than two deaths, a round for each dead node replaces the second spread if that is longer:
// see lostRounds.
//
// In crowded clusters nodes report opinions only with a heartbeat. So the part of the heartbeat
// interval beyond one second is added.
func (p Parameters) DetectionBound(nodes, deaths int) time.Duration {
	rounds := p.newsRounds(nodes)
	switch {
	case deaths > 2:
		rounds += max(rounds, p.lostRounds(nodes, deaths))
	case !p.Aligned:
		rounds *= 2
	}
	bound := p.Silence + time.Duration(rounds+2)*p.Gossip + boundMargin
	if nodes >= CrowdedFrom {
		bound += max(0, p.Heartbeat-boundMargin/2)
	}
	return bound + p.slowdown(nodes, deaths)
}

// ReturnBound returns the longest time from a node's return until all nodes have its new generation. Every gossip
// protocol relays generations. In a ring they spread like a dead node's last heartbeat, and T_fail allows for a dead
// seed. Random targets give no certainty: after log2 n + ln n + c rounds, some node lacks the news once in e^c cases.
func (p Parameters) ReturnBound(nodes, deaths int) time.Duration {
	p.HearsayClears = true
	bound := p.DetectionBound(nodes, deaths)
	if p.Offset == nil && nodes > 2 {
		const c = 10
		bound += time.Duration(CeilLog2(nodes)+int(math.Log(float64(nodes)))+c) * p.Gossip
	}
	return bound
}

// lostRounds returns how many rounds in a row may spread nothing when the given number of nodes die
// at once. If a run of neighbours in the ring dies, the offsets of the live nodes may lead into it
// for as many rounds as it is long. All of these nodes then call the same node, the first one
// behind the run. A period limits the number of such rounds.
//
// If hearsay about a suspected node does not count, no rounds are lost: old news of the dead cannot
// revive them, however slowly it spreads.
//
// The rule was found by simulation, without message loss. The victims were runs of neighbours or
// drawn at random. They were an eighth to three quarters of the nodes, and died in each round of the
// cycle. News needed at most these numbers of rounds:
//   - rr, the worst case: 10 at n = 16 (R* 7), 20 at 32 (R* 11), 39 at 64 (R* 15, 40 dead) and 63 at
//     128 (R* 22, 64 dead). It was never more than the deaths plus 9, or twice R*.
//   - brr: 1.4 R* at n = 16 to 256.
//   - scrr: 3.
func (p Parameters) lostRounds(nodes, deaths int) int {
	if p.Offset == nil || nodes < 2 || !p.HearsayClears {
		return 0
	}
	return min(deaths, p.Period(nodes))
}

// slowdown returns how much longer SWIM may take if at least half of the nodes die. Members that get few
// answers ping more slowly. The fewer are left, the more dead nodes each has to ping.
func (p Parameters) slowdown(nodes, deaths int) time.Duration {
	left := max(nodes-deaths, 1)
	if deaths < left {
		return 0
	}
	return time.Duration((deaths+left-1)/left) * p.SlowestPing
}

// AgreementBound returns the longest time from the death of some nodes to the verdict of every node that
// decides by itself. It is the sum of T_fail, the rounds until somebody calls the dead and all know it, and
// two seconds. Under random gossip, chance can keep a node from being called for several rounds.
func (p Parameters) AgreementBound(nodes int) time.Duration {
	rounds := CeilLog2(max(nodes, 2)) + 2
	if p.Offset == nil {
		rounds *= 2
	}
	return p.Fail + time.Duration(rounds)*p.Gossip + boundMargin
}

// newsRounds returns in how many rounds news that counts reaches all nodes. Under random gossip
// with phi these are two for each doubling of the cluster. The exact number is unknown. In simulations
// of up to 128 nodes, one message in a thousand was older.
func (p Parameters) newsRounds(nodes int) int {
	if p.Phi && p.Offset == nil && nodes > 1 {
		return 2 * CeilLog2(nodes)
	}
	return p.SpreadRounds(nodes)
}

// NewsSpread returns how long news that counts needs to reach every node.
func (p Parameters) NewsSpread(nodes int) time.Duration {
	return time.Duration(p.newsRounds(nodes)) * p.Gossip
}

// RestPeriod returns how long a cluster must stay settled before it is at rest: one period of the
// ring, in which every pair of nodes that ever meets has met. The result is at least T_fail,
// because news from a handshake counts for that long.
func (p Parameters) RestPeriod(nodes int) time.Duration {
	if p.Offset == nil || nodes < 2 {
		return p.Fail
	}
	return max(p.Fail, time.Duration(p.Period(nodes))*p.Gossip)
}

// SettleTime returns how long a cluster of the given size usually takes to settle after joining.
// Ring protocols need a round for each place of the ring that rounds go to. Random gossip needs n
// ln n rounds until every pair has met. Two more rounds allow for different phases.
func (p Parameters) SettleTime(nodes int) time.Duration {
	rounds := 0
	switch {
	case nodes < 2:
	case p.Offset == nil:
		rounds = int(math.Ceil(float64(nodes) * math.Log(float64(nodes))))
	default:
		rounds = p.Period(nodes)
	}
	return time.Duration(rounds+2) * p.Gossip
}
