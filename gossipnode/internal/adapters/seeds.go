package adapters

import (
	"slices"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/catalog"
	"gossiprpc/internal/gossip"
)

// seedCaller decides when a [SWIM] or a [Plugin] calls its seeds. A seed is only an address: it may
// lead to a node with another name, to several nodes, or to none. A node that gets such a call replies under its own
// name, and only that name becomes a member.
//
// The pause between two passes through the seeds doubles, from one heartbeat interval to T_fail. From then on, a node
// that has peers calls one seed per pass, in case that seed leads to another part of the cluster. It calls a
// seed that has answered less often: see [protocol.Core.Spares].
type seedCaller struct {
	seeds []gossip.Address
	// uncalled holds the seeds that the current pass has yet to call.
	uncalled []gossip.Address
	pause    time.Duration
	nextPass time.Duration
}

// due returns the seeds to call now. It is called when the node connects, and at each heartbeat.
func (s *seedCaller) due(n *ownVerdicts) []gossip.Address {
	if !n.Started() {
		return nil
	}
	if len(s.uncalled) == 0 && n.clock >= s.nextPass {
		// A member that has left gets no other calls. It may restart with no seed but itself.
		s.uncalled = slices.DeleteFunc(slices.Clone(s.seeds), func(a gossip.Address) bool {
			return a == n.self || n.Spares(a) || n.Peer(a) != nil && n.standings[a].status != agreement.Gone
		})
		if s.pause == n.timing.Fail && n.Known() > 0 && len(s.uncalled) > 1 {
			s.uncalled = []gossip.Address{s.uncalled[n.rand.IntN(len(s.uncalled))]}
		}
		s.pause = min(max(2*s.pause, n.timing.Heartbeat), n.timing.Fail)
		s.nextPass = n.clock + s.pause
	}
	due := s.uncalled[:min(len(s.uncalled), catalog.SeedsPerBeat)]
	s.uncalled = s.uncalled[len(due):]
	return due
}
