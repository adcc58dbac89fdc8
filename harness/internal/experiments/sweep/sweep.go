// Package sweep answers a user's own question: it runs a script with every combination of some settings, and with
// several seeds. It is the command gossiprpc measure.
package sweep

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"runtime"
	"slices"
	"strings"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/commands"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/detectorcheck"
	"gossiprpc/harness/internal/detectors"
	"gossiprpc/harness/internal/script/syntax"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/internal/trial"
	"gossiprpc/harness/scenario"
)

// mostRuns is the largest number of runs in a sweep.
const mostRuns = 100_000

// mostContainers is how many members of contestants run at the same time. They mostly wait.
const mostContainers = 24

// Sweep is a script with the combinations of settings at which it is measured.
type Sweep struct {
	Points []*Point // the first axis changes fastest, and the script slowest

	scripts  []script // one, or the three test cases
	axes     []axis
	wish     plotRequest
	title    string          // of the plot; "": the script names it
	leftOut  []string        // protocols that cannot run with the settings, each with the reason
	given    settings.Values // without the values that vary
	settings settings.Values // of the first point
}

// Point has the runs with one combination of settings. Its Settings are the values of the axes.
type Point struct {
	trial.Point
	Outcomes []scenario.Outcome // by seed

	script    script
	text      []byte   // the script as the point runs it
	variables []string // those that the script reads
	row       *row
	values    settings.Values
	options   scenario.Options
	rehearsal scenario.Rehearsal
	defect    detectorcheck.Defect
}

// New returns the sweep of one script. environ has settings such as "REPEAT=3".
func New(environ []string, file string, text []byte, vary []string) (*Sweep, error) {
	return newSweep(context.Background(), settings.From(environ), vary, script{file, text, file})
}

// newSweep checks the settings of all combinations. vary has arguments such as "fail=5s,10s". If there are several
// scripts, they must have the same variables.
func newSweep(ctx context.Context, in settings.Input, vary []string, scripts ...script) (*Sweep, error) {
	in.Script = scripts[0].text
	given, _ := in.Plan("measure") // the points report wrong settings, which may be right with the values that vary
	axes, err := readAxes(vary, in.Script, given.Choice.Tunable())
	if err != nil {
		return nil, err
	}
	s, runs := &Sweep{scripts: scripts, axes: axes, given: given}, float64(len(scripts))
	for _, a := range axes {
		if a.name == "protocol" && slices.ContainsFunc(axes, func(b axis) bool { return b.parameter }) {
			return nil, settings.Wrongf("--vary protocol: want parameters in its values, as in protocol=brr,classic:cleanup=3")
		}
		runs *= float64(len(a.values))
	}
	if runs > mostRuns {
		return nil, tooMany(runs)
	}
	for _, script := range scripts {
		in.Script = script.text
		for _, values := range combinations(axes) {
			p, err := s.point(ctx, in, values)
			if err != nil {
				return nil, err
			}
			if len(s.Points) == 0 {
				if s.settings, runs = p.values, runs*float64(p.values.Repeat); runs > mostRuns {
					return nil, tooMany(runs)
				}
			}
			p.variables = syntax.Parse(p.text).Variables()
			p.script, s.Points = script, append(s.Points, p)
		}
	}
	return s, nil
}

func tooMany(runs float64) error {
	return settings.Wrongf("%.0f runs or more: want %d at most, by fewer values or a smaller --repeat", runs, mostRuns)
}

// point resolves the settings with one value of each axis.
func (s *Sweep) point(ctx context.Context, in settings.Input, values []string) (*Point, error) {
	r := newRow(s.axes, values, s.given)
	in = r.input(in, values)
	v, err := in.Plan("measure")
	if err != nil {
		return nil, withExample(err)
	}
	if v.Backend != "sim" && v.Given("DELAY") { // the rows would differ in more than their labels say
		return nil, v.Errorf("DELAY", "only BACKEND=sim delays messages")
	}
	o, err := commands.OnBackend(ctx, io.Discard, v)
	o.Unrecorded, o.Progress = true, scenario.Silent{}
	p := &Point{Settings: values, FirstSeed: v.Seed, values: v, options: o}
	p.text, p.row = in.Script, r
	if value := r.Values[alignAxis]; value != "" && err == nil {
		p.options.Overrides.From[alignAxis] = "--vary " + alignAxis
		p.options.Overrides.Aligned, err = readAlign(value)
	}
	return p, err
}

// Play checks the script with all values, carries out all runs, and shows the progress. Real clusters, except those of
// contestants, run one after the other, because they would slow each other down.
// Those that do not pass leave their logs in folder, and with RERUN_SEED all runs do. If Play ends early, each point
// has the runs of its first seeds.
func (s *Sweep) Play(ctx context.Context, screen *terminal.Screen, folder string) error {
	if err := s.check(ctx, screen); err != nil {
		return err
	}
	together := runtime.GOMAXPROCS(0)
	for _, p := range s.Points {
		p.options.Runs, p.Outcomes = folder, make([]scenario.Outcome, s.settings.Repeat)
		if !p.simulated() {
			together = 1
		}
		if !slices.ContainsFunc(s.Points, func(p *Point) bool { return p.values.Choice.Runs != detectors.Folder }) {
			together = max(1, mostContainers/p.rehearsal.Cluster.Nodes)
		}
	}
	var jobs []trial.Job
	for i := range s.settings.Repeat { // seed by seed and with equal weights, so that a partial table has all rows
		for _, p := range s.Points {
			jobs = append(jobs, trial.Job{Weight: 1, Do: func(ctx context.Context) error { return s.run(ctx, p, i) }})
		}
	}
	err := trial.WorkLimited(ctx, screen, "measure", jobs, together)
	for _, p := range s.Points {
		if i := slices.IndexFunc(p.Outcomes, func(o scenario.Outcome) bool { return o.Verdict == "" }); i >= 0 {
			p.Outcomes, p.Partial = p.Outcomes[:i], true
		}
		for _, o := range p.Outcomes {
			p.Histories = append(p.Histories, o.History)
		}
	}
	return err
}

// check gives all rows the same defaults, and rehearses them.
func (s *Sweep) check(ctx context.Context, screen *terminal.Screen) error {
	s.giveWay(screen)
	s.beginAlike(screen)
	for i, p := range s.Points {
		screen.NowAndThen(fmt.Sprintf("measure: checking row %d of %d", i+1, len(s.Points)))
		if err := s.rehearse(ctx, p); err != nil {
			screen.Clear()
			return err
		}
	}
	screen.Clear()
	if err := s.checkOptions(); err != nil {
		return err
	}
	if err := cmp.Or(s.checkEffects(), s.checkUse(screen)); err != nil {
		return err
	}
	s.nameFailAxis()
	s.noteSparedMonitor(screen)
	return nil
}

func (p *Point) simulated() bool { return p.options.Backend.Name() == "sim" }

// run carries out the i-th run of a point.
func (s *Sweep) run(ctx context.Context, p *Point, i int) error {
	o, seed := s.optionsOf(p), p.FirstSeed+uint64(i)
	o.Variables = p.victims(seed)
	maps.Copy(o.Variables, p.options.Variables)
	o.Seed, o.Overrides.Seed = seed, seed
	out, err := scenario.Run(ctx, o, p.script.file, p.text)
	switch {
	case errors.Is(err, scenario.ErrScript):
		return settings.WrongUse{Err: err}
	case err != nil || ctx.Err() != nil:
		return errors.Join(err, ctx.Err())
	case out.Took == 0 && out.Verdict != harness.Fail:
		return settings.Wrongf("%s: no cluster has run: %s", s.describe(p, seed), strings.Join(out.Reasons, "; "))
	}
	if p.Outcomes[i] = out; !s.reruns() && (faultless(out) || p.simulated()) {
		return os.RemoveAll(out.Folder)
	}
	return nil
}

// count returns how many runs have a verdict.
func (p *Point) count(v harness.Verdict) int {
	return len(slices.DeleteFunc(slices.Clone(p.Outcomes), func(o scenario.Outcome) bool { return o.Verdict != v }))
}

// passedCell returns the point's cell in the column "passed".
func (p *Point) passedCell() string {
	if n := len(p.Outcomes); n > 0 && p.count(harness.Ran) == n {
		return "no check"
	}
	return fmt.Sprintf("%d of %d", p.count(harness.Pass), len(p.Outcomes))
}

// faultless reports whether a run has passed, or has reached its end without checking anything.
func faultless(o scenario.Outcome) bool { return o.Verdict == harness.Pass || o.Verdict == harness.Ran }

// describe names a run, such as "fail=5s, nodes=8, seed 3".
func (s *Sweep) describe(p *Point, seed uint64) string {
	killed := when(p.script.isCase(), " (kills "+p.victimNames(seed)+")")
	return strings.Join(append(s.pairs(p), fmt.Sprint("seed ", seed, killed)), ", ")
}

// prefix names a point at the beginning of an error.
func (s *Sweep) prefix(p *Point) string {
	pairs := s.pairs(p)
	return when(len(pairs) > 0, strings.Join(pairs, ", ")+": ")
}

// pairs returns a text such as "fail=5s" for each cell of a point's key.
func (s *Sweep) pairs(p *Point) (all []string) {
	key := s.key(p)
	for i, name := range s.names() {
		all = append(all, name+"="+key[i])
	}
	return all
}

// names returns the names of the columns that tell the rows apart.
func (s *Sweep) names() (all []string) {
	if len(s.scripts) > 1 {
		all = append(all, "case")
	}
	for _, a := range s.axes {
		all = append(all, a.name)
	}
	return all
}

// key returns a point's cells in these columns.
func (s *Sweep) key(p *Point) (cells []string) {
	if len(s.scripts) > 1 {
		cells = append(cells, p.script.name())
	}
	return append(cells, p.Settings...)
}
