package mutants

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// RandomResult is the result of a random run.
type RandomResult struct {
	Tried     int
	Unnoticed []Mutant // without those that are explained
	Explained int      // number of unnoticed mutants that the list explains as equal
	Broken    int      // number of mutants that do not compile, which are not in Tried
}

// Random tries random changes to the package in the folder pkg with the package's own tests,
// until count of them have compiled. The changes depend on the seed. Random prints its
// progress, and then the unnoticed mutants in the format of the list. Changes that known
// lists as equal count as explained.
func (t Trial) Random(
	ctx context.Context, out io.Writer, pkg string, count int, seed uint64, known []Mutant,
) (tally RandomResult, err error) {
	edits, texts, err := sites(t.Root, pkg)
	if err != nil {
		return tally, err
	}
	b, clear, err := newWorkspace(t.Root, t.Limit)
	if err != nil {
		return tally, err
	}
	defer func() { err = errors.Join(err, clear()) }()
	fmt.Fprintf(out, "without a mutant, %s\n", pkg)
	if err := b.control(ctx, pkg); err != nil {
		return tally, err
	}
	r := rand.New(rand.NewPCG(seed, 0))
	r.Shuffle(len(edits), func(i, k int) { edits[i], edits[k] = edits[k], edits[i] })
	began := time.Now()
	for _, e := range edits {
		if tally.Tried == count {
			break
		}
		m := e.mutant(texts[e.file])
		switch noticed, err := b.notice(ctx, m, texts[e.file]); {
		case ctx.Err() != nil:
			tally.print(out, pkg, time.Since(began))
			return tally, fmt.Errorf("stopped after %d of %d mutants: %w", tally.Tried, count, ctx.Err())
		case errors.Is(err, errBuild):
			tally.Broken++
			continue
		case err != nil:
			return tally, err
		case noticed != "":
			fmt.Fprintf(out, "%d of %d, %s: %s\n", tally.Tried+1, count, m.Name, noticed)
		case m.explained(known, texts[e.file]):
			fmt.Fprintf(out, "%d of %d, %s: equal, as the list explains\n", tally.Tried+1, count, m.Name)
			tally.Explained++
		default:
			fmt.Fprintf(out, "%d of %d, %s: UNNOTICED\n%s", tally.Tried+1, count, m.Name, m)
			tally.Unnoticed = append(tally.Unnoticed, m)
		}
		tally.Tried++
	}
	tally.print(out, pkg, time.Since(began))
	return tally, nil
}

// notice runs a package's own tests with one of its mutants.
func (b *workspace) notice(ctx context.Context, m Mutant, text string) (string, error) {
	text, err := m.apply(text)
	if err != nil {
		return "", err
	}
	overlay, err := b.overlay(m.File, text)
	if err != nil {
		return "", err
	}
	return b.test(ctx, overlay, m.Room())
}

// explained reports whether known has the same change, with the reason why it is equal.
func (m Mutant) explained(known []Mutant, text string) bool {
	changed, err := m.apply(text)
	return err == nil && slices.ContainsFunc(known, func(k Mutant) bool {
		if k.Equal == "" || k.File != m.File {
			return false
		}
		same, err := k.apply(text)
		return err == nil && same == changed
	})
}

// String returns the mutant in the format of the list.
func (m Mutant) String() string {
	var s strings.Builder
	fmt.Fprintf(&s, "mutant: %s\nrule: %s\nfile: %s\n", m.Name, m.Rule, m.File)
	for i, h := range m.Hunks {
		if i > 0 {
			s.WriteString("@@\n")
		}
		for line := range strings.Lines(h.Old) {
			s.WriteString("-" + line)
		}
		for line := range strings.Lines(h.New) {
			s.WriteString("+" + line)
		}
	}
	return s.String()
}

func (t RandomResult) print(out io.Writer, pkg string, took time.Duration) {
	fmt.Fprintf(out, "\n%s: %d changes that compile, in %.0f s\n", pkg, t.Tried, took.Seconds())
	for _, m := range t.Unnoticed {
		fmt.Fprintf(out, "\n%s", m)
	}
	if t.Tried > 0 {
		share := 100 * float64(len(t.Unnoticed)) / float64(t.Tried)
		fmt.Fprintf(out, "\n%d unnoticed, %.1f %%; %d more are equal, as the list explains\n",
			len(t.Unnoticed), share, t.Explained)
	}
}
