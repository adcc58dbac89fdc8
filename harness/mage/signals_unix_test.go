//go:build unix

package mage

import (
	"bufio"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"gossiprpc/internal/needs"
)

// TestSignalsToMage runs the real mage, with a program that takes long to clean up.
func TestSignalsToMage(t *testing.T) {
	needs.Seconds(t)
	needs.Processes(t)
	t.Setenv("MAGEFILE_CACHE", t.TempDir())
	run := func(cleanup string, send func(pid int) error) (code int) {
		t.Helper()
		out, in, err := os.Pipe()
		if err != nil {
			t.Fatal(err)
		}
		defer out.Close()
		mage := exec.Command("go", "tool", "mage", "-d", filepath.Join("testdata", "slow"), "run", cleanup)
		mage.Stdout, mage.Stderr, mage.SysProcAttr = in, in, &syscall.SysProcAttr{Setpgid: true}
		if err := mage.Start(); err != nil {
			t.Fatal(err)
		}
		defer func() { _ = syscall.Kill(-mage.Process.Pid, syscall.SIGKILL) }()
		_, _ = in.Close(), out.SetReadDeadline(time.Now().Add(5*time.Minute))
		lines := bufio.NewReader(out)
		if said, err := lines.ReadString('!'); err != nil {
			t.Fatalf("the program has not started: %s, %v", said, err)
		}
		if err := send(mage.Process.Pid); err != nil {
			t.Fatal(err)
		}
		_ = out.SetReadDeadline(time.Now().Add(30 * time.Second))
		said, err := io.ReadAll(lines) // the pipe ends with the last process that has it
		if err != nil || !strings.HasSuffix(string(said), "cleaned up\n") || strings.Contains(string(said), "timeout") {
			t.Errorf("after the signal: %q, %v; want the program's own last line", said, err)
			return -1
		}
		_ = mage.Wait()
		return mage.ProcessState.ExitCode()
	}
	for _, cancel := range []syscall.Signal{syscall.SIGTERM, syscall.SIGHUP} {
		if code := run("100ms", func(pid int) error { return syscall.Kill(pid, cancel) }); code != 2 {
			t.Errorf("exit code %d after the signal %q, want 2", code, cancel)
		}
	}
	if code := run("5.5s", func(pid int) error { return syscall.Kill(-pid, syscall.SIGINT) }); code != 2 {
		t.Errorf("exit code %d after Ctrl-C, want 2", code)
	}
}
