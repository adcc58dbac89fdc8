// Package simfeed runs clusters in virtual time and reports their events to the viewer.
// [New] takes a [sim.Config] and returns a [World] to act on.
//
// The package also runs in a browser, so it must not need an operating system.
package simfeed

import (
	"slices"
	"strings"
	"time"

	"gossiprpc/harness/internal/replay/story"
	"gossiprpc/harness/internal/replay/webfeed"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/viewer"
)

// World is a simulated cluster that reports each step to a stream. It belongs to one goroutine.
type World struct {
	*sim.World
	cluster *webfeed.Narrator
	stream  *viewer.Stream
	actions story.ActionReporter
}

// New creates a world at virtual time 0. put receives its events. If c.Wrap is set, it
// wraps the watched machines.
func New(c sim.Config, put func(at time.Duration, e viewer.Event)) (*World, error) {
	w := &World{}
	// Machines start before sim.New returns, but the first event needs the world's time.
	// Early events are therefore held back.
	var early []viewer.Event
	hold := func(_ time.Duration, e viewer.Event) { early = append(early, e) }
	w.stream = viewer.NewStream(func(at time.Duration, e viewer.Event) { hold(at, e) })
	about := webfeed.About(c.Parameters, c.Nodes)
	about.Source, about.Backend, about.Seed, about.Faults = viewer.Simulated, "sim", c.Seed, viewer.AllFaults
	if c.Alone() {
		about.Alone, about.Votes = true, c.NodesVote()
		put = story.NewNodeVerdictReporter(put).Put
	}
	w.stream.Put(0, about)
	w.actions = story.ActionReporter{Put: w.Tell, Index: w.Index}
	w.cluster = webfeed.New(w.stream, c.Protocol)
	wrap := c.Wrap
	c.Wrap = func(l sim.Life, m machine.Machine) machine.Machine {
		m = w.cluster.Watch(webfeed.Life{Name: l.Name, Self: l.Self, Number: int(l.Number), At: w.at}, m)
		if wrap != nil {
			m = wrap(l, m)
		}
		return m
	}
	var err error
	if w.World, err = sim.New(c); err != nil {
		return nil, err
	}
	about.Start = w.Now().Format(time.RFC3339Nano)
	hold, early[0] = put, about
	for _, e := range early {
		w.stream.Put(0, e)
	}
	names := w.Nodes()
	addresses := make([]gossip.Address, len(names))
	for i, name := range names {
		addresses[i] = w.Address(name)
	}
	w.cluster.Name(0, names, addresses)
	return w, nil
}

// at returns the stream's time of an event. It is the true time, whatever the
// process's clocks show.
func (w *World) at(time.Time) time.Duration {
	if w.World == nil {
		return 0 // sim.New has not returned yet
	}
	return w.Elapsed()
}

// Act reports an action that is about to happen to the named processes, and the faults that result.
// If text is empty, the names stand in for it.
func (w *World) Act(what string, names []string, text string) {
	a := viewer.Act{What: what, Text: text}
	if text == "" {
		a.Text = strings.Join(names, " ")
	}
	for _, name := range names {
		if i, ok := w.Index(name); ok {
			a.Nodes = append(a.Nodes, i)
		}
	}
	if len(names) > 0 {
		text = strings.Join(names, " ")
	}
	w.actions.Follow(viewer.Act{What: what, Text: text})
	w.Tell(a)
}

// Index returns the number of a node in the stream. It returns false if no node has this name.
func (w *World) Index(name string) (int, bool) {
	if !slices.Contains(w.Nodes(), name) {
		return 0, false
	}
	return w.stream.Node(w.Elapsed(), w.Address(name)), true
}

// Tell adds an event from another source to the stream.
func (w *World) Tell(e viewer.Event) { w.stream.Put(w.Elapsed(), e) }
