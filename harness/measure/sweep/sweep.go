// Package sweep answers a user's own question: it plays a script with every combination of some settings, and with
// several seeds. It is the command gossiprpc measure.
package sweep

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"
	"strings"

	"gossiprpc/harness"
	"gossiprpc/harness/measure"
	"gossiprpc/harness/scenario"
	"gossiprpc/harness/sim"
	"gossiprpc/harness/tasks"
	"gossiprpc/harness/tasks/settings"
	"gossiprpc/harness/tasks/terminal"
)

// mostRuns is the largest number of runs in a sweep.
const mostRuns = 100_000

// Sweep is a script with the combinations of settings at which it is measured.
type Sweep struct {
	Points []*Point // the first axis changes fastest

	file     string
	script   []byte
	axes     []axis
	settings settings.Values // of the first point
}

// Point has the runs with one combination of settings. Its Settings are the values of the axes.
type Point struct {
	measure.Point
	Outcomes []scenario.Outcome // by seed
	options  scenario.Options
}

// New checks the settings of all combinations. vary has arguments such as "fail=5s,10s".
func New(environ []string, file string, script []byte, vary []string) (*Sweep, error) {
	axes, err := readAxes(vary, script)
	if err != nil {
		return nil, err
	}
	s, runs := &Sweep{file: file, script: script, axes: axes}, 1.0
	for _, a := range axes {
		runs *= float64(len(a.values))
	}
	if runs > mostRuns {
		return nil, tooMany(runs)
	}
	for i, values := range combinations(axes) {
		p, v, err := s.point(environ, values)
		if err != nil {
			return nil, err
		}
		if i == 0 {
			if s.settings, runs = v, runs*float64(v.Repeat); runs > mostRuns {
				return nil, tooMany(runs)
			}
		}
		s.Points = append(s.Points, p)
	}
	return s, nil
}

func tooMany(runs float64) error {
	return settings.Wrongf("%.0f runs or more: want %d at most, by fewer values or a smaller --repeat", runs, mostRuns)
}

// point reads the settings with one value of each axis.
func (s *Sweep) point(environ, values []string) (*Point, settings.Values, error) {
	var arguments []string
	variables := map[string]string{}
	for i, a := range s.axes {
		if a.variable != "" {
			variables[a.variable] = values[i]
		} else {
			arguments = append(arguments, "--"+a.name+"="+values[i])
		}
	}
	v, err := settings.Read("measure", environ, arguments...)
	if err != nil {
		return nil, v, err
	}
	o, err := tasks.ClusterOptions(v, io.Discard)
	if err != nil {
		return nil, v, err
	}
	if v.Backend == "sim" {
		o.Backend = sim.Backend{Configure: func(c *sim.Config) {
			c.Peers.Delay.Low, c.Servers.Delay.Low = v.Delay, v.Delay
		}}
	} else if v.Given("DELAY") {
		return nil, v, settings.Wrongf("DELAY=%v: only BACKEND=sim delays messages", v.Delay)
	}
	if o.Loss = v.Loss; v.Loss > 0 && !o.Holds("loss") {
		return nil, v, settings.Wrongf("LOSS=%g: this cluster cannot lose messages, want BACKEND=sim or local, and no KEY",
			v.Loss)
	}
	o.Variables, o.Adjust, o.Unrecorded, o.Progress = variables, adjust(v), true, scenario.Silent{}
	return &Point{Point: measure.Point{Settings: values, FirstSeed: v.Seed}, options: o}, v, nil
}

// adjust returns a function that puts the settings which the user has given in place of those in the script.
func adjust(v settings.Values) func(*harness.ClusterSpec) {
	timing := v.Timing.Scaled(v.Speed)
	return func(s *harness.ClusterSpec) {
		for name, set := range map[string]func(){
			"NODES":     func() { s.Nodes = v.Nodes },
			"PROTOCOL":  func() { s.Protocol = v.Protocol },
			"HEARTBEAT": func() { s.Timing.Heartbeat = timing.Heartbeat },
			"GOSSIP":    func() { s.Timing.Gossip = timing.Gossip },
			"FAIL":      func() { s.Timing.Fail = timing.Fail },
			"FRESHNESS": func() { s.Freshness = v.Freshness },
			"DETECTOR":  func() { s.Detector = v.Detector },
		} {
			if v.Given(name) || name == "PROTOCOL" && v.Node == settings.Memberlist {
				set()
			}
		}
	}
}

// Play plays all runs, and shows the progress. Real clusters run one after the other, because they would slow
// each other down. Those that do not pass leave their logs in folder.
func (s *Sweep) Play(ctx context.Context, screen *terminal.Screen, folder string) error {
	var jobs []measure.Job
	together := runtime.GOMAXPROCS(0)
	for _, p := range s.Points {
		weight := float64(p.options.Nodes * p.options.Nodes)
		if !p.simulated() {
			together, weight = 1, 1
		}
		p.options.Runs = folder
		p.Histories, p.Outcomes = make(measure.Histories, s.settings.Repeat), make([]scenario.Outcome, s.settings.Repeat)
		for i := range p.Outcomes {
			do := func(ctx context.Context) error { return s.run(ctx, p, i) }
			jobs = append(jobs, measure.Job{Weight: weight, Do: do})
		}
	}
	return measure.WorkLimited(ctx, screen, "measure", jobs, together)
}

func (p *Point) simulated() bool { return p.options.Backend.Name() == "sim" }

// run plays the i-th run of a point.
func (s *Sweep) run(ctx context.Context, p *Point, i int) error {
	o, seed := p.options, p.FirstSeed+uint64(i)
	o.Seed, o.Adjust = seed, func(spec *harness.ClusterSpec) {
		p.options.Adjust(spec)
		spec.Seed = seed // or a seed in the script would make all runs equal
	}
	out, err := scenario.Run(ctx, o, s.file, s.script)
	switch {
	case errors.Is(err, scenario.ErrScript):
		return settings.WrongUse{Err: err}
	case err != nil || ctx.Err() != nil:
		return errors.Join(err, ctx.Err())
	case out.Took == 0 && out.Verdict != harness.Fail:
		return settings.Wrongf("%s: no cluster has run: %s", s.describe(p, seed), strings.Join(out.Reasons, "; "))
	}
	p.Histories[i], p.Outcomes[i] = out.History, out
	if passed(out) || p.simulated() {
		return os.RemoveAll(out.Folder)
	}
	return nil
}

func passed(o scenario.Outcome) bool { return o.Verdict == harness.Pass || o.Verdict == harness.Ran }

// describe names a run, such as "fail=5s, nodes=8, seed 3".
func (s *Sweep) describe(p *Point, seed uint64) string {
	return strings.Join(append(s.pairs(p), fmt.Sprint("seed ", seed)), ", ")
}

// pairs returns a text such as "fail=5s" for each axis.
func (s *Sweep) pairs(p *Point) (all []string) {
	for i, a := range s.axes {
		all = append(all, a.name+"="+p.Settings[i])
	}
	return all
}
