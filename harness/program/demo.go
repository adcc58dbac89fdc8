package program

import (
	"context"
	"io"

	"gossiprpc/harness/internal/commands"
)

type demo struct {
	Details  bool `help:"Also print each step, all metrics, and the Python original's published times."`
	Settings any  `embed:""`
}

// Help returns the text that --help adds.
func (demo) Help() string {
	return `The demo runs three test cases in one cluster: one node dies, two die at once, and one comes back.
It takes about a minute.

Examples:
  gossiprpc demo
  gossiprpc demo --speed 5 --protocol rr
  gossiprpc demo --python-nodes local
  gossiprpc demo --key new --backend ssh --hosts lab1,lab2,user@lab3
  SPEED=5 gossiprpc demo`
}

// Run runs the demo.
func (d demo) Run(ctx context.Context, out io.Writer) error {
	return withDetails(given(d.Settings), d.Details).Run(ctx, out, "demo", commands.PlayDemo)
}
