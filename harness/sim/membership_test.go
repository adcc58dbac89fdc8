package sim_test

import (
	"slices"
	"testing"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/needs"
)

// eachVotingCluster runs a test on joined clusters without a monitor, for each detector whose nodes vote.
func eachVotingCluster(t *testing.T, nodes int, seeds uint64, test func(*testing.T, *sim.World)) {
	needs.Seconds(t)
	for _, name := range []string{"random", "rr", "scrr", "brr", "library"} {
		t.Run(name, func(t *testing.T) {
			for seed := range seeds {
				c := simtest.Config(t, name)
				c.Nodes, c.Judges, c.Seed = nodes, harness.NodesAlone, seed+1
				w := simtest.World(t, c)
				if !w.AwaitJoined(30 * c.Timing.Fail) {
					t.Fatalf("seed %d: the nodes have not joined", c.Seed)
				}
				w.Run(3*c.Timing.Fail + time.Duration(seed)*c.Timing.Gossip/time.Duration(seeds))
				test(t, w)
			}
		})
	}
}

// forbidVerdicts fails the test if one of the judges declares any node failed from now on.
func forbidVerdicts(t *testing.T, w *sim.World, judges []string) {
	w.Observe(sim.Hooks{Step: func(s sim.Step) {
		for _, effect := range s.Effects {
			if d, ok := effect.(agreement.Event); ok && d.Kind == agreement.Failed && slices.Contains(judges, s.Name) {
				t.Errorf("seed %d: %s says: %v", w.Config().Seed, s.Name, d)
			}
		}
	}})
}

func TestLeaveBeforeTheSeedHasAnswered(t *testing.T) {
	eachVotingCluster(t, 4, 1, func(t *testing.T, w *sim.World) {
		forbidVerdicts(t, w, w.Nodes())
		for after := range 40 {
			guest := w.Join()
			w.RunUntil(func() bool { return w.Node(guest) != nil }, time.Minute)
			w.Run(time.Duration(after) * time.Millisecond / 4)
			w.Leave(guest)
			w.Run(4 * w.Config().Timing.Fail)
		}
	})
}

// Just after the cut, the peers of the new process hold different last heartbeats of the other side.
func TestRestartOnTheSmallSideGivesNoVerdict(t *testing.T) {
	eachVotingCluster(t, 8, 10, func(t *testing.T, w *sim.World) {
		few, timing := nodeNames(6, 8), w.Config().Timing
		forbidVerdicts(t, w, few)
		w.Partition(few)
		before := time.Duration(w.Config().Seed%4) * timing.Gossip / 2
		w.Run(before)
		w.Restart("node6")
		w.Run(30*timing.Fail - before) // the wait for a majority runs from the cut
	})
}

func TestTrafficReturnsAfterShortLivedMembers(t *testing.T) {
	eachVotingCluster(t, 8, 1, func(t *testing.T, w *sim.World) {
		sent := 0
		w.Observe(sim.Hooks{Sent: func(_, _ gossip.Address, _ gossip.Message, bytes int) { sent += bytes }})
		// At rest, the traffic of rr swings by a fifth from minute to minute, and repeats itself after 7 minutes.
		const minutes = 7
		atRest := func() int {
			w.Run(4 * time.Minute)
			sent = 0
			w.Run(minutes * time.Minute)
			return sent / minutes
		}
		before := atRest()
		for range 100 {
			guest := w.Join()
			w.Run(w.Config().Timing.Fail)
			w.Leave(guest)
		}
		if after := atRest(); before == 0 || after > before*11/10 || after < before*9/10 {
			t.Errorf("%d bytes a minute after 100 nodes have joined and left, and %d before", after, before)
		}
	})
}
