package wire

import (
	"slices"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/xmlrpc"
)

func appendCallStart(dst []byte, method string) []byte {
	dst = append(dst, xmlrpc.CallStart...)
	dst = append(dst, method...)
	return append(dst, xmlrpc.CallParams...)
}

func appendName(dst []byte, name string) []byte {
	dst = append(dst, xmlrpc.MemberStart...)
	dst = xmlrpc.AppendText(dst, name)
	return append(dst, xmlrpc.NameEnd...)
}

func appendAddresses(dst []byte, addresses []gossip.Address) []byte {
	dst = append(dst, xmlrpc.ArrayStart...)
	for _, a := range addresses {
		dst = xmlrpc.AppendString(dst, string(a))
	}
	return append(dst, xmlrpc.ArrayEnd...)
}

func appendAddressArgument(dst []byte, a gossip.Address) []byte {
	return appendArgument(dst, xmlrpc.AppendString, string(a))
}

func appendArgument[T any](dst []byte, write func([]byte, T) []byte, t T) []byte {
	dst = append(dst, xmlrpc.ParamStart...)
	dst = write(dst, t)
	return append(dst, xmlrpc.ParamEnd...)
}

// makeRoom grows dst so that the remaining entries need no further allocation. It estimates their
// size from the first entry, which begins at start, and does nothing for later ones.
func makeRoom(dst []byte, start, written, entries int) []byte {
	if written > 0 {
		return dst
	}
	return slices.Grow(dst, (len(dst)-start)*entries*9/8)
}
