package replay

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"gossiprpc/harness/internal/detectors"
	"gossiprpc/harness/internal/replay/story"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/viewer"
)

const monitorName = "monitor"

// separated is the fate of the largest side of a partition, if another side judges the run.
const separated = "separated from the judging nodes"

// storyProcesses has the processes in a story, and the fate of the process that the user asked about.
type storyProcesses struct {
	asked string // name or address of that process
	node  int    // index of the node; -1: the process is not a node
	// fates has the faults in force that affect the process, the gravest first.
	fates  []processFault
	run    viewer.Run
	nodes  []viewer.Node
	on     viewer.Machines // the machines that run the nodes
	others []string        // names of the monitor and the provider, if they are in the story

	kept    bool                     // the user has taken over the cluster
	started map[string]time.Duration // the last start of each process
}

// processFault is a fault that affects a process, such as "killed".
type processFault struct {
	what  string
	since time.Duration
	// text describes the fault with its time.
	text string
}

func (c *storyProcesses) take(at time.Duration, e viewer.Event) {
	switch e := e.(type) {
	case viewer.Run:
		c.run = e
	case viewer.Node:
		if e.Index == len(c.nodes) {
			c.nodes = append(c.nodes, e)
		}
		if e.Index >= 0 && e.Index < len(c.nodes) {
			c.nodes[e.Index] = e
		}
		if e.Name == c.asked || e.Address == c.asked || e.Name == gossip.CanonicalHost(c.asked) ||
			gossip.Address(e.Address) == gossip.Address(c.asked).Canonical() {
			c.node = e.Index
		}
	case viewer.Machines:
		c.on = e
	case viewer.Handover:
		c.kept = true
	case viewer.Start:
		if c.started == nil {
			c.started = map[string]time.Duration{}
		}
		c.started[e.Who] = at
		if e.Node == nil && !slices.Contains(c.others, e.Who) {
			c.others = append(c.others, e.Who)
		}
		if e.Who == c.name() {
			c.fates = slices.DeleteFunc(c.fates, func(f processFault) bool {
				return !strings.HasPrefix(f.what, "cut off") && f.what != separated && at > f.since+story.Instant
			})
		}
	case viewer.Faults:
		c.follow(at, e)
	case viewer.Act:
		if len(c.fates) > 0 && c.fates[0].since == at && slices.Contains(strings.Fields(e.Text), c.name()) {
			f := &c.fates[0]
			if f.text = f.what; e.What == "interrupt" {
				f.text = "interrupted"
			}
			f.text += " at " + seconds(at) + c.together(e.Nodes)
		}
	}
}

// startedByHand reports whether a row begins a life without a record. When the user restarts a node in a kept cluster,
// the monitor resets the node's row, but the story has no start.
func (c *storyProcesses) startedByHand(at time.Duration, row viewer.Row) bool {
	return c.kept && (at-max(c.started[c.nodes[row.By].Name], c.started[monitorName])).Seconds() > c.run.Fail
}

// follow updates the fates.
func (c *storyProcesses) follow(at time.Duration, faults viewer.Faults) {
	name, before := c.name(), c.fates
	c.fates = nil
	add := func(what string, holds bool) {
		if i := slices.IndexFunc(before, func(f processFault) bool { return f.what == what }); holds && i >= 0 {
			c.fates = append(c.fates, before[i])
		} else if holds {
			c.fates = append(c.fates, processFault{what, at, what + " at " + seconds(at)})
		}
	}
	add(strings.Replace(faults.Down[name], "left", "told to leave", 1), faults.Down[name] != "")
	apart := c.cutOff(name, faults.Groups)
	if lead := c.lead(name, faults); c.run.Alone && lead != 0 {
		add(separated, apart && lead > 0)
		apart = lead < 0
	}
	add("cut off", apart)
	add("cut off one way", slices.ContainsFunc(faults.Links, func(l viewer.Link) bool {
		return l.Loss == 1 && (l.From == name || l.To == name)
	}))
}

// cutOff reports whether a partition separates a process from the judges. They are in no group, except in the stories
// of earlier releases, where a group can have the monitor and its nodes.
func (c *storyProcesses) cutOff(name string, groups [][]string) bool {
	for _, group := range groups {
		hasNode := slices.ContainsFunc(c.nodes, func(n viewer.Node) bool { return slices.Contains(group, n.Name) })
		if hasNode && slices.Contains(group, monitorName) {
			return !slices.Contains(group, name)
		}
	}
	return slices.Contains(slices.Concat(groups...), name)
}

// lead returns how many more living nodes a process's side of the partition has than the largest other side.
func (c *storyProcesses) lead(name string, faults viewer.Faults) int {
	side := func(name string) int {
		return 1 + slices.IndexFunc(faults.Groups, func(group []string) bool { return slices.Contains(group, name) })
	}
	sizes := make([]int, len(faults.Groups)+1)
	for _, n := range c.nodes {
		if down := faults.Down[n.Name]; down == "" || down == "paused" {
			sizes[side(n.Name)]++
		}
	}
	own := sizes[side(name)]
	sizes[side(name)] = 0
	return own - slices.Max(sizes)
}

// fate describes the gravest fault that affects the process, such as "killed at 48.000 s". It is "" if there is none.
func (c *storyProcesses) fate() string {
	if len(c.fates) == 0 {
		return ""
	}
	return c.fates[0].text
}

// together says that an action hit all nodes of the process's machine. It returns "" if it did not,
// or if the process was alone there.
func (c *storyProcesses) together(hit []int) string {
	for _, m := range c.on.Machines {
		spared := slices.ContainsFunc(m.Nodes, func(n int) bool { return !slices.Contains(hit, n) })
		if slices.Contains(m.Nodes, c.node) && len(m.Nodes) > 1 && !spared {
			return ", with all nodes of " + m.Name
		}
	}
	return ""
}

// check returns an error if the story has no process with the given name.
func (c *storyProcesses) check() error {
	if c.node >= 0 || slices.Contains(c.others, c.asked) {
		return nil
	}
	names := slices.Clone(c.others)
	for _, n := range c.nodes {
		names = append(names, n.Name)
	}
	return fmt.Errorf("unknown process %q, want one of %s", c.asked, strings.Join(names, ", "))
}

// name returns the story's name for the process.
func (c *storyProcesses) name() string {
	if c.node < 0 {
		return c.asked
	}
	return c.nodes[c.node].Name
}

// title returns the process's name and, for a node, its address.
func (c *storyProcesses) title() string {
	if c.node < 0 {
		return c.asked
	}
	return fmt.Sprintf("%s (%s)", c.nodes[c.node].Name, c.nodes[c.node].Address)
}

// printNote prints the story's note about its origin, if it has one.
func (c *storyProcesses) printNote(out io.Writer) {
	if c.run.Note != "" {
		fmt.Fprintf(out, "%s\n\n", c.run.Note)
	}
}

// receivedHeartbeat is the news of a node that another node has received in a message.
type receivedHeartbeat struct {
	at         time.Duration // arrival of the message
	age        time.Duration // age of the news
	from       int
	message    string
	generation int32
	heartbeat  int32
	renewed    bool // the news counted as a sign of life
	order      int  // tells apart messages that arrive at the same time
}

// hearingOf returns the i-th piece of news in a message. before is what the receiver already knew
// about the same node.
func hearingOf(at time.Duration, e viewer.Heard, i int, before receivedHeartbeat) receivedHeartbeat {
	h := receivedHeartbeat{
		at: at, from: e.Via, message: e.Message, generation: before.generation, heartbeat: e.Beat[i],
		renewed: e.Renewed == nil || e.Renewed[i] == 1,
	}
	if e.Generation != nil && e.Generation[i] != 0 {
		h.generation = e.Generation[i]
	}
	if e.Age != nil {
		h.age = time.Duration(e.Age[i] * float64(time.Second))
	}
	return h
}

// numbered reports whether the story has the heartbeat that the news is about. SWIM and plug-in detectors relay news
// without a heartbeat. The story then has an older number, or 0.
func (h receivedHeartbeat) numbered(of int) bool {
	return h.from == of || h.message != "message" && h.message != "members" && !strings.HasPrefix(h.message, "ping")
}

// number returns the number of that heartbeat, or "-".
func (h receivedHeartbeat) number(of int) string {
	if !h.numbered(of) {
		return "-"
	}
	return fmt.Sprint(h.heartbeat)
}

// tracesNews reports whether the story shows when and from whom each node had its signs of life. See [viewer.Heard].
func (c *storyProcesses) tracesNews() bool { return c.run.Protocol != detectors.LibraryName }

// through describes the sender and the kind of the message that brought the news.
func (c *storyProcesses) through(of int, h receivedHeartbeat) string {
	switch {
	case h.message == "" || !c.tracesNews():
		return "-"
	case h.from == of:
		return "itself (" + h.message + ")"
	}
	return fmt.Sprintf("%s (%s)", c.nodes[h.from].Name, h.message)
}

// opinion is a node's opinion about another node, and the time when it began.
type opinion struct {
	at time.Duration
	viewer.Opinion
}

func (o opinion) String() string { return seconds(o.at) + ": " + o.Why }
