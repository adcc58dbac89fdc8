package replay_test

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"testing"
	"time"

	"gossiprpc/gossipnode/process"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/recording"
	"gossiprpc/internal/wire"
	"gossiprpc/internal/xmlrpc"
)

// nodeOf32 returns the flight record and the events of a node that has run for ten minutes in a
// cluster of 32 nodes.
func nodeOf32(b *testing.B) ([]byte, []recording.Record) {
	b.Helper()
	r := rehearse(b, "scrr", 32)
	r.Run(10 * time.Minute)
	file := r.records["node5-1.rec"].Bytes()
	return file, events(b, file)
}

func events(b *testing.B, file []byte) []recording.Record {
	b.Helper()
	reader, err := recording.NewReader(bytes.NewReader(file))
	if err != nil {
		b.Fatal(err)
	}
	var all []recording.Record
	for rec, err := range reader.All() {
		if err != nil {
			b.Fatal(err)
		}
		all = append(all, rec)
	}
	return all
}

// BenchmarkNodeOf32 measures the cost of an event for a node in a cluster of 32: for the node's
// step alone, for the same step with a recorder, and for reading and writing the messages with
// XML-RPC.
func BenchmarkNodeOf32(b *testing.B) {
	file, all := nodeOf32(b)
	reader, err := recording.NewReader(bytes.NewReader(file))
	if err != nil {
		b.Fatal(err)
	}
	live := func(b *testing.B, wrap func(machine.Machine) machine.Machine) {
		b.ReportAllocs()
		for b.Loop() {
			node, err := process.New(nodeSettings(b, reader.Header))
			if err != nil {
				b.Fatal(err)
			}
			m := wrap(node)
			for i := range all {
				m.Step(all[i].Time, all[i].Event)
			}
		}
		perEvent(b, len(all))
	}
	b.Run("step", func(b *testing.B) {
		live(b, func(m machine.Machine) machine.Machine { return m })
	})
	b.Run("recorded", func(b *testing.B) {
		live(b, func(m machine.Machine) machine.Machine { return recording.Wrap(m, io.Discard, reader.Header, 1<<40) })
		b.ReportMetric(float64(len(file))/float64(len(all)), "B/event")
	})
	b.Run("xmlrpc", func(b *testing.B) { benchmarkMessages(b, messages(b, reader.Header, all), len(all)) })
	b.Run("read", func(b *testing.B) {
		b.ReportAllocs()
		for b.Loop() {
			events(b, file)
		}
		perEvent(b, len(all))
	})
}

func perEvent(b *testing.B, events int) {
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/float64(events), "ns/event")
}

// call is an XML document with a message that the node receives or sends.
type call struct {
	body  []byte
	taken bool
	machine.Message
}

func benchmarkMessages(b *testing.B, calls []call, events int) {
	methods := wire.NodeMethods(nobody{})
	var buffer []byte
	b.ReportAllocs()
	for b.Loop() {
		for i := range calls {
			c := &calls[i]
			if !c.taken {
				buffer = wire.AppendMessage(buffer[:0], c.From, c.Message.Message)
				continue
			}
			method, rest := xmlrpc.ReadCall(c.body, xmlrpc.DefaultLimits())
			do := methods[string(method)](&rest)
			if do == nil {
				b.Fatalf("not read: %s", c.body)
			}
			if _, err := do(context.Background()); err != nil {
				b.Fatal(err)
			}
		}
	}
	perEvent(b, events)
}

// nobody is a handler that ignores all messages.
type nobody struct{}

func (nobody) Call(context.Context, machine.Request) (machine.Answer, error) {
	return machine.Answer{}, nil
}

// messages returns the XML documents of all messages in a node's record.
func messages(b *testing.B, h recording.Header, all []recording.Record) []call {
	b.Helper()
	var calls []call
	add := func(r machine.Request, taken bool) {
		if m, ok := r.(machine.Message); ok {
			calls = append(calls, call{wire.AppendMessage(nil, m.From, m.Message), taken, m})
		}
	}
	node, err := process.New(nodeSettings(b, h))
	if err != nil {
		b.Fatal(err)
	}
	for i := range all {
		if c, ok := all[i].Event.(machine.Called); ok {
			add(c.Request, true)
		}
		for _, e := range node.Step(all[i].Time, all[i].Event) {
			if c, ok := e.(machine.Call); ok {
				add(c.Request, false)
			}
		}
	}
	return calls
}

func nodeSettings(b *testing.B, h recording.Header) process.Config {
	b.Helper()
	var c process.Config
	if err := json.Unmarshal(h.Settings, &c); err != nil {
		b.Fatal(err)
	}
	return c
}
