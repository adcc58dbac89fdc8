package sweep

import (
	"cmp"
	"maps"
	"os"
	"slices"
	"strings"

	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/detectors"
	"gossiprpc/harness/internal/script/syntax"
)

// row makes --vary win over all other sources. It finds out which flags, and which parts of the script's cluster line,
// its axes replace. Package settings turns it into the top layer.
type row struct {
	settings.Row
	axes []axis
	// given has the settings without the values that vary.
	given settings.Values
	// note says which suffixes of the user's protocol remain, if the row replaces others.
	note string
}

// intervals are the settings that make up a profile.
var intervals = []string{"heartbeat", "gossip", "fail"}

// rules are the settings that vary with the protocol, if one of its values has their suffix. The other values then
// mean the absence of that suffix, as in protocol=brr,brr+phi.
var rules = []string{"freshness", "agree", "detector", "phi-threshold"}

// withoutSuffix has the settings that a suffix can set, with their values if there is no suffix.
var withoutSuffix = map[string]string{"freshness": "arrival", "detector": "timeout", "agree": "off"}

// hasSuffix reports whether a detector's name has the suffix of a setting.
func hasSuffix(name, setting string) bool {
	d, _ := detectors.Parse(name) // the row's settings report an invalid name
	return slices.Contains(d.Suffixes, setting)
}

func newRow(axes []axis, values []string, given settings.Values) *row {
	r := &row{axes: axes, given: given}
	r.Values, r.Variables, r.Axes = map[string]string{}, map[string]string{}, map[string]string{}
	for i, a := range axes {
		if a.variable != "" {
			r.Variables[a.variable] = values[i]
		}
		if !a.setting {
			continue
		}
		r.Values[a.name], r.Axes[a.name] = values[i], a.name
		if rule, threshold, both := strings.Cut(r.Values["detector"], ":"); both { // a later axis may replace the threshold
			r.Values["detector"], r.Values["phi-threshold"] = rule, threshold
		}
		for _, setting := range slices.Concat(intervals, rules) {
			if slices.ContainsFunc(a.values, func(value string) bool { return a.implies(value, setting) }) {
				r.Axes[setting] = cmp.Or(r.Axes[setting], a.name)
			}
		}
	}
	return r
}

// implies reports whether a value of the axis also decides about another setting.
func (a axis) implies(value, setting string) bool {
	return a.name == "profile" && slices.Contains(intervals, setting) ||
		a.name == "protocol" && hasSuffix(value, setting) ||
		a.name == "detector" && setting == "phi-threshold" && strings.Contains(value, ":")
}

// input returns the settings and the script of the row. values are those of all axes.
func (r *row) input(in settings.Input, values []string) settings.Input {
	in.Script = r.withVariables(in.Script)
	lines := r.findPassed(syntax.Parse(in.Script))
	as, name := "--protocol", r.given.Choice.Base()
	if typed := r.given.Typed("PROTOCOL"); r.given.Given("PROTOCOL") {
		as, name, _ = strings.Cut(typed, "=")
		if d, _ := detectors.ParseWithout(name, r.lost()); d.Shortened != "" && r.Axes["protocol"] == "" {
			name, in, r.note = d.Shortened, in.With(as, d.Shortened), typed+": --vary replaces all but "+d.Shortened
		}
	}
	r.findReplaced(lines, name)
	for i, a := range r.axes {
		if a.parameter {
			name += ":" + a.name + "=" + values[i]
			in = in.With(as, name)
		}
	}
	in.Row = r.Row
	return in
}

// lost returns the settings whose suffixes a detector's name loses. A threshold goes with its +phi.
func (r *row) lost() []string {
	return append(slices.Collect(maps.Keys(r.Axes)), when(r.Axes["detector"] != "", "phi-threshold"))
}

// omits reports whether a command with the row's values must lack a setting, because one of the values replaces it.
func (r *row) omits(variable string) bool {
	name := plain(variable)
	added := r.Axes[name] == "protocol" && withoutSuffix[name] != "" && r.Values[name] != "" // see findReplaced
	return r.Axes[name] != "" && !added
}

// withVariables returns the script without its assignments to variables that vary. An assignment that builds on the
// value, such as T=${T}s, stays.
func (r *row) withVariables(text []byte) []byte {
	for _, l := range syntax.Parse(text).Lines {
		args := slices.Clone(l.Args)
		for i, arg := range args {
			name, _, _ := strings.Cut(strings.TrimPrefix(arg, "'"), "=")
			varies := r.Variables[name] != "" || slices.Contains(builtIn, name) && r.Values[plain(name)] != ""
			if l.Command == "env" && varies && !slices.Contains(syntax.Line{Args: []string{arg}}.Variables(), name) {
				args[i] = name + "=$" + name
			}
		}
		text = syntax.ReplaceArgs(text, l, args)
	}
	return text
}

// findPassed finds the settings that a cluster line takes from an axis, as in fail=$T. The axis then replaces their
// flags, unless the line builds on them, as in fail=$K*fail. findPassed returns the script's cluster lines, in which
// only $PROTOCOL and the variables of the axes are not expanded.
func (r *row) findPassed(script syntax.Script) []syntax.Line {
	open := map[string]string{"PROTOCOL": "$PROTOCOL"}
	for name := range r.Variables {
		open[name] = "${" + name + "}"
	}
	isOther := func(l syntax.Line) bool { return l.Command != "cluster" || len(l.Args) < 2 }
	lines := slices.DeleteFunc(script.Expand(open), isOther)
	for _, l := range lines {
		suffixes := slices.DeleteFunc(strings.Split(l.Args[1], ":"), func(part string) bool {
			setting, _, _ := strings.Cut(part, "=")
			return !detectors.IsVoting(setting)
		})
		for _, arg := range slices.Concat([]string{"nodes=" + l.Args[0], "protocol=" + l.Args[1]}, suffixes, l.Args[2:]) {
			setting, value, _ := strings.Cut(arg, "=")
			before, rest, reads := strings.Cut(value, "${")
			if strings.HasSuffix(before, "phi:") {
				setting = "phi-threshold"
			}
			if !reads || setting == "seed" || setting == "protocol" && before != "" || r.Values[setting] != "" {
				continue
			}
			r.Passed = append(r.Passed, setting)
			if !syntax.IsRelative(os.Expand(arg, func(name string) string { return r.Variables[name] })) {
				variable, _, _ := strings.Cut(rest, "}")
				r.Axes[setting] = cmp.Or(r.Axes[setting], plain(variable))
			}
		}
	}
	return lines
}

// findReplaced finds the settings that the script's cluster lines lose. protocol is the name of the user's detector.
func (r *row) findReplaced(lines []syntax.Line, protocol string) {
	r.Replaces = slices.DeleteFunc(r.lost(), func(setting string) bool {
		return setting == "protocol" || slices.Contains(r.Passed, setting) ||
			setting == "detector" && slices.Contains(r.Passed, "phi-threshold") ||
			setting == "speed" && slices.Contains(r.Passed, "protocol") // the speeds of two axes multiply
	})
	flag, _ := detectors.Parse(protocol) // the settings and the run report invalid names
	for _, l := range lines {
		// A flag that only repeats the line's protocol keeps its suffixes, because NAME-how.txt has such a flag.
		own, _ := detectors.Parse(l.Args[1])
		repeats := len(flag.Suffixes) == 0 && strings.Split(flag.Base(), ":")[0] == strings.Split(own.Base(), ":")[0]
		if !strings.Contains(l.Args[1], "$") && (r.Values["protocol"] != "" || r.given.Given("PROTOCOL") && !repeats) {
			r.Replaces = append(r.Replaces, "protocol")
		}
		options := l.Args[2:]
		if suffixes, open := strings.CutPrefix(l.Args[1], "$PROTOCOL"); open {
			added, _ := detectors.Parse("brr" + suffixes) // any gossip protocol takes all suffixes
			options = slices.Concat(added.Suffixes, options)
		}
		for _, option := range options {
			setting, _, _ := strings.Cut(option, "=")
			byProtocol := r.Axes[setting] == "protocol" && slices.Contains(r.Replaces, setting)
			if byProtocol && !hasSuffix(r.Values["protocol"], setting) && (setting != "agree" || r.monitored()) {
				r.Values[setting] = withoutSuffix[setting] // as a flag, for the command that repeats only this row
			}
		}
	}
}

// monitored reports whether the settings leave the row its monitor. Without one, nodes always agree.
func (r *row) monitored() bool {
	if value, varies := r.Values["monitor"]; varies {
		return value == "on"
	}
	return !r.given.Choice.Alone()
}
