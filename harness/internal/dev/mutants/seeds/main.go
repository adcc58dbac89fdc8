// Command seeds runs seeds of chaos and stops at the first that breaks an invariant. Its
// arguments are the first and the last seed. If a seed fails, the last line names it and the
// exit code is 1. The exit code is 3 if the seeds cannot be run. To try a mutant, build
// this command with it.
package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"strconv"
	"time"

	"gossiprpc/harness/internal/chaos"
	"gossiprpc/harness/internal/chaos/hunt"
)

const (
	exitFound = 1
	exitUnfit = 3 // 2 is the code of a panic
)

// stuck is how long no run may end before one of them counts as hanging. A run takes tens of
// milliseconds.
const stuck = 2 * time.Minute

func main() { os.Exit(run(context.Background(), os.Args[1:], os.Stdout)) }

func run(ctx context.Context, args []string, out io.Writer) int {
	first, last, err := span(args)
	if err != nil {
		fmt.Fprintln(out, err)
		return exitUnfit
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	watch := time.AfterFunc(stuck, func() {
		fmt.Fprintf(out, "no run has ended for %v\n", stuck)
		os.Exit(exitFound)
	})
	defer watch.Stop()
	t := hunt.Hunt(ctx, first, last, chaos.Detector{}, func(o chaos.Outcome, _ chaos.Tally) {
		watch.Reset(stuck)
		if o.Failure != nil {
			cancel()
		}
	})
	switch {
	case len(t.Findings) > 0:
		fmt.Fprintf(out, "seed %d: %s\n", t.Findings[0].Plan.Seed, t.Findings[0].Failure.Invariant)
		return exitFound
	case t.Interruption != nil:
		fmt.Fprintln(out, t.Interruption)
		return exitUnfit
	}
	return 0
}

func span(args []string) (first, last uint64, err error) {
	if len(args) != 2 {
		return 0, 0, fmt.Errorf("%d arguments, want FIRST LAST", len(args))
	}
	if first, err = strconv.ParseUint(args[0], 10, 64); err != nil {
		return 0, 0, fmt.Errorf("first seed: %w", err)
	}
	if last, err = strconv.ParseUint(args[1], 10, 64); err != nil {
		return 0, 0, fmt.Errorf("last seed: %w", err)
	}
	return first, last, nil
}
