package sim_test

import (
	"errors"
	"math"
	"testing"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness"
	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/needs"
)

// polled hides that a cluster is [history.Telling], so a watcher depends on the nodes' views, as with real nodes.
type polled struct{ harness.Deciding }

// TestToldAndPolledOpinionsAgree records one run twice: as the simulator does, and as the real backends do.
func TestToldAndPolledOpinionsAgree(t *testing.T) {
	needs.Seconds(t)
	for _, name := range append(catalog.Choices(), "library") {
		t.Run(name, func(t *testing.T) {
			spec, ok := catalog.ByName(name)
			if !ok {
				t.Fatalf("unknown protocol %s", name)
			}
			told, asked := recordTwice(t, harness.ClusterSpec{
				Parameters: catalog.DefaultParameters(spec), Nodes: 8, Seed: 1,
				Judges: harness.NodesAlone, Unrecorded: true,
			})
			for _, m := range history.Named("first_suspicion_s", "last_suspicion_s", "first_verdict_s", "verdict_s",
				"deaths_missed", "return_s", "suspicions_end_s", "wrong_suspicion_percent", "false_verdicts") {
				if a, b := m.Of(told), m.Of(asked); !(math.Abs(a-b) <= 2*pollEvery.Seconds()) {
					t.Errorf("%s: %.4g if the cluster tells its opinions, and %.4g if it is asked", m.Name, a, b)
				}
			}
		})
	}
}

// Members of the library drop a failed peer after 18 s. Its return must still end the gossip protocol's suspicion,
// which the web UI shows and a history counts.
func TestSuspicionOfADroppedPeerEnds(t *testing.T) {
	c := simtest.Config(t, "library")
	c.Nodes, c.Judges = 8, harness.NodesAlone
	w := simtest.World(t, c)
	w.Run(time.Minute)
	recorded := w.Record()
	w.Partition([]string{"node1", "node2", "node3", "node4"})
	w.Run(time.Minute)
	w.Heal()
	w.Run(time.Minute)
	healed := recorded().Calm.Suspicions.Time
	w.Run(time.Minute)
	if later := recorded().Calm.Suspicions.Time; healed == 0 || later != healed {
		t.Errorf("suspicions lasted %v until the cluster had healed, and %v until a minute later", healed, later)
	}
}

const pollEvery = 50 * time.Millisecond

// recordTwice returns two histories of a run in which one node crashes, and another is cut off for a while.
func recordTwice(t *testing.T, spec harness.ClusterSpec) (told, asked history.History) {
	t.Helper()
	if spec.Protocol.Name == "classic" { // it needs this T_fail for eight nodes
		spec.Timing.Fail = 40 * time.Second
	}
	ctx, phase := t.Context(), 6*spec.Timing.Fail
	check := func(errs ...error) {
		t.Helper()
		if err := errors.Join(errs...); err != nil {
			t.Fatal(err)
		}
	}
	c, err := sim.Backend{}.Start(ctx, spec)
	check(err)
	check(c.Wait(ctx, phase))
	deciding := c.(harness.Deciding)
	telling, polling := history.Watch(c, true), history.Watch(polled{deciding}, true)
	runs := func(node string, runs bool) {
		telling.Runs(c.Address(node), runs)
		polling.Runs(c.Address(node), runs)
	}
	pass := func() {
		for range phase / pollEvery {
			views, err := deciding.Views(ctx, c.Nodes()...)
			check(err)
			polling.SawViews(c.Nodes(), views)
			check(c.Wait(ctx, pollEvery))
		}
	}

	pass()
	runs("node8", false)
	check(c.Kill(ctx, "node8"))
	pass()
	runs("node5", false)
	check(c.Partition(ctx, []string{"node5"}))
	pass()
	runs("node5", true)
	check(c.Heal(ctx))
	pass()

	told, errTold := telling.History(ctx)
	asked, errAsked := polling.History(ctx)
	check(errTold, errAsked, c.Close())
	return told, asked
}
