package replay

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/internal/replay/story"
	"gossiprpc/harness/internal/replay/webfeed"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/recording"
	"gossiprpc/internal/viewer"
)

// Put receives an event for the viewer. The times must not decrease.
type Put = func(at time.Duration, e viewer.Event)

// Stream replays all records of a run and passes the events to put, ordered by time. The events
// include the harness's actions and the verdict on the run.
func (r *Run) Stream(ctx context.Context, put Put) error {
	d, err := r.openDiary()
	if err != nil {
		return err
	}
	defer d.close()
	s, err := r.begin(ctx, d, viewer.Recorded, put)
	if err != nil {
		return err
	}
	return s.replay(ctx)
}

// replayState is the state of a replay.
type replayState struct {
	run     *Run
	diary   *diaryReader
	records []record // the open ones
	stream  *viewer.Stream
	cluster *webfeed.Narrator
	facts   *eventConverter // nil: the machines are replayed
	line    timeline
	actions story.ActionReporter
	actedAt time.Duration // time of the diary's current line
}

// replay replays all records and the harness's diary.
func (s *replayState) replay(ctx context.Context) error {
	defer s.close()
	if err := s.addAll(); err != nil {
		return err
	}
	if err := s.line.replay(ctx, math.MaxInt64); err != nil {
		return err
	}
	return s.end()
}

// end reports the verdict on the run.
func (s *replayState) end() error {
	end, err := readEnd(s.run.folder)
	if err == nil {
		s.stream.Put(0, end)
	}
	return err
}

// close closes the diary and the records.
func (s *replayState) close() {
	s.diary.close()
	for _, r := range s.records {
		r.close()
	}
}

// begin starts a replay. It describes the run and introduces its nodes.
func (r *Run) begin(ctx context.Context, d *diaryReader, source viewer.Source, put Put) (*replayState, error) {
	about, spec, err := r.about(ctx, d)
	if err != nil {
		return nil, err
	}
	put = story.NewUserTakeover(put).Put
	if about.Source = source; about.Alone {
		reporter := story.NewNodeVerdictReporter(put)
		if source == viewer.Recorded && r.lacksANode(d.cluster) {
			reporter.Partial, about.Note = true, partlyRecorded
		}
		put = reporter.Put
	}
	return r.show(d, about, spec, viewer.NewStream(r.asPrinted(d.cluster, put))), nil
}

// partlyRecorded is the note for a cluster without a monitor, if the record of a judge is missing.
const partlyRecorded = "Some nodes have no flight record. " +
	"The cluster's verdicts are those that the harness saw; all else is about the recorded nodes."

// lacksANode reports whether one of the cluster's first nodes has no record.
func (r *Run) lacksANode(d clusterDetail) bool {
	lacking := maps.Clone(d.Addresses)
	for _, l := range r.lives {
		delete(lacking, l.name)
	}
	return len(lacking) > 0
}

// asPrinted returns a Put that takes times since the run's first event, and passes them on as the
// terminal printed them. The terminal's clock begins when all processes have started.
func (r *Run) asPrinted(d clusterDetail, put Put) Put {
	zero := r.at(cmp.Or(d.Began, r.start))
	return func(at time.Duration, e viewer.Event) { put(at-zero, e) }
}

func (r *Run) show(d *diaryReader, about viewer.Run, spec protocol.Spec, stream *viewer.Stream) *replayState {
	s := &replayState{run: r, diary: d, stream: stream, cluster: webfeed.New(stream, spec)}
	s.actions = story.ActionReporter{Put: func(e viewer.Event) { stream.Put(s.actedAt, e) }, Index: s.index}
	s.stream.Put(0, about)
	names, addresses := r.nodes(d.cluster)
	s.cluster.Name(0, names, addresses)
	return s
}

// nodes lists the nodes that belonged to the cluster from the start, in the order of their numbers.
func (r *Run) nodes(d clusterDetail) (names []string, addresses []gossip.Address) {
	all := map[string]gossip.Address{}
	maps.Copy(all, d.Addresses)
	for _, l := range r.lives {
		if d.began(l) {
			all[l.name] = l.header.Self
		}
	}
	names = slices.SortedFunc(maps.Keys(all), compareNames)
	for _, name := range names {
		addresses = append(addresses, all[name])
	}
	return names, addresses
}

// addAll adds the harness's diary and all lives to the timeline.
func (s *replayState) addAll() error {
	if err := s.act(0, s.diary.first); err != nil {
		return err
	}
	if err := s.line.add(-1, s.nextAct); err != nil {
		return err
	}
	for _, l := range s.run.lives {
		if err := s.addLife(l); err != nil {
			return err
		}
	}
	return nil
}

// addLife opens the record of a life, and adds it to the timeline.
func (s *replayState) addLife(l *processLifetime) error {
	r, err := l.open()
	if err != nil {
		return err
	}
	s.records = append(s.records, r)
	at := func(t time.Time) time.Duration { return s.run.at(t) - l.ahead }
	life := webfeed.Life{Name: l.name, Self: l.header.Self, Number: l.number, At: at}
	var m machine.Machine
	if s.facts != nil {
		m = &placeholderMachine{s.facts, life, l.header.Kind}
	} else {
		replayed, err := l.rebuild()
		if err != nil {
			return err
		}
		m = s.cluster.Watch(life, replayed)
	}
	return s.line.add(l.rank(), func() (time.Duration, func() error, error) {
		event, err := r.Next()
		if err != nil {
			return 0, nil, fmt.Errorf("%s: %w", l.file, err)
		}
		return at(event.Time), func() error {
			event.Feed(m)
			if s.facts != nil {
				s.facts.stored(at(event.Time), l.header, event.Verdicts)
			}
			return nil
		}, nil
	})
}

// nextAct is the track of the harness's diary.
func (s *replayState) nextAct() (time.Duration, func() error, error) {
	h, err := s.diary.next()
	at := s.run.when(s.diary.cluster, h)
	return at, func() error { return s.act(at, h) }, err
}

// act replays a line of the diary.
func (s *replayState) act(at time.Duration, h story.LoggedEvent) error {
	s.actedAt = at
	err := s.actions.Read(h)
	if h.Event == "addresses" && err == nil {
		err = s.nameAdded(h.Detail)
	}
	if s.stream.Run().Note == partlyRecorded && err == nil {
		err = sawVerdicts(h, s.index, func(v viewer.Verdict) { s.stream.Put(at, v) })
	}
	if s.facts != nil && err == nil {
		err = s.facts.saw(at, h, s.index)
	}
	if err != nil {
		return fmt.Errorf("%s: %s: %w", diaryName, h.Event, err)
	}
	return nil
}

// nameAdded takes the address of an added node from a line of the diary.
func (s *replayState) nameAdded(detail json.RawMessage) error {
	known := &s.diary.cluster.Addresses
	if err := json.Unmarshal(detail, known); err != nil { // it keeps the map's other entries
		return err
	}
	for _, name := range slices.SortedFunc(maps.Keys(*known), compareNames) {
		s.stream.Name(s.actedAt, (*known)[name], name)
	}
	return nil
}

// index returns the index of a node. It returns false if the name does not belong to a node.
func (s *replayState) index(name string) (int, bool) {
	for _, l := range s.run.lives {
		if l.name == name && l.header.Kind == recording.Node {
			return s.stream.Name(s.actedAt, l.header.Self, name), true
		}
	}
	if a, ok := s.diary.cluster.Addresses[name]; ok {
		return s.stream.Node(0, a), true
	}
	return 0, false
}
