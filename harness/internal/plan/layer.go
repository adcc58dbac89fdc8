// Package plan combines the sources of a cluster's settings. [Resolve] takes each setting from the highest source
// that has it, except that speeds multiply:
//
//	highest   a row of measure, with that command's flags and variables
//	          the script's cluster line: its options, and below them the suffixes of its detector's name
//	          flags, variables and config files
//	lowest    the detector's defaults
//
// The resulting [Cluster] also says which settings have no effect. Settings have the names of their flags and options.
package plan

import (
	"maps"
	"reflect"
	"slices"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/detectors"
)

// Values has a field for each setting. Durations are those at speed 1, and zero if they are not set.
type Values struct {
	// ClusterSpec gets its protocol and its judges from the other fields.
	harness.ClusterSpec
	// Program says what the nodes are. Its rules and its speed do not count, because they are settings of their own.
	Program detectors.Detector
	// Vote and Monitored are the settings agree and monitor.
	Vote, Monitored bool
}

func (v *Values) fields() map[string]any {
	all := map[string]any{
		"nodes": &v.Nodes, "protocol": &v.Program, "speed": &v.Speed, "seed": &v.Seed,
		"heartbeat": &v.Timing.Heartbeat, "gossip": &v.Timing.Gossip, "fail": &v.Timing.Fail, "align": &v.Aligned,
		"freshness": &v.Freshness, "detector": &v.Detector.Rule, "phi-threshold": &v.Detector.Threshold,
		"agree": &v.Vote, "monitor": &v.Monitored, "tls": &v.TLS, "key": &v.Key,
	}
	maps.Copy(all, detectors.VotingFields(&v.Voting))
	return all
}

func (v *Values) field(setting string) reflect.Value {
	return reflect.ValueOf(v.fields()[setting]).Elem()
}

// Settings returns the names of all settings.
func Settings() []string { return slices.Sorted(maps.Keys(new(Values).fields())) }

// Same reports whether v and other have the same value for a setting.
func (v Values) Same(other Values, setting string) bool {
	if setting == "protocol" {
		return v.Program.Base() == other.Program.Base()
	}
	return v.field(setting).Equal(other.field(setting))
}

// Layer has the settings of one source. The zero value has none.
type Layer struct {
	Values
	// From says where the value of a setting is from, such as "--fail=7s". The other values do not count.
	From map[string]string
	// Replaces has settings that the cluster line below this layer loses, even if the layer has no value for them.
	// With "protocol", the line loses the suffixes of its detector's name too.
	Replaces []string

	// options are those of a cluster line, in their order.
	options []option
	// replaced is true if the cluster line has lost an option or a suffix.
	replaced bool
}

// Suffixes returns the layer of the suffixes in a detector's name, such as brr+phi:speed=2.
func Suffixes(d detectors.Detector) Layer {
	l := Layer{Parameters: d.Parameters, Speed: d.Speed, Program: d, Vote: true, From: map[string]string{}}
	for _, setting := range d.Suffixes {
		l.From[setting] = "the name of " + d.Base()
	}
	return l
}

// Has reports whether the layer has a value for a setting.
func (l Layer) Has(setting string) bool { return l.From[setting] != "" }

// Over returns v with the layer's values in place of its own, and with the product of both speeds.
func (l Layer) Over(v Values) Values {
	l.Speed *= v.Speed
	for setting := range l.From {
		v.field(setting).Set(l.field(setting))
	}
	return v
}
