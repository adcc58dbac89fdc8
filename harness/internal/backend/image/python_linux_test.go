package image

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/creack/pty"

	"gossiprpc/harness/internal/support/tools"
	"gossiprpc/internal/needs"
)

// programFolder returns a folder with programs that print their name and arguments, and exit with code 7.
func programFolder(t *testing.T, names ...string) string {
	t.Helper()
	dir := t.TempDir()
	for _, name := range names {
		script := "#!/bin/sh\nprintf '[%s]' " + name + ` "$@"; exit 7`
		if err := os.WriteFile(filepath.Join(dir, name), []byte(script), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func TestTheOriginalsCommandsStartOurPrograms(t *testing.T) {
	needs.Source(t)
	script, err := os.ReadFile("../../../../internal/python-command.sh")
	commands, others := t.TempDir(), t.TempDir()
	// This wrapper calls the system's Python, as that of pyenv does. It gives up before it can start many processes.
	const wrapper = "#!/bin/sh\nexport CALLS=$((CALLS+1)); [ $CALLS -lt 30 ] && $HOW " + `"${PATH##*:}/python3" "$@"`
	if err := errors.Join(err, os.WriteFile(filepath.Join(commands, "python"), script, 0o700),
		os.WriteFile(filepath.Join(others, "python"), script, 0o700),
		os.WriteFile(filepath.Join(others, "python3"), []byte(wrapper), 0o700),
		os.Symlink("python", filepath.Join(commands, "python3"))); err != nil {
		t.Fatal(err)
	}
	env := []string{
		"PATH=" + programFolder(t, "gossipnode", "monitor", "provider") + ":" + commands,
		"PYTHON=" + programFolder(t, "python3"),
		"OTHERS=" + others,
	}
	const refused = "gossip_server.py, Monitoring_Node.py and Provider_Node.py.\n127"
	for line, want := range map[string]string{
		"python gossip_server.py":                    "gossipnode in place of gossip_server.py.\n[gossipnode]7",
		"python ./Monitoring_Node.py --config 'a b'": "\n[monitor][--config][a b]7",
		"python3 Provider_Node.py --version rr":      "\n[provider][--version][rr]7",
		"python -u gossip_server.py -u":              "\n[gossipnode][-u]7",
		"python -Bu -OO -- /app/gossip_server.py":    "\n[gossipnode]7",
		"python -W ignore -uX dev gossip_server.py":  "\n[gossipnode]7",
		"python -Wmodule -Xdev gossip_server.py":     "\n[gossipnode]7",
		"python -um gossip_server --config a":        "\n[gossipnode][--config][a]7",
		"python other.py gossip_server.py":           refused,
		"python gossip_server":                       refused,
		"python -c 'print(1)' gossip_server.py":      refused,
		"python -V gossip_server.py":                 refused,
		"python --version":                           refused,
		"python -W":                                  refused,
		"python":                                     refused,
		// An installed Python wins wherever it is on the PATH.
		"PATH=$PYTHON:$PATH; python3 -u gossip_server.py": "[python3][-u][gossip_server.py]7",
		"PATH=$PATH:$PYTHON; python3 -u gossip_server.py": "[python3][-u][gossip_server.py]7",
		"PATH=$PATH:$PATH; python gossip_server.py":       "\n[gossipnode]7",
		// Other commands of the same name may lead back to the script.
		"PATH=$OTHERS:$PATH; python gossip_server.py":           "\n[gossipnode]7",
		"PATH=$OTHERS:$PATH; python3 gossip_server.py":          "\n[gossipnode]7",
		"PATH=$OTHERS:$PATH; HOW=exec python3 gossip_server.py": "\n[gossipnode]7",
	} {
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
		defer cancel()
		shell := exec.CommandContext(ctx, "sh", "-c", line+"; printf $?")
		shell.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
		shell.Cancel = func() error { return syscall.Kill(-shell.Process.Pid, syscall.SIGKILL) }
		shell.Env = env
		if got, err := shell.CombinedOutput(); err != nil || !strings.HasSuffix(string(got), want) {
			t.Errorf("%s: %q, %v; want the ending %q", line, got, err, want)
		}
	}
}

// needsImage returns the name of the image under test.
func needsImage(t *testing.T) string {
	t.Helper()
	needs.Containers(t)
	tag := cmp.Or(os.Getenv(needs.Image), "gossip")
	_, err := labelsOf(t.Context(), tag)
	needs.Present(t, "Docker and the image", err)
	return tag
}

// TestTheOriginalsCommandsNeedNoShell starts the node in each way that Docker's users do, and ends it by a signal.
func TestTheOriginalsCommandsNeedNoShell(t *testing.T) {
	name := fmt.Sprint("gossip-test-exec-", os.Getpid())
	docker := func(args ...string) {
		t.Helper()
		if _, err := tools.Output(context.WithoutCancel(t.Context()), "docker", args...); err != nil {
			t.Error(err)
		}
	}
	docker("run", "-dit", "--network", "none", "--name", name, needsImage(t))
	defer docker("rm", "-f", name)
	const node = "gossip_server.py --advertise localhost --seed-host localhost " +
		"--monitor localhost:8000 --provider localhost:9000"
	for _, command := range [][]string{
		strings.Fields("python " + node),
		strings.Fields("nohup python3 -u " + node),
		{"sh", "-c", "exec python " + node},
		{"bash", "-lc", "exec python " + node},
		{"env", "PATH=/usr/local/bin:/usr/bin", "bash", "-c", "exec python " + node},
		{"env", "-i", "bash", "-ic", "exec python " + node},
		{"su", "app_user", "-c", "exec python " + node},
		{"su", "-", "app_user", "-c", "exec python " + node},
	} {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		cmd := exec.CommandContext(ctx, "docker", append([]string{"exec", "-u", "root", name}, command...)...)
		log, err := cmd.StderrPipe()
		if err := errors.Join(err, cmd.Start()); err != nil {
			t.Fatal(err)
		}
		var said []string
		signalled := false
		for lines := bufio.NewScanner(log); lines.Scan(); {
			if said = append(said, lines.Text()); strings.HasPrefix(lines.Text(), "listening on") {
				signalled = true
				docker("exec", "-u", "root", name, "sh", "-c", "kill $(grep -lx gossipnode /proc/*/comm | cut -d/ -f3)")
			}
		}
		if err := cmd.Wait(); err != nil || !signalled {
			t.Errorf("%q: %v, want a node that listens, and ends cleanly after SIGTERM: %q", command, err, said)
		}
	}
}

// TestTheImageDoesNotDependOnTheClonesModes builds the image from a copy whose files only their owner can read.
func TestTheImageDoesNotDependOnTheClonesModes(t *testing.T) {
	needs.Minutes(t)
	usual, clone := needsImage(t), t.TempDir()
	copying := `cp -R .dockerignore ` + strings.Join(Sources, " ") + ` "$0" && chmod -R go= "$0"`
	if _, err := tools.OutputIn(t.Context(), "../../../..", nil, "sh", "-c", copying, clone); err != nil {
		t.Fatal(err)
	}
	labels, err := labelsOf(t.Context(), usual)
	if err != nil {
		t.Fatal(err)
	}
	private := Recipe{Dir: clone, Tag: fmt.Sprint("gossip-test-modes-", os.Getpid())}
	private.BuildBase, private.RunBase, _ = strings.Cut(labels[basesLabel], " ")
	if err := Build(t.Context(), private); err != nil {
		t.Fatal(err)
	}
	const list = `find /etc /home /opt /usr/local -printf '%M %u %p\n' 2>/dev/null | sort -k3`
	want, errWant := Ask(t.Context(), usual, list)
	got, errGot := Ask(t.Context(), private.Tag, list)
	_, errRemove := tools.Output(t.Context(), "docker", "rmi", private.Tag)
	if err := errors.Join(errWant, errGot, errRemove); err != nil || !strings.Contains(want, "config1.json") {
		t.Fatalf("%v, and the files:\n%s", err, want)
	}
	for line := range strings.SplitSeq(got, "\n") {
		if !strings.Contains(want, line) {
			t.Errorf("only the image of the private clone has %s", line)
		}
	}
}

func TestCtrlCEndsTheOriginalsCommandInTheImage(t *testing.T) {
	tag := needsImage(t)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	name := fmt.Sprint("gossip-test-shell-", os.Getpid())
	shell := exec.CommandContext(ctx, "docker", "run", "-it", "--network", "none", "--name", name, tag)
	terminal, err := pty.Start(shell)
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := errors.Join(exec.Command("docker", "rm", "-f", name).Run(), terminal.Close()); err != nil {
			t.Error(err)
		}
		_ = shell.Wait() // it reports the removal
	}()
	output := bufio.NewReader(terminal)
	for _, step := range []struct{ typed, want string }{
		{"", "~$ "},
		{"python Monitoring_Node.py --config config_files/monitor.json --advertise localhost\n", "Enter your input:"},
		{"2\n", "running"},
		{"\x03", "~$ "},
		{"cat /proc/*/comm | grep -c monitor | sed 's/$/ left/'\n", "0 left"},
	} {
		_, err := io.WriteString(terminal, step.typed)
		var seen []byte
		for err == nil && !strings.HasSuffix(string(seen), step.want) {
			var b byte
			b, err = output.ReadByte()
			seen = append(seen, b)
		}
		if err != nil {
			t.Fatalf("after %q: %v, want %q in %q", step.typed, err, step.want, seen)
		}
	}
}
