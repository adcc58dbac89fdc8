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
)

// packers is a pool, because a new gzip.Writer takes about a megabyte.
var packers = sync.Pool{New: func() any {
	z, _ := gzip.NewWriterLevel(nil, gzip.BestSpeed) // the level is valid
	return z
}}

// OfLibraryCall is like [OfMessageCall] for a member of the library, which compresses large matrices.
func OfLibraryCall(message machine.Message) (body, call int) {
	m, isMatrix := message.Message.(gossip.Matrix)
	if !isMatrix {
		return OfMessageCall(message)
	}
	text := matrixText(m)
	if body = matrixSize(message.From, text); body <= packedOver {
		return body, header + body
	}
	z := packers.Get().(*gzip.Writer)
	defer packers.Put(z)
	var packed bytes.Buffer
	z.Reset(&packed)
	_, _ = z.Write(text) // a Buffer does not fail
	_ = z.Close()
	return body, header + packedFrame + packed.Len()
}
