//go:build unix

package mage

import (
	"bufio"
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"gossiprpc/internal/needs"
)

// TestReportAfterASignal ends the real mage during its second target. The first run must stay in the report.
func TestReportAfterASignal(t *testing.T) {
	needs.Minutes(t)
	runs, script := t.TempDir(), filepath.Join(t.TempDir(), "waits.txt")
	waits := "cluster 3 rr\nkill node2\n" + strings.Repeat("exec sleep 0.1\nexpect rules\n", 600)
	if err := os.WriteFile(script, []byte(waits), 0o600); err != nil {
		t.Fatal(err)
	}
	command := compileMage(t, runs)
	for _, signal := range []syscall.Signal{syscall.SIGKILL, syscall.SIGTERM, syscall.SIGINT} {
		for whom, sign := range map[string]int{"mage": 1, "its group": -1} {
			mage := command("scenario:single", "rr", "4", "scenario:run", script)
			mage.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
			out, err := mage.StdoutPipe()
			if err != nil {
				t.Fatal(err)
			}
			if err := mage.Start(); err != nil {
				t.Fatal(err)
			}
			for lines := bufio.NewScanner(out); !strings.Contains(lines.Text(), "kill node2"); {
				if !lines.Scan() {
					t.Fatalf("the second target has not started: %v", mage.Wait())
				}
			}
			if err := syscall.Kill(sign*mage.Process.Pid, signal); err != nil {
				t.Fatal(err)
			}
			if _, err := io.Copy(io.Discard, out); err != nil { // the pipe ends with the last process that has it
				t.Fatal(err)
			}
			ended := mage.Wait()
			text, err := os.ReadFile(filepath.Join(runs, "junit.xml"))
			if strings.Count(string(text), `name="single, 4`) != 1 || !strings.Contains(string(text), "<error") {
				t.Errorf("%s %v: %v, %v; want the first run and an error in:\n%s", whom, signal, ended, err, text)
			}
		}
	}
}
