// Package webfeed reports the events of a cluster's state machines to the viewer. The machines run in
// virtual time, or are replayed from flight records.
//
// [Narrator.Watch] takes a machine and returns one that behaves in the same way, but also reports
// its events to the viewer's stream (internal/viewer).
package webfeed

import (
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/detector"
	"gossiprpc/gossipnode/process"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/viewer"
	"gossiprpc/monitor/core"
	"gossiprpc/monitor/feed"
	"gossiprpc/provider/registry"
)

// Narrator reports the events of one cluster. It must not be used concurrently.
type Narrator struct {
	stream *viewer.Stream
	spec   protocol.Spec
	joined []gossip.Address // in join order
}

// New returns a Cluster that reports to s. spec is the protocol of its nodes.
func New(s *viewer.Stream, spec protocol.Spec) *Narrator { return &Narrator{stream: s, spec: spec} }

// Life is one run of a process, from its start to its end.
type Life struct {
	Name   string // such as node3
	Self   gossip.Address
	Number int                           // number of this start of the process, from 1
	At     func(time.Time) time.Duration // converts the process's time to the stream's time
}

// Name introduces nodes before anything else happens, so that their indices have this order.
func (c *Narrator) Name(at time.Duration, names []string, addresses []gossip.Address) {
	for i, a := range addresses {
		c.stream.Name(at, a, names[i])
	}
	c.rank(at)
}

// rank reports the order of the ring if the ring consists of the known endpoints. These are sorted
// by address.
func (c *Narrator) rank(at time.Duration) {
	if c.spec.Ring == protocol.KnownRing {
		c.stream.Ring(at, c.stream.Known())
	}
}

// Watch returns a machine that replaces m and reports its events. m must not have handled any event
// yet.
func (c *Narrator) Watch(l Life, m machine.Machine) machine.Machine {
	switch m := m.(type) {
	case *process.Machine:
		return c.node(l, m)
	case *core.Core:
		return &startReporter{c, l, feed.Watch(c.stream, m, l.At)}
	case *registry.Provider:
		c.joined = nil
		return &startReporter{c, l, &providerRingReporter{c, l, m}}
	}
	return m
}

// startReporter reports the start of the monitor or the provider.
type startReporter struct {
	cluster *Narrator
	life    Life
	machine.Machine
}

func (s *startReporter) Step(now time.Time, ev machine.Event) []machine.Effect {
	if _, ok := ev.(machine.Start); ok {
		s.cluster.stream.Put(s.life.At(now), viewer.Start{Who: s.life.Name, Life: s.life.Number})
	}
	return s.Machine.Step(now, ev)
}

// providerRingReporter reports the ring if the ring is the provider's list.
type providerRingReporter struct {
	cluster *Narrator
	life    Life
	machine.Machine
}

func (p *providerRingReporter) Step(now time.Time, ev machine.Event) []machine.Effect {
	effects := p.Machine.Step(now, ev)
	called, _ := ev.(machine.Called)
	if join, ok := called.Request.(machine.Join); ok && entered(effects) {
		p.cluster.join(p.life.At(now), join.Node)
	}
	return effects
}

// entered reports whether the provider has added a member. The provider logs a line only in that
// case.
func entered(effects []machine.Effect) bool {
	for _, e := range effects {
		if _, ok := e.(machine.Log); ok {
			return true
		}
	}
	return false
}

func (c *Narrator) join(at time.Duration, a gossip.Address) {
	c.joined = append(c.joined, a)
	if c.spec.Ring == protocol.ListRing {
		c.stream.Ring(at, c.joined)
	}
}

// About returns a description of a run, as far as it follows from the cluster's parameters. The
// caller fills in the other fields.
func About(p catalog.Parameters, nodes int) viewer.Run {
	about := viewer.Run{
		Version: viewer.Version, Protocol: p.Protocol.Name, Rules: feed.Rules(p.Protocol.Name), Messages: true,
		Heartbeat: viewer.Seconds(p.Timing.Heartbeat), Gossip: viewer.Seconds(p.Timing.Gossip),
		Fail: viewer.Seconds(p.Timing.Fail), Freshness: p.Freshness.String(), Aligned: p.Aligned,
		Adaptive: p.Detector.Rule == detector.Phi,
		Speed:    float64(catalog.DefaultTiming(p.Protocol).Heartbeat) / float64(p.Timing.Heartbeat),
	}
	if p.Protocol.Hearsay != nil {
		about.Bound = viewer.Seconds(p.DetectionBound(max(nodes, 1), 1))
	}
	return about
}
