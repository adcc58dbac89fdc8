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

// votes reports whether the nodes give verdicts by package agreement.
func (w *World) votes() bool { return w.config.NodesVote() }

// suspectedAfter says for each event that changes a member's status whether the member then counts as suspected.
var suspectedAfter = map[agreement.Kind]bool{
	agreement.Suspected: true, agreement.Failed: true, agreement.Left: true,
	agreement.Joined: false, agreement.Cleared: false, agreement.Returned: false, agreement.Restarted: false,
}

// tell passes the present suspicions and verdicts to a recorder, and all later ones.
//
// A node that votes has two kinds of suspicion: the gossip protocol's, which a monitor would get, and the one about
// unanswered calls, which leads to its own verdicts. If the nodes judge, the second counts, as on the real backends.
func (w *World) tell(r *history.Recorder) {
	byVotes := w.votes() && r.History().ByNodes
	w.tellPresent(r, byVotes)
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
					if !byVotes {
						r.Suspect(s.Node.Self(), e.Peer, e.Suspected)
					}
				case agreement.Event:
					if suspected, changes := suspectedAfter[e.Kind]; byVotes && changes {
						r.Suspect(s.Node.Self(), e.Node, suspected)
					}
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

func (w *World) tellPresent(r *history.Recorder, byVotes bool) {
	for _, name := range w.Nodes() {
		node := w.Node(name)
		if node == nil {
			continue
		}
		if !byVotes {
			for e := range node.Endpoints() {
				r.Suspect(node.Self(), e.Address, e.Suspected)
			}
		}
		verdicts, _ := node.Verdicts()
		for _, m := range verdicts.Members {
			if byVotes {
				r.Suspect(node.Self(), m.Node, m.Status != agreement.Unknown && m.Status != agreement.Running)
			}
			r.Declare(node.Self(), m.Node, m.Status == agreement.Dead)
		}
	}
	if monitor := w.Monitor(); monitor != nil {
		for _, n := range monitor.Nodes() {
			r.Declare(history.Monitor, n.Address, n.Failed)
		}
	}
}

// Record begins to record deaths, suspicions and the monitor's verdicts. It returns a function that gives the history
// so far. A paused node counts as dead. Wrong opinions that stand now count from now on, but not as new ones.
func (w *World) Record() func() history.History {
	r := history.NewRecorder(w.Elapsed, false)
	for _, name := range w.Nodes() {
		r.Runs(w.Address(name), w.Running(name) && !w.Paused(name))
	}
	w.Observe(Hooks{Process: func(_ time.Duration, name string, c Change) {
		if a := w.Address(name); a != "" {
			r.Runs(a, c == Started || c == Resumed)
		}
	}})
	w.tell(r)
	before := r.Tally()
	return func() history.History {
		h := r.History()
		h.Calm = h.Whole.Since(before)
		return h
	}
}
