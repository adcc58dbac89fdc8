package plan

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"gossiprpc/gossipnode/detector"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/detectors"
)

// option is an option of a cluster line.
type option struct{ setting, value string }

func (o option) String() string { return o.setting + "=" + o.value }

// isDuration reports whether the value may build on the intervals, as in fail=3*gossip. Only [Resolve] knows them.
func (o option) isDuration() bool {
	_, is := new(Values).fields()[o.setting].(*time.Duration)
	return is
}

// Line returns the layer of a script's cluster line, without the options for replaced settings. args are the line's
// arguments, and d is the detector that they name.
func Line(args []string, d detectors.Detector, replaced []string) (l Layer, err error) {
	if l = Suffixes(d); l.Has("detector") { // in a script, +phi stands for its default threshold too
		l.From["phi-threshold"] = args[1]
	}
	l.From["nodes"], l.From["protocol"], l.replaced = args[0], args[1], d.Shortened != ""
	if l.Nodes, err = strconv.Atoi(args[0]); err != nil || l.Nodes < 1 || l.Nodes > 10000 {
		return l, fmt.Errorf("%q is not a number of nodes, want 1 to 10000", args[0])
	}
	for _, arg := range args[2:] {
		name, value, ok := strings.Cut(arg, "=")
		switch o, earlier := (option{name, value}), l.option(name); {
		case slices.Contains(replaced, name):
			l.replaced = true
		case !ok:
			return l, fmt.Errorf("%q: want name=value", arg)
		case earlier != option{}:
			return l, NoEffectf("%s has no effect, because %s replaces it; write only one of them", earlier, o)
		default:
			if err := l.read(o); err != nil {
				return l, err
			}
		}
	}
	if l.TLS && l.Key != "" {
		return l, NoEffectf("tls=on and key=new exclude each other: certificates replace the shared key; write only one")
	}
	return l, nil
}

// option returns the line's option for a setting, or the zero value.
func (l Layer) option(setting string) option {
	if i := slices.IndexFunc(l.options, func(o option) bool { return o.setting == setting }); i >= 0 {
		return l.options[i]
	}
	return option{}
}

// read adds an option to the layer.
func (l *Layer) read(o option) (err error) {
	if l.options = append(l.options, o); o.isDuration() {
		return nil
	}
	switch l.From[o.setting] = o.String(); o.setting {
	case "align":
		l.Aligned, err = strconv.ParseBool(o.value)
	case "freshness":
		l.Freshness, err = protocol.ParseFreshness(o.value)
	case "detector":
		err = l.readDetector(o)
	case "quorum":
		err = detectors.SetVoting(&l.Voting, o.setting, o.value, nil)
	case "seed":
		l.Seed, err = strconv.ParseUint(o.value, 10, 64)
	case "monitor":
		l.Monitored, err = readSwitch(o.value)
	case "tls":
		if l.TLS, err = readSwitch(o.value); l.TLS {
			l.From["key"] = o.String() // certificates replace the shared key
		}
	case "key":
		if l.Key = harness.NewKey; o.value != harness.NewKey {
			err = errors.New("want key=new; the setting KEY names a file")
		}
	default:
		voting := strings.Join(slices.Sorted(maps.Keys(detectors.VotingFields(&l.Voting))), ", ")
		return fmt.Errorf("unknown option %q, want one of heartbeat, gossip, fail, align, freshness, detector, seed, "+
			"tls, key, monitor, %s", o.setting, voting)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", o.setting, err)
	}
	return nil
}

func readSwitch(text string) (bool, error) {
	if text != "on" && text != "off" {
		return false, fmt.Errorf("%q, want on or off", text)
	}
	return text == "on", nil
}

// readDetector reads a value such as "timeout" or "phi:3". With "phi", the threshold that is already set stays.
func (l *Layer) readDetector(o option) error {
	rule, number, given := strings.Cut(o.value, ":")
	chosen, err := detector.Choose(rule, nil)
	if given {
		threshold, wrong := strconv.ParseFloat(number, 64)
		if wrong != nil {
			return fmt.Errorf("%q: want a threshold after the colon, such as phi:3", o.value)
		}
		chosen, err = detector.Choose(rule, &threshold)
	}
	if l.Detector.Rule = chosen.Rule; given || chosen.Rule != detector.Phi {
		l.Detector.Threshold, l.From["phi-threshold"] = chosen.Threshold, o.String()
	}
	return err
}
