package sim

import (
	"fmt"
	"maps"
	"time"

	"gossiprpc/harness/history"
	"gossiprpc/internal/gossip"
)

// Meter measures how well failures are detected in a world. It compares suspicions and
// verdicts with the processes that really run.
type Meter struct {
	world    *World
	recorder *history.Recorder
	from     time.Duration
	before   history.Tally // counts the suspicions that stood at the start
	calls    map[string]int64
	bytes    int64
}

// Result holds the measurements of a [Meter]. Points in time are virtual times since the
// world began. The value [None] means that the event has not happened.
type Result struct {
	From, To time.Duration

	Deaths []Death // in order; a paused node counts as dead
	// SuspectedBy has an entry for each death. It maps each running node to the time, relative to the
	// death, at which it began to suspect the dead node.
	SuspectedBy []map[gossip.Address]time.Duration
	Mistakes    []Mistake // false failure verdicts, in order

	// Suspicions of running nodes by single nodes.
	Suspicions    int           // number of suspicions begun
	SuspicionTime time.Duration // their total duration

	NodeTime time.Duration // running time, summed over the nodes
	PairTime time.Duration // the same, summed over ordered pairs of running nodes

	Calls map[string]int64 // calls begun between nodes, by message kind
	Bytes int64            // total size of their bodies
}

// None stands for the time of an event that has not happened.
const None = history.None

// Death describes a node's death and how it was detected. The other times are relative to
// At. A suspicion that stood when the node died has the time 0. A verdict that stood then is no detection.
type Death struct {
	Node      gossip.Address
	At        time.Duration
	Suspected time.Duration // time of the first suspicion by another node
	Verdict   time.Duration // time of the monitor's first failure verdict
	Final     time.Duration // time of the failure verdict that is in force
}

// Mistake is a failure verdict about a node that runs.
type Mistake struct {
	Node  gossip.Address
	Began time.Duration // start of the verdict, or of the measurement if that is later
	Ended time.Duration // None if still in force at the end
}

// NewMeter starts to measure w. Existing wrong suspicions and verdicts count from now on.
func NewMeter(w *World) *Meter {
	m := &Meter{world: w, recorder: history.NewRecorder(w.Elapsed, false), from: w.Elapsed(), calls: map[string]int64{}}
	for _, name := range w.Nodes() {
		m.recorder.Runs(w.Address(name), w.Running(name) && !w.Paused(name))
	}
	w.Observe(Hooks{
		Process: func(_ time.Duration, name string, c Change) {
			if a := w.Address(name); a != "" {
				m.recorder.Runs(a, c == Started || c == Resumed)
			}
		},
		Sent: func(_, _ gossip.Address, msg gossip.Message, bytes int) {
			m.calls[msg.Kind()]++
			m.bytes += int64(bytes)
		},
	})
	w.tell(m.recorder)
	m.before = m.recorder.Tally()
	return m
}

// Result returns the measurements up to now.
func (m *Meter) Result() Result {
	h := m.recorder.History()
	wrong := h.Whole.Since(m.before).Suspicions
	r := Result{
		From: m.from, To: m.world.Elapsed(), Suspicions: wrong.Count, SuspicionTime: wrong.Time,
		NodeTime: h.Whole.NodeTime, PairTime: wrong.Watched, Calls: maps.Clone(m.calls), Bytes: m.bytes,
	}
	for _, d := range h.Deaths {
		r.Deaths = append(r.Deaths, Death{d.Node, d.At, d.Suspicions.First, d.Verdicts.First, d.Verdicts.Last()})
		r.SuspectedBy = append(r.SuspectedBy, d.Suspicions.By)
	}
	for _, wrong := range h.Mistakes {
		r.Mistakes = append(r.Mistakes, Mistake{wrong.Node, wrong.Began, wrong.Ended})
	}
	return r
}

// Quality is the quality of service of a failure detector, as defined by Chen, Toueg and
// Aguilera (2002). Here it describes the monitor's verdicts about one node.
type Quality struct {
	Detection  []time.Duration // detection times of the deaths that were found
	Missed     int             // deaths that were not found
	Recurrence time.Duration   // mean running time of a node between two mistakes; None without mistakes
	Duration   time.Duration   // mean length of a mistake; None without mistakes
	Accuracy   float64         // share of running time in which the verdict was right
}

// Quality returns the quality of the monitor's verdicts.
func (r Result) Quality() Quality {
	var wrong time.Duration
	for _, m := range r.Mistakes {
		if m.Ended == None {
			m.Ended = r.To
		}
		wrong += m.Ended - m.Began
	}
	q := qualityOf(len(r.Mistakes), wrong, r.NodeTime)
	for _, d := range r.Deaths {
		if d.Verdict == None {
			q.Missed++
		} else {
			q.Detection = append(q.Detection, d.Verdict)
		}
	}
	return q
}

// Observers returns the quality of single nodes' opinions about running nodes. It ignores deaths.
func (r Result) Observers() Quality { return qualityOf(r.Suspicions, r.SuspicionTime, r.PairTime) }

func qualityOf(mistakes int, wrong, whole time.Duration) Quality {
	q := Quality{Recurrence: None, Duration: None, Accuracy: 1}
	if mistakes > 0 {
		q.Recurrence, q.Duration = whole/time.Duration(mistakes), wrong/time.Duration(mistakes)
	}
	if whole > 0 {
		q.Accuracy = 1 - float64(wrong)/float64(whole)
	}
	return q
}

// Measure creates a world, lets its nodes join, and runs it for the duration warm. Then
// it calls do, which may be nil, and measures for the duration length.
func Measure(c Config, warm, length time.Duration, do func(*World)) (Result, error) {
	w, err := New(c)
	if err != nil {
		return Result{}, err
	}
	if limit := 10*c.Timing.Fail + time.Minute; !w.AwaitJoined(limit) {
		return Result{}, fmt.Errorf("simulation: %s with %d nodes, seed %d, has not joined within %v", c.Protocol.Name, c.Nodes, c.Seed, limit)
	}
	w.Run(warm)
	m := NewMeter(w)
	if do != nil {
		do(w)
	}
	w.Run(length)
	return m.Result(), nil
}
