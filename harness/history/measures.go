package history

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"time"
)

// Measure is a metric that is calculated from a history.
type Measure struct {
	Name  string // in CSV and JSON files
	Title string // for people
	// Of returns the value. It returns NaN if the history does not show it. A time is infinite if the
	// run, or the death, ended before the event: see [History.AtBest].
	Of func(History) float64
	// Spare orders the measures that a narrow table leaves out: the largest goes first, and 0 stays.
	Spare int
}

// Measures are the metrics that every run reports.
var Measures = []Measure{
	{"first_suspicion_s", "first suspicion, s", FirstSuspicion, 2},
	{"last_suspicion_s", "all suspect, s", LastSuspicion, 4},
	{"verdict_s", "verdict, s", Verdict, 0},
	{"deaths_missed", "deaths missed", Missed, 5},
	{"return_s", "alive again, s", Return, 2},
	{"false_verdicts_per_hour", "false failures an hour", FalseVerdicts, 0},
	{"wrong_suspicion_percent", "observers wrong, %", ObserversWrong, 0},
	{"messages_per_node_s", "messages/s", Messages, 3},
	{"bytes_per_node_s", "call bodies, B/s", Bytes, 1},
	{"processor_ms_per_node_s", "processor, ms/s", Processor, 1},
	{"memory_mb_per_node", "memory, MB", Memory, 3},
	{"wire_bytes_per_node_s", "bytes/s", Wire, 0},
	{"healthy_nodes_failed", "healthy nodes failed", HealthyFailed, 0},
	{"faulty_node_verdicts", "faulty node failed, times", FaultyFailed, 2},
	{"verdict_changes", "changes of verdict", Changes, 0},
	{"first_verdict_s", "first verdict, s", FirstVerdict, 3},
	{"suspicions_end_s", "suspicions end, s", suspicionsEnd, 1},
	{"false_verdicts", "false failures", mistakes, 6},
}

// Named returns some of the measures, in their usual order.
func Named(names ...string) []Measure {
	return slices.DeleteFunc(slices.Clone(Measures), func(m Measure) bool { return !slices.Contains(names, m.Name) })
}

// Shown returns the measures that have a value in any of these histories.
func Shown(all ...History) []Measure {
	return slices.DeleteFunc(slices.Clone(Measures), func(m Measure) bool {
		return !slices.ContainsFunc(all, func(h History) bool { return !math.IsNaN(m.Of(h)) })
	})
}

// Figures returns the values of the measures, by their names. It leaves out infinite times.
func (h History) Figures() map[string]float64 {
	all := map[string]float64{}
	for _, m := range Measures {
		if v := m.Of(h); !math.IsNaN(v) && !math.IsInf(v, 0) {
			all[m.Name] = v
		}
	}
	return all
}

// Format returns a value for display: with three digits, or as a whole number if it is larger.
func Format(v float64) string {
	if math.Abs(v) >= 100 {
		return strconv.FormatFloat(v, 'f', 0, 64)
	}
	return strconv.FormatFloat(v, 'g', 3, 64)
}

// FirstSuspicion returns the seconds from a death until any observer suspects the node for good.
func FirstSuspicion(h History) float64 { return suspected(h, Detection.Earliest) }

// LastSuspicion returns the seconds from a death until all observers suspect the node for good.
func LastSuspicion(h History) float64 { return suspected(h, Detection.Last) }

func suspected(h History, when func(Detection) time.Duration) float64 {
	if h.Blind {
		return math.NaN()
	}
	return detected(h, func(d Death) Detection { return d.Suspicions }, when)
}

// Verdict returns the seconds from a death until all judges consider the node failed for good: T_D.
func Verdict(h History) float64 {
	return detected(h, func(d Death) Detection { return d.Verdicts }, Detection.Last)
}

// FirstVerdict is [Forgiven] in a cluster with several judges. With one judge it would repeat [Verdict].
func FirstVerdict(h History) float64 {
	if !slices.ContainsFunc(h.Deaths, func(d Death) bool { return len(d.Verdicts.By) > 1 }) {
		return math.NaN()
	}
	return Forgiven(h)
}

// Forgiven returns the seconds from a death until any judge considers the node failed for good. For a paused node,
// that is the longest pause that the cluster would have tolerated.
func Forgiven(h History) float64 {
	return detected(h, func(d Death) Detection { return d.Verdicts }, Detection.Earliest)
}

// Return returns the seconds from a node's return until no judge considers it failed.
func Return(h History) float64 {
	return slowest(h, func(d Death) (time.Duration, bool) { return d.Cleared, d.Uncleared > 0 })
}

// suspicionsEnd returns the seconds from a node's return until the suspicions of it, and its own, have ended.
func suspicionsEnd(h History) float64 {
	return slowest(h, func(d Death) (time.Duration, bool) {
		if d.Lingers {
			return None, true
		}
		return cmp.Or(d.Lingered, None), false
	})
}

// mistakes returns the number of false verdicts of all judges in the whole run.
func mistakes(h History) float64 {
	if h.Whole.Length == 0 {
		return math.NaN()
	}
	return float64(len(h.Mistakes))
}

// detected is [slowest] for the suspicions or verdicts of each death. It is also infinite if a node that has returned
// was away unnoticed for longer than that time, because a mean over runs must not leave out the slow detections.
func detected(h History, of func(Death) Detection, when func(Detection) time.Duration) float64 {
	longest := slowest(h, func(d Death) (time.Duration, bool) { return when(of(d)), len(of(d).By) > 0 && !d.Returned })
	for _, d := range h.Deaths {
		unnoticed := len(of(d).By) > 0 && when(of(d)) == None
		if unnoticed && (math.IsNaN(longest) || d.Lasted.Seconds() > longest) {
			return math.Inf(1)
		}
	}
	return longest
}

// slowest returns the longest time of all deaths in seconds. It is infinite if an event was awaited and has not come.
func slowest(h History, of func(Death) (took time.Duration, awaited bool)) float64 {
	longest := None
	for _, d := range h.Deaths {
		took, awaited := of(d)
		if took == None && awaited {
			return math.Inf(1)
		}
		longest = max(longest, took)
	}
	return Seconds(longest)
}

// Seconds returns a time in seconds, and NaN for None.
func Seconds(d time.Duration) float64 {
	if d == None {
		return math.NaN()
	}
	return d.Seconds()
}

// Missed returns the number of deaths that some judge has never declared. A death that all judges had declared before
// it happened counts too. A tolerated pause or cut does not count, nor does a death that the script has accepted.
func Missed(h History) float64 {
	if len(h.Deaths) == 0 {
		return math.NaN()
	}
	missed := 0.0
	for _, d := range h.Deaths {
		if d.Verdicts.Last() == None && !d.Tolerated && !d.Withdrawn && !d.Accepted {
			missed++
		}
	}
	return missed
}

// FalseVerdicts returns how often in an hour one judge declares a running node failed. The verdicts that stood
// when the calm began count too.
func FalseVerdicts(h History) float64 {
	h.Calm.Verdicts.Count += h.Stood
	return h.Calm.FalseVerdicts() / h.Calm.Length.Hours()
}

// ObserversWrong returns the percentage of the time for which a running node suspects another one that runs.
func ObserversWrong(h History) float64 {
	if h.Blind {
		return math.NaN()
	}
	return 100 * h.Calm.Suspicions.Share()
}

// Messages returns how many messages a node sends to its peers in a second. The answer to a call is no message.
func Messages(h History) float64 { return rate(h, float64(h.Cost.Messages)) }

// Wire returns the bytes that a node sends in a second: its calls to peers and servers, its answers, and all headers
// down to Ethernet's. Every table that says "bytes/s" has this figure.
func Wire(h History) float64 { return rate(h, float64(h.Cost.Wire)) }

// Bytes returns the size of the bodies of a node's messages to its peers, in a second.
func Bytes(h History) float64 { return rate(h, float64(h.Cost.Bytes)) }

// Processor returns the milliseconds of processor time in a second, for each node. It includes monitor and provider.
func Processor(h History) float64 {
	return rate(h, 1000*(h.Cost.Nodes.CPU+h.Cost.Monitor.CPU+h.Cost.Provider.CPU).Seconds())
}

// Memory returns the resident memory of a node, in MB.
func Memory(h History) float64 {
	return rate(h, float64(h.Cost.Nodes.Memory)/1e6) * h.Calm.Length.Seconds()
}

// rate divides a cost by the seconds that the nodes ran. A cost of 0 or less was not measured to the end.
func rate(h History, cost float64) float64 {
	if cost <= 0 || h.Calm.NodeTime == 0 {
		return math.NaN()
	}
	return cost / h.Calm.NodeTime.Seconds()
}
