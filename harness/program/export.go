package program

import (
	"context"
	"io"

	"gossiprpc/harness/tasks"
)

type export struct {
	Folder string `arg:"" name:"run" help:"Folder of the run. The HTML file is written there."`
}

// Run writes the page.
func (e export) Run(ctx context.Context, out io.Writer) error {
	return tasks.LabExport(ctx, out, e.Folder)
}
