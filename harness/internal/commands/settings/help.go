package settings

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"reflect"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"gossiprpc/gossipnode/detector"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/contestant"
	"gossiprpc/harness/internal/detectors"
	"gossiprpc/harness/internal/support/targets"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/config"
)

// Flags returns a kong struct with the flags of a target. They keep their values as text, for [Input.WithFlags].
func Flags(target string) any {
	var fields []reflect.StructField
	t := targetNamed(target)
	for name := range strings.FieldsSeq(t.Flags) {
		s := settingNamed(name)
		own := ownHelp[target][name]
		byDefault := cmp.Or(own.byDefault, t.ownDefault(name), s.usual())
		if strings.Contains(t.Flags, "PROFILE") && (name == "HEARTBEAT" || name == "GOSSIP" || name == "FAIL") {
			byDefault += ", or that of PROFILE"
		}
		help := Values{}.Spell(fmt.Sprintf("%s Default: %s ($%s).", t.describe(s), byDefault, name))
		kind := reflect.TypeFor[*string]()
		if s.Type.Kind() == reflect.Slice { // the flag may be repeated
			kind = reflect.TypeFor[[]string]()
		} else if s.Tag.Get("type") == "switch" {
			kind = reflect.TypeFor[*switchFlag]()
		}
		fields = append(fields, reflect.StructField{
			Name: name, Type: kind,
			Tag: reflect.StructTag(fmt.Sprintf(`name:%q help:%q sep:"none"`, s.flag, help)),
		})
	}
	return reflect.New(reflect.StructOf(fields)).Interface()
}

// switchFlag is a flag that needs no value: --keep-cluster means --keep-cluster=on.
type switchFlag string

// IsBool implements [kong.BoolMapperValue].
func (*switchFlag) IsBool() bool { return true }

// Decode implements [kong.BoolMapperValue].
func (f *switchFlag) Decode(ctx *kong.DecodeContext) error {
	*f = "on"
	if next := ctx.Scan.Peek(); next.Type == kong.FlagValueToken || next.Value == "on" || next.Value == "off" {
		*f = switchFlag(ctx.Scan.Pop().String())
	}
	return nil
}

// WithFlags returns the input with the flags that the user has set in a struct of [Flags].
func (in Input) WithFlags(flags any) Input {
	for field, value := range reflect.ValueOf(flags).Elem().Fields() {
		flag := "--" + field.Tag.Get("name")
		switch list, isList := value.Interface().([]string); {
		case value.IsNil():
		case isList:
			in = in.With(flag, strings.Join(list, "\n,")) // the line's end also ends a comment
		default:
			in = in.With(flag, value.Elem().String())
		}
	}
	return in
}

// describe says what a setting does, and which range it has.
func (t target) describe(s setting) string {
	text := t.fill(cmp.Or(ownHelp[t.name][s.variable()].description, descriptions[s.variable()]))
	if limits := s.Tag.Get("range"); limits != "" && !strings.Contains(text, "Range:") {
		text += " Range: " + limits + "."
	}
	return text
}

// allowed describes the valid values of a setting, for error messages.
func (t target) allowed(s setting) string {
	text := t.fill(s.Tag.Get("want"))
	if limits := s.Tag.Get("range"); limits != "" {
		text += ", " + limits
	}
	return text
}

// fill inserts the parts of a text that other packages define.
func (t target) fill(text string) string {
	return os.Expand(text, func(name string) string {
		switch name {
		case "protocols":
			return t.protocols()
		case "heartbeat", "gossip", "fail", "profiles":
			return config.IntervalVars(protocol.DefaultTiming(), protocol.LANTiming())[name]
		case "loss":
			return fmt.Sprintf("0 to %g", harness.MostLoss)
		case "threshold":
			return fmt.Sprintf("%g to %g", detector.LeastThreshold, detector.MostThreshold)
		case "delay":
			return sim.DelayForms
		}
		panic("no text for ${" + name + "}")
	})
}

// protocols lists the values of PROTOCOL that the target accepts.
func (t target) protocols() string {
	switch {
	case t.Detectors == targets.GossipOnly || t.name == "interop:mixed":
		return oneOf(protocol.Names())
	case t.Detectors == targets.Simulated || t.needsMonitor():
		foreign := append(contestant.Shipped(), Memberlist)
		ours := slices.DeleteFunc(detectors.Names(), func(name string) bool { return slices.Contains(foreign, name) })
		return strings.Join(ours, ", ") + ", or a variant such as brr+phi"
	}
	return detectors.Allowed()
}

// usual describes the default of targets that have none of their own.
func (s setting) usual() string {
	return target{}.fill(cmp.Or(s.Tag.Get("unset"), s.Tag.Get("default")))
}

// groups has each setting once, in the order in which [List] prints them.
var groups = []struct{ title, names string }{
	{"For the test cases", "PROTOCOL NODES SPEED BACKEND PYTHON_NODES SEED"},
	{"Intervals", targets.Timing},
	{"Detector", "MONITOR AGREE STALL OUTAGE QUORUM DETECTOR PHI_THRESHOLD FRESHNESS"},
	{"Your own nodes", "NODE MIX NODE_IMAGE"},
	{"Cluster", "KEY BEGIN TOGETHER KEEP_CLUSTER"},
	{"Faults", "DEATH LOSS DELAY"},
	{"Output", "DETAILS RUNS FIGURES LIVE_PAGE"},
	{"Containers and other computers", "IMAGE PREFIX BUILD_BASE RUN_BASE CONTEXT PER_POD HOSTS FIRST_PORT"},
	{"Measurements", "REPEAT CALM SIZES CASES CONDITIONS SLOW RERUN_SEED"},
	{"For gossiprpc advise", "WITHIN PAUSE RACKS FALSE_ALARMS BYTES EFFORT SERVERS_LOSS"},
	{"Searching for bugs", "SEEDS SMALL_SIZES STEPS MUTANTS"},
}

// List prints a table for each group of settings.
func List(screen *terminal.Screen) {
	for _, group := range groups {
		t := terminal.Table{Columns: []terminal.Column{{Title: "SETTING"}, {Title: "MEANING", Wrap: 20}}}
		for name := range strings.FieldsSeq(group.names) {
			s := settingNamed(name)
			defaults := append([]string{s.usual()}, ownDefaults(name)...)
			if name == "PROTOCOL" {
				defaults = append(defaults, allGossip.byDefault+" for scenario:all, interop:mixed, chaos, figures:real")
			}
			t.Row(name, fmt.Sprintf("%s Default: %s.", target{}.describe(s), strings.Join(defaults, "; ")))
		}
		fmt.Fprintf(screen, "\n%s:\n", group.title)
		screen.Table(t)
	}
}

// ownDefaults lists the defaults that only some targets have, such as "1 for advise, figures".
// Defaults that are lists of numbers are left out.
func ownDefaults(name string) []string {
	having := map[string][]string{}
	for _, target := range targets.Names() {
		if value := targetNamed(target).ownDefault(name); value != "" && !strings.Contains(value, ",") {
			command := strings.TrimPrefix(target, "gossiprpc ")
			if strings.HasPrefix(target, targets.Scenarios) {
				command = "scenario"
			}
			if !slices.Contains(having[value], command) {
				having[value] = append(having[value], command)
			}
		}
	}
	var all []string
	for _, value := range slices.Sorted(maps.Keys(having)) {
		all = append(all, value+" for "+strings.Join(having[value], ", "))
	}
	return all
}
