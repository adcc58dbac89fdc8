package live

import (
	"context"
	"fmt"
	"time"

	"gossiprpc/harness"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/wire/statesfile"
)

// Collected is the part of states.json that Missing needs. For each node it has the generations of
// the endpoints in the node's last report.
type Collected map[gossip.Address]map[gossip.Address]int64

// Node is a running node. If Started is zero, news of an earlier process with the same name counts
// too.
type Node struct {
	Name    string
	Address gossip.Address
	Started time.Time
	Ahead   time.Duration // how far the node's clock is ahead of the harness's
	// Joins is set for nodes that the user wrote. Their reports and generations may mean anything, so
	// such a node counts as joined when this time has passed since its start.
	Joins time.Duration
}

// JoinTime returns [Node.Joins] for a cluster with so many nodes now: a cycle of rounds, and at most
// five times T_fail.
func JoinTime(s harness.ClusterSpec, nodes int) time.Duration {
	return min(time.Duration(nodes+1)*s.Timing.Gossip, 5*s.Timing.Fail)
}

// Missing lists for each node the others that it has not heard of since they were started. A node's
// own state must be new, too. Otherwise the report comes from an earlier process. Generations are
// whole seconds, so start times are rounded down to seconds. Missing does not ask what nodes know that
// the user wrote.
func (c Collected) Missing(running []Node) map[string][]string {
	missing := map[string][]string{}
	for _, n := range running {
		if n.Joins > 0 {
			continue
		}
		known := c[n.Address]
		for _, other := range running {
			generation, ok := known[other.Address]
			if !ok || other.Joins == 0 && generation < other.Started.Add(other.Ahead).Unix() {
				missing[n.Name] = append(missing[n.Name], other.Name)
			}
		}
	}
	return missing
}

// Joined lists for each running node the others that it has not heard of. It makes the monitor
// collect the nodes' states and reads them. After HearAgain, only later news counts. Without a monitor, Joined
// asks the nodes themselves.
func (s *Servers) Joined(ctx context.Context) (map[string][]string, error) {
	if s.Monitor.HostPort == "" {
		return s.Strangers(ctx)
	}
	collected, text, err := s.collect(ctx)
	if err != nil {
		return nil, err
	}
	running := s.Processes.Running()
	missing := collected.Missing(running)
	for _, n := range running {
		if time.Since(n.Started) < n.Joins {
			missing[n.Name] = []string{"all others for long enough"}
		}
	}
	if s.renewal != nil {
		err = s.renewal.look(text, running, missing)
	}
	return missing, err
}

// Digests returns the versions in each node's last state map, and lists the running nodes that the user wrote.
func (s *Servers) Digests(ctx context.Context) (_ map[gossip.Address]gossip.Digest, own []string, _ error) {
	_, text, err := s.collect(ctx)
	if err != nil {
		return nil, nil, err
	}
	for _, n := range s.Processes.Running() {
		if n.Joins > 0 {
			own = append(own, n.Name)
		}
	}
	digests, err := statesfile.Digests(text)
	return digests, own, err
}

// collect makes the monitor write states.json, and reads the file.
func (s *Servers) collect(ctx context.Context) (collected Collected, text []byte, err error) {
	if err := s.Processes.RemoveStates(ctx); err != nil {
		return nil, nil, fmt.Errorf("collect: %w", err)
	}
	if err := s.Processes.Menu(ctx, "collect"); err != nil {
		return nil, nil, fmt.Errorf("collect: %w", err)
	}
	err = Poll(ctx, "the monitor to collect", func() (bool, error) {
		if err := s.Processes.Ended(); err != nil {
			return false, err
		}
		if text, err = s.Processes.ReadStates(ctx); err != nil {
			return false, err
		}
		collected, err = statesfile.Generations(text)
		return err == nil, nil // an error means that the file is missing or incomplete
	})
	return collected, text, err
}
