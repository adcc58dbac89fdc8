//go:build unix

package member_test

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"gossiprpc/gossipnode/member"
	"gossiprpc/internal/needs"
)

// TestProgramOfThePageLeaves ends the program of docs/LIBRARY.md as Kubernetes ends a pod.
func TestProgramOfThePageLeaves(t *testing.T) {
	needs.Seconds(t)
	needs.Processes(t)
	page, err := os.ReadFile("../../docs/LIBRARY.md")
	if err != nil {
		t.Fatal(err)
	}
	source, program := strings.TrimPrefix(strings.Split(string(page), "```")[1], "go"), filepath.Join(t.TempDir(), "main")
	if err := os.WriteFile(program+".go", []byte(source), 0o600); err != nil {
		t.Fatal(err)
	}
	build := exec.CommandContext(t.Context(), "go", "build", "-o", program, program+".go")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	first := join(t, member.Config{Name: "127.0.0.1:0"})
	pod := exec.CommandContext(t.Context(), program, "127.0.0.1:0", first.Name())
	out, err := pod.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := pod.Start(); err != nil {
		t.Fatal(err)
	}
	defer time.AfterFunc(time.Minute, func() { t.Error("the program hangs", pod.Process.Kill()) }).Stop()
	if _, err := out.Read(make([]byte, 1)); err != nil || next(t, first).State != member.Joined {
		t.Fatalf("the program has not joined: %v", err)
	}
	if err := errors.Join(pod.Process.Signal(syscall.SIGTERM), pod.Wait()); err != nil {
		t.Fatal(err)
	}
	if e := next(t, first); e.State != member.Left {
		t.Errorf("the program is %v, want left", e.State)
	}
}
