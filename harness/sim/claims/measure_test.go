// Package claims measures, in virtual time, what the report and the papers behind it say
// about the protocols. Its functions take a protocol, cluster sizes and a number of runs,
// and return measurements with 95 % confidence intervals. The tests check each claim in a
// small number of runs and name its source.
package claims

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/history"
	"gossiprpc/harness/sim"
)

// Share counts the runs that showed a certain result.
type Share struct {
	Hits, Runs int
}

// Value returns the share of hits, from 0 to 1.
func (s Share) Value() float64 { return float64(s.Hits) / float64(s.Runs) }

// Interval returns Wilson's 95 % confidence interval, which also holds for shares near 0 and 1.
func (s Share) Interval() (low, high float64) {
	const z = 1.959964
	n, p := float64(s.Runs), s.Value()
	middle := (p + z*z/(2*n)) / (1 + z*z/n)
	half := z / (1 + z*z/n) * math.Sqrt(p*(1-p)/n+z*z/(4*n*n))
	return max(0, middle-half), min(1, middle+half)
}

func (s Share) String() string {
	low, high := s.Interval()
	return fmt.Sprintf("%d of %d: %.4f [%.4f, %.4f]", s.Hits, s.Runs, s.Value(), low, high)
}

// Spread returns the number of rounds in which an update from one node reaches all n
// nodes. The update starts in the given round of the protocol's cycle. Round 0 has offset
// 1 (report, table 1). The protocol must have offsets.
func Spread(s protocol.Spec, n int, round int64) (int, error) {
	c := sim.DefaultConfig(s)
	c.Nodes, c.Joined, c.Spread = n, true, 0
	// The world begins four rounds earlier, halfway between two rounds.
	const before = 4
	number := int64(600_000_000)
	number -= number % int64(s.Period(n))
	number += round
	c.Epoch = time.Unix(0, (number-before)*int64(c.Timing.Gossip)).Add(c.Timing.Gossip / 2)
	w, err := sim.New(c)
	if err != nil {
		return 0, err
	}
	w.Run(before*c.Timing.Gossip - c.Timing.Gossip/2 - time.Nanosecond)
	news := w.Node("node1")
	generation, heartbeat := news.Version()
	reached := func() bool {
		for _, name := range w.Nodes() {
			if e, ok := w.Node(name).Digest().Get(news.Self()); !ok || !e.NewerThan(generation, heartbeat-1) {
				return false
			}
		}
		return true
	}
	for rounds := 0; rounds <= 4*n; rounds++ {
		if reached() {
			return rounds, nil
		}
		w.Run(c.Timing.Gossip)
	}
	return 0, fmt.Errorf("%s, %d nodes: news has not reached all in %d rounds", s.Name, n, 4*n)
}

// HalfDies kills half of the nodes at once, in several runs with different seeds. wrong
// counts the runs in which a survivor was declared failed within the bound. missed counts
// the runs in which a death was not found within the bound.
func HalfDies(c sim.Config, runs int, seed uint64) (wrong, missed Share, err error) {
	wrong, missed = Share{Runs: runs}, Share{Runs: runs}
	for i := range runs {
		c.Seed = seed + uint64(i)
		dead := c.Nodes / 2
		bound := c.DetectionBound(c.Nodes, dead)
		warm := time.Minute + time.Duration(i)*c.Timing.Gossip/7 // another point of the cycle in each run
		r, err := measureAfter(c, warm, bound, func(w *sim.World) {
			names := ring(w)
			// The victims are every other node in even runs and neighbours in odd runs.
			// Each run begins at another node of the ring.
			var victims []string
			for k := range dead {
				at := i + k
				if i%2 == 0 {
					at = i + 2*k
				}
				victims = append(victims, names[at%len(names)])
			}
			w.Kill(victims...)
		})
		if err != nil {
			return wrong, missed, err
		}
		if len(r.Mistakes) > 0 {
			wrong.Hits++
		}
		if history.Missed(r) > 0 {
			missed.Hits++
		}
	}
	return wrong, missed, nil
}

// NeighboursDie kills several neighbours in the protocol's ring at once, in the given
// round of its cycle. It returns the time until the last of them was declared failed. It
// returns None if that took longer than the bound, or if a survivor was declared failed.
//
// If more than half of the nodes die, the bound is doubled. A monitor that hears from
// fewer than half of the nodes waits for another bound before it believes them.
func NeighboursDie(c sim.Config, deaths int, round int64) (time.Duration, error) {
	const before = 20 // rounds
	period := int64(c.Protocol.Period(c.Nodes))
	number := 600_000_000/period*period + round
	c.Epoch = time.Unix(0, (number-before)*int64(c.Timing.Gossip)).Add(c.Timing.Gossip / 2)
	c.Joined, c.Lean = true, true
	bound := c.DetectionBound(c.Nodes, deaths)
	if 2*deaths > c.Nodes {
		bound *= 2
	}
	r, err := measureAfter(c, before*c.Timing.Gossip, bound, func(w *sim.World) {
		w.Kill(ring(w)[:deaths]...)
	})
	if err != nil {
		return 0, err
	}
	if len(r.Mistakes) > 0 {
		return history.None, nil
	}
	slowest := time.Duration(0)
	for _, d := range r.Deaths {
		if d.Verdicts.First == history.None {
			return history.None, nil
		}
		slowest = max(slowest, d.Verdicts.First)
	}
	return slowest, nil
}

// ring returns the nodes in the order of the protocol's ring. The nodes of a world that begins
// joined have registered in the order of their numbers, which is not the order of their addresses.
func ring(w *sim.World) []string {
	names := w.Nodes()
	if w.Config().Protocol.Ring != protocol.ListRing {
		slices.SortFunc(names, func(a, b string) int { return cmp.Compare(w.Address(a), w.Address(b)) })
	}
	return names
}

// Calm measures a cluster without any fault, in which every suspicion is wrong.
func Calm(c sim.Config, length time.Duration) (history.History, error) {
	return measureAfter(c, time.Minute, length, nil)
}

// TooTight returns the smallest of the sizes at which single nodes suspect live nodes
// although no message is lost. At that size, updates can take longer than T_fail.
// TooTight returns 0 if there is no such size.
func TooTight(c sim.Config, sizes []int, length time.Duration) (int, error) {
	for _, n := range sizes {
		c.Nodes, c.Joined = n, true
		r, err := Calm(c, length)
		if err != nil {
			return 0, err
		}
		if r.Calm.Suspicions.Count > 0 {
			return n, nil
		}
	}
	return 0, nil
}

// Untouched returns the share of rounds in which a node receives no gossip under the
// random protocol. Its expected value is (1-1/(n-1))^(n-1), which tends to 1/e (SWIM,
// section 3.1; van Renesse's analysis of a gossip round).
func Untouched(c sim.Config, length time.Duration) (Share, error) {
	w, err := sim.New(c)
	if err != nil {
		return Share{}, err
	}
	w.Run(time.Minute)
	touched := map[string]bool{}
	share, round := Share{}, int64(-1)
	w.Observe(sim.Hooks{Step: func(s sim.Step) {
		r, ok := s.Event.(protocol.Receive)
		if !ok || (r.Message.Kind() != "gossip" && r.Message.Kind() != "syn") {
			return
		}
		if now := s.Now.UnixNano() / int64(c.Timing.Gossip); now != round {
			if round >= 0 {
				share.Runs += c.Nodes
				share.Hits += c.Nodes - len(touched)
			}
			round = now
			clear(touched)
		}
		touched[s.Name] = true
	}})
	w.Run(length)
	return share, nil
}

// measureAfter lets a new world join, and runs it for the time warm. Then it calls do, which may be nil, and returns
// the history of the time length.
func measureAfter(c sim.Config, warm, length time.Duration, do func(*sim.World)) (history.History, error) {
	w, err := sim.New(c)
	if err != nil {
		return history.History{}, err
	}
	if !w.AwaitJoined(10*c.Timing.Fail + time.Minute) {
		return history.History{}, fmt.Errorf("%s with %d nodes, seed %d, has not joined", c.Protocol.Name, c.Nodes, c.Seed)
	}
	w.Run(warm)
	recorded := w.Record()
	if do != nil {
		do(w)
	}
	w.Run(length)
	return recorded(), nil
}
