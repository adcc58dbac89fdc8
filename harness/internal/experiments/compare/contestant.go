// Package compare measures failure detectors under the same faults: the protocols of this project, which
// also run in virtual time, and other systems such as hashicorp/memberlist. Runs with the same seed have the same
// slow nodes and lose the same node, so that small differences show.
package compare

import (
	"cmp"
	"errors"
	"io"
	"slices"
	"strings"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/contestant"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/detectorcheck"
	"gossiprpc/harness/internal/detectors"
	"gossiprpc/internal/config"
)

// Memberlist is the name of the other system that also runs without containers.
const Memberlist = detectors.MemberlistName

// Contestant is a failure detector as a row of the tables.
type Contestant struct {
	Name                string // as the user names it, such as "brr+emission"
	harness.ClusterSpec        // without nodes and seed
	OwnTiming           bool   // see [detectors.Detector.OwnTiming]
	Foreign             bool   // another system; it runs in real time only

	chosen detectors.Detector
	speed  float64 // divides all intervals
	defect detectorcheck.Defect
}

// Contestants returns all contestants that need no containers.
func Contestants() []Contestant {
	all, _ := Choose(slices.DeleteFunc(detectors.Variants(), contestant.Is)) // the names are valid
	return all
}

// Choose returns the contestants with these names: see package detectors. A folder comes before a protocol of its
// name. Nodes that give verdicts run without a monitor.
func Choose(names []string) (all []Contestant, _ error) {
	for i, name := range names {
		parse := detectors.Parse
		if contestant.Is(name) {
			parse = detectors.ParseFolder
		}
		d, err := parse(name)
		switch {
		case errors.Is(err, detectors.ErrUnknown):
			return nil, unknown(name)
		case err != nil:
			return nil, settings.Wrongf("%s: %w", name, err)
		case slices.Contains(names[:i], name):
			return nil, settings.Wrongf("%s is named twice", name)
		}
		d.Voting = d.Voting.Scaled(d.Speed)
		cluster := harness.ClusterSpec{Parameters: d.Parameters, Judges: harness.JudgesOf(false, d.Cluster().Agree() || !d.Gossips())}
		all = append(all, Contestant{
			Name: name, ClusterSpec: cluster, OwnTiming: d.OwnTiming(), Foreign: d.Foreign(), chosen: d, speed: d.Speed,
		})
	}
	return all, nil
}

func unknown(name string) error {
	known := detectors.Variants()
	if nearest := config.Nearest(name, known); nearest != "" {
		return settings.Wrongf("unknown contestant %q, did you mean %q?", name, nearest)
	}
	return settings.Wrongf("unknown contestant %q, want some of %s", name, strings.Join(known, ", "))
}

// settle returns the settings with the backend that runs all contestants. It refuses the flags that change nothing.
func (c comparison) settle(out io.Writer) (settings.Values, error) {
	v := c.Values
	var all []detectors.Detector
	for _, of := range c.contestants {
		all = append(all, of.chosen)
	}
	if err := v.ChooseBackend(all...); err != nil {
		return v, err
	}
	v.Backend = cmp.Or(v.Backend, "local")
	if err := c.checkIntervals(out); err != nil {
		return v, err
	}
	return v, v.Note(out, c.unused(v))
}

// unused returns the settings that no run of the comparison uses. v has its backend.
func (c comparison) unused(v settings.Values) settings.Reasons {
	none := func(is func(Contestant) bool) bool { return !slices.ContainsFunc(c.contestants, is) }
	never := func(is func(faultCondition) bool) bool { return !slices.ContainsFunc(c.conditions, is) }
	lossy, slow := func(u faultCondition) bool { return u.Loss > 0 }, func(u faultCondition) bool { return u.Slow > 0 }
	unused := v.Unused()
	unused.Add(none(func(of Contestant) bool { return !of.Foreign }), "PROFILE HEARTBEAT GOSSIP FAIL",
		"other systems keep their own intervals; want a name such as memberlist:speed=2")
	unused.Add(none(func(of Contestant) bool { return !of.Alone() }), "AGREE", "these nodes always judge by themselves")
	unused.Add(v.Loss > 0 && never(lossy), "LOSS", "CONDITIONS does not include loss")
	unused.Add(v.Slow > 0 && never(slow), "SLOW", "CONDITIONS does not include slow")
	unused.Add(v.Given("CONDITIONS") && never(faultCondition.takesDeath), "DEATH", "CONDITIONS says how the nodes die")
	unused.Add(v.Backend == "sim", "TOGETHER", "all clusters are simulated")
	unused.Add(v.Backend == "sim" && !c.reruns(), "RUNS", "simulated runs are kept only with RERUN_SEED")
	return unused
}
