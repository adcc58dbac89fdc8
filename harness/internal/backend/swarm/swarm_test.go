package swarm

import (
	"bytes"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"go.uber.org/goleak"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/support/tools"
	"gossiprpc/harness/scenario"
	"gossiprpc/internal/needs"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// backend returns a backend for stacks that only this test uses.
func backend(t *testing.T) *Backend {
	t.Helper()
	needs.Swarm(t)
	t.Chdir(t.TempDir()) // as after go install
	b := &Backend{Image: os.Getenv(needs.Image), Stack: "gossip-test", Web: 5999}
	if err := b.Available(t.Context()); err != nil {
		t.Skip(err)
	}
	return b
}

func run(t *testing.T, command ...string) {
	t.Helper()
	needs.Processes(t)
	said, err := exec.CommandContext(context.Background(), command[0], command[1:]...).CombinedOutput()
	if err != nil {
		t.Errorf("%v: %v: %s", command, err, said)
	}
}

// TestCases runs the three test cases in a locked stack. Nodes must be able to write to their working directory,
// which is in memory.
func TestCases(t *testing.T) {
	play(t, `
cluster 5 brr key=new
await joined
exec sh -c 'docker exec $(docker ps -qf name=gossip-test_node.1) sh -c "touch written && stat -fc %T ."'
stdout tmpfs
kill node4
menu 1
await results
expect case 1
expect victims node4
expect within bound
restart node4
menu 3
await results
expect case 3
expect victims node4
expect within bound
expect alive others
await joined
kill node2 node5
menu 2
await results
expect case 2
expect victims node2 node5
expect within bound
expect false-failures 0
`)
}

// However a process has ended, and however long ago, only the script brings it back.
func TestProcessesStayAsTheScriptLeftThem(t *testing.T) {
	const countProviders = `exec sh -c 'docker top $(docker ps -qf name=gossip-test_provider) | grep -cE ":[0-9]+ +provider" || true'`
	play(t, `
cluster 9 brr+agree
await joined
kill node2 provider
interrupt node3
leave node4
pause node5
await dead node2 node3 node4 node5
sleep 2m
expect dead node2 node3 node4 node5
`+countProviders+`
stdout ^0
restart node2 provider
`+countProviders+`
stdout ^1
resume node5
await alive node2 node5
leave node2
restart node2 node3
await alive node2 node3
sleep 30s
expect dead node4
expect alive others
`)
}

func TestTheRunKeepsTheOutputOfEachLife(t *testing.T) {
	folder := play(t, `
cluster 4 brr
await joined
repeat 7 restart node2 ; await joined
restart node3
await joined
expect alive others
`)
	for node, want := range map[string]int{"node1": 1, "node2": 8, "node3": 2} {
		log, err := os.ReadFile(filepath.Join(folder, node+".log"))
		if got := bytes.Count(log, []byte("no key in")); err != nil || got != want {
			t.Errorf("%s.log has %d lives, want %d: %v", node, got, want, err)
		}
	}
}

func TestAPausedNodeLeavesOnlyWhenItIsResumed(t *testing.T) {
	const countPaused = `exec sh -c 'for c in $(docker ps -qf name=gossip-test_node); do docker top $c -o pid,stat,comm; done | ` +
		`grep -cE " T[a-z]* +gossipnode" || true'`
	play(t, `
cluster 7 swim
await joined
pause node2 node3 node4
leave node2 node3 node4
leave node2
`+countPaused+`
stdout ^3
await dead node2 node3 node4
pause node5
resume node2 node5
`+countPaused+`
stdout ^2
restart node3
kill node4
`+countPaused+`
stdout ^0
restart node2 node4
await alive node2 node3 node4
`)
}

// Without a script, the nodes join with the key from the secret, the health checks pass, and Swarm itself
// restarts a dead node.
func TestAStackThatIsLeftRunningHealsItself(t *testing.T) {
	b := backend(t)
	brr, _ := catalog.ByName("brr")
	spec := harness.ClusterSpec{Parameters: catalog.DefaultParameters(brr), Nodes: 3, Speed: 5, Key: harness.NewKey}
	spec.Timing = spec.Timing.Scaled(spec.Speed)
	if err := b.Up(t.Context(), spec); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := b.Down(context.Background()); err != nil {
			t.Error(err)
		}
	})
	healthy := func(except string) (id string) {
		if err := poll(t.Context(), "a healthy node2", upLimit, func() (ok bool, err error) {
			id, err = tools.Output(t.Context(), "docker", "ps", "-qf", "name=gossip-test_node.2", "-f", "health=healthy")
			return id != "" && id != except, err
		}); err != nil {
			t.Fatal(err)
		}
		return id
	}
	first := healthy("")
	run(t, "docker", "kill", first)
	healthy(first)
}

func play(t *testing.T, script string) (folder string) {
	t.Helper()
	o := scenario.DefaultOptions()
	o.Backend, o.Speed, o.Runs = backend(t), 5, t.TempDir()
	var progress bytes.Buffer
	o.Progress = scenario.NewPrinter(&progress)
	outcome, err := scenario.Run(t.Context(), o, "script", []byte(script))
	if err != nil || outcome.Verdict != harness.Pass {
		t.Errorf("%s: %v %v\n%s", outcome.Verdict, err, outcome.Reasons, progress.String())
	}
	return outcome.Folder
}

func TestTaskName(t *testing.T) {
	for name, want := range map[string]string{
		"gossip_node.3.abc":          "node3",
		"gossip_monitor-node.1.abc":  harness.Monitor,
		"gossip_provider-node.1.abc": harness.Provider,
		"gossip_other.1.abc":         "",
		"gossip2_node.3.abc":         "",
		"gossip_node.3":              "",
		"":                           "",
	} {
		b := &Backend{Stack: "gossip"}
		if got := b.processOf(map[string]string{"com.docker.swarm.task.name": name}); got != want {
			t.Errorf("%q is %q, want %q", name, got, want)
		}
	}
}
