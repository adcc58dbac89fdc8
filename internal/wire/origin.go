package wire

import (
	"context"
	"fmt"
	"time"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/xmlrpc"
)

// The header User-Agent carries a [machine.Origin], as in "gossiprpc age/4.5s generation/1800000000". A Python monitor
// ignores the header, whereas it would refuse a second argument.
const agentWithOrigin = xmlrpc.Agent + " age/%s generation/%d"

func withOrigin(ctx context.Context, o machine.Origin) context.Context {
	if o.Age <= 0 {
		return ctx
	}
	return xmlrpc.WithAgent(ctx, fmt.Sprintf(agentWithOrigin, o.Age, o.Generation))
}

// originMethod returns a server method whose request consists of its sender and the sender's origin.
func originMethod[R interface {
	machine.Heartbeat | machine.Register
	machine.Request
}](h Handler) xmlrpc.Method {
	return method(reader.sender, func(ctx context.Context, node gossip.Address) (v xmlrpc.Value, err error) {
		caller, _ := xmlrpc.CallerOf(ctx)
		_, err = h.Call(ctx, R{Node: node, Origin: originIn(caller.Agent)})
		return v, err
	})
}

// originIn returns the origin in a header User-Agent, if it has one. A proxy may have changed the header, and the call
// must count all the same.
func originIn(agent string) machine.Origin {
	if agent == xmlrpc.Agent { // nearly every call
		return machine.Origin{}
	}
	var text string
	var generation int32
	if _, err := fmt.Sscanf(agent, agentWithOrigin, &text, &generation); err != nil {
		return machine.Origin{}
	}
	age, err := time.ParseDuration(text)
	if err != nil || age <= 0 {
		return machine.Origin{}
	}
	return machine.Origin{Age: age, Generation: generation}
}
