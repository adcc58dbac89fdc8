package wire

import (
	"context"
	"strings"
	"time"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/xmlrpc"
)

// The header User-Agent carries the Age of [machine.Heartbeat] and [machine.Register], as in "gossiprpc age/4.5s". A
// Python monitor ignores the header, whereas it would refuse a second argument.
const agentWithAge = xmlrpc.Agent + " age/"

func withAge(ctx context.Context, age time.Duration) context.Context {
	if age <= 0 {
		return ctx
	}
	return xmlrpc.WithAgent(ctx, agentWithAge+age.String())
}

// agedMethod returns a server method whose request consists of its sender and the sender's age.
func agedMethod[R interface {
	machine.Heartbeat | machine.Register
	machine.Request
}](h Handler) xmlrpc.Method {
	return method(reader.sender, func(ctx context.Context, node gossip.Address) (v xmlrpc.Value, err error) {
		caller, _ := xmlrpc.CallerOf(ctx)
		_, err = h.Call(ctx, R{Node: node, Age: ageIn(caller.Agent)})
		return v, err
	})
}

// ageIn returns the age in a header User-Agent, or 0. A proxy may have changed the header, and the call must count
// all the same.
func ageIn(agent string) time.Duration {
	text, found := strings.CutPrefix(agent, agentWithAge)
	if !found {
		return 0
	}
	text, _, _ = strings.Cut(text, " ")
	age, err := time.ParseDuration(text)
	if err != nil {
		return 0
	}
	return max(age, 0)
}
