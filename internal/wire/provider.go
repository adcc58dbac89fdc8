package wire

import (
	"context"
	"fmt"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/xmlrpc"
)

// Provider is a client for a provider. It is safe for concurrent use.
type Provider struct {
	Client   *xmlrpc.Client
	HostPort string
}

// Join adds a to the join order and returns the cluster's protocol. The result is 0 if the other
// side is a monitor, which has a method of the same name and answers with nil.
func (p Provider) Join(ctx context.Context, a gossip.Address) (gossip.ProtocolNumber, error) {
	read := func(r reader) gossip.ProtocolNumber {
		if r.Nil() {
			return 0
		}
		return r.protocol()
	}
	return ask(ctx, p.Client, p.HostPort, setMapping, "protocol", read, xmlrpc.StringValue(string(a)))
}

// Protocol returns the cluster's protocol without joining. It is an extension: an original provider
// answers with a fault.
func (p Provider) Protocol(ctx context.Context) (gossip.ProtocolNumber, error) {
	return ask(ctx, p.Client, p.HostPort, getProtocol, "protocol", reader.protocol)
}

func (r reader) protocol() gossip.ProtocolNumber { return gossip.ProtocolNumber(r.Int()) }

// agentWithIPv6 is the User-Agent without which a server of 1.1.9 leaves the IPv6 addresses out of its member list.
const agentWithIPv6 = xmlrpc.Agent + "/6"

// Members returns all nodes that joined, in join order.
func (p Provider) Members(ctx context.Context) ([]gossip.Address, error) {
	return ask(xmlrpc.WithAgent(ctx, agentWithIPv6), p.Client, p.HostPort, getMapping, "members", reader.addresses)
}

// ProviderMethods returns a provider's methods.
func ProviderMethods(h Handler) xmlrpc.Methods {
	join := func(ctx context.Context, r machine.Request) (xmlrpc.Value, error) {
		answer, err := h.Call(ctx, r)
		return xmlrpc.IntValue(int(answer.Protocol)), err
	}
	members := func(ctx context.Context) ([]gossip.Address, error) {
		answer, err := h.Call(ctx, machine.Members{})
		return answer.Addresses, err
	}
	protocol := func(ctx context.Context) (int32, error) {
		answer, err := h.Call(ctx, machine.Protocol{})
		return int32(answer.Protocol), err
	}
	return xmlrpc.Methods{
		setMapping:                method(func(r reader) machine.Request { return machine.Join{Node: r.sender()} }, join),
		getMapping:                xmlrpc.Share(asked(members, appendAddresses), nil),
		getMapping + terse.suffix: markedList(members),
		getProtocol:               asked(protocol, xmlrpc.AppendInt),
	}
}

const maxAddress = 253 + len(":65535")

func parseAddress(text string) (gossip.Address, error) {
	if len(text) > maxAddress { // too long to repeat in a fault
		return "", fmt.Errorf("%w of %d characters, want at most %d", gossip.ErrAddress, len(text), maxAddress)
	}
	return gossip.ParseAddress(text)
}
