package protocol_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"gossiprpc/gossipnode/internal/nodetest"
	"gossiprpc/gossipnode/protocol"
)

// detectionTimes kills one of n nodes. It returns the mean and the longest time until the other
// nodes suspect the victim for good. A node that suspected the victim before its death counts as 0.
func detectionTimes(t *testing.T, name string, n int, f protocol.Freshness) (mean time.Duration, latest time.Duration) {
	t.Helper()
	w := nodetest.NewNetwork(t, name, protocol.DefaultTiming())
	w.Freshness = f
	w.Cluster(n)
	w.Run(5 * time.Minute)
	untilOffset(w, 1)
	killed := w.Now
	victim := fmt.Sprintf("node%d", n)
	w.Kill(victim)
	last := map[string]time.Duration{}
	w.Trace = func(at time.Time, node, what string) {
		if strings.HasPrefix(what, "suspects "+victim+":") {
			last[node] = at.Sub(killed)
		}
	}
	w.Run(2 * time.Minute)
	var sum time.Duration
	for _, after := range last {
		sum += after
		latest = max(latest, after)
	}
	for _, node := range w.Names() {
		if w.Nodes[node].Up && !slices.Contains(w.Suspects(node), victim) {
			t.Fatalf("%s does not suspect %s", node, victim)
		}
	}
	return sum / time.Duration(n-1), latest
}

// With emission a silence is counted from when the last heartbeat was sent. So every node suspects
// the victim about T_fail after that, however long news travels. With arrival it is counted from
// when the last news arrived.
func TestEmissionDoesNotWaitForOldNews(t *testing.T) {
	for _, name := range []string{"rr", "brr", "scrr"} {
		for _, n := range []int{8, 32} {
			meanArrival, byArrival := detectionTimes(t, name, n, protocol.Arrival)
			meanEmission, byEmission := detectionTimes(t, name, n, protocol.Emission)
			t.Logf("%s, %d nodes: mean and last %v %v by arrival, %v %v by emission", name, n, meanArrival, byArrival, meanEmission, byEmission)
			if meanEmission >= meanArrival || byEmission > byArrival {
				t.Errorf("%s, %d nodes: emission is no faster: mean %v, last %v; by arrival %v, %v",
					name, n, meanEmission, byEmission, meanArrival, byArrival)
			}
		}
	}
}

// The estimated base of a peer moves if its clock drifts by 1 % or if it was paused. Neither may
// leave a live node suspected.
func TestEmissionFollowsPausesAndDrift(t *testing.T) {
	w := nodetest.NewNetwork(t, "brr", protocol.DefaultTiming())
	w.Freshness = protocol.Emission
	w.Cluster(8)
	w.Run(time.Minute)
	w.Pause("node3", 25*time.Second)
	w.Run(3 * time.Minute)
	for _, name := range w.Names() {
		if s := w.Suspects(name); len(s) > 0 {
			t.Errorf("three minutes after the pause %s still suspects %v", name, s)
		}
	}
	w = nodetest.NewNetwork(t, "brr", protocol.DefaultTiming())
	w.Freshness = protocol.Emission
	w.Cluster(8)
	w.Slow("node3", 1.01)
	w.Run(2 * time.Hour)
	for _, name := range w.Names() {
		if s := w.Suspects(name); len(s) > 0 {
			t.Errorf("with a clock 1 %% slow for two hours, %s suspects %v", name, s)
		}
	}
}

// After a pause of the peer the estimate starts anew, and counts for as long as any other.
func TestAGuessAfterAPauseCountsForAWhile(t *testing.T) {
	c := nodetest.NewLone(t, "rr", 3, nil, emission)
	const paused = 15
	for _, news := range []struct{ from, at, heartbeat, sent int }{ // in seconds
		{2, 10, 10, 10}, {2, 35, 20, 20 + paused}, {3, 39, 21, 21 + paused}, {3, 66, 48, 48 + paused}, {3, 90, 72, 72 + paused},
	} {
		c.At(time.Duration(news.at) * time.Second)
		c.Gossips(news.from, nodetest.Entry(2, int32(news.heartbeat)))
		for e := range c.Node.Endpoints() {
			want := nodetest.Began.Add(time.Duration(news.sent) * time.Second)
			if e.Address == nodetest.Numbered(2) && !e.Heard.Equal(want) {
				t.Errorf("after %d s heartbeat %d counts from %v later", news.at, news.heartbeat, e.Heard.Sub(want))
			}
		}
	}
}

// The best estimate of when a peer sends its heartbeats counts for at least three T_fail, even if
// it is the first one after a long silence.
func TestABestGuessCountsForAWhile(t *testing.T) {
	type news struct{ at, delay time.Duration } // of node2 by node3, in seconds
	for _, all := range [][]news{
		{{10, 0}, {15, 5}, {50, 5}},
		{{10, 0}, {100, 0}, {106, 5}, {131, 5}, {140, 5}},
	} {
		c := nodetest.NewLone(t, "rr", 3, nil, emission)
		for _, news := range all {
			c.At(news.at * time.Second)
			c.Gossips(3, nodetest.Entry(2, int32(news.at-news.delay)))
			for e := range c.Node.Endpoints() {
				want := nodetest.Began.Add((news.at - news.delay) * time.Second)
				if e.Address == nodetest.Numbered(2) && !e.Heard.Equal(want) {
					t.Errorf("after %d s a heartbeat sent %d s ago counts from %v later", news.at, news.delay, e.Heard.Sub(want))
				}
			}
		}
	}
}
