package scenario

import (
	"context"
	"errors"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"gossiprpc/harness"
	"gossiprpc/internal/testfile"
)

// placedBackend starts clusters on several computers, which die as a whole.
type placedBackend struct {
	*fakeBackend
	computers int
	err       error
	asked     int // number of machines in the specification
	unplugged []string
}

func (*placedBackend) Name() string { return "ssh" }

func (b *placedBackend) Start(ctx context.Context, s harness.ClusterSpec) (harness.Cluster, error) {
	b.asked = s.Machines
	_, err := b.fakeBackend.Start(ctx, s)
	return &placedCluster{b.last, b}, err
}

type placedCluster struct {
	*fakeCluster
	*placedBackend
}

func (c *placedCluster) Machines(context.Context) ([]harness.Machine, error) {
	all := spread(c.Nodes(), c.computers)
	for i := range all {
		all[i].Name = "worker-" + string(rune('a'+i))
	}
	return all, c.placedBackend.err
}

func (c *placedCluster) Unplug(ctx context.Context, names ...string) error {
	c.unplugged = append(c.unplugged, names...)
	return c.Kill(ctx, names...)
}

func (c *placedCluster) Name() string { return "sim" }

func TestMachines(t *testing.T) {
	const spreadOut = "machines 3\ncluster 8 scrr\nawait joined\n"
	for _, c := range []struct {
		name, script string
		verdict      harness.Verdict
		reason       string
	}{
		{
			"a machine dies and comes back", spreadOut + "kill machine 2\nawait dead machine 2 within bound\nexpect dead node2 node5 node8\n" +
				"expect alive machine 1 machine3\nrestart machine 2\nawait alive machine 2\nexpect alive node1..node8\n", harness.Pass, "",
		},
		{"spread after the start", begin + "machines 8\nkill machine 8\nawait dead node8\nexpect alive others\n", harness.Pass, ""},
		{"capital letters", spreadOut + "kill Machine 3\nawait dead MACHINE 3\nexpect alive Node1 others\n", harness.Pass, ""},
		{
			"one of its nodes is dead", spreadOut + "kill node2\nkill machine 2\nawait dead machine 2\nrestart machine 2\nawait alive node2\n",
			harness.Pass, "",
		},
		{
			"victims", spreadOut + "kill machine 3\nmenu 2\nawait results\nexpect victims machine 3\nexpect within bound\n",
			harness.Pass, "",
		},
		{"restarted while it runs", spreadOut + "restart machine 1\nexpect alive machine 1\n", harness.Pass, ""},
		{"repeated", spreadOut + "repeat 2 kill machine 1 ; await dead machine 1 ; restart machine 1 ; await alive machine 1\n", harness.Pass, ""},
		{"cut off", spreadOut + "partition machine 2,node1\nawait dead machine 2 node1\nexpect alive node3 node4\n", harness.Pass, ""},
		{
			"killed twice", spreadOut + "kill machine 2\nkill machine 2\n", harness.Unknown,
			"machine 2 is down already: all its nodes have ended",
		},
		{"machine 9 of 3", spreadOut + "kill machine 9\n", harness.Unknown, "machine 9: the nodes are on 3 machines, want 1 to 3"},
		{"machine 0, once expanded", spreadOut + "env M=0\nkill machine $M\n", harness.Unknown, `machine 0: "0" is not a whole number from 1`},
		{"no machines", begin + "kill machine 1\n", harness.Unknown, `first write "machines N"`},
		{"no cluster", "machines 2\nkill machine 1\n", harness.Unknown, "no cluster yet"},
		{"more machines than nodes", "machines 9\ncluster 8 rr\n", harness.Unknown, "machines 9: the cluster has only 8 nodes"},
		{"more machines than nodes, later", begin + "machines 9\n", harness.Unknown, "machines 9: the cluster has only 8 nodes"},
		{"spread twice", spreadOut + "machines 2\n", harness.Unknown, "machines 2: the nodes are on 3 machines already"},
	} {
		t.Run(c.name, func(t *testing.T) {
			out := runScript(t, goodBackend(), c.script)
			if text := strings.Join(out.Reasons, "\n"); out.Verdict != c.verdict || !strings.Contains(text, c.reason) {
				t.Errorf("%s, want %s with %q: %s", out.Verdict, c.verdict, c.reason, text)
			}
		})
	}
}

func TestRealMachines(t *testing.T) {
	for _, c := range []struct {
		name, script string
		computers    int
		err          error
		verdict      harness.Verdict
		reason       string
	}{
		{"nothing asked", begin + "kill machine 2\nawait dead node2 node4 node6 node8\n", 2, nil, harness.Pass, ""},
		{"as asked", "machines 2\n" + begin + "kill machine 2\nawait dead machine 2\n", 2, nil, harness.Pass, ""},
		{"asked too late", begin + "machines 3\n", 2, nil, harness.Unknown, "machines 3: the nodes are on 2 machines already"},
		{"another number", "machines 3\n" + begin, 2, nil, harness.Unknown, "machines 3: the nodes are on 2 machines already"},
		{"unknown", begin, 2, errors.New("no rights"), harness.Unknown, "which machine runs which node: no rights"},
	} {
		t.Run(c.name, func(t *testing.T) {
			b := &placedBackend{fakeBackend: goodBackend(), computers: c.computers, err: c.err}
			o := SeededOptions()
			o.Backend, o.Runs = b, t.TempDir()
			out, err := Run(t.Context(), o, "mine.txt", []byte(c.script))
			if err != nil {
				t.Fatal(err)
			}
			if text := strings.Join(out.Reasons, "\n"); out.Verdict != c.verdict || !strings.Contains(text, c.reason) {
				t.Errorf("%s, want %s with %q: %s", out.Verdict, c.verdict, c.reason, text)
			}
			if want := []string{"node2", "node4", "node6", "node8"}; out.Verdict == harness.Pass && !slices.Equal(b.unplugged, want) {
				t.Errorf("unplugged %v, want %v", b.unplugged, want)
			}
			if strings.HasPrefix(c.script, "machines") != (b.asked > 0) {
				t.Errorf("the backend was asked for %d machines", b.asked)
			}
		})
	}
}

// A node that is added belongs to the next machine, and the run's events say so.
func TestMachineOfANewNode(t *testing.T) {
	b := goodBackend()
	b.grows = true
	out := runScript(t, b, "machines 3\n"+begin+"add\nkill machine 3\nawait dead node9 within bound\nexpect alive others\n")
	if out.Verdict != harness.Pass {
		t.Errorf("%s: %v", out.Verdict, out.Reasons)
	}
	events := testfile.Read(t, filepath.Join(out.Folder, "events.jsonl"))
	for _, want := range []string{`{"name":"machine3","nodes":["node3","node6"]}`, `{"name":"machine3","nodes":["node3","node6","node9"]}`} {
		if !strings.Contains(string(events), want) {
			t.Errorf("events.jsonl lacks %s:\n%s", want, events)
		}
	}
}

// More than half of the nodes may die with a machine. The monitor then waits longer, and for the bound
// twice if other nodes relay news of the dead ones. Under random gossip, such news does not count.
func TestBoundOfALargeMachine(t *testing.T) {
	for _, c := range []struct {
		protocol string
		detect   time.Duration
		want     harness.Verdict
	}{{"rr", 80 * time.Second, harness.Pass}, {"random", 30 * time.Second, harness.Pass}, {"random", 40 * time.Second, harness.Fail}} {
		b := goodBackend()
		b.detect = c.detect
		out := runScript(t, b, "machines 2\ncluster 9 "+c.protocol+"\nkill machine 1\nawait dead machine 1 within bound\n")
		if out.Verdict != c.want {
			t.Errorf("%s, found after %v: %s, want %s: %v", c.protocol, c.detect, out.Verdict, c.want, out.Reasons)
		}
	}
}
