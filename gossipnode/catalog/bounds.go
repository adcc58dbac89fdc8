package catalog

import (
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/bounds"
	"gossiprpc/gossipnode/detector"
	"gossiprpc/gossipnode/swim"
)

// The methods in this file compute time bounds for a cluster. Package bounds has the formulas, and their reasons.

func (p Parameters) bounds(nodes int) bounds.Parameters {
	b := bounds.Parameters{
		Schedule: p.Protocol.Schedule(), Heartbeat: p.Timing.Heartbeat, Gossip: p.Timing.Gossip, Fail: p.Timing.Fail,
		Silence: p.Detector.Longest(p.Timing.Fail), Aligned: p.Aligned,
		Phi: p.Detector.Rule == detector.Phi, HearsayClears: p.Protocol.Hearsay != nil && p.Protocol.Hearsay(true),
	}
	if StyleOf(p.Protocol) == SWIM {
		b.SlowestPing = swim.Slowest * p.Timing.Heartbeat
	}
	if k := Kind(p.Protocol); k != nil && k.Bound != nil {
		b.Silence = k.Bound(p.Settings(), nodes)
		b.Fail = b.Silence
	}
	return b
}

// Silence returns the longest silence that the detector allows.
func (p Parameters) Silence(nodes int) time.Duration { return p.bounds(nodes).Silence }

// NewsSpread returns how long a heartbeat can keep resetting timeouts while it is relayed through the cluster.
func (p Parameters) NewsSpread(nodes int) time.Duration { return p.bounds(nodes).NewsSpread(nodes) }

// DetectionBound returns the longest time from the simultaneous death of some nodes to the monitor's verdicts.
func (p Parameters) DetectionBound(nodes, deaths int) time.Duration {
	if StyleOf(p.Protocol) == Library {
		return p.libraryBound(nodes)
	}
	bound := p.bounds(nodes).DetectionBound(nodes, deaths)
	if StyleOf(p.Protocol) == SWIM {
		// SWIM measures all its timeouts in heartbeat intervals. So its bound is at least the default bound, scaled
		// by the heartbeat interval.
		usual := DefaultParameters(p.Protocol)
		factor := float64(p.Timing.Heartbeat) / float64(usual.Timing.Heartbeat)
		bound = max(bound, time.Duration(factor*float64(usual.bounds(nodes).DetectionBound(nodes, deaths))))
	}
	return bound
}

// MonitorBound is like DetectionBound, but also holds for a plug-in detector that suspects sooner than T_fail. The
// monitor needs that much silence for a verdict.
func (p Parameters) MonitorBound(nodes, deaths int) time.Duration {
	b := p.bounds(nodes)
	b.Silence = max(b.Silence, p.Timing.Fail)
	return max(p.DetectionBound(nodes, deaths), b.DetectionBound(nodes, deaths))
}

// ReturnBound returns the longest time from a node's return until all nodes have reported it to the monitor.
func (p Parameters) ReturnBound(nodes, deaths int) time.Duration {
	return p.bounds(nodes).ReturnBound(nodes, deaths) + p.Timing.StateInterval(nodes) - p.Timing.Gossip
}

// AgreementBound returns the longest time from a death to the verdict of every node that decides by itself.
func (p Parameters) AgreementBound(nodes int) time.Duration {
	if StyleOf(p.Protocol) == Library {
		return p.libraryBound(nodes)
	}
	bound := p.bounds(nodes).AgreementBound(nodes)
	if !p.Protocol.Decides() {
		// Voting nodes call a silent peer once per heartbeat. The formula above assumes a heartbeat interval of at
		// most T_fail/10. The extra time for longer intervals was found by simulation, with 8 and 24 nodes and
		// intervals up to 0.9*T_fail.
		steps := 2 * (bounds.CeilLog2(max(nodes, 2)) + 2)
		bound += time.Duration(steps) * max(0, p.Timing.Heartbeat-p.Timing.Fail/10)
		// Two calls in a row must go unanswered, one before the vote and one after it. The formula allows a round for each.
		bound += 2 * max(0, AnswerWait(p.Timing)-p.Timing.Gossip)
		_, stall := p.Timeouts()
		bound += stall - p.Timing.Fail // a dead node may look stalled
	}
	return bound
}

// MajorityWait returns how long voting nodes that have lost their majority wait before they go on by themselves.
func (p Parameters) MajorityWait() time.Duration {
	_, stall := p.Timeouts()
	return agreement.MajorityWait(p.Timing.Fail, stall)
}

// RestPeriod returns how long all nodes must have been [protocol.Node.Settled] before the cluster is in its steady state.
func (p Parameters) RestPeriod(nodes int) time.Duration { return p.bounds(nodes).RestPeriod(nodes) }

// SettleTime returns how long a cluster usually takes to settle after joining.
func (p Parameters) SettleTime(nodes int) time.Duration { return p.bounds(nodes).SettleTime(nodes) }
