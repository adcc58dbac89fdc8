package commands

import (
	"fmt"
	"testing"

	"gossiprpc/harness"
	"gossiprpc/harness/scenario"
)

func TestTheTableHasTheResultsOfTheRowAndOfTheRun(t *testing.T) {
	for _, c := range []struct {
		row, run harness.Verdict
		want     string
	}{
		{harness.Pass, harness.Pass, "[pass]"},
		{harness.Fail, harness.Fail, "[fail]"},
		{harness.Pass, harness.Fail, "[pass fail]"},
		{harness.Pass, harness.Unknown, "[pass unknown]"},
	} {
		var got []any
		for _, row := range summaryRows(scenario.Outcome{Verdict: c.run, Awaited: []scenario.Awaited{{Verdict: c.row}}}, false) {
			got = append(got, row[len(row)-1])
		}
		if fmt.Sprint(got) != c.want {
			t.Errorf("row %s, run %s: %v, want %s", c.row, c.run, got, c.want)
		}
	}
}
