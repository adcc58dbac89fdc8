package dashboard

import (
	"bytes"
	"context"
	"maps"
	"slices"
	"time"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/viewer"
	"gossiprpc/internal/wire"
	"gossiprpc/monitor/testcase"
)

// pollEvery is the polling interval for a monitor in another process.
const pollEvery = time.Second

// longestGap is the longest time between two answers for which changes count as seen when they happened.
const longestGap = 3 * pollEvery / 2

// poller polls a monitor and makes a stream of the changes in its answers. It belongs to one
// goroutine.
type poller struct {
	ask    func(context.Context) (wire.Status, error)
	stream *viewer.Stream
	began  time.Time // of the first poll; zero: there was none

	now   time.Duration
	away  bool
	asked time.Duration // when the last answer came
	sent  time.Duration // when the question for that answer was sent
	nodes map[gossip.Address]wire.NodeStatus
	cells map[[2]gossip.Address]bool
	last  wire.Status // the answer that cells are from
	deaf  string
	about viewer.Settings // the cluster's settings, as last put into the stream
	title string          // of the running case; empty: none
	waits string
}

func newPoller(hub *viewer.Hub, ask func(context.Context) (wire.Status, error)) *poller {
	p := &poller{ask: ask, stream: viewer.NewStream(hub.Put)}
	p.describe(time.Now())
	p.forget()
	return p
}

// describe begins the stream, or begins it anew.
func (p *poller) describe(start time.Time) {
	p.stream.Put(0, viewer.Run{
		Version: viewer.Version, Source: viewer.Monitored, Polled: true, Start: start.Format(time.RFC3339Nano),
	})
}

func (p *poller) forget() {
	p.nodes, p.cells = map[gossip.Address]wire.NodeStatus{}, map[[2]gossip.Address]bool{}
	p.last = wire.Status{}
	p.deaf, p.title, p.waits = "", "", ""
}

// poll asks the monitor once and puts the changes into the stream.
func (p *poller) poll(ctx context.Context) {
	bounded, cancel := context.WithTimeout(ctx, 10*pollEvery)
	defer cancel()
	sent := time.Now()
	s, err := p.ask(bounded)
	if ctx.Err() != nil {
		return
	}
	now := time.Now()
	if p.began.IsZero() { // the stream's first instant has all that happened before
		p.began = now
		p.describe(now)
	}
	p.now = now.Sub(p.began)
	if err != nil {
		p.beginGap(err.Error())
		return
	}
	if p.now-p.asked > longestGap {
		p.beginGap("no page was open, or the answer was slow")
	}
	if p.away {
		p.put(viewer.Away{})
	}
	p.compare(s)
	p.away, p.asked, p.sent = false, p.now, sent.Sub(p.began)
}

// beginGap puts into the stream that nothing is known after the last answer.
func (p *poller) beginGap(why string) {
	if !p.away {
		p.stream.Put(p.asked, viewer.Away{Text: why})
	}
	p.away = true
}

func (p *poller) put(e viewer.Event) { p.stream.Put(p.now, e) }

func (p *poller) node(a gossip.Address) int { return p.stream.Node(p.now, a) }

func (p *poller) compare(s wire.Status) {
	if p.restarted(s) {
		p.dropped(wire.Status{})
		p.forget()
		p.put(viewer.Start{Who: "monitor", Life: 1})
	}
	about := viewer.Settings{
		Protocol: s.Protocol, Heartbeat: viewer.Seconds(s.Heartbeat), Gossip: viewer.Seconds(s.Gossip),
		Fail: viewer.Seconds(s.Fail), Bound: viewer.Seconds(s.Bound),
	}
	if about != p.about {
		p.about = about
		p.put(about)
	}
	for _, n := range s.Nodes {
		if _, listed := p.nodes[n.Address]; !listed {
			p.put(viewer.Row{By: p.node(n.Address), Suspect: []int{}})
		}
	}
	p.matrix(s)
	for _, n := range s.Nodes {
		p.compareNode(n, s)
	}
	p.dropped(s)
	if s.Deaf != p.deaf {
		p.deaf = s.Deaf
		p.put(viewer.Deaf{Text: s.Deaf})
	}
	p.compareCase(s)
}

// restarted reports whether the monitor must have restarted: it lists no nodes any more, or has
// forgotten an incarnation or the heartbeats of a node.
func (p *poller) restarted(s wire.Status) bool {
	for _, n := range s.Nodes {
		before, listed := p.nodes[n.Address]
		if n.Incarnation < before.Incarnation || listed && before.HeartbeatAge >= 0 && n.HeartbeatAge < 0 {
			return true
		}
	}
	return len(s.Nodes) == 0 && len(p.nodes) > 0
}

func (p *poller) matrix(s wire.Status) {
	before := p.last
	p.last = s
	same := slices.EqualFunc(s.Nodes, before.Nodes, func(a, b wire.NodeStatus) bool { return a.Address == b.Address })
	for i, row := range s.Matrix {
		if same && i < len(before.Matrix) && bytes.Equal(row, before.Matrix[i]) {
			continue
		}
		for j := range s.Nodes {
			pair := [2]gossip.Address{s.Nodes[i].Address, s.Nodes[j].Address}
			suspects := row.Has(j)
			if suspects == p.cells[pair] {
				continue
			}
			p.put(viewer.Cell{By: p.node(pair[0]), Of: p.node(pair[1]), Suspect: suspects})
			if suspects {
				p.cells[pair] = true
			} else {
				delete(p.cells, pair)
			}
		}
	}
}

func (p *poller) compareNode(n wire.NodeStatus, s wire.Status) {
	before, listed := p.nodes[n.Address]
	p.nodes[n.Address] = n
	i := p.node(n.Address)
	if n.Incarnation > max(1, before.Incarnation) {
		p.put(viewer.Start{Who: viewer.NameOf(n.Address), Node: &i, Life: n.Incarnation})
	}
	// A heartbeat that arrived during the previous poll may come twice, but none is missed.
	beats := n.HeartbeatAge >= 0 && (!listed || n.HeartbeatAge <= p.now-p.sent)
	if beats {
		p.put(viewer.Beat{Node: i, Age: viewer.Seconds(n.HeartbeatAge)})
	}
	if before.Failed && n.Failed && p.away && (beats || n.Incarnation > before.Incarnation) {
		before.Failed = false // the node came back and failed again during the gap
		p.put(viewer.Verdict{Node: i, By: []int{}})
	}
	if n.Eligible != before.Eligible {
		p.put(viewer.Voice{Node: i, Eligible: n.Eligible})
	}
	if n.Trouble != before.Trouble {
		p.put(viewer.Trouble{Node: i, Text: n.Trouble})
	}
	if n.Failed != before.Failed {
		v := viewer.Verdict{Node: i, Failed: n.Failed, By: []int{}}
		for _, o := range s.Nodes {
			if o.Address != n.Address && o.Eligible && p.cells[[2]gossip.Address{o.Address, n.Address}] == n.Failed {
				v.By = append(v.By, p.node(o.Address))
			}
		}
		p.put(v)
	}
}

// dropped puts an event into the stream for each node that the monitor no longer lists.
func (p *poller) dropped(s wire.Status) {
	gone := maps.Clone(p.nodes)
	for _, n := range s.Nodes {
		delete(gone, n.Address)
	}
	for _, a := range slices.Sorted(maps.Keys(gone)) {
		p.put(viewer.Gone{Node: p.node(a)})
		delete(p.nodes, a)
		maps.DeleteFunc(p.cells, func(pair [2]gossip.Address, _ bool) bool { return slices.Contains(pair[:], a) })
	}
}

// compareCase puts changes of the running test case into the stream. It knows the case only by its
// title. The outcome of a case is in the monitor's results, and not in the stream.
func (p *poller) compareCase(s wire.Status) {
	if s.Running != p.title {
		if p.title != "" {
			p.put(viewer.Case{Number: caseNumber(p.title), What: viewer.CaseEnds})
		}
		if s.Running != "" {
			p.put(viewer.Case{Number: caseNumber(s.Running), What: viewer.CaseBegins})
		}
		p.title, p.waits = s.Running, ""
	}
	if s.Running != "" && s.Waiting != p.waits {
		p.waits = s.Waiting
		returns := p.stream.Returns(p.now, s.Returns)
		p.put(viewer.Case{Number: caseNumber(s.Running), What: viewer.CaseWaits, Waiting: s.Waiting, Returns: returns})
	}
}

// caseNumber returns the number in the menu of the case with this title, or 0 if there is none.
func caseNumber(title string) int {
	c, _ := testcase.Lookup(title)
	return int(c)
}

// pollWhileWatched polls while there are viewers, until ctx ends.
func (d *Dashboard) pollWhileWatched(ctx context.Context) error {
	tick := time.NewTicker(pollEvery)
	defer tick.Stop()
	for {
		if d.hub.Watchers() > 0 {
			d.poller.poll(ctx)
		}
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
	}
}
