// Package feed makes the viewer's stream of events from what happens in a monitor: heartbeats, the
// suspect matrix, whose opinion counts, verdicts, test cases.
//
// It is as pure as the monitor's core: it reads the core's conclusions and changes nothing.
package feed

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/consensus"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/viewer"
	"gossiprpc/monitor/core"
	"gossiprpc/monitor/testcase"
)

// Monitor is a core with a stream of its events. Step it instead of the core, in the same
// goroutine.
type Monitor struct {
	core   *core.Core
	stream *viewer.Stream
	at     func(time.Time) time.Duration

	now      time.Duration // of the step in progress
	running  testcase.Case // 0: none
	lookAt   time.Time     // when to check again what the case waits for
	waiting  string
	cluster  viewer.Settings // the cluster's settings, as last put into the stream
	troubles map[int]string  // troubles of nodes, as last put into the stream
}

// lookEvery is the polling interval for what a running case waits for.
const lookEvery = time.Second

// mostFollowed is the number of nodes up to which case 3 is polled more often. Each poll checks all pairs of a
// restarted node and an observer.
const mostFollowed = 64

// Watch returns a Monitor that puts the events of c into s. c must not have been stepped yet. at
// converts the core's time to the stream's.
func Watch(s *viewer.Stream, c *core.Core, at func(time.Time) time.Duration) *Monitor {
	m := &Monitor{core: c, stream: s, at: at, troubles: map[int]string{}}
	m.cluster = m.about()
	c.Observe(core.Observer{Input: m.input, Result: m.result})
	return m
}

// WatchFrom makes the stream of a monitor that starts at the given time, and watches its core.
func WatchFrom(put func(at time.Duration, e viewer.Event), c *core.Core, settings core.Config, start time.Time) *Monitor {
	s := viewer.NewStream(put)
	s.Put(0, about(settings, start))
	return Watch(s, c, func(now time.Time) time.Duration { return now.Sub(start) })
}

// about returns what a monitor knows of its cluster from its own settings.
func about(c core.Config, start time.Time) viewer.Run {
	r := viewer.Run{
		Version: viewer.Version, Source: viewer.Monitored, Aligned: c.Aligned,
		Heartbeat: viewer.Seconds(c.Timing.Heartbeat), Gossip: viewer.Seconds(c.Timing.Gossip),
		Fail:  viewer.Seconds(c.Timing.Fail),
		Speed: float64(protocol.DefaultTiming().Heartbeat) / float64(c.Timing.Heartbeat),
		Start: start.Format(time.RFC3339Nano),
	}
	if spec, ok := catalog.ByName(c.Protocol); ok {
		r.Protocol, r.Rules = spec.Name, Rules(spec.Name)
	}
	return r
}

// Rules describes the named protocol for the page. The result is zero for an unknown name.
func Rules(name string) viewer.Rules {
	s, ok := catalog.ByName(name)
	if !ok {
		return viewer.Rules{}
	}
	var values []string
	for name, value := range catalog.Values(s) {
		values = append(values, "{"+name+"}", fmt.Sprint(value))
	}
	fill := strings.NewReplacer(values...).Replace
	return viewer.Rules{
		Title: strings.Join(append([]string{s.Title}, catalog.Changed(s)...), ", "), Own: s.Decides(), Sends: fill(s.Sends),
		Suspects: fill(cmp.Or(s.Suspects, "after {fail} without a sign of life")),
	}
}

// Deadline implements [machine.Machine].
func (m *Monitor) Deadline() (time.Time, bool) { return m.core.Deadline() }

// Step implements [machine.Machine].
func (m *Monitor) Step(now time.Time, ev machine.Event) []machine.Effect {
	if _, set := ev.(machine.WallClock); set {
		return m.core.Step(now, ev)
	}
	m.now = m.at(now)
	effects := m.core.Step(now, ev)
	switch ev := ev.(type) {
	case machine.Line:
		m.typed(now)
	case machine.Called:
		if s, ok := ev.Request.(machine.Settings); ok {
			m.settings(now, s.Node)
		}
	case machine.Ended:
		m.learn() // the provider may have named the protocol
	}
	if m.running != 0 && !now.Before(m.lookAt) {
		m.look(now)
	}
	m.warn(effects)
	return effects
}

// learn puts the cluster's settings into the stream, if they have changed.
func (m *Monitor) learn() {
	if now := m.about(); now != m.cluster {
		m.cluster = now
		m.put(now)
	}
}

func (m *Monitor) about() viewer.Settings {
	c := m.core.Cluster()
	return viewer.Settings{
		Protocol: c.Protocol, Rules: Rules(c.Protocol),
		Heartbeat: viewer.Seconds(c.Timing.Heartbeat), Gossip: viewer.Seconds(c.Timing.Gossip),
		Fail: viewer.Seconds(c.Timing.Fail), Bound: viewer.Seconds(m.core.Bound()),
	}
}

// settings puts into the stream what the settings that node a has reported change.
func (m *Monitor) settings(now time.Time, a gossip.Address) {
	m.learn()
	if _, known := m.core.State().Known(a); !known {
		return
	}
	node, text := m.node(a), m.core.Trouble(now, a)
	if text != m.troubles[node] {
		m.troubles[node] = text
		m.put(viewer.Trouble{Node: node, Text: text})
	}
}

// typed checks whether a typed line has begun or cancelled a case.
func (m *Monitor) typed(now time.Time) {
	switch c := m.core.Running(); {
	case c != nil && m.running == 0:
		m.begin(c.Case)
		m.lookAt = now
	case c == nil && m.running != 0:
		m.put(viewer.Case{Number: int(m.running), What: viewer.CaseCancelled})
		m.running = 0
	}
}

func (m *Monitor) begin(c testcase.Case) {
	m.running, m.waiting = c, ""
	m.put(viewer.Case{Number: int(c), What: viewer.CaseBegins})
}

func (m *Monitor) look(now time.Time) {
	m.lookAt = now.Add(lookEvery)
	// The web UI's count of nodes must keep up with the gossip that it shows.
	if m.running == testcase.Revival && m.core.State().Len() <= mostFollowed {
		m.lookAt = now.Add(min(lookEvery, m.core.Cluster().Timing.Heartbeat/4))
	}
	if c := m.core.Running(); c != nil && c.Waiting != m.waiting {
		m.waiting = c.Waiting
		returns := m.stream.Returns(m.now, m.core.Returns())
		m.put(viewer.Case{Number: int(c.Case), What: viewer.CaseWaits, Waiting: c.Waiting, Returns: returns})
	}
}

func (m *Monitor) result(r testcase.Result) {
	if m.running == 0 {
		m.begin(r.Case) // the case ended in the step in which it began
	}
	m.running = 0
	line, err := json.Marshal(r)
	if err != nil {
		m.put(viewer.Log{Who: "monitor", Text: "result of case " + strconv.Itoa(int(r.Case)) + ": " + err.Error()})
	}
	m.put(viewer.Case{Number: int(r.Case), What: viewer.CaseEnds, Result: line})
}

func (m *Monitor) warn(effects []machine.Effect) {
	for _, e := range effects {
		if l, ok := e.(machine.Log); ok && l.Level >= machine.Warn && !concluded(l) {
			m.put(viewer.Log{Who: "monitor", Text: l.String()})
		}
	}
}

// concluded reports whether a log line is about an event of the consensus. The stream has such
// events in another form.
func concluded(l machine.Log) bool {
	return len(l.Fields) > 0 && l.Fields[len(l.Fields)-1].Key == "event"
}

func (m *Monitor) input(_ time.Time, in consensus.Input, events []consensus.Event) {
	if beat, ok := in.(machine.Heartbeat); ok {
		m.put(viewer.Beat{Node: m.node(beat.Node)})
	}
	for _, e := range events {
		m.event(e)
	}
}

func (m *Monitor) event(e consensus.Event) {
	switch e.Kind {
	case consensus.Joined, consensus.TakenIn, consensus.Restarted:
		m.row(e.Node)
	case consensus.Eligible, consensus.Ineligible:
		m.put(viewer.Voice{Node: m.node(e.Node), Eligible: e.Kind == consensus.Eligible})
	case consensus.Suspected, consensus.Cleared, consensus.Withdrawn:
		m.put(viewer.Cell{By: m.node(e.Observer), Of: m.node(e.Node), Suspect: e.Kind == consensus.Suspected})
	case consensus.Failed, consensus.Alive:
		m.put(viewer.Verdict{
			Node: m.node(e.Node), Failed: e.Kind == consensus.Failed,
			By: m.stream.Nodes(m.now, e.Observers), False: e.False,
		})
	case consensus.Forgotten:
		m.put(viewer.Gone{Node: m.node(e.Node)})
	case consensus.Deaf:
		m.put(viewer.Deaf{Text: e.Why})
	case consensus.Hears:
		m.put(viewer.Deaf{})
	case consensus.Beating, consensus.Silent:
		// The viewer sees this from the heartbeats.
	}
}

// row puts an observer's whole row into the stream, after the observer has joined or restarted. The
// new row is a copy of the verdicts.
func (m *Monitor) row(a gossip.Address) {
	state := m.core.State()
	n, known := state.Node(a)
	if !known {
		return // forgotten in the same step
	}
	suspects := []int{}
	for j := range state.Len() {
		if state.Suspects(n.Index, j) {
			suspects = append(suspects, m.node(state.At(j).Address))
		}
	}
	m.put(viewer.Row{By: m.node(a), Suspect: suspects})
}

func (m *Monitor) node(a gossip.Address) int { return m.stream.Node(m.now, a) }

func (m *Monitor) put(e viewer.Event) { m.stream.Put(m.now, e) }
