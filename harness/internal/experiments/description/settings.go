package description

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/detectors"
)

// Settings has the values with which a point really ran, whether they come from the user, a script or a default. The
// keys are the names in the table below. A setting that does not apply to the point is missing or empty.
type Settings map[string]string

// setting is something that can change a result.
type setting struct {
	name string
	// words stand before the value. The default is the name.
	words string
	// usual is a value that a description leaves out. Optional.
	usual string
	// inline is true if its only value needs no sentence of its own where the setting applies to only some points.
	inline bool
}

// known has all settings, in the order of a description.
var known = []setting{
	{name: "protocol"},
	{name: "nodes"},
	{name: "heartbeat", words: "heartbeat interval"},
	{name: "gossip", words: "gossip interval", inline: true},
	{name: "fail", words: "timeout T_fail"},
	{name: "outage", words: "timeout Outage", inline: true},
	{name: "stall", words: "timeout Stall", inline: true},
	{name: "quorum", inline: true},
	{name: "speed", words: "speed factor", usual: "1"},
	{name: "freshness", words: "timeout from", usual: "arrival"},
	{name: "detector", usual: "timeout"},
	{name: "phi-threshold", words: "threshold of phi"},
	{name: "align", words: "aligned rounds", usual: "on"},
	{name: "judge", words: "verdicts by the"},
	{name: "agree", words: "voting", usual: "off"},
	{name: "key", words: "shared key", usual: "off"},
	{name: "tls", words: "TLS", usual: "off"},
	{name: "death", words: "kind of death", usual: "crash"},
	{name: "loss", words: "message loss", usual: "0%"},
	{name: "servers-loss", words: "loss on the monitor's links", usual: "0%"},
	{name: "slow", usual: "0"},
	{name: "backend"},
	{name: "delay", words: "network delay"},
	{name: "per-pod", words: "nodes per pod"},
	{name: "node", words: "node command"},
	{name: "image"},
	{name: "node-image", words: "image of the nodes"},
	{name: "context", words: "kubectl context"},
	{name: "hosts"},
	{name: "together", words: "clusters at a time"},
	{name: "calm", words: "measurement window", usual: "0s"},
	{name: "begin"},
}

func named(name string) setting {
	if i := slices.IndexFunc(known, func(s setting) bool { return s.name == name }); i >= 0 {
		return known[i]
	}
	return setting{name: name}
}

// Names returns the names of all settings.
func Names() (all []string) {
	for _, s := range known {
		all = append(all, s.name)
	}
	return all
}

// Words returns the name of a setting in plain words.
func Words(name string) string { return cmp.Or(named(name).words, name) }

// IsUnusual reports whether a setting applies, and has another value than its usual one.
func (s Settings) IsUnusual(name string) bool { return s[name] != "" && s[name] != named(name).usual }

// ownIntervals is the value of the intervals of a system that takes none from the harness.
const ownIntervals = "its own"

// Of returns the settings that all experiments have. The cluster c ran on a backend, with the user's settings v. Its
// intervals count before its speed divides them, and only if hasIntervals is true.
func Of(c harness.ClusterSpec, hasIntervals bool, backend string, v settings.Values) Settings {
	speed := cmp.Or(c.Speed, 1)
	s := Settings{"nodes": strconv.Itoa(c.Nodes), "speed": fmt.Sprint(speed), "backend": backend}
	t := c.Timing
	for name, d := range map[string]time.Duration{"heartbeat": t.Heartbeat, "gossip": t.Gossip, "fail": t.Fail} {
		if s[name] = ownIntervals; hasIntervals {
			s[name] = time.Duration(float64(d) * speed).Round(time.Microsecond).String()
		}
	}
	c.Timing, c.Voting = t.Scaled(1/speed), c.Voting.Scaled(1/speed)
	maps.Copy(s, c.VotingInEffect())
	if hasIntervals && detectors.IgnoresGossip(c.Protocol, c.Alone()) {
		delete(s, "gossip")
	}
	switch {
	case backend == "sim":
		_, typed, _ := strings.Cut(v.Typed("DELAY"), "=")
		s["delay"] = cmp.Or(typed, v.Delay.String())
	case backend == "kubernetes" && v.PerPod == 0 && c.Nodes > 32: // the backend decides
		s["per-pod"] = "several"
	case backend == "kubernetes":
		s["per-pod"] = strconv.Itoa(max(1, v.PerPod))
	}
	if backend != "sim" {
		unused := v.Unused()
		for name, value := range map[string]string{
			"image": v.Image, "node-image": v.NodeImage, "context": v.Context, "hosts": strings.Join(v.Hosts, ","),
		} {
			if unused[settings.Variable(name)] == "" {
				s[name] = value
			}
		}
	}
	return s
}

// AboutCrashes returns a sentence if a backend makes a crash look like another fault to the nodes of a cluster.
func AboutCrashes(c harness.ClusterSpec, on harness.Backend) string {
	relayed := on.Name() == "local" && harness.Can(on, "cut")
	if !relayed || catalog.StyleOf(c.Protocol) != catalog.Library {
		return ""
	}
	return "On the backend local, a proxy still accepts connections for a killed node, so the library takes a crash " +
		"for a stall, and detects it later than on a real network."
}

// Percent returns a fraction as the value of a setting, such as "5%".
func Percent(fraction float64) string { return fmt.Sprintf("%.6g%%", 100*fraction) }

// Phrase returns a setting with its value in words, such as "8 nodes" or "timeout T_fail 5 s".
func Phrase(name, value string) string {
	switch {
	case name == "nodes":
		return value + " nodes"
	case name == "slow":
		return value + " of the nodes slow"
	case name == "backend" && value == "sim":
		return "simulated"
	case name == "backend":
		return "in real time on the backend " + value
	case name == "begin" && value == "settled":
		return "beginning in the steady state"
	case name == "begin" && value == "joined":
		return "beginning just after joining"
	case name == "death" && value == "power":
		return "death by power loss"
	case name == "death" && value == "both":
		return "death by crash and by power loss"
	case value == ownIntervals:
		return "the system's own intervals"
	}
	return Words(name) + "\u00a0" + Spaced(value)
}

// Spaced puts a space that does not break between a number and its unit.
func Spaced(value string) string {
	if minutes, whole := strings.CutSuffix(value, "m0s"); whole {
		value = minutes + "m"
	}
	number := strings.TrimRight(value, "%µuhmns")
	if _, err := strconv.ParseFloat(number, 64); err != nil || number == value {
		return value
	}
	unit := value[len(number):]
	if unit == "m" {
		unit = "min"
	}
	return number + "\u00a0" + unit
}

// valuesOf sorts the points by a setting. It returns nothing if the labels say the setting.
func (e Experiment) valuesOf(name string) []group {
	if slices.Contains(e.Labelled, name) {
		return nil
	}
	return e.groups(func(p SettingCombination) string { return p.Settings[name] })
}

// Differing returns the names of the settings that differ between points, although their labels do not say so.
func (e Experiment) Differing() []string {
	return slices.DeleteFunc(Names(), func(name string) bool { return len(e.valuesOf(name)) < 2 })
}

// rule returns the value that a description gives for all points. That is the usual one if any point has it, or if the
// setting does not apply to all points. Otherwise it is the most common one.
func (s setting) rule(all []group, points int) string {
	for _, g := range all {
		points -= len(g.points)
	}
	if points > 0 || slices.ContainsFunc(all, func(g group) bool { return g.value == s.usual }) {
		return s.usual
	}
	return slices.MaxFunc(all, func(a, b group) int { return len(a.points) - len(b.points) }).value
}

// aboutSettings names the settings that the labels do not tell apart. Values that differ from the rule follow as
// exceptions.
func (e Experiment) aboutSettings() string {
	var phrases groupedTexts // by the points that have them; "" stands for the rule
	if _, fixed := e.axes(); len(fixed) > 0 {
		phrases.add("", e.Points[0].on(fixed))
	}
	for _, s := range known {
		all := e.valuesOf(s.name)
		for _, g := range all {
			if s.inline && len(all) == 1 && len(g.points) < len(e.Points) {
				phrases.add("", Phrase(s.name, g.value)+" (for "+e.name(g)+")")
			} else if g.value != s.rule(all, len(e.Points)) {
				phrases.add(e.name(g), Phrase(s.name, g.value))
			} else if g.value != s.usual {
				phrases.add("", Phrase(s.name, g.value))
			}
		}
	}
	var exceptions strings.Builder
	for _, points := range phrases.keys {
		if points != "" {
			exceptions.WriteString(" With " + points + ": " + phrases.list(points) + ".")
		}
	}
	if exceptions.Len() == 0 {
		return "Settings: " + phrases.list("") + "."
	}
	return "Settings, unless noted: " + phrases.list("") + "." + exceptions.String()
}
