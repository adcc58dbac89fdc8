package batch

import (
	"gossiprpc/harness"
	"gossiprpc/harness/internal/support/junit"
)

// JUnitOutcome returns the outcome that CI shows for a verdict.
func JUnitOutcome(v harness.Verdict) junit.Outcome {
	switch v {
	case harness.Pass:
		return junit.Pass
	case harness.Fail:
		return junit.Fail
	case harness.Ran: // it has checked nothing
		return junit.Skipped
	}
	return junit.Unknown
}

// WriteJUnit writes junit.xml in the folder of the runs. stopped is the error that has cut the batch short, or nil.
func WriteJUnit(runs, suite string, cases []junit.Case, stopped error) error {
	if stopped != nil {
		cases = append(cases, junit.Stopped(suite, stopped))
	}
	return junit.Save(runs, suite, cases)
}
