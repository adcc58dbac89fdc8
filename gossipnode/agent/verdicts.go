package agent

import (
	"context"
	"sync"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/wire"
)

// Verdicts returns the node's view of all members. It implements [wire.VerdictsHandler].
func (a *Agent) Verdicts(ctx context.Context) (wire.Verdicts, error) {
	var verdicts agreement.Verdicts
	decides, err := a.host.Look(ctx, func(time.Time) (ok bool) {
		verdicts, ok = a.node.Verdicts()
		return ok
	})
	if err != nil {
		return wire.Verdicts{}, err
	}
	if !decides {
		return wire.Verdicts{}, wire.ErrNoVerdicts
	}
	v := wire.Verdicts{CutOff: verdicts.CutOff, Hears: verdicts.Hears, Of: verdicts.Of}
	for _, m := range verdicts.Members {
		v.Members = append(v.Members, wire.Verdict{
			Node: m.Node, Status: m.Status.String(), Since: m.Since, Unreachable: m.Unreachable,
		})
	}
	return v, nil
}

// OnVerdict makes the node call f for each change in its view of the cluster. f must return at
// once, because the node waits for it. OnVerdict must be called before Run.
func (a *Agent) OnVerdict(f func(agreement.Event)) {
	a.node.Observe(func(_ time.Time, _ protocol.Event, effects []protocol.Effect) {
		for _, e := range effects {
			if d, ok := e.(agreement.Event); ok {
				f(d)
			}
		}
	})
}

// OnView makes the node call f with its view of all members after each event, once it decides by itself. The rules of
// [Agent.OnVerdict] apply.
func (a *Agent) OnView(f func(now time.Time, view []agreement.Member)) {
	a.node.Observe(func(now time.Time, _ protocol.Event, _ []protocol.Effect) {
		if v, decides := a.node.Verdicts(); decides {
			f(now, v.Members)
		}
	})
}

// LeftUnheard reports whether the node has left without an answer from any of its peers. Run must have returned.
func (a *Agent) LeftUnheard() bool { return a.node.LeavesUnheard() }

// Joined returns a channel that is closed when a quiet node first has peers and a complete member list.
func (a *Agent) Joined() <-chan struct{} { return a.joined }

// watchJoining arranges for the channel of [Agent.Joined] to be closed.
func (a *Agent) watchJoining() {
	closeOnce := sync.OnceFunc(func() { close(a.joined) })
	a.node.Observe(func(time.Time, protocol.Event, []protocol.Effect) {
		if _, joined := a.node.Node().Library.JoinedAt(); joined {
			closeOnce()
		}
	})
}
