package sim

import (
	"slices"

	"gossiprpc/gossipnode/protocol"
)

// Unheard returns a running node that all its peers suspect since the given step, or "". Its peers are the
// other running nodes for which reaches returns true. Each round must get a message through to one of them, so
// a result shows that gossip fails. The monitor's verdicts cannot show that, because they rest on heartbeats.
func (w *World) Unheard(s Step, reaches func(from, to string) bool) string {
	for _, effect := range s.Effects {
		o, ok := effect.(protocol.OpinionChanged)
		if !ok || !o.Suspected {
			continue
		}
		name := o.Peer.Name()
		if w.Address(name) == "" || !w.Running(name) || !reaches(name, s.Name) {
			continue
		}
		hears := func(peer string) bool {
			n := w.Node(peer)
			return n != nil && peer != name && reaches(name, peer) && !n.Suspects(o.Peer)
		}
		if !slices.ContainsFunc(w.Nodes(), hears) {
			return name
		}
	}
	return ""
}
