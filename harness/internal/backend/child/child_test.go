package child

import (
	"bufio"
	"errors"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"go.uber.org/goleak"

	"gossiprpc/internal/needs"
)

// The test binary plays the other programs when this variable says so.
const roleVariable = "CHILD_TEST_ROLE"

func TestMain(m *testing.M) {
	switch os.Getenv(roleVariable) {
	case "echo":
		_, _ = io.Copy(os.Stdout, os.Stdin)
		os.Exit(7)
	case "deaf": // lives on when its input or its terminal ends, but not for ever
		signal.Ignore(syscall.SIGHUP)
		_, _ = os.Stdout.WriteString("deaf\n")
		<-time.After(time.Minute)
	case "shell": // starts another program; ends at once if it is told so
		cmd := role("deaf")
		cmd.Stdout = os.Stdout
		if cmd.Start() != nil {
			os.Exit(1)
		}
		if len(os.Args) == 1 {
			_ = cmd.Wait()
		}
	case "harness":
		playHarness()
	default:
		goleak.VerifyTestMain(m)
	}
}

// playHarness starts two children that hold its standard output open, and pauses one of them. When a
// process ends that has paused children, the kernel may send them and their guard a SIGHUP.
func playHarness() {
	for i := range 2 {
		cmd := role("deaf")
		cmd.Stderr = os.Stdout
		p, err := Start(cmd)
		if err == nil {
			_, err = p.Out.ReadString('\n')
		}
		if err == nil && i == 0 && runtime.GOOS != "windows" {
			g, _ := guard()
			err = errors.Join(p.Process.Signal(Stop), g.Process.Signal(syscall.SIGHUP))
		}
		if err != nil {
			os.Exit(1)
		}
	}
	_, _ = os.Stdout.WriteString("started\n")
	<-time.After(time.Minute)
}

func role(name string) *exec.Cmd {
	cmd := exec.Command(os.Args[0])
	cmd.Env = append(os.Environ(), roleVariable+"="+name)
	return cmd
}

// TestChildrenEndWithAKilledHarness reads a pipe that ends when the harness and both children have.
func TestChildrenEndWithAKilledHarness(t *testing.T) {
	needs.Processes(t)
	if shell, err := exec.LookPath("sh"); err == nil && hasGroups { // on a busy machine, the guard is slow to start
		folder := t.TempDir()
		slow := "#!" + shell + "\nsleep 0.5\nexec " + shell + ` "$@"`
		if err := os.WriteFile(filepath.Join(folder, "sh"), []byte(slow), 0o700); err != nil {
			t.Fatal(err)
		}
		t.Setenv("PATH", folder+":"+os.Getenv("PATH"))
	}
	harness := role("harness")
	out, err := harness.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := harness.Start(); err != nil {
		t.Fatal(err)
	}
	lines := bufio.NewReader(out)
	if line, err := lines.ReadString('\n'); err != nil || line != "started\n" {
		t.Fatalf("%q, %v", line, err)
	}
	if err := harness.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	defer time.AfterFunc(20*time.Second, func() { _ = out.Close() }).Stop() // a paused child would never end
	if _, err := io.ReadAll(lines); err != nil {
		t.Errorf("the children have lived on for 20 s: %v", err)
	}
	_ = harness.Wait() // killed, as it should be
}

func TestAskAndEnd(t *testing.T) {
	needs.Processes(t)
	p, err := Start(role("echo"))
	if err != nil {
		t.Fatal(err)
	}
	for _, line := range []string{"one", "two"} {
		if answer, err := p.Ask(line); err != nil || string(answer) != line+"\n" {
			t.Errorf("%q answers %q, %v", line, answer, err)
		}
	}
	var status *exec.ExitError
	for range 2 {
		if err := p.End(); !errors.As(err, &status) || status.ExitCode() != 7 {
			t.Errorf("end: %v, want exit status 7", err)
		}
	}
	if _, err := p.Ask("three"); err == nil || !strings.Contains(err.Error(), "does not answer") {
		t.Errorf("a program that has ended: %v", err)
	}
}

func TestSignals(t *testing.T) {
	needs.Processes(t)
	p, err := Start(role("deaf"))
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range []os.Signal{Stop, Continue} {
		switch err := p.Process.Signal(s); {
		case runtime.GOOS == "windows" && !errors.Is(err, errors.ErrUnsupported):
			t.Errorf("%v: %v, want %v", s, err, errors.ErrUnsupported)
		case runtime.GOOS != "windows" && err != nil:
			t.Errorf("%v: %v", s, err)
		}
	}
	select {
	case <-p.Ended:
		t.Error("it has ended before it was killed")
	default:
	}
	if err := p.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	if err := p.End(); err == nil || runtime.GOOS != "windows" && p.ProcessState.String() != "signal: killed" {
		t.Errorf("%v, status %q", err, p.ProcessState)
	}
}

// TestTreesEndAsAWhole reads a pipe that ends when a program and the one that it has started have.
func TestTreesEndAsAWhole(t *testing.T) {
	needs.Source(t)
	if !hasGroups {
		t.Skip("no process groups here")
	}
	for name, args := range map[string][]string{"killed": nil, "ended by itself": {"at once"}} {
		cmd := role("shell")
		cmd.Args = append(cmd.Args, args...)
		p, err := StartTree(cmd)
		if err != nil {
			t.Fatal(err)
		}
		if args == nil {
			if line, err := p.Out.ReadString('\n'); err != nil || line != "deaf\n" {
				t.Fatalf("%s: %q, %v", name, line, err)
			}
			if err := errors.Join(p.Signal(Stop), p.Signal(Continue), p.Signal(os.Kill)); err != nil {
				t.Errorf("%s: %v", name, err)
			}
		}
		began := time.Now()
		if _, err := io.ReadAll(p.Out); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		if took := time.Since(began); took > 20*time.Second {
			t.Errorf("%s: the other program lived on for %v", name, took)
		}
		_ = p.End() // killed, as it should be
		if err := p.Signal(os.Kill); !errors.Is(err, os.ErrProcessDone) {
			t.Errorf("%s: signal to an ended program: %v", name, err)
		}
	}
}

func TestStartOfNothing(t *testing.T) {
	needs.Processes(t)
	missing := exec.Command(filepath.Join(t.TempDir(), "missing"))
	for _, start := range []func(*exec.Cmd) (*Process, error){Start, StartTree} {
		if _, err := start(missing); err == nil || !strings.Contains(err.Error(), "start missing") {
			t.Errorf("start of a missing program: %v", err)
		}
		missing = exec.Command(missing.Path)
	}
}
