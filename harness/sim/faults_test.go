package sim

import (
	"fmt"
	"testing"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/consensus"
	"gossiprpc/internal/gossip"
)

// accused collects the monitor's false failure verdicts, about nodes that run.
func accused(w *World) *[]string {
	wrong := new([]string)
	w.Observe(Hooks{Input: func(at time.Time, _ consensus.Input, events []consensus.Event) {
		for _, e := range events {
			if name := e.Node.Name(); e.Kind == consensus.Failed && w.Running(name) && !w.Paused(name) {
				*wrong = append(*wrong, fmt.Sprintf("%s: %s", at.Format(time.TimeOnly), e))
			}
		}
	}})
	return wrong
}

// found lets time pass until the monitor considers a node failed, or alive if failed is
// false. It returns false if that takes longer than limit.
func found(w *World, name string, failed bool, limit time.Duration) bool {
	held := func() bool {
		n, known := w.Monitor().Node(w.Address(name))
		return known && n.Failed == failed
	}
	w.RunUntil(held, limit)
	return held()
}

// revive kills a node and restarts it once the monitor has declared it failed. The
// monitor must then declare the node alive within the bound and keep that verdict.
func revive(t *testing.T, w *World, name string) {
	t.Helper()
	bound := w.config.DetectionBound(len(w.Nodes()), 1)
	w.Kill(name)
	if !found(w, name, true, bound) {
		t.Fatalf("%v: %s is not found dead within %v", w.Elapsed(), name, bound)
	}
	w.Restart(name)
	if !found(w, name, false, bound) {
		t.Fatalf("%v: %s is not found alive within %v", w.Elapsed(), name, bound)
	}
	w.Run(2 * w.config.Timing.Fail)
	if n, _ := w.Monitor().Node(w.Address(name)); n.Failed || !n.Eligible {
		t.Fatalf("%v: %s is %+v", w.Elapsed(), name, n)
	}
}

func joinedWorld(t *testing.T, c Config) *World {
	t.Helper()
	w := newWorld(t, c)
	if !w.AwaitJoined(90 * time.Second) {
		t.Fatal("not joined")
	}
	return w
}

// TestRefusedCallsSendNothing checks that refused calls do not count as bytes sent. A
// real client, too, sends a request only after it has connected.
func TestRefusedCallsSendNothing(t *testing.T) {
	for _, p := range protocol.All() {
		w := joinedWorld(t, config(t, p.Name, 4))
		begun, refused := map[string]int64{}, map[string]int64{}
		w.Observe(Hooks{Sent: func(from, to gossip.Address, _ gossip.Message, bytes int) {
			begun[from.Name()] += int64(bytes)
			if !w.Running(to.Name()) {
				refused[from.Name()] += int64(bytes)
			}
		}})
		live := w.Nodes()[:3]
		before := map[string]int64{}
		quiet := func() bool {
			for _, name := range live {
				if w.host(name).node.Vitals().Calls > 0 {
					return false
				}
			}
			return true
		}
		w.RunUntil(quiet, time.Minute)
		clear(begun)
		for _, name := range live {
			before[name] = w.host(name).node.Vitals().Sent
		}
		w.Kill("node4")
		w.Run(20 * time.Second)
		w.RunUntil(quiet, time.Minute)
		if len(refused) == 0 {
			t.Errorf("%s: no call was refused", p.Name)
		}
		for _, name := range live {
			sent := w.host(name).node.Vitals().Sent - before[name]
			if sent != begun[name]-refused[name] {
				t.Errorf("%s, %s: %d bytes sent, of %d begun, %d refused", p.Name, name, sent, begun[name], refused[name])
			}
		}
	}
}

// TestTurnOfTheHourAndDay checks failure detection across the turn of an hour and of a
// day. An original's generation is the hour of the day, and its timestamps wrap at
// midnight. Here, a death just before the turn must be found within the bound, and the
// restarted node must be accepted.
func TestTurnOfTheHourAndDay(t *testing.T) {
	for _, p := range protocol.All() {
		for _, turn := range []time.Time{
			time.Date(2026, 3, 1, 13, 0, 0, 0, time.UTC), time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC),
		} {
			t.Run(fmt.Sprintf("%s at %s", p.Name, turn.Format(time.TimeOnly)), func(t *testing.T) {
				c := config(t, p.Name, 8)
				c.Epoch = turn.Add(-2 * time.Minute)
				w := joinedWorld(t, c)
				wrong := accused(w)
				w.Run(2*time.Minute - 3*time.Second - w.Elapsed())
				revive(t, w, "node8")
				if len(*wrong) > 0 {
					t.Errorf("%q", *wrong)
				}
			})
		}
	}
}

// TestClockStepsOfAnHour moves all clocks by an hour at once, as if a whole site had the
// wrong time. Then it moves one node's clock alone, back and forth. Under scrr, which
// judges by rounds, only the first is harmless: see docs/TROUBLESHOOTING.md.
func TestClockStepsOfAnHour(t *testing.T) {
	for _, p := range protocol.All() {
		for _, by := range []time.Duration{time.Hour, -time.Hour} {
			t.Run(fmt.Sprintf("%s by %v", p.Name, by), func(t *testing.T) {
				c := config(t, p.Name, 8)
				w := joinedWorld(t, c)
				wrong := accused(w)
				for _, name := range w.Nodes() {
					w.SetClock(name, by)
				}
				w.Run(2 * time.Minute)
				if !p.Slots {
					w.SetClock("node3", by)
					w.Run(2 * time.Minute)
					revive(t, w, "node3") // its generation differs from all others by an hour
					w.SetClock("node3", -by)
					revive(t, w, "node3") // its generation differs from its previous one by an hour
				}
				w.Run(time.Minute)
				revive(t, w, "node8")
				if len(*wrong) > 0 {
					t.Errorf("%q", *wrong)
				}
			})
		}
	}
}

// TestFiftyRevivals kills and restarts a node fifty times. The last death must be
// found like the first.
func TestFiftyRevivals(t *testing.T) {
	for _, p := range protocol.All() {
		t.Run(p.Name, func(t *testing.T) {
			c := config(t, p.Name, 8)
			w := joinedWorld(t, c)
			wrong := accused(w)
			for range 50 {
				revive(t, w, "node5")
			}
			if n, _ := w.Monitor().Node(w.Address("node5")); n.Incarnation != 51 {
				t.Errorf("incarnation %d, want 51", n.Incarnation)
			}
			if len(*wrong) > 0 {
				t.Errorf("%q", *wrong)
			}
		})
	}
}
