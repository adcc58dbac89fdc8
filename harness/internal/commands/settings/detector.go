package settings

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/detector"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/contestant"
	"gossiprpc/harness/internal/backend/usernode"
	"gossiprpc/harness/internal/detectors"
	"gossiprpc/harness/internal/plan"
	"gossiprpc/harness/internal/support/targets"
	"gossiprpc/internal/config"
)

// Values of NODE that name a built-in system instead of a command.
const (
	Library    = detectors.LibraryName
	Memberlist = detectors.MemberlistName
)

// IsContestant reports whether a name means another system: memberlist, or a contestant's folder.
func IsContestant(name string) bool { return name == Memberlist || contestant.Is(name) }

// Foreign reports whether the nodes are those of another system.
func (v Values) Foreign() bool { return v.Choice.Foreign() }

// Use sets Choice to d, and updates the fields that duplicate parts of it.
func (v *Values) Use(d detectors.Detector) {
	v.Choice, v.Node, v.Freshness = d, d.Source, d.Freshness
}

// judge resolves AGREE and the absence of a monitor into the judges of Choice.
func (v *Values) judge(alone bool) { v.Choice.Judges = harness.JudgesOf(v.Agree, alone) }

// validate is like [detectors.Detector.Validate], but also refuses AGREE for nodes that cannot vote and have no monitor.
func (v Values) validate(d detectors.Detector) error {
	d.Judges = harness.JudgesOf(v.Agree, false)
	return d.Validate()
}

// chooseDetector combines PROTOCOL with NODE, FRESHNESS, DETECTOR, AGREE and MONITOR into Choice.
func (in *allFields) chooseDetector() error {
	if in.target.Detectors == targets.ByArguments {
		in.Choice = detectors.Detector{Judges: harness.JudgesOf(in.Agree, in.Given("MONITOR") && !in.Monitor)}
		in.Choice.Protocol, _ = catalog.ByName(in.Name)
		in.Choice.Timing = in.TimingOf(protocol.Spec{})
		return nil
	}
	d, err := detectors.Parse(in.Name)
	if errors.Is(err, detectors.ErrUnknown) {
		if nearest := config.Nearest(in.Name, detectors.Variants()); nearest != "" {
			return in.refuse("PROTOCOL", "did you mean "+nearest+"? Otherwise")
		}
		return in.refuse("PROTOCOL", "")
	} else if err != nil {
		return in.Errorf("PROTOCOL", "%w", err)
	}
	if d, err = in.withNode(d); err != nil {
		return err
	}
	if d, err = in.withRules(in.withScript(d)); err != nil {
		return err
	}
	_, named := in.scripted() // if the script names the detector, the run validates it
	if in.validate(d) != nil && !named && !in.Given("PROTOCOL") && d.Detector.Rule == detector.Phi {
		d.Protocol, _ = catalog.ByName("brr")
		in.GaveWay = "the default protocol " + in.Name + " does not support phi, so this run uses brr"
	}
	if err := in.validate(d); err != nil && (!named || d.Runs != detectors.Ours) {
		return in.Errorf("PROTOCOL", "%w"+in.rulesTyped(), err)
	}
	if d.Runs == detectors.Folder { // see [Values.Unused]
		in.Speed, in.Intervals = 1, protocol.Timing{}
	} else if d.Runs == detectors.Memberlist && in.Intervals.Heartbeat < d.Timing.Fail {
		in.Intervals.Gossip, in.Intervals.Fail = 0, 0
	}
	if in.Speed *= d.Speed; !within(reflect.ValueOf(in.Speed), settingNamed("SPEED").Tag.Get("range")) {
		return in.refuse("SPEED", fmt.Sprintf("multiplied by the protocol's :speed it is %g,", in.Speed))
	}
	d.Timing = in.TimingOf(d.Protocol)
	in.Use(d)
	return cmp.Or(in.checkTarget(), in.checkNodes())
}

// withNode applies NODE to the detector that PROTOCOL names.
func (in *allFields) withNode(named detectors.Detector) (detectors.Detector, error) {
	if in.Node == "" {
		return named, nil
	}
	d, err := detectors.ParseNode(in.Node, named)
	if in.target.name == "check" { // NODE may be the folder of a node there
		d, err = named, nil
		d.Runs, d.Source = detectors.Command, in.Node
	}
	switch {
	case err != nil:
		return d, in.Errorf("NODE", "%w", err)
	case d.Runs == detectors.Command:
		if other, err := detectors.Parse(in.Node); err == nil && other.Runs == detectors.Ours && in.NodeImage == "" {
			return d, in.Errorf("NODE", "this is a protocol, not a command, want PROTOCOL=%s", in.Node)
		}
		if _, err := usernode.New(in.Node, usernode.All); err != nil {
			return d, in.refuse("NODE", err.Error()+",")
		}
		if named.Foreign() {
			return d, in.Errorf("NODE", "%s brings its own nodes; leave out NODE", in.Typed("PROTOCOL"))
		}
		return d, nil
	case in.Given("PROTOCOL") && named.Base() != d.Base() && (d.Runs != detectors.Memberlist || named.Base() != "swim"):
		return d, in.Errorf("NODE", "%s has its own protocol; leave out PROTOCOL", d.Label())
	}
	in.typed["PROTOCOL"] = in.typed["NODE"]
	return d, nil
}

// withRules applies FRESHNESS, DETECTOR, PHI_THRESHOLD, AGREE and MONITOR to d. A suffix of the protocol's name counts
// as the matching setting: brr+phi implies DETECTOR=phi.
func (in *allFields) withRules(d detectors.Detector) (detectors.Detector, error) {
	rule, err := detector.Choose(in.Rule, nil)
	if err != nil {
		return d, in.refuse("DETECTOR", "")
	}
	rule.Threshold = in.PhiThreshold
	flags := plan.Values{Freshness: in.Freshness, Detector: rule, Voting: in.voting(), Vote: in.Agree}
	suffixes := plan.Suffixes(d)
	both := suffixes.Over(flags)
	_, err = detector.Choose(detector.Phi, &in.PhiThreshold)
	ignored := both.Detector.Rule != detector.Phi && !in.target.hasFlag("BACKEND") // these targets would print no note
	if in.Given("PHI_THRESHOLD") && (err != nil || ignored) {
		return d, in.refuse("PHI_THRESHOLD", "")
	}
	for _, setting := range d.Suffixes {
		switch name := Variable(setting); {
		case in.target.Detectors != targets.AnyDetector && !in.target.hasFlag(name):
			return d, in.Errorf("PROTOCOL", "%s cannot change "+name+", which this variant does, want %s",
				in.target.name, d.Base())
		case !in.Given(name) || in.typed[name] == in.typed["PROTOCOL"]:
			in.typed[name] = in.typed["PROTOCOL"]
		case !both.Same(flags, setting) && name != "SPEED": // both speeds apply
			return d, in.Errorf(name, "%s contradicts it; set only one of them", in.Typed("PROTOCOL"))
		}
	}
	d.Freshness, d.Detector, d.Voting, in.Agree = both.Freshness, both.Suspicion(), both.Voting, both.Vote
	if in.Given("MONITOR") && in.Monitor && d.Alone() {
		return d, in.Errorf("PROTOCOL", "members of %s have no monitor, want MONITOR=off", d.Label())
	}
	d.Judges = harness.JudgesOf(in.Agree, d.Alone() || in.Given("MONITOR") && !in.Monitor)
	return d, nil
}

// rulesTyped returns advice such as "; or leave out AGREE", for the given settings that modify PROTOCOL.
func (v Values) rulesTyped() string {
	given := slices.DeleteFunc(strings.Fields("NODE FRESHNESS DETECTOR AGREE"), func(name string) bool {
		return !v.Given(name) || v.typed[name] == v.typed["PROTOCOL"]
	})
	if len(given) == 0 {
		return ""
	}
	return "; or leave out " + strings.Join(given, " or ")
}

// checkTarget returns an error if the target cannot run the detector.
func (v Values) checkTarget() error {
	switch d, t := v.Choice, v.target; {
	case t.Detectors == targets.GossipOnly && !d.Gossips():
		return v.Errorf("PROTOCOL", "%s knows only the gossip protocols, want one of %s", t.name,
			strings.Join(protocol.Names(), ", "))
	case t.Detectors == targets.Simulated && d.Runs != detectors.Ours:
		return v.Errorf(v.ofNodes(), "it cannot be simulated, want a PROTOCOL such as brr, swim or library")
	case d.Foreign() && t.needsMonitor():
		return v.Errorf("PROTOCOL", "members of %s have no monitor, which %s needs; want one scenario, such as single",
			d.Label(), t.name)
	}
	return nil
}

// ofNodes returns the setting that has chosen the nodes' program: NODE or PROTOCOL.
func (v Values) ofNodes() string {
	if v.Given("NODE") {
		return "NODE"
	}
	return "PROTOCOL"
}

// MostAlone limits the size of a real cluster that has no monitor. The harness must then ask each node about all others,
// so the cost of a poll grows with the square of the size.
const MostAlone = 128

// checkNodes returns an error if the nodes do not go with the other settings.
func (v Values) checkNodes() error {
	switch d := v.Choice; {
	case d.Alone() && d.Runs == detectors.Command:
		return v.Errorf("NODE", "your nodes need a monitor, want MONITOR=on")
	case d.Alone() && d.Gossips() && v.Given("AGREE") && !v.Agree:
		return v.Errorf("AGREE",
			"nodes without a monitor always agree by vote; leave out AGREE, or set MONITOR=on")
	case d.Runs != detectors.Ours && v.Key != "":
		return v.Errorf(v.ofNodes(), "only this project's nodes take a key; leave out KEY")
	}
	return nil
}

// checkSize returns an error if the backend cannot ask so many nodes for their verdicts.
func (v Values) checkSize() error {
	if !v.Choice.Alone() || v.Foreign() || v.Nodes <= MostAlone || v.Backend == "sim" {
		return nil
	}
	instead := "BACKEND=sim"
	if catalog.StyleOf(v.Choice.Protocol) != catalog.Library {
		instead += " or MONITOR=on"
	}
	return Wrongf("%d nodes: without a monitor a real cluster has at most %d; want fewer nodes, or %s", v.Nodes, MostAlone,
		v.Spell(instead))
}

// TimingOf returns the intervals that the user has set, and the protocol's own for the others.
func (v Values) TimingOf(s protocol.Spec) protocol.Timing {
	return v.Intervals.Or(catalog.DefaultTiming(s))
}
