package figures

import (
	"math"
	"slices"
	"strconv"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/sim"
)

// Quality is the quality of service of a setting over several trials, by the measures of Chen,
// Toueg and Aguilera (On the quality of service of failure detectors, 2002). It covers the
// monitor's verdicts and the opinions of single observers. Times are in seconds.
type Quality struct {
	Setting
	Runs       int
	FirstSeed  uint64
	Warm, Calm time.Duration

	Detection         Estimate // T_D: from the death to the final verdict
	Low, High         float64  // shortest and longest detection
	ObserverDetection Estimate // of single observers
	Missed            int      // deaths without a verdict

	Verdicts, Observers Mistakes
	WrongInDetection    int // mistaken verdicts about others while the death was being found

	Messages, Bytes Estimate // per node and second, between nodes
}

// Mistakes are wrong suspicions, by the monitor or by single observers.
type Mistakes struct {
	Count    int
	Hours    float64  // node-hours watched by the monitor, or pair-hours by the observers
	Rate     Estimate // mistakes in an hour
	Duration Estimate // T_M, in seconds; NaN without mistakes
	Accuracy Estimate // P_A: share of time without a mistake
}

// Recurrence returns T_MR, the mean time from one mistake to the next, in seconds. It returns NaN
// if there are none.
func (m Mistakes) Recurrence() float64 {
	if m.Count == 0 {
		return math.NaN()
	}
	return m.Hours * 3600 / float64(m.Count)
}

// Summarise returns the quality over several trials of one setting.
func Summarise(runs []Measurement) Quality {
	q := Quality{
		Setting: runs[0].Setting, Runs: len(runs), FirstSeed: runs[0].Seed, Warm: runs[0].Warm, Calm: runs[0].Calm,
		Low: math.Inf(1), High: math.Inf(-1),
	}
	var detection, observer, messages, bytes []float64
	for _, r := range runs {
		death := r.death()
		if death.Final == sim.None {
			q.Missed++
		} else {
			d := death.Final.Seconds()
			detection = append(detection, d)
			q.Low, q.High = min(q.Low, d), max(q.High, d)
		}
		mean, _ := r.observersTime()
		observer = append(observer, mean)
		if r.Calm > 0 {
			node := r.Quiet.NodeTime.Seconds()
			calls := int64(0)
			for _, n := range r.Quiet.Calls {
				calls += n
			}
			messages, bytes = append(messages, float64(calls)/node), append(bytes, float64(r.Quiet.Bytes)/node)
			q.WrongInDetection += len(r.Whole.Mistakes) - len(r.Quiet.Mistakes)
		}
	}
	q.Detection, q.ObserverDetection = Mean(detection), Mean(observer)
	q.Messages, q.Bytes = Mean(messages), Mean(bytes)
	wrongVerdicts := func(r sim.Result) (int, time.Duration) { return len(r.Mistakes), r.NodeTime }
	wrongSuspicions := func(r sim.Result) (int, time.Duration) { return r.Suspicions, r.PairTime }
	q.Verdicts = mistakes(runs, sim.Result.Quality, wrongVerdicts)
	q.Observers = mistakes(runs, sim.Result.Observers, wrongSuspicions)
	return q
}

func mistakes(
	runs []Measurement, view func(sim.Result) sim.Quality, count func(sim.Result) (int, time.Duration),
) Mistakes {
	var m Mistakes
	var rate, duration, accuracy []float64
	for _, r := range runs {
		if r.Calm == 0 {
			continue
		}
		n, watched := count(r.Quiet)
		v := view(r.Quiet)
		m.Count += n
		m.Hours += watched.Hours()
		rate, accuracy = append(rate, float64(n)/watched.Hours()), append(accuracy, v.Accuracy)
		if v.Duration != sim.None {
			duration = append(duration, v.Duration.Seconds())
		}
	}
	m.Rate, m.Duration, m.Accuracy = Mean(rate), Mean(duration), Mean(accuracy)
	return m
}

var qualityHead = []string{
	"protocol", "freshness", "nodes", "loss", "servers_loss", "heartbeat_s", "gossip_s", "fail_s", "runs", "first_seed",
	"warm_s", "calm_s",
	"detection_s_mean", "detection_s_ci95", "detection_s_low", "detection_s_high", "missed",
	"observer_detection_s_mean", "observer_detection_s_ci95",
	"verdict_hours", "verdict_mistakes", "verdict_mistakes_per_hour_mean", "verdict_mistakes_per_hour_ci95",
	"verdict_recurrence_s", "verdict_duration_s_mean", "verdict_duration_s_ci95",
	"verdict_accuracy_mean", "verdict_accuracy_ci95",
	"verdict_mistakes_in_detection",
	"observer_hours", "observer_mistakes", "observer_mistakes_per_hour_mean", "observer_mistakes_per_hour_ci95",
	"observer_recurrence_s", "observer_duration_s_mean", "observer_duration_s_ci95",
	"observer_accuracy_mean", "observer_accuracy_ci95",
	"messages_per_node_s_mean", "messages_per_node_s_ci95", "bytes_per_node_s_mean", "bytes_per_node_s_ci95",
}

func (q Quality) row() []string {
	pair := func(e Estimate) []string { return []string{Number(e.Mean), Number(e.Half)} }
	return slices.Concat(
		[]string{
			q.Protocol.Name, q.Freshness.String(), strconv.Itoa(q.Nodes), Number(q.Loss), Number(q.ServersLoss),
			seconds(q.Timing.Heartbeat), seconds(q.Timing.Gossip), seconds(q.Timing.Fail),
			strconv.Itoa(q.Runs), strconv.FormatUint(q.FirstSeed, 10), seconds(q.Warm), seconds(q.Calm),
		},
		pair(q.Detection), []string{Number(q.Low), Number(q.High), strconv.Itoa(q.Missed)}, pair(q.ObserverDetection),
		q.Verdicts.row(), []string{strconv.Itoa(q.WrongInDetection)}, q.Observers.row(), pair(q.Messages), pair(q.Bytes),
	)
}

func (m Mistakes) row() []string {
	return []string{
		Number(m.Hours), strconv.Itoa(m.Count), Number(m.Rate.Mean), Number(m.Rate.Half), Number(m.Recurrence()),
		Number(m.Duration.Mean), Number(m.Duration.Half), Number(m.Accuracy.Mean), Number(m.Accuracy.Half),
	}
}

// plan is a setting to measure, with the number of trials and the length of their calm.
type plan struct {
	Setting
	runs int
	calm time.Duration
}

// trials returns the jobs for plans. When they are done, results[i] has the measurements of
// plans[i].
func trials(plans []plan, seed uint64) (jobs []Job, results [][]Measurement) {
	results = make([][]Measurement, len(plans))
	for i, p := range plans {
		results[i] = make([]Measurement, p.runs)
		for k := range p.runs {
			t := Trial{Setting: p.Setting, Seed: seed + uint64(k), Warm: p.WarmUp(), Calm: p.calm}
			results[i][k].Trial = t
			rounds := (t.Warm+t.Calm+p.Timing.Fail)/p.Timing.Gossip + time.Duration(p.Protocol.SpreadRounds(p.Nodes))
			jobs = append(jobs, trialJob(&results[i][k], float64(rounds)*float64(p.Nodes*p.Nodes)))
		}
	}
	return jobs, results
}

// eachSetting calls f for every protocol, under each rule that makes a difference to it.
func eachSetting(timing protocol.Timing, f func(Setting)) {
	for _, p := range protocol.All() {
		for _, rule := range rules(p) {
			f(Setting{Protocol: p, Timing: timing, Freshness: rule})
		}
	}
}

// grid returns the plans for the quality of service over n and loss.
func grid(s Options) []plan {
	var plans []plan
	eachSetting(s.Timing, func(at Setting) {
		for _, n := range []int{8, 32, 128} {
			for _, loss := range []float64{0, 0.01, 0.1, 0.3} {
				p := plan{at, min(s.Runs, 5), 5 * time.Minute}
				p.Nodes, p.Loss = n, loss
				if n > 100 {
					p.runs, p.calm = min(s.Runs, 2), 2*time.Minute
				}
				if s.small {
					p.calm = time.Minute
				}
				if !s.small || n == 8 {
					plans = append(plans, p)
				}
			}
		}
	})
	return plans
}

// frontierNodes is the size at which the frontier is measured.
const frontierNodes = 32

// frontier returns the plans for detection against wrong suspicions. They have different T_fail,
// from 1.4 to 20 gossip intervals.
func frontier(s Options) []plan {
	var plans []plan
	eachSetting(s.Timing, func(at Setting) {
		for _, rounds := range []float64{1.4, 2, 2.5, 10. / 3, 4.5, 6, 8, 10, 14, 20} {
			p := plan{at, min(s.Runs, 3), 5 * time.Minute}
			p.Nodes, p.Loss = frontierNodes, s.Loss
			p.Timing.Fail = time.Duration(rounds * float64(s.Timing.Gossip)).Round(100 * time.Millisecond)
			if s.small {
				p.Nodes, p.calm = 8, time.Minute
			}
			if p.Timing.Fail > s.Timing.Heartbeat {
				plans = append(plans, p)
			}
		}
	})
	return plans
}

// sizes returns the plans for detection time and traffic over n, without loss.
func sizes(s Options) []plan {
	var plans []plan
	eachSetting(s.Timing, func(at Setting) {
		for _, n := range s.Sizes {
			p := plan{at, s.Runs, 10 * s.Timing.Gossip}
			p.Nodes = n
			switch {
			case n > 1024:
				p.runs, p.calm = 1, 0
			case n > 256:
				p.runs = min(p.runs, 2)
			case n > 128:
				p.runs = min(p.runs, 3)
			case n > 64:
				p.runs = min(p.runs, 5)
			}
			plans = append(plans, p)
		}
	})
	return plans
}
