package tasks

import (
	"context"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"time"

	"gossiprpc/internal/needs"
)

// listening returns how many of the addresses in an output accept connections.
func listening(out string) (count int) {
	_, kept, _ := strings.Cut(out, "The script has ended")
	for _, address := range regexp.MustCompile(`(127\.0\.0\.1|localhost):\d+`).FindAllString(kept, -1) {
		if conn, err := net.Dial("tcp", address); err == nil && conn.Close() == nil {
			count++
		}
	}
	return count
}

func TestKeepCluster(t *testing.T) {
	needs.Seconds(t)
	needs.Processes(t)
	for code, last := range []string{"await alive node2", "expect dead node2"} {
		file := filepath.Join(t.TempDir(), "mine.txt")
		if err := os.WriteFile(file, []byte("cluster 2 rr\n"+last+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		ctx, interrupt := context.WithCancel(t.Context())
		defer interrupt()
		out, before := &stopping{after: "until you press Ctrl-C"}, 0
		out.stop = func() {
			before = listening(out.String())
			interrupt()
		}
		err := Ended(ctx, Script(ctx, out, []string{"BACKEND=local", "KEEP_CLUSTER=on", "RUNS=" + t.TempDir()}, file))
		if (err == nil) != (code == 0) || err != nil && ExitStatus(err) != code {
			t.Errorf("%s: %v, want exit code %d\n%s", last, err, code, out)
		}
		if after := listening(out.String()); before != 5 || after != 0 {
			t.Errorf("%d listen before Ctrl-C and %d after it, want the web UI and four processes, then none\n%s",
				before, after, out)
		}
	}
}

// printedCommand returns the command in an output that ends with a pattern.
func printedCommand(t *testing.T, out, end string) string {
	t.Helper()
	found := regexp.MustCompile(`(?m)^  (.*` + end + `'?)$`).FindStringSubmatch(out)
	if found == nil {
		t.Errorf("no command ends with %s:\n%s", end, out)
		return "false"
	}
	return found[1]
}

// awaitOutput runs a shell command until it succeeds and prints a text.
func awaitOutput(t *testing.T, command, want string) {
	t.Helper()
	for deadline := time.Now().Add(30 * time.Second); !t.Failed(); <-time.After(50 * time.Millisecond) {
		got, err := exec.CommandContext(t.Context(), "sh", "-c", command).CombinedOutput()
		if err == nil && strings.Contains(string(got), want) {
			return
		}
		if time.Now().After(deadline) {
			t.Errorf("%s: %v, want %q in:\n%s", command, err, want, got)
		}
	}
}

func TestTheCommandsOfAKeptClusterWork(t *testing.T) {
	needs.Seconds(t)
	needs.Processes(t)
	needs.Unix(t, "sh")
	file := filepath.Join(t.TempDir(), "loss>5% it's.txt")
	text := "cluster 3 rr\nawait joined\nkill node3\nawait dead node3\nexpect rules\n"
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	out := &stopping{after: "until you press Ctrl-C"}
	out.stop = func() {
		defer interrupt()
		if runtime.GOOS == "linux" { // other systems have no path for the input of a process
			awaitOutput(t, printedCommand(t, out.String(), "/fd/0"), "")
			awaitOutput(t, printedCommand(t, out.String(), "results.txt"), "Single Node failure")
		}
		awaitOutput(t, printedCommand(t, out.String(), "monitor.out"), "Test Case")
	}
	env := []string{"BACKEND=local", "SPEED=10", "KEEP_CLUSTER=on", "RUNS=" + t.TempDir()}
	if err := Ended(ctx, Script(ctx, out, env, file)); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
	if !strings.Contains(out.String(), "rules are not checked yet") {
		t.Errorf("the output does not say that the rules are still open:\n%s", out)
	}
}
