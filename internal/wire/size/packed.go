package size

import (
	"bytes"
	"compress/gzip"
	"sync"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
)

const (
	// packedOver is the size of a body above which the library compresses a matrix.
	packedOver = 1400
	// packedFrame is about what the XML around a matrix adds to the compressed body.
	packedFrame = 170
	// maxPath is the size of the longest path of a short call.
	maxPath = 1 << 10
)

// packers is a pool, because a new gzip.Writer takes about a megabyte.
var packers = sync.Pool{New: func() any {
	z, _ := gzip.NewWriterLevel(nil, gzip.BestSpeed) // the level is valid
	return z
}}

// OfLibraryCall is like [OfMessageCall] for a member of the library, which compresses large matrices. It sends
// a small one as a short call if the peer has offered that. short says whether the call is a short one.
func OfLibraryCall(message machine.Message, offered bool) (body, call int, short bool) {
	m, isMatrix := message.Message.(gossip.Matrix)
	if !isMatrix {
		body, call = OfMessageCall(message)
		return body, call, IsSummary(message)
	}
	text := matrixText(m)
	body = matrixSize(message.From, text)
	if path := len("/,,") + len(message.From) + len(text); offered && path <= maxPath {
		return body, tell + path, true
	}
	if body <= packedOver {
		return body, header + body, false
	}
	z := packers.Get().(*gzip.Writer)
	defer packers.Put(z)
	var packed bytes.Buffer
	z.Reset(&packed)
	_, _ = z.Write(text) // a Buffer does not fail
	_ = z.Close()
	return body, header + packedFrame + packed.Len(), false
}
