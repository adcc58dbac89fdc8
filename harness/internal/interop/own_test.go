package interop

import (
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/local"
	"gossiprpc/harness/internal/backend/usernode"
	"gossiprpc/harness/internal/replay"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/harness/scenario"
	"gossiprpc/internal/needs"
)

// runOwn runs a script on a cluster in which a command with slots starts every second node. These nodes
// are Python's, and use the given host name as their own.
func runOwn(t *testing.T, host, script string) scenario.Outcome {
	t.Helper()
	if runtime.GOOS == "windows" {
		t.Skip("no sh there")
	}
	command := "s={seed}; " + strings.Join(needPython(t).Command("node"), " ") + " --connect --bind 127.0.0.1 --port {port} " +
		"--advertise " + host + " --seed-host ${s%:*} --seed-port ${s#*:} --monitor {monitor} --provider {provider} " +
		"--heartbeat {heartbeat}s --gossip {gossip}s --fail {fail}s; echo ended"
	nodes, err := usernode.New(command, usernode.Half)
	if err != nil {
		t.Fatal(err)
	}
	o := scenario.DefaultOptions()
	o.Backend, o.Protocol, o.Speed, o.Seed, o.Runs = &local.Backend{Own: nodes}, "rr", 5, 1, t.TempDir()
	return simtest.Run(t, o, "own.txt", script)
}

// TestOwnNodeWithAWrongName checks that the user learns under which name the node must register.
func TestOwnNodeWithAWrongName(t *testing.T) {
	out := runOwn(t, "localhost", "cluster 4 $PROTOCOL\n")
	reasons := strings.Join(out.Reasons, "\n")
	for _, want := range []string{"node2 has registered with the provider as localhost:", "want 127.0.0.1:", "listening on "} {
		if out.Verdict != harness.Fail || !strings.Contains(reasons, want) {
			t.Errorf("%s, want fail with %q: %s", out.Verdict, want, reasons)
		}
	}
}

// TestOwnNodes runs a cluster with the Python node as if a user had written it: half of the nodes are
// started by a command with slots. A shell and the program that it starts must die together.
func TestOwnNodes(t *testing.T) {
	needs.Seconds(t)
	needs.Processes(t)
	out := runOwn(t, "{host}", `machines 2
cluster 4 $PROTOCOL
await joined
kill machine 2
await dead machine 2 within 3*bound
expect alive machine 1
restart machine 2
await alive machine 2 within 3*bound
`)
	if out.Verdict != harness.Pass {
		t.Fatalf("%s: %v", out.Verdict, out.Reasons)
	}
	// Only this project's nodes leave records. The run's story still has the names of all.
	records, err := filepath.Glob(filepath.Join(out.Folder, harness.RecordFolder, "node*.rec"))
	if err != nil {
		t.Fatal(err)
	}
	for i, record := range records {
		records[i] = filepath.Base(record)
	}
	if want := []string{"node1-1.rec", "node3-1.rec"}; !slices.Equal(records, want) {
		t.Errorf("records %v, want %v", records, want)
	}
	story, err := replay.OpenStory(out.Folder)
	if err != nil {
		t.Fatal(err)
	}
	var lines strings.Builder
	if err := story.Write(t.Context(), &lines); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{`"i":1,"name":"node2"`, `{"name":"machine2","nodes":[1,3]}`, `"what":"kill","nodes":[1,3]`} {
		if !strings.Contains(lines.String(), want) {
			t.Errorf("the story lacks %s", want)
		}
	}
}
