package catalog

import (
	"cmp"
	"fmt"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/protocol"
)

// Parameters are the settings that all nodes of a cluster and its monitor share, under any detector. They are read-only
// and may be shared between goroutines.
type Parameters struct {
	protocol.Parameters
	Voting
}

// DefaultParameters is like [protocol.DefaultParameters], with the intervals of [DefaultTiming].
func DefaultParameters(s protocol.Spec) Parameters {
	p := Parameters{Parameters: protocol.DefaultParameters(s)}
	p.Timing = DefaultTiming(s)
	return p
}

// Validate returns an error for the first invalid parameter.
func (p Parameters) Validate() error {
	if p.Quorum < 0 || p.Quorum > agreement.MaxMembers {
		return fmt.Errorf("quorum %d: want 0 for none, or up to %d members", p.Quorum, agreement.MaxMembers)
	}
	if err := cmp.Or(p.Parameters.Validate(), p.CheckTimeouts()); err != nil {
		return err
	}
	return p.checkKind()
}

// Config holds the settings of a node under any detector.
type Config struct {
	protocol.Config
	Voting
	// Recover is how long a process that was declared failed must keep answering before it counts as alive again.
	Recover time.Duration
	// RunSeed is the random seed of the whole run. Error messages quote it, so that the run can be repeated.
	RunSeed uint64
}

// Shared returns the settings that the node shares with its cluster.
func (c Config) Shared() Parameters { return Parameters{c.Parameters, c.Voting} }

// SeedsPerBeat is how many seeds a node without a provider calls at each heartbeat. With the library's intervals, 64
// seeds then take one second.
const SeedsPerBeat = 16
