package consensus

import "slices"

// A Python node has timers only for the peers in its state map. It reports a peer that it knows only from digests as
// alive for ever, which would block the verdict on that peer. The monitor treats such a report as no opinion.
//
// The monitor's copy of the map may be stale, because a Python node can stop sending it. So a peer's absence does not
// prove that the timer is missing, and the report still counts if the monitor has nothing better.

// ignoresAlive reports whether the monitor ignores the observer i's report that j is alive.
func (s *State) ignoresAlive(i, j *node) bool {
	if i.hasTimerFor(j) {
		return false
	}
	return j.Failed || slices.ContainsFunc(s.nodes, func(other *node) bool {
		return other.Eligible && j.reported.has(other.Index) && other.hasTimerFor(j)
	})
}

// hasTimerFor reports whether the monitor assumes that the observer i would suspect j after j's death.
func (i *node) hasTimerFor(j *node) bool {
	if !i.isPython() || j.everSuspected.has(i.Index) {
		return true
	}
	// A Python node's map lacks all peers only before its first heartbeat. A later map without peers comes from another
	// program, or the monitor has dropped them to save memory.
	cutShort := len(i.states) < 2 && i.Heartbeat > 0
	_, listed := i.states.Get(j.Address)
	return listed || cutShort
}

// pythonGenerations is above all generations of Python nodes.
const pythonGenerations = 24 * 60 * 60

// isPython reports whether the observer i looks like a node of the Python original. Such a node reports no traffic, and
// its generation is a time of day in seconds instead of a Unix time.
func (i *node) isPython() bool {
	return !i.TrafficReported && i.hasState && i.Generation < pythonGenerations
}
