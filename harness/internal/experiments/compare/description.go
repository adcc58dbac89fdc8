package compare

import (
	"fmt"
	"slices"
	"strconv"

	"gossiprpc/harness/internal/experiments/description"
	"gossiprpc/harness/internal/trial"
)

// results are the entries of one table: all simulated ones, or all that ran in real time.
type results struct {
	entries []resultRow
	backend string
	// leftOut has the contestants and conditions that the backend cannot run, each with the reason.
	leftOut []string
	// remarks has a sentence with the version of each other system, and one for a fault that the backend distorts.
	remarks []string
}

func (r results) simulated() bool { return r.backend == "sim" }

// only returns the results without the entries for which keep returns false.
func (r results) only(keep func(resultRow) bool) results {
	r.entries = slices.DeleteFunc(slices.Clone(r.entries), func(e resultRow) bool { return !keep(e) })
	return r
}

// anyRun reports whether there is something to show, even if the work has ended early.
func (r results) anyRun() bool {
	return slices.ContainsFunc(r.entries, func(e resultRow) bool { return len(e.Histories) > 0 })
}

// experiment describes the runs that have finished.
func (c comparison) experiment(r results) description.Experiment {
	x := description.Experiment{
		FirstSeed: r.entries[0].Seed, Planned: r.entries[0].Runs, Labelled: []string{"judge"}, LeftOut: r.leftOut,
		Remarks: r.remarks,
	}
	for _, e := range r.entries {
		p := description.SettingCombination{
			Labels:   []string{e.label(), description.Phrase("judge", e.judge()), "condition " + e.under.name},
			Settings: c.settingsOf(e, r), Loss: e.loss(), Runs: e.Histories,
		}
		for _, h := range e.Histories {
			if len(h.Absent) > 0 {
				p.Unknown++
			}
		}
		x.Points = append(x.Points, p)
	}
	return x
}

// settingsOf returns the settings with which an entry has run. The contestant's name says its rules.
func (c comparison) settingsOf(e resultRow, r results) description.Settings {
	all := description.Of(e.ClusterSpec, !e.foreign, r.backend, c.Values)
	all["judge"], all["loss"], all["slow"] = e.judge(), description.Percent(e.Loss), strconv.Itoa(e.SlowNodes())
	if all["death"] = "crash"; e.Power {
		all["death"] = "power"
	}
	all["calm"] = e.Calm.String()
	if c.Together > 0 && !r.simulated() {
		all["together"] = fmt.Sprint(c.Together)
	}
	return all
}

func (e resultRow) loss() description.Loss {
	return description.Loss{Peers: e.Loss > 0, Servers: e.ServersLoss > 0, Single: e.Fault == trial.Lossy}
}
