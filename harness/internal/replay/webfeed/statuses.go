package webfeed

import (
	"maps"
	"slices"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/replay/story"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/viewer"
)

const unknown harness.Opinion = "unknown"

// compareStatuses reports the changes in the view of a node that has no monitor. Scripts are judged by the same view.
func (n *narratedNode) compareStatuses() {
	verdicts, _ := n.process.Node().Verdicts()
	if slices.EqualFunc(verdicts.Members, n.members, sameStatus) {
		return
	}
	n.members = verdicts.Members
	view := harness.View{}
	for a := range n.view {
		view[a] = unknown
	}
	for _, m := range verdicts.Members {
		view[m.Node] = harness.Opinion(m.Status.String())
	}
	delete(view, n.life.Self)
	for _, a := range slices.Sorted(maps.Keys(view)) {
		// A verdict stands even if the node has since dropped the member.
		if was, now := n.view[a], view[a]; now != was && (now != unknown || was.Lives()) {
			n.setStatus(a, was, now)
		}
	}
}

func sameStatus(a, b agreement.Member) bool { return a.Node == b.Node && a.Status == b.Status }

func (n *narratedNode) setStatus(a gossip.Address, was, now harness.Opinion) {
	n.view[a] = now
	of := n.stream.Node(n.now, a)
	if suspects := story.Suspects(now); n.stream.Run().Votes && suspects != story.Suspects(was) {
		n.put(viewer.Opinion{Node: n.self, Of: of, Suspect: suspects, Why: voterReasons[now]})
	}
	if was == harness.Failed || now == harness.Failed {
		n.put(viewer.Decision{Node: n.self, Of: of, Failed: now == harness.Failed})
	}
	n.put(viewer.Status{Node: n.self, Of: of, Status: string(now)})
}

// voterReasons says why a node that votes begins or ceases to suspect a member, by the member's new status.
var voterReasons = map[harness.Opinion]string{
	harness.Suspected: string(catalog.Unanswered),
	harness.Failed:    "votes of others",
	harness.Alive:     string(protocol.Heard),
	harness.Left:      string(catalog.Departed),
}
