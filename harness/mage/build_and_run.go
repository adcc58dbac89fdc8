// Package mage builds programs of this module and runs them. Mage targets use it, so that the
// magefile compiles in seconds.
//
// The go command cannot do this itself. go run turns exit code 2 into 1, and does not pass SIGTERM on. go tool takes
// no build tags, and may repeat the SIGINT of a Ctrl-C, which ends the program before it has removed its cluster.
package mage

import (
	"bufio"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path"
	"path/filepath"
	"regexp"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"time"

	"gossiprpc/harness/internal/support/targets"
)

// Mage is the variable that this package sets for the programs that it starts, to the ID of mage's
// process. Their messages then suggest mage targets (see harness/internal/support/commandhint).
const Mage = targets.Mage

// lifeline is the file descriptor of a pipe from mage, which closes when mage's process ends.
const lifeline = 3

// EndWithMage calls end when mage's process ends before this one, for example because it was killed.
// It does nothing if mage has not started this process, and on Windows.
func EndWithMage(end func()) {
	if runtime.GOOS == "windows" || os.Getenv(Mage) != strconv.Itoa(os.Getppid()) {
		return
	}
	syscall.CloseOnExec(lifeline)
	go func() {
		_, _ = io.Copy(io.Discard, os.NewFile(lifeline, "lifeline")) // any end of it means the same
		end()
	}()
}

// Gossiprpc builds and runs the program for users. Without Docker it is built without containers,
// which takes some seconds less.
func Gossiprpc(ctx context.Context, args ...string) error {
	tags := "light"
	if mayUseContainers(ctx) {
		tags = ""
	}
	return program(ctx, "./harness/gossiprpc", tags, args)
}

// engineLimit is how long Docker may take to say whether it has the image.
const engineLimit = 5 * time.Second

// mayUseContainers reports whether a cluster may run in containers: BACKEND asks for them, or it is
// not set, and the image exists or Docker does not answer in time.
func mayUseContainers(ctx context.Context) bool {
	if backend := os.Getenv("BACKEND"); backend != "" || os.Getenv("NODE_IMAGE") != "" {
		return backend != "local" && backend != "sim"
	}
	if _, err := exec.LookPath("docker"); err == nil {
		ctx, cancel := context.WithTimeout(ctx, engineLimit)
		defer cancel()
		image := cmp.Or(os.Getenv("IMAGE"), "gossip")
		if exec.CommandContext(ctx, "docker", "image", "inspect", image).Run() == nil {
			return true
		}
		// An idle Docker Desktop has its images only in the list.
		listed, err := exec.CommandContext(ctx, "docker", "image", "ls", "--quiet", image).Output()
		return err == nil && len(listed) > 0 || ctx.Err() != nil
	}
	_, err := os.Stat("/var/run/docker.sock")
	return err == nil || os.Getenv("DOCKER_HOST") != ""
}

// Upkeep builds harness/internal/dev/targets, and runs one of its targets.
func Upkeep(ctx context.Context, args ...string) error {
	return program(ctx, "./harness/internal/dev/targets", "", args)
}

// program builds a package of the module in the working directory and runs it. If the program
// fails, it has printed its error, and this process ends with the same exit code.
func program(ctx context.Context, pkg, tags string, args []string) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go whenOrphaned(ctx, cancel)
	if err := reports.begin(args); err != nil {
		return fmt.Errorf("add to the report for CI: %w", err)
	}
	file, err := build(ctx, pkg, tags)
	// After a Ctrl-C, mage would wait only 5 s for the program to remove its cluster. Ignore takes the signal from mage.
	signal.Ignore(os.Interrupt)
	ctx, stop := signal.NotifyContext(ctx, os.Interrupt, syscall.SIGTERM)
	defer stop()
	code := 0
	if err == nil {
		code, err = execute(ctx, file, args)
	}
	if errReport := reports.end(args, err); errReport != nil {
		return errors.Join(err, fmt.Errorf("add to the report for CI: %w", errReport))
	}
	switch {
	case code > 0:
		os.Exit(code)
	case ctx.Err() == nil:
	case err == nil:
		os.Exit(0) // mage has not seen the signal, and would start the next target
	default:
		fmt.Fprintln(os.Stderr, "Error: interrupted")
		os.Exit(2)
	}
	return err
}

// launcher is the process of the mage command, which has compiled and started the magefile.
var launcher = os.Getppid()

// whenOrphaned calls end if the launcher ends before ctx. It exits after a SIGTERM without passing the signal on.
func whenOrphaned(ctx context.Context, end func()) {
	for poll := time.Tick(200 * time.Millisecond); os.Getppid() == launcher; {
		select {
		case <-poll:
		case <-ctx.Done():
			return
		}
	}
	end()
}

// execute runs a program that is built. If ctx ends, it asks the program to end, and waits for it.
func execute(ctx context.Context, file string, args []string) (exitCode int, _ error) {
	cmd := exec.CommandContext(ctx, file, args...)
	release, err := tie(cmd)
	if err != nil {
		return 0, err
	}
	defer release()
	cmd.Env = append(cmd.Env, reports.variable(args))
	cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, os.Stdout, os.Stderr
	// After a Ctrl-C at the terminal, the program already has SIGINT, and a second one would end it
	// at once.
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	err = cmd.Run()
	switch state := cmd.ProcessState; {
	case state == nil:
		return 0, err // the program was not started
	case state.Success():
		return 0, nil // after a Ctrl-C, which also closes pages, err is not nil
	}
	return cmd.ProcessState.ExitCode(), err
}

// tie sets cmd up for [EndWithMage]. The caller must call release when cmd has ended.
func tie(cmd *exec.Cmd) (release func(), err error) {
	cmd.Env = append(os.Environ(), Mage+"="+strconv.Itoa(os.Getpid()))
	if runtime.GOOS == "windows" { // no further files can be passed there
		return func() {}, nil
	}
	theirs, ours, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	cmd.ExtraFiles = []*os.File{theirs}
	return func() { _, _ = theirs.Close(), ours.Close() }, nil
}

// build returns the path of the program. The folder is the same each time, so that Go rebuilds only
// what has changed.
func build(ctx context.Context, pkg, tags string) (string, error) {
	root, err := os.Getwd()
	if err != nil {
		return "", err
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		cache = os.TempDir() // there may be no home folder, for example in a container
	}
	sum := sha256.Sum256([]byte(root))
	file := filepath.Join(cache, "gossiprpc", hex.EncodeToString(sum[:6]), tags, path.Base(pkg))
	if runtime.GOOS == "windows" {
		file += ".exe"
	}
	cmd := exec.CommandContext(ctx, "go", "build", "-v", "-tags", tags, "-o", file, pkg)
	cmd.Env = append([]string{"GOGC=400"}, os.Environ()...) // the compiler is faster if it collects garbage less often
	printed, err := cmd.StderrPipe()
	if err != nil {
		return "", err
	}
	if err := cmd.Start(); err != nil {
		return "", fmt.Errorf("build %s: %w", pkg, err)
	}
	mistakes := progress(os.Stderr, printed, path.Base(pkg))
	if err := cmd.Wait(); err != nil {
		return "", fmt.Errorf("build %s: %w\n%s", pkg, err, mistakes)
	}
	return file, nil
}

// compiled matches the line that go build -v prints for a package that it compiles.
var compiled = regexp.MustCompile(`^[\w.~/-]+$`)

// progress reads the messages of go build -v. It prints which modules are downloaded. When the first
// package is compiled, it says what is being built. On a terminal, it then counts the packages. It
// returns all other messages.
func progress(out *os.File, printed io.Reader, program string) (mistakes string) {
	info, err := out.Stat()
	counts := err == nil && info.Mode()&os.ModeCharDevice != 0 && os.Getenv("TERM") != "dumb"
	var rest strings.Builder
	packages := 0
	for lines := bufio.NewScanner(printed); lines.Scan(); {
		if strings.HasPrefix(lines.Text(), "go: downloading ") {
			fmt.Fprintln(out, lines.Text())
			continue
		}
		if !compiled.MatchString(lines.Text()) {
			fmt.Fprintln(&rest, lines.Text())
			continue
		}
		packages++
		if counts {
			fmt.Fprintf(out, "\rbuilding %s, up to a minute the first time: %d packages", program, packages)
		} else if packages == 1 {
			fmt.Fprintf(out, "building %s, up to a minute the first time\n", program)
		}
	}
	if counts && packages > 0 {
		fmt.Fprintln(out)
	}
	return strings.TrimSpace(rest.String())
}
