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
	"testing"
	"time"

	"github.com/creack/pty"

	"gossiprpc/internal/needs"
)

func TestTheOriginalsCommandsStartOurPrograms(t *testing.T) {
	needs.Source(t)
	programs := t.TempDir()
	for _, name := range []string{"gossipnode", "monitor", "provider", "python3"} {
		script := "#!/bin/sh\nprintf '[%s]' " + name + ` "$@"; exit 7`
		if err := os.WriteFile(filepath.Join(programs, name), []byte(script), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	for line, want := range map[string]string{
		"python gossip_server.py":                    "gossipnode in place of gossip_server.py.\n[gossipnode]7",
		"python ./Monitoring_Node.py --config 'a b'": "\n[monitor][--config][a b]7",
		"python Provider_Node.py --version rr":       "\n[provider][--version][rr]7",
		"python3 gossip_server.py":                   "[python3][gossip_server.py]7",
		"python other.py":                            "python: command not found\n127",
		"python":                                     "python: command not found\n127",
		"ruby gossip_server.py":                      "ruby: command not found\n127",
	} {
		bash := exec.CommandContext(t.Context(), "bash", "-uc", line+"; printf $?")
		bash.Env = []string{"PATH=" + programs, "BASH_ENV=../../../internal/python-commands.bash"}
		if got, err := bash.CombinedOutput(); err != nil || !strings.HasSuffix(string(got), want) {
			t.Errorf("%s: %q, %v; want the ending %q", line, got, err, want)
		}
	}
}

func TestCtrlCEndsTheOriginalsCommandInTheImage(t *testing.T) {
	needs.Containers(t)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	tag := cmp.Or(os.Getenv("IMAGE"), "gossip")
	_, err := labelsOf(ctx, tag)
	needs.Present(t, "Docker and the image", err)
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
