package rules

import (
	"fmt"
	"math/bits"
	"slices"
	"time"
)

// checkTargets checks that each round calls the target that the protocol prescribes. The same step may have further
// calls, such as the answer to a handshake.
func (n *Node) checkTargets(s Step) (int, error) {
	switch {
	case !n.rounds.begins || n.rounds.ring == nil:
		return 0, nil
	case len(s.Calls) == 0:
		return 1, fmt.Errorf("%s called nobody in its gossip round", n.name())
	case n.run.protocol == "random":
		if p := n.drawn(s); p != nil && s.At+tolerance < p.drawnUntil && n.choices(s.At) > 0 {
			return 1, fmt.Errorf("%s drew %s again after %s, but random prefers the nodes not called within T_fail (%s)",
				n.name(), n.run.name(p.address), seconds(s.At-p.drawnUntil+n.Fail), seconds(n.Fail))
		}
		return 1, nil
	}
	places := n.distance(n.rounds.number)
	if want := n.neighbour(places).address; !s.calls(want) {
		return 1, fmt.Errorf("%s called %s, but in this round %s prescribes %s, at distance %d in the ring",
			n.name(), n.run.name(s.Calls[len(s.Calls)-1].To), n.run.protocol, n.run.name(want), places)
	}
	return 1, nil
}

// distance returns how many places further on in the ring a round's target is. Among eight nodes that is 1, 2 and 4
// in turn under brr, and 1 to 7 under rr and scrr.
func (n *Node) distance(round int64) int {
	peers := len(n.rounds.ring) - 1
	if n.run.protocol == "brr" {
		return 1 << (round % int64(bits.Len(uint(peers))))
	}
	return 1 + int(round%int64(peers))
}

// The bet of checkRandomness.
const (
	stake    = 0.9  // the fraction of the capital that each bet risks
	mostOdds = 1e12 // the capital that proves a schedule
)

// checkRandomness checks that the targets of random follow no fixed schedule. It bets, at fair odds, that a target is
// followed by the same target as the last time. Against a schedule the capital grows exponentially. Against random
// draws, the chance that it ever grows from 1 to mostOdds is at most 1/mostOdds (Ville's inequality).
func (n *Node) checkRandomness(s Step) (int, error) {
	if !n.rounds.begins || n.restarted { // a restarted node may repeat its draws, because it has the same seed
		return 0, nil
	}
	previous, target := n.previous, n.drawn(s)
	n.previous = target
	if previous == nil || target == nil {
		return 0, nil
	}
	predicted, choices := previous.successor, n.choices(s.At)
	previous.successor = target
	if predicted == nil || choices < 2 {
		return 0, nil
	}
	gain := 1 - stake
	if target == predicted {
		gain += stake * float64(choices)
	}
	n.run.odds = max(n.run.odds, 1) * gain
	if target == predicted && n.run.odds >= mostOdds {
		return 1, fmt.Errorf("%s again called %s right after %s: the nodes repeat their order of targets far too "+
			"often for a random draw", n.name(), n.run.name(target.address), n.run.name(previous.address))
	}
	return 1, nil
}

// drawn returns the target that a round of random has drawn in this step. It returns nil if the step has other calls
// too, or if the draw may have preferred a Python node.
func (n *Node) drawn(s Step) *peer {
	if !n.rounds.begins || n.rounds.ring == nil || len(s.Calls) != 1 || slices.ContainsFunc(n.peers, (*peer).python) {
		return nil
	}
	return n.byAddress[s.Calls[0].To]
}

// choices returns how many peers the node has not called within T_fail. A draw has at least that many to choose from.
func (n *Node) choices(at time.Duration) int {
	count := 0
	for _, p := range n.peers {
		if at > p.calledUntil {
			count++
		}
	}
	return count
}

// noteCalls remembers the calls of a step for later draws and retries.
func (n *Node) noteCalls(s Step) {
	for _, c := range s.Calls {
		n.underWay[c.ID] = call{c.To, s.At}
		if p := n.byAddress[c.To]; p != nil {
			p.calledUntil = s.At + n.Fail
		}
	}
	if p := n.drawn(s); p != nil {
		p.drawnUntil = s.At + n.Fail
	}
}
