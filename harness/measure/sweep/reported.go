package sweep

import (
	"math"

	"gossiprpc/harness/history"
)

// reported is the time in results.txt. It is not among [history.Measures], because only scripts run test cases, and
// a scenario's summary shows it already.
var reported = history.Measure{Name: "results_txt_s", Title: "results.txt, s", Of: func(h history.History) float64 {
	if !hasResult(h) {
		return math.NaN()
	}
	return h.Reported.Seconds()
}}

func hasResult(h history.History) bool { return h.Reported != nil }
