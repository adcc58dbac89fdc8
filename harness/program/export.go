package program

import (
	"context"
	"io"

	"github.com/alecthomas/kong"

	"gossiprpc/harness/internal/commands"
)

type export struct {
	Folders []string `arg:"" name:"run" help:"Folder of the run. The HTML file is written there."`
}

// Help returns the text that --help adds.
func (export) Help() string { return severalRuns }

// Run writes the page.
func (e export) Run(ctx context.Context, out io.Writer, line *kong.Context) error {
	run, err := newestRun(line.Stderr, e.Folders)
	if err != nil {
		return err
	}
	return commands.LabExport(ctx, out, run)
}
