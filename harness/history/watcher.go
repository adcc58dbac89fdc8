package history

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"gossiprpc/harness"
	"gossiprpc/internal/gossip"
)

// Watched is the part of a cluster that a [Watcher] needs. The cluster must also be [Telling], or else a
// [harness.Cluster], which the watcher can ask. Its cost is recorded if it is [harness.Metered].
type Watched interface {
	Nodes() []string
	Address(node string) gossip.Address
	Now() time.Time
}

// Telling is a cluster that reports each change of an opinion when it happens.
type Telling interface {
	// Tell passes the present opinions to the recorder, and all later ones.
	Tell(*Recorder)
}

// Watcher records the history of a cluster. The caller says which nodes run, and calls [Watcher.Look] often.
type Watcher struct {
	*Recorder
	cluster Watched
	told    bool // the cluster is Telling
	seen    bool // the watcher has seen suspicions

	faulty Faulty

	// from and to enclose the calm, as if its parts had no gaps between them. to is nil while the calm lasts.
	from, to *counterSnapshot
}

// counterSnapshot is the tally and the cost at an instant.
type counterSnapshot struct {
	tally    Tally
	wrong    int // false verdicts that stand
	mistakes int // false verdicts so far
	cost     harness.Cost
	err      error // the cost is unknown
}

// Watch begins the history of a cluster in which all nodes run. byNodes chooses the judges, as in [NewRecorder].
func Watch(c Watched, byNodes bool) *Watcher {
	began := c.Now()
	elapsed := func() time.Duration { return c.Now().Sub(began) }
	w := &Watcher{Recorder: NewRecorder(elapsed, byNodes), cluster: c, from: &counterSnapshot{}}
	for _, name := range c.Nodes() {
		w.Runs(c.Address(name), true)
	}
	if telling, ok := c.(Telling); ok {
		telling.Tell(w.Recorder)
		w.told, w.seen = true, true
	}
	return w
}

// Look asks the cluster for its present opinions. It does nothing if the cluster is [Telling].
func (w *Watcher) Look(ctx context.Context) error {
	if w.told {
		return nil
	}
	if err := w.Recall(ctx); err != nil {
		return err
	}
	if !w.byNodes {
		live, dead, err := w.cluster.(harness.Cluster).AliveDead(ctx)
		if err != nil {
			return err
		}
		w.SawVerdicts(live, dead)
		return w.LookAtMatrix(ctx)
	}
	deciding, ok := w.cluster.(harness.Deciding)
	if !ok {
		return fmt.Errorf("verdicts of the nodes: %w", harness.ErrUnsupported)
	}
	var running []string
	for _, name := range w.cluster.Nodes() {
		if w.judges(w.cluster.Address(name)) {
			running = append(running, name)
		}
	}
	views, err := deciding.Views(ctx, running...)
	if err == nil {
		w.SawViews(running, views)
	}
	return err
}

// SawVerdicts records the monitor's verdicts, for callers that have asked it themselves.
func (w *Watcher) SawVerdicts(live, dead []gossip.Address) {
	if w.told {
		return
	}
	for _, a := range live {
		w.Declare(Monitor, a, false)
	}
	for _, a := range dead {
		w.Declare(Monitor, a, true)
	}
}

// SawRestart records that the monitor or a node restarts now. It does nothing if the cluster is [Telling].
func (w *Watcher) SawRestart(who gossip.Address) {
	if w.told {
		return
	}
	w.Restarted(who)
	for _, n := range w.nodes {
		if who != Monitor || n.death == nil {
			continue
		}
		// The new monitor's matrix is empty, although no observer has changed its mind.
		for observer, since := range n.observers.By {
			n.observers.final[observer] = since != None
		}
	}
}

// Recall records the verdicts that the judges have given since the last call, if the cluster is [harness.Recalling].
// Their next answers take back those that no longer stand, so the caller must ask the judges afterwards.
func (w *Watcher) Recall(ctx context.Context) error {
	recalling, ok := w.cluster.(harness.Recalling)
	if !ok {
		return nil
	}
	judges := []string{harness.Monitor}
	if w.byNodes {
		judges = w.cluster.Nodes()
	}
	for _, name := range judges {
		failed, err := recalling.Declared(ctx, name)
		if err != nil {
			return fmt.Errorf("verdicts of %s: %w", name, err)
		}
		for _, a := range failed {
			w.Declare(cmp.Or(w.cluster.Address(name), Monitor), a, true)
		}
	}
	return nil
}

// SawViews records the views of some nodes, for callers that have asked them themselves.
func (w *Watcher) SawViews(nodes []string, views []harness.View) {
	if w.told {
		return
	}
	w.seen = true
	for i, view := range views {
		observer := w.cluster.Address(nodes[i])
		for a, opinion := range view {
			w.Suspect(observer, a, opinion == harness.Suspected || opinion.Gone())
			w.Declare(observer, a, opinion == harness.Failed)
		}
	}
}

// mostInMatrix is the size of the largest cluster whose suspect matrix is read. The monitor would spend its time
// on writing a larger one.
const mostInMatrix = 64

// LookAtMatrix records the suspicions that the nodes have reported to the monitor.
func (w *Watcher) LookAtMatrix(ctx context.Context) error {
	if w.told || w.byNodes || len(w.nodes) > mostInMatrix {
		return nil
	}
	c := w.cluster.(harness.Cluster)
	matrix, err := c.SuspectMatrix(ctx)
	if errors.Is(err, harness.ErrUnsupported) {
		return nil
	} else if err != nil {
		return err
	}
	places, err := c.Mapping(ctx)
	if err != nil {
		return err
	}
	w.seen = true
	for observer, i := range places {
		for node, j := range places {
			w.Suspect(observer, node, i < len(matrix) && j < len(matrix[i]) && matrix[i][j] == 1)
		}
	}
	return nil
}

// Final reports whether all observers and judges consider a dead node dead, and none has changed its mind for
// the time hold. A late heartbeat can still undo a more recent verdict.
func (w *Watcher) Final(node gossip.Address, hold time.Duration) bool {
	n := w.nodes[node]
	if n.death == nil {
		return !n.runs // it has left
	}
	found := n.death.Verdicts.Last() != None || len(n.death.Verdicts.By) == 0 && len(n.prejudged) > 0
	all := found && (!w.seen || n.death.Suspicions.Last() != None)
	return all && w.now()-n.changed >= hold
}

// BeginCalm begins the measurement window for rates. It lasts until [Watcher.EndCalm], or else to the end.
func (w *Watcher) BeginCalm(ctx context.Context) {
	w.from, w.to = w.read(ctx), nil
	w.markAbsent()
}

// ResumeCalm adds the time from now on to a measurement window that has ended.
func (w *Watcher) ResumeCalm(ctx context.Context) {
	now, earlier, end := w.read(ctx), w.from, w.to
	now.tally, now.cost = now.tally.Since(end.tally.Since(earlier.tally)), now.cost.Since(end.cost.Since(earlier.cost))
	now.wrong, now.err = earlier.wrong, cmp.Or(earlier.err, end.err, now.err)
	for _, m := range w.MistakesAfter(end.mistakes) {
		if m.Ended == None {
			now.wrong++
		}
	}
	w.from, w.to = now, nil
}

// EndCalm ends the measurement window for rates.
func (w *Watcher) EndCalm(ctx context.Context) { w.to = w.read(ctx) }

// costLimit is the time limit for reading a cluster's cost.
const costLimit = 30 * time.Second

func (w *Watcher) read(ctx context.Context) *counterSnapshot {
	r := &counterSnapshot{tally: w.Tally(), wrong: w.verdicts, mistakes: len(w.mistakes)}
	if metered, ok := w.cluster.(harness.Metered); ok {
		ctx, cancel := context.WithTimeout(ctx, costLimit)
		defer cancel()
		r.cost, r.err = metered.Cost(ctx)
	}
	return r
}

// History returns what has been recorded. The error says why the cost is missing; the rest is complete.
func (w *Watcher) History(ctx context.Context) (History, error) {
	from, to := w.from, w.to
	if to == nil {
		to = w.read(ctx)
	}
	h := w.Recorder.History()
	h.Calm, h.Stood, h.Blind, h.Faulty = to.tally.Since(from.tally), from.wrong, !w.seen, w.faulty
	for _, name := range w.cluster.Nodes() {
		if i := slices.Index(h.Absent, string(w.cluster.Address(name))); i >= 0 {
			h.Absent[i] = name
		}
	}
	if err := cmp.Or(from.err, to.err); err != nil {
		return h, fmt.Errorf("cost of the cluster: %w", err)
	}
	h.Cost = to.cost.Since(from.cost)
	return h, nil
}
