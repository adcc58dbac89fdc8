package docker

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/cluster"
	"gossiprpc/harness/internal/support/tools"
)

// probed is a cluster of three nodes, whose links a test probes from inside the containers.
type probed struct {
	*cluster.Cluster
	t *testing.T
}

func probe(t *testing.T, b *Backend) probed {
	t.Helper()
	return probeSpec(t, b, specOf(3, t.TempDir()))
}

func probeSpec(t *testing.T, b *Backend, s harness.ClusterSpec) probed {
	t.Helper()
	s.Judges, s.Key = harness.NodesAlone, harness.NewKey
	c, err := b.Start(t.Context(), s)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := c.Close(); err != nil {
			t.Error(err)
		}
	})
	return probed{c.(*cluster.Cluster), t}
}

// run runs a bash command in a node's container, and returns its output.
func (p probed) run(node, command string) string {
	p.t.Helper()
	host, _, _ := strings.Cut(p.HostPort(node), ":")
	out, err := tools.Output(p.t.Context(), "docker", "exec", host, "bash", "-c", command)
	if err != nil {
		p.t.Fatal(err)
	}
	return out
}

// want requires that an act has worked, and how a connection from node1 to node2 ends afterwards.
func (p probed) want(act string, err error, want string) {
	p.t.Helper()
	if err != nil {
		p.t.Fatalf("%s: %v", act, err)
	}
	got := p.run("node1", `timeout 2 bash -c ': </dev/tcp/node2/5000' 2>&1; echo status $?`)
	if !strings.Contains(got, want) {
		p.t.Errorf("after %s: %q, want %q", act, got, want)
	}
}

const accepted, refused, silent = "status 0", "Connection refused", "status 124"

func TestEachFaultLooksDifferentToACaller(t *testing.T) {
	p, ctx := probe(t, backend(t)), t.Context()
	p.want("pause", p.Pause(ctx, "node2"), accepted)
	p.want("kill", p.Kill(ctx, "node2"), refused)
	p.want("unplug", p.Unplug(ctx, "node2"), silent)
	p.want("heal while unplugged", p.Heal(ctx), silent)
	p.want("restart", p.Restart(ctx, "node2"), accepted)
	back := harness.Link{From: "node2", To: "node1"}
	p.want("a cut of the answers", p.Drop(ctx, 1, back), silent)
	p.want("mend", p.Drop(ctx, 0, back), accepted)
	p.want("a partition of another node", p.Partition(ctx, []string{"node3"}), accepted)
	p.want("partition, and add", errors.Join(p.Partition(ctx, []string{"node2"}), p.Add(ctx, nil)), silent)
	p.want("heal", p.Heal(ctx), accepted)
}

func TestFiltersWaitForAnUnplannedFault(t *testing.T) {
	b, s := backend(t), specOf(2, t.TempDir())
	s.NoNetworkFaults = true
	p, ctx := probeSpec(t, b, s), t.Context()
	p.want("kill and restart", errors.Join(p.Kill(ctx, "node2"), p.Restart(ctx, "node2")), accepted)
	names, err := tools.Output(ctx, "docker", "ps", "--format", "{{.Names}}", "--filter", "label="+Label+"="+b.prefix())
	if err != nil || len(strings.Fields(names)) != 2 {
		t.Errorf("containers %q, %v; want only those of the two nodes", names, err)
	}
	p.want("partition", p.Partition(ctx, []string{"node2"}), silent)
}

// TestLossAndBytes sends datagrams to a closed port, where the receiver's kernel counts those that arrive.
func TestLossAndBytes(t *testing.T) {
	p, ctx := probe(t, backend(t)), t.Context()
	const sent, size = 1000, 14 + 20 + 8 + 1 // Ethernet, IP, UDP and one byte
	arrivals := func(from string) int {
		count := func() int {
			n, err := strconv.Atoi(p.run("node2", `grep ^Udp: /proc/net/snmp | tail -1 | cut -d' ' -f3`))
			if err != nil {
				t.Fatal(err)
			}
			return n
		}
		before := count()
		p.run(from, fmt.Sprintf(`ip=$(getent hosts node2 | cut -d' ' -f1); for i in {1..%d}; do echo >/dev/udp/$ip/9; done`, sent))
		return count() - before
	}
	err := errors.Join(p.Kill(ctx, p.Nodes()...), p.Loss(ctx, 0.5), p.Drop(ctx, 0.6, harness.Link{From: "node1", To: "node2"}))
	before, errCost := p.Cost(ctx)
	if err := errors.Join(err, errCost); err != nil {
		t.Fatal(err)
	}
	if one, three := arrivals("node1"), arrivals("node3"); one < 135 || one > 265 || three < 420 || three > 580 {
		t.Errorf("%d and %d of %d packets arrived, want about 200 and 500", one, three, sent)
	}
	after, err := p.Cost(ctx)
	if wire := after.Since(before).Wire; err != nil || wire < 2*sent*size || wire > 2*sent*size*11/10 {
		t.Errorf("%d bytes, %v; want %d and a few refusals", wire, err, 2*sent*size)
	}
}

// TestWithoutFilter uses an image that lacks the program packets, like those of earlier versions.
func TestWithoutFilter(t *testing.T) {
	b := backend(t)
	folder, plain := t.TempDir(), b.Prefix+"plain"
	recipe := "FROM " + b.image() + "\nENV PATH=/opt:/usr/bin:/bin\nCOPY --from=" + b.image() + " /usr/local/bin/gossipnode /opt/\n"
	if err := os.WriteFile(folder+"/Dockerfile", []byte(recipe), 0o644); err != nil {
		t.Fatal(err)
	}
	if _, err := tools.Output(t.Context(), "docker", "build", "-t", plain, folder); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if _, err := tools.Output(context.Background(), "docker", "rmi", plain); err != nil {
			t.Error(err)
		}
	})
	b.Image = plain
	p, ctx := probe(t, b), t.Context()
	if err := p.Loss(ctx, 0.1); !errors.Is(err, harness.ErrUnsupported) || !strings.Contains(err.Error(), "mage image") ||
		harness.Can(b, "unplug") {
		t.Errorf("loss: %v; want to hear what is missing, and no unplug", err)
	}
	if err := p.Partition(ctx, []string{"node2"}); err != nil || strings.Contains(
		p.run("node1", `timeout 2 bash -c ': </dev/tcp/`+b.Prefix+`node2/5000' 2>&1; echo status $?`), accepted) {
		t.Errorf("partition: %v, or node1 still reaches node2", err)
	}
}

func TestPrefixesOfClustersThatRunTogether(t *testing.T) {
	b := &Backend{Prefix: "p-"}
	first, free := b.reserve()
	second, freeSecond := b.reserve()
	defer freeSecond()
	free()
	third, free := b.reserve()
	defer free()
	if got := []string{first, second, third}; fmt.Sprint(got) != "[p- p-c2- p-]" {
		t.Errorf("prefixes %v", got)
	}
}
