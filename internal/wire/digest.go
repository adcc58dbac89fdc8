package wire

import (
	"strconv"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/xmlrpc"
)

// XML around an entry's address and numbers. Adjacent pieces are joined into one constant for
// speed, because a node writes mostly digests.
const (
	digestNumbers = xmlrpc.NameEnd + xmlrpc.ArrayStart + xmlrpc.IntStart
	digestNext    = xmlrpc.IntEnd + xmlrpc.IntStart
	digestEnd     = xmlrpc.IntEnd + xmlrpc.ArrayEnd + xmlrpc.MemberEnd
	digestFrame   = len(xmlrpc.MemberStart + digestNumbers + digestNext + digestNext + digestEnd)
)

// appendDigest writes the struct address -> [app version, generation, heartbeat].
func appendDigest(dst []byte, d gossip.Digest) []byte {
	dst = append(dst, xmlrpc.StructStart...)
	start := len(dst)
	for i := range d {
		e := &d[i]
		dst = append(dst, xmlrpc.MemberStart...)
		dst = xmlrpc.AppendText(dst, string(e.Address))
		dst = append(dst, digestNumbers...)
		dst = strconv.AppendInt(dst, int64(e.AppVersion), 10)
		dst = append(dst, digestNext...)
		dst = strconv.AppendInt(dst, int64(e.Generation), 10)
		dst = append(dst, digestNext...)
		dst = strconv.AppendInt(dst, int64(e.Heartbeat), 10)
		dst = append(dst, digestEnd...)
		dst = makeRoom(dst, start, i, len(d))
	}
	return append(dst, xmlrpc.StructEnd...)
}

func (r reader) digest() gossip.Digest {
	r.Struct()
	entries := make([]gossip.DigestEntry, 0, r.atMost(digestFrame))
	for a, more := r.entry(0); more; a, more = r.entry(len(entries)) {
		r.Tuple(3, "ints")
		e := gossip.DigestEntry{Address: a, AppVersion: r.Int(), Generation: r.Int(), Heartbeat: r.Int()}
		r.EndTuple()
		r.EndMember()
		entries = append(entries, e)
	}
	return gossip.NewDigest(entries)
}
