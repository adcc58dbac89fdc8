package wire

import (
	"bytes"
	"context"
	"fmt"
	"strconv"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/xmlrpc"
)

// Quiet nodes send a [gossip.Summary] by an extension. It has one argument, because each costs 50 bytes:
//
//	summary("ADDRESS MARK [LISTENER GENERATION]")
//
// MARK is hexadecimal. The answer is true for [machine.Answer.Gap], and otherwise nil, as earlier versions always
// answer. Other nodes answer that the method is not supported. The argument can also be a matrix: see matrix.go.

// Short is the method for [xmlrpc.ServerOptions.Short].
const Short = summary

// OfferSummary adds the extension to the methods of a quiet node.
func OfferSummary(methods xmlrpc.Methods, h Handler) {
	read := func(r reader) machine.Request { return r.argument("summary", reader.summary) }
	methods[summary] = method(read, func(ctx context.Context, r machine.Request) (v xmlrpc.Value, err error) {
		answer, err := h.Call(ctx, r)
		if answer.Gap {
			v = xmlrpc.BoolValue(true)
		}
		return v, err
	})
}

func tellSummary(ctx context.Context, c *xmlrpc.Client, to, from gossip.Address, s gossip.Summary) (gap bool, err error) {
	text := fmt.Sprintf("%s %x", from, s.Mark)
	if s.Listener != "" {
		text += fmt.Sprintf(" %s %d", s.Listener, s.Generation)
	}
	answer, err := c.CallShort(ctx, string(to), summary, text)
	return answer.Kind != xmlrpc.Nil, err
}

func (r reader) summary() machine.Message {
	const want = "ADDRESS MARK [LISTENER GENERATION]"
	text := r.Text()
	if bytes.Contains(text, []byte(",")) {
		return r.shortMatrix(text)
	}
	fields := bytes.Fields(text)
	if len(fields) != 2 && len(fields) != 4 {
		r.Wrong(want)
		return machine.Message{}
	}
	number := func(text []byte, base, bits int) uint64 {
		n, err := strconv.ParseUint(string(text), base, bits)
		if err != nil {
			r.Wrong(want)
		}
		return n
	}
	s := gossip.Summary{Mark: uint32(number(fields[1], 16, 32))}
	if len(fields) == 4 {
		s.Listener, s.Generation = r.known(fields[2]), int32(number(fields[3], 10, 31))
	}
	return machine.Message{From: r.known(fields[0]), Message: s}
}
