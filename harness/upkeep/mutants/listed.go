package mutants

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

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
}

// Kept tries listed mutants one after the other, and prints its progress and a table of the
// results. The error wraps ErrUnnoticed if a mutant has survived. Any other error means that
// a result is unknown. If one mutant cannot be judged, Kept leaves it out of the results and goes on.
func (t Trial) Kept(ctx context.Context, out io.Writer, all []Mutant) (outcomes []MutantResult, err error) {
	texts, err := t.texts(all)
	if err != nil {
		return nil, err
	}
	b, clear, err := newWorkspace(t.Root, t.Limit)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, clear()) }()
	var unknown error
	survivors := 0
	for i, m := range all {
		began := time.Now()
		fmt.Fprintf(out, "%d of %d, %s: ", i+1, len(all), m.Name)
		noticed, err := t.try(ctx, b, m, texts[i])
		if ctx.Err() != nil {
			fmt.Fprintln(out)
			printTable(out, outcomes)
			return outcomes, errors.Join(unknown, fmt.Errorf("stopped after %d of %d mutants: %w", i, len(all), ctx.Err()))
		}
		if err != nil {
			fmt.Fprintln(out, "unknown")
			unknown = errors.Join(unknown, fmt.Errorf("mutant %q: %w", m.Name, err))
			continue
		}
		o := MutantResult{m, noticed}
		outcomes = append(outcomes, o)
		if noticed == "" {
			survivors++
		}
		fmt.Fprintf(out, "%s (%.1f s)\n", o.word(), time.Since(began).Seconds())
	}
	printTable(out, outcomes)
	if survivors > 0 {
		return outcomes, errors.Join(unknown, fmt.Errorf("%w %d of %d mutants", ErrUnnoticed, survivors, len(all)))
	}
	if unknown != nil {
		return outcomes, unknown
	}
	fmt.Fprintf(out, "all %d mutants were noticed\n", len(all))
	return outcomes, nil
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
	if b.sound[key] {
		return nil
	}
	failed, err := b.test(ctx, "", pkg, selection...)
	if err != nil {
		return err
	}
	if failed != "" {
		return fmt.Errorf("a test fails without any mutant: %s", failed)
	}
	b.sound[key] = true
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
