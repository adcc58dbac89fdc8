package voting

import (
	"fmt"
	"testing"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
)

// A departure is gossiped for a short while, and after that only to a peer that failed before it could hear of it.
func TestWhoIsToldOfADeparture(t *testing.T) {
	for peerFails, told := range map[bool]bool{false: false, true: true} {
		now, n := began, deciding(t, catalog.DefaultParameters(library))
		entry := func(a gossip.Address) gossip.DigestEntry {
			return gossip.DigestEntry{Address: a, AppVersion: gossip.AppVersionDeciding, Generation: 1}
		}
		tells := func() bool {
			_, named := asMatrix(n.quiet.GossipFor("b:1")).Digest.Get("c:1")
			return named
		}
		n.receiveReached(now, protocol.Receive{From: "b:1", Message: gossip.Matrix{
			Digest: gossip.Digest{entry("b:1"), entry("c:1")}, Rows: []gossip.Row{{}, {Left: true}},
		}})
		if !tells() || n.Knows("c:1") {
			t.Errorf("at first: told %v, known %v; want told and not known", tells(), n.Knows("c:1"))
		}
		for end := now.Add(time.Minute); now.Before(end); now = n.Deadline() {
			n.Step(now, protocol.Tick{})
			for id := range n.calls {
				if peerFails {
					n.Step(now, protocol.Failed{ID: id, Refused: true})
				} else {
					n.Step(now, protocol.Delivered{ID: id})
				}
			}
		}
		if tells() != told {
			t.Errorf("the peer fails: %v; told after a minute: %v, want %v", peerFails, tells(), told)
		}
	}
}

func TestDeparturesAreBounded(t *testing.T) {
	n := deciding(t, catalog.DefaultParameters(library)).quiet
	var m gossip.Matrix
	for i := range agreement.MaxFailures + 1 {
		m.Digest = append(m.Digest, gossip.DigestEntry{Address: gossip.Address(fmt.Sprintf("n%04d:1", i)), Generation: 1})
		m.Rows = append(m.Rows, gossip.Row{Left: true, Age: time.Duration(i) * time.Millisecond})
	}
	n.readDepartures(m)
	if oldest := m.Digest[agreement.MaxFailures]; len(n.departed) != agreement.MaxFailures || n.hasLeft(oldest) {
		t.Errorf("%d departures are kept, want the latest %d", len(n.departed), agreement.MaxFailures)
	}
}
