package sim

import (
	"maps"
	"slices"
	"testing"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
)

// TestMeter checks that a death and a long pause are timed. A running node that is cut off
// from all others must count as a mistake for as long as the monitor considers it failed.
func TestMeter(t *testing.T) {
	c := config(t, "brr", 6)
	bound := c.DetectionBound(c.Nodes, 2)
	r, err := Measure(c, 30*time.Second, 2*time.Minute, func(w *World) {
		w.Kill("node4")
		w.Pause("node5")
		w.At(w.Elapsed()+time.Minute, func() {
			for _, other := range append(w.Nodes(), harness.Monitor) {
				if other != "node2" {
					w.Cut("node2", other)
					w.Cut(other, "node2")
				}
			}
		})
		w.At(w.Elapsed()+100*time.Second, func() { w.Heal() })
	})
	if err != nil {
		t.Fatal(err)
	}
	if len(r.Deaths) != 2 {
		t.Fatalf("deaths %+v, want node4's and node5's", r.Deaths)
	}
	for i, d := range r.Deaths {
		first := slices.Min(slices.Collect(maps.Values(r.SuspectedBy[i])))
		if first <= 0 || d.Suspected != first || d.Verdict < first || d.Verdict > bound || d.Final != d.Verdict {
			t.Errorf("%+v: want 0 < suspected <= verdict <= %v", d, bound)
		}
	}
	if len(r.Mistakes) != 1 || r.Mistakes[0].Node != "node2:5000" || r.Mistakes[0].Ended == None {
		t.Fatalf("mistakes %+v, want one about node2, ended", r.Mistakes)
	}
	q := r.Quality()
	if q.Missed != 0 || len(q.Detection) != 2 || q.Duration != r.Mistakes[0].Ended-r.Mistakes[0].Began || q.Recurrence != r.NodeTime {
		t.Errorf("quality %+v", q)
	}
	if want := 4 * 2 * time.Minute; r.NodeTime != want || r.PairTime != 3*want {
		t.Errorf("node time %v, pair time %v; want %v and three times that", r.NodeTime, r.PairTime, want)
	}
	if q.Accuracy >= 1 || q.Accuracy < 0.9 {
		t.Errorf("accuracy %g: one mistake of some 20 s in 480 s", q.Accuracy)
	}
	if r.Calls["gossip"] == 0 || r.Bytes < 1000*r.Calls["gossip"] {
		t.Errorf("%v calls, %d bytes: a digest of 6 takes over 1000", r.Calls, r.Bytes)
	}
}

// TestMeterBeginsAmidMistakes checks that existing mistakes count from the start of the
// measurement, and that they count as right once the node dies.
func TestMeterBeginsAmidMistakes(t *testing.T) {
	w := newWorld(t, config(t, "brr", 6))
	w.AwaitJoined(time.Minute)
	w.Partition([]string{"node2"})
	w.Run(time.Minute)
	m := NewMeter(w)
	w.Run(10 * time.Second)
	before := m.Result()
	w.Kill("node2")
	w.Run(10 * time.Second)
	if len(before.Mistakes) != 1 || before.Mistakes[0] != (Mistake{"node2:5000", before.From, None}) {
		t.Errorf("mistakes %+v, want one about node2 since %v", before.Mistakes, before.From)
	}
	after := m.Result()
	// Five nodes suspect node2, and node2 suspects the five.
	if want := 10 * 10 * time.Second; before.SuspicionTime != want || after.SuspicionTime != want || after.Suspicions != 0 {
		t.Errorf("suspicions for %v, later %v, want %v; %d new ones", before.SuspicionTime, after.SuspicionTime, want, after.Suspicions)
	}
	if d := after.Deaths[0]; d.Suspected != 0 || d.Verdict != None || d.Final != None {
		t.Errorf("%+v: want it suspected at once, and no detection by the old verdict", d)
	}
	if by := after.SuspectedBy[0]; len(by) != 5 || by["node1:5000"] != 0 {
		t.Errorf("suspected by %v, want five nodes from the beginning", by)
	}
}

// TestOneWay checks that a cut in one direction stops traffic in both, since a connection
// needs both. One more message arrives over the connection that is already open.
func TestOneWay(t *testing.T) {
	w := newWorld(t, config(t, "random", 2))
	w.AwaitJoined(time.Minute)
	w.Cut("node1", "node2")
	arrived := 0
	w.Observe(Hooks{Step: func(s Step) {
		if r, ok := s.Event.(protocol.Receive); ok && s.Name == "node1" && r.From == w.Address("node2") {
			arrived++
		}
	}})
	w.Run(30 * time.Second)
	for observer, peer := range map[string]string{"node1": "node2", "node2": "node1"} {
		if suspected, _ := w.Node(observer).FaultVector().Get(w.Address(peer)); !suspected {
			t.Errorf("%s does not suspect %s", observer, peer)
		}
	}
	if arrived != 1 {
		t.Errorf("%d messages of node2 reached node1, want 1", arrived)
	}
}

// TestSlowNode checks that a slow node is not declared failed.
func TestSlowNode(t *testing.T) {
	c := config(t, "rr", 4)
	c.Machine = func(node int) Machine {
		if node == 3 {
			return Machine{Work: 400 * time.Millisecond}
		}
		return Machine{}
	}
	r, err := Measure(c, time.Minute, 2*time.Minute, nil)
	if err != nil || len(r.Mistakes) > 0 {
		t.Errorf("%v, mistakes %v", err, r.Mistakes)
	}
}

// TestDuplicates checks that a request that arrives twice is handled twice and answered once.
func TestDuplicates(t *testing.T) {
	c := config(t, "scrr", 5)
	c.Peers.Duplicate = 1
	received, settled := 0, 0
	w := newWorld(t, c)
	w.AwaitJoined(time.Minute)
	w.Observe(Hooks{Step: func(s Step) {
		switch s.Event.(type) {
		case protocol.Receive:
			received++
		case protocol.Delivered, protocol.Failed:
			settled++
		}
	}})
	w.Run(time.Minute)
	if received != 2*settled || settled == 0 {
		t.Errorf("%d messages came, %d calls ended; want twice as many", received, settled)
	}
}

// TestSetClock sets a node's wall clock. From its next step on, the node must follow the
// rounds of the new time, while its timers must not jump. After a restart, its generation
// must come from the new time.
func TestSetClock(t *testing.T) {
	w := joinedWorld(t, config(t, "rr", 5))
	var last Step
	w.Observe(Hooks{Step: func(s Step) {
		if s.Name == "node2" {
			last = s
		}
	}})
	w.SetClock("node2", time.Hour)
	w.Run(time.Second)
	if drift := last.Now.Sub(w.Now()); drift > 0 || drift < -time.Second || last.Wall.Sub(last.Now) != time.Hour {
		t.Errorf("the node's step was at %v, by its wall clock %v; it is %v", last.Now, last.Wall, w.Now())
	}
	next, _ := last.Node.NextRound()
	if want := last.Wall.UnixNano()/int64(w.config.Timing.Gossip) + 1; next.Number != want {
		t.Errorf("the next round is %d, want %d", next.Number, want)
	}
	w.Restart("node2")
	w.Run(time.Second)
	generation, _ := w.Node("node2").Version()
	if ahead := int64(generation) - w.Now().Unix(); ahead < 3598 || ahead > 3600 {
		t.Errorf("the new generation is %d s ahead, want an hour", ahead)
	}
}

// TestClocks checks that a node whose wall clock is set is not declared failed and does not spin.
func TestClocks(t *testing.T) {
	for _, by := range []time.Duration{-time.Hour, -4 * time.Second, 4 * time.Second, time.Hour} {
		w := newWorld(t, config(t, "rr", 5))
		w.AwaitJoined(time.Minute)
		m := NewMeter(w)
		w.SetClock("node2", by)
		w.Run(2 * time.Minute)
		if r := m.Result(); len(r.Mistakes) > 0 {
			t.Errorf("clock set by %v: %+v", by, r.Mistakes)
		}
		if w.Spinning("node2") {
			t.Errorf("clock set by %v: the node spins", by)
		}
	}
}

// TestStall stops a node for longer than T_fail. It runs all the time, so it is wrong to suspect it.
func TestStall(t *testing.T) {
	p, _ := protocol.ByName("brr")
	c := DefaultConfig(p)
	c.Joined = true
	w := must(New(c))
	w.Run(time.Minute)
	m := NewMeter(w)
	w.Stall("node3", 20*time.Second)
	w.Run(20*time.Second - time.Nanosecond)
	if r := m.Result(); len(r.Deaths) != 0 || r.Suspicions < c.Nodes-1 {
		t.Errorf("%d deaths and %d wrong suspicions, want none and one for each other node", len(r.Deaths), r.Suspicions)
	}
	w.Run(time.Minute)
	if r := m.Result(); len(r.Mistakes) != 1 || r.Mistakes[0].Ended == None {
		t.Errorf("false failures %+v, want one that has ended", r.Mistakes)
	}
}
