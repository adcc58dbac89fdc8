// Package inject turns the faults of scripts and trials into calls on a cluster.
package inject

import (
	"context"
	"fmt"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/script/timeline"
)

// Target is the least that a cluster must offer. Other faults need a [harness.Cluster], or one of its extensions.
type Target interface {
	Kill(ctx context.Context, names ...string) error
	Pause(ctx context.Context, names ...string) error
	Resume(ctx context.Context, names ...string) error
}

// Apply carries out an action. If the action is about single links, Apply changes those in links, at the same instant.
func Apply(ctx context.Context, t Target, a timeline.Action, links ...harness.Link) error {
	cluster, _ := t.(harness.Cluster)
	unplugging, _ := t.(harness.Unplugging)
	leaving, _ := t.(harness.Leaving)
	cutting, _ := t.(harness.Cutting)
	switch v := a.Verb; {
	case v == timeline.Kill:
		return t.Kill(ctx, a.Processes...)
	case v == timeline.Pause:
		return t.Pause(ctx, a.Processes...)
	case v == timeline.Resume:
		return t.Resume(ctx, a.Processes...)
	case cluster == nil:
	case v == timeline.Interrupt:
		return cluster.Interrupt(ctx, a.Processes...)
	case v == timeline.Unplug && unplugging != nil:
		return unplugging.Unplug(ctx, a.Processes...)
	case v == timeline.Leave && leaving != nil:
		return leaving.Leave(ctx, a.Processes...)
	case v == timeline.Partition || v == timeline.Reunite:
		return cluster.Partition(ctx, a.Written()...)
	case v == timeline.Heal:
		if err := cluster.Heal(ctx); err != nil || a.Share == 0 {
			return err
		}
		return cluster.Loss(ctx, a.Share)
	case v == timeline.Loss && len(a.From)+len(a.To) == 0:
		return cluster.Loss(ctx, a.Share)
	case (v == timeline.Loss || v == timeline.Cut || v == timeline.Mend) && cutting != nil:
		return cutting.Drop(ctx, a.Share, links...)
	}
	return fmt.Errorf("%s: %w", a.Verb, harness.ErrUnsupported)
}
