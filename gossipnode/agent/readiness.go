package agent

import (
	"cmp"
	"context"
	"fmt"
	"sync/atomic"
	"time"
)

// mismatchFor is how long, in T_fail, a call with the wrong key keeps a lone node unready. A node without peers calls
// a seed less and less often.
const mismatchFor = 15

// Readiness returns a readiness probe, whose error says why the node is not ready. A node is ready if it has joined a
// cluster, or is the first node of one. Once the probe has seen it join, it stays ready whatever happens to its peers,
// so that a rollout can replace them.
func (a *Agent) Readiness() func(context.Context) error {
	var joined atomic.Bool
	return func(ctx context.Context) error {
		why, err := a.host.Look(ctx, func(time.Time) error {
			if a.node.Joined() {
				joined.Store(true)
			}
			if a.node.ListedAlone() {
				return nil
			}
			return cmp.Or(a.config.Gate.KeyMismatch(mismatchFor*a.config.Timing.Fail), a.node.MayBeAlone())
		})
		if err != nil {
			return fmt.Errorf("the node does not answer: %w", err)
		}
		if why != nil && !joined.Load() {
			return fmt.Errorf("the node has not joined: %w", why)
		}
		return nil
	}
}
