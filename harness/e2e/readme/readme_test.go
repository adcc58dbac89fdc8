//go:build !windows

package readme

import (
	"bufio"
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
)

const root = "../../.."

// columns has the pages whose commands are run, each with the width that its blocks may have.
var columns = map[string]int{"README.md": 80, "docs/SCENARIOS.md": 80, "docs/HOW-IT-WORKS.md": 90}

// command is a command in a block of a page, with the lines of output that the page shows.
type command struct {
	line   string
	output []string
}

var (
	block   = regexp.MustCompile("(?ms)^```(.*?)\n(.*?)^```$")
	comment = regexp.MustCompile(` +# .*`)
)

// read returns the commands of a page, and the files that its reader must save. A block of the kind "sh" has only
// commands, one of the kind "console" has output too, and one of the kind "txt NAME" is a file.
func read(t *testing.T, page string) (commands []command, files map[string]string) {
	t.Helper()
	text := testfile.Text(t, filepath.Join(root, page))
	files = map[string]string{}
	for _, b := range block.FindAllStringSubmatch(text, -1) {
		if name, isFile := strings.CutPrefix(b[1], "txt "); isFile {
			files[name] = b[2]
			continue
		}
		for line := range strings.SplitSeq(strings.TrimSuffix(b[2], "\n"), "\n") {
			switch typed, prompt := strings.CutPrefix(line, "$ "); {
			case len(line) > columns[page]:
				t.Errorf("%s: %d columns, want at most %d: %s", page, len(line), columns[page], line)
			case b[1] == "yaml": // a job for a CI service
			case b[1] == "sh" || b[1] == "console" && prompt:
				commands = append(commands, command{line: comment.ReplaceAllString(typed, "")})
			case b[1] != "console" || len(commands) == 0:
				t.Fatalf("%s: want a block of the kind sh, console or txt, and a command before: %s", page, line)
			case line != "":
				last := &commands[len(commands)-1]
				last.output = append(last.output, line)
			}
		}
	}
	return commands, files
}

// varying matches what differs between runs: numbers other than a lone 0 and those in names, and the widths of columns.
var varying = regexp.MustCompile(`\b(\d+\.\d+|[1-9]\d*)\b|--+| +`)

// shape returns a line of output without what differs between runs.
func shape(line string) string {
	return varying.ReplaceAllStringFunc(strings.TrimSpace(line), func(part string) string {
		if part[0] == ' ' || part[0] == '-' {
			return part[:1]
		}
		return "N"
	})
}

// matches reports whether a line that the command has printed is the one that the page shows. A run with a seed always
// prints the same, and so does a command that reads its folder. For other commands only the shape must be the same.
func (c command) matches(printed, shown string) bool {
	if strings.Contains(c.line, " --seed ") || strings.Contains(c.line, " runs/") {
		return strings.TrimSpace(printed) == strings.TrimSpace(shown)
	}
	return shape(printed) == shape(shown)
}

// inCI has the commands that CI itself runs, before all tests or as their beginning.
var inCI = []string{"go tool mage image", "go tool mage test"}

// byHand reports whether a command is one of docs/BY-HAND.md, which package byhand types.
func byHand(c command) bool {
	return strings.HasPrefix(c.line, "docker") || strings.HasPrefix(c.line, "monitor ") ||
		strings.HasPrefix(c.line, "BACKEND=compose ")
}

// TestOthersRunTheRest checks that other tests still run the commands that this package leaves out, and expect
// the same output.
func TestOthersRunTheRest(t *testing.T) {
	has := func(file, want string) {
		t.Helper()
		if text, err := os.ReadFile(filepath.Join(root, file)); err != nil || !strings.Contains(string(text), want) {
			t.Errorf("%s: %v, want %q in it", file, err, want)
		}
	}
	for _, line := range inCI {
		has(".ci/run", line)
	}
	all, _ := read(t, "README.md")
	measured := regexp.MustCompile(`(detection|consensus): [\d.]+$`)
	for _, c := range slices.DeleteFunc(all, func(c command) bool { return !byHand(c) }) {
		has("docs/BY-HAND.md", "\n$ "+c.line+"\n")
		for _, line := range c.output {
			has("docs/BY-HAND.md", "\n"+measured.ReplaceAllString(line, "$1: ...")+"\n")
		}
	}
}

// TestMageTargets runs README's mage targets five times as fast as a user does, and without the wait for rest.
func TestMageTargets(t *testing.T) {
	needs.Containers(t)
	needs.Present(t, "the image gossip", exec.CommandContext(t.Context(), "docker", "image", "inspect", "gossip").Run())
	commands, _ := read(t, "README.md")
	for _, c := range commands {
		if strings.Contains(c.line, "go tool mage ") && !slices.Contains(inCI, c.line) && !byHand(c) {
			// The original is not part of this project, so its stand-ins take its place.
			c.line = strings.Replace(c.line, "PYTHON_NODES=gossip-original", "PYTHON_NODES=local", 1)
			run(t, c, root, "SPEED=5", "BEGIN=joined", "TOGETHER=4", "RUNS="+t.TempDir())
		}
	}
}

// TestProgram installs gossiprpc as README says, and runs its commands in an empty folder, in virtual time.
// It then runs them again in the same folder, as a reader does who starts over.
func TestProgram(t *testing.T) {
	needs.Seconds(t)
	bin := t.TempDir()
	path := "PATH=" + bin + ":" + os.Getenv("PATH")
	run(t, command{line: "go install ./harness/gossiprpc"}, root, "GOBIN="+bin)
	for page := range columns {
		commands, files := read(t, page)
		folder := t.TempDir()
		for name, text := range files {
			testfile.Write(t, filepath.Join(folder, name), text)
		}
		for _, again := range []bool{false, true} {
			for _, c := range commands {
				switch name := strings.Fields(c.line)[1]; {
				case byHand(c) || strings.Contains(c.line, "go tool mage "):
				case !strings.HasPrefix(c.line, "gossiprpc ") && !strings.HasPrefix(c.line, "cat runs/"):
					t.Errorf("%s: no test runs %s", page, c.line)
				case again && slices.Contains(slow, name) && !needs.BySize(false, true):
				case name == "course": // it compiles the simulator
					run(t, c, root, path)
				default:
					run(t, c, folder, path, shorter[name])
				}
			}
			backdate(t, folder)
		}
	}
}

// slow has the commands that only test:all runs twice.
var slow = []string{"course", "measure"}

// backdate renames the runs in a folder as if they were from last century. A run within the same second as the first
// would get a number after its name, and the pages' patterns would not match it.
func backdate(t *testing.T, folder string) {
	t.Helper()
	runs, _ := filepath.Glob(filepath.Join(folder, "runs", "20*")) // the pattern is valid
	for _, run := range runs {
		earlier := filepath.Join(filepath.Dir(run), "19"+filepath.Base(run)[2:])
		if err := errors.Join(os.RemoveAll(earlier), os.Rename(run, earlier)); err != nil {
			t.Fatal(err)
		}
	}
}

// shorter has a setting for each command that would take long.
var shorter = map[string]string{"scenario": "BACKEND=sim", "measure": "REPEAT=1"}

// endless has the commands that get a Ctrl-C, each with the text that it must print before. The mixtures with Python
// take minutes, and package interop tests them all.
var endless = map[string]string{" course": "http://", " open ": "http://", " interop:mixed ": " pass after "}

// run runs a command in a folder. The command must print the page's lines in their order, and succeed.
func run(t *testing.T, c command, folder string, settings ...string) {
	t.Helper()
	needs.Processes(t)
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, "bash", "-c", c.line+" 2>&1")
	cmd.Dir, cmd.Env = folder, append(os.Environ(), settings...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGINT) }
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	var printed strings.Builder
	missing, stopped := c.output, false
	for lines := bufio.NewScanner(out); lines.Scan(); {
		printed.WriteString(lines.Text() + "\n")
		if len(missing) > 0 && c.matches(lines.Text(), missing[0]) {
			missing = missing[1:]
		}
		for name, last := range endless {
			if strings.Contains(c.line, name) && strings.Contains(lines.Text(), last) && len(missing) == 0 {
				stopped = true
				cancel()
			}
		}
	}
	if err := cmd.Wait(); err != nil && !stopped || len(missing) > 0 {
		t.Errorf("%s: %v; lacks the lines %q:\n%s", c.line, err, missing, &printed)
	}
}

func TestShape(t *testing.T) {
	const page = "single  node8 failed within 33 s  15.6 s         0        38  pass"
	for line, want := range map[string]bool{
		"single  node8 failed within 6.6 s  3.1 s   0   7  pass": true,
		"single  node7 failed within 6.6 s  3.1 s   0   7  pass": false,
		"single  node8 failed within 6.6 s  3.1 s   1   7  pass": false,
		"single  node8 failed within 6.6 s  3.1 s   0   7  fail": false,
	} {
		if got := shape(line) == shape(page); got != want {
			t.Errorf("%q has the shape of the page's line: %t, want %t", line, got, want)
		}
	}
}

func TestSeededOutputMustBeExact(t *testing.T) {
	for line, want := range map[string]bool{
		"gossiprpc scenario pause.txt":                  true,
		"gossiprpc scenario pause.txt --seed 7":         false,
		"gossiprpc replay runs/*-pause-brr-8 why node3": false,
	} {
		if got := (command{line: line}).matches("17.6 s  pass", "16.0 s  pass"); got != want {
			t.Errorf("%s may print another time than the page shows: %t, want %t", line, got, want)
		}
	}
}
