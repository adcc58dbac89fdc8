package sim_test

import (
	"fmt"
	"testing"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/needs"
)

// slowerNetwork is a run in which all round trips among healthy members of the library become longer for good.
type slowerNetwork struct {
	size      int
	roundTrip time.Duration
	tls       bool
	seed      uint64
}

// run checks that the members raise hardly any alarm, and are soon as quiet as before. Then one dies.
func (s slowerNetwork) run(t *testing.T) {
	t.Helper()
	c := simtest.Config(t, "library")
	c.Nodes, c.Judges, c.Seed = s.size, harness.NodesAlone, s.seed
	w := simtest.World(t, c)
	if w.SetHandshakes(s.tls); !w.AwaitJoined(time.Minute) {
		t.Fatal("the members have not joined")
	}
	w.Run(15*time.Second + time.Duration(s.seed)*310*time.Millisecond)
	calls, events := 0, map[agreement.Kind]int{}
	w.Observe(sim.Hooks{
		Sent: func(_, _ gossip.Address, _ gossip.Message, _ int) { calls++ },
		Step: func(step sim.Step) {
			for _, e := range step.Effects {
				if d, ok := e.(agreement.Event); ok {
					events[d.Kind]++
				}
			}
		},
	})
	callsIn := func(d time.Duration) int {
		calls = 0
		w.Run(d)
		return calls
	}
	atRest := callsIn(time.Minute)
	for i, a := range w.Nodes() {
		for _, b := range w.Nodes()[:i] {
			w.SetDistance(a, b, s.roundTrip)
		}
	}
	if w.Run(25 * time.Second); s.roundTrip > 400*time.Millisecond { // beyond the guarantee
		w.Run(time.Minute)
	}
	for minute := range 3 {
		if got := callsIn(time.Minute); got > atRest*5/4 {
			t.Errorf("%d calls in minute %d, want about %d, as at rest", got, minute+1, atRest)
		}
	}
	if events[agreement.Failed] > 0 || events[agreement.Suspected] > s.size/2 {
		t.Errorf("%d verdicts and %d suspicions, want no verdict, and few suspicions", events[agreement.Failed],
			events[agreement.Suspected])
	}
	if s.roundTrip > 400*time.Millisecond {
		return
	}
	clear(events)
	[]func(...string){w.Kill, w.Unplug}[s.seed/2%2](w.Nodes()[0])
	if w.Run(guarantee(s.size)); events[agreement.Failed] != s.size-1 || events[agreement.Suspected] < s.size-1 {
		t.Errorf("%d suspicions and %d verdicts after a death, want one of each from all %d others",
			events[agreement.Suspected], events[agreement.Failed], s.size-1)
	}
}

func TestMembersStayCalmOnANetworkThatBecomesSlower(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	for _, size := range []int{8, 16} {
		for _, ms := range []time.Duration{250, 398, 700, 1000} {
			for seed := range needs.BySize[uint64](4, 20) {
				// With TLS, a call on a new connection must be over within T_fail.
				s := slowerNetwork{size: size, roundTrip: ms * time.Millisecond, tls: ms < 400 && seed > 0, seed: seed}
				t.Run(fmt.Sprintf("%+v", s), s.run)
			}
		}
	}
}
