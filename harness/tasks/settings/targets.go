package settings

import (
	"slices"
	"strings"
)

// target is a command of gossiprpc or a mage target. One without flags and defaults of its own needs no entry.
type target struct {
	flags    string // the settings that are also flags, in the order of the help
	defaults string // NAME=value, where the default differs from that in Values
}

// scenarios stands for all targets that run scripts.
const scenarios = "scenario:"

const (
	clusterFlags  = "PROTOCOL NODES SPEED BACKEND NODE MIX NODE_IMAGE FRESHNESS DETECTOR PHI_THRESHOLD AGREE KEY "
	backendFlags  = " IMAGE PREFIX CONTEXT PER_POD HOSTS FIRST_PORT"
	scenarioFlags = clusterFlags + "MONITOR DEATH BEGIN SEED RUNS LIVE_PAGE" + backendFlags
)

var targets = map[string]target{
	"demo":    {flags: scenarioFlags, defaults: "BEGIN=joined"},
	scenarios: {flags: scenarioFlags},
	"lab":     {flags: clusterFlags + "SEED RUNS" + backendFlags, defaults: "PROTOCOL=brr BACKEND=local"},
	"check":   {flags: "PROTOCOL SEED RUNS", defaults: "PROTOCOL=random"},
	"compare": {
		flags: "NODES CONDITIONS DEATH LOSS SLOW DELAY AGREE REPEAT SEED CALM HEARTBEAT GOSSIP FAIL FIGURES " +
			"BACKEND TOGETHER" + backendFlags,
		defaults: "SEED=1 AGREE=on CALM=3m",
	},
	"measure": {
		flags: "REPEAT SEED FIGURES HEARTBEAT GOSSIP FAIL LOSS DELAY " + clusterFlags +
			"MONITOR DEATH BEGIN" + backendFlags,
		defaults: "SEED=1 LOSS=0 BACKEND=sim",
	},
	"gossiprpc advise": {
		flags:    "NODES DEATH LOSS DELAY WITHIN FALSE_ALARMS BYTES MONITOR EFFORT SEED HEARTBEAT GOSSIP FAIL SERVERS_LOSS",
		defaults: "SEED=1 LOSS=0.01",
	},
	"chaos":         {flags: "SEED SEEDS PROTOCOL NODE DETECTOR PHI_THRESHOLD AGREE RUNS"},
	"chaos:small":   {flags: "PROTOCOL NODE DETECTOR PHI_THRESHOLD SMALL_SIZES STEPS AGREE SEED RUNS", defaults: "SEED=1"},
	"interop:mixed": {flags: "DEATH"},
	"swarm:up":      {flags: "KEY"},
	"advise":        {defaults: "SEED=1 LOSS=0.01"}, // with a protocol
	"against":       {defaults: "PROTOCOL=brr REPEAT=1"},
	"figures":       {defaults: "SEED=1 SIZES=4,8,16,32,64,128,256,512"},
	"figures:large": {defaults: "SEED=1 SIZES=1024,2048,4096"},
	"figures:real":  {defaults: "SEED=1 SIZES=8,16,32 BACKEND=local REPEAT=1"},
	"mutants":       {defaults: "SEEDS=1-2000"},
	"soak":          {defaults: "SPEED=5"},
}

// restricted are the settings that a target reads only if they are among its flags. All targets read the others.
var restricted = strings.Fields("AGREE MONITOR KEY DEATH SLOW DELAY WITHIN FALSE_ALARMS BYTES EFFORT " +
	"CONDITIONS TOGETHER")

func targetNamed(name string) target {
	if strings.HasPrefix(name, scenarios) {
		name = scenarios
	}
	return targets[name]
}

func (t target) reads(name string) bool {
	return !slices.Contains(restricted, name) || slices.Contains(strings.Fields(t.flags), name)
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
