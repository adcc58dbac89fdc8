package legend

import (
	"cmp"

	"gossiprpc/harness/history"
)

// Label is the name of a metric in the tables and plots of experiments.
type Label struct{ Words, Unit string }

// labels has the label of each metric, by its name.
var labels = map[string]Label{
	"first_suspicion_s":          {"time to the first suspicion", "s"},
	"last_suspicion_s":           {"time until all nodes suspect", "s"},
	"verdict_s":                  {"detection time", "s"},
	"first_verdict_s":            {"time to the first verdict", "s"},
	"deaths_missed":              {"deaths not detected", ""},
	"return_s":                   {"time until declared alive", "s"},
	"suspicions_end_s":           {"time until suspicions end", "s"},
	"false_verdicts_per_hour":    {"false failures per hour", ""},
	"false_verdicts":             {"false failures in the run", ""},
	"wrong_suspicion_percent":    {"observers wrong", "% of time"},
	"messages_per_node_s":        {"calls to peers per node", "calls/s"},
	"bytes_per_node_s":           {"call bodies per node", "bytes/s"},
	"wire_bytes_per_node_s":      {"traffic per node", "bytes/s"},
	"processor_ms_per_node_s":    {"CPU time per node", "ms/s"},
	"memory_mb_per_node":         {"memory per node", "MB"},
	"healthy_nodes_failed":       {"healthy nodes declared failed", ""},
	"faulty_node_verdicts":       {"verdicts about a faulty node", ""},
	"verdict_changes":            {"changes of verdict", ""},
	"results_txt_s":              {"time in results.txt", "s"},
	"results_txt_messages":       {"messages in results.txt", ""},
	"results_txt_false_failures": {"false failures in results.txt", ""},
	"case_s":                     {"duration of the case", "s"},
}

// LabelOf returns the label of a metric. One that a user's program has added keeps its title.
func LabelOf(m history.Measure) Label { return cmp.Or(labels[m.Name], Label{Words: m.Title}) }

func (l Label) String() string {
	if l.Unit == "" {
		return l.Words
	}
	return l.Words + " (" + l.Unit + ")"
}

// Labelled returns the metrics with their labels as titles.
func Labelled(metrics []history.Measure) (all []history.Measure) {
	for _, m := range metrics {
		m.Title = LabelOf(m).String()
		all = append(all, m)
	}
	return all
}
