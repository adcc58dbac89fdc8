package mutants

import (
	"context"
	"errors"
	"hash/crc32"
	"io"
	"runtime"
	"slices"
	"time"

	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/support/tools"
)

// testLimit is the timeout for the tests of one package. The slowest take some seconds, and a
// minute on a machine with ten times as much work as it can do.
const testLimit = 3 * time.Minute

// unknownResultError is an error with the exit code 2: the result is unknown.
type unknownResultError struct{ error }

func (unknownResultError) ExitStatus() int { return 2 }

func (u unknownResultError) Unwrap() error { return u.error }

// TryListed tries the listed mutants whose names match MUTANTS.
func TryListed(ctx context.Context, out io.Writer, v settings.Values) error {
	all, err := Read(List, "list")
	if err != nil {
		return unknownResultError{err}
	}
	some := slices.DeleteFunc(all, func(m Mutant) bool { return !v.Mutants.MatchString(m.Name) })
	if len(some) == 0 {
		return settings.Wrongf("MUTANTS=%s: no mutant has such a name", v.Mutants)
	}
	t := Trial{Root: ".", Limit: testLimit, First: v.FirstSeed, Last: v.LastSeed, together: runtime.NumCPU()}
	_, err = t.Kept(ctx, out, some)
	return sure(err)
}

// sampled is the number of mutants that [Sample] tries.
const sampled = 6

// Sample tries a few listed mutants, because CI has no time for all of them. The commit chooses them, so the same
// commit always has the same result, and each mutant has its turn.
func Sample(ctx context.Context, out io.Writer) error {
	all, err := Read(List, "list")
	if err != nil {
		return unknownResultError{err}
	}
	commit, err := tools.Output(ctx, "git", "rev-parse", "HEAD")
	if err != nil {
		return unknownResultError{err}
	}
	_, err = Trial{Root: ".", Limit: testLimit, First: 1, Last: 200}.Kept(ctx, out, sample(all, commit))
	return sure(err)
}

// sample returns the mutants that a commit chooses. They are neighbours in the list, so they need few packages.
func sample(all []Mutant, commit string) []Mutant {
	first := int(crc32.ChecksumIEEE([]byte(commit)) % uint32(len(all)))
	return slices.Concat(all[first:], all[:first])[:min(sampled, len(all))]
}

func sure(err error) error {
	if err == nil || errors.Is(err, ErrUnnoticed) {
		return err
	}
	return unknownResultError{err}
}
