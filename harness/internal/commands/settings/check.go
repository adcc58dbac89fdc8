package settings

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/usernode"
	"gossiprpc/harness/internal/detectors"
	"gossiprpc/harness/internal/support/targets"
)

// isForeign reports whether a variable has a setting's name but belongs to another program, such as MONITOR=HDMI-1 of
// a desktop. MONITOR=of and DELAY=-1s are more likely slips.
func (t target) isForeign(s setting, e rawValue) bool {
	strict := slices.Contains(strings.Split(s.Tag.Get("strict"), ","), t.name)
	if e.as != s.variable() || s.Tag.Get("foreign") == "" || strict {
		return false
	}
	switch _, err := time.ParseDuration(e.text); {
	case e.as == "MONITOR":
		return strings.ContainsAny(e.text, "0123456789") && len(e.text) > 1
	case e.as == "PROFILE":
		_, ours := protocol.ProfileTiming(strings.ToLower(e.text))
		return !ours
	case e.as == "DELAY" && err == nil:
		return false
	}
	return !s.read(new(allFields), e.text)
}

// complete checks the values that tags cannot describe, and derives the fields that have no setting of their own.
func (in *allFields) complete() error {
	if in.Key == "off" {
		in.Key = ""
	}
	in.Delay = in.Delays.Mean()
	switch {
	case in.Backend != "" && !slices.Contains(detectors.Detector{}.Backends(), in.Backend):
		return in.refuse("BACKEND", "")
	case !slices.Contains([]string{"", "joined", "settled"}, in.Begin):
		return in.refuse("BEGIN", "")
	case !slices.Contains([]string{"", "crash", "power"}, in.Death):
		return in.refuse("DEATH", "")
	case !usernode.CheckMix(in.Mix):
		return in.refuse("MIX", "")
	case in.Key != "" && in.Key != harness.NewKey && !isFile(in.Key):
		return in.refuse("KEY", "")
	}
	if in.RerunSeed > 0 {
		in.Seed, in.Repeat = in.RerunSeed, 1
	}
	if err := cmp.Or(in.chooseSeeds(), in.chooseIntervals(), in.chooseDetector()); err != nil {
		return err
	}
	in.followScript()
	in.dropUnused()
	in.Use(in.Choice)
	// The intervals can be validated here only if no script or argument will replace them.
	final := in.cluster == nil && !in.target.Replaces && in.target.Detectors != targets.ByArguments
	if err := in.planned().Timing.Validate(); err != nil && final {
		typed := []string{in.Typed("HEARTBEAT"), in.Typed("GOSSIP"), in.Typed("FAIL")}
		return Wrongf("%s: the intervals do not go together: %w", strings.TrimSpace(strings.Join(typed, " ")), err)
	}
	if err := in.applyPython(); err != nil {
		return err
	}
	if in.target.hasFlag("BACKEND") && in.target.Detectors != targets.ByArguments {
		if err := cmp.Or(in.ChooseBackend(in.Choice), in.checkSize()); err != nil {
			return err
		}
	}
	if why := in.Unused()["KEEP_CLUSTER"]; why != "" { // this depends on the backend
		in.overruled["KEEP_CLUSTER"], in.KeepCluster = why, false
	}
	return nil
}

func isFile(name string) bool {
	info, err := os.Stat(name)
	return err == nil && info.Mode().IsRegular()
}

func (in *allFields) chooseIntervals() error {
	profile, ok := protocol.ProfileTiming(strings.ToLower(in.Profile))
	if !ok && in.Given("PROFILE") {
		return in.refuse("PROFILE", "")
	}
	in.Intervals = protocol.Timing{Heartbeat: in.Heartbeat, Gossip: in.Gossip, Fail: in.Fail}.Or(profile)
	if in.target.hasFlag("BACKEND") || strings.HasSuffix(in.target.name, "advise") {
		return in.readConfigFiles()
	}
	return nil
}

func (in *allFields) chooseSeeds() error {
	from, to, _ := strings.Cut(in.Seeds, "-")
	first, errFirst := strconv.ParseUint(from, 10, 63)
	last, errLast := strconv.ParseUint(to, 10, 63)
	switch {
	case errFirst != nil || errLast != nil || first == 0:
		return in.refuse("SEEDS", "")
	case first > last:
		return in.refuse("SEEDS", fmt.Sprintf("FROM %d is greater than TO %d,", first, last))
	case in.Given("SEED") && in.Given("SEEDS"):
		return Wrongf("%s and %s: set only one of them", in.typed["SEED"], in.typed["SEEDS"])
	case in.Given("SEED"):
		first, last = in.Seed, in.Seed
	}
	in.FirstSeed, in.LastSeed = first, last
	return nil
}
