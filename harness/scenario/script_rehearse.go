package scenario

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/detectorcheck"
	"gossiprpc/harness/internal/plan"
	"gossiprpc/harness/internal/script/syntax"
	"gossiprpc/harness/internal/script/timeline"
	"gossiprpc/harness/sim"
)

// Rehearsal is what a script would do with some options.
type Rehearsal struct {
	Cluster plan.Cluster // as it starts, before the script adds nodes
	Lines   []string     // the other lines that would run, and the script's files, with their variables expanded
}

// Rehearse returns the first error in a script's arguments, such as a duration without a unit or a node that the
// cluster lacks. It runs the commands on a simulated cluster and skips all waits, so it is quick. It runs no programs.
func Rehearse(ctx context.Context, o Options, file string, text []byte) (_ Rehearsal, err error) {
	script, err := parse(file, text)
	if err != nil {
		return Rehearsal{}, err
	}
	if err := o.checkLines(file, script); err != nil {
		return Rehearsal{}, err
	}
	root, err := os.MkdirTemp("", "gossiprpc-rehearsal-")
	if err != nil {
		return Rehearsal{}, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(root)) }()
	f, err := newRunFolder(root, "run", time.Now())
	if err != nil {
		return Rehearsal{}, err
	}
	b := &rehearsalBackend{Backend: o.Backend, real: o}
	o.Backend, o.Progress = b, Silent{}
	b.run = newRun(ctx, o, f, script)
	err = errors.Join(b.runScript(file, script), b.run.close(), f.close())
	if err == nil && b.run.cluster == nil {
		err = fmt.Errorf("%s: the script starts no cluster on %s, want a line such as: cluster 8 rr", file, b.Name())
	}
	return b.Rehearsal, err
}

// checkByRehearsal returns an error for the first line after the cluster line that cannot run. A run would get there
// perhaps minutes after its start. It reports the earlier mistakes itself, at once.
func (o Options) checkByRehearsal(ctx context.Context, file string, text []byte) error {
	o.Seed = 1 // no mistake depends on it
	rehearsal, err := Rehearse(ctx, o, file, text)
	if err == nil || rehearsal.Cluster.Nodes == 0 || ctx.Err() != nil {
		return nil //nolint:nilerr // the run reports it, with a folder and a verdict
	}
	return scriptError{err}
}

// rehearsalBackend has the name and the limits of a backend, but its cluster is simulated.
type rehearsalBackend struct {
	harness.Backend
	Rehearsal
	real     Options // with the backend of the run
	run      *run
	world    *sim.World
	starting bool // time passes only while processes start
}

var errNoWait = errors.New("a rehearsal does not wait")

// Cannot implements [harness.Limited].
func (b *rehearsalBackend) Cannot() []string {
	return slices.DeleteFunc(syntax.Conditions(), func(c string) bool { return harness.Can(b.Backend, c) })
}

// Start starts a simulated cluster.
func (b *rehearsalBackend) Start(ctx context.Context, s harness.ClusterSpec) (harness.Cluster, error) {
	if s.Unrecorded = true; b.Name() != "sim" {
		s.TLS, s.Key = false, ""
	}
	if detectorcheck.Applies(s.Protocol) { // a user's detector may print or panic, and no line depends on its verdicts
		s.Protocol, _ = catalog.ByName("swim")
	}
	return sim.Backend{
		World: func(c sim.Config) (_ *sim.World, err error) {
			b.world, err = sim.New(c)
			return b.world, err
		},
		Pass: func(_ context.Context, d time.Duration) error {
			if !b.starting {
				return errNoWait
			}
			b.world.Run(d)
			return nil
		},
	}.Start(ctx, s)
}

// runScript runs the script's lines. Testscript's own commands get a prefix, and are only noted.
func (b *rehearsalBackend) runScript(file string, script syntax.Script) error {
	variables := b.run.setup.options.variables()
	for _, f := range script.Files {
		b.Lines = append(b.Lines, os.Expand(string(f.Data), func(name string) string { return variables[name] }))
	}
	script.Files = nil // a rehearsal writes no files
	commands := map[string]handler{}
	executes := slices.ContainsFunc(script.Lines, func(l syntax.Line) bool { return l.Command == "exec" })
	text := script.Format(func(name string) string {
		if name == "env" || slices.Contains(harmless, name) || name == "wait" && !executes {
			return name
		}
		commands["rehearse-"+name] = func(neg bool, args []string) error { return b.execute(name, neg, args) }
		return "rehearse-" + name
	})
	t, err := b.run.setup.interpret(b.run.log.folder.path, "script", file, text, commands)
	if t.skipped && b.run.cluster != nil {
		return nil
	}
	return err
}

// execute runs one line. It ignores the errors that only the rehearsal has.
func (b *rehearsalBackend) execute(name string, neg bool, args []string) error {
	text := line{name, args}.String()
	if name != "cluster" {
		b.Lines = append(b.Lines, text)
	}
	command := syntax.Lookup(name)
	if command.Name == "" {
		return syntax.CheckEngineCommand(name, args)
	}
	if b.run.cluster != nil && !neg && syntax.Check(name, args) == nil { // else the run's own code reports the mistake
		if err := b.real.checkBackend(line{name, args}, b.Cluster.ClusterSpec); err != nil {
			return err
		}
		if name == syntax.Repeat || name == syntax.Rollout {
			return b.executeParts(line{name, args})
		}
	}
	b.starting = name == "cluster" || command.Verb == timeline.Restart || command.Verb == timeline.Add
	err := b.run.execute(line{name, args}, neg)
	if err == nil && name == "leave" {
		return b.checkDeparture(args)
	}
	if err == nil && name == "cluster" {
		b.Cluster = b.run.setup.spec
		b.Cluster.NoNetworkFaults = !b.run.setup.mayDisturbNetwork()
		b.world.Run(time.Millisecond) // rates divide by the elapsed time
	}
	if b.run.cluster != nil && name == "await" && slices.Contains(args, "results") {
		b.run.checks.cases.assumeResult()
	}
	noMachines := b.run.names == nil || b.run.names.Machines == nil
	mayHaveMachines := !slices.Contains([]string{"sim", "local", "docker", "compose", "swarm"}, b.Name())
	realOnly := errors.Is(err, harness.ErrUnsupported) && b.Name() != "sim" ||
		noMachines && mayHaveMachines && strings.Contains(text, syntax.MachineWord)
	needsTime := errors.Is(err, errNoWait) || errors.Is(err, errUnmeasured)
	if needsTime || harness.Blames(err) || realOnly {
		return nil
	}
	return err
}

// executeParts runs the lines for which a repeat or a rollout stands. The first of their waits would end the command.
func (b *rehearsalBackend) executeParts(l line) error {
	times, lines, _ := syntax.Unfold(l.name, l.args) // Check has read them
	if l.name == syntax.Rollout {
		nodes, _, err := b.run.readRollout(l)
		if err := cmp.Or(b.run.setup.checkEffect(l), err); err != nil {
			return err
		}
		lines = []syntax.Line{{Command: "leave", Args: nodes}, {Command: "restart", Args: nodes}}
	}
	for _, part := range slices.Repeat(lines, times) {
		if err := b.execute(part.Command, false, part.Args); err != nil {
			return err
		}
	}
	return nil
}

// checkDeparture returns an error if the line leave names a node that runs a user's program on the real backend.
func (b *rehearsalBackend) checkDeparture(args []string) error {
	backend, ok := b.Backend.(interface{ RunsUsersNode(number, nodes int) bool })
	for i, node := range b.run.timeline.State().Nodes {
		if ok && b.run.timeline.HasLeft(node) && backend.RunsUsersNode(i+1, b.Cluster.Nodes) {
			return fmt.Errorf("%s: %s runs your own program, which announces no departure; write kill instead",
				line{"leave", args}, node)
		}
	}
	return nil
}
