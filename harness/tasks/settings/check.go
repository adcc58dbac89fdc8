package settings

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/backend/own"
	"gossiprpc/harness/choice"
)

// ofOtherProgram reports whether a variable has a setting's name but belongs to another program, such as
// MONITOR=HDMI-1 of a desktop. The commands that start one cluster ignore it.
func (t target) ofOtherProgram(pair string) bool {
	one := strings.HasPrefix(t.name, scenarios) || t.name == "lab"
	switch name, value, _ := strings.Cut(pair, "="); name {
	case "MONITOR":
		return one && strings.ContainsAny(value, "0123456789") && len(value) > 1
	case "DELAY":
		_, err := time.ParseDuration(value)
		_, ours := delay(value)
		return (one || t.name == "demo") && err != nil && !ours
	case "PROFILE":
		_, ours := protocol.ProfileTiming(value)
		return !ours
	}
	return false
}

// complete checks the values that tags cannot describe, and derives the fields that have no setting of their own.
func (in *allFields) complete() error {
	if in.Key == "off" {
		in.Key = ""
	}
	switch in.Delay = in.Delays.Mean(); {
	case in.Backend != "" && !slices.Contains(choice.Detector{}.Backends(), in.Backend):
		return in.refuse("BACKEND", "")
	case !slices.Contains([]string{"", "joined", "settled"}, in.Begin):
		return in.refuse("BEGIN", "")
	case !slices.Contains([]string{"", "crash", "power"}, in.Death):
		return in.refuse("DEATH", "")
	case !own.CheckMix(in.Mix):
		return in.refuse("MIX", "")
	case in.Key != "" && in.Key != harness.NewKey && !isFile(in.Key):
		return in.refuse("KEY", "")
	}
	if err := cmp.Or(in.chooseSeeds(), in.chooseIntervals(), in.chooseDetector()); err != nil {
		return err
	}
	if err := in.Timing.Validate(); err != nil && in.target.name != "measure" { // a script may set other intervals
		like := "FAIL"
		if !in.Given(like) {
			like = "GOSSIP"
		}
		return Wrongf(in.spell(like, "HEARTBEAT, GOSSIP and FAIL do not go together: %w"), err)
	}
	if in.target.hasFlag("BACKEND") && in.target.detectors != byArguments {
		return in.ChooseBackend(in.Choice)
	}
	return nil
}

func isFile(name string) bool {
	info, err := os.Stat(name)
	return err == nil && info.Mode().IsRegular()
}

func (in *allFields) chooseIntervals() error {
	profile, ok := protocol.ProfileTiming(in.Profile)
	if !ok && in.Given("PROFILE") {
		return in.refuse("PROFILE", "")
	}
	in.Intervals = protocol.Timing{Heartbeat: in.Heartbeat, Gossip: in.Gossip, Fail: in.Fail}.Or(profile)
	return nil
}

func (in *allFields) chooseSeeds() error {
	from, to, _ := strings.Cut(in.Seeds, "-")
	first, okFirst := seed(from)
	last, okLast := seed(to)
	switch {
	case !okFirst || !okLast:
		return in.refuse("SEEDS", "")
	case first > last:
		return in.refuse("SEEDS", fmt.Sprintf("FROM %d is greater than TO %d,", first, last))
	case in.Given("SEED") && in.Given("SEEDS"):
		return Wrongf("%s and %s: want one of them", in.typed["SEED"], in.typed["SEEDS"])
	case in.Given("SEED"):
		first, last = in.Seed, in.Seed
	}
	in.FirstSeed, in.LastSeed = first, last
	return nil
}
