// Package websim runs a cluster in virtual time that a web page can act on.
//
// [Simulator.Act] takes actions as JSON, in the format of the lab's page. [Simulator.Advance]
// lets time pass. The events go to the viewer. The package also runs in a browser: see
// the command in wasm.
package websim

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/lab/simfeed"
	"gossiprpc/harness/internal/replay/story"
	"gossiprpc/harness/internal/script/syntax"
	"gossiprpc/harness/internal/script/timeline"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/viewer"
)

// MostNodes is the maximum number of nodes in a cluster, so that a browser can keep up.
const MostNodes = 128

// Settings are the initial settings of a cluster.
type Settings struct {
	Protocol string  `json:"protocol"`
	Nodes    int     `json:"nodes"`
	Seed     uint64  `json:"seed"`
	Speed    float64 `json:"speed"` // all intervals are divided by it
	Fail     float64 `json:"fail"`  // T_fail at speed 1, seconds
	Delay    float64 `json:"delay"` // one-way delay of each message, milliseconds
	Drift    int64   `json:"drift"` // maximum drift of a node's clocks, parts per million
}

// DefaultSettings returns the original's timing on a quiet network.
func DefaultSettings() Settings {
	return Settings{
		Protocol: "rr", Nodes: 8, Seed: 1, Speed: 1, Fail: protocol.DefaultTiming().Fail.Seconds(),
		Delay: float64(sim.DefaultDelay().Low) / float64(time.Millisecond),
	}
}

// config returns the configuration of a world, or an error if s is invalid.
func (s Settings) config() (sim.Config, error) {
	spec, ok := catalog.ByName(s.Protocol)
	switch {
	case !ok:
		return sim.Config{}, fmt.Errorf("protocol %q: want one of %s", s.Protocol, strings.Join(catalog.Choices(), ", "))
	case s.Nodes < 2 || s.Nodes > MostNodes:
		return sim.Config{}, fmt.Errorf("%d nodes: want 2 to %d", s.Nodes, MostNodes)
	case s.Speed < 0.1 || s.Speed > 50:
		return sim.Config{}, fmt.Errorf("speed %g: want 0.1 to 50", s.Speed)
	case s.Fail <= 0 || s.Fail > 3600:
		return sim.Config{}, fmt.Errorf("fail interval of %g s: want more than 0, and at most 3600", s.Fail)
	case s.Delay < 0 || s.Delay > 10_000:
		return sim.Config{}, fmt.Errorf("delay of %g ms: want 0 to 10000", s.Delay)
	case s.Drift < 0 || s.Drift > 100_000:
		return sim.Config{}, fmt.Errorf("drift of %d millionths: want 0 to 100000", s.Drift)
	}
	c := sim.DefaultConfig(spec)
	c.Nodes, c.Seed = s.Nodes, s.Seed
	c.Timing.Fail = time.Duration(s.Fail * float64(time.Second))
	c.Timing = c.Timing.Scaled(s.Speed)
	c.Spread = c.Timing.Gossip
	s.network(&c)
	return c, nil
}

// network sets the delays and the drift of clocks.
func (s Settings) network(c *sim.Config) {
	c.Peers.Delay.Low = time.Duration(s.Delay * float64(time.Millisecond))
	c.Servers.Delay = c.Peers.Delay
	c.Machine = func(node int) sim.Machine {
		draws := rand.New(rand.NewPCG(s.Seed, uint64(node)))
		return sim.Machine{PPM: draws.Int64N(2*s.Drift+1) - s.Drift}
	}
}

// Simulator is the simulated cluster that currently runs. It belongs to one goroutine. The
// first act must create a cluster.
type Simulator struct {
	put       func(at time.Duration, e viewer.Event)
	settings  Settings
	world     *simfeed.World // nil if no cluster runs
	state     timeline.State // of a cluster without a script
	actions   story.ActionReporter
	scriptRun *scriptRun // nil if no script runs
}

// New returns a Cluster without any nodes yet. put receives all events, of one
// cluster after the other.
func New(put func(at time.Duration, e viewer.Event)) *Simulator {
	return &Simulator{put: put, settings: DefaultSettings()}
}

// Advance lets time pass.
func (c *Simulator) Advance(d time.Duration) {
	for d > 0 && c.scriptRun != nil {
		step := min(d, c.scriptRun.wait)
		c.world.Run(step)
		d -= step
		if c.scriptRun.wait -= step; c.scriptRun.wait == 0 {
			c.goOn()
		}
	}
	if c.world != nil {
		c.world.Run(d)
	}
}

// Act performs an action for the page; [ReadAct] describes the format. A new cluster
// keeps all settings that the action does not mention.
func (c *Simulator) Act(text []byte) error {
	next := struct {
		Do string `json:"do"`
		Settings
	}{Settings: c.settings}
	a, err := ReadAct(text, &next)
	switch {
	case err != nil:
		return err
	case a.Do == "new":
		return c.anew(next.Settings)
	case a.Do == "script":
		return c.script(a.Text)
	case a.Do == "pace":
		return nil // the caller of Advance keeps the pace
	case c.scriptRun != nil:
		return errors.New("a script is running: wait until it has ended, or start a new cluster")
	case c.world == nil:
		return errors.New("no cluster runs: start a new one")
	}
	return c.do(a)
}

func (c *Simulator) anew(s Settings) error {
	config, err := s.config()
	if err != nil {
		return err
	}
	w, err := simfeed.New(config, c.put)
	if err != nil {
		return err
	}
	c.end()
	c.world, c.settings, c.state = w, s, timeline.State{}
	c.actions = story.ActionReporter{Put: w.Tell, Index: w.Index}
	return c.report(timeline.Action{Verb: timeline.Start, Processes: append(w.Nodes(), harness.Monitor, harness.Provider)})
}

// do carries out an act on the cluster, and reports it to the viewer.
func (c *Simulator) do(act Act) error {
	w, words := c.world, strings.Fields(act.Command())
	a, err := syntax.NameParser{State: &c.state}.Action(words[0], words[1:], syntax.DurationParser{})
	if err != nil {
		return fmt.Errorf("%s: %w", act.Do, err)
	}
	switch n := len(w.Nodes()); {
	case a.Verb == timeline.Add && n >= MostNodes:
		return fmt.Errorf("add: the cluster has %d nodes, and the web UI can show at most %d", n, MostNodes)
	case a.Verb == timeline.Menu && (!w.Running(harness.Monitor) || w.Paused(harness.Monitor)):
		return errors.New("menu: the monitor does not run")
	}
	a = c.state.Orient(a)
	return errors.Join(c.report(a), w.Apply(a))
}

// report follows an action in the state, and tells the viewer of it.
func (c *Simulator) report(a timeline.Action) error {
	c.state.Apply(a)
	return c.actions.Read(story.LoggedEvent{Action: &a})
}
