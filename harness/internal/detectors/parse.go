package detectors

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/detector"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/contestant"
)

// Names of the two libraries.
const (
	LibraryName    = "library"
	MemberlistName = "memberlist"
)

// ErrUnknown is the error for a name that means no detector.
var ErrUnknown = errors.New("unknown protocol")

// Names returns the names of all detectors that this program has, without rules and parameters.
func Names() []string {
	return slices.Concat(catalog.Choices(), []string{"swim+2002", LibraryName, MemberlistName}, contestant.Shipped())
}

// Variants returns [Names], and each gossip protocol with each rule of freshness and suspicion that changes it.
func Variants() (all []string) {
	for _, name := range Names() {
		for _, name := range []string{name, name + "+emission"} {
			if _, err := Parse(name); err != nil {
				continue
			}
			all = append(all, name)
			if _, err := Parse(name + "+phi"); err == nil {
				all = append(all, name+"+phi")
			}
		}
	}
	return all
}

// Allowed says which names [Parse] accepts, for help texts and errors.
func Allowed() string {
	return list(Names()) + ", a variant such as brr+phi, or a folder that describes another system"
}

func list(names []string) string { return strings.Join(names, ", ") }

// CheckFree returns an error if a new detector cannot have this name.
func CheckFree(name string) error {
	if slices.Contains(Names(), strings.ToLower(name)) {
		return fmt.Errorf("there is a detector %s already, want a name other than %s", name, list(Names()))
	}
	return nil
}

// Parse returns the detector with a name. A protocol comes before a folder of the same name.
func Parse(name string) (Detector, error) { return ParseWithout(name, nil) }

// ParseWithout is like [Parse], but skips the suffixes that stand for the given settings.
func ParseWithout(name string, settings []string) (Detector, error) {
	parts := strings.Split(name, ":")
	head := strings.ToLower(parts[0])
	rules := strings.Split(head, "+")
	base, rules := rules[0], rules[1:]
	if _, ok := catalog.ByName(head); ok { // swim+2002 is one name
		base, rules = head, nil
	}
	spec, ours := catalog.ByName(base)
	d := Detector{Parameters: catalog.DefaultParameters(spec), Speed: 1}
	d.Judges = harness.JudgesOf(false, catalog.StyleOf(spec) == catalog.Library)
	switch {
	case ours:
	case base == MemberlistName:
		d = foreign(Memberlist, base)
	case contestant.Is(name) || isFolder(parts[0]):
		return ParseFolder(name)
	default:
		return d, fmt.Errorf("%w %q, want one of %s", ErrUnknown, name, Allowed())
	}
	kept, skipped := "", false
	skips := func(setting, text string) bool {
		if slices.Contains(settings, setting) {
			skipped = true
			return true
		}
		kept, d.Suffixes = kept+text, append(d.Suffixes, setting)
		return false
	}
	for _, rule := range rules {
		switch setting := ruleSettings[rule]; {
		case setting == "":
			return d, fmt.Errorf("%w %q, want +phi, +emission or +agree after %s", ErrUnknown, name, base)
		case skips(setting, "+"+rule):
		case rule == "emission":
			d.Freshness = protocol.Emission
		case rule == "agree":
			d.Judges = harness.MonitorAndNodes
		default:
			d.Detector = detector.Settings{Rule: detector.Phi, Threshold: detector.DefaultThreshold}
		}
	}
	for _, part := range parts[1:] {
		if setting := d.settingOf(part); setting != "" && skips(setting, ":"+part) {
			continue
		}
		if err := d.set(part); err != nil {
			return d, err
		}
	}
	if skipped {
		d.Shortened = d.Base() + kept
	}
	if d.Freshness == protocol.Emission && d.Gossips() && !d.Relays() {
		return d, fmt.Errorf("%s resets no timeout for relayed heartbeats, so +emission has no effect; "+
			"want rr, scrr or brr", base)
	}
	return d, d.Validate()
}

// ruleSettings has the setting for each part of a name that follows a plus.
var ruleSettings = map[string]string{"emission": "freshness", "agree": "agree", detector.Phi: "detector"}

// settingOf returns the setting for a part of a name that follows a colon, or "" for a parameter of the detector.
func (d Detector) settingOf(part string) string {
	name, _, _ := strings.Cut(part, "=")
	if _, own := catalog.Values(d.Protocol)[name]; !own && (name == "speed" || IsVoting(name)) {
		return name
	} else if _, err := strconv.ParseFloat(part, 64); err == nil {
		return "phi-threshold"
	}
	return ""
}

// set applies a part of a name that follows a colon.
func (d *Detector) set(part string) (err error) {
	name, value, isPair := strings.Cut(part, "=")
	switch {
	case d.settingOf(part) == "speed":
		if d.Speed, err = strconv.ParseFloat(value, 64); err != nil || !(d.Speed >= 0.01 && d.Speed <= 10) {
			return fmt.Errorf("want a speed from 0.01 to 10, such as %s:speed=2", d.Base())
		}
	case d.Foreign():
		return fmt.Errorf("%s has no parameter but speed", d.Base())
	case IsVoting(name) && d.Cluster().NodesVote():
		if err := SetVoting(&d.Voting, name, value, time.ParseDuration); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	case IsVoting(name) && catalog.StyleOf(d.Protocol) != catalog.Guest:
		return fmt.Errorf("%s has no effect, because %s", part, NoVote)
	case isPair || catalog.Opaque(d.Protocol):
		d.Protocol, err = catalog.With(d.Protocol, part)
	default:
		threshold, wrong := strconv.ParseFloat(part, 64)
		if wrong != nil {
			return errors.New("want a threshold after the colon, such as brr+phi:1")
		}
		d.Detector, err = detector.Choose(d.Detector.Rule, &threshold)
	}
	return err
}

// ParseFolder returns the contestant with a name, whether or not a protocol has this name too.
func ParseFolder(name string) (d Detector, err error) {
	d = foreign(Folder, name)
	d.Folder, err = contestant.Find(name)
	return d, err
}

// ParseNode returns the detector that a value of --node means: another system, the library, or else the nodes that
// a command starts. These speak the protocol of the detector with.
func ParseNode(node string, with Detector) (Detector, error) {
	base, _, _ := strings.Cut(node, ":")
	switch {
	case base == LibraryName || base == MemberlistName:
		return Parse(node)
	case contestant.Is(node) || isFolder(node):
		return ParseFolder(node)
	case node == "":
		return with, nil
	}
	with.Runs, with.Source, with.Folder = Command, node, nil
	return with, nil
}

// foreign returns the detector of another system.
func foreign(runs Program, source string) Detector {
	swim, _ := catalog.ByName("swim")
	return Detector{
		Parameters: catalog.DefaultParameters(swim), Speed: 1, Runs: runs, Source: source, Judges: harness.NodesAlone,
	}
}

func isFolder(name string) bool {
	info, err := os.Stat(name)
	return err == nil && info.IsDir()
}
