package wire

import (
	"cmp"
	"context"
	"maps"
	"math"
	"slices"
	"strings"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/xmlrpc"
)

// MonitorHandler handles the reports of nodes and the queries of the web app. Its methods
// correspond to those of [Monitor], but Results returns the plain text of results.txt.
type MonitorHandler interface {
	Handler
	Mapping(ctx context.Context) (map[gossip.Address]int, error)
	SuspectMatrix(ctx context.Context) ([][]int, error)
	FaultVector(ctx context.Context) ([]int, error)
	AliveDead(ctx context.Context) (live, dead []gossip.Address, err error)
	Results(ctx context.Context) (string, error)
}

// RevisionSource is an optional interface of a [MonitorHandler]. Revision returns a number that changes
// with the handler's nodes, suspicions and verdicts. Answers are cached until it changes.
type RevisionSource interface {
	Revision(ctx context.Context) (uint64, error)
}

// MaxMatrix is the maximum number of nodes for which the suspect matrix is sent. The matrix then has
// 490,000 values and takes 13 MB.
const MaxMatrix = 700

// MonitorMethods returns a monitor's methods: those for nodes, those for the web app, and the
// extensions.
func MonitorMethods(h MonitorHandler) xmlrpc.Methods {
	var revision func(context.Context) (uint64, error)
	if v, ok := h.(RevisionSource); ok {
		revision = v.Revision
	}
	methods := xmlrpc.Methods{
		setMapping:       originMethod[machine.Register](h),
		setheartbeatTime: originMethod[machine.Heartbeat](h),
		reportTraffic:    takes(h, readTraffic),
		reportSettings:   settingsMethod(h),
		getMapping:       xmlrpc.Share(asked(h.Mapping, appendMapping), revision),
		getSuspectMatrix: xmlrpc.Share(asked(h.SuspectMatrix, appendMatrix), revision),
		getFaultVector:   xmlrpc.Share(asked(h.FaultVector, appendCells), revision),
		readFile:         xmlrpc.Share(asked(h.Results, appendResults), nil),
		showAliveDeadNode: xmlrpc.Share(asked(func(ctx context.Context) (n nodes, err error) {
			n.live, n.dead, err = h.AliveDead(ctx)
			return n, err
		}, appendNodes), revision),
	}
	for _, f := range []entryEncoding{plain, terse} {
		methods[sendEpStateMap+f.suffix] = takes(h, f.readStates)
		methods[updateSuspectMatrix+f.suffix] = takes(h, f.readSuspects)
	}
	lists := &nodeListCache{}
	methods[reportAll+terse.suffix] = method(readWhole, lists.keeping(h))
	methods[reportMarked+terse.suffix] = method(readMarked, lists.completing(h))
	methods[receiveStateMap] = methods[sendEpStateMap]
	if s, ok := h.(StatusHandler); ok {
		methods[getStatus] = xmlrpc.Share(askedValue(s.Status, encodeStatus), nil)
	}
	return methods
}

func (f entryEncoding) readStates(r reader) machine.Request {
	node := r.sender()
	states := r.argument("states", f.states.read)
	return machine.States{Node: node, Map: states, Messages: r.argument("message count", reader.Int)}
}

func (f entryEncoding) readSuspects(r reader) machine.Request {
	node := r.sender()
	vector := r.argument("fault vector", f.vector.read)
	return machine.Suspects{Node: node, Vector: vector, Generation: r.argument("generation", reader.Int)}
}

func readTraffic(r reader) machine.Request {
	node := r.sender()
	return machine.Traffic{Node: node, Bytes: r.argument("bytes", reader.bytes)}
}

const maxBytes = 1 << 53

// bytes reads a byte count, which is a double or an int. A double is exact up to 2^53.
func (r reader) bytes() int64 {
	switch v := r.Value(); {
	case v.Kind == xmlrpc.Double && v.Float >= 0 && v.Float <= maxBytes && v.Float == math.Trunc(v.Float):
		return int64(v.Float)
	case v.Kind == xmlrpc.Int && v.Int >= 0 && v.Int <= maxBytes:
		return v.Int
	}
	r.Wrong("a whole double from 0 to 2^53")
	return 0
}

// appendMapping writes the nodes in join order, as the original does.
func appendMapping(dst []byte, mapping map[gossip.Address]int) []byte {
	dst = append(dst, xmlrpc.StructStart...)
	for _, a := range joinOrder(mapping) {
		dst = appendName(dst, string(a))
		dst = xmlrpc.AppendInt(dst, int32(mapping[a]))
		dst = append(dst, xmlrpc.MemberEnd...)
	}
	return append(dst, xmlrpc.StructEnd...)
}

// joinOrder returns the nodes of a mapping in join order.
func joinOrder(mapping map[gossip.Address]int) []gossip.Address {
	return slices.SortedFunc(maps.Keys(mapping), func(a, b gossip.Address) int {
		return cmp.Or(cmp.Compare(mapping[a], mapping[b]), cmp.Compare(a, b))
	})
}

// appendMatrix writes an empty matrix as [[]], like the original.
func appendMatrix(dst []byte, matrix [][]int) []byte {
	dst = append(dst, xmlrpc.ArrayStart...)
	if len(matrix) == 0 {
		dst = appendCells(dst, nil)
	}
	for _, row := range matrix {
		dst = appendCells(dst, row)
	}
	return append(dst, xmlrpc.ArrayEnd...)
}

type nodes struct{ live, dead []gossip.Address }

func appendNodes(dst []byte, n nodes) []byte {
	dst = append(dst, xmlrpc.StructStart+xmlrpc.MemberStart+liveNodes+xmlrpc.NameEnd...)
	dst = appendAddresses(dst, n.live)
	dst = append(dst, xmlrpc.MemberEnd+xmlrpc.MemberStart+deadNodes+xmlrpc.NameEnd...)
	dst = appendAddresses(dst, n.dead)
	return append(dst, xmlrpc.MemberEnd+xmlrpc.StructEnd...)
}

// appendResults replaces newlines by <br>, because the web app shows the text as HTML.
func appendResults(dst []byte, text string) []byte {
	return xmlrpc.AppendString(dst, strings.ReplaceAll(text, "\n", "<br>"))
}
