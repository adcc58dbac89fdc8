package program

import (
	"bufio"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"testing"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/detector"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/local"
	"gossiprpc/harness/internal/experiments/advise"
	"gossiprpc/internal/needs"
)

// TestAdvice asks for advice with and without a monitor, and runs the commands that it prints.
func TestAdvice(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("needs a Unix shell and signals")
	}
	needs.Seconds(t)
	needs.Processes(t)
	for _, monitor := range []string{"on", "off"} {
		t.Run(monitor, func(t *testing.T) {
			cmd := started(t, "advise", "--nodes", "4", "--within", "10s", "--pause", "2s", "--effort", "0.1", "--monitor", monitor)
			text, err := cmd.CombinedOutput()
			if err != nil {
				t.Fatalf("%v\n%s", err, text)
			}
			advice := string(text)
			startProcesses(t, cmd.Args[0], advice)
			runScriptCommands(t, cmd.Dir, cmd.Args[0], advice)
			if monitor == "off" {
				compileSettings(t, advice)
			}
		})
	}
}

// TestAdviceOfPhi runs the commands that are printed if phi is the best detector.
func TestAdviceOfPhi(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("needs a Unix shell and signals")
	}
	needs.Seconds(t)
	needs.Processes(t)
	brr, _ := catalog.ByName("brr")
	for _, alone := range []bool{false, true} {
		c := advise.Candidate{Parameters: catalog.DefaultParameters(brr), Judges: harness.JudgesOf(false, alone)}
		c.Freshness, c.Detector = protocol.Emission, detector.Settings{Rule: detector.Phi, Threshold: 1}
		advice := c.Processes()
		if n := strings.Count(advice, "--detector phi"); n != 2 {
			t.Errorf("%d commands set phi, want those of two nodes:\n%s", n, advice)
		}
		startProcesses(t, os.Args[0], advice)
	}
}

// startProcesses starts the processes in the advice, and waits until the last one knows the other node.
func startProcesses(t *testing.T, program, advice string) {
	t.Helper()
	needs.Processes(t)
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	ports := freePorts(t, "5001", "5002", "8000", "9000")
	var last *bufio.Scanner
	for line := range strings.Lines(advice) {
		command, ok := strings.CutPrefix(line, "  "+program)
		if !ok {
			continue
		}
		cmd := exec.CommandContext(ctx, "sh", "-c", "exec "+program+ports.Replace(command))
		cmd.Dir, cmd.Env = t.TempDir(), append(os.Environ(), asProgram+"=1")
		out, err := cmd.StdoutPipe()
		if err != nil {
			t.Fatal(err)
		}
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		defer func() { stop(); _ = cmd.Wait() }()
		last = bufio.NewScanner(out)
	}
	if last == nil {
		t.Fatalf("no process in\n%s", advice)
	}
	late := time.AfterFunc(time.Minute, stop)
	defer late.Stop()
	for last.Scan() {
		if strings.Contains(last.Text(), "knows 1 other") {
			return
		}
	}
	t.Errorf("the last node has not joined with the commands in\n%s", advice)
}

// freePorts returns a replacer of ports by free ones.
func freePorts(t *testing.T, ports ...string) *strings.Replacer {
	t.Helper()
	free, err := local.FreePorts(t.Context(), len(ports))
	if err != nil {
		t.Fatal(err)
	}
	var pairs []string
	for i, port := range ports {
		pairs = append(pairs, port, strconv.Itoa(free[i]))
	}
	return strings.NewReplacer(pairs...)
}

// runScriptCommands runs the commands of the advice that use its script, in the folder of that script.
func runScriptCommands(t *testing.T, dir, program, advice string) {
	t.Helper()
	needs.Processes(t)
	for command, want := range map[string]string{" scenario ": "passed", " measure ": "measure-advice.png"} {
		_, rest, _ := strings.Cut(advice, "\n"+program+command)
		arguments, _, _ := strings.Cut(rest, "\n")
		cmd := exec.CommandContext(t.Context(), "sh", "-c", program+command+arguments)
		cmd.Dir, cmd.Env = dir, append(os.Environ(), asProgram+"=1", "REPEAT=1")
		// A row of measure may miss a requirement, which gives the exit code 1.
		if out, err := cmd.CombinedOutput(); !strings.Contains(string(out), want) || command == " scenario " && err != nil {
			t.Errorf("%s%s: %v\n%s", command, arguments, err, out)
		}
	}
}

// compileSettings compiles the settings for Go programs.
func compileSettings(t *testing.T, advice string) {
	t.Helper()
	_, config, found := strings.Cut(advice, "  member.Config{")
	config, _, _ = strings.Cut(config, "\n  }")
	file := filepath.Join(t.TempDir(), "main.go")
	program := "package main\n\nimport (\n\t\"time\"\n\n\t\"gossiprpc/gossipnode/member\"\n)\n\nfunc main() {\n" +
		"\tif err := (member.Config{" + config + "\n\t}).Validate(); err != nil {\n\t\tpanic(err)\n\t}\n}\n"
	if err := os.WriteFile(file, []byte(program), 0o600); err != nil {
		t.Fatal(err)
	}
	if out, err := exec.CommandContext(t.Context(), "go", "run", file).CombinedOutput(); err != nil || !found {
		t.Errorf("%v\n%s\n%s", err, out, program)
	}
}
