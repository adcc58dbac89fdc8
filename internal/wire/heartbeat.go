package wire

import (
	"context"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/xmlrpc"
)

// agentUnregistered is the header User-Agent of a heartbeat with [machine.Heartbeat.Unregistered]. A Python monitor
// ignores the header, whereas it would refuse a second argument.
const agentUnregistered = xmlrpc.Agent + " (unregistered)"

func tellHeartbeat(ctx context.Context, c *xmlrpc.Client, to gossip.Address, beat machine.Heartbeat) error {
	if beat.Unregistered {
		ctx = xmlrpc.WithAgent(ctx, agentUnregistered)
	}
	return tell(ctx, c, to, beat)
}

func heartbeatMethod(h Handler) xmlrpc.Method {
	return method(reader.sender, func(ctx context.Context, node gossip.Address) (v xmlrpc.Value, err error) {
		caller, _ := xmlrpc.CallerOf(ctx)
		_, err = h.Call(ctx, machine.Heartbeat{Node: node, Unregistered: caller.Agent == agentUnregistered})
		return v, err
	})
}
