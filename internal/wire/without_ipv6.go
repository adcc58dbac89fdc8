package wire

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/xmlrpc"
)

// Release 1.0.0 refuses a whole call or answer if one address in it is an IPv6 address. A single such member would
// stop all gossip from newer processes to those of 1.0.0, which would then miss deaths. So they get their calls and
// member lists without these addresses.

// agentWithIPv6 is the User-Agent with which a process asks for a member list that includes IPv6 addresses.
const agentWithIPv6 = xmlrpc.Agent + "/6"

func isIPv6(a gossip.Address) bool { return strings.HasPrefix(string(a), "[") }

// byRelease returns a method that answers callers of release 1.0.0 and before with old, and all others with usual.
// Python nodes can read any address.
func byRelease(usual, old xmlrpc.Method) xmlrpc.Method {
	return xmlrpc.Func(func(ctx context.Context, args []xmlrpc.Value) (xmlrpc.Value, error) {
		if caller, _ := xmlrpc.CallerOf(ctx); caller.Agent == xmlrpc.Agent {
			return old.Call(ctx, args)
		}
		return usual.Call(ctx, args)
	})
}

func mappingWithoutIPv6(mapping map[gossip.Address]int) map[gossip.Address]int {
	mapping = maps.Clone(mapping)
	maps.DeleteFunc(mapping, func(a gossip.Address, _ int) bool { return isIPv6(a) })
	return mapping
}

// RetryWithoutIPv6 returns the request to send in place of r, if err says that release 1.0.0 has refused an IPv6
// address in it. The refusal is not remembered, so an upgraded peer gets all addresses at once.
//
// A [machine.Report] needs no retry, because a node sends its parts one by one after a fault.
func RetryWithoutIPv6(r machine.Request, err error) (retry machine.Request, ok bool) {
	if !refusesIPv6(err) || isIPv6(r.Sender()) {
		return nil, false
	}
	switch r := r.(type) {
	case machine.Message:
		r.Message = messageWithoutIPv6(r.Message)
		return r, r.Message != nil
	case machine.States:
		r.Map = stateLines.withoutIPv6(r.Map)
		return r, true
	case machine.Suspects:
		r.Vector = vectorLines.withoutIPv6(r.Vector)
		return r, true
	}
	return nil, false
}

// ImpliedAck returns the ack for a ping that release 1.0.0 has refused. Such a peer is running, but can send no ack to
// an IPv6 address. Under SWIM, the sender alone could otherwise have it declared failed.
func ImpliedAck(c machine.Call, err error) (ack machine.Message, ok bool) {
	m, _ := c.Request.(machine.Message)
	ping, _ := m.Message.(gossip.Probe)
	if ping.Type != gossip.Ping || !refusesIPv6(err) {
		return ack, false
	}
	return machine.Message{From: c.To, Message: gossip.Probe{Type: gossip.PingAck, Number: ping.Number}}, true
}

// refusesIPv6 recognises the two faults of release 1.0.0. In the terse form it says only that a line is bad.
func refusesIPv6(err error) bool {
	f, ok := errors.AsType[*xmlrpc.Fault](err)
	return ok && (strings.Contains(f.Text, "in place of an IPv6 address") || strings.Contains(f.Text, " and a newline"))
}

// withoutIPv6 returns a copy of the entries that are about other addresses.
func (l terseCodec[T, All]) withoutIPv6(entries All) All {
	return slices.DeleteFunc(slices.Clone(entries), func(e T) bool { return isIPv6(l.name(&e)) })
}

func listWithoutIPv6(list []gossip.Address) []gossip.Address {
	return slices.DeleteFunc(slices.Clone(list), isIPv6)
}

// messageWithoutIPv6 returns nil if the message has no such form.
func messageWithoutIPv6(m gossip.Message) gossip.Message {
	switch m := m.(type) {
	case gossip.Syn:
		return gossip.Syn{ClusterID: m.ClusterID, Digest: digestLines.withoutIPv6(m.Digest)}
	case gossip.Ack:
		return gossip.Ack{Wanted: listWithoutIPv6(m.Wanted), States: stateLines.withoutIPv6(m.States)}
	case gossip.Ack2:
		return gossip.Ack2{States: stateLines.withoutIPv6(m.States)}
	case gossip.Gossip:
		return gossip.Gossip{Digest: digestLines.withoutIPv6(m.Digest)}
	case gossip.Summary:
		return gossip.Summary{Mark: m.Mark} // its only address is the listener's
	case gossip.Matrix:
		return matrixWithoutIPv6(m)
	case gossip.Probe:
		if isIPv6(m.Target) {
			return nil
		}
		m.Updates = updateLines.withoutIPv6(m.Updates)
		for i, u := range m.Updates {
			if isIPv6(u.From) {
				m.Updates[i].From = "" // the suspected member must still get the update, to refute it
			}
		}
		return m
	}
	return nil
}

func matrixWithoutIPv6(m gossip.Matrix) gossip.Matrix {
	rest := gossip.Matrix{Digest: digestLines.withoutIPv6(m.Digest), Columns: listWithoutIPv6(m.Columns)}
	narrow := func(all gossip.Bits) gossip.Bits {
		bits, next := gossip.NewBits(len(rest.Columns)), 0
		for i, a := range m.Columns {
			if isIPv6(a) {
				continue
			}
			if all.Has(i) {
				bits.Add(next)
			}
			next++
		}
		return bits
	}
	for i, row := range m.Rows {
		if isIPv6(m.Digest[i].Address) {
			continue
		}
		if row.Said != nil {
			row.Said, row.Suspected = narrow(row.Said), narrow(row.Suspected)
		}
		rest.Rows = append(rest.Rows, row)
	}
	return rest
}
