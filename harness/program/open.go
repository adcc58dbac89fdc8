package program

import (
	"context"
	"io"

	"github.com/alecthomas/kong"

	"gossiprpc/harness/internal/commands"
)

type openCommand struct {
	Folders []string `arg:"" name:"run" help:"Folder of the run, which a scenario creates under runs."`
}

// Help returns the text that --help adds.
func (openCommand) Help() string { return severalRuns }

// Run shows the run until Ctrl-C.
func (o openCommand) Run(ctx context.Context, out io.Writer, line *kong.Context) error {
	run, err := newestRun(line.Stderr, o.Folders)
	if err != nil {
		return err
	}
	return commands.LabOpen(ctx, out, run)
}
