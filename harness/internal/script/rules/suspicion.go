package rules

import (
	"cmp"
	"fmt"
	"slices"

	"gossiprpc/internal/gossip"
)

// checkTimeout checks that a node suspects a peer T_fail after the last sign of life, neither earlier nor later. A
// node that the machine wakes late is on time if it has set its timer correctly, and acts in its next step.
func (n *Node) checkTimeout(s Step) (int, error) {
	count := 0
	for _, o := range s.Opinions {
		if !o.Suspected || o.MissedTurn && n.run.has(sequence) {
			continue
		}
		count++
		if silence := s.At - n.byAddress[o.Peer].heard; silence < n.Fail-tolerance {
			return count, fmt.Errorf("%s suspected %s only %s after the last sign of life, but T_fail is %s",
				n.name(), n.run.name(o.Peer), seconds(silence), seconds(n.Fail))
		}
	}
	for _, p := range n.peers {
		if silence := max(s.At, s.Wakes) - p.heard; !p.suspected && silence > n.Fail+tolerance {
			return count, fmt.Errorf("%s was going to trust %s for at least %s after the last sign of life that %s "+
				"accepts, but T_fail is %s", n.name(), n.run.name(p.address), seconds(silence), n.run.protocol,
				seconds(n.Fail))
		}
	}
	return count, nil
}

// checkClearing checks that a sign of life clears a suspicion, and that nothing else does.
func (n *Node) checkClearing(s Step) (int, error) {
	for _, p := range n.revived {
		if !slices.Contains(s.Opinions, Opinion{Peer: p.address}) {
			return len(n.revived), fmt.Errorf("%s still suspected %s after a sign of life in a message from %s",
				n.name(), n.run.name(p.address), n.run.name(s.From))
		}
	}
	for _, o := range s.Opinions {
		if !o.Suspected && !slices.Contains(n.revived, n.byAddress[o.Peer]) {
			return len(n.revived), fmt.Errorf("%s stopped suspecting %s without a sign of life that %s accepts",
				n.name(), n.run.name(o.Peer), n.run.protocol)
		}
	}
	return len(n.revived), nil
}

// checkSequence checks that a node of scrr suspects a peer that has missed its turn to call, and no other. A message
// may come one round early or late, so each round judges the turn of two rounds ago. The suspicion is due only if the
// peer kept its previous turn in the same ring, because the two may otherwise disagree about the schedule.
func (n *Node) checkSequence(s Step) (int, error) {
	if !n.rounds.begins {
		return 0, nil
	}
	turn := n.rounds.number - 2
	if n.rounds.ring == nil || turn < n.rounds.since {
		for _, p := range n.peers {
			p.keptTurn = false
		}
		return 0, nil
	}
	sender := n.neighbour(-n.distance(turn))
	keptBefore := sender.keptTurn
	sender.keptTurn = sender.sentIn >= turn-1
	for _, o := range s.Opinions {
		if o.MissedTurn && (o.Peer != sender.address || sender.keptTurn) {
			return 1, fmt.Errorf("%s suspected %s of a missed turn, but no call of %[2]s was overdue",
				n.name(), n.run.name(o.Peer))
		}
	}
	if keptBefore && !sender.keptTurn && !sender.suspected && !sender.python() {
		return 1, fmt.Errorf("%s did not suspect %s, which had missed its turn to call two rounds earlier",
			n.name(), n.run.name(sender.address))
	}
	return 1, nil
}

// checkReports checks that a node tells the monitor what it really thinks of each peer. The rule for the consensus
// relies on these reports.
func (n *Node) checkReports(s Step) (int, error) {
	if s.Vector == nil {
		return 0, nil
	}
	for _, p := range n.peers {
		suspected, listed := opinionIn(s.Vector, p.address)
		switch {
		case !listed && (p.lived || p.suspected):
			return 1, fmt.Errorf("%s left %s out of its report to the monitor", n.name(), n.run.name(p.address))
		case suspected && !p.suspected:
			return 1, fmt.Errorf("%s reported %s as suspected, but did not suspect it", n.name(), n.run.name(p.address))
		case !suspected && p.suspected:
			return 1, fmt.Errorf("%s reported %s as alive, but suspected it", n.name(), n.run.name(p.address))
		}
	}
	return 1, nil
}

// opinionIn returns what a fault vector, which is sorted, says about a node.
func opinionIn(v gossip.FaultVector, a gossip.Address) (suspected, listed bool) {
	i, listed := slices.BinarySearchFunc(v, a, func(s gossip.Suspicion, a gossip.Address) int {
		return cmp.Compare(s.Address, a)
	})
	return listed && v[i].Suspected, listed
}
