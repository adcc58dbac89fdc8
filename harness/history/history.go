// Package history records how well a cluster detects failures, and calculates all metrics from that record.
//
// A [Recorder] is told which nodes really run, who suspects whom, and who declares whom failed. A [Watcher]
// connects it to a cluster of any backend. The result is a [History], and each of the [Measures] is a
// function of it. The terms are those of Chen, Toueg and Aguilera (On the quality of service of failure
// detectors, 2002).
//
// The package uses these words:
//
//   - A suspicion is one node's opinion that a peer may have failed. That node is the observer.
//   - A verdict is the decision that a node has failed. It stands until it is taken back.
//   - A judge gives verdicts. It is the monitor or, in a cluster without one, each node.
//   - A mistake is a verdict about a node that is running.
//   - The calm is the measurement window for rates, such as bytes a second.
//
// # Special cases
//
//   - With several deaths, the slowest detection counts. If a node was away for longer than that without a verdict,
//     the detection time has only a lower bound.
//   - A detection is final once the script has accepted it: see [Recorder.Detected].
//   - A node that a script pauses or partitions counts as dead, and one that only loses a link counts as running. A
//     missing verdict about the former is a missed death only if the fault outlasts the worst-case detection time, or
//     the run ends before the fault does. A node that the script has marked as faulty counts as running in both cases.
//   - An observer or judge that is paused or cut off counts again when it is back, unless the script has meanwhile
//     awaited or expected the verdict, or the monitor has given it. It is left out if the dead node returns first.
//   - An observer or judge that has noticed a death keeps its time if it later goes down or restarts. A node that
//     restarts before that counts only if its new process comes to suspect the dead node. Without a monitor, even that
//     process is left out if other judges have run all along, and all of them have declared the death.
//   - A judge whose false failure still stands when the node dies is left out of the detection time. If that leaves no
//     judge, the run has no detection time, and the death counts as missed unless the script accepts the verdict. If a
//     faulty node dies while it is paused or cut off, such a verdict has the time 0 instead.
//   - If all judges have considered a running node dead since the warm-up, it may never have joined. The result of the
//     run is then unknown.
//   - A node that votes suspects a peer when its own calls have gone unanswered for half of T_fail, or when it has
//     declared the peer failed. The metrics count these suspicions, because they lead to verdicts, and not the timeouts
//     of the gossip protocol.
//   - A run leaves out the metrics that its backend cannot observe.
//   - The monitor's results.jsonl has a first_suspicion_s of its own, which counts from the start of a test case.
package history

import (
	"maps"
	"slices"
	"time"

	"gossiprpc/harness"
	"gossiprpc/internal/gossip"
)

// None stands for the time of an event that has not happened.
const None time.Duration = -1

// Monitor is the judge of the monitor's verdicts.
const Monitor gossip.Address = harness.Monitor

// History is what happened in a run. It has only the sums of the suspicions of running nodes, because a large
// cluster has millions of them.
type History struct {
	Deaths   []Death   // in order; a node that is paused or cut off counts as dead
	Mistakes []Mistake // in order
	Faulty   Faulty
	ByNodes  bool // the nodes are the judges, not the monitor

	// Circumstances has an entry for each of the Mistakes.
	Circumstances []Circumstances

	// Stood counts the false verdicts from outside the calm that stood when a part of it began.
	Stood int
	// Absent has the running nodes that all judges held failed when the calm began, and that no judge has cleared
	// since. These nodes may never have taken part, so the result of the run is unknown. A [Watcher] gives the
	// nodes' names, which their logs have too, and a bare [Recorder] gives their addresses.
	Absent []string

	Whole Tally        // of the whole run
	Calm  Tally        // of the measurement window
	Cost  harness.Cost // traffic, processor time and memory in that window
	Blind bool         // the backend could not observe suspicions

	// Reported is the time that the monitor wrote to results.txt for the run's last test case. It is nil if the run
	// had no test case.
	Reported *time.Duration
	// ReportedMessages and ReportedFalseFailures are the counts of the same result.
	ReportedMessages, ReportedFalseFailures int
}

// Judge returns who gives the verdicts: "monitor" or "nodes".
func (h History) Judge() string {
	if h.ByNodes {
		return "nodes"
	}
	return string(Monitor)
}

// AtBest returns the history as if each missing suspicion and verdict had come just as the run or the death ended.
// Where a metric of h is infinite, the same metric of the result is a lower bound for it.
func (h History) AtBest() History {
	h.Deaths = slices.Clone(h.Deaths)
	for i := range h.Deaths {
		d := &h.Deaths[i]
		d.Lingers = false
		for _, detection := range []*Detection{&d.Suspicions, &d.Verdicts} {
			detection.By = maps.Clone(detection.By)
			for by, since := range detection.By {
				if since == None {
					detection.By[by] = d.Lasted
				}
			}
		}
		if d.Uncleared > 0 {
			d.Cleared, d.Uncleared = d.Uncleared, 0
		}
	}
	return h
}

// Death describes how a node's death was detected. The times count from At. A suspicion that stood when the
// node died has the time 0. A verdict that stood then is no detection.
type Death struct {
	Node gossip.Address
	At   time.Duration

	Suspicions, Verdicts Detection

	Returned  bool
	Lasted    time.Duration // until the node returned, or the history ended
	Uncleared time.Duration // how long a verdict stood after the node's return, if it was never taken back

	Cleared  time.Duration // from the node's return until no judge considered it failed; None: not seen
	Standing int           // suspicions among running nodes at the time of the death

	Lingered time.Duration // how long after its return the node was still suspected, or still suspected others
	Lingers  bool          // some still stood when the node died again, or the history ended

	// Tolerated is true for a pause or cut that ended before a verdict was due: see [Recorder.Tolerate].
	Tolerated bool
	// Withdrawn is true if some judges do not consider the node failed at the end, but each of them has declared this
	// death before.
	Withdrawn bool
	// Accepted is true if the script has found the node declared failed: see [Recorder.Detected].
	Accepted bool

	left bool // see [Recorder.Leaves]
	// newcomers has the nodes whose processes have started since the death, and had not noticed it before.
	newcomers map[gossip.Address]bool
}

// Detection says when the observers, or the judges, noticed a death.
type Detection struct {
	First time.Duration // when any of them first did, even if it changed its mind later
	// By has the time since which each one considers the node dead, or None. It leaves out those that are slow, those
	// that went down before they noticed it and are not back, and judges whose verdict is older than the death.
	By map[gossip.Address]time.Duration
}

// Earliest returns when the first observer or judge noticed the death and kept that opinion, or None.
func (d Detection) Earliest() time.Duration {
	earliest := None
	for _, since := range d.By {
		if earliest == None || since != None && since < earliest {
			earliest = since
		}
	}
	return earliest
}

// Last returns when the last observer or judge noticed the death, or None if one of them has not.
func (d Detection) Last() time.Duration {
	last := None
	for _, since := range d.By {
		if since == None {
			return None
		}
		last = max(last, since)
	}
	return last
}

// Mean returns the mean time of those that have noticed the death, and how many have not.
func (d Detection) Mean() (mean time.Duration, missed int) {
	for _, since := range d.By {
		if since == None {
			missed++
		} else {
			mean += since
		}
	}
	return mean / time.Duration(max(1, len(d.By)-missed)), missed
}

// Mistake is a false verdict: a judge has declared a running node failed.
type Mistake struct {
	Judge, Node  gossip.Address
	Began, Ended time.Duration // Ended is None if the verdict still stands
}

// Circumstances has the facts about a [Mistake] that the metrics per judge need.
type Circumstances struct {
	// Judges is the number of judges that could have made the same mistake when it began.
	Judges int
	// Died is true if the node went down while the verdict stood, so that the judge had nothing to take back.
	Died bool
}

// Tally has the sums over a stretch of time.
type Tally struct {
	Length    time.Duration
	NodeTime  time.Duration // summed over the running nodes
	JudgeTime time.Duration // summed over the judges

	Suspicions, Verdicts Errors // about running nodes
}

// FalseVerdicts returns how many false verdicts one judge has given, on average.
func (t Tally) FalseVerdicts() float64 {
	return float64(t.Verdicts.Count) * (float64(t.Length) / float64(t.JudgeTime))
}

// Errors sums up the wrong opinions of the observers, or of the judges.
type Errors struct {
	Count   int           // number of wrong opinions
	Time    time.Duration // their total duration
	Watched time.Duration // summed over all pairs of an observer or judge, and a running node
}

// Share returns the fraction of the time for which an opinion about a running node is wrong: 1 - P_A.
func (e Errors) Share() float64 { return float64(e.Time) / float64(e.Watched) }

func (e Errors) since(earlier Errors) Errors {
	return Errors{e.Count - earlier.Count, e.Time - earlier.Time, e.Watched - earlier.Watched}
}

// Since returns the sums from an earlier tally to this one.
func (t Tally) Since(earlier Tally) Tally {
	return Tally{
		Length: t.Length - earlier.Length, NodeTime: t.NodeTime - earlier.NodeTime,
		JudgeTime:  t.JudgeTime - earlier.JudgeTime,
		Suspicions: t.Suspicions.since(earlier.Suspicions), Verdicts: t.Verdicts.since(earlier.Verdicts),
	}
}
