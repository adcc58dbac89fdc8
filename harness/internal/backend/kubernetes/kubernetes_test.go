package kubernetes

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/live"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
)

func spec(t *testing.T, nodes int) harness.ClusterSpec {
	t.Helper()
	p, _ := catalog.ByName("brr")
	return harness.ClusterSpec{Parameters: catalog.DefaultParameters(p), Nodes: nodes, Seed: 1, Dir: t.TempDir()}
}

func start(t *testing.T, b *Backend, s harness.ClusterSpec) Pods {
	t.Helper()
	needs.Processes(t)
	started, err := b.Start(t.Context(), s)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := started.Close(); err != nil {
			t.Error(err)
		}
	})
	return started.(Pods)
}

func TestActs(t *testing.T) {
	needs.Program(t, "bash", "-c", "[[ $BASHPID ]] && dd iflag=skip_bytes") // a pod's bash and dd, not those of macOS
	folder := useStandIn(t)
	s := spec(t, 4)
	c := start(t, &Backend{PerPod: 2}, s)
	if a := c.Address("node4"); a != "node-1.node:5001" {
		t.Errorf("node4 is %s", a)
	}
	if n := len(c.Running()); n != 4 {
		t.Errorf("%d nodes run, want 4", n)
	}
	if err := c.Ended(); err != nil {
		t.Error(err)
	}
	if err := c.Kill(t.Context(), "node2", "node3"); err != nil {
		t.Fatal(err)
	}
	if n := len(c.Running()); n != 2 {
		t.Errorf("%d nodes run, want 2", n)
	}
	if err := c.Ended(); err != nil {
		t.Errorf("killed by the harness: %v", err)
	}
	if err := c.Restart(t.Context(), "node3"); err != nil {
		t.Fatal(err)
	}
	if err := c.Add(t.Context(), nil); err != nil {
		t.Fatal(err)
	}
	if a := c.Address("node5"); a != "node-0.node:5002" {
		t.Errorf("node5 is %s", a)
	}
	if err := c.Menu(t.Context(), "status"); err != nil {
		t.Fatal(err)
	}
	await(t, "the menu to answer", func() bool {
		text, err := c.MenuOutput(t.Context())
		return err == nil && strings.Contains(text, "typed status")
	})
	text, _, err := c.Results(t.Context())
	if err != nil || string(text) != "status\n" {
		t.Errorf("results %q, %v", text, err)
	}
	if err := c.Close(); err != nil {
		t.Error(err)
	}
	for file, want := range map[string]string{
		"node3.log": "listening on [::]:5000 as node-1.node:5000\nlistening on [::]:5000 as node-1.node:5000\n",
		"node1.out": "interrupted\n", "records/node3-2.rec": "record\n",
	} {
		if text, err := os.ReadFile(filepath.Join(s.Dir, file)); err != nil || string(text) != want {
			t.Errorf("%s: %q, %v, want %q", file, text, err, want)
		}
	}
	if left, err := os.ReadDir(filepath.Join(folder, "namespaces")); err != nil || len(left) > 0 {
		t.Errorf("namespaces %v, %v", left, err)
	}
}

func await(t *testing.T, what string, done func() bool) {
	t.Helper()
	if err := live.Poll(t.Context(), what, func() (bool, error) { return done(), nil }); err != nil {
		t.Fatal(err)
	}
}

// A run that was killed cannot remove its namespace. The next one does, and leaves those of running
// clusters and of other programs alone.
func TestLeases(t *testing.T) {
	folder := useStandIn(t)
	left := func() string {
		entries, err := os.ReadDir(filepath.Join(folder, "namespaces"))
		if err != nil {
			t.Fatal(err)
		}
		var names []string
		for _, e := range entries {
			names = append(names, e.Name())
		}
		return strings.Join(names, " ")
	}
	write := func(name, value string) {
		testfile.Write(t, filepath.Join(folder, "namespaces", name), value)
	}
	write("crashed", "1")
	write("running", "1")
	write("own", "1")
	l, err := takeLease(t.Context(), kubectl{namespace: "own"})
	if err != nil {
		t.Fatal(err)
	}
	write("running", "2")
	write("newer", "1")
	l.since = l.since.Add(-expiry) // as if the run had lasted that long
	if err := l.end(t.Context()); err != nil {
		t.Fatal(err)
	}
	if got, want := left(), "newer own running"; got != want {
		t.Errorf("left: %s, want %s", got, want)
	}
}

func TestUnavailable(t *testing.T) {
	folder := useStandIn(t)
	b := &Backend{}
	if err := b.Available(t.Context()); err != nil {
		t.Error(err)
	}
	for file, want := range map[string]string{"may": "namespaces", "may-exec": "pods/exec"} {
		file = filepath.Join(folder, file)
		err := errors.Join(os.WriteFile(file, []byte("no"), 0o644), b.Available(t.Context()), os.Remove(file))
		if !errors.Is(err, ErrNoRights) || !strings.Contains(err.Error(), "may not create "+want) {
			t.Errorf("without the right for %s: %v", want, err)
		}
	}
	if err := (&Backend{Context: "moon"}).Available(t.Context()); !errors.Is(err, ErrNoCluster) ||
		!strings.Contains(err.Error(), "CONTEXT") {
		t.Errorf("without a cluster: %v", err)
	}
	t.Setenv("PATH", t.TempDir())
	if err := b.Available(t.Context()); !errors.Is(err, ErrNoKubectl) {
		t.Errorf("without kubectl: %v", err)
	}
}

// Pods that cannot start end the run, with the reason and a way out.
func TestTrouble(t *testing.T) {
	waiting := `"containerStatuses": [{"state": {"waiting": {"reason": "%s", "message": "why"}}}]`
	for _, c := range []struct {
		status string
		want   error
		text   string
	}{
		{fmt.Sprintf(waiting, "ErrImageNeverPull"), ErrNoImage, "machine-1 cannot get registry.example/x (ErrImageNeverPull: why)"},
		{fmt.Sprintf(waiting, "ImagePullBackOff"), ErrNoImage, "IMAGE="},
		{fmt.Sprintf(waiting, "CrashLoopBackOff"), errBroken, "node-0 cannot start on machine-1"},
		{
			`"conditions": [{"type": "PodScheduled", "reason": "Unschedulable", "message": "Too many pods"}]`, ErrTooLarge,
			"0 of 6 fit (Too many pods); PER_POD=2",
		},
	} {
		folder := useStandIn(t)
		pods := `{"items": [{"metadata": {"name": "node-0"}, "spec": {"nodeName": "machine-1"}, "status": {` + c.status + `}}]}`
		testfile.Write(t, filepath.Join(folder, "pods.json"), pods)
		b := &Backend{Image: "registry.example/x"}
		_, err := (&ground{backend: b, spec: spec(t, 4)}).awaitPods(t.Context(), 6, time.Now().Add(-placeLimit))
		if !errors.Is(err, c.want) || !strings.Contains(err.Error(), c.text) {
			t.Errorf("%s: %v, want %s", c.status, err, c.text)
		}
	}
}

// TestLostMachine checks that the run ends when the connection to a machine is lost, unless the script
// has ended the nodes of that machine.
func TestLostMachine(t *testing.T) {
	needs.Seconds(t)
	needs.Processes(t)
	useStandIn(t)
	c := start(t, &Backend{}, spec(t, 4))
	machines, err := c.Machines(t.Context())
	if err != nil || len(machines) != 2 || len(machines[0].Nodes) != 2 {
		t.Fatalf("machines %+v, %v", machines, err)
	}
	lost := machines[1].Nodes
	for _, name := range lost {
		host, _, _ := strings.Cut(string(c.Address(name)), ":")
		c.pods[host].Close()
	}
	await(t, "the loss", func() bool { return c.Ended() != nil })
	if err := c.Ended(); errors.Is(err, harness.ErrEnded) || !strings.Contains(err.Error(), machines[1].Name) {
		t.Errorf("a lost machine: %v", err)
	}
	if err := c.Unplug(t.Context(), lost...); err != nil {
		t.Error(err)
	}
	if err := c.Ended(); err != nil {
		t.Errorf("a machine that the script has ended: %v", err)
	}
	if err := c.Restart(t.Context(), lost...); err != nil {
		t.Errorf("the machine is back: %v", err)
	}
	if err := c.Unplug(t.Context(), lost...); err != nil {
		t.Error(err)
	}
	if err := c.Restart(t.Context(), lost...); err != nil {
		t.Errorf("restart of stopped processes: %v", err)
	}
	if n := len(c.Running()); n != 4 {
		t.Errorf("%d nodes run, want 4", n)
	}
}
