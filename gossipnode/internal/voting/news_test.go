package voting

import (
	"slices"
	"testing"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
)

// probeOf returns a peer's probe: gossip with only its own entry.
func probeOf(peer gossip.Address) protocol.Receive {
	own := gossip.DigestEntry{Address: peer, AppVersion: gossip.AppVersionDeciding, Generation: 1_000_000}
	return protocol.Receive{From: peer, Message: gossip.Gossip{Digest: gossip.Digest{own}}}
}

func TestWhatARoundCarriesAfterAJoin(t *testing.T) {
	for name, c := range map[string]struct {
		suspected bool
		want      []gossip.Address
	}{
		"only the news":           {false, []gossip.Address{"a:1", "d:1"}},
		"all if a peer has voted": {true, []gossip.Address{"a:1", "b:1", "c:1", "d:1", "z:1"}},
	} {
		n := newTrio(t, 7*time.Second, 100)
		if c.suspected { // the node has never heard from z:1, so it has no doubts of its own
			for heartbeat := range int32(2) {
				m := listOf("b:1", 200+heartbeat, false).Message.(gossip.Matrix)
				m.Digest = append(m.Digest, gossip.DigestEntry{Address: "z:1", Generation: 1})
				m.Columns, m.Rows = append(m.Columns, "z:1"), append(m.Rows, gossip.Row{Age: time.Minute})
				m.Rows[1] = gossip.Row{Said: gossip.Bits{0b1111}, Suspected: gossip.Bits{0b1000}}
				n.step(protocol.Receive{From: "b:1", Message: m})
			}
		}
		n.step(probeOf("d:1"))
		var named []gossip.Address
		votes := false
		for _, send := range n.pass(time.Second) {
			if m, ok := send.Message.(gossip.Matrix); ok && send.To == "c:1" && named == nil {
				for i, e := range m.Digest {
					named, votes = append(named, e.Address), votes || m.Rows[i].Said != nil
				}
			}
		}
		if !slices.Equal(named, c.want) || votes != c.suspected {
			t.Errorf("%s: a round names %v, with votes: %v, want %v", name, named, votes, c.want)
		}
	}
}

func TestOnlyTheSeedOwesANewMemberTheList(t *testing.T) {
	for _, seed := range []bool{false, true} {
		n, probe := newTrio(t, 7*time.Second, 100), probeOf("d:1")
		if seed {
			n.receiveReached(n.at, protocol.Receive{From: "d:1", Message: gossip.Syn{Digest: gossip.DigestIn(probe.Message)}})
		}
		if n.receiveReached(n.at, probe); n.Peer("d:1").Withheld() != seed {
			t.Errorf("the node is the seed: %v, but owes the list: %v", seed, !seed)
		}
	}
}
