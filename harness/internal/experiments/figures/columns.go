package figures

import (
	"math"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/trial"
)

// csvColumn is a column of a CSV file that has a row for each series.
type csvColumn struct {
	name string
	cell func(*trial.Series) string
}

// figure is a function of a history, as the measures are.
type figure = func(history.History) float64

func number(name string, of func(*trial.Series) float64) []csvColumn {
	return []csvColumn{{name, func(s *trial.Series) string { return trial.Number(of(s)) }}}
}

// mean returns two columns: the mean of a figure, and half the width of its interval.
func mean(name string, of figure) []csvColumn {
	return slices.Concat(
		number(name+"_mean", func(s *trial.Series) float64 { return s.Mean(of).Mean }),
		number(name+"_ci95", func(s *trial.Series) float64 { return s.Mean(of).Half }),
	)
}

func sum(name string, of figure) []csvColumn {
	return number(name, func(s *trial.Series) float64 { return s.Sum(of) })
}

func count(name string, of func(history.History) int) []csvColumn {
	return []csvColumn{{name, func(s *trial.Series) string { return strconv.Itoa(s.Count(of)) }}}
}

func seed(name string) []csvColumn {
	return []csvColumn{{name, func(s *trial.Series) string { return strconv.FormatUint(s.Seed, 10) }}}
}

var (
	clusterColumns = slices.Concat(
		[]csvColumn{
			{"protocol", func(s *trial.Series) string { return s.Protocol.Name }},
			{"freshness", func(s *trial.Series) string { return s.Freshness.String() }},
		},
		number("nodes", func(s *trial.Series) float64 { return float64(s.Nodes) }),
		number("loss", func(s *trial.Series) float64 { return s.Loss }),
	)
	timingColumns = slices.Concat(
		number("heartbeat_s", func(s *trial.Series) float64 { return s.Timing.Heartbeat.Seconds() }),
		number("gossip_s", func(s *trial.Series) float64 { return s.Timing.Gossip.Seconds() }),
		number("fail_s", func(s *trial.Series) float64 { return s.Timing.Fail.Seconds() }),
	)
	warmColumn = number("warm_s", func(s *trial.Series) float64 { return s.WarmUp().Seconds() })
)

// qualityColumns have the quality of service, as Chen, Toueg and Aguilera define it.
var qualityColumns = slices.Concat(
	clusterColumns,
	number("servers_loss", func(s *trial.Series) float64 { return s.ServersLoss }),
	timingColumns,
	number("runs", func(s *trial.Series) float64 { return float64(len(s.Histories)) }),
	seed("first_seed"),
	warmColumn,
	number("calm_s", func(s *trial.Series) float64 { return s.Calm.Seconds() }),
	mean("detection_s", history.Verdict),
	number("detection_s_low", func(s *trial.Series) float64 { return s.Mean(history.Verdict).Low }),
	number("detection_s_high", func(s *trial.Series) float64 { return s.Mean(history.Verdict).High }),
	sum("missed", history.Missed),
	mean("observer_detection_s", observerDetection),
	verdicts.columns("verdict"),
	count("verdict_mistakes_in_detection", func(h history.History) int { return h.Whole.Since(h.Calm).Verdicts.Count }),
	observers.columns("observer"),
	mean("messages_per_node_s", history.Messages),
	mean("bytes_per_node_s", history.Bytes),
	number("detection_s_above", func(s *trial.Series) float64 { return s.Mean(history.Verdict).Above }),
	[]csvColumn{{"partial", func(s *trial.Series) string { return strconv.FormatBool(s.Partial()) }}},
)

// largeColumns are those of large.csv, in which each series has one run.
var largeColumns = slices.Concat(
	clusterColumns, timingColumns, seed("seed"), warmColumn,
	sum("first_verdict_s", func(h history.History) float64 { return history.Seconds(h.Deaths[0].Verdicts.First) }),
	sum("verdict_s", history.Verdict),
	sum("observers_mean_s", observerDetection),
	count("observers_missed", func(h history.History) int { _, missed := h.Deaths[0].Suspicions.Mean(); return missed }),
	count("wrongly_suspected_pairs", func(h history.History) int { return h.Deaths[0].Standing }),
)

// observerDetection returns the seconds after which an observer suspects the dead node for good, on average.
func observerDetection(h history.History) float64 {
	d, missed := h.Deaths[0].Suspicions.Mean()
	if missed > 0 {
		return math.Inf(1)
	}
	return d.Seconds()
}

// errorSelector picks the errors of the monitor, or those of single observers, in the calm.
type errorSelector func(history.History) history.Errors

var (
	verdicts  errorSelector = func(h history.History) history.Errors { return h.Calm.Verdicts }
	observers errorSelector = func(h history.History) history.Errors { return h.Calm.Suspicions }
)

func (o errorSelector) count(h history.History) int { return o(h).Count }

// hours returns for how long nodes were watched by the monitor, or pairs by the observers.
func (o errorSelector) hours(h history.History) float64 { return o(h).Watched.Hours() }

func (o errorSelector) wrong(h history.History) float64 { return o(h).Share() }

// accuracy returns P_A, the share of the time without a mistake.
func (o errorSelector) accuracy(h history.History) float64 { return 1 - o.wrong(h) }

// rate returns the mistakes in an hour about one node.
func (o errorSelector) rate(h history.History) float64 { return float64(o.count(h)) / o.hours(h) }

// duration returns T_M, the mean length of a mistake in seconds.
func (o errorSelector) duration(h history.History) float64 {
	if o.count(h) == 0 {
		return math.NaN()
	}
	return o(h).Time.Seconds() / float64(o.count(h))
}

func (o errorSelector) columns(of string) []csvColumn {
	return slices.Concat(
		sum(of+"_hours", o.hours),
		count(of+"_mistakes", o.count),
		mean(of+"_mistakes_per_hour", o.rate),
		number(of+"_recurrence_s", func(s *trial.Series) float64 { // T_MR
			return s.Sum(o.hours) * time.Hour.Seconds() / float64(s.Count(o.count))
		}),
		mean(of+"_duration_s", o.duration),
		mean(of+"_accuracy", o.accuracy),
	)
}

// writeSeries writes NAME.csv with a row for each series.
func writeSeries(folder, name string, columns []csvColumn, all []*trial.Series) error {
	var head []string
	rows := make([][]string, len(all))
	for _, c := range columns {
		head = append(head, c.name)
		for i, s := range all {
			rows[i] = append(rows[i], c.cell(s))
		}
	}
	return trial.WriteTable(filepath.Join(folder, name+".csv"), head, rows)
}
