package program

import (
	"context"
	"io"

	"gossiprpc/harness/internal/commands"
)

type course struct {
	Port int `placeholder:"N" help:"Serve the course on this port. Default: 8642, or a free one if that is taken."`
}

// Help returns the text that --help adds.
func (course) Help() string {
	return `Open the printed address in a browser.
Append #lesson=3 to jump to a lesson, and &type=large for a projector.

Examples:
  gossiprpc course
  gossiprpc course --port 8080
  gossiprpc site DIR     the same as files, to host or to hand out`
}

// Run serves the course until Ctrl-C.
func (c course) Run(ctx context.Context, out io.Writer) error {
	return commands.Course(ctx, out, c.Port)
}
