package replay

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"gossiprpc/internal/viewer"
)

// failureEvidence collects everything in a story about the failures of one node.
type failureEvidence struct {
	storyProcesses
	observers map[int]*observer
	verdicts  []*verdict
	judged    int // number of verdicts about lives that have ended
	hearings  int // number of messages with news of the node
	// declarations has a line for each time that another node declared the node failed.
	declarations []string
	// uncounted is true if one of them came from a node that was no judge then.
	uncounted bool
	// monitorRestart is when the monitor last restarted, or zero if it never did.
	monitorRestart time.Duration
	// down has the processes that do not run.
	down map[string]string
	// monitor has the suspect matrix and the verdicts that stand.
	monitor *viewer.State
}

// observer is what another node has heard of the node, and its opinion about the node.
type observer struct {
	node     int
	recorded bool          // it has a flight record; otherwise all is known from the monitor and the harness
	judges   bool          // its opinion counts
	silenced time.Duration // when its opinion last ceased to count
	begins   time.Duration // start of the observer's current life
	lastSign time.Duration // the observer's last sign of life
	lastCall time.Duration // its last call to a peer
	lastBeat time.Duration // arrival of its last heartbeat at the monitor
	opinion  opinion
	reported opinion             // its opinion as the monitor has it
	declared time.Duration       // when it last declared the node failed
	note     string              // its detector's last note in this life, with the time
	hearings []receivedHeartbeat // in all lives of the observer
	// explained is set if the latest verdict needs no further line about its dissent.
	explained bool
}

// verdict is a failure verdict about the node, with the situation at that time.
type verdict struct {
	at        time.Duration
	observers int
	partial   bool          // observers without a record are left out
	more      bool          // further nodes may have suspected it: they have no record, and were not counted
	fate      string        // fate of the node
	lastSign  time.Duration // the node's first sign of life after the verdict in that life, or else its last one
	lastBeat  time.Duration // the node's last heartbeat before the verdict
	notes     string
	doubts    []observerSuspicion // sorted by their beginning
	// restart is when the monitor restarted, if it has since heard neither the node nor the suspicions of all others.
	// The last observer may then be missing from doubts.
	restart time.Duration
	// dissent describes the observers that reported no suspicion while the verdict stood.
	dissent string
}

// observerSuspicion is an observer's suspicion of the node.
type observerSuspicion struct {
	observer observer // as it was at the verdict
	declared time.Duration
	lastSign time.Duration     // last sign of life from the observer
	since    opinion           // if it is not a suspicion, the observer's record ends before the suspicion began
	reported opinion           // the suspicion as the monitor got it; zero: the monitor has assumed it
	last     receivedHeartbeat // the last news of the node that counted before the suspicion; zero: none
	// counted is set if the verdict names the observer. trusts is set if the observer is known not to suspect the node.
	counted, trusts bool
}

// relayedMessage is a message that carried news of the node.
type relayedMessage struct {
	to int
	receivedHeartbeat
}

func (c *failureEvidence) take(at time.Duration, e viewer.Event) {
	c.storyProcesses.take(at, e)
	c.noteDissent(at, e)
	switch e := e.(type) {
	case viewer.Start:
		if e.Node != nil {
			c.beginLife(*e.Node, at, true)
		} else if e.Who == monitorName && e.Life > 1 {
			c.monitorRestart = at
		}
	case viewer.Row:
		if c.startedByHand(at, e) {
			c.beginLife(e.By, at, false)
		}
		c.observer(e.By).reported = opinion{}
	case viewer.Voice:
		o := c.observer(e.Node)
		if o.judges = e.Eligible; !e.Eligible {
			o.silenced = at
		}
	case viewer.Faults:
		c.down = e.Down
	case viewer.Send:
		c.sign(e.From, at).lastCall = at
	case viewer.Beat:
		c.sign(e.Node, at).lastBeat = at
	case viewer.Opinion:
		if o := c.sign(e.Node, at); e.Of == c.node {
			o.opinion = opinion{at, e}
		}
	case viewer.Decision:
		if o := c.sign(e.Node, at); e.Of == c.node && e.Failed {
			o.declared, c.uncounted = at, c.uncounted || !o.judges
			c.declarations = append(c.declarations, c.nodes[e.Node].Name+" declared it failed at "+seconds(at))
		}
	case viewer.Note:
		if o := c.sign(e.Node, at); e.Of == c.node {
			o.note = seconds(at) + ": " + e.Text
		}
	case viewer.Cell:
		if o := c.sign(e.By, at); e.Of == c.node {
			o.reported = opinion{at, viewer.Opinion{Suspect: e.Suspect, Why: "reported"}}
		}
	case viewer.Heard:
		o := c.sign(e.Node, at)
		if i := slices.Index(e.Of, c.node); i >= 0 {
			var before receivedHeartbeat
			if len(o.hearings) > 0 {
				before = o.hearings[len(o.hearings)-1]
			}
			h := hearingOf(at, e, i, before)
			h.order, c.hearings = c.hearings, c.hearings+1
			o.hearings = append(o.hearings, h)
		}
	case viewer.Verdict:
		if e.Node == c.node && e.Failed {
			c.verdicts = append(c.verdicts, c.verdict(at, e.By))
		}
	}
}

// beginLife forgets what a node knew in its previous life.
func (c *failureEvidence) beginLife(node int, at time.Duration, recorded bool) {
	if node == c.node {
		c.endLife()
	}
	o := c.sign(node, at)
	o.recorded, o.begins, o.opinion, o.note = recorded, at, opinion{}, ""
}

// endLife is called when a life of the node ends.
func (c *failureEvidence) endLife() {
	c.noteSign()
	c.judged = len(c.verdicts)
}

// noteSign stores the node's latest sign of life in the verdicts about this life that no sign has followed yet. Without
// a flight record, a later sign of life may come from the next life.
func (c *failureEvidence) noteSign() {
	for _, v := range c.verdicts[c.judged:] {
		if o := c.observer(c.node); o.recorded && v.lastSign <= v.at {
			v.lastSign = o.lastSign
		}
	}
}

// sign records a sign of life from a node, and returns the node.
func (c *failureEvidence) sign(node int, at time.Duration) *observer {
	o := c.observer(node)
	o.lastSign = at
	if node == c.node {
		c.noteSign()
	}
	return o
}

func (c *failureEvidence) observer(node int) *observer {
	if c.observers[node] == nil {
		c.observers[node] = &observer{node: node}
	}
	return c.observers[node]
}

func (c *failureEvidence) verdict(at time.Duration, by []int) *verdict {
	v := &verdict{at: at, observers: len(by), fate: c.fate(), notes: c.notes(), lastBeat: c.observer(c.node).lastBeat}
	v.partial = c.run.Note == partlyRecorded || c.hasUnrecordedObserver()
	if !c.run.Alone && c.monitorRestart > v.lastBeat && len(by) < len(c.nodes)-1 {
		v.restart = c.monitorRestart
	}
	for _, node := range by {
		if o := c.observers[node]; o != nil {
			d := o.doubt()
			// The monitor may not have got the report that withdrew the suspicion.
			d.counted, d.trusts = true, !c.run.Alone && o.recorded && !o.opinion.Suspect && o.opinion.at > o.reported.at && c.runs(o, at)
			v.doubts = append(v.doubts, d)
		}
	}
	v.doubts = append(v.doubts, c.uncountedDoubts(at, by)...)
	v.more = c.hasUnknownObserver(by)
	slices.SortStableFunc(v.doubts, func(a, b observerSuspicion) int { return cmp.Compare(a.began(), b.began()) })
	return v
}

// notes returns a line for each observer's last note about the node.
func (c *failureEvidence) notes() (text string) {
	for _, node := range slices.Sorted(maps.Keys(c.observers)) {
		if note := c.observers[node].note; note != "" {
			text += fmt.Sprintf("%s noted at %s\n", c.nodes[node].Name, note)
		}
	}
	return text
}

// doubt returns the observer's current suspicion.
func (o *observer) doubt() observerSuspicion {
	d := observerSuspicion{observer: *o, lastSign: o.lastSign, since: o.opinion, reported: o.reported, declared: o.declared}
	if !o.recorded {
		d.since = o.reported
	}
	d.last, _ = o.lastHearing(d.began(), func(h receivedHeartbeat) bool { return h.renewed && h.at >= o.begins })
	return d
}

// began returns when the suspicion began, or the largest possible time if that is unknown.
func (d observerSuspicion) began() time.Duration {
	if !d.since.Suspect {
		return math.MaxInt64
	}
	return d.since.at
}

// lastHearing returns the last news before the given time for which counts returns true.
func (o *observer) lastHearing(until time.Duration, counts func(receivedHeartbeat) bool) (receivedHeartbeat, bool) {
	for _, h := range slices.Backward(o.hearings) {
		if h.at <= until && counts(h) {
			return h, true
		}
	}
	return receivedHeartbeat{}, false
}

// path returns the messages by which news of the node reached an observer, beginning with the
// node's own message. If a record is missing, the path is incomplete.
func (c *failureEvidence) path(to int, h receivedHeartbeat) []relayedMessage {
	hops := []relayedMessage{{to, h}}
	for h.from != c.node && h.message != "" && len(hops) < len(c.nodes) {
		same := func(o receivedHeartbeat) bool {
			if !h.numbered(c.node) {
				return o.order < h.order && o.renewed
			}
			return o.order < h.order && o.generation == h.generation && o.heartbeat == h.heartbeat
		}
		sender, ok := c.observers[h.from]
		if !ok {
			break
		}
		before, ok := sender.lastHearing(h.at, same)
		if !ok {
			break
		}
		hops, h = append(hops, relayedMessage{h.from, before}), before
	}
	slices.Reverse(hops)
	return hops
}
