package scenario

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/detector"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/detectors"
	"gossiprpc/harness/internal/script/syntax"
)

// ClusterLine returns the arguments of a script's cluster line with their variables expanded, or nil if there is no
// such line. sure is false if a condition that only the run can evaluate may lead to another cluster.
func (o Options) ClusterLine(text []byte) (args []string, sure bool) {
	return o.clusterLine(syntax.Parse(text))
}

func (o Options) clusterLine(script syntax.Script) (args []string, sure bool) {
	line, sure := script.Assume(o.facts()).Cluster(o.variables())
	return line.Args, sure
}

// Planned returns the detector and the cluster that a script will start. It returns false if only a run can tell.
func (o Options) Planned(text []byte) (detectors.Detector, harness.ClusterSpec, bool) {
	script := syntax.Parse(text)
	args, sure := o.clusterLine(script)
	if !sure {
		return detectors.Detector{}, harness.ClusterSpec{}, false
	}
	p := &setup{options: o, script: script}
	err := p.readCluster(args, "")
	return p.chosen, p.spec, err == nil
}

// label returns the detector and the number of nodes that the script asks for, even if its cluster line is refused.
// The options supply what the line does not state.
func (o Options) label(script syntax.Script) (name string, nodes int) {
	args, _ := o.clusterLine(script)
	if args == nil {
		return filepath.Base(o.Protocol), o.Nodes
	}
	if p := (&setup{options: o, script: script}); p.readCluster(args, "") == nil {
		return p.protocolName(), p.spec.Nodes
	}
	nodes, err := strconv.Atoi(args[0])
	if err != nil || nodes < 0 {
		nodes = o.Nodes
	}
	d, _ := o.detector(args[1])                                                              // the run reports the error
	return fmt.Sprintf("%.24s", filepath.Base(cmp.Or(d.Base(), args[1], o.Protocol))), nodes // it names a folder
}

// detector returns the detector that a cluster line names. If the options choose another system, such as memberlist,
// that system replaces whatever the line names.
func (o Options) detector(name string) (d detectors.Detector, err error) {
	chosen := o.Chosen != nil && o.Chosen.Base() == o.Protocol
	if chosen && name == o.Protocol {
		return *o.Chosen, nil
	}
	if d, err = detectors.Parse(name); chosen && o.Chosen.Foreign() && d.Base() != o.Protocol {
		return *o.Chosen, err
	}
	return d, err
}

// readCluster reads the arguments of a cluster line. dir is the run's folder.
// Variants in the detector's name add to those of the options.
func (p *setup) readCluster(args []string, dir string) error {
	n, err := strconv.Atoi(args[0])
	if err != nil || n < 1 || n > 10000 {
		return fmt.Errorf("%q is not a number of nodes, want 1 to 10000", args[0])
	}
	d, err := p.options.detector(args[1])
	switch {
	case errors.Is(err, detectors.ErrUnknown):
		return err
	case err != nil:
		return fmt.Errorf("%s: %w", args[1], err)
	case d.Foreign() && d.Base() != p.options.Protocol,
		d.Foreign() && p.options.Backend != nil && harness.Can(p.options.Backend, harness.Monitor):
		return fmt.Errorf("%s needs its own backend, want it as the run's protocol too",
			args[1])
	}
	o := &p.options
	p.chosen, o.Agree, o.Speed = d, o.Agree || d.Judges == harness.MonitorAndNodes, o.Speed*d.Speed
	spec := harness.ClusterSpec{
		Parameters: d.Parameters, Nodes: n, Seed: o.Seed, Speed: o.Speed, Dir: dir, Unrecorded: o.Unrecorded,
		Machines: p.machines, Key: o.Key, Joining: p.joinLimit(),
	}
	spec.Timing = o.Timing.Or(d.Timing).Scaled(o.Speed)
	spec.Voting = d.Voting.Or(o.Voting).Scaled(o.Speed)
	spec.Freshness, spec.Detector = max(d.Freshness, o.Freshness), cmp.Or(d.Detector, o.Detector)
	if err := p.readOptions(&spec, args[2:]); err != nil {
		return err
	}
	if p.options.Adjust != nil {
		p.options.Adjust(&spec)
	}
	if err := p.chooseJudge(&spec, args[2:]); err != nil {
		return err
	}
	if t := spec.Timing; detectors.IgnoresGossip(spec.Protocol, spec.Alone()) && (!p.countsInRounds() || t.Gossip >= t.Fail) {
		spec.Timing.Gossip = detectors.FillerGossip(t, spec.Speed)
	}
	if !spec.NodesVote() { // see CheckOption
		spec.Voting = catalog.Voting{}
	}
	spec.Unrecorded = spec.Unrecorded || spec.Nodes+p.addedNodes() > harness.MostRecorded
	p.spec = spec
	agree := o.Agree || spec.Agree()                                            // the wish counts, so that swim with agree is refused
	if spec.Alone() && spec.Votes(agree) && spec.Nodes > agreement.MaxMembers { // they would never all join
		return fmt.Errorf("%d nodes: want at most %d, because no more can vote", spec.Nodes, agreement.MaxMembers)
	}
	return cmp.Or(checkSpread(spec.Machines, spec.Nodes), spec.CheckAgree(agree), spec.Validate(),
		p.checkOptions(args[2:]))
}

// chooseJudge decides whether the cluster has a monitor. The options of the cluster line come before those of the run.
func (p *setup) chooseJudge(spec *harness.ClusterSpec, options []string) error {
	o, on := &p.options, slices.Contains(options, "monitor=on")
	never := p.chosen.Foreign() || catalog.StyleOf(spec.Protocol) == catalog.Library || !harness.Can(o.Backend, harness.Monitor)
	if on && never {
		return noEffectf("monitor=on: members of %s have no monitor; leave it out", p.chosen.Label())
	}
	byDefault := o.Alone || o.OwnVerdicts && spec.Protocol.Decides()
	o.Alone = never || slices.Contains(options, "monitor=off") || byDefault && !on
	spec.Judges = harness.JudgesOf(o.Agree, o.Alone)
	return nil
}

// durations returns a parser for the durations that are read before the cluster starts.
func (p *setup) durations() syntax.DurationParser {
	o := p.options
	return syntax.DurationParser{Speed: o.Speed, Timing: o.Timing.Or(protocol.DefaultTiming()).Scaled(o.Speed)}
}

// readOptions reads the options of a cluster line. In fail=3*gossip, gossip is the cluster's interval, wherever the line
// sets it. An interval that refers to itself, as in fail=2*fail, builds on the value that it has without the option.
func (p *setup) readOptions(spec *harness.ClusterSpec, args []string) error {
	without := spec.Timing
	for range 4 { // each pass settles at least one of the three intervals
		before := spec.Timing
		for _, arg := range args {
			if err := p.readOption(spec, without, arg); err != nil {
				return err
			}
		}
		if spec.Timing == before {
			return nil
		}
	}
	return errors.New("the intervals depend on each other, want a fixed time such as gossip=3s for one of them")
}

func (p *setup) readOption(spec *harness.ClusterSpec, without protocol.Timing, arg string) error {
	name, value, ok := strings.Cut(arg, "=")
	if !ok {
		return fmt.Errorf("%q: want name=value", arg)
	}
	var err error
	durations := syntax.DurationParser{Speed: spec.Speed, Timing: spec.Timing}
	switch name {
	case "heartbeat":
		durations.Timing.Heartbeat = without.Heartbeat
		spec.Timing.Heartbeat, err = durations.Parse(value)
	case "gossip":
		durations.Timing.Gossip = without.Gossip
		spec.Timing.Gossip, err = durations.Parse(value)
	case "fail":
		durations.Timing.Fail = without.Fail
		spec.Timing.Fail, err = durations.Parse(value)
	case "align":
		spec.Aligned, err = strconv.ParseBool(value)
	case "freshness":
		spec.Freshness, err = protocol.ParseFreshness(value)
	case "detector":
		spec.Detector, err = readDetector(value, spec.Detector)
	case "stall", "outage", "quorum":
		err = detectors.SetVoting(&spec.Voting, name, value, durations.Parse)
	case "seed":
		spec.Seed, err = strconv.ParseUint(value, 10, 64)
	case harness.Monitor: // see chooseJudge
		if value != "on" && value != "off" {
			err = fmt.Errorf("%q, want on or off", value)
		}
	case "tls":
		if spec.TLS = value == "on"; !spec.TLS && value != "off" {
			err = fmt.Errorf("%q, want on or off", value)
		}
		if spec.TLS {
			spec.Key = "" // certificates replace the shared key
		}
	case "key":
		if spec.Key, spec.TLS = harness.NewKey, false; value != harness.NewKey {
			err = errors.New("want key=new; the setting KEY names a file")
		}
	default:
		return fmt.Errorf("unknown option %q, want one of heartbeat, gossip, fail, align, freshness, detector, seed, "+
			"tls, key, monitor, stall, outage, quorum", name)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	return nil
}

// readDetector reads a detector, such as "phi" or "phi:3". Without a threshold, the one that the user has set
// stays.
func readDetector(text string, set detector.Settings) (detector.Settings, error) {
	rule, number, given := strings.Cut(text, ":")
	if !given {
		if strings.EqualFold(rule, set.Rule) {
			return set, nil
		}
		return detector.Choose(rule, nil)
	}
	threshold, err := strconv.ParseFloat(number, 64)
	if err != nil {
		return set, fmt.Errorf("%q: want a threshold after the colon, such as phi:3", text)
	}
	return detector.Choose(rule, &threshold)
}
