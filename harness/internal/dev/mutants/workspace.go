package mutants

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"gossiprpc/harness/internal/support/tools"
	"gossiprpc/harness/mage"
	"gossiprpc/internal/needs"
)

// workspace builds and runs mutants in a scratch folder.
type workspace struct {
	root    string // root folder of the module
	scratch string
	limit   time.Duration // timeout for the tests of one package
	flags   map[string][]string
	sound   *sync.Map // the selections of tests that have passed without a mutant
	built   int
}

// newWorkspace returns a workspace for the module at root, and a function that removes its scratch
// folder.
func newWorkspace(root string, limit time.Duration) (*workspace, func() error, error) {
	root, err := filepath.Abs(root)
	if err != nil {
		return nil, nil, err
	}
	scratch, err := os.MkdirTemp("", "mutants-")
	if err != nil {
		return nil, nil, err
	}
	b := &workspace{root: root, scratch: scratch, limit: limit, flags: map[string][]string{}, sound: new(sync.Map)}
	return b, func() error { return os.RemoveAll(scratch) }, nil
}

// overlay writes a changed file to the scratch folder. It returns the name of the overlay
// file with which the go command builds the changed file in place of the original.
func (b *workspace) overlay(file, text string) (string, error) {
	b.built++
	name := filepath.Join(b.scratch, strconv.Itoa(b.built))
	if err := os.WriteFile(name+".go", []byte(text), 0o600); err != nil {
		return "", err
	}
	replace := map[string]string{filepath.Join(b.root, filepath.FromSlash(file)): name + ".go"}
	list, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		return "", err
	}
	return name + ".json", os.WriteFile(name+".json", list, 0o600)
}

// test runs the tests of the package in the folder pkg, with an overlay unless that is
// empty. It returns the test that has failed, or "" if none has.
func (b *workspace) test(ctx context.Context, overlay, pkg string, more ...string) (string, error) {
	flags, err := b.testFlags(ctx, pkg)
	if err != nil {
		return "", err
	}
	program := filepath.Join(b.scratch, path.Base(pkg)+".test")
	if overlay == "" { // many control runs share this program
		program = filepath.Join(b.scratch, "control", filepath.FromSlash(pkg)+".test")
	} else {
		defer os.Remove(program)
	}
	if _, err := os.Stat(program); err != nil {
		if err := b.build(ctx, overlay, program, "test", "-c", "-vet=off", "-o", program, "./"+pkg); err != nil {
			return "", err
		}
	}
	if _, err := os.Stat(program); errors.Is(err, os.ErrNotExist) {
		return "", nil // the package has no tests
	}
	flags = slices.Concat([]string{"-test.failfast", "-test.timeout=" + b.limit.String()}, flags, more)
	text, err := b.run(ctx, b.limit+grace, filepath.Join(b.root, filepath.FromSlash(pkg)), program, flags...)
	if err == nil {
		return "", nil
	}
	if onlySlow(text, b.limit) {
		return "", fmt.Errorf("the tests of %s take over %v; want a mutant that names its test", pkg, b.limit)
	}
	return pkg + ": " + failedTest(text), ctx.Err()
}

// runningTest matches a test that Go lists after a timeout, with the time for which it has run.
var runningTest = regexp.MustCompile(`(?m)^\t\t\S+ \((\w+)\)$`)

// onlySlow reports whether a test program's output shows a timeout in which no test hung. Such a timeout says nothing
// about the mutant.
func onlySlow(text string, limit time.Duration) bool {
	running := runningTest.FindAllStringSubmatch(text, -1)
	hangs := func(test []string) bool {
		took, err := time.ParseDuration(test[1])
		return err == nil && took >= limit/2
	}
	return strings.HasPrefix(failedTest(text), "panic: test timed out") && len(running) > 0 &&
		!slices.ContainsFunc(running, hangs)
}

// build runs the go command with an overlay.
func (b *workspace) build(ctx context.Context, overlay, program, verb string, args ...string) error {
	if err := os.Remove(program); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	if overlay != "" {
		args = append([]string{"-overlay", overlay}, args...)
	}
	// Most of the time of a mutant is its build, which is faster without debug information and with less collection.
	args = append([]string{verb, "-gcflags=-dwarf=false", "-ldflags=-s -w"}, args...)
	if _, err := tools.OutputIn(ctx, b.root, []string{"GOGC=400"}, "go", args...); err != nil {
		return errors.Join(ctx.Err(), fmt.Errorf("does not compile: %w", err))
	}
	return nil
}

// grace is how long a program may take to end itself after its timeout.
const grace = 10 * time.Second

// bounded is a shell script that runs its arguments with at most 4 GiB of memory, if the
// system supports the limit. A mutant may loop for ever and allocate memory.
const bounded = `ulimit -v 4194304 2>/dev/null; exec "$0" "$@"`

// run runs a program with a timeout, and returns its output.
func (b *workspace) run(ctx context.Context, limit time.Duration, dir, program string, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	if runtime.GOOS != "windows" {
		program, args = "sh", append([]string{"-c", bounded, program}, args...)
	}
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Dir, cmd.WaitDelay = dir, grace
	// A mutant meets the same tests under each target, and with any of its settings.
	cmd.Env = append(cmd.Environ(), needs.Long+"=on", needs.All+"=", mage.Mage+"=", "MUTANTS=", "SEED=", "SEEDS=")
	text, err := cmd.CombinedOutput()
	return string(text), err
}

// testFlags returns additional flags for the tests of a package. With them, property tests
// draw the same values in each run.
func (b *workspace) testFlags(ctx context.Context, pkg string) ([]string, error) {
	if flags, ok := b.flags[pkg]; ok {
		return flags, nil
	}
	imports := `{{join .TestImports "\n"}}{{"\n"}}{{join .XTestImports "\n"}}`
	text, err := tools.OutputIn(ctx, b.root, nil, "go", "list", "-f", imports, "./"+pkg)
	if err != nil {
		return nil, err
	}
	var flags []string
	if strings.Contains(text, "pgregory.net/rapid") {
		flags = []string{"-rapid.seed=1"}
	}
	b.flags[pkg] = flags
	return flags, nil
}

// failedTest returns the name of the failed test in a test program's output, or the panic's
// message.
func failedTest(text string) string {
	panicked := ""
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		if name, ok := strings.CutPrefix(line, "--- FAIL: "); ok {
			name, _, _ = strings.Cut(name, " ")
			return name
		}
		if panicked == "" && (strings.HasPrefix(line, "panic: ") || strings.HasPrefix(line, "fatal error: ")) {
			panicked = line
		}
	}
	return cmp.Or(panicked, "fails")
}

// seedsPackage is the package of the command that runs seeds of chaos.
const seedsPackage = "harness/internal/dev/mutants/seeds"

// Exit codes of that command.
const (
	exitFound = 1 // its last line is "seed N: " and the broken invariant
	exitPanic = 2 // a Go panic
)

// chaosLimit is the timeout for all seeds together. The command itself reports a single run
// that hangs.
const chaosLimit = 30 * time.Minute

// tryChaos tries a mutant with chaos. If a seed fails, the same seed must pass without the
// mutant.
func (b *workspace) tryChaos(ctx context.Context, overlay string, first, last uint64) (string, error) {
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

// seeds builds that command and runs it. It returns the failure that it has found, or
// "".
func (b *workspace) seeds(ctx context.Context, overlay string, first, last uint64) (string, error) {
	program := filepath.Join(b.scratch, "seeds.exe")
	if err := b.build(ctx, overlay, program, "build", "-o", program, "./"+seedsPackage); err != nil {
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
