package sim

import (
	"context"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/history"
	"gossiprpc/internal/consensus"
)

// Tell implements [history.Telling].
func (c *worldCluster) Tell(r *history.Recorder) { c.world.tell(r) }

// Cost implements [harness.Metered]. Virtual time takes no processor time and no memory.
func (c *worldCluster) Cost(context.Context) (harness.Cost, error) { return c.world.cost, nil }

// tell passes the present suspicions and verdicts to a recorder, and all later ones.
func (w *World) tell(r *history.Recorder) {
	w.tellPresent(r)
	w.Observe(Hooks{
		Process: func(_ time.Duration, name string, c Change) {
			if c == Started && name == harness.Monitor {
				r.Restarted(history.Monitor)
			} else if c == Started {
				r.Restarted(w.Address(name))
			}
		},
		Step: func(s Step) {
			for _, effect := range s.Effects {
				switch e := effect.(type) {
				case protocol.OpinionChanged:
					r.Suspect(s.Node.Self(), e.Peer, e.Suspected)
				case protocol.Decided:
					if e.Kind == agreement.Failed || e.Kind == agreement.Returned {
						r.Declare(s.Node.Self(), e.Node, e.Kind == agreement.Failed)
					}
				}
			}
		},
		Input: func(_ time.Time, _ consensus.Input, events []consensus.Event) {
			for _, e := range events {
				if e.Kind == consensus.Failed || e.Kind == consensus.Alive {
					r.Declare(history.Monitor, e.Node, e.Kind == consensus.Failed)
				}
			}
		},
	})
}

func (w *World) tellPresent(r *history.Recorder) {
	for _, name := range w.Nodes() {
		node := w.Node(name)
		if node == nil {
			continue
		}
		for e := range node.Endpoints() {
			r.Suspect(node.Self(), e.Address, e.Suspected)
		}
		verdicts, _ := node.Verdicts()
		for _, m := range verdicts.Members {
			r.Declare(node.Self(), m.Node, m.Status == agreement.Dead)
		}
	}
	if monitor := w.Monitor(); monitor != nil {
		for _, n := range monitor.Nodes() {
			r.Declare(history.Monitor, n.Address, n.Failed)
		}
	}
}
