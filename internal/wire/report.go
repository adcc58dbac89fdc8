package wire

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/xmlrpc"
)

// A report combines everything that a node sends to the monitor at a time in one call. It has two
// forms:
//
//	reportTerse(ADDRESS, VECTOR, STATES, COUNTS)
//	reportMarkedTerse(ADDRESS, MARK, CELLS, COUNTS)
//
// VECTOR and STATES are a fault vector and a state map in terse form. Each may be empty. COUNTS has
// three numbers: the generation for the vector, the message count for the state map, and the bytes
// sent to peers, or -1 if the report has no byte count.
//
// The first form also sends the node list. While the list stays the same, the second form refers to
// it by MARK, a hash of the list. CELLS has 0 or 1 for each node. In a cluster where all nodes know
// each other, their lists are equal.

// markLength is the length of a mark: half of the list's SHA-256 in hexadecimal digits. It is long
// enough to rule out collisions, even deliberate ones.
const markLength = sha256.Size

func markOfList(v gossip.FaultVector) string {
	h := sha256.New()
	text := make([]byte, 0, 4<<10)
	for i := range v {
		if text = append(append(text, v[i].Address...), '\n'); len(text) > cap(text)-maxAddress-1 || i == len(v)-1 {
			h.Write(text)
			text = text[:0]
		}
	}
	return hex.EncodeToString(h.Sum(nil)[:markLength/2])
}

// errUnknownList is the fault for a mark that the monitor does not know.
var errUnknownList = errors.New("no list with this mark has been told lately: tell the whole vector")

// SentNodeList remembers the node list that a process last sent to the monitor. The zero value has no list.
// It is safe for concurrent use.
type SentNodeList struct {
	last atomic.Pointer[cachedNodeList]
}

type cachedNodeList struct {
	to   string // the monitor
	list gossip.FaultVector
	mark string
}

// Report sends a whole report in one call. The error is a fault if the monitor does not support
// reports or refuses a part of this one.
func (t *SentNodeList) Report(ctx context.Context, m Monitor, r machine.Report) error {
	return m.optional(reportAll+terse.suffix, func() error { return t.send(ctx, m, r) })
}

func (t *SentNodeList) send(ctx context.Context, m Monitor, r machine.Report) error {
	whole, marked := reportAll+terse.suffix, reportMarked+terse.suffix
	if mark := t.markOf(m.HostPort, r); mark != "" {
		err := m.Client.Tell(ctx, m.HostPort, marked, markedCall(r, mark))
		if !xmlrpc.IsFault(err, errUnknownList) && !m.Client.NoteLack(m.HostPort, marked, err) {
			return err
		}
	}
	err := m.Client.Tell(ctx, m.HostPort, whole, wholeCall(r))
	if err == nil && r.Suspects != nil {
		t.last.Store(&cachedNodeList{m.HostPort, r.Suspects.Vector, markOfList(r.Suspects.Vector)})
	}
	return err
}

// markOf returns the mark of the report's node list if that was the last list sent to the monitor.
// It returns "" if not, or if the report has states, which need the first form.
func (t *SentNodeList) markOf(to string, r machine.Report) string {
	last := t.last.Load()
	if r.Suspects == nil || r.States != nil || last == nil || last.to != to || len(last.list) == 0 {
		return ""
	}
	sameNode := func(a, b gossip.Suspicion) bool { return a.Address == b.Address }
	if !slices.EqualFunc(last.list, r.Suspects.Vector, sameNode) {
		return ""
	}
	return last.mark
}

// appendCounts writes the last argument of a report.
func appendCounts(dst []byte, r machine.Report) []byte {
	generation, messages, sent := int32(0), int32(0), int64(-1)
	if r.Suspects != nil {
		generation = r.Suspects.Generation
	}
	if r.States != nil {
		messages = r.States.Messages
	}
	if r.Traffic != nil {
		sent = r.Traffic.Bytes
	}
	dst = strconv.AppendInt(dst, int64(generation), 10)
	dst = strconv.AppendInt(append(dst, ' '), int64(messages), 10)
	return strconv.AppendInt(append(dst, ' '), sent, 10)
}

func wholeCall(r machine.Report) func([]byte) []byte {
	return func(dst []byte) []byte {
		var vector gossip.FaultVector
		var states gossip.StateMap
		if r.Suspects != nil {
			vector = r.Suspects.Vector
		}
		if r.States != nil {
			states = r.States.Map
		}
		dst = appendCallStart(dst, reportAll+terse.suffix)
		dst = appendAddressArgument(dst, r.Node)
		dst = appendArgument(dst, vectorLines.append, vector)
		dst = appendArgument(dst, stateLines.append, states)
		dst = appendCounts(append(dst, xmlrpc.ParamStart+xmlrpc.TextStart...), r)
		return append(dst, xmlrpc.TextEnd+xmlrpc.ParamEnd+xmlrpc.CallEnd...)
	}
}

func markedCall(r machine.Report, mark string) func([]byte) []byte {
	const next = xmlrpc.TextEnd + xmlrpc.ParamEnd + xmlrpc.ParamStart + xmlrpc.TextStart
	return func(dst []byte) []byte {
		dst = appendCallStart(dst, reportMarked+terse.suffix)
		dst = appendAddressArgument(dst, r.Node)
		dst = append(append(dst, xmlrpc.ParamStart+xmlrpc.TextStart...), mark...)
		dst = append(dst, next...)
		for i := range r.Suspects.Vector {
			dst = append(dst, cellDigit(r.Suspects.Vector[i].Suspected))
		}
		dst = appendCounts(append(dst, next...), r)
		return append(dst, xmlrpc.TextEnd+xmlrpc.ParamEnd+xmlrpc.CallEnd...)
	}
}

func cellDigit(suspected bool) byte {
	if suspected {
		return '1'
	}
	return '0'
}

// reportWithListHash is a report with a mark in place of its node list.
type reportWithListHash struct {
	mark   string
	cells  string
	report machine.Report // its Suspects have no vector yet
}

func readWhole(r reader) machine.Report {
	report := machine.Report{Node: r.sender()}
	vector := r.argument("vector", vectorLines.read)
	states := r.argument("states", stateLines.read)
	r.counts(&report, vector, states)
	return report
}

// counts reads the last argument. It adds the parts that are not empty to the report.
func (r reader) counts(to *machine.Report, vector gossip.FaultVector, states gossip.StateMap) {
	r.Param("counts")
	l := terseLine{rest: r.Text()}
	generation, messages, sent := l.int(l.field()), l.int(l.field()), l.number(l.last(), len("9007199254740992"))
	if l.bad || sent < -1 || sent > maxBytes {
		r.Wrong("GENERATION MESSAGES BYTES")
	}
	r.EndParam()
	if len(vector) > 0 {
		to.Suspects = &machine.Suspects{Node: to.Node, Vector: vector, Generation: generation}
	}
	if len(states) > 0 {
		to.States = &machine.States{Node: to.Node, Map: states, Messages: messages}
	}
	if sent >= 0 {
		to.Traffic = &machine.Traffic{Node: to.Node, Bytes: sent}
	}
}

func readMarked(r reader) (m reportWithListHash) {
	m.report.Node = r.sender()
	r.Param("mark")
	if m.mark = string(r.Text()); len(m.mark) != markLength {
		r.Wrong(fmt.Sprintf("%d hexadecimal digits", markLength))
	}
	r.EndParam()
	r.Param("cells")
	m.cells = string(r.Text())
	if at := strings.IndexFunc(m.cells, func(c rune) bool { return c != '0' && c != '1' }); at >= 0 || m.cells == "" {
		r.Wrong("0 or 1 for each node")
	}
	r.EndParam()
	r.counts(&m.report, make(gossip.FaultVector, 1), nil)
	return m
}

// nodeListCache caches the node lists that nodes have sent to a monitor. It is safe for concurrent use.
type nodeListCache struct {
	mu    sync.Mutex
	known map[string][]gossip.Address // by mark
	marks []string                    // oldest first
	bytes int
}

// maxCachedListBytes bounds the memory of the cached lists. It suffices for about 20 lists of 4,096 nodes.
const maxCachedListBytes = 4 << 20

func listBytes(list []gossip.Address) int {
	n := 0
	for _, a := range list {
		n += len(a) + 16
	}
	return n
}

func (l *nodeListCache) keep(v gossip.FaultVector) {
	mark := markOfList(v)
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.known[mark] != nil {
		return
	}
	list := make([]gossip.Address, len(v))
	for i := range v {
		list[i] = v[i].Address
	}
	if listBytes(list) > maxCachedListBytes {
		return
	}
	if l.known == nil {
		l.known = map[string][]gossip.Address{}
	}
	l.known[mark] = list
	l.marks = append(l.marks, mark)
	l.bytes += listBytes(list)
	for l.bytes > maxCachedListBytes {
		l.bytes -= listBytes(l.known[l.marks[0]])
		delete(l.known, l.marks[0])
		l.marks = l.marks[1:]
	}
}

// keeping returns a function that caches a report's node list and passes the report to h.
func (l *nodeListCache) keeping(h Handler) func(context.Context, machine.Report) (xmlrpc.Value, error) {
	return func(ctx context.Context, r machine.Report) (v xmlrpc.Value, err error) {
		if r.Suspects != nil {
			l.keep(r.Suspects.Vector)
		}
		_, err = h.Call(ctx, r)
		return v, err
	}
}

// completing returns a function that completes a marked report and passes it to h.
func (l *nodeListCache) completing(h Handler) func(context.Context, reportWithListHash) (xmlrpc.Value, error) {
	return func(ctx context.Context, m reportWithListHash) (v xmlrpc.Value, err error) {
		r, err := l.whole(m)
		if err == nil {
			_, err = h.Call(ctx, r)
		}
		return v, err
	}
}

// whole returns the report with the node list that its mark stands for.
func (l *nodeListCache) whole(m reportWithListHash) (machine.Report, error) {
	l.mu.Lock()
	list := l.known[m.mark]
	l.mu.Unlock()
	r := m.report
	switch {
	case list == nil:
		return r, errUnknownList
	case len(list) != len(m.cells):
		return r, fmt.Errorf("%w: %d cells for a list of %d nodes", xmlrpc.ErrValue, len(m.cells), len(list))
	}
	r.Suspects.Vector = make(gossip.FaultVector, len(list))
	for i, a := range list {
		r.Suspects.Vector[i] = gossip.Suspicion{Address: a, Suspected: m.cells[i] == '1'}
	}
	return r, nil
}
