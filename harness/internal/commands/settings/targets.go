package settings

import (
	"cmp"
	"slices"
	"strings"

	"gossiprpc/harness/internal/support/targets"
)

// target is a command of gossiprpc or a mage target.
type target struct {
	targets.Target
	name string
	// declared is false for a name that package targets does not have. Such a target may use any setting.
	declared bool
}

// restricted lists the settings that a target parses only if they are among its flags. All targets parse the others,
// and refuse invalid values.
var restricted = strings.Fields("AGREE MONITOR KEY DEATH SLOW DELAY WITHIN FALSE_ALARMS BYTES EFFORT " +
	"CONDITIONS TOGETHER PROFILE KEEP_CLUSTER PYTHON_NODES RERUN_SEED")

func targetNamed(name string) target {
	t, declared := targets.Named(name)
	return target{t, name, declared}
}

func (t target) hasFlag(name string) bool { return slices.Contains(strings.Fields(t.Flags), name) }

// needsMonitor reports whether the target cannot run other systems, whose members report to no monitor.
func (t target) needsMonitor() bool {
	return t.name == "lab" || t.name == "scenario:extra" || t.name == "swarm:up"
}

func (t target) reads(name string) bool { return !slices.Contains(restricted, name) || t.hasFlag(name) }

func (t target) defaultOf(s setting) string {
	return cmp.Or(t.ownDefault(s.variable()), s.Tag.Get("default"))
}

// ownDefault returns the target's own default for a setting, or "".
func (t target) ownDefault(name string) string {
	for pair := range strings.FieldsSeq(t.Defaults) {
		if value, ok := strings.CutPrefix(pair, name+"="); ok {
			return value
		}
	}
	return ""
}
