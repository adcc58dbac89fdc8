package program

import (
	"context"
	"io"

	"gossiprpc/harness/tasks"
)

type course struct {
	Port int `placeholder:"N" help:"A port on this machine. Without it: 8642, or any if that is taken."`
}

// Help returns the text that --help adds.
func (course) Help() string {
	return `It prints an address on this machine. Add #lesson=3 for a lesson, and &type=large for a projector.

Examples:
  gossiprpc course
  gossiprpc course --port 8080
  gossiprpc site DIR     the same as files, to host or to hand out`
}

// Run serves the course until Ctrl-C.
func (c course) Run(ctx context.Context, out io.Writer) error { return tasks.Course(ctx, out, c.Port) }
