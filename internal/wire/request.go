package wire

import (
	"context"
	"fmt"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/xmlrpc"
)

// Do makes the call for r to the process at address to. If the other side answers with a fault, the
// error is a *xmlrpc.Fault.
func Do(ctx context.Context, c *xmlrpc.Client, to gossip.Address, r machine.Request) (machine.Answer, error) {
	monitor := Monitor{Client: c, HostPort: string(to)}
	provider := Provider{Client: c, HostPort: string(to)}
	var answer machine.Answer
	var err error
	switch r := r.(type) {
	case machine.Register: // the same method as Join; only a provider answers with a number
		return Do(withOrigin(ctx, r.Origin), c, to, machine.Join{Node: r.Node})
	case machine.Join:
		monitor.forgetLacks()
		answer.Protocol, err = provider.Join(ctx, r.Node)
	case machine.Settings:
		err = monitor.optional(reportSettings, func() (err error) {
			answer.Rival, err = monitor.reportSettings(ctx, r)
			return err
		})
	case machine.Heartbeat:
		err = tell(withOrigin(ctx, r.Origin), c, to, r)
	case machine.Traffic:
		err = monitor.optional(reportTraffic, func() error { return tell(ctx, c, to, r) })
	case machine.Report:
		err = new(SentNodeList).Report(ctx, monitor, r)
	case machine.Mapping:
		monitor.forgetLacks()
		var mapping map[gossip.Address]int
		mapping, err = monitor.Mapping(ctx)
		answer.Addresses = joinOrder(mapping)
	case machine.Members:
		answer.Addresses, err = provider.Members(ctx)
	case machine.Protocol:
		answer.Protocol, err = provider.Protocol(ctx)
	case machine.Message:
		if c.Brief() { // the client of a library member
			return tellMember(ctx, c, to, r)
		}
		answer, err = tellPeer(ctx, c, to, r)
	default:
		err = tell(ctx, c, to, r)
	}
	return answer, inPythonsWords(r, err)
}

// inPythonsWords rewords the fault of a peer that lacks the method for a message which has no plain form. The node's
// state machine sees only a fault's text, and knows only Python's.
func inPythonsWords(r machine.Request, err error) error {
	m, ok := r.(machine.Message)
	if !ok || !xmlrpc.IsUnsupported(err) {
		return err
	}
	var method string
	switch m.Message.(type) {
	case gossip.Summary:
		method = summary
	case gossip.Probe:
		method = receiveProbe
	case gossip.Opaque:
		method = receiveOpaque
	}
	if method == "" || xmlrpc.IsFault(err, xmlrpc.NotSupported(method)) {
		return err
	}
	return fmt.Errorf("%w: %w", xmlrpc.AsFault(xmlrpc.NotSupported(method)), err)
}

// tellPeer sends a message to a node.
func tellPeer(ctx context.Context, c *xmlrpc.Client, to gossip.Address, m machine.Message) (machine.Answer, error) {
	if s, ok := m.Message.(gossip.Summary); ok {
		gap, err := tellSummary(ctx, c, to, m.From, s)
		return machine.Answer{Gap: gap}, err
	}
	return machine.Answer{}, tell(ctx, c, to, m)
}

// tell makes the call for a request whose answer is nil. It uses the terse form if the request has
// many entries and the other side supports it.
func tell(ctx context.Context, c *xmlrpc.Client, to gossip.Address, r machine.Request) error {
	if m, ok := r.(machine.Message); ok {
		switch message := m.Message.(type) {
		case gossip.Matrix:
			return tellMatrix(ctx, c, to, m.From, message)
		case gossip.Opaque:
			return c.Tell(ctx, string(to), receiveOpaque, func(dst []byte) []byte { return appendOpaqueCall(dst, m.From, message) })
		case gossip.Probe:
			return c.Tell(ctx, string(to), receiveProbe, func(dst []byte) []byte { return appendProbeCall(dst, m.From, message) })
		}
	}
	method, entries := plain.methodOf(r)
	if method == "" {
		return fmt.Errorf("no method for %#v", r)
	}
	write := func(f entryEncoding) func([]byte) []byte {
		return func(dst []byte) []byte { return f.appendCall(dst, r) }
	}
	if entries > gossip.MaxPlain {
		if supported, err := try(ctx, c, to, method+terse.suffix, write(terse)); supported {
			return err
		}
	}
	return c.Tell(ctx, string(to), method, write(plain))
}

// try calls an extension whose answer is nil, and reports whether the other side supports it. After a fault that
// says no, try makes no such call to that process for some minutes.
func try(
	ctx context.Context, c *xmlrpc.Client, to gossip.Address, method string, write func([]byte) []byte,
) (supported bool, err error) {
	if c.Lacks(string(to), method) {
		return false, nil
	}
	err = c.Tell(ctx, string(to), method, write)
	return !c.NoteLack(string(to), method, err), err
}

// methodOf returns the method for a request whose answer is nil, and the number of its entries. The
// method is empty for other requests.
func (f entryEncoding) methodOf(r machine.Request) (method string, entries int) {
	switch r := r.(type) {
	case machine.Message:
		switch m := r.Message.(type) {
		case gossip.Syn:
			return acceptSyn + f.suffix, len(m.Digest)
		case gossip.Ack:
			return acceptAck + f.suffix, len(m.States)
		case gossip.Ack2:
			return acceptAck2 + f.suffix, len(m.States)
		case gossip.Gossip:
			return receiveGossip + f.suffix, len(m.Digest)
		}
	case machine.Heartbeat:
		return setheartbeatTime, 0
	case machine.States:
		return sendEpStateMap + f.suffix, len(r.Map)
	case machine.Suspects:
		return updateSuspectMatrix + f.suffix, len(r.Vector)
	case machine.Traffic:
		return reportTraffic, 0
	}
	return "", 0
}

// appendCall appends the document of the call for a request that methodOf supports.
func (f entryEncoding) appendCall(dst []byte, r machine.Request) []byte {
	method, _ := f.methodOf(r)
	dst = appendCallStart(dst, method)
	switch r := r.(type) {
	case machine.Message:
		dst = f.appendMessage(dst, r.Message)
		dst = appendAddressArgument(dst, r.From)
	case machine.Heartbeat:
		dst = appendAddressArgument(dst, r.Node)
	case machine.States:
		dst = appendAddressArgument(dst, r.Node)
		dst = appendArgument(dst, f.states.append, r.Map)
		dst = appendArgument(dst, xmlrpc.AppendInt, r.Messages)
	case machine.Suspects:
		dst = appendAddressArgument(dst, r.Node)
		dst = appendArgument(dst, f.vector.append, r.Vector)
		dst = appendArgument(dst, xmlrpc.AppendInt, r.Generation)
	case machine.Traffic: // a double, because the count can exceed 32 bits
		dst = appendAddressArgument(dst, r.Node)
		dst = appendArgument(dst, xmlrpc.AppendDouble, float64(r.Bytes))
	}
	return append(dst, xmlrpc.CallEnd...)
}

// AppendMessage appends the document of the call that sends m from a node, in the original's form.
func AppendMessage(dst []byte, from gossip.Address, m gossip.Message) []byte {
	return plain.appendCall(dst, machine.Message{From: from, Message: m})
}
