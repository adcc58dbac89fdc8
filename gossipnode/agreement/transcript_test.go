package agreement_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/internal/gossip"
)

// TestTranscripts runs small clusters. Every second each node sends a heartbeat and calls the members
// that it doubts, and in turn one node calls all others. T_fail is 10 s.
//
//	nodes NAME...        starts a cluster
//	run SECONDS          prints the events
//	kill | start NAME    ends a process, or starts a new one; start NAME back: with its clock set back
//	cut NAME...          these nodes reach only each other
//	answered A B         B answers the calls of A, although its own messages do not arrive
//	heal
//	lose A B             the next call of A to B is lost
//	stop | resume NAME   the process stands still
//	leave NAME           the node says goodbye, and ends
//	lie NAME ABOUT BEAT  the node claims that another one has sent that heartbeat, and suspects everybody
//	doubts NAME          prints whether the node tells others that it doubts a member
//	verdicts NAME        prints a node's view of the others
func TestTranscripts(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		c := &cluster{now: time.Date(2026, 12, 1, 12, 0, 0, 0, time.UTC)}
		c.began = c.now
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string { return c.play(t, d) })
	})
}

type cluster struct {
	began, now time.Time
	nodes      []*node
	cut        []string
	answered   []string // the caller and the node that answers
	lost       []string // the caller and the node that it calls
	out        strings.Builder
	judge      func(*node, agreement.Event) // if set, it gets the events in place of out
}

type node struct {
	name                  string
	state                 *agreement.State // nil while it is down
	stopped               bool
	generation, heartbeat int32
	known                 map[gossip.Address]*endpoint
}

// endpoint is what the gossip protocol would know of a peer.
type endpoint struct{ entry gossip.DigestEntry }

const fail = 10 * time.Second

func (c *cluster) play(t *testing.T, d *datadriven.TestData) string {
	c.out.Reset()
	var args []string
	for _, a := range d.CmdArgs {
		args = append(args, a.Key)
	}
	switch d.Cmd {
	case "nodes":
		for _, name := range args {
			c.nodes = append(c.nodes, &node{name: name})
			c.start(name, 1)
		}
	case "run":
		var seconds int
		if _, err := fmt.Sscan(args[0], &seconds); err != nil {
			t.Fatal(err)
		}
		for range seconds {
			c.second()
		}
	case "kill":
		c.find(args[0]).state = nil
	case "start":
		by := int32(100)
		if len(args) > 1 {
			by = -100
		}
		c.start(args[0], c.find(args[0]).generation+by)
	case "cut":
		c.cut = args
	case "answered":
		c.answered = args
	case "heal":
		c.cut = nil
	case "lose":
		c.lost = args
	case "stop", "resume":
		c.find(args[0]).stopped = d.Cmd == "stop"
	case "leave":
		n := c.find(args[0])
		c.say(n, n.state.Step(c.now, agreement.Leave{}))
		c.tell(n)
		n.state = nil
	case "lie":
		n, about := c.find(args[0]), gossip.Address(args[1]+":1")
		var beat int32
		if _, err := fmt.Sscan(args[2], &beat); err != nil {
			t.Fatal(err)
		}
		n.known[about].entry.Heartbeat = beat
		m := n.state.Matrix(c.now, n.digest())
		all := gossip.NewBits(len(m.Columns))
		for i := range m.Columns {
			all.Add(i)
		}
		for i, e := range m.Digest {
			if e.Address == about {
				m.Rows[i] = gossip.Row{Said: all, Suspected: all}
			}
		}
		c.deliver(n, m)
	case "doubts":
		_, accused := c.find(args[0]).state.ToProbe()
		fmt.Fprintln(&c.out, accused > 0)
	case "verdicts":
		v := c.find(args[0]).state.Verdicts()
		fmt.Fprintf(&c.out, "cut off: %v, hears %d of %d\n", v.CutOff, v.Hears, v.Of)
		for _, m := range v.Members {
			fmt.Fprintf(&c.out, "%s %s unreachable: %v\n", m.Node.Name(), m.Status, m.Unreachable)
		}
	default:
		t.Fatalf("unknown command %q", d.Cmd)
	}
	return c.out.String()
}

func (c *cluster) find(name string) *node {
	return c.nodes[slices.IndexFunc(c.nodes, func(n *node) bool { return n.name == name })]
}

func (c *cluster) start(name string, generation int32) {
	n := c.find(name)
	n.generation, n.heartbeat, n.known = generation, 0, map[gossip.Address]*endpoint{}
	n.state = agreement.New(agreement.Config{
		Self: gossip.Address(name + ":1"), Heartbeat: time.Second, Fail: fail,
	})
}

// second lets a second pass.
func (c *cluster) second() {
	c.now = c.now.Add(time.Second)
	for _, n := range c.nodes {
		if n.state == nil || n.stopped {
			continue
		}
		n.heartbeat++
		c.say(n, n.state.Step(c.now, agreement.Beat{Generation: n.generation, Heartbeat: n.heartbeat}))
		doubtful, _ := n.state.ToProbe()
		for _, a := range doubtful {
			c.call(n, c.find(a.Name()))
		}
	}
	if n := c.nodes[int(c.now.Sub(c.began)/time.Second)%len(c.nodes)]; n.state != nil && !n.stopped {
		c.tell(n)
	}
}

func (n *node) digest() gossip.Digest {
	d := gossip.Digest{{Address: gossip.Address(n.name + ":1"), AppVersion: gossip.AppVersionDeciding, Generation: n.generation, Heartbeat: n.heartbeat}}
	for _, e := range n.known {
		d = append(d, e.entry)
	}
	return gossip.NewDigest(d)
}

// reaches reports whether two nodes run on the same side of a cut.
func (c *cluster) reaches(from, to *node) bool {
	return to.state != nil && !to.stopped && slices.Contains(c.cut, from.name) == slices.Contains(c.cut, to.name)
}

// call lets a node call another one, and reports whether the call arrives.
func (c *cluster) call(from, to *node) bool {
	a := gossip.Address(to.name + ":1")
	arrives := c.reaches(from, to)
	if slices.Equal(c.lost, []string{from.name, to.name}) {
		arrives, c.lost = false, nil
	}
	if arrives || slices.Equal(c.answered, []string{from.name, to.name}) {
		c.say(from, from.state.Step(c.now, agreement.Answered{Node: a}))
	} else if from.known[a] != nil {
		c.say(from, from.state.Step(c.now, agreement.Unanswered{Node: a, Called: c.now}))
	}
	return arrives
}

func (c *cluster) tell(n *node) { c.deliver(n, n.state.Matrix(c.now, n.digest())) }

func (c *cluster) deliver(from *node, m gossip.Matrix) {
	for _, to := range c.nodes {
		if to == from || !c.call(from, to) {
			continue
		}
		for _, e := range m.Digest {
			switch known := to.known[e.Address]; {
			case e.Address.Name() == to.name:
				if e.NewerThan(to.generation, to.heartbeat) { // as in the protocol: an earlier life
					to.generation, to.heartbeat = e.Generation+1, e.Heartbeat
				}
			case known == nil:
				to.known[e.Address] = &endpoint{e}
			case e.NewerThan(known.entry.Generation, known.entry.Heartbeat):
				known.entry = e
			}
		}
		c.say(to, to.state.Step(c.now, agreement.Heard{From: gossip.Address(from.name + ":1"), Digest: m.Digest, Columns: m.Columns, Rows: m.Rows}))
	}
}

func (c *cluster) say(n *node, events []agreement.Event) {
	if err := n.state.CheckLists(); err != nil {
		panic(fmt.Sprintf("%s at %v: %v", n.name, c.now.Sub(c.began), err))
	}
	for _, e := range events {
		if c.judge != nil {
			c.judge(n, e)
			continue
		}
		fmt.Fprintf(&c.out, "%4.0fs %s: %s\n", e.At.Sub(c.began).Seconds(), n.name, strings.ReplaceAll(e.String(), ":1", ""))
	}
}
