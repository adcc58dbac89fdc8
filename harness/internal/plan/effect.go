package plan

import (
	"fmt"
	"slices"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/detector"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/internal/detectors"
	"gossiprpc/harness/internal/script/syntax"
)

// NoEffectError says why a line of a script, or an option in it, cannot act.
type NoEffectError struct{ error }

// NoEffectf returns a [NoEffectError] with a formatted message.
func NoEffectf(format string, args ...any) error { return NoEffectError{fmt.Errorf(format, args...)} }

// Idle returns why the cluster has no use for a setting, or "" if it has one. An unused gossip interval is accepted if
// T_fail is short, because all other detectors then need it.
func (c Cluster) Idle(setting string) string {
	switch relays := (detectors.Detector{Parameters: c.Parameters}).Relays; {
	case setting == "gossip" && !c.UsesGossip() && c.Timing.Fail > c.usualGossip():
		return "swim has no gossip rounds; the heartbeat interval sets its pace"
	case setting == "align" && !c.Aligned && !c.HasRounds():
		return c.Protocol.Name + " has no gossip rounds; leave it out"
	case setting == "freshness" && c.Freshness == protocol.Emission && !relays():
		return c.Protocol.Name + " resets no timeout for relayed heartbeats; leave it out, or choose a " +
			"protocol such as brr"
	case setting == "phi-threshold" && c.Detector.Rule != detector.Phi:
		return "only the detector phi has a threshold; add DETECTOR=phi"
	case detectors.IsVoting(setting) && !c.NodesVote():
		return detectors.NoVote
	}
	return ""
}

// CheckLine returns an error for the first option of the cluster line that neither this cluster nor the others use.
func (c Cluster) CheckLine(others ...Cluster) error {
	for _, o := range c.line.options {
		uses := func(c Cluster) bool { return c.Idle(o.setting) == "" }
		if !c.AnyDetector && !uses(c) && !slices.ContainsFunc(others, uses) {
			return NoEffectf("%s has no effect, because %s", o, c.Idle(o.setting))
		}
	}
	return nil
}

// Overrides reports whether the cluster has not taken the value of a setting in v. It has taken an interval on which
// the cluster line builds.
func (c Cluster) Overrides(v Values, setting string) bool {
	v.Speed, v.Timing, v.Voting = c.Speed, v.Timing.Scaled(c.Speed), v.Voting.Scaled(c.Speed)
	if o := c.line.option(setting); setting == "gossip" && (o.value == "" || !c.UsesGossip()) { // see DropIdle
		return false
	}
	return !c.Same(v, setting) && v.field(setting).Interface() != time.Duration(0) && !c.BuildsOn(setting)
}

// BuildsOn reports whether the cluster line derives an interval from its value in the base, as fail=2*fail does.
func (c Cluster) BuildsOn(setting string) bool {
	return syntax.IsRelative(c.line.option(setting).String())
}

// ReplacesLine reports whether the cluster line has lost an option or a suffix, because the top layer replaces it.
func (c Cluster) ReplacesLine() bool { return c.line.replaced }

// UsesGossip reports whether the nodes or the script have a use for the gossip interval.
func (c Cluster) UsesGossip() bool {
	return c.CountsInRounds || !detectors.IgnoresGossip(c.Protocol, c.Alone())
}

// HasRounds reports whether the nodes gossip in rounds, which may be aligned.
func (c Cluster) HasRounds() bool {
	return !c.Protocol.Decides() || catalog.StyleOf(c.Protocol) == catalog.Library
}

// DropIdle takes out the values that the nodes ignore, but that the programs would validate. Those take only complete
// intervals, so the gossip interval becomes the default, or the heartbeat interval if T_fail is too short for that.
func (c *Cluster) DropIdle() {
	if t := &c.Timing; detectors.IgnoresGossip(c.Protocol, c.Alone()) && (!c.CountsInRounds || t.Gossip >= t.Fail) {
		if t.Gossip = c.usualGossip(); t.Gossip >= t.Fail {
			t.Gossip = t.Heartbeat
		}
	}
	if !c.NodesVote() {
		c.Voting = catalog.Voting{}
	}
}

func (c Cluster) usualGossip() time.Duration { return protocol.DefaultTiming().Scaled(c.Speed).Gossip }
