package viewer

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// State is the state of a cluster at the time of a stream's last event. It is computed from all
// events so far. Create it with [NewState]. Readers must not change it.
type State struct {
	At       time.Duration
	Run      Run
	Nodes    []Node
	Machines []Machine             // nil: unknown
	Cells    map[Pair]bool         // suspicions only
	Eligible map[int]bool          // eligible observers only
	Beats    map[int]time.Duration // arrival of each node's last heartbeat, to the millisecond
	Failed   map[int]Verdict
	Troubles map[int]Trouble
	Faults   *Faults // nil: none were reported
	Deaf     string
	Away     string
	Case     Case // running test case; Number 0: none
	Results  []Case
	News     map[Pair]News
	Opinions map[Pair]Opinion  // suspicions only
	Decided  map[Pair]Decision // failures that nodes have declared themselves, and which nodes do so
	Calls    map[uint64]Send   // in progress
	End      *EndOfRun         // nil: the run has not ended
}

// Pair is an observer and an observed node.
type Pair struct{ By, Of int }

// News is the latest information that a node has about another.
type News struct {
	Beat  int32
	Via   int           // sender of the message that brought it
	Heard time.Duration // start of the timeout for a suspicion
}

// NewState returns the state before the first event.
func NewState() *State {
	return &State{
		Cells: map[Pair]bool{}, Eligible: map[int]bool{}, Failed: map[int]Verdict{}, Troubles: map[int]Trouble{},
		News: map[Pair]News{}, Opinions: map[Pair]Opinion{}, Decided: map[Pair]Decision{}, Calls: map[uint64]Send{},
		Beats: map[int]time.Duration{},
	}
}

// Put applies an event.
func (s *State) Put(at time.Duration, e Event) {
	s.At = at
	switch e := e.(type) {
	case Run:
		*s = *NewState()
		s.At, s.Run = at, e
	case Settings:
		s.Run.Protocol, s.Run.Heartbeat, s.Run.Gossip = e.Protocol, e.Heartbeat, e.Gossip
		s.Run.Fail, s.Run.Bound, s.Run.Rules = e.Fail, e.Bound, e.Rules
	case Node:
		if e.Index == len(s.Nodes) {
			s.Nodes = append(s.Nodes, e)
		}
		s.Nodes[e.Index] = e
	case Machines:
		s.Machines = e.Machines
	case Faults:
		s.Faults = &e
	case Handover:
		s.Run.Faults = ""
	case Gone:
		s.forget(e.Node)
	case Start:
		s.start(e)
	case Send:
		s.Calls[e.ID] = e
	case CallEnd:
		delete(s.Calls, e.ID)
	case Heard:
		s.heard(e)
	case Opinion:
		keep(s.Opinions, Pair{e.Node, e.Of}, e, e.Suspect)
	case Decision:
		keep(s.Decided, Pair{e.Node, e.Of}, e, e.Failed || e.Node == e.Of)
	case Beat:
		s.Beats[e.Node] = (at - time.Duration(e.Age*float64(time.Second))).Round(time.Millisecond)
	case Cell:
		keep(s.Cells, Pair{e.By, e.Of}, true, e.Suspect)
	case Row:
		s.row(e)
	case Voice:
		keep(s.Eligible, e.Node, true, e.Eligible)
	case Trouble:
		keep(s.Troubles, e.Node, e, e.Text != "")
	case Verdict:
		keep(s.Failed, e.Node, e, e.Failed)
	case Deaf:
		s.Deaf = e.Text
	case Away:
		s.Away = e.Text
	case Case:
		s.step(e)
	case EndOfRun:
		s.End = &e
	}
}

func keep[K comparable, V any](m map[K]V, k K, v V, holds bool) {
	if holds {
		m[k] = v
	} else {
		delete(m, k)
	}
}

func (s *State) forget(node int) {
	maps.DeleteFunc(s.Cells, func(p Pair, _ bool) bool { return p.By == node || p.Of == node })
	delete(s.Eligible, node)
	delete(s.Beats, node)
	delete(s.Failed, node)
	delete(s.Troubles, node)
}

func (s *State) start(e Start) {
	if e.Node != nil {
		maps.DeleteFunc(s.News, func(p Pair, _ News) bool { return p.By == *e.Node })
		maps.DeleteFunc(s.Opinions, func(p Pair, _ Opinion) bool { return p.By == *e.Node })
		maps.DeleteFunc(s.Decided, func(p Pair, _ Decision) bool { return p.By == *e.Node })
	}
	if e.Who == "monitor" {
		clear(s.Cells)
		clear(s.Eligible)
		clear(s.Beats)
		clear(s.Failed)
		clear(s.Troubles)
		s.Deaf, s.Case = "", Case{}
	}
}

func (s *State) heard(e Heard) {
	for i, of := range e.Of {
		p := Pair{e.Node, of}
		n := s.News[p]
		n.Beat = e.Beat[i]
		if e.Renewed == nil || e.Renewed[i] == 1 {
			n.Via, n.Heard = e.Via, s.At
			if e.Age != nil {
				n.Heard -= time.Duration(e.Age[i] * float64(time.Second))
			}
		}
		s.News[p] = n
	}
}

func (s *State) row(e Row) {
	maps.DeleteFunc(s.Cells, func(p Pair, _ bool) bool { return p.By == e.By })
	for _, of := range e.Suspect {
		s.Cells[Pair{e.By, of}] = true
	}
}

// keptResults is the maximum number of test results in a state.
const keptResults = 100

func (s *State) step(c Case) {
	switch c.What {
	case CaseBegins, CaseWaits:
		s.Case = c
	case CaseEnds:
		s.Results = append(s.Results[max(0, len(s.Results)+1-keptResults):], c)
		s.Case = Case{}
	case CaseCancelled:
		s.Case = Case{}
	}
}

// Restate calls put with events that produce this state in an empty one. They all have the time of
// the state.
func (s *State) Restate(put func(at time.Duration, e Event)) {
	tell := func(e Event) { put(s.At, e) }
	tell(s.Run)
	for _, n := range s.Nodes {
		tell(n)
	}
	if s.Machines != nil {
		tell(Machines{Machines: s.Machines})
	}
	if s.Faults != nil {
		tell(*s.Faults)
	}
	for _, c := range s.Results {
		tell(c)
	}
	s.restateNodes(tell)
	s.restateMonitor(tell)
	tellAll(tell, s.Calls, cmp.Compare)
	if s.End != nil {
		tell(*s.End)
	}
}

func (s *State) restateNodes(tell func(Event)) {
	byMessage := map[Pair]Heard{}
	for _, p := range slices.SortedFunc(maps.Keys(s.News), Pair.compare) {
		n := s.News[p]
		h := byMessage[Pair{p.By, n.Via}]
		h.Node, h.Via = p.By, n.Via
		h.Of, h.Beat = append(h.Of, p.Of), append(h.Beat, n.Beat)
		h.Age = append(h.Age, Seconds(s.At-n.Heard))
		byMessage[Pair{p.By, n.Via}] = h
	}
	tellAll(tell, byMessage, Pair.compare)
	tellAll(tell, s.Opinions, Pair.compare)
	tellAll(tell, s.Decided, Pair.compare)
}

func (s *State) restateMonitor(tell func(Event)) {
	rows := map[int]Row{}
	for _, p := range slices.SortedFunc(maps.Keys(s.Cells), Pair.compare) {
		rows[p.By] = Row{By: p.By, Suspect: append(rows[p.By].Suspect, p.Of)}
	}
	tellAll(tell, rows, cmp.Compare)
	for _, node := range slices.Sorted(maps.Keys(s.Eligible)) {
		tell(Voice{Node: node, Eligible: true})
	}
	for _, node := range slices.Sorted(maps.Keys(s.Beats)) {
		tell(Beat{Node: node, Age: Seconds(s.At - s.Beats[node])})
	}
	tellAll(tell, s.Failed, cmp.Compare)
	tellAll(tell, s.Troubles, cmp.Compare)
	if s.Deaf != "" {
		tell(Deaf{Text: s.Deaf})
	}
	if s.Away != "" {
		tell(Away{Text: s.Away})
	}
	if s.Case.Number != 0 {
		tell(s.Case)
	}
}

// tellAll tells events in the order of their keys.
func tellAll[K comparable, E Event](tell func(Event), events map[K]E, compare func(a, b K) int) {
	for _, key := range slices.SortedFunc(maps.Keys(events), compare) {
		tell(events[key])
	}
}

func (p Pair) compare(q Pair) int { return cmp.Or(cmp.Compare(p.By, q.By), cmp.Compare(p.Of, q.Of)) }
