package wire

import (
	"maps"
	"testing"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/xmlrpc"
)

// BenchmarkRead measures how fast a server reads calls with 32 entries, up to the call of the handler.
func BenchmarkRead(b *testing.B) {
	methods := MonitorMethods(&recorder{})
	maps.Copy(methods, NodeMethods(&recorder{}))
	for name, document := range benchmarked() {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				method, c := xmlrpc.ReadCall(document, lax)
				if methods[string(method)](&c) == nil {
					b.Fatal("not read straight")
				}
			}
		})
	}
}

// BenchmarkReadGeneral is BenchmarkRead for calls that are not in canonical form.
func BenchmarkReadGeneral(b *testing.B) {
	methods := MonitorMethods(&recorder{})
	maps.Copy(methods, NodeMethods(&recorder{}))
	for name, document := range benchmarked() {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				method, args, err := xmlrpc.ParseCall(document, lax)
				if err != nil {
					b.Fatal(err)
				}
				if _, err := methods[method].Call(b.Context(), args); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

func benchmarked() map[string][]byte {
	d, s, v := many(32)
	return map[string][]byte{
		"digest": AppendMessage(nil, "n:1", gossip.Gossip{Digest: d}),
		"states": AppendMessage(nil, "n:1", gossip.Ack2{States: s}),
		"vector": plain.appendCall(nil, machine.Suspects{Node: "n:1", Vector: v}),
		"terse":  terse.appendCall(nil, machine.States{Node: "n:1", Map: s}),
	}
}

// BenchmarkWrite measures how fast messages with 32 entries are written.
func BenchmarkWrite(b *testing.B) {
	d, s, _ := many(32)
	for name, m := range map[string]gossip.Message{"digest": gossip.Gossip{Digest: d}, "states": gossip.Ack2{States: s}} {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			var buffer []byte
			for b.Loop() {
				buffer = AppendMessage(buffer[:0], "n:1", m)
			}
		})
	}
}
