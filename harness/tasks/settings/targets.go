package settings

import (
	"cmp"
	"slices"
	"strings"
)

// target is a command of gossiprpc or a mage target. One without flags and defaults of its own needs no entry.
type target struct {
	name      string
	flags     string // the settings that are also flags, in the order of the help
	defaults  string // NAME=value, where the default differs from that in Values
	script    string // the shipped script that the target always runs, if any
	monitored bool   // by default the monitor decides, even if the detector needs none
	detectors detectors
	replaces  bool // the settings that the user gives replace those of the script's cluster line

	// lenient lists variables that earlier releases of the target ignored. Another program may own them, so an
	// invalid value gets a note instead of an error.
	lenient string
}

// detectors says which detectors a target runs.
type detectors uint8

const (
	anyDetector detectors = iota
	simulated             // those that run in virtual time, with the rules that are among the target's flags
	gossipOnly            // the gossip protocols, with the rules that are among the target's flags
	byArguments           // PROTOCOL does not choose them
)

// scenarios stands for all targets that run scripts.
const scenarios = "scenario:"

const (
	// clusterFlags are the settings of a cluster. Each command that starts one takes them all.
	clusterFlags = "PROTOCOL NODES SPEED BACKEND MONITOR SEED" + timingFlags + " DEATH LOSS DELAY KEY " +
		"NODE MIX NODE_IMAGE FRESHNESS DETECTOR PHI_THRESHOLD AGREE" + backendFlags
	timingFlags   = " PROFILE HEARTBEAT GOSSIP FAIL"
	backendFlags  = " IMAGE PREFIX CONTEXT PER_POD HOSTS FIRST_PORT"
	scenarioFlags = clusterFlags + " PYTHON_NODES BEGIN RUNS LIVE_PAGE"
	runFlags      = " TOGETHER KEEP_CLUSTER"
	measureFlags  = "REPEAT FIGURES " + clusterFlags + " BEGIN"
	searchFlags   = " PROTOCOL NODE DETECTOR PHI_THRESHOLD AGREE RUNS"
)

var targets = map[string]target{
	"demo":          {flags: scenarioFlags, defaults: "BEGIN=joined LOSS=0", script: "demo", monitored: true},
	scenarios:       {flags: scenarioFlags + runFlags, defaults: "LOSS=0", lenient: runFlags},
	"scenario:demo": {flags: scenarioFlags + runFlags, defaults: "LOSS=0", lenient: runFlags, monitored: true},
	"scenario:all": {
		flags: scenarioFlags + runFlags, defaults: "LOSS=0", lenient: runFlags,
		script: "single", // the three cases start the same cluster
	},
	"lab":     {flags: clusterFlags + " RUNS", defaults: "PROTOCOL=brr BACKEND=local LOSS=0"},
	"measure": {flags: measureFlags, defaults: "SEED=1 LOSS=0 BACKEND=sim", replaces: true},
	"check":   {flags: "PROTOCOL SEED RUNS", defaults: "PROTOCOL=random", detectors: gossipOnly},
	"compare": {
		flags: "NODES CONDITIONS DEATH LOSS SLOW DELAY AGREE REPEAT SEED CALM" + timingFlags + " FIGURES " +
			"BACKEND TOGETHER RUNS" + backendFlags,
		defaults: "SEED=1 AGREE=on CALM=3m BACKEND=sim", detectors: byArguments,
	},
	"gossiprpc advise": {
		flags:    "NODES DEATH LOSS DELAY WITHIN FALSE_ALARMS BYTES MONITOR EFFORT SEED HEARTBEAT GOSSIP FAIL SERVERS_LOSS",
		defaults: "SEED=1 LOSS=0.01", detectors: byArguments,
	},
	"chaos":         {flags: "SEED SEEDS" + searchFlags, detectors: simulated},
	"chaos:small":   {flags: "SMALL_SIZES STEPS SEED" + searchFlags, defaults: "SEED=1", detectors: simulated},
	"interop:mixed": {flags: "PROTOCOL DETAILS TOGETHER DEATH", lenient: "TOGETHER"},
	"swarm:up":      {flags: "KEY"},
	"advise":        {flags: "DEATH DELAY EFFORT", defaults: "SEED=1 LOSS=0.01", detectors: gossipOnly}, // of a protocol
	"scale":         {flags: "FRESHNESS SPEED", detectors: gossipOnly},
	"against":       {flags: "FRESHNESS", defaults: "PROTOCOL=brr REPEAT=1", detectors: gossipOnly},
	"figures":       {defaults: "SEED=1 SIZES=4,8,16,32,64,128,256,512", detectors: gossipOnly},
	"figures:large": {defaults: "SEED=1 SIZES=1024,2048,4096", detectors: gossipOnly},
	"figures:real":  {defaults: "SEED=1 SIZES=8,16,32 BACKEND=local REPEAT=1", detectors: gossipOnly},
	"mutants":       {defaults: "SEEDS=1-2000"},
	"soak":          {flags: "FRESHNESS SPEED", defaults: "SPEED=5", detectors: gossipOnly},
}

// restricted are the settings that a target reads only if they are among its flags. All targets read the others.
var restricted = strings.Fields("AGREE MONITOR KEY DEATH SLOW DELAY WITHIN FALSE_ALARMS BYTES EFFORT " +
	"CONDITIONS TOGETHER PROFILE KEEP_CLUSTER PYTHON_NODES")

func targetNamed(name string) target {
	t, listed := targets[name]
	if !listed && strings.HasPrefix(name, scenarios) {
		t = targets[scenarios]
	}
	t.name = name
	return t
}

func (t target) hasFlag(name string) bool { return slices.Contains(strings.Fields(t.flags), name) }

// needsMonitor reports whether the target cannot run other systems, whose members report to no monitor.
func (t target) needsMonitor() bool {
	return t.name == "lab" || t.name == "scenario:extra" || t.name == "swarm:up"
}

// writesJUnit reports whether the target leaves a report for CI in the folder of the runs.
func (t target) writesJUnit() bool {
	return t.name == "demo" || t.name == "interop:mixed" || strings.HasPrefix(t.name, scenarios)
}

func (t target) isLenient(name string) bool { return slices.Contains(strings.Fields(t.lenient), name) }

func (t target) reads(name string) bool { return !slices.Contains(restricted, name) || t.hasFlag(name) }

func (t target) defaultOf(s setting) string {
	return cmp.Or(t.ownDefault(s.variable()), s.Tag.Get("default"))
}

// ownDefault returns the target's own default for a setting, or "".
func (t target) ownDefault(name string) string {
	for pair := range strings.FieldsSeq(t.defaults) {
		if value, ok := strings.CutPrefix(pair, name+"="); ok {
			return value
		}
	}
	return ""
}
