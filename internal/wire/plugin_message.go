package wire

import (
	"encoding/base64"
	"fmt"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/xmlrpc"
)

// Nodes that run a detector of gossipnode/door send each [gossip.Opaque] by an extension:
//
//	receiveOpaque(PROTOCOL, GENERATION, HEARTBEAT, MARK, MEMBERS, BODY, ADDRESS)
//
// MEMBERS is an array of addresses, and BODY a string in base64.

func appendOpaqueCall(dst []byte, from gossip.Address, o gossip.Opaque) []byte {
	dst = appendCallStart(dst, receiveOpaque)
	for _, number := range []int32{int32(o.Protocol), o.Generation, o.Heartbeat, o.Mark} {
		dst = appendArgument(dst, xmlrpc.AppendInt, number)
	}
	dst = appendArgument(dst, appendAddresses, o.Members)
	dst = appendArgument(dst, xmlrpc.AppendString, base64.StdEncoding.EncodeToString([]byte(o.Body)))
	return append(appendAddressArgument(dst, from), xmlrpc.CallEnd...)
}

func readOpaque(r reader) machine.Request {
	o := gossip.Opaque{
		Protocol:   gossip.ProtocolNumber(r.argument("protocol", reader.Int)),
		Generation: r.argument("generation", reader.Int), Heartbeat: r.argument("heartbeat", reader.Int),
		Mark: r.argument("mark", reader.Int), Members: r.argument("members", reader.addresses),
		Body: r.argument("body", reader.body),
	}
	return machine.Message{Message: o, From: r.sender()}
}

func (r reader) body() string {
	body, err := base64.StdEncoding.AppendDecode(nil, r.Text())
	if err != nil || len(body) > gossip.MaxBody {
		r.Wrong(fmt.Sprintf("at most %d bytes in base64", gossip.MaxBody))
	}
	return string(body)
}
