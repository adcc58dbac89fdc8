package cluster

import (
	"bytes"
	"context"
	"slices"
	"strings"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/live"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/wire"
)

// Nodes implements [harness.Cluster].
func (c *Cluster) Nodes() []string {
	names := make([]string, len(c.nodes))
	for i, p := range c.nodes {
		names[i] = p.Name
	}
	return names
}

// Address implements [harness.Cluster].
func (c *Cluster) Address(node string) gossip.Address {
	if p := c.named[node]; p != nil && p.Node > 0 {
		return p.address()
	}
	return ""
}

// HostPort returns the address of a process in the cluster, or "" if there is no such process.
func (c *Cluster) HostPort(name string) string {
	if p := c.named[name]; p != nil {
		return p.hostport()
	}
	return ""
}

// Numbers returns HOST:PORT of a process's metrics, or "" if it serves none.
func (c *Cluster) Numbers(name string) string {
	if p := c.named[name]; p != nil {
		return p.Metrics
	}
	return ""
}

// PID returns the ID that a process had in its place at its last start, or 0.
func (c *Cluster) PID(name string) int {
	if p := c.named[name]; p != nil && p.last != nil {
		return p.last.PID
	}
	return 0
}

// Locate returns the name of a process's Docker container, or "" if it has none, and the path of its log where it
// runs. Both are empty if there is no such process.
func (c *Cluster) Locate(name string) (container, log string) {
	p := c.named[name]
	if p == nil {
		return "", ""
	}
	if box, ok := p.Place.(interface{ Container() string }); ok {
		container = box.Container()
	}
	return container, p.Place.Path(p.log())
}

// ByHand returns a node's process ID and a command that starts the node without a flight record, so that a user can
// kill and restart it. The ID is 0 if the node is not running. The command is nil unless the node is ours or
// Python's.
func (c *Cluster) ByHand(node string) (pid int, start []string) {
	p := c.named[node]
	if p == nil || p.Kind != Ours && p.Kind != Alike && p.Kind != Original {
		return 0, nil
	}
	if p.last != nil && !p.last.HasEnded() {
		pid = p.last.PID
	}
	return pid, c.programArgs(p)
}

// MenuFiles returns three paths in the monitor's place: results.txt, the menu's output, and the file that takes its
// input. The last is empty if the monitor does not run, or if its system has no such file. All are empty if the
// cluster has no monitor.
func (c *Cluster) MenuFiles() (results, output, input string) {
	p := c.named[harness.Monitor]
	if p == nil {
		return "", "", ""
	}
	if !p.down {
		input = p.last.InPath
	}
	return p.Place.Path("results.txt"), p.Place.Path("monitor.out"), input
}

// Machines implements [harness.Placed].
func (c *Cluster) Machines(context.Context) (machines []harness.Machine, _ error) {
	for _, p := range only(c.nodes, func(p *process) bool { return p.Machine != "" }) {
		i := slices.IndexFunc(machines, func(m harness.Machine) bool { return m.Name == p.Machine })
		if i < 0 {
			i, machines = len(machines), append(machines, harness.Machine{Name: p.Machine})
		}
		machines[i].Nodes = append(machines[i].Nodes, p.Name)
	}
	return machines, nil
}

// Running implements [live.Processes].
func (c *Cluster) Running() (nodes []live.Node) {
	for _, p := range only(c.nodes, running) {
		n := live.Node{Name: p.Name, Address: p.address(), Started: p.started, Ahead: p.Place.Ahead()}
		if p.Kind == Own {
			n.Joins = live.JoinTime(c.spec, len(c.nodes))
		}
		nodes = append(nodes, n)
	}
	return nodes
}

// Awaits implements [live.Processes].
func (c *Cluster) Awaits(ctx context.Context, name string) (string, error) {
	switch p := c.named[name]; {
	case p.Kind == Member || p.Kind == Contestant: // it has nothing to wait for after it has joined
		return "", nil
	case p.Kind == Own || p.Kind == Original:
		return "", wire.ErrCannotTell
	case p.paused:
		return "it is paused", nil
	default:
		return live.Awaits(ctx, wire.Node{Client: c.client, HostPort: p.hostport()})
	}
}

// View implements [live.Processes].
func (c *Cluster) View(ctx context.Context, name string) (harness.View, error) {
	switch p := c.named[name]; {
	case p.Kind == Member || p.Kind == Contestant:
		output, err := c.opinions(ctx, p)
		view := harness.View{}
		c.readOpinions(p.Kind, p.lastLife(output), func(about gossip.Address, o harness.Opinion) { view[about] = o })
		return view, err
	case !awake(p):
		return harness.View{}, nil
	case c.logsView(p):
		return c.loggedView(ctx, p)
	default:
		return live.ViewOf(ctx, wire.Node{Client: c.client, HostPort: p.hostport()})
	}
}

// logsView reports whether a node logs each change of its opinions.
func (c *Cluster) logsView(p *process) bool {
	return p.Kind == Ours && p.Node > 0 && c.spec.NodesVote()
}

// logsVerdicts reports whether a process is a monitor that logs each of its verdicts.
func (p *process) logsVerdicts() bool { return p.Kind == Ours && p.Name == harness.Monitor }

// loggedView returns a node's cached view, and refreshes it only after the node has logged a change or has restarted.
// Each call through a shell starts programs, which would take processor time from the nodes.
func (c *Cluster) loggedView(ctx context.Context, p *process) (harness.View, error) {
	log, err := c.opinions(ctx, p)
	changes := p.lives + bytes.Count(log, []byte(" msg=verdict "))
	if err != nil || changes == p.changes {
		return p.view, err
	}
	view, err := live.ViewOf(ctx, wire.Node{Client: c.client, HostPort: p.hostport()})
	if err == nil {
		p.view, p.changes = view, changes
	}
	return view, err
}

// Declared implements [harness.Recalling].
func (c *Cluster) Declared(ctx context.Context, judge string) (failed []gossip.Address, _ error) {
	p := c.named[judge]
	if p.down || p.Node == 0 && !p.logsVerdicts() {
		return nil, nil
	}
	text, err := c.opinions(ctx, p)
	if err != nil {
		return nil, err
	}
	unread := text[min(p.recalled, len(text)):]
	unread = unread[:bytes.LastIndexByte(unread, '\n')+1]
	p.recalled += len(unread)
	c.readOpinions(p.Kind, string(unread), func(about gossip.Address, o harness.Opinion) {
		if o == harness.Failed {
			failed = append(failed, about)
		}
	})
	return failed, nil
}

// Joined implements [harness.Cluster]. The monitor's states do not tell whom a detector with opaque messages has
// heard of, so the nodes are asked.
func (c *Cluster) Joined(ctx context.Context) (map[string][]string, error) {
	if catalog.Opaque(c.spec.Protocol) {
		return c.Strangers(ctx)
	}
	return c.Servers.Joined(ctx)
}

// readOpinions calls take for each opinion in a node's output, in order. It skips a contestant's opinions about hosts
// outside the cluster.
func (c *Cluster) readOpinions(of Kind, output string, take func(gossip.Address, harness.Opinion)) {
	if of != Contestant {
		for _, v := range live.Verdicts(output) {
			if v.Failed {
				take(v.About, harness.Failed)
			} else {
				take(v.About, harness.Alive)
			}
		}
		return
	}
	for _, line := range opinionLine.FindAllStringSubmatch(output, -1) {
		if i := slices.IndexFunc(c.nodes, func(p *process) bool { return p.Host == line[2] }); i >= 0 {
			take(c.nodes[i].address(), opinions[strings.ToLower(line[1])])
		}
	}
}
