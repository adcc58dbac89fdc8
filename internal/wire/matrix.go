package wire

import (
	"bytes"
	"context"
	"fmt"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/xmlrpc"
)

// Nodes that decide by themselves who has failed gossip by an extension:
//
//	receiveMatrix(DIGEST, ROWS, ADDRESS)
//
// DIGEST is the text of [gossip.Digest.AppendBrief], and ROWS that of [gossip.Matrix.AppendRows]. A
// peer that does not know the method gets ordinary gossip at once, and for some minutes.

// PackedMethod is the method whose large calls the library compresses. Nodes in other languages may not accept gzip,
// but they do not vote, and so get no calls of this method.
const PackedMethod = receiveMatrix

func tellMatrix(ctx context.Context, c *xmlrpc.Client, to, from gossip.Address, m gossip.Matrix) error {
	write := func(dst []byte) []byte { return appendMatrixCall(dst, from, m) }
	if c.Brief() { // a library member sends a matrix only to voters, so a server that lacks the method is a stranger
		return c.Tell(ctx, string(to), receiveMatrix, write)
	}
	if supported, err := try(ctx, c, to, receiveMatrix, write); supported {
		return err
	}
	return tell(ctx, c, to, machine.Message{From: from, Message: gossip.Gossip{Digest: m.Digest}})
}

func appendMatrixCall(dst []byte, from gossip.Address, m gossip.Matrix) []byte {
	dst = appendCallStart(dst, receiveMatrix)
	for _, write := range []func([]byte) []byte{m.Digest.AppendBrief, m.AppendRows} {
		dst = write(append(dst, xmlrpc.ParamStart+xmlrpc.TextStart...)) // needs no escaping
		dst = append(dst, xmlrpc.TextEnd+xmlrpc.ParamEnd...)
	}
	dst = appendAddressArgument(dst, from)
	return append(dst, xmlrpc.CallEnd...)
}

func readMatrix(r reader) machine.Request {
	digest := argument(r, "digest", reader.brief)
	r.Param("rows")
	m, err := gossip.ParseRows(digest, string(r.Text()))
	if err != nil {
		r.Refuse(fmt.Errorf("%w: rows: %w", xmlrpc.ErrValue, err))
	}
	r.EndParam()
	return machine.Message{Message: m, From: r.sender()}
}

func (r reader) brief() gossip.Digest {
	text := r.Text()
	if bytes.Count(text, []byte{'\n'}) > maxEntries {
		r.Refuse(fmt.Errorf("%w: more than %d lines", xmlrpc.ErrValue, maxEntries))
		return nil
	}
	names := knownNames.reading()
	d, err := gossip.ParseBrief(text, func(text []byte) (gossip.Address, error) {
		if a := names.address(text); a != nil {
			return *a, nil
		}
		return parseAddress(string(text))
	})
	if err != nil {
		r.Refuse(fmt.Errorf("%w: %w", xmlrpc.ErrValue, err))
	}
	remember(&names, d, func(e *gossip.DigestEntry) gossip.Address { return e.Address })
	return d
}
