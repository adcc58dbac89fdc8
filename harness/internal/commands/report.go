package commands

import (
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strconv"
	"strings"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/commands/batch"
	"gossiprpc/harness/internal/commands/rerun"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/support/junit"
	"gossiprpc/harness/scenario"
)

// finishedRun is a run that has ended, with the command line that repeats it.
type finishedRun struct {
	scenario.Outcome
	repeat string
}

// repeatSettings returns the settings that repeat a run: the user's own, and those that the harness has chosen.
func repeatSettings(v settings.Values, o scenario.Outcome) rerun.Settings {
	s := rerun.Given(v)
	s["SEED"], s["BACKEND"] = strconv.FormatUint(o.Seed, 10), o.Backend
	if v.Given("LIVE_PAGE") && v.Page { // not every cluster can be shown, but the setting has also chosen the judge
		if delete(s, "LIVE_PAGE"); o.Judge == harness.Monitor {
			s["MONITOR"] = "on"
		}
	}
	return s
}

// report prints the results of runs, and how to repeat those that did not pass. It also writes junit.xml. stopped is
// the error that has cut the runs short, or nil. The returned error has the command's exit code.
func report(out io.Writer, v settings.Values, runs []finishedRun, stopped error) error {
	if len(runs) == 0 {
		return stopped
	}
	var outcomes []scenario.Outcome
	var cases []junit.Case
	var repeats []string
	for _, r := range runs {
		reason := strings.Join(r.Reasons, "\n")
		if r.Verdict == harness.Fail || r.Verdict == harness.Unknown {
			repeats = append(repeats, r.repeat)
			reason += "\nrepeat it: " + r.repeat
		}
		outcomes = append(outcomes, r.Outcome)
		cases = append(cases, junit.Case{
			Class: "scenario." + r.Protocol + r.Rules, Name: fmt.Sprintf("%s, %d nodes, %s", r.Name, r.Nodes, r.Backend),
			Outcome: batch.JUnitOutcome(r.Verdict), Reason: reason, Folder: nearby(r.Folder),
			Began: r.Began, Took: r.Ended.Sub(r.Began), Notes: r.Notes,
		})
	}
	result := concludeAfter(out, outcomes, v.Details, stopped)
	for _, command := range repeats {
		fmt.Fprintln(out, "repeat it:", command)
	}
	return errors.Join(result, batch.WriteJUnit(filepath.Dir(runs[0].Folder), "scenario", cases, stopped))
}
