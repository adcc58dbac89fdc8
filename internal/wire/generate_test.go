package wire

import (
	"net/netip"
	"time"

	"gossiprpc/internal/gossip"
	_ "gossiprpc/internal/property"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"pgregory.net/rapid"
)

func same(a, b any) string { return cmp.Diff(a, b, cmpopts.EquateEmpty()) }

func addresses() *rapid.Generator[gossip.Address] {
	return rapid.Custom(func(t *rapid.T) gossip.Address {
		if rapid.IntRange(0, 2).Draw(t, "family") == 2 {
			ip := rapid.SliceOfN(rapid.SampledFrom([]byte{0, 0, 0, 0x50, 0xfd}), 16, 16).Draw(t, "IPv6")
			port := rapid.SampledFrom([]uint16{1, 50, 5000}).Draw(t, "port")
			return gossip.Address(netip.AddrPortFrom(netip.AddrFrom16([16]byte(ip)), port).String())
		}
		name := rapid.StringMatching(`[A-Za-z0-9_.-]{1,12}`).Draw(t, "name")
		return gossip.Address(name + ":" + rapid.StringMatching(`[1-5][0-9]{0,4}`).Draw(t, "port"))
	})
}

func digests() *rapid.Generator[gossip.Digest] {
	return rapid.Custom(func(t *rapid.T) gossip.Digest {
		var entries []gossip.DigestEntry
		for _, a := range rapid.SliceOfNDistinct(addresses(), 0, 5, rapid.ID).Draw(t, "addresses") {
			entries = append(entries, gossip.DigestEntry{
				Address: a, AppVersion: rapid.Int32().Draw(t, "version"),
				Generation: rapid.Int32().Draw(t, "generation"), Heartbeat: rapid.Int32().Draw(t, "heartbeat"),
			})
		}
		return gossip.NewDigest(entries)
	})
}

func stateMaps() *rapid.Generator[gossip.StateMap] {
	return rapid.Custom(func(t *rapid.T) gossip.StateMap {
		var states []gossip.EndpointState
		for _, e := range digests().Draw(t, "digest") {
			states = append(states, gossip.EndpointState{
				Address: e.Address, AppVersion: e.AppVersion, Generation: e.Generation, Heartbeat: e.Heartbeat,
				Status: rapid.SampledFrom([]string{"Normal", "", "a<b&c"}).Draw(t, "status"),
				// not an hour that a clock change repeats in some time zone
				Updated: time.Date(2026, 11, 22, 12, 0, 0, 1000*rapid.IntRange(0, 999_999).Draw(t, "microseconds"), time.Local),
			})
		}
		return gossip.NewStateMap(states)
	})
}

func vectors() *rapid.Generator[gossip.FaultVector] {
	return rapid.Custom(func(t *rapid.T) gossip.FaultVector {
		var cells []gossip.Suspicion
		for _, a := range rapid.SliceOfNDistinct(addresses(), 0, 5, rapid.ID).Draw(t, "addresses") {
			cells = append(cells, gossip.Suspicion{Address: a, Suspected: rapid.Bool().Draw(t, "suspected")})
		}
		return gossip.NewFaultVector(cells)
	})
}

func messages() *rapid.Generator[gossip.Message] {
	return rapid.Custom(func(t *rapid.T) gossip.Message {
		switch rapid.IntRange(0, 3).Draw(t, "kind") {
		case 0:
			return gossip.Syn{ClusterID: rapid.Int32().Draw(t, "cluster"), Digest: digests().Draw(t, "digest")}
		case 1:
			return gossip.Ack{Wanted: rapid.SliceOfN(addresses(), 0, 4).Draw(t, "wanted"), States: stateMaps().Draw(t, "states")}
		case 2:
			return gossip.Ack2{States: stateMaps().Draw(t, "states")}
		default:
			return gossip.Gossip{Digest: digests().Draw(t, "digest")}
		}
	})
}

// matrices draws a matrix with at least one column that is no IPv6 address.
func matrices() *rapid.Generator[gossip.Matrix] {
	return rapid.Custom(func(t *rapid.T) gossip.Matrix {
		m := gossip.Matrix{Digest: digests().Draw(t, "digest")}
		for _, e := range gossip.NewDigest(append(digests().Draw(t, "columns"), gossip.DigestEntry{Address: "n:1"})) {
			m.Columns = append(m.Columns, e.Address)
		}
		bits := rapid.SliceOfN(rapid.ByteMax(1<<len(m.Columns)-1), 1, 1)
		for i := range m.Digest {
			row := gossip.Row{Age: time.Duration(i) * time.Second}
			if rapid.Bool().Draw(t, "has a row") {
				row.Said, row.Suspected = bits.Draw(t, "said"), bits.Draw(t, "suspected")
			}
			m.Rows = append(m.Rows, row)
		}
		return m
	})
}

// extendedMessages draws the messages that the original lacks.
func extendedMessages() *rapid.Generator[gossip.Message] {
	return rapid.Custom(func(t *rapid.T) gossip.Message {
		a := addresses().Draw(t, "address")
		updates := []gossip.Update{{Member: a, Status: gossip.Suspect, From: addresses().Draw(t, "accuser")}}
		return rapid.SampledFrom([]gossip.Message{
			matrices().Draw(t, "matrix"),
			gossip.Summary{Mark: 7, Listener: a, Generation: 1},
			gossip.Probe{Type: gossip.Ping, Updates: updates},
			gossip.Probe{Type: gossip.PingRequest, Target: a},
		}).Draw(t, "extension")
	})
}
