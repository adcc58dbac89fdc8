package trial

import (
	"context"
	"errors"
	"io"
	"math"
	"runtime"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/backend/local"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/needs"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func trialOf(name string) Trial {
	p, _ := catalog.ByName(name)
	return Trial{
		Parameters: catalog.DefaultParameters(p), Nodes: 8, Seed: 1,
		Delay: time.Millisecond, Calm: time.Minute,
	}
}

// silent is a simulation whose clusters do not tell their opinions, so that they are asked as real ones are.
type silent struct{ sim.Backend }

func (b silent) Start(ctx context.Context, s harness.ClusterSpec) (harness.Cluster, error) {
	c, err := b.Backend.Start(ctx, s)
	return struct{ harness.Deciding }{c.(harness.Deciding)}, err
}

// TestAskedLikeTold measures the same run twice: by the simulator's events, and by questions.
func TestAskedLikeTold(t *testing.T) {
	for _, agree := range []bool{false, true} {
		trial := trialOf("rr")
		trial.Judges, trial.Deaths = harness.JudgesOf(agree, false), 2
		asked, err := trial.Run(t.Context(), silent{sim.Backend{Configure: trial.Configure}})
		if err != nil {
			t.Fatal(err)
		}
		trial.Warm = trial.WarmUp() + trial.Calm // a cluster that is asked has one more calm, for its cost
		told, err := trial.Simulate(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		late := asked.Deaths[0].Verdicts.Last() - told.Deaths[0].Verdicts.Last()
		if late < 0 || late > trial.Timing.Heartbeat/4 || len(told.Deaths) != 2 ||
			history.Missed(asked)+history.Missed(told) > 0 {
			t.Errorf("agree %v: asked %v, told %v; want two verdicts, as late as the next question", agree,
				asked.Figures(), told.Figures())
		}
		// Only the suspicions that go to a monitor are ever wrong on a healthy network.
		if a, b := history.ObserversWrong(asked), history.ObserversWrong(told); !(math.Abs(a-b) < 0.5) || b > 1 == agree {
			t.Errorf("agree %v, observers wrong: %v %% asked, %v %% told", agree, a, b)
		}
	}
}

// TestSlowNodes checks that slow nodes stop for half of the time, and that their stops are no deaths.
func TestSlowNodes(t *testing.T) {
	trial := trialOf("brr")
	trial.Slow = 0.25
	var world *sim.World
	stopped := map[string][]time.Duration{}
	h, err := trial.Run(t.Context(), sim.Backend{Configure: trial.Configure, World: func(c sim.Config) (_ *sim.World, err error) {
		world, err = sim.New(c)
		world.Observe(sim.Hooks{Process: func(at time.Duration, name string, c sim.Change) {
			if c == sim.Paused || c == sim.Resumed {
				stopped[name] = append(stopped[name], at)
			}
		}})
		return world, err
	}})
	if err != nil || len(stopped) != 2 || len(h.Deaths) != 1 || len(h.Deaths[0].Suspicions.By) != 5 {
		t.Fatalf("%v; %d slow nodes, deaths %+v; want 2, and one death that 5 nodes must notice", err, len(stopped), h.Deaths)
	}
	for name, changes := range stopped {
		ran := map[time.Duration]bool{}
		for i := range changes[1:] {
			length := changes[i+1] - changes[i]
			if i%2 == 1 {
				ran[length] = true
			}
			if i%2 == 0 && length != Stop || (length-Stop).Abs() > time.Second/2 {
				t.Errorf("%s stops and runs at %v, want a change about every %v", name, changes, Stop)
			}
		}
		if len(ran) < 2 {
			t.Errorf("%s always runs for %v, so its stops keep in step with its timers", name, ran)
		}
		if last := changes[len(changes)-1]; world.Elapsed()-last > Stop+time.Second {
			t.Errorf("%s is not slow after %v", name, last)
		}
	}
}

// TestMissedDeath checks that a trial ends if the monitor hears nothing.
func TestMissedDeath(t *testing.T) {
	trial := trialOf("brr")
	h, err := trial.Run(t.Context(), sim.Backend{Configure: trial.Configure, World: func(c sim.Config) (*sim.World, error) {
		w, err := sim.New(c)
		w.At(time.Minute, func() { w.Kill(harness.Monitor) })
		return w, err
	}})
	if err != nil || history.Missed(h) != 1 || !math.IsInf(history.Verdict(h), 1) {
		t.Errorf("%v, %v; want a death without a verdict", h.Figures(), err)
	}
}

// TestServersLoss checks that the loss does not keep nodes from starting, and that it delays the verdict.
func TestServersLoss(t *testing.T) {
	trial := trialOf("random")
	trial.ServersLoss = 0.3
	s := &Series{Trial: trial, Runs: 10}
	if err := Work(t.Context(), terminal.On(io.Discard), "", Jobs(s)); err != nil {
		t.Fatal(err)
	}
	if found := s.Mean(history.Verdict); found.Without > 0 || found.High < 2*trial.Timing.Fail.Seconds() {
		t.Errorf("verdicts after %+v, want some after more than twice T_fail", found)
	}
}

func TestInterrupted(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	s := &Series{Trial: trialOf("brr"), Runs: 100, Play: func(ctx context.Context, t Trial) (history.History, error) {
		cancel()
		return t.Simulate(ctx)
	}}
	if err := Work(ctx, terminal.On(io.Discard), "", Jobs(s)); !errors.Is(err, context.Canceled) {
		t.Errorf("error %v, want that of the context", err)
	}
}

// TestProcesses measures real processes by the same trial.
func TestProcesses(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("needs Linux")
	}
	needs.Seconds(t)
	needs.Processes(t)
	trial := trialOf("random")
	trial.Timing, trial.Calm, trial.Dir = protocol.LANTiming(), 2*time.Second, t.TempDir()
	h, err := trial.Run(t.Context(), &local.Backend{})
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range history.Named("verdict_s", "last_suspicion_s", "bytes_per_node_s",
		"processor_ms_per_node_s", "memory_mb_per_node") {
		if !(m.Of(h) > 0) {
			t.Errorf("no %s in %v", m.Name, h.Figures())
		}
	}
}

// TestPower checks that calls to a dead node are refused after a crash, and time out after a loss of power.
func TestPower(t *testing.T) {
	for _, power := range []bool{false, true} {
		trial, refused := trialOf("random"), 0
		trial.Power = power
		_, err := trial.Run(t.Context(), sim.Backend{Configure: func(c *sim.Config) {
			trial.Configure(c)
			c.Wrap = func(_ sim.Life, m machine.Machine) machine.Machine { return refusals{m, &refused} }
		}})
		if err != nil || (refused == 0) != power {
			t.Errorf("power %v: %d calls refused, %v", power, refused, err)
		}
	}
}

// refusals counts the calls of a machine that were refused.
type refusals struct {
	machine.Machine
	count *int
}

func (r refusals) Step(now time.Time, e machine.Event) []machine.Effect {
	if ended, ok := e.(machine.Ended); ok && ended.Error != nil && strings.Contains(ended.Error.Text, "refused") {
		*r.count++
	}
	return r.Machine.Step(now, e)
}

func TestRack(t *testing.T) {
	trial := trialOf("brr")
	trial.Deaths, trial.Rack, trial.Power = 2, true, true
	h, err := trial.Simulate(t.Context())
	if err != nil || len(h.Deaths) != 2 || h.Deaths[0].At != h.Deaths[1].At || history.Missed(h) > 0 {
		t.Fatalf("%+v, %v; want two deaths at once, both found", h.Deaths, err)
	}
	if first, next := h.Deaths[0].Node, h.Deaths[1].Node; (first[len("node")]-'0')%8+1 != next[len("node")]-'0' {
		t.Errorf("%s and %s died, want neighbours", first, next)
	}
}
