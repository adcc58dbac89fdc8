package sweep

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/detectors"
	"gossiprpc/harness/internal/script/syntax"
)

// row makes --vary win over all other sources. It takes what varies out of the flags, the variables and the script, and
// then sets its own values. Package settings decides between the sources of everything else.
type row struct {
	axes   []axis
	values []string
	// replaced has the name of an axis for each setting that this axis replaces.
	replaced map[string]string
	// given has the settings without the values that vary.
	given settings.Values
	// flags has the settings that the row adds to its values, in the form "--detector=timeout".
	flags []string
	// unused has the flags and variables that are replaced as a whole, and notes names those that are in part.
	unused settings.Reasons
	notes  []string
	// relative names the intervals that the cluster line derives from their own settings, without an axis.
	relative []string
}

// intervals are the settings that make up a profile.
var intervals = []string{"heartbeat", "gossip", "fail"}

// inName matches the part of a detector's name that stands for a setting.
var inName = map[string]*regexp.Regexp{
	"freshness":     regexp.MustCompile(`(?i)\+emission\b`),
	"agree":         regexp.MustCompile(`(?i)\+agree\b`),
	"detector":      regexp.MustCompile(`(?i)\+phi\b`),
	"phi-threshold": regexp.MustCompile(`:[\d.]+`),
	"speed":         regexp.MustCompile(`:speed=[\d.]+`),
	"stall":         regexp.MustCompile(`:stall=[^:]+`),
	"outage":        regexp.MustCompile(`:outage=[^:]+`),
	"quorum":        regexp.MustCompile(`:quorum=[^:]+`),
}

// withoutSuffix has the options of a cluster line that a suffix can set, with their values if there is no suffix.
var withoutSuffix = map[string]string{"freshness": "arrival", "detector": "timeout"}

func newRow(axes []axis, values []string, given settings.Values) *row {
	r := &row{axes: axes, values: values, given: given, replaced: map[string]string{}, unused: settings.Reasons{}}
	for _, a := range axes {
		if !a.setting {
			continue
		}
		r.replaced[a.name] = a.name
		// If one value has a suffix, the others mean its absence: protocol=brr,brr+phi varies the detector too.
		for setting, suffix := range inName {
			named := a.name == "protocol" && setting != "speed" && !detectors.IsVoting(setting) ||
				a.name == "detector" && setting == "phi-threshold"
			if named && slices.ContainsFunc(a.values, suffix.MatchString) {
				r.replaced[setting] = cmp.Or(r.replaced[setting], a.name)
			}
		}
	}
	return r
}

// input returns the settings and the script of the row.
func (r *row) input(all settings.Input) settings.Input {
	in := settings.Input{Script: r.writeInto(all.Script), Variables: map[string]string{}}
	for _, typed := range append(r.remaining(all), r.flags...) {
		as, value, _ := strings.Cut(typed, "=")
		in = in.With(as, value)
	}
	as, name := "--protocol", r.given.Choice.Base()
	if r.given.Given("PROTOCOL") {
		as, name, _ = strings.Cut(r.given.Typed("PROTOCOL"), "=")
		name = r.shortened(name)
	}
	for i, a := range r.axes {
		if a.variable != "" {
			in.Variables[a.variable] = r.values[i]
		}
		switch rule, threshold, both := strings.Cut(r.values[i], ":"); {
		case a.parameter:
			name += ":" + a.name + "=" + r.values[i]
			in = in.With(as, name)
		case a.setting && a.name == "detector" && both:
			in = in.With("--detector", rule).With("--phi-threshold", threshold)
		case a.setting && a.name != alignAxis:
			in = in.With("--"+a.name, r.values[i])
		}
	}
	return in
}

// replacer returns the name of the axis that replaces a setting, or "" if there is none.
func (r *row) replacer(setting string) string {
	return cmp.Or(r.replaced[setting], when(slices.Contains(intervals, setting), r.replaced["profile"]))
}

// omits reports whether a command with the row's values must lack a setting, because one of the values replaces it.
func (r *row) omits(variable string) bool {
	name := plain(variable)
	added := func(flag string) bool { return strings.HasPrefix(flag, "--"+name+"=") }
	return r.replacer(name) != "" && !slices.ContainsFunc(r.flags, added)
}

// remaining returns the flags and variables without what the row replaces.
func (r *row) remaining(in settings.Input) (kept []string) {
	for _, typed := range in.Typed() {
		as, value, _ := strings.Cut(typed, "=")
		name := plain(strings.TrimPrefix(as, "--"))
		switch by, variable := r.replacer(name), (axis{name: name}).asVariable(); {
		case by != "":
			r.unused.Add(r.given.Typed(variable) == typed, variable, "--vary "+by+" replaces it")
		case typed == r.given.Typed("PROTOCOL") && r.shortened(value) != value:
			kept = append(kept, as+"="+r.shortened(value))
			r.notes = append(r.notes, fmt.Sprintf("%s: --vary replaces all but %s", typed, r.shortened(value)))
		case typed == r.given.Typed("PROFILE") && slices.ContainsFunc(intervals, r.isPassed):
			for i, d := range []any{r.given.Intervals.Heartbeat, r.given.Intervals.Gossip, r.given.Intervals.Fail} {
				if !r.isPassed(intervals[i]) {
					kept = append(kept, fmt.Sprintf("--%s=%v", intervals[i], d))
				}
			}
		default:
			kept = append(kept, typed)
		}
	}
	return kept
}

// isPassed reports whether a setting gets the value of an axis through a variable in the cluster line.
func (r *row) isPassed(setting string) bool {
	return r.replaced[setting] != "" && r.valueOf(setting) == ""
}

// valueOf returns the row's value of a setting, or "" if the setting is no axis.
func (r *row) valueOf(setting string) string {
	if i := slices.IndexFunc(r.axes, func(a axis) bool { return a.setting && a.name == setting }); i >= 0 {
		return r.values[i]
	}
	return ""
}

// shortened returns a detector's name without the suffixes that the row replaces.
func (r *row) shortened(name string) string {
	for setting, suffix := range inName {
		if r.replaced[setting] != "" || setting == "phi-threshold" && r.replaced["detector"] != "" {
			name = suffix.ReplaceAllString(name, "")
		}
	}
	return name
}

// keptOf returns the script's name of a detector without the suffixes that the row or the setting AGREE replaces.
func (r *row) keptOf(name string) string {
	if r.given.Given("AGREE") && !r.given.Agree {
		name = inName["agree"].ReplaceAllString(name, "")
	}
	return r.shortened(name)
}

// writeInto returns the script with its env and cluster lines changed to suit the row.
func (r *row) writeInto(text []byte) []byte {
	script := syntax.Parse(text)
	for _, l := range script.Lines {
		if l.Command == "env" {
			text = syntax.ReplaceArgs(text, l, r.envArgs(l.Args))
		}
	}
	// These variables stay in the expanded lines, which then show where the row's values arrive.
	open := map[string]string{}
	for _, name := range builtIn {
		open[name] = "${" + name + "}"
	}
	for _, a := range r.axes {
		open[a.variable] = "${" + a.variable + "}"
	}
	for i, l := range syntax.Parse(text).Expand(open) {
		if l.Command == "cluster" && len(l.Args) >= 2 {
			r.findPassed(l.Args)
			text = syntax.ReplaceArgs(text, script.Lines[i], r.clusterArgs(script.Lines[i].Args, l))
			text = keepRead(text, script.Lines[i], syntax.Parse(text).Lines[i])
		}
	}
	return text
}

// keepRead makes env lines print the variables that a cluster line has read before the row changed it. The run would
// otherwise refuse these lines, because nothing reads their variables.
func keepRead(text []byte, before, after syntax.Line) []byte {
	for _, name := range before.Variables() {
		sets := func(arg string) bool { return strings.HasPrefix(strings.TrimPrefix(arg, "'"), name+"=") }
		for _, l := range syntax.Parse(text).Lines {
			if l.Command == "env" && l.Number < before.Number && slices.ContainsFunc(l.Args, sets) &&
				!slices.Contains(after.Variables(), name) {
				text = syntax.ReplaceArgs(text, l, append([]string{name}, l.Args...))
			}
		}
	}
	return text
}

// envArgs disarms the assignments to variables that vary. One that builds on the value, such as T=${T}s, stays.
func (r *row) envArgs(args []string) []string {
	args = slices.Clone(args)
	for i, arg := range args {
		name, _, _ := strings.Cut(strings.TrimPrefix(arg, "'"), "=")
		varies := slices.ContainsFunc(r.axes, func(a axis) bool { return a.variable == name }) ||
			slices.Contains(builtIn, name) && r.valueOf(plain(name)) != ""
		if varies && !slices.Contains(syntax.Line{Args: []string{arg}}.Variables(), name) {
			args[i] = name + "=$" + name
		}
	}
	return args
}

// axisIn returns the name of an axis whose variable is in an expanded argument, or "".
func (r *row) axisIn(arg string) string {
	for _, a := range r.axes {
		if strings.Contains(arg, "${"+a.variable+"}") {
			return a.name
		}
	}
	return ""
}

// findPassed adds the settings that the expanded arguments of a cluster line take from an axis, as in fail=$T.
func (r *row) findPassed(args []string) {
	for _, arg := range slices.Concat([]string{"nodes=" + args[0], "protocol=" + args[1]}, args[2:]) {
		setting, value, _ := strings.Cut(arg, "=")
		if strings.Contains(value, "phi:$") {
			setting = "phi-threshold"
		} else if setting == "seed" || setting == "protocol" && !strings.HasPrefix(value, "${") ||
			strings.HasPrefix(value, "${PROTOCOL}") || r.isRelative(arg) {
			continue
		}
		r.replaced[setting] = cmp.Or(r.replaced[setting], r.axisIn(value))
	}
}

// isRelative reports whether an expanded option builds on the interval that it sets, once it has the row's values.
func (r *row) isRelative(option string) bool {
	for i, a := range r.axes {
		option = strings.ReplaceAll(option, "${"+a.variable+"}", r.values[i])
	}
	return syntax.IsRelative(option)
}

// overrides reports whether a profile or a flag overrides an option that must then leave the cluster line. Another
// option may build on an interval, as in gossip=2s fail=4*gossip, and the option monitor decides which lines run.
func (r *row) overrides(setting string) bool {
	if setting == "monitor" {
		return r.given.Given("MONITOR")
	}
	return slices.Contains(intervals, setting) &&
		(r.replaced["profile"] != "" || r.given.Given("PROFILE") || r.given.Given(strings.ToUpper(setting)))
}

// protocolFor returns the name that replaces the detector of a cluster line, or "" if the line keeps its own.
// A flag that only repeats the line's protocol keeps the suffixes, because the files NAME-how.txt have such a flag.
func (r *row) protocolFor(scripted string) string {
	if r.replaced["protocol"] != "" || !r.given.Given("PROTOCOL") {
		return r.valueOf("protocol")
	}
	_, name, _ := strings.Cut(r.given.Typed("PROTOCOL"), "=")
	name = r.shortened(name)
	for _, suffix := range inName {
		if suffix.MatchString(name) {
			return name
		}
		scripted = suffix.ReplaceAllString(scripted, "")
	}
	wanted, _, _ := strings.Cut(name, ":")
	own, _, _ := strings.Cut(scripted, ":")
	return when(!strings.EqualFold(wanted, own), name)
}

// clusterArgs returns the written arguments of a cluster line without what the row replaces.
func (r *row) clusterArgs(written []string, expanded syntax.Line) []string {
	args, protocol := slices.Clone(written[:2]), r.protocolFor(expanded.Args[1])
	switch name := expanded.Args[1]; {
	case protocol != "" && r.axisIn(name) == "" && !strings.Contains(name, "${PROTOCOL}"):
		args[1] = syntax.Quote(protocol)
	case r.keptOf(name) != name && !expanded.Uncertain:
		args[1] = r.keptOf(name)
	default:
		args[1] = r.keptOf(args[1])
	}
	for i, option := range expanded.Args[2:] {
		setting, _, _ := strings.Cut(option, "=")
		switch by := r.replaced[setting]; {
		case by != "" && r.isRelative(option): // it would change the value in the row's label
		case r.axisIn(option) != "", by == "" && !r.overrides(setting):
			args = append(args, written[2+i])
			if r.axisIn(option) == "" && r.isRelative(option) {
				r.relative = append(r.relative, setting)
			}
		case by == "protocol" && withoutSuffix[setting] != "" && !inName[setting].MatchString(protocol):
			// The row's own command lacks the other values, so it needs a flag to replace the option.
			r.flags = append(r.flags, "--"+setting+"="+withoutSuffix[setting])
		}
	}
	return args
}
