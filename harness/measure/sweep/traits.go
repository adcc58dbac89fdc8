package sweep

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"gossiprpc/gossipnode/detector"
	"gossiprpc/harness"
	"gossiprpc/harness/choice"
)

// trait is a setting with which a row really runs, whether it comes from the user, the script or a default.
// The table has a column for each trait that differs between rows, and the caption names the others.
type trait struct {
	name string
	// of returns the value, or "" if the trait does not apply to the point.
	of func(*Point) string
	// usual is a value that the caption leaves out. Optional.
	usual string
	// suffix is the part of a detector's name that gives the trait another value than the usual one. Optional.
	suffix string
}

var traits = []trait{
	{name: "nodes", of: func(p *Point) string { return strconv.Itoa(p.plan.Cluster.Nodes) }},
	{name: "protocol", of: (*Point).protocol},
	{name: "heartbeat", of: interval(func(c harness.ClusterSpec) time.Duration { return c.Timing.Heartbeat })},
	{name: "gossip", of: interval(func(c harness.ClusterSpec) time.Duration { return c.Timing.Gossip })},
	{name: "fail", of: interval(func(c harness.ClusterSpec) time.Duration { return c.Timing.Fail })},
	{name: "speed", usual: "1", of: func(p *Point) string { return fmt.Sprint(p.speed()) }},
	{name: "freshness", usual: "arrival", suffix: "+emission", of: ours(func(c harness.ClusterSpec) string {
		return c.Freshness.String()
	})},
	{name: "detector", usual: detector.Timeout, suffix: "+phi", of: ours(func(c harness.ClusterSpec) string {
		return strings.ReplaceAll(c.Detector.String(), " ", ":")
	})},
	{name: "align", usual: "on", of: ours(func(c harness.ClusterSpec) string { return onOff(c.Aligned) })},
	{name: "judge", of: (*Point).judge},
	{name: "agree", usual: "off", suffix: "+agree", of: ours(func(c harness.ClusterSpec) string {
		return when(!c.Alone, onOff(c.Agree)) // without a monitor, the judge says it
	})},
	{name: "key", usual: "off", of: func(p *Point) string { return onOff(p.plan.Cluster.Key != "") }},
	{name: "tls", usual: "off", of: func(p *Point) string { return onOff(p.plan.Cluster.TLS) }},
	{name: "death", usual: "crash", of: func(p *Point) string { return cmp.Or(p.values.Death, "crash") }},
	{name: "loss", usual: "0%", of: func(p *Point) string { return fmt.Sprintf("%.6g%%", 100*p.options.Loss) }},
	{name: "backend", of: func(p *Point) string { return p.options.Backend.Name() }},
	{name: "delay", of: (*Point).delay},
	{name: "per-pod", of: (*Point).perPod},
	{name: "node", of: func(p *Point) string {
		return when(p.values.Choice.Runs == choice.Command, p.values.Choice.Source+" (mix "+p.values.Mix+")")
	}},
	{name: "begin", of: func(p *Point) string { return string(p.begun()) }},
}

// protocol returns the name of what the nodes run, with the parameters that the user has set.
func (p *Point) protocol() string {
	if p.values.Given("PROTOCOL") || p.values.Foreign() {
		return p.values.Choice.Base()
	}
	return p.plan.Cluster.Protocol.Name
}

func (p *Point) speed() float64 { return cmp.Or(p.plan.Cluster.Speed, 1) }

func (p *Point) delay() string {
	_, typed, _ := strings.Cut(p.values.Typed("DELAY"), "=")
	return when(p.simulated(), cmp.Or(typed, p.values.Delay.String()))
}

func (p *Point) perPod() string {
	switch {
	case p.options.Backend.Name() != "kubernetes":
		return ""
	case p.values.PerPod == 0 && p.plan.Cluster.Nodes > 32: // the backend decides
		return "several"
	}
	return strconv.Itoa(max(1, p.values.PerPod))
}

// interval returns the trait of an interval, before the speed divides it.
func interval(of func(harness.ClusterSpec) time.Duration) func(*Point) string {
	return func(p *Point) string {
		if p.values.Choice.Runs == choice.Folder {
			return "its own"
		}
		return time.Duration(float64(of(p.plan.Cluster)) * p.speed()).Round(time.Microsecond).String()
	}
}

// ours returns a trait that other systems do not have.
func ours(of func(harness.ClusterSpec) string) func(*Point) string {
	return func(p *Point) string { return when(!p.values.Foreign(), of(p.plan.Cluster)) }
}

func when(applies bool, value string) string {
	if applies {
		return value
	}
	return ""
}

func onOff(on bool) string { return cmp.Or(when(on, "on"), "off") }

// values returns the different values of a trait, in the order of the points.
func (t trait) values(points []*Point) (all []string) {
	seen := map[string]bool{"": true}
	for _, p := range points {
		if value := t.of(p); !seen[value] {
			seen[value], all = true, append(all, value)
		}
	}
	return all
}

// shows reports whether the values of an axis say which value a trait has.
func (s *Sweep) shows(t trait) bool {
	always := func(holds func(*Point) bool) bool {
		return !slices.ContainsFunc(s.Points, func(p *Point) bool { return !holds(p) })
	}
	for i, a := range s.axes {
		repeats := func(p *Point) bool { return t.of(p) == p.Settings[i] }
		spells := func(p *Point) bool {
			return strings.Contains(p.Settings[i], t.suffix) == (t.of(p) != "" && t.of(p) != t.usual)
		}
		switch {
		case a.name == t.name && (a.setting || a.inCluster),
			a.inCluster && always(repeats),
			a.parameter && t.name == "protocol",
			a.name == "phi-threshold" && t.name == "detector",
			a.name == "protocol" && t.suffix != "" && !s.given.Given("PHI_THRESHOLD") && always(spells):
			return true
		}
	}
	return false
}

// sortTraits returns the traits that are the same in all rows, and those that differ. It leaves out the axes.
func (s *Sweep) sortTraits() (same, different []trait) {
	for _, t := range traits {
		switch count := len(t.values(s.Points)); {
		case count == 0 || s.shows(t):
		case count == 1:
			same = append(same, t)
		default:
			different = append(different, t)
		}
	}
	return same, different
}
