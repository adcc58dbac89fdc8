package course

import (
	"fmt"
	"math"
	"slices"
	"time"

	"gossiprpc/internal/viewer"
)

// measures has the figures of a run, by the names in the lessons. The values are seconds, percentages or counts.
// An event that has not happened has no entry.
type measures map[string]float64

// columns has the answers that gossiprpc measure gives, with their columns in its CSV files.
var columns = map[string]string{
	"time to the verdict, s":         "verdict_s",
	"time until declared alive, s":   "return_s",
	mended:                           "suspicions_end_s",
	"observers wrong, %":             "wrong_suspicion_percent",
	"traffic, messages in 3 s":       messages,
	"between nodes, messages in 3 s": messages,
	"wrong verdicts":                 "false_verdicts",
}

// messages counts for one node and one second. The lessons count for all nodes and a round.
const messages = "messages_per_node_s"

// onPage says where the page shows each of the other answers.
var onPage = map[string]string{
	spread: watched, partners: watched, beats: watched, declared: watched, forlorn: watched, unanimous: watched,
	bound: "the lab's Settings",
}

const watched = "*Watch this run*"

// source tells a student where to find an answer.
func source(measure string) (string, error) {
	switch column := columns[measure]; {
	case column == messages:
		return "`" + column + "` × 3 × nodes", nil
	case column != "":
		return "`" + column + "`", nil
	case onPage[measure] != "":
		return onPage[measure], nil
	}
	return "", fmt.Errorf("a student cannot measure %q: want it in columns or onPage", measure)
}

// unanimous counts from the last death. The column last_suspicion_s also waits for each short pause before it.
const unanimous = "time until all suspect, s"

// These measures follow what the page shows. Only single lessons ask for them.
const (
	mended   = "time until suspicions end, s" // from the end of the disturbance
	spread   = "time until all know, rounds"  // of the heartbeat that node1 sends first in the calm
	partners = "partners of node1"            // in the calm
	beats    = "heartbeats to the monitor, messages in 3 s"
	bound    = "promised bound, s"
	declared = "nodes declared failed"
	doubted  = "suspected it before"    // how many observers suspected the first node before the action
	deaf     = "deaf, s"                // how long the monitor was deaf
	forlorn  = "nodes that it suspects" // a second after a node has returned
)

// reader follows the events of a run, like a person who watches the page.
type reader struct {
	got   measures
	nodes map[string][]string // for measures that count nodes: their names, sorted
	state *viewer.State
	end   viewer.EndOfRun

	acted bool
	away  []int         // nodes that are paused or cut off
	ended time.Duration // when an action ended the disturbance
	back  map[int]bool  // nodes that returned at that time
	torn  map[viewer.Pair]bool

	calmSince time.Duration
	calm      bool // the calm has begun, and the script has not acted on a node yet

	news int32         // the heartbeat of node1 that is followed
	told time.Duration // when it reached the first node
	know map[int]bool  // the nodes that it has reached
}

func newReader() *reader {
	return &reader{
		got: measures{deaf: 0}, state: viewer.NewState(),
		nodes: map[string][]string{}, know: map[int]bool{},
		back: map[int]bool{}, torn: map[viewer.Pair]bool{},
	}
}

func (r *reader) put(at time.Duration, e viewer.Event) {
	if r.state.Deaf != "" {
		r.got[deaf] += (at - r.state.At).Seconds()
	}
	switch e := e.(type) {
	case viewer.Act:
		r.act(at, e)
	case viewer.Run:
		r.got[bound] = e.Bound
	case viewer.EndOfRun:
		r.end = e
	case viewer.Send:
		r.send(e)
	case viewer.Heard:
		r.heard(at, e)
	case viewer.Beat:
		if r.calm && at < r.calmSince+3*time.Second {
			r.got[beats]++
		}
	case viewer.Verdict:
		if e.Failed {
			r.count(declared, e.Node)
		}
	}
	r.state.Put(at, e)
	r.mend(at)
}

func (r *reader) act(at time.Duration, e viewer.Act) {
	switch e.What {
	case "kill", "pause", "partition":
		if !r.acted && len(e.Nodes) > 0 {
			r.acted, r.calm = true, false
			r.got[doubted] = float64(r.suspecting(func(p viewer.Pair) bool { return p.Of == e.Nodes[0] }))
		}
		for _, n := range e.Nodes {
			delete(r.back, n)
		}
		if e.What != "kill" {
			r.away = append(r.away, e.Nodes...)
		}
	case "mark":
		r.calm = e.Text == "a calm begins" && !r.acted
		r.calmSince = at
	case "resume", "heal", "restart":
		r.ended = at
		for _, n := range append(r.away, e.Nodes...) {
			r.back[n] = true
		}
		r.away = nil
		for p := range r.state.Opinions {
			if r.back[p.By] || r.back[p.Of] {
				r.torn[p] = true
			}
		}
	}
}

func (r *reader) suspecting(which func(viewer.Pair) bool) (n int) {
	for p := range r.state.Cells {
		if which(p) {
			n++
		}
	}
	return n
}

// count adds a node to a measure that counts nodes.
func (r *reader) count(measure string, node int) {
	name := r.state.Nodes[node].Name
	if i, counted := slices.BinarySearch(r.nodes[measure], name); !counted {
		r.nodes[measure] = slices.Insert(r.nodes[measure], i, name)
		r.got[measure]++
	}
}

func (r *reader) send(e viewer.Send) {
	if r.calm && e.From == 0 {
		r.count(partners, e.To)
	}
}

// heard follows one heartbeat of node1 until all nodes have it, or a later one.
func (r *reader) heard(at time.Duration, e viewer.Heard) {
	i := slices.Index(e.Of, 0)
	if !r.calm || i < 0 || e.Node == 0 || r.know[e.Node] {
		return
	}
	if r.news == 0 && e.Via == 0 {
		r.news, r.told = e.Beat[i], at
	}
	if r.news == 0 || e.Beat[i] < r.news {
		return
	}
	if r.know[e.Node] = true; len(r.know) == len(r.state.Nodes)-1 {
		r.got[spread] = 1 + math.Round((at-r.told).Seconds()/r.state.Run.Gossip)
	}
}

// mend measures how the suspicions of and about returning nodes disappear.
func (r *reader) mend(at time.Duration) {
	if len(r.back) == 0 {
		return
	}
	if at <= r.ended+time.Second {
		r.got[forlorn] = 0
		for p := range r.state.Opinions {
			if r.back[p.By] {
				r.got[forlorn]++
			}
		}
	}
	for p := range r.torn {
		if _, stands := r.state.Opinions[p]; !stands {
			delete(r.torn, p)
			r.got[mended] = (at - r.ended).Seconds()
		}
	}
}
