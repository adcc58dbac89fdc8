package local

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/cluster"
	"gossiprpc/harness/internal/backend/live"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/harness/scenario"
	"gossiprpc/internal/admission"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/recording"
	"gossiprpc/internal/testfile"
	"gossiprpc/internal/wire"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

var buildOnce = sync.OnceValues(func() (string, error) { return Build(context.Background()) })

// built returns the folder of the programs. Go takes half a second to see that they are current, so it is asked once.
func built(t *testing.T) string {
	t.Helper()
	folder, err := buildOnce()
	if err != nil {
		t.Fatal(err)
	}
	return folder
}

func options(t *testing.T, b *Backend) scenario.Options {
	t.Helper()
	o := scenario.DefaultOptions()
	o.Backend, o.Speed, o.Seed, o.Runs = b, 10, 1, t.TempDir()
	return o
}

// TestScenario tests what only real processes can show: a Ctrl-C, a restart on the same port, a
// paused process, and the monitor's menu and files.
func TestScenario(t *testing.T) {
	needs.Seconds(t)
	if runtime.GOOS == "windows" {
		t.Skip("no signals there")
	}
	script := `
cluster 4 rr
await settled
interrupt node4
menu 1
await results
expect case 1
expect nodes 4
expect victims node4
expect within bound
expect false-failures 0
restart node4
menu 3
await results
expect case 3
expect victims node4
await joined
pause node3
await dead node3 within 2*bound
resume node3
await alive node3 within bound
kill node2 node3
menu 2
await results
expect victims node2 node3
expect dead node2 node3
expect alive others
restart monitor
await alive others
`
	out := simtest.Run(t, options(t, &Backend{Programs: built(t)}), "real.txt", script)
	if out.Verdict != harness.Pass || len(out.Cases) != 3 || !out.Cases[0].AtRest {
		log, _ := os.ReadFile(filepath.Join(out.Folder, "log.txt"))
		t.Fatalf("%s with %d cases: %v\n%s", out.Verdict, len(out.Cases), out.Reasons, log)
	}
	lines, err := os.ReadFile(filepath.Join(out.Folder, "results.jsonl"))
	if want := `"labels":{"backend":"local","freshness":"arrival","speed":"10"}`; err != nil ||
		strings.Count(string(lines), want) != 3 {
		t.Errorf("%v: not three lines with %s:\n%s", err, want, lines)
	}
}

func startFour(t *testing.T) (*cluster.Cluster, string) {
	t.Helper()
	needs.Processes(t)
	rr, _ := catalog.ByName("rr")
	dir := t.TempDir()
	c, err := (&Backend{Programs: built(t)}).Start(t.Context(), harness.ClusterSpec{
		Protocol: rr, Timing: protocol.DefaultTiming().Scaled(10),
		Aligned: true, Nodes: 4, Seed: 1, Dir: dir,
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := c.Close(); err != nil {
			t.Error(err)
		}
	})
	return c.(*cluster.Cluster), dir
}

func TestJoinOrderIsTheNodesOrder(t *testing.T) {
	c, _ := startFour(t)
	members, err := c.Provider.Members(t.Context())
	if err != nil || len(members) != 4 {
		t.Fatalf("members %v, %v", members, err)
	}
	for i, name := range c.Nodes() {
		if members[i] != c.Address(name) {
			t.Errorf("place %d is %s, want %s (%s)", i, members[i], c.Address(name), name)
		}
	}
}

func TestProcessThatEndsByItselfIsNoticed(t *testing.T) {
	c, _ := startFour(t)
	if err := c.Wait(t.Context(), time.Millisecond); err != nil {
		t.Fatal(err)
	}
	// Kill the node without telling the cluster.
	if p, err := os.FindProcess(c.PID("node2")); err != nil || p.Kill() != nil {
		t.Fatal("cannot kill node2", err)
	}
	err := live.Poll(t.Context(), "the end", func() (bool, error) { return false, c.Wait(t.Context(), 0) })
	if !errors.Is(err, harness.ErrEnded) || !strings.Contains(err.Error(), "node2") ||
		strings.Contains(err.Error(), "locked") {
		t.Errorf("Wait: %v, want node2 %v, without the lines of its start", err, harness.ErrEnded)
	}
}

func TestActsOnProcessesThatHaveEnded(t *testing.T) {
	c, _ := startFour(t)
	if err := c.Kill(t.Context(), "node2", harness.Monitor); err != nil {
		t.Fatal(err)
	}
	for want, err := range map[string]error{
		"node2 is not running":              c.Pause(t.Context(), "node2"),
		"there is no node9 in this cluster": c.Pause(t.Context(), "node9"),
		"the monitor is not running":        c.Menu(t.Context(), "1"),
	} {
		if err == nil || err.Error() != want {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestCloseEndsAll(t *testing.T) {
	c, _ := startFour(t)
	if err := c.Close(); err != nil {
		t.Fatal(err)
	}
	for _, name := range append(c.Nodes(), harness.Monitor, harness.Provider) {
		if conn, err := net.Dial("tcp", c.HostPort(name)); err == nil {
			conn.Close()
			t.Errorf("%s still listens", name)
		}
	}
}

// TestCloseLeavesWholeRecords checks that the flight records are complete for all processes that
// run until the end, paused or not.
func TestCloseLeavesWholeRecords(t *testing.T) {
	needs.Unix(t, "signals")
	c, dir := startFour(t)
	if err := c.Kill(t.Context(), "node2"); err != nil {
		t.Fatal(err)
	}
	if err := c.Pause(t.Context(), "node3"); err != nil {
		t.Fatal(err)
	}
	if err := c.Close(); err != nil {
		t.Fatal(err)
	}
	for _, name := range append(c.Nodes(), harness.Monitor, harness.Provider) {
		end, events := readRecord(t, harness.ClusterSpec{Dir: dir}.RecordFile(name, 1))
		if end.Proper != (name != "node2") || end.Proper && events == 0 {
			t.Errorf("%s: %d events, end %+v", name, events, end)
		}
	}
}

func readRecord(t *testing.T, path string) (end recording.End, events int) {
	t.Helper()
	f, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = f.Close() }()
	r, err := recording.NewReader(f)
	if errors.Is(err, recording.ErrNoHeader) {
		return end, 0
	} else if err != nil {
		t.Fatal(err)
	}
	for _, err := range r.All() {
		if err != nil {
			t.Fatal(err)
		}
		events++
	}
	return r.End(), events
}

func TestNotPossibleLocally(t *testing.T) {
	c, _ := startFour(t)
	if err := c.Partition(t.Context(), []string{"node1"}); !errors.Is(err, harness.ErrUnsupported) {
		t.Errorf("Partition: %v", err)
	}
	if err := c.Loss(t.Context(), 0.1); !errors.Is(err, harness.ErrUnsupported) {
		t.Errorf("Loss: %v", err)
	}
}

func TestStartFails(t *testing.T) {
	needs.Processes(t)
	rr, _ := catalog.ByName("rr")
	spec := harness.ClusterSpec{
		Protocol: rr, Timing: protocol.DefaultTiming(), Nodes: 4,
		Dir: t.TempDir(),
	}
	if _, err := (&Backend{Programs: t.TempDir()}).Start(t.Context(), spec); err == nil {
		t.Error("a cluster of no programs started")
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := (&Backend{}).Start(ctx, spec); err == nil {
		t.Error("a cluster started in a context that has ended")
	}
	b := &Backend{}
	if _, err := b.programs(t.Context()); err != nil {
		t.Fatal(err)
	}
	spec.Timing.Fail = time.Millisecond // the monitor refuses this value
	if _, err := b.Start(t.Context(), spec); err == nil || !strings.Contains(err.Error(), "did not start") {
		t.Errorf("a monitor with wrong settings: %v", err)
	}
}

func TestFreePorts(t *testing.T) {
	ports, err := FreePorts(t.Context(), 50)
	if err != nil || len(ports) != 50 {
		t.Fatalf("%d ports, %v", len(ports), err)
	}
	seen := map[int]bool{}
	for _, p := range ports {
		if p < firstPort || p > lastPort || seen[p] {
			t.Errorf("port %d is out of range or there twice", p)
		}
		seen[p] = true
	}
}

func TestEnvironmentWithoutOurs(t *testing.T) {
	t.Setenv("GOSSIP_CONFIG", "/elsewhere.json")
	t.Setenv("OTHER_THING", "1")
	cmd := exec.Cmd{Env: environment([]string{"OTHER_THING=0", "NEW_THING=2"})}
	env := strings.Join(cmd.Environ(), "\n") // after removal of overridden variables
	if strings.Contains(env, "GOSSIP_CONFIG") || !strings.Contains(env, "OTHER_THING=1") ||
		strings.Contains(env, "OTHER_THING=0") || !strings.Contains(env, "NEW_THING=2") {
		t.Error("want the given variables, and over them all but GOSSIP_*")
	}
}

func runShipped(t *testing.T, o scenario.Options, name string) scenario.Outcome {
	t.Helper()
	text := simtest.Shipped(t, name)
	var progress bytes.Buffer
	o.Nodes, o.Speed, o.Begin, o.Progress = 4, 5, scenario.JustJoined, scenario.NewPrinter(&progress)
	out, err := scenario.Run(t.Context(), o, name, []byte(text))
	if err != nil || out.Verdict != harness.Pass {
		t.Fatalf("%s: %v, %v\n%s", out.Verdict, out.Reasons, err, &progress)
	}
	return out
}

func TestWithoutMonitor(t *testing.T) {
	needs.Seconds(t)
	needs.Processes(t)
	b := &Backend{}
	for _, name := range catalog.Choices() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := options(t, b)
			o.Protocol, o.Alone = name, true
			if name == "classic" { // at the default T_fail it often declares running nodes failed
				o.Timing.Fail = 3 * protocol.DefaultTiming().Fail
			}
			logs, err := filepath.Glob(filepath.Join(runShipped(t, o, "revive.txt").Folder, "*.log"))
			if err != nil || len(logs) != 4 {
				t.Errorf("logs %v, %v, want those of the nodes only", logs, err)
			}
		})
	}
}

// TestKey checks that all processes have the key of the user's file, and that the run's folder does not keep it.
func TestKey(t *testing.T) {
	needs.Seconds(t)
	o, key := options(t, &Backend{Programs: built(t)}), admission.NewKey()
	o.Nodes, o.Speed, o.Key = 4, 2, filepath.Join(t.TempDir(), "key")
	testfile.Write(t, o.Key, "\ufeff# ours\r\n"+key+"\r\n")
	session, err := scenario.Open(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	admitted := func(secret string) bool {
		client, err := live.NewClient(admission.Settings{Secret: secret}, nil)
		if err == nil {
			defer client.Close()
			node := wire.Node{Client: client, HostPort: string(session.Cluster().Address("node3"))}
			_, err = live.Awaits(t.Context(), node)
		}
		return err == nil
	}
	hasNoSecret(t, session.Folder()) // a harness that is killed now leaves the folder as it is
	if !admitted(key) || admitted("") {
		t.Errorf("admitted with the key: %t, without: %t", admitted(key), admitted(""))
	}
	for _, line := range []string{"await joined", "rekey", "expect alive others"} {
		if met, err := session.Try(line); !met {
			t.Errorf("%s: not met, %v", line, err)
		}
	}
	if verdict, reasons := session.Judge(nil); verdict != harness.Pass || admitted(key) {
		t.Errorf("%s: %v; admitted with the old key: %t", verdict, reasons, admitted(key))
	}
	if err := session.Close(); err != nil {
		t.Error(err)
	}
	hasNoSecret(t, session.Folder())
}

func TestPrivateKeysStayOutOfTheRunsFolder(t *testing.T) {
	needs.Seconds(t)
	b, temp := &Backend{Programs: built(t)}, t.TempDir()
	rr, _ := catalog.ByName("rr")
	spec := harness.ClusterSpec{Parameters: catalog.DefaultParameters(rr), Nodes: 2, TLS: true, Dir: t.TempDir()}
	t.Setenv("TMPDIR", temp)
	c, err := b.Start(t.Context(), spec)
	if err != nil {
		t.Fatal(err)
	}
	hasNoSecret(t, spec.Dir)
	if err := c.Close(); err != nil {
		t.Error(err)
	}
	hasNoSecret(t, spec.Dir)
	hasNoSecret(t, temp)
}

// hasNoSecret checks that no file below folder has a cluster's key, or the private key of a certificate.
func hasNoSecret(t *testing.T, folder string) {
	t.Helper()
	err := filepath.WalkDir(folder, func(file string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		text, err := os.ReadFile(file)
		if admission.ContainsKey(string(text)) || bytes.Contains(text, []byte("PRIVATE KEY")) {
			t.Errorf("%s has a key", file)
		}
		return err
	})
	if err != nil {
		t.Error(err)
	}
}

// A process warns of an unknown field, so its log shows which file it has read.
func TestConfigFiles(t *testing.T) {
	needs.Processes(t)
	files := map[string]string{
		"monitor": "monitor.json", "provider": "provider.json", "node1": "config1.json", "node2": "config2.json",
	}
	b := &Backend{Programs: built(t), Configs: map[string][]byte{}}
	for name, file := range files {
		b.Configs[file] = []byte(`{"port": 1, "for ` + name + `": true}`)
	}
	script := []byte("cluster 3 rr\nawait alive others\n")
	out, err := scenario.Run(t.Context(), options(t, b), "files.txt", script)
	if err != nil || out.Verdict != harness.Pass {
		t.Fatal(out.Verdict, out.Reasons, err)
	}
	for name, file := range files {
		log, err := os.ReadFile(filepath.Join(out.Folder, name+".log"))
		if !strings.Contains(string(log), "for "+name) {
			t.Errorf("%s has not read %s: %s, %v", name, file, log, err)
		}
	}
	b.Configs["provider.json"] = []byte("port: 9000")
	out, err = scenario.Run(t.Context(), options(t, b), "files.txt", script)
	if said := fmt.Sprint(out.Reasons, err); out.Verdict == harness.Pass || !strings.Contains(said, "provider.json") {
		t.Errorf("with a broken file: %s, %s", out.Verdict, said)
	}
}

// The lab's buttons and the check of scripts rely on what the backend says that it can do.
func TestSignalsAsAnnounced(t *testing.T) {
	c, _ := startFour(t)
	for word, err := range map[string]error{
		"pause": c.Pause(t.Context(), "node1"), "resume": c.Resume(t.Context(), "node1"),
		"interrupt": c.Interrupt(t.Context(), "node2"),
	} {
		for _, b := range []harness.Backend{&Backend{}, Memberlist{}} {
			if can := harness.Can(b, word); can != (err == nil) {
				t.Errorf("%T can %s: %t, but the result is %v", b, word, can, err)
			}
		}
	}
}
