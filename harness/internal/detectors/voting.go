package detectors

import (
	"fmt"
	"strconv"
	"time"

	"gossiprpc/gossipnode/catalog"
)

// VotingFields returns a pointer to each field of v, by the name of its setting. A setting that is listed here can be a
// suffix of a detector's name, and an option of a cluster line.
func VotingFields(v *catalog.Voting) map[string]any {
	return map[string]any{"stall": &v.Stall, "outage": &v.Outage, "quorum": &v.Quorum}
}

// IsVoting reports whether a name is that of a setting in [catalog.Voting].
func IsVoting(name string) bool { return VotingFields(new(catalog.Voting))[name] != nil }

// SetVoting sets the setting with a name for which [IsVoting] is true. parse reads a duration.
func SetVoting(v *catalog.Voting, name, value string, parse func(string) (time.Duration, error)) (err error) {
	switch field := VotingFields(v)[name].(type) {
	case *int:
		if *field, err = strconv.Atoi(value); err != nil {
			return fmt.Errorf("%q, want a number of nodes", value)
		}
	case *time.Duration:
		if *field, err = parse(value); err == nil && (*field <= 0 || *field > 24*time.Hour) {
			return fmt.Errorf("%q, want a duration from T_fail to 24h", value)
		}
	}
	return err
}

// NoVote is the reason why the settings in [catalog.Voting] have no effect on a cluster.
const NoVote = "these nodes do not vote; want library, or a gossip protocol with +agree or without a monitor"
