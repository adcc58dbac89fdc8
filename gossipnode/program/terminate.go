package program

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"time"

	"gossiprpc/gossipnode/agent"
	"gossiprpc/internal/command"
)

// farewellTimeout limits the time from SIGTERM to the end of a node. Docker kills it after 10 s.
const farewellTimeout = 3 * time.Second

// serve runs the node until ctx ends or the node exits. It warns if the node has left without reaching a peer.
func (s settings) serve(ctx context.Context, a *agent.Agent, l net.Listener, log *slog.Logger) (err error) {
	if s.LeaveOnTerminate {
		err = runAndLeave(ctx, a, l)
	} else {
		err = a.Run(ctx, l)
	}
	if err == nil && a.LeftUnheard() {
		log.Warn("no peer was told that this node leaves, because none has answered; they may declare it failed")
	}
	return err
}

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
