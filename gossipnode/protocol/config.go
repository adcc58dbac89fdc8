package protocol

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"

	"gossiprpc/internal/gossip"
)

// Config holds the settings of a node.
type Config struct {
	Parameters
	// Self is the address at which peers reach the node. It is required.
	Self gossip.Address
	// Seed is the node that gets the first SYN. If it is empty, the node joins through the provider's list.
	Seed gossip.Address
	// Seeds are further addresses at which members may be found. The node calls those that are in [Members] too, and
	// calls one less often if it answers without being a member: see seed_backoff.go.
	Seeds []gossip.Address
	// Generation is the time of the node's start in Unix seconds.
	Generation int32
	// ClusterID is sent in each SYN. Zero means the Python original's value.
	ClusterID int32
	// Random is the source for all random choices. It is required, and must not be shared with other nodes.
	Random *rand.Rand
	// Known lists the peers that the node knows from the start, without a handshake. It is for simulations of
	// clusters that have already joined. Real processes leave it nil.
	Known *Acquaintance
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
	if c.Generation < 0 {
		return fmt.Errorf("generation %d: want 0 to %d", c.Generation, gossip.MaxGeneration)
	}
	if c.Known != nil && !slices.Contains(c.Known.addresses, c.Self) {
		return fmt.Errorf("known nodes: %s is not among them", c.Self)
	}
	return c.Parameters.Validate()
}

// Acquaintance is a cluster whose nodes know each other from the start. It is
// read-only; all nodes of a simulation share one.
type Acquaintance struct {
	digest    gossip.Digest
	addresses []gossip.Address
}

// NewAcquaintance returns a cluster of the nodes in d, which gives each node's initial generation and heartbeat. Like
// any digest, d must be sorted by address.
func NewAcquaintance(d gossip.Digest) *Acquaintance {
	a := &Acquaintance{digest: d}
	for _, e := range d {
		a.addresses = append(a.addresses, e.Address)
	}
	return a
}

// MarshalJSON writes the cluster's initial digest, for flight records.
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
