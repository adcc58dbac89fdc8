package wire

import (
	"bytes"
	"fmt"
	"slices"
	"strconv"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/xmlrpc"
)

// Nodes that run SWIM send all messages by an extension. Answers are calls of their own:
//
//	receiveProbe(TYPE, NUMBER, TARGET, GENERATION, HEARTBEAT, UPDATES, ADDRESS)
//
// TYPE is ping, ping-req, ping-ack or ping-nack. TARGET is the node to ping for ping-req, else empty.
// GENERATION and HEARTBEAT are the sender's. UPDATES is a text with a line for each update:
//
//	MEMBER alive|suspect|dead INCARNATION [FROM]
//
// INCARNATION is the member's generation times 2^32, plus the suspicions that it has refuted. FROM is the
// member that got no answer from a suspected one. A member has left if it is dead and FROM is the member itself.
//
// A ping with NUMBER 0 also asks for the list of living members. That list comes in ping-acks with NUMBER -1.

func appendProbeCall(dst []byte, from gossip.Address, p gossip.Probe) []byte {
	dst = appendCallStart(dst, receiveProbe)
	dst = appendArgument(dst, xmlrpc.AppendString, string(p.Type))
	dst = appendArgument(dst, xmlrpc.AppendInt, p.Number)
	dst = appendArgument(dst, xmlrpc.AppendString, string(p.Target))
	dst = appendArgument(dst, xmlrpc.AppendInt, p.Generation)
	dst = appendArgument(dst, xmlrpc.AppendInt, p.Heartbeat)
	dst = appendArgument(dst, updateLines.append, p.Updates)
	dst = appendAddressArgument(dst, from)
	return append(dst, xmlrpc.CallEnd...)
}

func readProbe(r reader) machine.Request {
	p := gossip.Probe{Type: r.argument("type", reader.probeType), Number: r.argument("number", reader.Int)}
	p.Target = r.argument("target", func(r reader) gossip.Address {
		text := r.Text()
		if p.Type != gossip.PingRequest && len(text) == 0 {
			return ""
		}
		return r.known(text)
	})
	p.Generation = r.argument("generation", reader.Int)
	p.Heartbeat = r.argument("heartbeat", reader.Int)
	p.Updates = r.argument("updates", updateLines.read)
	if len(p.Updates) > gossip.MaxUpdates {
		r.Refuse(fmt.Errorf("%w: %d updates, want at most %d", xmlrpc.ErrValue, len(p.Updates), gossip.MaxUpdates))
	}
	return machine.Message{Message: p, From: r.sender()}
}

func (r reader) probeType() gossip.ProbeType {
	all := []gossip.ProbeType{gossip.Ping, gossip.PingRequest, gossip.PingAck, gossip.PingNack}
	at := slices.Index(all, gossip.ProbeType(r.Text()))
	if at < 0 {
		r.Wrong(fmt.Sprintf("one of %v", all))
		return ""
	}
	return all[at]
}

var updateLines = terseCodec[gossip.Update, []gossip.Update]{
	"MEMBER alive|suspect|dead INCARNATION [FROM]", appendUpdateLine, readUpdateLine,
	func(u *gossip.Update) gossip.Address { return u.Member }, func(all []gossip.Update) []gossip.Update { return all },
}

func appendUpdateLine(dst []byte, update *gossip.Update) []byte {
	u := update.Encoded()
	dst = append(xmlrpc.AppendText(dst, string(u.Member)), ' ')
	dst = append(append(dst, u.Status.String()...), ' ')
	dst = strconv.AppendUint(dst, u.Incarnation, 10)
	if u.From != "" {
		dst = xmlrpc.AppendText(append(dst, ' '), string(u.From))
	}
	return dst
}

func readUpdateLine(l *terseLine) (u gossip.Update) {
	u.Member = l.address()
	switch string(l.field()) {
	case "alive":
	case "suspect":
		u.Status = gossip.Suspect
	case "dead":
		u.Status = gossip.Dead
	default:
		l.bad = true
	}
	number, from, by := bytes.Cut(l.last(), []byte{' '})
	incarnation := l.number(number, len("9223372036854775807"))
	u.Incarnation = uint64(max(incarnation, 0))
	if by {
		if a := l.names.address(from); a != nil {
			u.From = *a
		}
	}
	l.bad = l.bad || incarnation < 0 || by != (u.From != "")
	return u.Decoded()
}
