package wire

import (
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/xmlrpc"
)

func appendVector(dst []byte, v gossip.FaultVector) []byte {
	dst = append(dst, xmlrpc.StructStart...)
	start := len(dst)
	for i := range v {
		dst = appendName(dst, string(v[i].Address))
		dst = append(dst, xmlrpc.IntStart...)
		dst = append(dst, cellDigit(v[i].Suspected))
		dst = append(dst, xmlrpc.IntEnd+xmlrpc.MemberEnd...)
		dst = makeRoom(dst, start, i, len(v))
	}
	return append(dst, xmlrpc.StructEnd...)
}

// vector reads a fault vector. If an address occurs more than once, the last entry wins, as in a
// Python dict.
func (r reader) vector() gossip.FaultVector {
	r.Struct()
	cells := make([]gossip.Suspicion, 0, r.atMost(memberFrame+intFrame))
	for a, more := r.entry(0); more; a, more = r.entry(len(cells)) {
		cells = append(cells, gossip.Suspicion{Address: a, Suspected: r.cell() == 1})
		r.EndMember()
	}
	return newVector(cells)
}

func newVector(cells []gossip.Suspicion) gossip.FaultVector {
	return gossip.NewFaultVector(lastFirst(cells, func(s *gossip.Suspicion) gossip.Address { return s.Address }))
}

func (r reader) cell() int {
	cell := r.Int()
	if cell != 0 && cell != 1 {
		r.Wrong("0 or 1")
	}
	return int(cell)
}

// cells reads a row of cells. expected is their probable number.
func (r reader) cells(expected int) []int {
	r.Array()
	cells := make([]int, 0, expected)
	for r.InArray() {
		cells = append(cells, r.cell())
	}
	return cells
}

func appendCells(dst []byte, cells []int) []byte {
	dst = append(dst, xmlrpc.ArrayStart...)
	for _, cell := range cells {
		dst = xmlrpc.AppendInt(dst, int32(cell))
	}
	return append(dst, xmlrpc.ArrayEnd...)
}
