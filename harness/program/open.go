package program

import (
	"context"
	"io"

	"gossiprpc/harness/tasks"
)

type open struct {
	Folder string `arg:"" name:"run" help:"Folder of the run, which a scenario creates under runs."`
}

// Run shows the run until Ctrl-C.
func (o open) Run(ctx context.Context, out io.Writer) error { return tasks.LabOpen(ctx, out, o.Folder) }
