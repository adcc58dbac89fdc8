package wire

import (
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/xmlrpc"
)

// appendMessage appends the message's own arguments. The sender's address is not among them.
func (f entryEncoding) appendMessage(dst []byte, m gossip.Message) []byte {
	switch m := m.(type) {
	case gossip.Syn:
		dst = append(dst, xmlrpc.ParamStart+xmlrpc.StructStart+xmlrpc.MemberStart+clusterID+xmlrpc.NameEnd...)
		dst = xmlrpc.AppendInt(dst, m.ClusterID)
		dst = append(dst, xmlrpc.MemberEnd+xmlrpc.MemberStart+digestList+xmlrpc.NameEnd...)
		dst = f.digest.append(dst, m.Digest)
		dst = append(dst, xmlrpc.MemberEnd+xmlrpc.StructEnd+xmlrpc.ParamEnd...)
	case gossip.Ack:
		dst = appendArgument(dst, appendAddresses, m.Wanted)
		dst = appendArgument(dst, f.states.append, m.States)
	case gossip.Ack2:
		dst = appendArgument(dst, f.states.append, m.States)
	case gossip.Gossip:
		dst = appendArgument(dst, f.digest.append, m.Digest)
	}
	return dst
}

// NodeMethods returns the methods that nodes call on each other, and the extensions.
func NodeMethods(h Handler) xmlrpc.Methods {
	methods := xmlrpc.Methods{}
	for _, f := range []entryEncoding{plain, terse} {
		methods[acceptSyn+f.suffix] = takes(h, f.syn)
		methods[acceptAck+f.suffix] = takes(h, f.ack)
		methods[acceptAck2+f.suffix] = takes(h, f.ack2)
		methods[receiveGossip+f.suffix] = takes(h, f.gossip)
	}
	methods[receiveMatrix] = takes(h, readMatrix)
	methods[receiveProbe] = takes(h, readProbe)
	methods[receiveOpaque] = takes(h, readOpaque)
	if s, ok := h.(SettledHandler); ok {
		methods[getAwaits] = asked(s.Awaits, xmlrpc.AppendString)
	}
	if v, ok := h.(VerdictsHandler); ok {
		methods[getVerdicts] = askedValue(v.Verdicts, encodeVerdicts)
	}
	if m, ok := h.(MetaHandler); ok {
		methods[getMeta] = askedValue(m.Meta, encodeMeta)
	}
	return methods
}

func (f entryEncoding) syn(r reader) machine.Request {
	var syn gossip.Syn
	r.Param("syn")
	r.Struct()
	syn.ClusterID = r.intMember(clusterID)
	syn.Digest = r.member(digestList, f.digest.read)
	r.EndStruct()
	r.EndParam()
	return machine.Message{Message: syn, From: r.sender()}
}

func (f entryEncoding) ack(r reader) machine.Request {
	wanted := r.argument("wanted", reader.addresses)
	states := r.argument("states", f.states.read)
	return machine.Message{Message: gossip.Ack{Wanted: wanted, States: states}, From: r.sender()}
}

func (f entryEncoding) ack2(r reader) machine.Request {
	states := r.argument("states", f.states.read)
	return machine.Message{Message: gossip.Ack2{States: states}, From: r.sender()}
}

func (f entryEncoding) gossip(r reader) machine.Request {
	digest := r.argument("digest", f.digest.read)
	return machine.Message{Message: gossip.Gossip{Digest: digest}, From: r.sender()}
}
