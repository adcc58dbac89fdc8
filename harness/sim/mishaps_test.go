package sim

import (
	"slices"
	"testing"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/internal/consensus"
)

// collect gathers the effects of one type, of all nodes, from now on.
func collect[T protocol.Effect](w *World) *[]T {
	var all []T
	w.Observe(Hooks{Step: func(s Step) {
		for _, effect := range s.Effects {
			if e, ok := effect.(T); ok {
				all = append(all, e)
			}
		}
	}})
	return &all
}

func TestReturnAfterAWeekend(t *testing.T) {
	for _, name := range []string{"brr", "random", "swim"} {
		c := config(t, name, 3)
		c.Judges, c.Timing = harness.JudgesOf(name != "swim", false), c.Timing.Scaled(0.02)
		w := newWorld(t, c)
		w.Run(time.Hour)
		events := collect[agreement.Event](w)
		w.Kill("node3")
		w.Run(60 * time.Hour)
		if known := w.Node("node1").Known(); known != 1 {
			t.Errorf("%s: node1 still knows %d others", name, known)
		}
		w.Restart("node3")
		w.Run(time.Hour)
		var got []string
		for _, e := range *events {
			if e.IsVerdict() && !e.False {
				got = append(got, e.Node.Name()+" "+e.Kind.String())
			}
		}
		if want := []string{"node3 failed", "node3 failed", "node3 returned", "node3 returned"}; !slices.Equal(got, want) {
			t.Errorf("%s: verdicts %q, want %q", name, got, want)
		}
	}
}

// Nodes that give their own verdicts accept such a clock, so they have nothing to warn of.
func TestRestartWithAWrongClock(t *testing.T) {
	for _, name := range []string{"brr", "swim"} {
		for _, wrong := range []time.Duration{48 * time.Hour, 0, -48 * time.Hour} {
			w := newWorld(t, config(t, name, 4))
			w.Run(time.Minute)
			warnings := collect[protocol.ClockMismatch](w)
			w.SetClock("node3", wrong)
			w.Restart("node3")
			w.Run(50 * time.Second)
			if n := len(*warnings); (n > 0) != (wrong != 0 && name != "swim") || n > 3 {
				t.Errorf("%s, clock wrong by %v: warnings %v", name, wrong, *warnings)
			}
		}
	}
}

func TestPauseIsNoOtherInterval(t *testing.T) {
	for _, name := range catalog.Choices() {
		for at := time.Minute; at < 80*time.Second; at += 2 * time.Second {
			w := newWorld(t, config(t, name, 3))
			warnings := collect[protocol.PaceMismatch](w)
			w.Run(at)
			w.Stall("node2", 15*time.Second)
			w.Run(90 * time.Second)
			if len(*warnings) > 0 {
				t.Errorf("%s, pause at %v: warnings %v", name, at, *warnings)
			}
		}
	}
}

// Nine nodes gossip with the cluster but never call its monitor, as those of another cluster would.
func TestNodesOfAnotherCluster(t *testing.T) {
	for _, name := range protocol.Names() {
		w := newWorld(t, config(t, name, 12))
		for _, other := range w.Nodes()[3:] {
			w.Cut(other, harness.Monitor)
		}
		var failed []string
		w.Observe(Hooks{Input: func(_ time.Time, _ consensus.Input, events []consensus.Event) {
			for _, e := range events {
				if e.Kind == consensus.Failed {
					failed = append(failed, e.Node.Name())
				}
			}
		}})
		w.Run(10 * time.Minute)
		w.Kill("node2")
		w.Run(w.Config().DetectionBound(12, 1))
		if !slices.Equal(slices.Compact(failed), []string{"node2"}) {
			t.Errorf("%s: declared %v failed, want only node2", name, failed)
		}
	}
}
