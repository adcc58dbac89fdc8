package sim

import (
	"testing"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/history"
)

// TestRecord checks that a death and a long pause are timed. A running node that is cut off from all others must count
// as a mistake for as long as the monitor considers it failed.
func TestRecord(t *testing.T) {
	c := config(t, "brr", 6)
	w := joinedWorld(t, c)
	w.Run(30 * time.Second)
	recorded := w.Record()
	w.Kill("node4")
	w.Pause("node5")
	w.Run(time.Minute)
	w.Partition([]string{"node2"})
	w.Run(40 * time.Second)
	w.Heal()
	w.Run(20 * time.Second)
	h := recorded()
	if len(h.Deaths) != 2 {
		t.Fatalf("deaths %+v, want node4's and node5's", h.Deaths)
	}
	for _, d := range h.Deaths {
		first, bound := d.Suspicions.First, c.DetectionBound(c.Nodes, 2)
		if first <= 0 || d.Verdicts.First < first || d.Verdicts.First > bound || d.Verdicts.Last() != d.Verdicts.First {
			t.Errorf("%+v: want 0 < suspected <= verdict <= %v", d, bound)
		}
	}
	if len(h.Mistakes) != 1 || h.Mistakes[0].Node != "node2:5000" ||
		h.Calm.Verdicts.Time != h.Mistakes[0].Ended-h.Mistakes[0].Began {
		t.Fatalf("mistakes %+v in %+v, want one about node2, ended", h.Mistakes, h.Calm)
	}
	if want := 4 * 2 * time.Minute; h.Calm.NodeTime != want || h.Calm.Suspicions.Watched != 3*want {
		t.Errorf("%+v, want a node time of %v, and three times that for the pairs", h.Calm, want)
	}
}

// TestRecordBeginsAmidMistakes checks that existing mistakes count from the start of the record, and that they count as
// right once the node dies.
func TestRecordBeginsAmidMistakes(t *testing.T) {
	w := joinedWorld(t, config(t, "brr", 6))
	w.Partition([]string{"node2"})
	w.Run(time.Minute)
	recorded, began := w.Record(), w.Elapsed()
	w.Run(10 * time.Second)
	if m := recorded().Mistakes; len(m) != 1 || m[0].Node != "node2:5000" || m[0].Began != began || m[0].Ended != history.None {
		t.Errorf("mistakes %+v, want one about node2 since %v", m, began)
	}
	w.Kill("node2")
	w.Run(10 * time.Second)
	h := recorded()
	// Five nodes suspect node2, and node2 suspects the five.
	if wrong, want := h.Calm.Suspicions, 10*10*time.Second; wrong.Time != want || wrong.Count != 0 {
		t.Errorf("wrong suspicions %+v, want no new ones, and old ones for %v", wrong, want)
	}
	if d := h.Deaths[0]; d.Suspicions.Last() != 0 || len(d.Suspicions.By) != 5 || d.Verdicts.First != history.None {
		t.Errorf("%+v: want it suspected at once by five nodes, and no detection by the old verdict", d)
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
	w := joinedWorld(t, c)
	recorded := w.Record()
	if w.Run(3 * time.Minute); len(recorded().Mistakes) > 0 {
		t.Errorf("mistakes %v", recorded().Mistakes)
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
		recorded := w.Record()
		w.SetClock("node2", by)
		w.Run(2 * time.Minute)
		if r := recorded(); len(r.Mistakes) > 0 {
			t.Errorf("clock set by %v: %+v", by, r.Mistakes)
		}
		if w.Spinning("node2") {
			t.Errorf("clock set by %v: the node spins", by)
		}
	}
}

// TestStall stops a node for longer than T_fail. It runs all the time, so it is wrong to suspect it.
func TestStall(t *testing.T) {
	p, _ := catalog.ByName("brr")
	c := DefaultConfig(p)
	c.Joined = true
	w := must(New(c))
	w.Run(time.Minute)
	recorded := w.Record()
	w.Stall("node3", 20*time.Second)
	w.Run(20*time.Second - time.Nanosecond)
	if r := recorded(); len(r.Deaths) != 0 || r.Calm.Suspicions.Count < c.Nodes-1 {
		t.Errorf("%d deaths and %d wrong suspicions, want none and one for each other node", len(r.Deaths), r.Calm.Suspicions.Count)
	}
	w.Run(time.Minute)
	if r := recorded(); len(r.Mistakes) != 1 || r.Mistakes[0].Ended == history.None {
		t.Errorf("false failures %+v, want one that has ended", r.Mistakes)
	}
}
