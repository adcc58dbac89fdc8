package protocol

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"gossiprpc/internal/gossip"
)

// Config holds the settings of a node.
type Config struct {
	Parameters
	// Self is the address at which peers reach the node. It is required.
	Self gossip.Address
	// Seed is the node that gets the first SYN. If it is empty, the node joins through the provider's list.
	Seed gossip.Address
	// Generation is the time of the node's start in Unix seconds.
	Generation int32
	// ClusterID is sent in each SYN. Zero means the original's.
	ClusterID int32
	// Random draws the targets. It is required, and must not be shared with other nodes.
	Random *rand.Rand
	// RunSeed is the seed that repeats the run. Errors name it.
	RunSeed uint64
	// Agree makes the node decide with its peers which members have failed: see vote_voter.go.
	Agree bool
	// Quiet makes a node with Agree pause its rounds while nothing happens: see library_quiet.go. The node makes no
	// periodic reports and asks for the list only once, so it is for clusters without monitor and provider.
	Quiet bool
	// Stall is how long a node with Agree waits for a member that neither answers nor refuses calls. It is at least
	// T_fail.
	Stall time.Duration
	// Outage is how long such a node waits for a member whose machine accepts no connection. Zero means Stall.
	Outage time.Duration
	// Recover is how long a process that was declared failed must keep answering before it counts as alive again.
	Recover time.Duration
	// Known holds nodes that the node knows and has shaken hands with from the start. It is for
	// simulations of clusters that have already joined; processes leave it nil.
	Known *Acquaintance
}

// Resolved returns the settings with which the node runs. The library is brr with Agree and Quiet, and has defaults
// for the waits that are zero.
func (c Config) Resolved() Config {
	if c.Protocol.Style() == Library {
		c.Protocol, c.Agree, c.Quiet = binaryRoundRobin, true, true // brr spreads news in the fewest rounds
		c.Outage = cmp.Or(c.Outage, c.Stall, c.Timing.LibraryOutage())
		c.Stall = cmp.Or(c.Stall, max(c.Outage, c.Timing.LibraryStall()))
		c.Recover = cmp.Or(c.Recover, c.Timing.Fail)
	}
	return c
}

// Validate returns an error for the first invalid field.
func (c Config) Validate() error {
	if _, err := gossip.ParseAddress(string(c.Self)); err != nil {
		return fmt.Errorf("own address: %w", err)
	}
	if c.Seed != "" {
		if _, err := gossip.ParseAddress(string(c.Seed)); err != nil {
			return fmt.Errorf("seed address: %w", err)
		}
	}
	if c.Random == nil {
		return errors.New("random source: not set")
	}
	if c.Quiet && !c.Agree {
		return errors.New("quiet: want Agree too")
	}
	if c.Generation < 0 {
		return fmt.Errorf("generation %d: want 0 to %d", c.Generation, gossip.MaxGeneration)
	}
	if c.Known != nil && !slices.Contains(c.Known.addresses, c.Self) {
		return fmt.Errorf("known nodes: %s is not among them", c.Self)
	}
	return cmp.Or(c.CheckAgree(c.Agree), c.Parameters.Validate())
}

// Acquaintance is a cluster whose nodes know each other from the start. It is
// read-only; all nodes of a simulation share one.
type Acquaintance struct {
	digest    gossip.Digest
	addresses []gossip.Address
}

// NewAcquaintance returns the cluster of the nodes in d, which holds their first versions.
func NewAcquaintance(d gossip.Digest) *Acquaintance {
	a := &Acquaintance{digest: d}
	for _, e := range d {
		a.addresses = append(a.addresses, e.Address)
	}
	return a
}

// MarshalJSON writes the nodes' first versions, for flight records.
func (a *Acquaintance) MarshalJSON() ([]byte, error) { return json.Marshal(a.digest) }

// UnmarshalJSON reads the output of MarshalJSON.
func (a *Acquaintance) UnmarshalJSON(text []byte) error {
	var d gossip.Digest
	if err := json.Unmarshal(text, &d); err != nil {
		return err
	}
	*a = *NewAcquaintance(gossip.NewDigest(d))
	return nil
}

// Generation returns the first generation of a node, or 0 if the node is not in the cluster.
func (a *Acquaintance) Generation(node gossip.Address) int32 {
	e, _ := a.digest.Get(node)
	return e.Generation
}
