package websim

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"os"
	"strings"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/lab/simfeed"
	"gossiprpc/harness/internal/replay"
	"gossiprpc/harness/internal/replay/story"
	"gossiprpc/harness/scenario"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/viewer"
)

// ScriptName is the name of the page's script in error messages.
const ScriptName = "script.txt"

// Wrong is the reason why an act was refused, in the format for pages.
type Wrong struct {
	Error  string `json:"error"`
	Line   int    `json:"line,omitempty"` // line in the script; 0 if the error has no position
	Column int    `json:"column,omitempty"`
}

// Explain describes an error of [Simulator.Act] for a page, with its position in the
// script if it has one.
func Explain(err error) Wrong {
	answer := Wrong{Error: err.Error()}
	if place := (*scenario.PlaceError)(nil); errors.As(err, &place) {
		// The page shows the position itself.
		answer.Error = strings.TrimPrefix(answer.Error, fmt.Sprintf("%s:%d: ", ScriptName, place.Line))
		answer.Line, answer.Column = place.Line, place.Column
	}
	return answer
}

// scriptRun is a running scenario script. It takes turns with the caller that advances time:
// next resumes the script until it waits again, and returns the duration of that wait.
type scriptRun struct {
	next func() (time.Duration, bool)
	stop func()
	wait time.Duration // rest of the current wait
	out  scenario.Outcome
	err  error
}

// script ends the current cluster and starts a script instead.
func (c *Simulator) script(text string) error {
	c.end()
	p := &scriptRun{}
	p.next, p.stop = iter.Pull(func(yield func(time.Duration) bool) {
		p.out, p.err = c.run(text, yield)
	})
	c.scriptRun = p
	c.goOn()
	if c.scriptRun == nil && c.world == nil {
		return errors.Join(p.err, errors.New(strings.Join(p.out.Reasons, "; ")))
	}
	return nil
}

// run runs a script in a temporary folder.
func (c *Simulator) run(text string, yield func(time.Duration) bool) (out scenario.Outcome, err error) {
	runs, err := os.MkdirTemp("", "script")
	if err != nil {
		return out, fmt.Errorf("script: %w", err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(runs)) }()
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	o := scenario.DefaultOptions()
	o.Protocol, o.Nodes, o.Speed, o.Runs = c.settings.Protocol, c.settings.Nodes, c.settings.Speed, runs
	o.Seed = max(1, c.settings.Seed) // for 0, scenario.Run would draw a random seed
	o.Diary = c.note
	o.Backend = scriptBackend{c: c, pass: func(_ context.Context, d time.Duration) error {
		if !yield(d) {
			cancel() // ends the script
			return context.Canceled
		}
		return nil
	}}
	if cluster, ok := o.Planned([]byte(text)); ok {
		o.Nodes = cluster.Nodes // for $NODES and $LAST
	}
	return scenario.Run(ctx, o, ScriptName, []byte(text))
}

// goOn resumes the script until it waits again. If the script has ended, goOn ends its cluster too.
func (c *Simulator) goOn() {
	p := c.scriptRun
	var more bool
	if p.wait, more = p.next(); more {
		return
	}
	c.scriptRun = nil
	if c.world == nil {
		return
	}
	reasons := p.out.Reasons
	if p.err != nil {
		reasons = append(reasons, p.err.Error())
	}
	end := replay.End(string(p.out.Verdict), reasons, p.out.Measures)
	end.Notes = p.out.Notes
	c.world.Tell(end)
	c.world = nil
}

// end cancels the running script, if any, and drops the cluster.
func (c *Simulator) end() {
	p := c.scriptRun
	c.scriptRun, c.world = nil, nil
	if p != nil {
		p.stop()
	}
}

// Playing reports whether a script runs. A script may run faster than real time.
func (c *Simulator) Playing() bool { return c.scriptRun != nil }

// scriptBackend is the backend for scripts. It reports the events of their clusters to the viewer.
type scriptBackend struct {
	sim.Backend
	c    *Simulator
	pass func(context.Context, time.Duration) error
}

func (s scriptBackend) Start(ctx context.Context, spec harness.ClusterSpec) (harness.Cluster, error) {
	if spec.Nodes > MostNodes {
		return nil, fmt.Errorf("%d nodes: want %d at most", spec.Nodes, MostNodes)
	}
	spec.Unrecorded = true
	return sim.Backend{
		Configure: s.c.settings.network,
		World: func(config sim.Config) (*sim.World, error) {
			w, err := simfeed.New(config, func(at time.Duration, e viewer.Event) {
				if run, ok := e.(viewer.Run); ok {
					run.Ahead = true // pages let scripts run as fast as they can
					e = run
				}
				s.c.put(at, e)
			})
			if err != nil {
				return nil, err
			}
			s.c.world, s.c.actions = w, story.ActionReporter{Put: w.Tell, Index: w.Index}
			return w.World, nil
		},
		Pass: s.pass,
	}.Start(ctx, spec)
}

// note passes a line of the harness's diary, with an action or observation, to the viewer.
func (c *Simulator) note(line []byte) {
	if c.world == nil {
		return
	}
	var l story.LoggedEvent
	err := json.Unmarshal(line, &l)
	if err == nil {
		err = c.actions.Read(l)
	}
	if err != nil {
		c.world.Tell(viewer.Log{Who: "harness", Text: err.Error()})
	}
}
