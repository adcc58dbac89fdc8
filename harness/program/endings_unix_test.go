//go:build unix

package program

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"testing"

	"gossiprpc/internal/needs"
)

// Ctrl-C and a closed terminal reach the whole pipeline, so the reader of the output ends with the command. Without a
// signal, the reader is head.
func TestFinishedRunsSurviveEachEnding(t *testing.T) {
	needs.Seconds(t)
	var running sync.WaitGroup
	defer running.Wait()
	for _, c := range []struct{ args, finished, file string }{
		{"scenario all --backend sim --nodes 48 --together 1", `^pass$`, "runs/junit.xml"},
		{"measure single --backend sim --repeat 1000 --nodes 48", `: [1-9]\d* of \d+ runs`, "figures/measure-single-runs.csv"},
		{"compare rr brr --repeat 1000", `: [1-9]\d* of \d+ runs`, "figures/compare-8-conditions-runs.csv"},
	} {
		for signal, code := range map[syscall.Signal]int{syscall.SIGINT: 2, syscall.SIGTERM: 2, syscall.SIGHUP: 2, 0: 141} {
			test := func(t *testing.T) {
				cmd := started(t, strings.Fields(c.args)...)
				cmd.Env = append(cmd.Env, "GOMAXPROCS=1") // a run that overtakes the first seed would be left out
				output := startUntil(t, cmd, regexp.MustCompile(c.finished))
				if err := errors.Join(cmd.Process.Signal(signal), output.Close()); err != nil {
					t.Fatal(err)
				}
				if err := cmd.Wait(); cmd.ProcessState.ExitCode() != code {
					t.Errorf("ended with %v, want exit code %d", err, code)
				}
				if text, err := os.ReadFile(filepath.Join(cmd.Dir, c.file)); strings.Count(string(text), "\n") < 2 {
					t.Errorf("%s has %q, %v, want the finished runs", c.file, text, err)
				}
			}
			running.Go(func() { t.Run(fmt.Sprint(strings.Fields(c.args)[0], "/", signal), test) })
		}
	}
}

// startUntil starts a command with both outputs in one pipe, and reads it until a line matches.
func startUntil(t *testing.T, cmd *exec.Cmd, line *regexp.Regexp) io.Closer {
	t.Helper()
	output, err := cmd.StdoutPipe()
	if cmd.Stderr = cmd.Stdout; err == nil {
		err = cmd.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	var read strings.Builder
	for lines := bufio.NewScanner(output); lines.Scan(); {
		if fmt.Fprintln(&read, lines.Text()); line.MatchString(lines.Text()) {
			return output
		}
	}
	t.Fatalf("%v, and no line matches %v:\n%s", cmd.Wait(), line, &read)
	return nil
}

func TestACommandWithoutAReaderEndsQuietly(t *testing.T) {
	for _, args := range []string{"version", "settings", "scenario single --backend sim"} {
		cmd := started(t, strings.Fields(args)...)
		var said strings.Builder
		cmd.Stderr = &said
		output, err := cmd.StdoutPipe()
		if err == nil {
			err = errors.Join(output.Close(), cmd.Start())
		}
		if err != nil {
			t.Fatal(err)
		}
		if err := cmd.Wait(); cmd.ProcessState.ExitCode() != 141 || said.Len() > 0 {
			t.Errorf("%s: %v and %q, want a quiet end with exit code 141", args, err, &said)
		}
	}
}

// withFileLimit runs gossiprpc where no file can grow beyond a number of blocks, as on a full disk.
func withFileLimit(t *testing.T, blocks int, args string) (cmd *exec.Cmd, output string) {
	t.Helper()
	cmd = started(t, strings.Fields(args)...)
	cmd.Args = append([]string{"sh", "-c", fmt.Sprintf(`ulimit -f %d; exec "$0" "$@"`, blocks)}, cmd.Args...)
	cmd.Path = filepath.Join(onlyShell(t), "sh")
	text, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		t.Fatal(err)
	}
	return cmd, string(text)
}

func TestAFullDiskIsNoFailedCheck(t *testing.T) {
	needs.Seconds(t)
	for args, limits := range map[string][]int{
		"scenario single --backend sim --seed 1":               {0, 1, 4, 16},
		"scenario all --backend sim --seed 1":                  {1, 16},
		"scenario single --backend local --nodes 4 --speed 10": {8},
		"measure single --backend sim --repeat 2":              {0, 4, 16},
		"compare rr brr --repeat 1":                            {0, 4},
		"key cluster.key":                                      {0},
	} {
		for _, blocks := range limits {
			cmd, output := withFileLimit(t, blocks, args)
			if cmd.ProcessState.ExitCode() != 2 || !strings.Contains(output, syscall.EFBIG.Error()) {
				t.Errorf("%s with %d blocks: %v, want exit code 2 with the cause:\n%s", args, blocks, cmd.ProcessState, output)
			}
			verdicts, _ := filepath.Glob(filepath.Join(cmd.Dir, "runs", "*", "verdict.json")) // the pattern is valid
			for _, file := range verdicts {
				if text, err := os.ReadFile(file); !strings.Contains(string(text), `"verdict": "unknown"`) {
					t.Errorf("%s with %d blocks: verdict.json has %.100s, %v, want unknown", args, blocks, text, err)
				}
			}
		}
	}
}
