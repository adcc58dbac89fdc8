package program

import (
	"context"
	"errors"
	"net"
	"time"

	"gossiprpc/gossipnode/agent"
	"gossiprpc/internal/command"
)

// farewellTimeout limits the time from SIGTERM to the end of a node. Docker kills it after 10 s.
const farewellTimeout = 3 * time.Second

// runAndLeave runs the node until ctx ends. If SIGTERM has ended ctx, a node that gives verdicts leaves the cluster
// first.
func runAndLeave(ctx context.Context, a *agent.Agent, l net.Listener) error {
	running, stop := context.WithCancel(context.WithoutCancel(ctx))
	defer stop()
	ended := make(chan error, 1)
	go func() {
		defer stop()
		ended <- a.Run(running, l)
	}()
	select {
	case <-running.Done():
	case <-ctx.Done():
	}
	if errors.Is(context.Cause(ctx), command.ErrTerminated) {
		farewell, cancel := context.WithTimeout(running, farewellTimeout)
		defer cancel()
		if v, err := a.Vitals(farewell); err == nil && v.Verdicts != nil {
			a.Leave(farewell)
			<-farewell.Done()
		}
	}
	stop()
	return <-ended
}
