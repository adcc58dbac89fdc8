package commands

import (
	"context"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"gossiprpc/harness/internal/backend/child"
	"gossiprpc/harness/internal/backend/python"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/support/commandhint"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
)

// listening returns how many of the addresses in an output accept connections.
func listening(out string) (count int) {
	_, kept, _ := strings.Cut(out, "The script has ended")
	addresses := regexp.MustCompile(`(127\.0\.0\.1|localhost):\d+`).FindAllString(kept, -1)
	slices.Sort(addresses)
	for _, address := range slices.Compact(addresses) { // the command that starts a node repeats some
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
		file := scriptFile(t, "cluster 2 rr\n"+last+"\n")
		ctx, interrupt := context.WithCancel(t.Context())
		defer interrupt()
		out, before := &stopping{after: "until you press Ctrl-C"}, 0
		out.stop = func() {
			before = listening(out.String())
			interrupt()
		}
		err := Ended(ctx, PlayScript(ctx, out, settings.From([]string{"BACKEND=local", "KEEP_CLUSTER=on", "RUNS=" + t.TempDir()}), file))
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
	testfile.Write(t, file, text)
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
	if err := Ended(ctx, PlayScript(ctx, out, settings.From(env), file)); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
	if !strings.Contains(out.String(), "rules are not checked yet") {
		t.Errorf("the output does not say that the rules are still open:\n%s", out)
	}
}

// keep runs a script with KEEP_CLUSTER, and calls use with the output while the cluster is kept.
func keep(t *testing.T, script string, use func(out string), env ...string) {
	t.Helper()
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	out := &stopping{after: "until you press Ctrl-C"}
	out.stop = func() {
		defer interrupt()
		use(out.String())
	}
	env = append(env, "KEEP_CLUSTER=on", "LIVE_PAGE=off", "RUNS="+t.TempDir())
	if err := Ended(ctx, PlayScript(ctx, out, settings.From(env), scriptFile(t, script))); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

// The printed commands bring back every dead node, whether it is Go's or Python's, and kill a running one.
func TestTheNodesOfAKeptClusterStartAgain(t *testing.T) {
	needs.Minutes(t)
	needs.Processes(t)
	if runtime.GOOS != "linux" {
		t.Skip("other systems have no path for the input of a process")
	}
	_, err := python.Interpreter()
	needs.Present(t, "python3", err)
	keep(t, "cluster 6 brr\nawait joined\nkill node3 node4\nawait dead node3 node4\n", func(out string) {
		status := strings.Replace(printedCommand(t, out, "/fd/0"), "echo 1", "echo status", 1) + "; " +
			strings.Replace(printedCommand(t, out, "monitor.out"), "-n 20", "-n 200", 1) + " | grep 'nodes: ' | tail -n 1"
		starts := regexp.MustCompile(`(?m)^Start node[34] again.*\n  (.*)`).FindAllStringSubmatch(out, -1)
		if len(starts) != 2 {
			t.Errorf("want commands that start node3 and node4:\n%s", out)
		}
		for _, start := range starts {
			node := exec.CommandContext(t.Context(), "sh", "-c", "exec "+start[1])
			node.Dir = t.TempDir()
			running, err := child.Start(node)
			if err != nil {
				t.Error(err)
				return
			}
			defer func() { _, _ = running.Signal(os.Kill), running.End() }() // End reports the kill
		}
		awaitOutput(t, status, "6 alive")
		awaitOutput(t, printedCommand(t, out, `kill -KILL \d+`), "")
		awaitOutput(t, status, "5 alive")
	}, "PYTHON_NODES=local", "SPEED=5")
}

// deadNodes is a cluster in containers whose nodes are all down.
type deadNodes struct{ clusterWithLocations }

func (deadNodes) Locate(name string) (container, log string) { return name, "" }
func (deadNodes) ByHand(string) (pid int, start []string)    { return 0, []string{"python", "a b.py"} }
func (deadNodes) PythonNodes() []string                      { return []string{"node1", "node2"} }

func TestOnlyAPythonSeedNeedsConnect(t *testing.T) {
	for node, connect := range map[string]bool{"node1": true, "node2": false, "node3": false} {
		var out strings.Builder
		printActions(&out, deadNodes{}, []string{node}, "docker")
		if got := out.String(); strings.Contains(got, "type connect") != connect ||
			!strings.Contains(got, "  docker exec -u root -it "+node+" python "+commandhint.Path("a b.py")+"\n") {
			t.Errorf("%s: want its command, and the advice to connect only for node1:\n%s", node, got)
		}
	}
}
