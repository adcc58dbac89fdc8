package program

import (
	"io"

	"gossiprpc/harness/tasks"
)

type chaos struct {
	Hunt   planned   `cmd:"" default:"withargs" help:"Play random faults, drawn from seeds. The default."`
	Small  planned   `cmd:"" help:"Play every short plan on every cluster of one to four nodes."`
	Replay chaosPlan `cmd:"" help:"Play a plan that chaos has stored."`
}

type chaosPlan struct {
	File string `arg:"" help:"The plan, such as runs/chaos/7.json."`
}

// Run plays the plan.
func (c chaosPlan) Run(out io.Writer) error { return tasks.ChaosReplay(out, c.File) }
