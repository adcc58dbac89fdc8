package tutorial

import (
	"maps"
	"math"
	"slices"
	"time"

	"gossiprpc/internal/viewer"
)

// measures has what a run's events show, by the names in the lessons. The values are
// seconds, percentages or counts. An event that has not happened has no entry.
type measures map[string]float64

const (
	// These times count from the action.
	found      = "time to the verdict, s" // to the last one about the nodes concerned
	firstDoubt = "time to the first suspicion, s"
	allDoubt   = "time until all suspect, s"

	// These times count from the end of the disturbance.
	back   = "time until declared alive, s"
	mended = "time until suspicions end, s"

	// These are measured from the script's "menu status" to the first action.
	calmWrong = "false suspicion, % of the time"
	traffic   = "traffic, messages in 3 s"    // between nodes
	gossiped  = "gossip, messages in 3 s"     // the same, where all of it is gossip
	spread    = "time until all know, rounds" // of the heartbeat that node1 sends next
	partners  = "partners of node1"

	allToAll = "all to all (calculated), messages in 3 s"
	bound    = "promised bound, s"
	declared = "nodes declared failed"
	doubted  = "suspected it before"    // how many observers suspected the first node before the action
	wrongly  = "wrong verdicts"         // failure verdicts about nodes that were not disturbed
	deaf     = "deaf, s"                // how long the monitor was deaf
	forlorn  = "nodes that it suspects" // the most that a returning node suspects
)

// reader follows the events of a run, like a person who watches the page.
type reader struct {
	got   measures
	nodes map[string][]string // for measures that count nodes: their names, sorted
	state *viewer.State
	end   viewer.EndOfRun

	down  map[int]time.Duration // for nodes that are killed, paused or cut off: since when
	acted bool
	away  []int         // nodes that are paused or cut off
	ended time.Duration // when an action ended the disturbance
	back  map[int]bool  // nodes that returned at that time
	torn  map[viewer.Pair]bool

	calm           bool    // the script has said "menu status", and has not acted on a node yet
	watched, wrong float64 // calm seconds, and the same summed over all suspicions
	sent           float64 // messages in that time

	news int32         // the heartbeat of node1 that is followed
	told time.Duration // when it reached the first node
	know map[int]bool  // the nodes that it has reached
}

func newReader() *reader {
	return &reader{
		got: measures{wrongly: 0, deaf: 0}, state: viewer.NewState(),
		nodes: map[string][]string{}, know: map[int]bool{},
		down: map[int]time.Duration{}, back: map[int]bool{}, torn: map[viewer.Pair]bool{},
	}
}

func (r *reader) put(at time.Duration, e viewer.Event) {
	r.pass(at)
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
	case viewer.Cell:
		r.cell(at, e)
	case viewer.Verdict:
		r.verdict(at, e)
	}
	r.state.Put(at, e)
	r.mend(at)
}

// pass adds the time since the last event.
func (r *reader) pass(to time.Duration) {
	passed := (to - r.state.At).Seconds()
	if n := float64(len(r.state.Nodes)); r.calm && passed > 0 {
		r.wrong += passed * float64(len(r.state.Cells))
		r.watched += passed
		r.got[allToAll] = n * (n - 1)
		r.got[calmWrong] = 100 * r.wrong / r.watched / r.got[allToAll]
		r.got[traffic] = 3 * r.sent / r.watched
		r.got[gossiped] = r.got[traffic]
	}
	if r.state.Deaf != "" {
		r.got[deaf] += passed
	}
}

func (r *reader) act(at time.Duration, e viewer.Act) {
	switch e.What {
	case "kill", "pause", "partition":
		if !r.acted && len(e.Nodes) > 0 {
			r.acted, r.calm = true, false
			r.got[doubted] = float64(r.suspecting(func(p viewer.Pair) bool { return p.Of == e.Nodes[0] }))
		}
		for _, n := range e.Nodes {
			r.down[n] = at
			delete(r.back, n)
		}
		if e.What != "kill" {
			r.away = append(r.away, e.Nodes...)
		}
	case "menu":
		r.calm = e.Text == "status" && !r.acted
	case "resume", "heal", "restart":
		r.ended = at
		for _, n := range append(r.away, e.Nodes...) {
			r.back[n] = true
			delete(r.down, n)
		}
		r.away = nil
		maps.Copy(r.torn, r.state.Cells)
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
	if !r.calm {
		return
	}
	r.sent++
	if e.From == 0 {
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

func (r *reader) cell(at time.Duration, e viewer.Cell) {
	since, down := r.down[e.Of]
	if !down || !e.Suspect {
		return
	}
	r.got[allDoubt] = (at - since).Seconds()
	if _, told := r.got[firstDoubt]; !told {
		r.got[firstDoubt] = r.got[allDoubt]
	}
}

func (r *reader) verdict(at time.Duration, e viewer.Verdict) {
	if e.Failed {
		r.count(declared, e.Node)
	}
	since, down := r.down[e.Node]
	switch {
	case e.Failed && down:
		r.got[found] = (at - since).Seconds()
	case e.Failed && !r.back[e.Node]:
		r.got[wrongly]++
	case !e.Failed && r.back[e.Node]:
		r.got[back] = (at - r.ended).Seconds()
	}
}

// mend measures how the suspicions of and about returning nodes disappear.
func (r *reader) mend(at time.Duration) {
	if len(r.back) == 0 {
		return
	}
	of := map[int]float64{}
	for p := range r.state.Cells {
		if r.back[p.By] {
			of[p.By]++
			r.got[forlorn] = max(r.got[forlorn], of[p.By])
		}
	}
	for p := range r.torn {
		if !r.state.Cells[p] {
			delete(r.torn, p)
			r.got[mended] = (at - r.ended).Seconds()
		}
	}
}
