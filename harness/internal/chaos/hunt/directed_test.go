package hunt

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/internal/chaos"
	"gossiprpc/harness/scenario"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/needs"
)

// directed searches a combination of faults that random plans seldom have. draw returns lines, separated by "; ".
func directed(t *testing.T, nodes int, agree bool, draw func(*rand.Rand) string) chaos.Tally {
	t.Helper()
	quiet, names := sim.Network{Delay: sim.DefaultDelay()}, protocol.Names()
	return searchPlans(t, needs.BySize[uint64](200, 4000), func(seed uint64, r *rand.Rand) chaos.Plan {
		return chaos.Plan{
			Seed: seed, Protocol: names[r.IntN(len(names))], Nodes: nodes + r.IntN(3), Aligned: true,
			Timing: protocol.DefaultTiming(), Peers: quiet, Servers: quiet, Agree: agree,
			Patience: chaos.Patience{Heartbeats: 20 * time.Second, Gossip: time.Minute, Verdicts: time.Minute},
			Lines:    strings.Split("await joined within 90s; sleep 20s; "+draw(r), "; "),
		}
	})
}

// searchPlans runs the plans of the seeds from 1 to count, and reports those that fail.
func searchPlans(t *testing.T, count uint64, draw func(seed uint64, r *rand.Rand) chaos.Plan) chaos.Tally {
	t.Helper()
	needs.Seconds(t)
	tally := chaos.Search(t.Context(), count, func(i uint64) (chaos.Outcome, error) {
		return chaos.Play(draw(i+1, rand.New(rand.NewPCG(i, 0))))
	}, func(chaos.Outcome, chaos.Tally) {})
	for _, f := range tally.Findings[:min(5, len(tally.Findings))] {
		t.Errorf("seed %d: %s %d nodes: %v\n%q", f.Plan.Seed, f.Plan.Protocol, f.Plan.Nodes, f.Failure, f.Plan.Lines)
	}
	if err := tally.Err("runs"); err != nil {
		t.Error(err)
	}
	return tally
}

// TestJudgeFallsBehind lets node1 read accusations of node3 long after node3 has gone on. When node1 has caught up, it
// must find a death in time.
func TestJudgeFallsBehind(t *testing.T) {
	directed(t, 6, true, func(r *rand.Rand) string {
		return fmt.Sprintf("pause node1; sleep %ds; pause node3; slow node1 %dms; sleep 2s; resume node1; sleep %ds; "+
			"resume node3; sleep 1m; slow node1 0s; sleep 20s; unplug node2; converge nodes 42s",
			5+r.IntN(20), 150+r.IntN(150), 3+r.IntN(15))
	})
}

// TestObserversLoseReports cuts a node off from the monitor while the other nodes lose their reports about it.
func TestObserversLoseReports(t *testing.T) {
	tally := directed(t, 3, false, func(r *rand.Rand) string {
		return fmt.Sprintf("cut node3 monitor; network servers lose 0.%d; sleep 1m; network servers lose 0; "+
			"converge monitor 1m 30s", 10+r.IntN(50))
	})
	if len(tally.Excused) == 0 {
		t.Error("no run has a false failure, so the search misses the limit")
	}
}

// TestMonitorHearsAgain makes the monitor deaf shortly before its verdict about a missing node, which then returns.
func TestMonitorHearsAgain(t *testing.T) {
	directed(t, 3, false, func(r *rand.Rand) string {
		deaf := []string{"pause monitor; sleep 40s; resume monitor", "partition monitor; sleep 40s; mend"}[r.IntN(2)]
		return fmt.Sprintf("partition node2,node3; sleep %dms; mend; %s; converge monitor 1m 30s", r.IntN(40_000), deaf)
	})
}

// TestHeartbeatsAreLost loses so many calls to the monitor that the nodes wait for a retry most of the time.
func TestHeartbeatsAreLost(t *testing.T) {
	directed(t, 3, false, func(r *rand.Rand) string {
		return fmt.Sprintf("network servers lose 0.%d; sleep 2m; heal; converge monitor 1m", 20+r.IntN(50))
	})
}

// TestDeadNodesStayDead kills nodes one after the other, so that their last heartbeats spread slowly. Meanwhile an
// observer may be paused or restarted. No message to the monitor is lost, so it needs no excuse.
func TestDeadNodesStayDead(t *testing.T) {
	tally := directed(t, 8, false, func(r *rand.Rand) string {
		observer := []string{"sleep %ds", "pause node1; sleep %ds; resume node1", "sleep %ds; restart node1"}[r.IntN(3)]
		return fmt.Sprintf("kill node8; sleep %dms; kill node6 node7; "+observer+"; converge monitor 1m 15s",
			15_000+r.IntN(21_000), 10+r.IntN(25))
	})
	delete(tally.Excused, scenario.WasDown)
	if len(tally.Excused) > 0 {
		t.Errorf("excused: %v", tally.Excused)
	}
}

// TestSeedsThatWithdrewAVerdict runs two rare plans. In the first, a resumed observer's old state map arrives twice.
// In the second, all links between the nodes are cut, and newcomers spread a dead node's last heartbeat slowly.
func TestSeedsThatWithdrewAVerdict(t *testing.T) {
	needs.Seconds(t)
	for seed, excused := range map[uint64]bool{744829420: false, 744829561: true} {
		var out strings.Builder
		err := Run(t.Context(), &out, seed, seed, chaos.Detector{}, t.TempDir())
		if err != nil || strings.Contains(out.String(), "the dead node") != excused {
			t.Errorf("seed %d: error %v, want none, and an excused withdrawal: %v\n%s", seed, err, excused, &out)
		}
	}
}

// TestAMinorityRegroups cuts off fewer than half of the library's members, splits them into changing groups, and
// restarts some. Seeds never draw that, because their partitions have two sides and last at most 4 T_fail.
func TestAMinorityRegroups(t *testing.T) {
	quiet := sim.Network{Delay: sim.DefaultDelay()}
	searchPlans(t, needs.BySize[uint64](90, 500), func(seed uint64, r *rand.Rand) chaos.Plan {
		d := Draft{
			Seed: seed, Protocol: "library", Nodes: 5 + r.IntN(4), Aligned: true, Timing: protocol.LANTiming(),
			Peers: quiet,
		}
		few, lines := d.some(r, (d.Nodes-1)/2), []string{"await joined within 90s", "sleep 10s"}
		for range 1 + r.IntN(3) {
			groups := few[0]
			for _, name := range few[1:] {
				groups += []string{" ", ","}[r.IntN(2)] + name
			}
			lines = append(lines, "mend", "partition "+groups, fmt.Sprintf("sleep %dms", r.IntN(10_000)))
			if r.IntN(2) == 0 {
				lines = append(lines, "restart "+few[r.IntN(len(few))])
			}
			lines = append(lines, fmt.Sprintf("sleep %dms", r.IntN(50_000)))
		}
		// The minority unites first. Otherwise one of its groups could join the majority's verdict on another just
		// after the healing, and the checker allows such a verdict only on the majority's side.
		lines = append(lines, "mend", "partition "+strings.Join(few, ","), "sleep 30s",
			"heal", fmt.Sprint("converge nodes ", d.settleLimit()))
		return chaos.Plan{Setup: d.Setup, Patience: chaos.Patience{Verdicts: d.settleLimit()}, Lines: lines}
	})
}

// TestAMinorityRestartsApart restarts all but one member of a minority while each is alone. They then meet the one that
// remembers the cluster.
func TestAMinorityRestartsApart(t *testing.T) {
	searchPlans(t, needs.BySize[uint64](20, 200), func(seed uint64, r *rand.Rand) chaos.Plan {
		d := Draft{
			Seed: seed, Protocol: "library", Nodes: 7 + r.IntN(4), Aligned: true, Timing: protocol.LANTiming(),
			Peers: sim.Network{Delay: sim.DefaultDelay()},
		}
		var few []string
		for _, i := range r.Perm(d.Nodes)[:(d.Nodes-1)/2] {
			few = append(few, fmt.Sprint("node", i+1))
		}
		lines := []string{"await joined within 90s", "sleep 10s", "partition " + strings.Join(few, " ")}
		for _, name := range few[1:] {
			lines = append(lines, "restart "+name, fmt.Sprintf("sleep %dms", r.IntN(25_000)))
		}
		lines = append(lines, "mend", "partition "+strings.Join(few, ","), "sleep 40s",
			"heal", fmt.Sprint("converge nodes ", d.settleLimit()))
		return chaos.Plan{Setup: d.Setup, Patience: chaos.Patience{Verdicts: d.settleLimit()}, Lines: lines}
	})
}

// TestAMinorityRestartsWithoutItsOldest restarts all but one member of a minority while that one is away, since before
// or after the partition began. The new processes know nothing of the majority, and form a cluster of their own.
func TestAMinorityRestartsWithoutItsOldest(t *testing.T) {
	searchPlans(t, needs.BySize[uint64](20, 200), func(seed uint64, r *rand.Rand) chaos.Plan {
		detector := []string{"library", "library", "brr", "random"}[r.IntN(4)]
		d := Draft{
			Seed: seed, Protocol: detector, Nodes: 7 + r.IntN(4), Aligned: true, Timing: protocol.LANTiming(),
			Agree: detector != "library", Alone: detector != "library", Peers: sim.Network{Delay: sim.DefaultDelay()},
		}
		var few []string
		for _, i := range r.Perm(d.Nodes)[:(d.Nodes-1)/2] {
			few = append(few, fmt.Sprint("node", i+1))
		}
		faults := []string{"partition " + strings.Join(few, ","), "pause " + few[0]}
		first := r.IntN(2)
		lines := []string{
			"await joined within 90s", "sleep 10s",
			faults[first], fmt.Sprintf("sleep %dms", r.IntN(25_000)), faults[1-first], "sleep 1s",
			"restart " + strings.Join(few[1:], " "), fmt.Sprintf("sleep %dms", r.IntN(90_000)),
			"resume " + few[0], "sleep 60s", "heal", fmt.Sprint("converge nodes ", d.settleLimit()),
		}
		return chaos.Plan{Setup: d.Setup, Patience: chaos.Patience{Verdicts: d.settleLimit()}, Lines: lines}
	})
}
