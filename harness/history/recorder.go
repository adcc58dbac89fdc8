package history

import (
	"maps"
	"math/big"
	"slices"
	"time"

	"gossiprpc/internal/gossip"
)

// Recorder compares suspicions and verdicts with the nodes that really run. It ignores opinions that have
// not changed, and those of or about nodes that it does not know. It belongs to one goroutine.
type Recorder struct {
	now     func() time.Duration
	byNodes bool
	nodes   map[gossip.Address]*member

	deaths []*Death
	// found has each judge that has declared a death at some time.
	found map[detectionRecord]bool

	mistakes      []Mistake
	circumstances []Circumstances
	tally         Tally
	summed        time.Duration // time up to which the tally is complete

	running    int
	suspended  int
	suspicions int // that are wrong at present
	verdicts   int // the same
}

type detectionRecord struct {
	death *Death
	judge gossip.Address
}

// member is a node of the cluster.
type member struct {
	address  gossip.Address
	place    int     // its bit in the others' suspects
	suspects big.Int // a map of all pairs would be too large
	// declared has the judges that consider it failed, each with the index of its open Mistake, or noMistake.
	declared map[gossip.Address]int

	// prejudged has the judges whose verdict has stood since before the node's death.
	prejudged map[gossip.Address]bool
	// observers and judges say whose opinions still count for the node's death.
	observers, judges witnesses

	runs, slow bool
	suspended  bool          // see [Recorder.Suspend]
	absent     bool          // see [History.Absent]
	death      *Death        // nil while it runs, and after it has left
	changed    time.Duration // when the last opinion about its death changed
	returning  *Death        // the death whose verdict still stands, although the node runs again
	returned   time.Duration

	last      *Death              // from which it has returned
	lingering map[[2]*member]bool // observer and node of each suspicion that has stood since that return
}

const noMistake = -1

// NewRecorder returns a recorder that reads the time from now. It records the verdicts of the nodes if byNodes
// is true, and else those of the monitor.
func NewRecorder(now func() time.Duration, byNodes bool) *Recorder {
	return &Recorder{
		now: now, byNodes: byNodes, nodes: map[gossip.Address]*member{}, found: map[detectionRecord]bool{}, summed: now(),
	}
}

// Runs records whether a node runs from now on. The first call for a node introduces it, and is no death.
func (r *Recorder) Runs(node gossip.Address, runs bool) {
	n := r.nodes[node]
	if n == nil {
		n = &member{address: node, place: len(r.nodes), declared: map[gossip.Address]int{}}
		r.nodes[node] = n
	}
	if n.runs == runs {
		return
	}
	r.sum()
	if runs {
		r.up(n)
	} else {
		r.down(n)
	}
}

// Leaves records that a node leaves the cluster on purpose. It no longer runs, but there is no death to detect. If it
// is paused or cut off, nobody may hear of that. Its absence then counts only if all judges declare it failed.
func (r *Recorder) Leaves(node gossip.Address) {
	switch n := r.nodes[node]; {
	case n == nil:
	case n.runs:
		r.Runs(node, false)
		r.deaths, n.death = r.deaths[:len(r.deaths)-1], nil
	case n.death != nil:
		n.death.left = true
	}
}

// Tolerate records that a pause or a network cut of a node ends now. Call it before [Recorder.Runs]. If the node was
// away for no longer than bound, a missing verdict does not count as a missed death.
func (r *Recorder) Tolerate(node gossip.Address, bound time.Duration) {
	if n := r.nodes[node]; n != nil && n.death != nil {
		n.closeWitnesses()
		n.death.Tolerated = r.now()-n.death.At <= bound && n.death.Verdicts.Last() == None
	}
}

// Slow records that a node stops again and again. It counts as running, but no detection waits for it.
func (r *Recorder) Slow(node gossip.Address) { r.nodes[node].slow = true }

// up counts the suspicions of and about a node as wrong again. A verdict that still stands was right when it
// was made, so it is no mistake.
func (r *Recorder) up(n *member) {
	r.clock(n)
	r.suspicions += r.involving(n)
	r.running++
	n.runs, n.returning, n.returned = true, nil, r.now()
	if r.condemned(n) {
		n.returning = n.death
	}
	n.closeWitnesses()
	n.last, n.death = n.death, nil
	if n.last == nil {
		return
	}
	n.last.Returned = true
	r.awaitAgain(n)
	n.lingering = map[[2]*member]bool{}
	for _, other := range r.nodes {
		for _, pair := range [][2]*member{{other, n}, {n, other}} {
			if other.runs && pair[0].suspects.Bit(pair[1].place) == 1 {
				n.lingering[pair] = true
			}
		}
	}
}

// lift records that an observer's suspicion of a node no longer counts against the return of either.
func (r *Recorder) lift(observer, node *member) {
	pair := [2]*member{observer, node}
	for _, n := range pair {
		if n.lingering[pair] {
			delete(n.lingering, pair)
			n.last.Lingered, n.last.Lingers = r.now()-n.returned, len(n.lingering) > 0
		}
	}
}

// clock records for how long a node has been dead, or has been back without being cleared.
func (r *Recorder) clock(n *member) {
	if n.death != nil {
		n.death.Lasted = r.now() - n.death.At
	}
	if n.returning != nil && r.condemned(n) {
		n.returning.Uncleared = r.now() - n.returned
	}
	if len(n.lingering) > 0 {
		n.last.Lingered, n.last.Lingers = r.now()-n.returned, true
	}
}

func (r *Recorder) down(n *member) {
	r.clock(n)
	d := &Death{Node: n.address, At: r.now(), Cleared: None, Standing: r.suspicions, newcomers: map[gossip.Address]bool{}}
	r.deaths = append(r.deaths, d)
	n.runs, n.death, n.changed, n.returning, n.lingering = false, d, d.At, nil, nil
	r.running--
	r.suspicions -= r.involving(n)
	for _, detection := range []*Detection{&d.Suspicions, &d.Verdicts} {
		*detection = Detection{First: None, By: map[gossip.Address]time.Duration{}}
	}
	n.prejudged = map[gossip.Address]bool{}
	n.observers, n.judges = newWitnesses(&d.Suspicions), newWitnesses(&d.Verdicts)
	await := func(judge gossip.Address) {
		if _, stands := n.declared[judge]; stands && !n.suspended {
			n.prejudged[judge] = true
		} else {
			d.Verdicts.By[judge] = None
			n.judges.note(judge, stands, 0)
		}
	}
	r.stopAwaiting(n)
	for a, other := range r.nodes {
		r.endMistake(n, a)
		r.endMistake(other, n.address)
		r.lift(n, other)
		r.lift(other, n)
		if !r.judges(a) {
			n.observers.away[a], n.judges.away[a] = true, r.byNodes
			continue
		}
		if !other.slow {
			d.Suspicions.By[a] = None
		}
		n.observers.note(a, other.suspects.Bit(n.place) == 1, 0)
		if !other.slow && r.byNodes {
			await(a)
		}
	}
	if r.endMistake(n, Monitor); !r.byNodes {
		await(Monitor)
	}
}

// involving counts the suspicions between n and the other running nodes.
func (r *Recorder) involving(n *member) (count int) {
	for _, other := range r.nodes {
		if other.runs {
			count += int(other.suspects.Bit(n.place) + n.suspects.Bit(other.place))
		}
	}
	return count
}

// Suspect records that an observer suspects a node, or no longer does.
func (r *Recorder) Suspect(observer, node gossip.Address, suspected bool) {
	o, n := r.nodes[observer], r.nodes[node]
	if o == nil || n == nil || o == n || (o.suspects.Bit(n.place) == 1) == suspected {
		return
	}
	bit := 1 - o.suspects.Bit(n.place)
	o.suspects.SetBit(&o.suspects, n.place, bit)
	r.lift(o, n)
	if suspected && n.death != nil {
		n.judges.admit(observer)
	}
	switch {
	case !o.runs:
	case n.runs:
		r.sum()
		r.suspicions += 2*int(bit) - 1
		r.tally.Suspicions.Count += int(bit)
	case n.death != nil && n.observers.note(observer, suspected, r.now()-n.death.At):
		n.changed = r.now()
	}
}

// Declare records that a judge declares a node failed, or takes that back.
func (r *Recorder) Declare(judge, node gossip.Address, failed bool) {
	n := r.nodes[node]
	if n == nil || judge == node || (judge == Monitor) == r.byNodes {
		return
	}
	if _, held := n.declared[judge]; held == failed {
		return
	}
	r.sum()
	if failed {
		n.declared[judge] = noMistake
	} else {
		r.endMistake(n, judge)
		delete(n.declared, judge)
		n.absent = n.absent && !r.judges(judge)
		if n.death != nil && n.prejudged[judge] { // the judge must find the death after all
			delete(n.prejudged, judge)
			n.death.Verdicts.By[judge] = None
		}
	}
	switch {
	case !r.judges(judge):
	case n.runs && failed:
		n.declared[judge] = len(r.mistakes)
		r.mistakes = append(r.mistakes, Mistake{Judge: judge, Node: node, Began: r.now(), Ended: None})
		r.circumstances = append(r.circumstances, Circumstances{Judges: r.judgesOf(n)})
		r.verdicts++
		r.tally.Verdicts.Count++
	case n.returning != nil:
		r.noteCleared(n)
	case n.death != nil && n.judges.note(judge, failed, r.now()-n.death.At):
		n.changed = r.now()
		if failed {
			r.found[detectionRecord{n.death, judge}] = true
		}
	}
}

// noteCleared ends the return of a node if no judge considers it failed any more.
func (r *Recorder) noteCleared(n *member) {
	if n.returning != nil && !r.condemned(n) {
		n.returning.Cleared, n.returning.Uncleared, n.returning = r.now()-n.returned, 0, nil
	}
}

// release records that a process has gone down or has restarted while n is dead.
func (n *member) release(who gossip.Address, restarted bool) {
	// A suspicion from before the death may be a passing one, unless it has lasted until the verdict.
	if since, ok := n.observers.By[who]; ok && since == 0 && n.judges.Last() == None {
		n.observers.note(who, false, 0)
	}
	since, suspects := n.observers.By[who]
	if prejudged := suspects && since == 0; restarted && !prejudged && !n.judges.noticed(who) {
		n.death.newcomers[who] = true
	}
	n.observers.release(who, restarted)
	n.judges.release(who, restarted)
	delete(n.prejudged, who)
}

// Restarted records that the monitor or a node has lost all its opinions. The deaths that it has detected stay detected.
func (r *Recorder) Restarted(who gossip.Address) {
	for a, n := range r.nodes {
		if n.death != nil {
			n.release(who, true)
		}
		r.Suspect(who, a, false)
		r.Declare(who, a, false)
	}
}

// judges reports whether the verdicts of a judge count at present.
func (r *Recorder) judges(a gossip.Address) bool {
	return a == Monitor || r.nodes[a] != nil && r.nodes[a].runs && !r.nodes[a].suspended
}

// condemned reports whether any judge considers n failed.
func (r *Recorder) condemned(n *member) bool {
	return slices.ContainsFunc(slices.Collect(maps.Keys(n.declared)), r.judges)
}

// markAbsent marks the running nodes that all judges consider failed now, and no others.
func (r *Recorder) markAbsent() {
	judges := 1
	if r.byNodes {
		judges = r.running - 1
	}
	for _, n := range r.nodes {
		wrong := slices.DeleteFunc(slices.Collect(maps.Values(n.declared)), func(i int) bool { return i == noMistake })
		n.absent = judges > 0 && len(wrong) == judges
	}
}

func (r *Recorder) endMistake(n *member, judge gossip.Address) {
	if i, held := n.declared[judge]; held && i != noMistake {
		r.mistakes[i].Ended, n.declared[judge] = r.now(), noMistake
		r.circumstances[i].Died = !n.runs
		r.verdicts--
	}
}

// MistakesAfter returns the false verdicts so far, without the first n. The caller must not change them.
func (r *Recorder) MistakesAfter(n int) []Mistake { return r.mistakes[n:] }

// sum adds the time since its last call to the tally.
func (r *Recorder) sum() {
	d := r.now() - r.summed
	r.summed += d
	t, nodes := &r.tally, time.Duration(r.running)
	judges, judged := time.Duration(1), nodes
	if r.byNodes {
		judges, judged = nodes, nodes-1
	}
	t.Length += d
	t.NodeTime += nodes * d
	t.JudgeTime += judges * d
	t.Suspicions.Watched += nodes * (nodes - 1) * d
	t.Suspicions.Time += time.Duration(r.suspicions) * d
	t.Verdicts.Watched += judges * judged * d
	t.Verdicts.Time += time.Duration(r.verdicts) * d
}

// Tally returns the sums up to now.
func (r *Recorder) Tally() Tally {
	r.sum()
	return r.tally
}

// History returns what has been recorded. Its calm is the whole time.
func (r *Recorder) History() History {
	h := History{Mistakes: slices.Clone(r.mistakes), ByNodes: r.byNodes, Whole: r.Tally(), Calm: r.Tally()}
	h.Circumstances = slices.Clone(r.circumstances)
	for a, n := range r.nodes {
		if r.clock(n); n.absent {
			h.Absent = append(h.Absent, string(a))
		}
	}
	slices.Sort(h.Absent)
	for _, d := range r.deaths {
		if d.left && d.Verdicts.Last() == None {
			continue
		}
		death := *d
		death.Suspicions.By, death.Verdicts.By = maps.Clone(d.Suspicions.By), maps.Clone(d.Verdicts.By)
		if r.byNodes {
			death.dropNewcomers()
		}
		death.Withdrawn, death.newcomers = r.withdrawn(d), nil
		h.Deaths = append(h.Deaths, death)
	}
	return h
}

// withdrawn returns the value of [Death.Withdrawn].
func (r *Recorder) withdrawn(d *Death) (some bool) {
	for judge, since := range d.Verdicts.By {
		if since == None && !r.found[detectionRecord{d, judge}] {
			return false
		}
		some = some || since == None
	}
	return some
}
