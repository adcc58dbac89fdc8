package program

import (
	"context"
	"io"

	"gossiprpc/harness/internal/commands"
)

type checkNode struct {
	Command  string `arg:"" optional:"" help:"Your program, its folder, or its command. The default is $NODE."`
	JSON     bool   `name:"json" help:"Print the result as JSON."`
	Until    int    `help:"Stop after this step of the check. Default: all steps." placeholder:"STEP"`
	Settings any    `embed:""`
}

// Help returns the text that --help adds.
func (checkNode) Help() string {
	return `Check starts your node and tests it in steps. docs/OWN-NODE.md describes the steps and the placeholders.

Examples:
  gossiprpc check my-node/node.py
  gossiprpc check --protocol rr --until 3 my-node
  gossiprpc check './node {port} {seed} {monitor} {provider}'

The check is five times as fast if the command also takes {heartbeat}, {gossip} and {fail}.

Exit codes: 0 all steps passed, 1 a step has failed, 2 no clear result or wrong use.`
}

// Run checks the program.
func (c checkNode) Run(ctx context.Context, out io.Writer) error {
	o := commands.CheckOptions{Command: c.Command, Until: c.Until, JSON: c.JSON}
	return given(c.Settings).Run(ctx, out, "check", o.Run)
}
