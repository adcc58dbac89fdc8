// Package targets declares the commands of gossiprpc and the mage targets: which settings each one uses, its own
// defaults, and whether it writes junit.xml. Package harness/internal/commands/settings prints a note for any other setting.
//
// The magefile imports this package, so it must stay quick to compile.
package targets

import (
	"cmp"
	"errors"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"syscall"

	"gossiprpc/harness/internal/support/junit"
)

// Target describes a command. Its lists of settings are separated by spaces.
type Target struct {
	// Flags lists the settings that are both flags and variables, in the order of the help.
	Flags string
	// Variables lists the other settings that the target uses.
	Variables string
	// Defaults has NAME=value for each default that differs from the usual one.
	Defaults string
	// MayBeZero lists the settings that the value 0 turns off, although it is outside their range.
	MayBeZero string
	// Script is the built-in script that the target always runs, if any.
	Script    string
	Detectors Detectors
	// Monitored is set if a monitor decides by default, even if the detector needs none.
	Monitored bool
	// Replaces is set if the user's settings override the script's cluster line.
	Replaces bool
	// JUnit is set if the target writes junit.xml.
	JUnit bool
	// JSON is set if the target's output may be JSON. Its notes go to standard error.
	JSON bool
}

// Detectors says which detectors a target runs.
type Detectors uint8

// The values of Detectors. With Simulated and GossipOnly, a variant such as brr+phi needs the matching flag.
const (
	AnyDetector Detectors = iota
	Simulated             // those that run in virtual time
	GossipOnly            // the gossip protocols
	ByArguments           // the command's arguments choose them, not PROTOCOL
)

// Mage is the variable that is set for a program that a mage target has started.
const Mage = "GOSSIPRPC_MAGE"

// Scenarios is the prefix of all targets that run scripts.
const Scenarios = "scenario:"

// Timing lists the settings of the intervals.
const Timing = " PROFILE HEARTBEAT GOSSIP FAIL"

const (
	clusterFlags = "PROTOCOL NODES SPEED BACKEND MONITOR SEED" + Timing + " DEATH LOSS DELAY KEY " +
		"NODE MIX NODE_IMAGE FRESHNESS DETECTOR PHI_THRESHOLD AGREE STALL OUTAGE QUORUM" + backendFlags
	backendFlags  = " IMAGE PREFIX CONTEXT PER_POD HOSTS FIRST_PORT"
	scenarioFlags = clusterFlags + " PYTHON_NODES BEGIN RUNS LIVE_PAGE"
	runFlags      = " TOGETHER KEEP_CLUSTER"
	searchFlags   = " PROTOCOL NODE DETECTOR PHI_THRESHOLD AGREE RUNS"

	// bases are the settings for rebuilding the image.
	bases = " BUILD_BASE RUN_BASE"
	// parameters are the settings that make up the nodes' parameters.
	parameters = " PROTOCOL NODES HEARTBEAT GOSSIP FAIL FRESHNESS DETECTOR PHI_THRESHOLD"
)

// scenario adds what all targets that run scripts have in common.
func scenario(t Target) Target {
	t.Flags, t.Variables, t.Defaults, t.JUnit = scenarioFlags+runFlags, "DETAILS"+bases, "LOSS=0", true
	return t
}

var all = map[string]Target{
	"demo": {
		Flags: scenarioFlags + " KEEP_CLUSTER", Variables: "DETAILS" + bases, Defaults: "BEGIN=joined LOSS=0",
		Script: "demo", Monitored: true, JUnit: true,
	},
	Scenarios:        scenario(Target{}),
	"scenario:demo":  scenario(Target{Monitored: true}),
	"scenario:all":   scenario(Target{Script: "single"}), // the three cases start the same cluster
	"scenario:words": {},
	"interop:mixed": {
		Flags: "PROTOCOL DETAILS TOGETHER DEATH", Variables: "NODES SPEED SEED FRESHNESS RUNS IMAGE PREFIX",
		JUnit: true,
	},
	"lab": {
		Flags: clusterFlags + " RUNS", Variables: "BEGIN" + bases, Defaults: "PROTOCOL=brr BACKEND=local LOSS=0",
		Monitored: true,
	},
	"check": {
		Flags: "PROTOCOL SEED RUNS", Variables: "NODE", Defaults: "PROTOCOL=random", Detectors: GossipOnly, JSON: true,
	},

	"measure": {
		Flags: "REPEAT FIGURES " + clusterFlags + " BEGIN RERUN_SEED RUNS", Variables: "DETAILS" + bases,
		Defaults: "SEED=1 LOSS=0 BACKEND=sim", Replaces: true,
	},
	"compare": {
		Flags: "NODES CONDITIONS DEATH LOSS SLOW DELAY AGREE REPEAT SEED CALM" + Timing + " FIGURES " +
			"BACKEND TOGETHER RERUN_SEED RUNS" + backendFlags,
		Variables: "DETAILS NODE_IMAGE" + bases, Defaults: "SEED=1 AGREE=on CALM=3m BACKEND=sim", Detectors: ByArguments,
		MayBeZero: "CALM",
	},
	"gossiprpc advise": {
		Flags: "NODES DEATH LOSS DELAY WITHIN PAUSE RACKS FALSE_ALARMS BYTES MONITOR EFFORT SEED FIGURES " +
			"HEARTBEAT GOSSIP FAIL SERVERS_LOSS",
		Defaults: "SEED=1 LOSS=0.01", Detectors: ByArguments,
	},
	"advise": { // for one protocol
		Flags: "DEATH DELAY EFFORT", Variables: "PROTOCOL NODES SEED LOSS SERVERS_LOSS HEARTBEAT GOSSIP FAIL",
		Defaults: "SEED=1 LOSS=0.01", Detectors: GossipOnly,
	},
	"scale": {
		Flags: "FRESHNESS SPEED", Detectors: GossipOnly,
		Variables: "PROTOCOL NODES HEARTBEAT GOSSIP FAIL SEED RUNS CALM BACKEND IMAGE CONTEXT PER_POD",
	},
	"figures": {
		Variables: "FIGURES SEED REPEAT SPEED LOSS SIZES", Defaults: "SEED=1 SIZES=4,8,16,32,64,128,256,512",
		Detectors: GossipOnly,
	},
	"figures:report": {Variables: "FIGURES SEED REPEAT SPEED", Defaults: "SEED=1", Detectors: GossipOnly},
	"figures:large":  {Variables: "FIGURES SEED SIZES", Defaults: "SEED=1 SIZES=1024,2048,4096", Detectors: GossipOnly},
	"figures:real": {
		Variables: "FIGURES SEED REPEAT SPEED SIZES CASES BEGIN PROTOCOL NODES BACKEND IMAGE PREFIX",
		Defaults:  "SEED=1 SIZES=8,16,32 BACKEND=local REPEAT=1", Detectors: GossipOnly,
	},
	"bench": {},

	"chaos":       {Flags: "SEED SEEDS MONITOR" + searchFlags, Detectors: Simulated},
	"chaos small": {Flags: "SMALL_SIZES STEPS SEED" + searchFlags, Defaults: "SEED=1", Detectors: Simulated},
	"dev mutants": {Variables: "MUTANTS SEED SEEDS", Defaults: "SEEDS=1-2000"},
	"dev soak": {
		Flags: "FRESHNESS SPEED", Variables: "PROTOCOL NODES SEED RUNS BACKEND", Defaults: "SPEED=5",
		Detectors: GossipOnly,
	},
	"test": {Variables: "RUNS DETAILS IMAGE PREFIX" + bases},
	"kubernetes:test": {
		Variables: "SPEED BACKEND SEED LOSS BEGIN RUNS DETAILS NODE MIX NODE_IMAGE" + parameters + backendFlags + bases,
	},
	"image":    {Variables: "IMAGE" + bases},
	"swarm:up": {Flags: "KEY", Variables: "SPEED IMAGE NODE" + parameters},
}

// Names returns the names of all declared targets, in order.
func Names() []string { return slices.Sorted(maps.Keys(all)) }

// Named returns a target, and whether it is declared.
func Named(name string) (_ Target, declared bool) {
	t, declared := all[name]
	if !declared && strings.HasPrefix(name+":", Scenarios) {
		return all[Scenarios], true
	}
	return t, declared
}

// Uses reports whether the target declares a setting.
func (t Target) Uses(setting string) bool {
	return slices.Contains(strings.Fields(t.Flags+" "+t.Variables), setting)
}

// RemoveReport removes the previous junit.xml if the named target writes one. Otherwise CI would publish the old
// report if the target ends before its first run. runs is the setting RUNS, or "".
func RemoveReport(name, runs string) error {
	if t, _ := Named(name); !t.JUnit {
		return nil
	}
	err := junit.Remove(cmp.Or(runs, "runs"))
	if runs == "" && (errors.Is(err, fs.ErrPermission) || errors.Is(err, syscall.EROFS)) {
		return nil // the runs and the new report go to a temporary folder
	}
	return err
}
