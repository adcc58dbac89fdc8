package scenario

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/syntax"
	"gossiprpc/harness/sim"
)

// Rehearsal is what a script would do with some options.
type Rehearsal struct {
	Cluster harness.ClusterSpec // as it starts, before the script adds nodes
	Lines   []string            // the other lines that would run, and the script's files, with their variables expanded
}

// Rehearse returns the first error in a script's arguments, such as a duration without a unit or a node that the
// cluster lacks. It runs the commands on a simulated cluster and skips all waits, so it is quick. It runs no programs.
func Rehearse(ctx context.Context, o Options, file string, text []byte) (_ Rehearsal, err error) {
	script, err := parse(file, text)
	if err != nil {
		return Rehearsal{}, err
	}
	root, err := os.MkdirTemp("", "gossiprpc-rehearsal-")
	if err != nil {
		return Rehearsal{}, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(root)) }()
	f, err := newFolder(root, "run", time.Now())
	if err != nil {
		return Rehearsal{}, err
	}
	u := &understudy{Backend: o.Backend}
	o.Backend, o.Progress = u, Silent{}
	u.run = &run{ctx: ctx, options: o, folder: f, script: script, cases: []CaseResult{{}}}
	err = errors.Join(u.play(file, script), u.run.close(), f.close())
	if err == nil && u.run.cluster == nil {
		err = fmt.Errorf("%s: the script starts no cluster on %s, want a line such as: cluster 8 rr", file, u.Name())
	}
	return u.Rehearsal, err
}

// understudy has the name and the limits of a backend, but its cluster is simulated.
type understudy struct {
	harness.Backend
	Rehearsal
	run      *run
	world    *sim.World
	starting bool // time passes only while processes start
}

var errNoWait = errors.New("a rehearsal does not wait")

// Cannot implements [harness.Limited].
func (u *understudy) Cannot() []string {
	return slices.DeleteFunc(syntax.Conditions(), func(c string) bool { return harness.Can(u.Backend, c) })
}

// Start starts a simulated cluster.
func (u *understudy) Start(ctx context.Context, s harness.ClusterSpec) (harness.Cluster, error) {
	if s.Unrecorded = true; u.Name() != "sim" {
		s.TLS, s.Key = false, ""
	}
	return sim.Backend{
		World: func(c sim.Config) (_ *sim.World, err error) {
			u.world, err = sim.New(c)
			return u.world, err
		},
		Pass: func(_ context.Context, d time.Duration) error {
			if !u.starting {
				return errNoWait
			}
			u.world.Run(d)
			return nil
		},
	}.Start(ctx, s)
}

// play runs the script's lines. Testscript's own words get a prefix, and are only noted.
func (u *understudy) play(file string, script syntax.Script) error {
	variables := u.run.options.variables()
	for _, f := range script.Files {
		u.Lines = append(u.Lines, os.Expand(string(f.Data), func(name string) string { return variables[name] }))
	}
	script.Files = nil // a rehearsal writes no files
	commands := map[string]command{}
	text := script.Format(func(name string) string {
		if name == "env" || slices.Contains(harmless, name) {
			return name
		}
		commands["rehearse-"+name] = func(neg bool, args []string) error { return u.word(name, neg, args) }
		return "rehearse-" + name
	})
	t, err := u.run.interpret(u.run.folder.path, "script", file, text, commands)
	if t.skipped && u.run.cluster != nil {
		return nil
	}
	return err
}

// word plays one line. It ignores the errors that only the rehearsal has.
func (u *understudy) word(name string, neg bool, args []string) error {
	line := strings.Join(append([]string{name}, args...), " ")
	if name != "cluster" {
		u.Lines = append(u.Lines, line)
	}
	if _, ours := words()[name]; !ours {
		return nil
	}
	if name == "repeat" && checkWord(name, args) == nil {
		times, lines, _ := repeated(args) // checkWord has read them
		for _, l := range slices.Repeat(lines, times) {
			if err := u.word(l[0], false, l[1:]); err != nil {
				return err
			}
		}
		return nil
	}
	u.starting = name == "cluster" || name == "restart" || name == "add"
	err := u.run.word(name, neg, args)
	if err == nil && name == "cluster" {
		u.Cluster = u.run.spec
		u.world.Run(time.Millisecond) // rates need some time
	}
	realOnly := errors.Is(err, harness.ErrUnsupported) || u.run.machineList == nil && strings.Contains(line, machineWord)
	needsTime := errors.Is(err, errNoWait) || errors.Is(err, errUnmeasured)
	if needsTime || harness.Blames(err) || realOnly && u.Name() != "sim" {
		return nil
	}
	return err
}
