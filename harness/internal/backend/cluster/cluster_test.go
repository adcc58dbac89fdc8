package cluster

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"runtime"
	"strings"
	"testing"

	"go.uber.org/goleak"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/place"
	"gossiprpc/internal/admission"
	"gossiprpc/internal/needs"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// scripted is a ground whose processes are a shell script.
type scripted struct {
	place.Here
	script string
	closed bool
}

func (g *scripted) Seat(context.Context, ...Role) ([]Seat, error) {
	return []Seat{{Place: &g.Here, Host: "node1", Port: 5000, Command: []string{"sh", "-c", g.script, "sh"}}}, nil
}

func (g *scripted) Close() error { g.closed = true; return nil }

// TestLaunch checks that a start waits until a process listens, and refuses a process with a wrong name.
func TestLaunch(t *testing.T) {
	needs.Processes(t)
	if runtime.GOOS == "windows" {
		t.Skip("no sh there")
	}
	for script, want := range map[string]string{
		"echo listening on [::]:5000 as node1:5000 >&2; read line":     "<nil>",
		"echo listening on [::]:5000 as localhost:5000 >&2; read line": "node1 reports a wrong name",
		"echo first >&2; echo last >&2; exit 4":                        "node1 did not start (exit status 4): last",
	} {
		g := &scripted{Folder: t.TempDir(), script: script}
		spec := harness.ClusterSpec{Nodes: 1, Judges: harness.NodesAlone, Unrecorded: true, Dir: g.Folder}
		c, err := Start(t.Context(), spec, Options{Ground: g})
		if err == nil {
			err = c.Close()
		}
		if !strings.Contains(fmt.Sprint(err), want) || !g.closed {
			t.Errorf("%s: %v, want %s; ground closed: %t", script, err, want, g.closed)
		}
	}
}

// The lines that a process logs at its start do not explain its end.
func TestGreetings(t *testing.T) {
	for _, line := range []string{
		admission.SecurityMode{}.String(), admission.SecurityMode{Locked: true}.String(),
		admission.SecurityMode{Locked: true, Keys: []string{"3f9a1c07"}}.String(),
	} {
		if !greeting.MatchString(line) {
			t.Errorf("%q is taken for the reason of an end", line)
		}
	}
}

// SIGTERM would end any other program like a crash, while the script goes on as if it had left.
func TestOnlyOurNodesLeave(t *testing.T) {
	for _, kind := range []Kind{Alike, Original, Own, Member, Contestant} {
		p := &process{Name: "node1", Node: 1, Kind: kind}
		c := &Cluster{named: map[string]*process{p.Name: p}}
		if err := c.Leave(t.Context(), p.Name); !errors.Is(err, harness.ErrUnsupported) || p.down {
			t.Errorf("kind %d: %v, down: %t, want a refusal", kind, err, p.down)
		}
	}
}

// A run that the user stops says nothing about the user's program.
func TestStoppedStartBlamesNobody(t *testing.T) {
	err := new(Cluster).blame(t.Context(), &process{Kind: Own}, context.Canceled)
	if err == nil || harness.Blames(err) {
		t.Errorf("%v: the program is blamed", err)
	}
}

// members returns a cluster of members without processes. told returns the orders since its last call, as
// "member: loss to from join".
func members(t *testing.T, n int) (c *Cluster, told func() string) {
	t.Helper()
	c = &Cluster{spec: harness.ClusterSpec{Member: "program"}, named: map[string]*process{}}
	for i := range n {
		p := &process{Role: c.node(i + 1), Host: "h", Port: i + 1, last: &place.Process{In: &bytes.Buffer{}}}
		c.nodes, c.named[p.Name] = append(c.nodes, p), p
	}
	return c, func() string {
		var all []string
		for _, p := range c.nodes {
			var o memberlistFaultOrder
			if json.NewDecoder(p.last.In.(*bytes.Buffer)).Decode(&o) == nil {
				all = append(all, fmt.Sprintf("%d: %v %v %v %v", p.Node, o.Loss, o.To, o.From, o.Join))
			}
		}
		return strings.ReplaceAll(strings.Join(all, ", "), "h:", "")
	}
}

// TestOrders checks what members are told about the network.
func TestOrders(t *testing.T) {
	c, told := members(t, 4)
	ctx := t.Context()
	check := func(err error, want string) {
		t.Helper()
		if got := cmp.Or(told(), fmt.Sprint(err)); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
	c.named["node4"].down = true
	check(c.Partition(ctx, []string{"node1"}), "1: 0 [2 3 4] [2 3 4] [], 2: 0 [1] [1] [], 3: 0 [1] [1] []")
	check(c.Partition(ctx, []string{"node9"}), "there is no node9 in this cluster")
	check(c.tell(true, c.nodes[2:]), "3: 0 [1] [1] [2]") // the first partition still holds
	check(c.Heal(ctx), "1: 0 [] [] [2 3], 2: 0 [] [] [1 3], 3: 0 [] [] [1 2]")
	check(c.Drop(ctx, 1, harness.Link{From: "node1", To: "node3"}), "1: 0 [3] [] [], 2: 0 [] [] [], 3: 0 [] [1] []")
	check(c.Drop(ctx, 1, harness.Link{From: "node1", To: "node9"}), "there is no node9 in this cluster")
	check(c.Loss(ctx, 0.5), "1: 0.5 [3] [] [], 2: 0.5 [] [] [], 3: 0.5 [] [1] []")

	// A member joins the first others that run, but not all of a large group.
	c, told = members(t, 12)
	c.named["node1"].paused, c.named["node3"].down = true, true
	check(c.tell(true, c.nodes[4:5]), "5: 0 [] [] [2 4 6 7 8 9 10 11]")
}
