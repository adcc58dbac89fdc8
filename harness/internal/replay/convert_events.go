package replay

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"math"
	"os"
	"path/filepath"
	"slices"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/replay/story"
	"gossiprpc/harness/internal/replay/webfeed"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/recording"
	"gossiprpc/internal/viewer"
	"gossiprpc/monitor/testcase"
)

// Notes for streams that come from [Run.retell].
const (
	retold = "This run has no story and was recorded under other rules. " +
		"Messages, reports and verdicts are the run's own; which news counted, and why, is inferred."
	retoldBlind = "This run has no story and was recorded under other rules. " +
		"Messages and the cluster's verdicts are the run's own; the opinions of single nodes were not kept."
	retoldAlone = "This record has no story and was made under other rules. " +
		"Messages and reports are its own; the monitor's verdicts were not kept."
	retoldWithVerdicts = "This record has no story and was made under other rules. " +
		"Messages, reports and verdicts are its own; which news counted, and why, is inferred."
)

// unchanged reports whether today's machines accept the recorded settings, and still produce the recorded effects. If a
// record is damaged, only the events before the damage count: the stream reports the damage when it gets there.
func (r *Run) unchanged(ctx context.Context) bool {
	return !slices.ContainsFunc(r.lives, func(l *processLifetime) bool {
		_, refusal := l.rebuild()
		replayed, _ := l.check(ctx)
		return refusal != nil || replayed.differs != nil
	})
}

// retell streams a run that was recorded under other rules than today's. Replaying the machines
// would then give wrong results. Instead, retell reports the messages and reports that the
// processes received. The verdicts are those that the harness observed, or else those in the records.
func (r *Run) retell(ctx context.Context, put Put) error {
	d, err := r.openDiary()
	if err != nil {
		return err
	}
	defer d.close()
	about, spec, err := r.about(ctx, d)
	if err != nil {
		return err
	}
	about.Source, about.Note = viewer.Recorded, retold
	switch {
	case d.file == nil && slices.ContainsFunc(r.lives, func(l *processLifetime) bool { return !l.hasVerdicts }):
		about.Note = retoldAlone
	case d.file == nil:
		about.Note, about.Blind = retoldWithVerdicts, about.Alone
	case about.Alone:
		about.Note, about.Blind = retoldBlind, true
	}
	f := &eventConverter{
		spec: spec, run: about, start: r.start, state: viewer.NewState(),
		versions: map[viewer.Pair]gossip.DigestEntry{}, reported: map[int]time.Duration{},
	}
	if f.readsStatuses() {
		put = story.NewNodeVerdictReporter(put).Put
	}
	put = r.asPrinted(d.cluster, put)
	f.stream = viewer.NewStream(func(at time.Duration, e viewer.Event) {
		f.state.Put(at, e)
		put(at, e)
	})
	s := r.show(d, about, spec, f.stream)
	s.facts = f
	results, err := r.readResults()
	if err != nil {
		return err
	}
	if err := s.line.add(math.MaxInt, f.track(results)); err != nil {
		return err
	}
	return s.replay(ctx)
}

// result is a line of the monitor's results.jsonl.
type result struct {
	line    json.RawMessage
	Case    int              `json:"case"`
	Ended   time.Time        `json:"ended"`
	Victims []gossip.Address `json:"victims"` // nodes declared failed, or declared alive again in case 3
}

func (r *Run) readResults() ([]result, error) {
	const name = "results.jsonl"
	text, err := os.ReadFile(filepath.Join(r.folder, name))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("results: %w", err)
	}
	var results []result
	for line := range bytes.Lines(text) {
		one := result{line: bytes.TrimSpace(line)}
		if err := json.Unmarshal(line, &one); err != nil {
			return nil, fmt.Errorf("%s, line %d: %w", name, len(results)+1, err)
		}
		if l := r.lives[0]; l.header.Kind == recording.Monitor {
			one.Ended = one.Ended.Add(-l.ahead)
		}
		results = append(results, one)
	}
	return results, nil
}

// revival is the number of the test case in which dead nodes come back.
const revival = 3

// track returns a track that reports the ends of test cases, and the verdicts that ended them.
func (f *eventConverter) track(results []result) eventSource {
	return func() (time.Duration, func() error, error) {
		if len(results) == 0 {
			return 0, nil, io.EOF
		}
		r, at := results[0], results[0].Ended.Sub(f.start)
		results = results[1:]
		return at, func() error {
			for _, victim := range r.Victims {
				if f.run.Note != retoldWithVerdicts {
					f.verdict(at, f.stream.Node(at, victim), r.Case != revival)
				}
			}
			f.stream.Put(at, viewer.Case{Number: r.Case, What: viewer.CaseEnds, Result: r.line})
			return nil
		}, nil
	}
}

// eventConverter converts received messages and the harness's observations to events for the viewer.
type eventConverter struct {
	spec   protocol.Spec
	run    viewer.Run
	start  time.Time
	stream *viewer.Stream
	state  *viewer.State // state of the cluster after all events so far

	versions map[viewer.Pair]gossip.DigestEntry // latest version of each node that another node has heard of
	reported map[int]time.Duration              // arrival of each observer's last fault vector
	joined   []gossip.Address                   // in join order
}

// placeholderMachine takes the place of a process's machine. It reports the calls that the process has
// received.
type placeholderMachine struct {
	*eventConverter
	life webfeed.Life
	kind recording.Kind
}

// Deadline implements [machine.Machine].
func (w *placeholderMachine) Deadline() (time.Time, bool) { return time.Time{}, false }

// Step implements [machine.Machine].
func (w *placeholderMachine) Step(now time.Time, ev machine.Event) []machine.Effect {
	at := w.life.At(now)
	switch ev := ev.(type) {
	case machine.Start:
		w.begin(at)
	case machine.Called:
		w.called(at, ev.Request)
	}
	return nil
}

func (w *placeholderMachine) begin(at time.Duration) {
	start := viewer.Start{Who: w.life.Name, Life: w.life.Number}
	switch w.kind {
	case recording.Node:
		node := w.stream.Name(at, w.life.Self, w.life.Name)
		start.Node = &node
		maps.DeleteFunc(w.versions, func(p viewer.Pair, _ gossip.DigestEntry) bool { return p.By == node })
		if w.spec.Ring == protocol.KnownRing {
			w.stream.Ring(at, w.stream.Known())
		}
	case recording.Provider:
		w.joined = nil
	case recording.Monitor:
		clear(w.reported)
	}
	w.stream.Put(at, start)
}

func (w *placeholderMachine) called(at time.Duration, r machine.Request) {
	switch r := r.(type) {
	case machine.Message:
		w.message(at, r)
	case machine.Join:
		w.join(at, r.Node)
	case machine.Register:
		w.stream.Put(at, viewer.Row{By: w.stream.Node(at, r.Node), Suspect: []int{}})
	case machine.Heartbeat:
		w.stream.Put(at, viewer.Beat{Node: w.stream.Node(at, r.Node)})
	case machine.Suspects:
		w.vector(at, r)
	case machine.Report:
		for _, part := range r.Parts() {
			w.called(at, part)
		}
	}
}

func (f *eventConverter) join(at time.Duration, node gossip.Address) {
	if slices.Contains(f.joined, node) {
		return
	}
	f.joined = append(f.joined, node)
	if f.spec.Ring == protocol.ListRing {
		f.stream.Ring(at, f.joined)
	}
}

// message reports a call between nodes, from the record of the receiver.
func (w *placeholderMachine) message(at time.Duration, m machine.Message) {
	to, from := w.stream.Node(at, w.life.Self), w.stream.Node(at, m.From)
	send := viewer.Send{ID: w.stream.Call(), From: from, To: to, Message: m.Message.Kind()}
	if w.run.Aligned {
		send.Round = w.start.Add(at).UnixMicro() / int64(w.run.Gossip*1e6)
	}
	w.stream.Put(at, send)
	w.stream.Put(at, w.heard(at, to, from, m))
	w.stream.Put(at, viewer.CallEnd{ID: send.ID, How: viewer.OK})
}

// heard returns what the receiver learns from a message. Every message is a sign of life from its
// sender.
func (w *placeholderMachine) heard(at time.Duration, to, from int, m machine.Message) viewer.Heard {
	h := viewer.Heard{Node: to, Via: from, Message: m.Message.Kind()}
	add := func(of int, e gossip.DigestEntry, renewed int) {
		pair := viewer.Pair{By: to, Of: of}
		if _, knew := w.versions[pair]; !knew && w.readsStatuses() {
			w.stream.Put(at, viewer.Status{Node: to, Of: of, Status: string(harness.Alive)})
		}
		generation := e.Generation
		if generation == w.versions[pair].Generation {
			generation = 0
		}
		w.versions[pair] = e
		h.Of, h.Beat = append(h.Of, of), append(h.Beat, e.Heartbeat)
		h.Generation, h.Renewed = append(h.Generation, generation), append(h.Renewed, renewed)
	}
	sender := w.versions[viewer.Pair{By: to, Of: from}]
	for _, e := range versionsIn(m) {
		of := w.stream.Node(at, e.Address)
		pair := viewer.Pair{By: to, Of: of}
		known, knew := w.versions[pair]
		switch {
		case of == to || knew && !e.NewerThan(known.Generation, known.Heartbeat):
		case of == from:
			sender = e
		default:
			renewed := 0
			_, suspected := w.state.Opinions[pair]
			if !knew || w.spec.Hearsay == nil || w.spec.Hearsay(suspected) {
				renewed = 1
			}
			add(of, e, renewed)
		}
	}
	add(from, sender, 1)
	return h
}

// versionsIn returns the versions of all endpoints in a message.
func versionsIn(call machine.Message) gossip.Digest {
	switch m := call.Message.(type) {
	case gossip.Opaque:
		return gossip.Digest{{Address: call.From, Generation: m.Generation, Heartbeat: m.Heartbeat}}
	case gossip.Probe:
		return gossip.Digest{{Address: call.From, Generation: m.Generation, Heartbeat: m.Heartbeat}}
	}
	return gossip.DigestIn(call.Message)
}

// vector reports the changes in an observer's opinions, for the observer itself and for the
// monitor's suspect matrix.
func (f *eventConverter) vector(at time.Duration, r machine.Suspects) {
	by := f.stream.Node(at, r.Node)
	for _, s := range r.Vector {
		pair := viewer.Pair{By: by, Of: f.stream.Node(at, s.Address)}
		if _, suspected := f.state.Opinions[pair]; suspected != s.Suspected {
			f.stream.Put(at, viewer.Opinion{Node: by, Of: pair.Of, Suspect: s.Suspected, Why: f.reason(at, pair, s.Suspected)})
		}
		if f.state.Cells[pair] != s.Suspected {
			f.stream.Put(at, viewer.Cell{By: by, Of: pair.Of, Suspect: s.Suspected})
		}
	}
	f.reported[by] = at
	f.voices(at)
}

// reason guesses why an observer has changed its opinion, because reports do not say so.
func (f *eventConverter) reason(at time.Duration, p viewer.Pair, suspected bool) string {
	switch {
	case !suspected:
		return string(protocol.Heard)
	case catalog.StyleOf(f.spec) == catalog.SequenceCheck && viewer.Seconds(at-f.state.News[p].Heard) < f.run.Fail:
		return string(protocol.MissedSlot)
	}
	return string(catalog.Reason(f.spec))
}

// voices reports whose opinions count. These are the observers that have sent a report within
// T_fail.
func (f *eventConverter) voices(now time.Duration) {
	for _, n := range f.state.Nodes {
		last, reported := f.reported[n.Index]
		eligible := reported && viewer.Seconds(now-last) < f.run.Fail
		if eligible != f.state.Eligible[n.Index] {
			f.stream.Put(now, viewer.Voice{Node: n.Index, Eligible: eligible})
		}
	}
}

// saw reports the monitor's verdicts that the harness has observed, and the test cases that it has
// started or cancelled at the menu.
func (f *eventConverter) saw(at time.Duration, h story.LoggedEvent, index func(name string) (int, bool)) error {
	switch h.Event {
	case "declared dead", "declared alive":
		return sawVerdicts(h, index, func(v viewer.Verdict) { f.verdict(at, v.Node, v.Failed) })
	case "menu":
		var line string
		if err := json.Unmarshal(h.Detail, &line); err != nil {
			return err
		}
		if kind, ok := testcase.Lookup(line); ok {
			f.stream.Put(at, viewer.Case{Number: int(kind), What: viewer.CaseBegins})
		} else if f.state.Case.Number != 0 && line == "cancel" {
			f.stream.Put(at, viewer.Case{Number: f.state.Case.Number, What: viewer.CaseCancelled})
		}
	}
	return nil
}

// verdict reports a verdict of the monitor, unless the same verdict is already in force.
func (f *eventConverter) verdict(at time.Duration, of int, failed bool) {
	if f.state.Failed[of].Failed == failed {
		return
	}
	v := viewer.Verdict{Node: of, Failed: failed, By: []int{}}
	for _, n := range f.state.Nodes {
		if n.Index != of && f.state.Eligible[n.Index] && f.state.Cells[viewer.Pair{By: n.Index, Of: of}] == failed {
			v.By = append(v.By, n.Index)
		}
	}
	f.stream.Put(at, v)
}
