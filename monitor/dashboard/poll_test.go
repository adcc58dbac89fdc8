package dashboard

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/viewer"
	"gossiprpc/internal/wire"
)

// TestPolledStreamTellsWhatTheMonitorSays polls a monitor with random answers. It folds the stream
// into a state, and compares the state with the last answer.
func TestPolledStreamTellsWhatTheMonitorSays(t *testing.T) {
	for seed := range uint64(30) {
		draws := rand.New(rand.NewPCG(seed, 1))
		state := viewer.NewState()
		var said wire.Status
		var failure error
		hub := viewer.NewHub(viewer.DefaultHistory)
		p := newPoller(hub, func(context.Context) (wire.Status, error) { return said, failure })
		listed := map[int]bool{} // the nodes that the page shows
		p.stream = viewer.NewStream(func(at time.Duration, e viewer.Event) {
			state.Put(at, e)
			switch e := e.(type) {
			case viewer.Row:
				listed[e.By] = true
			case viewer.Gone:
				delete(listed, e.Node)
			}
		})
		for range 60 {
			if failure = nil; draws.IntN(8) == 0 {
				failure = errors.New("gone")
			} else {
				said = draw(draws, said)
			}
			p.poll(t.Context())
			if (state.Away != "") != (failure != nil) {
				t.Fatalf("seed %d: away %q, error %v", seed, state.Away, failure)
			}
			compareStatus(t, seed, state, said)
			if len(listed) != len(said.Nodes) {
				t.Fatalf("seed %d: the stream lists %d nodes, want %d", seed, len(listed), len(said.Nodes))
			}
			if failure == nil && state.Run.Protocol != said.Protocol {
				t.Fatalf("seed %d: protocol %q, want %q", seed, state.Run.Protocol, said.Protocol)
			}
		}
	}
}

// draw returns a random answer of a monitor whose last answer was s.
func draw(r *rand.Rand, s wire.Status) wire.Status {
	n := s.Nodes
	switch r.IntN(10) {
	case 0: // the monitor was restarted
		n = nil
	case 1:
		if len(n) > 0 { // a node was forgotten
			n = n[1:]
		}
	}
	fresh := r.IntN(1<<20) << 4 // no two nodes have the same name
	next := wire.Status{Deaf: []string{"", "deaf: hears 1 of 8"}[r.IntN(2)], Protocol: []string{"", "rr"}[r.IntN(2)]}
	for i := range r.IntN(3) + len(n) {
		status := wire.NodeStatus{Address: gossip.Address(fmt.Sprintf("node%d:5000", fresh+i)), Incarnation: 1}
		if i < len(n) {
			status = n[i]
			status.Incarnation += r.IntN(2)
		}
		status.Failed, status.Eligible = r.IntN(3) == 0, r.IntN(3) > 0
		status.Trouble = []string{"", "reaches no peer"}[r.IntN(2)]
		status.HeartbeatAge = time.Duration(r.IntN(3000)-500) * time.Millisecond
		next.Nodes = append(next.Nodes, status)
	}
	for range next.Nodes {
		row := gossip.NewBits(len(next.Nodes))
		for j := range next.Nodes {
			if r.IntN(3) == 0 {
				row.Add(j)
			}
		}
		next.Matrix = append(next.Matrix, row)
	}
	if r.IntN(2) == 0 {
		next.Running, next.Waiting = "Test Case for Dead Node becomes Alive", fmt.Sprint(r.IntN(3), " of 1")
		if len(next.Nodes) > 1 {
			back := gossip.Return{Node: next.Nodes[0].Address, Unaware: []gossip.Address{next.Nodes[1].Address}}
			next.Returns, next.Waiting = []gossip.Return{back}, fmt.Sprint(back)
		}
	}
	return next
}

func compareStatus(t *testing.T, seed uint64, state *viewer.State, said wire.Status) {
	t.Helper()
	index := map[gossip.Address]int{}
	for _, n := range state.Nodes {
		index[gossip.Address(n.Address)] = n.Index
	}
	cells, eligible, failed := 0, 0, 0
	for i, n := range said.Nodes {
		by := index[n.Address]
		if state.Eligible[by] != n.Eligible || state.Failed[by].Failed != n.Failed || state.Troubles[by].Text != n.Trouble {
			t.Fatalf("seed %d: the stream has %v, %v, %v of %+v", seed, state.Eligible[by], state.Failed[by], state.Troubles[by], n)
		}
		eligible, failed = eligible+bits(n.Eligible), failed+bits(n.Failed)
		for j := range said.Nodes {
			suspects := said.Matrix[i].Has(j)
			if got := state.Cells[viewer.Pair{By: by, Of: index[said.Nodes[j].Address]}]; got != suspects {
				t.Fatalf("seed %d: %s of %s: %v, want %v", seed, n.Address, said.Nodes[j].Address, got, suspects)
			}
			cells += bits(suspects)
		}
	}
	if cells != len(state.Cells) || eligible != len(state.Eligible) || failed != len(state.Failed) {
		t.Fatalf("seed %d: %d cells, %d eligible, %d failed: want %d, %d, %d", seed, len(state.Cells), len(state.Eligible),
			len(state.Failed), cells, eligible, failed)
	}
	var returns []viewer.Return
	for _, back := range said.Returns {
		returns = append(returns, viewer.Return{Node: index[back.Node], Unaware: []int{index[back.Unaware[0]]}})
	}
	if fmt.Sprint(state.Case.Returns) != fmt.Sprint(returns) {
		t.Fatalf("seed %d: returns %v, want %v", seed, state.Case.Returns, returns)
	}
	want := 0
	if said.Running != "" {
		want = 3
	}
	if state.Deaf != said.Deaf || state.Case.Number != want || state.Case.Waiting != said.Waiting {
		t.Fatalf("seed %d: deaf %q, case %+v: want %q, %q", seed, state.Deaf, state.Case, said.Deaf, said.Waiting)
	}
}

func bits(b bool) int {
	if b {
		return 1
	}
	return 0
}
