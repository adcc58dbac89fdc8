package program

import (
	"context"
	"io"

	"gossiprpc/harness/internal/commands"
	"gossiprpc/harness/internal/commands/settings"
)

type scenarioCommand struct {
	Script   string `arg:"" help:"A script file, the name of a built-in script, or one of all, extra and words."`
	Details  bool   `help:"Also print each step, all metrics, and the Python original's published times."`
	Settings any    `embed:""`
}

// Help returns the text that --help adds.
func (scenarioCommand) Help() string {
	return `A scenario is a script that starts a cluster, injects faults, and checks which nodes are declared failed.

The four gossip protocols differ in which peer a node calls in each round: random, rr (round robin),
brr (binary round robin) and scrr (round robin with a sequence check).

Exit codes: 0 pass, 1 fail, 2 unknown (the run could not be judged) or wrong use.

Examples:
  gossiprpc scenario single --protocol rr    one node dies
  gossiprpc scenario simultaneous            two die at once
  gossiprpc scenario revive                  a dead node comes back
  gossiprpc scenario all --backend sim       all three for each protocol
  gossiprpc scenario extra                   partitions, pauses and more
  gossiprpc scenario my-script.txt           a script of your own
  gossiprpc scenario words                   the script language`
}

// Run runs the script.
func (p scenarioCommand) Run(ctx context.Context, out io.Writer) error {
	in := withDetails(given(p.Settings), p.Details)
	switch p.Script {
	case "words":
		return commands.Words(out)
	case "all":
		return in.Run(ctx, out, "scenario:all", commands.PlayAll)
	case "extra":
		return in.Run(ctx, out, "scenario:extra", commands.PlayExtra)
	}
	return commands.PlayScript(ctx, out, in, p.Script)
}

// withDetails adds the flag --details to the settings, if the user has given it.
func withDetails(in settings.Input, details bool) settings.Input {
	if details {
		return in.With("--details", "on")
	}
	return in
}
