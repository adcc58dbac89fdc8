package detectors

import (
	"fmt"
	"strconv"
	"time"

	"gossiprpc/gossipnode/catalog"
)

// IsVoting reports whether a name is that of a setting in [catalog.Voting].
func IsVoting(name string) bool { return name == "stall" || name == "outage" || name == "quorum" }

// SetVoting sets the setting with a name for which [IsVoting] is true. parse reads a duration.
func SetVoting(v *catalog.Voting, name, value string, parse func(string) (time.Duration, error)) (err error) {
	if name == "quorum" {
		if v.Quorum, err = strconv.Atoi(value); err != nil {
			return fmt.Errorf("%q, want a number of nodes", value)
		}
		return nil
	}
	d, err := parse(value)
	switch {
	case err != nil:
		return err
	case d <= 0 || d > 24*time.Hour:
		return fmt.Errorf("%q, want a duration from T_fail to 24h", value)
	case name == "stall":
		v.Stall = d
	default:
		v.Outage = d
	}
	return nil
}

// NoVote is the reason why the settings in [catalog.Voting] have no effect on a cluster.
const NoVote = "these nodes do not vote; want library, or a gossip protocol with +agree or without a monitor"
