// Package legend names the metrics of a table or plot, and explains them to its reader.
package legend

import (
	"slices"
	"strings"

	"gossiprpc/harness/history"
)

// meanings has the meaning of each of [history.Measures], by its name.
var meanings = map[string]string{
	"first_suspicion_s":       "from the fault until a node suspects it; 0 if one did already",
	"last_suspicion_s":        "from the fault until all nodes suspect it",
	"verdict_s":               "from the fault until the judge (the monitor, or every node) declares it",
	"first_verdict_s":         "from the fault until the first node declares it; of several, the longest",
	"deaths_missed":           "deaths that a judge never declared",
	"return_s":                "from a node's return until no judge considers it failed",
	"suspicions_end_s":        "from a node's return until old suspicions of and by it end",
	"false_verdicts_per_hour": "how often one judge declares a running node failed",
	"false_verdicts":          "how often any judge declared a running node failed in the run",
	"wrong_suspicion_percent": "the fraction of time for which a node suspects a running peer",
	"messages_per_node_s":     "one node's calls to its peers",
	"bytes_per_node_s":        "the size of one node's calls to its peers, without headers",
	"wire_bytes_per_node_s":   "all that one node sends, with headers and calls to the monitor",
	"processor_ms_per_node_s": "CPU time per node, including the monitor and the provider",
	"memory_mb_per_node":      "resident memory of one node",
	"healthy_nodes_failed":    "nodes without a fault that a healthy judge declared failed",
	"faulty_node_verdicts":    "how often a judge declared the faulty, running node failed",
	"verdict_changes":         "how often a judge declared the faulty node failed or took that back",
}

// Below returns the text below a table of metrics, which lacks the columns with the titles in leftOut. With details, it
// explains the metrics that the table shows. Otherwise it says where they are explained.
func Below(metrics []history.Measure, leftOut []string, details bool) string {
	if !details {
		return "docs/EXPERIMENTS.md explains these metrics, and so does the setting DETAILS.\n"
	}
	return Of(slices.DeleteFunc(slices.Clone(metrics), func(m history.Measure) bool {
		return slices.Contains(leftOut, strings.ReplaceAll(m.Title, "\n", " "))
	}))
}

// Of returns a line with the title and the meaning of each metric. It skips those that are not in [history.Measures].
func Of(shown []history.Measure) string {
	var b strings.Builder
	for _, m := range shown {
		if meaning, ok := meanings[m.Name]; ok {
			title, _, _ := strings.Cut(strings.Replace(m.Title, " (", ",", 1), ",") // without the unit
			b.WriteString(title + ": " + meaning + "\n")
		}
	}
	return b.String()
}
