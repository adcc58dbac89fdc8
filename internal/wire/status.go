package wire

import (
	"context"
	"fmt"
	"slices"
	"time"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/xmlrpc"
)

// Status is a snapshot of a monitor for the web UI, and the answer to getStatus.
//
// On the wire, the names of its fields and of those of [NodeStatus] begin in lower case, and durations are in seconds.
// The matrix is in base64, with one bit for each pair. Each row fills whole bytes, lowest bit first. The field returns
// has up to four restarted nodes, each with the nodes that are aware and unaware of its return.
type Status struct {
	Nodes   []NodeStatus  // in join order
	Matrix  []gossip.Bits // row: observer, bit: observed, both in join order
	Running string        // title of the running test case; empty: none
	For     time.Duration
	Waiting string   // condition that the running test case waits for
	Events  []string // latest events, oldest first
	Deaf    string   // how few nodes the monitor hears; empty: enough to judge
	// Protocol and the intervals are the nodes' settings, or else the monitor's. An empty protocol is
	// unknown. Bound is the detection bound for one death.
	Protocol                       string
	Heartbeat, Gossip, Fail, Bound time.Duration
	// Unwritten names the results that could not be written yet, and the reason. It is empty if
	// there are none.
	Unwritten string
	Bytes     int64 // that the nodes have reported to have sent to each other
	// Returns says which nodes know of the returns that a running case 3 follows.
	Returns []gossip.Return
}

// NodeStatus is a node's part of a Status.
type NodeStatus struct {
	Address      gossip.Address
	Failed       bool          // the verdict
	Eligible     bool          // the node's suspicions count
	HeartbeatAge time.Duration // negative: no heartbeat yet
	Incarnation  int           // from 1
	Suspecting   int           // other eligible observers that suspect the node
	Observers    int           // other eligible observers
	Missing      bool          // silent, not reported alive by any node, not declared failed yet
	Trouble      string        // what keeps the node from taking part; empty: nothing known
}

// StatusHandler is a [MonitorHandler] that also offers the extension getStatus.
type StatusHandler interface {
	Status(ctx context.Context) (Status, error)
}

// Status returns the monitor's status. It is an extension: an original monitor answers with a fault.
func (m Monitor) Status(ctx context.Context) (Status, error) {
	return ask(ctx, m.Client, m.HostPort, getStatus, "status", reader.status)
}

// statusMatrix is the member with the suspect matrix. It is a bitmap whose rows are padded to whole
// bytes (2 MiB for 4,096 nodes).
const statusMatrix = "matrix"

func encodeStatus(s Status) xmlrpc.Value {
	nodes := make([]xmlrpc.Value, len(s.Nodes))
	for i, n := range s.Nodes {
		nodes[i] = xmlrpc.StructValue(
			xmlrpc.Member{Name: "address", Value: xmlrpc.StringValue(string(n.Address))},
			xmlrpc.Member{Name: "failed", Value: xmlrpc.BoolValue(n.Failed)},
			xmlrpc.Member{Name: "eligible", Value: xmlrpc.BoolValue(n.Eligible)},
			xmlrpc.Member{Name: "heartbeatAge", Value: xmlrpc.DoubleValue(n.HeartbeatAge.Seconds())},
			xmlrpc.Member{Name: "incarnation", Value: xmlrpc.IntValue(n.Incarnation)},
			xmlrpc.Member{Name: "suspecting", Value: xmlrpc.IntValue(n.Suspecting)},
			xmlrpc.Member{Name: "observers", Value: xmlrpc.IntValue(n.Observers)},
			xmlrpc.Member{Name: "missing", Value: xmlrpc.BoolValue(n.Missing)},
			xmlrpc.Member{Name: "trouble", Value: xmlrpc.StringValue(n.Trouble)},
		)
	}
	events := make([]xmlrpc.Value, len(s.Events))
	for i, e := range s.Events {
		events[i] = xmlrpc.StringValue(e)
	}
	return xmlrpc.StructValue(
		xmlrpc.Member{Name: "nodes", Value: xmlrpc.ArrayValue(nodes...)},
		xmlrpc.Member{Name: statusMatrix, Value: xmlrpc.Base64Value(slices.Concat(s.Matrix...))},
		xmlrpc.Member{Name: "running", Value: xmlrpc.StringValue(s.Running)},
		xmlrpc.Member{Name: "for", Value: xmlrpc.DoubleValue(s.For.Seconds())},
		xmlrpc.Member{Name: "waiting", Value: xmlrpc.StringValue(s.Waiting)},
		xmlrpc.Member{Name: "events", Value: xmlrpc.ArrayValue(events...)},
		xmlrpc.Member{Name: "deaf", Value: xmlrpc.StringValue(s.Deaf)},
		xmlrpc.Member{Name: "protocol", Value: xmlrpc.StringValue(s.Protocol)},
		xmlrpc.Member{Name: "heartbeat", Value: xmlrpc.DoubleValue(s.Heartbeat.Seconds())},
		xmlrpc.Member{Name: "gossip", Value: xmlrpc.DoubleValue(s.Gossip.Seconds())},
		xmlrpc.Member{Name: "fail", Value: xmlrpc.DoubleValue(s.Fail.Seconds())},
		xmlrpc.Member{Name: "bound", Value: xmlrpc.DoubleValue(s.Bound.Seconds())},
		xmlrpc.Member{Name: "unwritten", Value: xmlrpc.StringValue(s.Unwritten)},
		xmlrpc.Member{Name: "bytes", Value: xmlrpc.DoubleValue(float64(s.Bytes))},
		xmlrpc.Member{Name: "returns", Value: encodeReturns(s.Returns)},
	)
}

func encodeReturns(returns []gossip.Return) xmlrpc.Value {
	list := func(nodes []gossip.Address) xmlrpc.Value {
		values := make([]xmlrpc.Value, len(nodes))
		for i, a := range nodes {
			values[i] = xmlrpc.StringValue(string(a))
		}
		return xmlrpc.ArrayValue(values...)
	}
	values := make([]xmlrpc.Value, len(returns))
	for i, r := range returns {
		values[i] = xmlrpc.StructValue(
			xmlrpc.Member{Name: "node", Value: xmlrpc.StringValue(string(r.Node))},
			xmlrpc.Member{Name: "aware", Value: list(r.Aware)},
			xmlrpc.Member{Name: "unaware", Value: list(r.Unaware)},
		)
	}
	return xmlrpc.ArrayValue(values...)
}

// status reads the answer to getStatus. Monitors of earlier versions send fewer members.
func (r reader) status() (s Status) {
	r.Struct()
	s.Nodes = r.optional("nodes", listOf(reader.nodeStatus))
	s.Matrix = r.member(statusMatrix, func(r reader) []gossip.Bits { return r.bitmap(len(s.Nodes)) })
	s.Running = r.optional("running", reader.text)
	s.For = r.optional("for", reader.seconds)
	s.Waiting = r.optional("waiting", reader.text)
	s.Events = r.optional("events", listOf(reader.text))
	s.Deaf = r.optional("deaf", reader.text)
	s.Protocol = r.optional("protocol", reader.text)
	s.Heartbeat = r.optional("heartbeat", reader.seconds)
	s.Gossip = r.optional("gossip", reader.seconds)
	s.Fail = r.optional("fail", reader.seconds)
	s.Bound = r.optional("bound", reader.seconds)
	s.Unwritten = r.optional("unwritten", reader.text)
	s.Bytes = int64(r.optional("bytes", reader.double))
	s.Returns = r.optional("returns", listOf(reader.nodeReturn))
	r.EndStruct()
	return s
}

func (r reader) nodeReturn() (back gossip.Return) {
	r.Struct()
	back.Node = r.member("node", reader.address)
	back.Aware = r.member("aware", reader.addresses)
	back.Unaware = r.member("unaware", reader.addresses)
	r.EndStruct()
	return back
}

func (r reader) nodeStatus() (n NodeStatus) {
	r.Struct()
	n.Address = r.member("address", reader.address)
	n.Failed = r.optional("failed", reader.boolean)
	n.Eligible = r.optional("eligible", reader.boolean)
	n.HeartbeatAge = r.optional("heartbeatAge", reader.seconds)
	n.Incarnation = int(r.optional("incarnation", reader.Int))
	n.Suspecting = int(r.optional("suspecting", reader.Int))
	n.Observers = int(r.optional("observers", reader.Int))
	n.Missing = r.optional("missing", reader.boolean)
	n.Trouble = r.optional("trouble", reader.text)
	r.EndStruct()
	return n
}

// bitmap reads the suspect matrix of that many nodes. It may be empty.
func (r reader) bitmap(nodes int) (matrix []gossip.Bits) {
	v, row := r.Value(), len(gossip.NewBits(nodes))
	if v.Kind != xmlrpc.Base64 || len(v.Bytes) != 0 && len(v.Bytes) != row*nodes {
		r.Wrong(fmt.Sprintf("%d bytes in base64 for %d nodes", row*nodes, nodes))
		return nil
	}
	for bits := range slices.Chunk(v.Bytes, max(row, 1)) {
		matrix = append(matrix, bits)
	}
	return matrix
}

func (r reader) seconds() time.Duration { return time.Duration(r.double() * float64(time.Second)) }

func (r reader) double() float64 {
	v := r.Value()
	if v.Kind != xmlrpc.Double {
		r.Wrong("a double")
	}
	return v.Float
}

// listOf returns a function that reads an array, and each item with read.
func listOf[T any](read func(reader) T) func(reader) []T {
	return func(r reader) (list []T) {
		r.Array()
		for r.InArray() && r.room(len(list)) {
			list = append(list, read(r))
		}
		return list
	}
}
