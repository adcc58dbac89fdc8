package settings

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/choice"
)

// Reasons says for some settings why they have no effect. It writes settings as variables.
type Reasons map[string]string

// Add adds a reason for each of some settings, if a condition holds.
func (r Reasons) Add(holds bool, settings, why string) {
	for name := range strings.FieldsSeq(settings) {
		if holds {
			r[name] = why
		}
	}
}

// Refuse returns an error if the user has typed the flag of a setting that has no effect. For such a variable it
// only prints the reason, because all commands share the environment.
func (v Values) Refuse(out io.Writer, unused Reasons) error {
	for _, name := range slices.Sorted(maps.Keys(unused)) {
		if !v.Given(name) {
			continue
		}
		err := v.Errorf(name, "it has no effect, because %s", v.spell(name, unused[name]))
		if v.isFlag(name) {
			return err
		}
		fmt.Fprintln(out, err)
	}
	return nil
}

// Unused returns the settings that have no effect with this backend and these nodes.
func (v Values) Unused() Reasons {
	r, d := Reasons{}, v.Choice
	for _, only := range onlyOn {
		on := strings.Fields(only.backends)
		r.Add(!slices.Contains(on, v.Backend) && (v.Backend != "" || on[0] != "docker"), only.setting,
			"only BACKEND="+oneOf(on)+" uses it")
	}
	if v.target.detectors == byArguments {
		return r
	}
	r.Add(d.Runs != choice.Command, "MIX", "only nodes that a command in NODE starts mix with others")
	r.Add(d.Runs != choice.Command && d.Runs != choice.Folder, "NODE_IMAGE", "these nodes need no image of their own")
	r.Add(d.Runs == choice.Command && v.Mix == "all" && d.Agree, "AGREE", "your nodes do not get it; want MIX=half")
	r.Add(d.Freshness == protocol.Emission && !d.Relays(), "FRESHNESS", d.Base()+" counts no relayed news")
	r.Add(d.Runs == choice.Memberlist, "GOSSIP FAIL", "memberlist takes all its intervals from HEARTBEAT")
	r.Add(d.Runs == choice.Folder, "SPEED PROFILE HEARTBEAT GOSSIP FAIL",
		fmt.Sprintf("%s has its own intervals; want its parameters %v", d.Label(), d.Tunable()))
	return r
}

// Replaced returns the settings that a script's cluster line replaces. It describes this detector and cluster.
func (v Values) Replaced(d choice.Detector, s harness.ClusterSpec) Reasons {
	r, t := Reasons{}, v.Intervals.Or(s.Timing).Scaled(s.Speed)
	const own = "the script's cluster line has its own value"
	r.Add(s.Nodes != v.Nodes, "NODES", own+"; want $NODES there")
	standsFor := v.Foreign() && d.Base() == "swim" // in a script, swim also stands for the other system of the run
	r.Add(d.Base() != v.Choice.Base() && !standsFor, "PROTOCOL", own+"; want $PROTOCOL there")
	r.Add(v.Intervals.Heartbeat != 0 && s.Timing.Heartbeat != t.Heartbeat, "HEARTBEAT", own)
	r.Add(v.Intervals.Gossip != 0 && s.Timing.Gossip != t.Gossip, "GOSSIP", own)
	r.Add(v.Intervals.Fail != 0 && s.Timing.Fail != t.Fail, "FAIL", own)
	r.Add(s.Freshness != v.Freshness, "FRESHNESS", own)
	d.Parameters = s.Parameters
	r.Add(s.Freshness == protocol.Emission && !d.Relays(), "FRESHNESS", d.Base()+" counts no relayed news")
	r.Add(s.Agree && !v.Agree, "AGREE", own)
	r.Add(s.Detector.Rule != v.Detector.Rule, "DETECTOR", own)
	r.Add(s.Detector != v.Detector, "PHI_THRESHOLD", own)
	r.Add(s.Alone && !v.Alone, "MONITOR", own)
	r.Add(s.Seed != v.Seed, "SEED", own)
	r.Add(s.Key != v.Key, "KEY", own)
	return r
}
