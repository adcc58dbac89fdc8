package mutants

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// player is the package of the command that plays seeds of chaos.
const player = "harness/upkeep/mutants/seeds"

// Exit codes of the player.
const (
	exitFound = 1 // its last line is "seed N: " and the broken invariant
	exitPanic = 2 // a Go panic
)

// chaosLimit is the timeout for all seeds together. The player itself reports a single run
// that hangs.
const chaosLimit = 30 * time.Minute

// play tries a mutant with chaos. If a seed fails, the same seed must pass without the
// mutant.
func (b *bench) play(ctx context.Context, overlay string, first, last uint64) (string, error) {
	found, err := b.seeds(ctx, overlay, first, last)
	if found == "" || err != nil {
		return "", err
	}
	var seed uint64
	if n, _ := fmt.Sscanf(found, "seed %d:", &seed); n == 0 { // a panic, or a run that hangs
		return "chaos: " + found, nil
	}
	without, err := b.seeds(ctx, "", seed, seed)
	if err != nil {
		return "", err
	}
	if without != "" {
		return "", fmt.Errorf("chaos fails without any mutant: %s", without)
	}
	return "chaos " + found, nil
}

// seeds builds the player and runs it. It returns the failure that the player has found, or
// "".
func (b *bench) seeds(ctx context.Context, overlay string, first, last uint64) (string, error) {
	program := filepath.Join(b.scratch, "seeds.exe")
	if err := b.build(ctx, overlay, program, "build", "-o", program, "./"+player); err != nil {
		return "", err
	}
	args := []string{strconv.FormatUint(first, 10), strconv.FormatUint(last, 10)}
	text, err := b.run(ctx, chaosLimit, b.scratch, program, args...)
	var exit *exec.ExitError
	switch {
	case err == nil:
		return "", nil
	case ctx.Err() != nil:
		return "", ctx.Err()
	case errors.As(err, &exit) && exit.ExitCode() == exitFound:
		lines := strings.Split(strings.TrimSpace(text), "\n")
		return lines[len(lines)-1], nil
	case errors.As(err, &exit) && exit.ExitCode() == exitPanic:
		return failedTest(text), nil
	}
	return "", fmt.Errorf("play seeds: %w: %s", err, text)
}
