package program

import (
	"context"
	"io"

	"gossiprpc/harness/tasks"
)

type chaos struct {
	Hunt   hunt       `cmd:"" default:"withargs" help:"Play random faults, drawn from seeds. The default."`
	Small  smallPlans `cmd:"" help:"Play every short plan on every cluster of one to four nodes."`
	Replay chaosPlan  `cmd:"" help:"Play a plan that chaos has stored."`
}

type hunt struct {
	Settings any `embed:""`
}

// Run plays the seeds.
func (h hunt) Run(ctx context.Context, out io.Writer) error {
	return given(h.Settings).Run(ctx, out, "chaos", tasks.PlaySeeds)
}

type smallPlans struct {
	Settings any `embed:""`
}

// Run plays the plans.
func (s smallPlans) Run(ctx context.Context, out io.Writer) error {
	return given(s.Settings).Run(ctx, out, "chaos:small", tasks.PlaySmall)
}

type chaosPlan struct {
	File string `arg:"" help:"The plan, such as runs/chaos/7.json."`
}

// Run plays the plan.
func (c chaosPlan) Run(out io.Writer) error { return tasks.ChaosReplay(out, c.File) }
