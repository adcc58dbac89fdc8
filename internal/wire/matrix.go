package wire

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"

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
//
// A library member that offers it with [gossip.ShortMatrix] also accepts a matrix as the text of a summary, which fits
// into a short call. That text has the lines of ADDRESS and DIGEST, an empty line, and ROWS. A comma ends each line.

// PackedMethod is the method whose large calls the library compresses. Nodes in other languages may not accept gzip,
// but they do not vote, and so get no calls of this method.
const PackedMethod = receiveMatrix

func tellMatrix(ctx context.Context, c *xmlrpc.Client, to, from gossip.Address, m gossip.Matrix) error {
	write := func(dst []byte) []byte { return appendMatrixCall(dst, from, m) }
	if c.Brief() { // a library member sends a matrix only to voters, so a server that lacks the method is a stranger
		return c.TellShort(ctx, string(to), receiveMatrix, write, func() string { return shortMatrix(from, m) })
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

func shortMatrix(from gossip.Address, m gossip.Matrix) string {
	text := m.AppendRows(append(m.Digest.AppendBrief([]byte(from+"\n")), '\n'))
	return strings.ReplaceAll(string(text), "\n", ",")
}

// shortMatrix reads the result of the function of that name.
func (r reader) shortMatrix(text []byte) machine.Message {
	head, rows, found := bytes.Cut(bytes.ReplaceAll(text, []byte(","), []byte("\n")), []byte("\n\n"))
	if !found {
		r.Wrong("ADDRESS,DIGEST,,ROWS")
		return machine.Message{}
	}
	from, digest, _ := bytes.Cut(append(slices.Clip(head), '\n'), []byte("\n"))
	return machine.Message{From: r.known(from), Message: r.rows(r.parseBrief(digest), rows)}
}

func readMatrix(r reader) machine.Request {
	digest := r.argument("digest", reader.brief)
	m := r.argument("rows", func(r reader) gossip.Matrix { return r.rows(digest, r.Text()) })
	return machine.Message{Message: m, From: r.sender()}
}

func (r reader) rows(d gossip.Digest, text []byte) gossip.Matrix {
	m, err := gossip.ParseRows(d, string(text))
	if err != nil {
		r.Refuse(fmt.Errorf("%w: rows: %w", xmlrpc.ErrValue, err))
	}
	return m
}

func (r reader) brief() gossip.Digest { return r.parseBrief(r.Text()) }

func (r reader) parseBrief(text []byte) gossip.Digest {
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
