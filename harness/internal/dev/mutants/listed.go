package mutants

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"gossiprpc/harness/internal/support/terminal"
)

// ErrUnnoticed is wrapped by the error of a run in which a mutant has survived.
var ErrUnnoticed = errors.New("no test noticed")

// MutantResult is the result for one mutant.
type MutantResult struct {
	Mutant  Mutant
	Noticed string // what has noticed the mutant; empty: it survived
}

// Trial holds the settings for trying mutants.
type Trial struct {
	Root        string        // root folder of the module
	Limit       time.Duration // timeout for the tests of one package
	First, Last uint64        // range of seeds for chaos

	together int // mutants that Kept tries at a time; 0: one
}

// Kept tries listed mutants, and prints its progress and a table of the
// results. The error wraps ErrUnnoticed if a mutant has survived. Any other error means that
// a result is unknown. A mutant that cannot be judged gets a second try after the others, because a busy machine can
// be the cause. If that does not help, Kept leaves it out of the results.
func (t Trial) Kept(ctx context.Context, out io.Writer, all []Mutant) (outcomes []MutantResult, err error) {
	texts, err := t.texts(all)
	if err != nil {
		return nil, err
	}
	attempts, err := t.tryAll(ctx, out, all, texts)
	if err != nil {
		return nil, err
	}
	var unknown error
	tried, survivors := 0, 0
	for i, a := range attempts {
		if a == nil {
			continue
		}
		if a.err != nil && ctx.Err() == nil {
			fmt.Fprintf(out, "%s gets a second try: %v\n", a.Mutant.Name, a.err)
			second, errSecond := t.tryAll(ctx, out, all[i:i+1], texts[i:i+1])
			a, unknown = cmp.Or(second[0], a), errors.Join(unknown, errSecond)
		}
		if tried++; a.err != nil {
			unknown = errors.Join(unknown, fmt.Errorf("mutant %q: %w", a.Mutant.Name, a.err))
			continue
		}
		if outcomes = append(outcomes, a.MutantResult); a.Noticed == "" {
			survivors++
		}
	}
	printTable(out, outcomes)
	if tried < len(all) {
		return outcomes, errors.Join(unknown, fmt.Errorf("stopped after %d of %d mutants: %w", tried, len(all), ctx.Err()))
	}
	if survivors > 0 {
		return outcomes, errors.Join(unknown, fmt.Errorf("%w %d of %d mutants", ErrUnnoticed, survivors, len(all)))
	}
	if unknown != nil {
		return outcomes, unknown
	}
	fmt.Fprintf(out, "all %d mutants were noticed\n", len(all))
	return outcomes, nil
}

// attempt is the result for a mutant, or the reason why that is unknown.
type attempt struct {
	MutantResult
	err error
}

// tryAll returns the attempts in the order of the mutants. Those that had not ended when ctx did are nil.
func (t Trial) tryAll(ctx context.Context, out io.Writer, all []Mutant, texts []string) ([]*attempt, error) {
	var workers errgroup.Group
	var printing sync.Mutex
	var taken atomic.Int64
	attempts, ended := make([]*attempt, len(all)), 0
	sound := new(sync.Map)
	work := func() error {
		b, clear, err := newWorkspace(t.Root, t.Limit)
		if err != nil {
			return err
		}
		b.sound = sound
		for i := taken.Add(1) - 1; i < int64(len(all)); i = taken.Add(1) - 1 {
			began, a := time.Now(), &attempt{Mutant: all[i]}
			if a.Noticed, a.err = t.try(ctx, b, all[i], texts[i]); ctx.Err() != nil {
				break
			}
			word := a.word()
			if attempts[i] = a; a.err != nil {
				word = "unknown"
			}
			printing.Lock()
			ended++
			fmt.Fprintf(out, "%d of %d, %s: %s (%.1f s)\n", ended, len(all), all[i].Name, word, time.Since(began).Seconds())
			printing.Unlock()
		}
		return clear()
	}
	for range t.together - 1 {
		workers.Go(work)
	}
	err := work() // on the caller's thread, which has a low priority in CI
	return attempts, errors.Join(err, workers.Wait())
}

// texts applies all mutants before anything runs, so that one error names all entries that
// are out of date.
func (t Trial) texts(all []Mutant) ([]string, error) {
	texts, errs := make([]string, len(all)), make([]error, len(all))
	for i, m := range all {
		texts[i], errs[i] = m.Mutate(t.Root)
	}
	return texts, errors.Join(errs...)
}

// control runs tests without a mutant, once for each package and selection. A test that always fails would seem to
// notice every mutant.
func (b *workspace) control(ctx context.Context, pkg string, selection ...string) error {
	key := fmt.Sprint(pkg, selection)
	if _, passed := b.sound.Load(key); passed {
		return nil
	}
	failed, err := b.test(ctx, "", pkg, selection...)
	if err != nil {
		return err
	}
	if failed != "" {
		return fmt.Errorf("a test fails without any mutant: %s", failed)
	}
	b.sound.Store(key, true)
	return nil
}

// catch returns the test that fails with the mutant in overlay, or "" if none does. Only a failure gets a control
// run, because all tests of a slow package can exceed the timeout on a busy machine.
func (b *workspace) catch(ctx context.Context, overlay, pkg string, selection ...string) (string, error) {
	failed, err := b.test(ctx, overlay, pkg, selection...)
	if failed == "" || err != nil {
		return "", err
	}
	return failed, b.control(ctx, pkg, selection...)
}

// namedTries is how often the test that a mutant names is run. A test with goroutines can miss its mutant now and
// then, and all tests of the package take far longer.
const namedTries = 3

// try tries a mutant: with the tests of its packages, with the seed that is known to notice
// it, and with the other seeds of chaos.
func (t Trial) try(ctx context.Context, b *workspace, m Mutant, text string) (string, error) {
	overlay, err := b.overlay(m.File, text)
	if err != nil {
		return "", err
	}
	packages := m.Rooms()
	for try := 0; m.Test != "" && try < namedTries; try++ {
		noticed, err := b.catch(ctx, overlay, packages[len(packages)-1], "-test.run=^"+m.Test+"$")
		if noticed != "" || err != nil {
			return noticed, err
		}
	}
	for _, pkg := range packages {
		if noticed, err := b.catch(ctx, overlay, pkg); noticed != "" || err != nil {
			return noticed, err
		}
	}
	if m.Seed > 0 {
		if noticed, err := b.tryChaos(ctx, overlay, m.Seed, m.Seed); noticed != "" || err != nil {
			return noticed, err
		}
	}
	return b.tryChaos(ctx, overlay, t.First, t.Last)
}

const survived = "SURVIVED"

func (o MutantResult) word() string { return cmp.Or(o.Noticed, survived) }

func printTable(out io.Writer, outcomes []MutantResult) {
	t := terminal.Table{
		Columns: []terminal.Column{
			{Title: "mutant", Wrap: 16}, {Title: "noticed by", Wrap: 16}, {Title: "the rule that it breaks", Wrap: 20},
		},
		Colour: terminal.BadIf(survived),
	}
	for _, o := range outcomes {
		t.Row(o.Mutant.Name, o.word(), o.Mutant.Rule)
	}
	fmt.Fprintln(out)
	terminal.On(out).Table(t)
	fmt.Fprintln(out)
}
