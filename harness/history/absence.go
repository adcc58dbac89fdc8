package history

import "gossiprpc/internal/gossip"

// Suspend records whether a node is paused or cut off although it counts as running, as a [Faulty] node does. A verdict
// about it is still a mistake, but it is no judge meanwhile, and no detection waits for it.
func (r *Recorder) Suspend(node gossip.Address, suspended bool) {
	n := r.nodes[node]
	if n == nil || n.suspended == suspended {
		return
	}
	if n.suspended = suspended; suspended {
		r.suspended++
		r.stopAwaiting(n)
	} else {
		r.suspended--
		r.awaitAgain(n)
	}
}

// judgesOf returns the number of judges of a running node.
func (r *Recorder) judgesOf(n *member) int {
	switch {
	case !r.byNodes:
		return 1
	case n.suspended:
		return r.running - r.suspended
	}
	return r.running - r.suspended - 1
}

// Detected records that the caller has found a dead node declared failed. The detection time is final from now on:
// judges that return, restart or change their minds later do not change it.
func (r *Recorder) Detected(node gossip.Address) {
	n := r.nodes[node]
	if n == nil || n.death == nil {
		return
	}
	n.closeWitnesses()
	if r.byNodes {
		n.observers.dropUndecided()
	}
	n.judges.dropUndecided()
	for judge := range n.judges.By {
		n.judges.final[judge] = true
	}
	clear(n.prejudged)
	n.observers.decided, n.judges.decided, n.death.Accepted = true, true, true
}

// closeWitnesses ends the wait for the observers and judges that are away, if n is dead.
func (n *member) closeWitnesses() {
	if n.death != nil {
		n.observers.close()
		n.judges.close()
	}
}

// stopAwaiting lets the deaths and returns of other nodes go on without the opinion of n.
func (r *Recorder) stopAwaiting(n *member) {
	for _, other := range r.nodes {
		if other.death != nil {
			other.release(n.address, false)
		}
		r.noteCleared(other)
	}
}

// awaitAgain makes the deaths of other nodes wait for the opinion of n, unless the monitor has declared them.
func (r *Recorder) awaitAgain(n *member) {
	if n.slow || !r.judges(n.address) {
		return
	}
	for _, other := range r.nodes {
		if other.death == nil || !r.byNodes && r.condemned(other) {
			continue
		}
		_, declared := other.declared[n.address]
		other.observers.rejoin(n.address, n.suspects.Bit(other.place) == 1)
		other.judges.rejoin(n.address, declared)
	}
}
