package wire

import "strings"

const (
	// maxEntries is the maximum number of entries in a digest, a state map, a fault vector or an
	// address list. A node remembers at most this many names.
	maxEntries = 16384
	// maxStatus is the maximum length of an endpoint's status in bytes. The original always sends
	// "Normal".
	maxStatus = 64
	// smallCall is the body limit in bytes for calls whose size does not depend on the number of
	// nodes.
	smallCall = 8 << 10
	// probeCall is the body limit for calls of receiveProbe. Each of its updates can have two long names.
	probeCall = 32 << 10
)

// BodyLimit returns the maximum body size in bytes for calls of a method. It returns 0 if the size
// depends on the number of nodes.
func BodyLimit(method string) int64 {
	switch strings.TrimSuffix(method, terse.suffix) {
	case acceptSyn, acceptAck, acceptAck2, receiveGossip, receiveMatrix, receiveOpaque, getMetaValues,
		sendEpStateMap, receiveStateMap, updateSuspectMatrix, reportAll, reportMarked:
		return 0
	case receiveProbe:
		return probeCall
	}
	return smallCall
}

func isPrintable(text []byte, most int) bool {
	for _, c := range text {
		if c < ' ' || c > '~' {
			return false
		}
	}
	return len(text) <= most
}
