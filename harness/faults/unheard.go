// Package faults has the checks that the searches in its folders share.
package faults

import (
	"slices"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/sim"
)

// Unheard reports whether the step is a heartbeat of a node that all its peers suspect. Its peers are the other
// running nodes for which reaches returns true. Each round must get a message through to one of them, so this shows
// that gossip fails. The monitor's verdicts cannot show that, because they rest on heartbeats.
func Unheard(w *sim.World, s sim.Step, reaches func(peer string) bool) bool {
	if !slices.Contains(s.Effects, protocol.Effect(protocol.ReportHeartbeat{})) {
		return false
	}
	peers := 0
	for _, name := range w.Nodes() {
		if n := w.Node(name); n != nil && name != s.Name && reaches(name) {
			if !n.Suspects(s.Node.Self()) {
				return false
			}
			peers++
		}
	}
	return peers > 0
}
