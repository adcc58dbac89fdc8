package plan

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/detector"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/detectors"
	"gossiprpc/harness/internal/script/syntax"
)

// Facts are what decides about a cluster besides its settings.
type Facts struct {
	// NoMonitor is true if the backend has no monitor.
	NoMonitor bool
	// OwnVerdicts is true if a detector with verdicts of its own, such as swim, has no monitor by default.
	OwnVerdicts bool
	// CountsInRounds is true if a duration in the script builds on the gossip interval.
	CountsInRounds bool
	// AnyDetector is true if the cluster line's detector is a variable, so that its options may be meant for others.
	AnyDetector bool
}

// Cluster has the values with which a cluster runs. Its durations are divided by its speed.
type Cluster struct {
	Values
	Facts
	// line has only those options that the top layer does not override.
	line Layer
}

// Resolve puts a script's cluster line over the base, and the top layer over both. The cluster that it returns with
// an error may be incomplete.
func Resolve(facts Facts, base Values, line, top Layer) (Cluster, error) {
	line.options = slices.DeleteFunc(slices.Clone(line.options), func(o option) bool { return top.Has(o.setting) })
	c := Cluster{Values: top.Over(line.Over(base)), Facts: facts, line: line}
	c.Protocol, c.Detector = c.Program.Protocol, c.Suspicion()
	c.Timing, c.Voting = c.Timing.Or(catalog.DefaultTiming(c.Protocol)).Scaled(c.Speed), c.Voting.Scaled(c.Speed)
	if err := cmp.Or(c.calculateDurations(), c.chooseJudges()); err != nil {
		return c, err
	}
	c.DropIdle()
	agree := c.Vote || c.Agree() // the wish counts, so that swim with agree is refused
	c.Vote = c.Agree()
	if c.Alone() && c.Votes(agree) && c.Nodes > agreement.MaxMembers { // they would never all join
		return c, fmt.Errorf("%d nodes: want at most %d, because no more can vote", c.Nodes, agreement.MaxMembers)
	}
	return c, cmp.Or(c.CheckAgree(agree), c.Validate())
}

// Suspicion returns the rule of suspicion, which has a threshold only if it is phi.
func (v Values) Suspicion() detector.Settings {
	if v.Detector.Rule != detector.Phi {
		return detector.Settings{Rule: v.Detector.Rule}
	}
	return detector.Settings{Rule: detector.Phi, Threshold: cmp.Or(v.Detector.Threshold, detector.DefaultThreshold)}
}

// MayHaveMonitor reports whether the nodes and the backend can run with a monitor.
func (c Cluster) MayHaveMonitor() bool {
	return !c.NoMonitor && !c.Program.Foreign() && catalog.StyleOf(c.Protocol) != catalog.Library
}

func (c *Cluster) chooseJudges() error {
	on := c.line.option("monitor").value == "on"
	if on && !c.MayHaveMonitor() {
		return NoEffectf("monitor=on: members of %s have no monitor; leave it out", c.Program.Label())
	}
	if !c.MayHaveMonitor() || c.OwnVerdicts && c.Protocol.Decides() && !on {
		c.Monitored = false
	}
	c.Judges = harness.JudgesOf(c.Vote, !c.Monitored)
	return nil
}

// calculateDurations sets those of the cluster line. In fail=3*gossip, gossip is the cluster's interval, wherever that
// is from. An interval that refers to itself, as in fail=2*fail, builds on the value that it has without the option.
func (c *Cluster) calculateDurations() error {
	without := c.Values
	for range 4 { // each pass settles at least one of the three intervals
		before := c.Timing
		for _, o := range c.line.options {
			if !o.isDuration() {
				continue
			}
			c.field(o.setting).Set(without.field(o.setting))
			parser := syntax.DurationParser{Speed: c.Speed, Timing: c.Timing}
			d, err := parser.Parse(o.value)
			if c.field(o.setting).SetInt(int64(d)); detectors.IsVoting(o.setting) { // these have a range
				err = detectors.SetVoting(&c.Voting, o.setting, o.value, parser.Parse)
			}
			if err != nil {
				return fmt.Errorf("%s: %w", o.setting, err)
			}
		}
		if c.Timing == before {
			return nil
		}
	}
	return errors.New("the intervals depend on each other, want a fixed time such as gossip=3s for one of them")
}
