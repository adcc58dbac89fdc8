package docker

import (
	"context"
	"fmt"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/contestant"
)

// Contestant starts clusters of another system. They have no monitor and no provider: the verdicts are those of the
// members.
type Contestant struct {
	On     *Backend // On.OwnImage is the image with the other system
	Folder *contestant.Contestant
}

// Name returns "docker".
func (c Contestant) Name() string { return c.On.Name() }

// Cannot implements [harness.Limited].
func (c Contestant) Cannot() []string { return append(c.On.Cannot(), harness.Monitor) }

// System implements [harness.Foreign].
func (c Contestant) System() (string, time.Duration) { return c.Folder.String(), c.Folder.Patience() }

// Start implements [harness.Backend].
func (c Contestant) Start(ctx context.Context, s harness.ClusterSpec) (harness.Cluster, error) {
	if !s.Protocol.Decides() {
		return nil, fmt.Errorf("%s: %s has its own protocol, want $PROTOCOL after the number of nodes", s.Protocol.Name,
			c.Folder.Title)
	}
	s.Judges = harness.NodesAlone
	return c.On.start(ctx, s, c.Folder)
}
