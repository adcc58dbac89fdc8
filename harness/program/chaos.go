package program

import (
	"io"

	"gossiprpc/harness/internal/commands"
)

type chaos struct {
	Hunt   commandWithoutArguments `cmd:"" default:"withargs" help:"Simulate random faults, to find bugs in a detector."`
	Small  commandWithoutArguments `cmd:"" help:"Simulate every short sequence of faults on 1 to 4 nodes."`
	Replay chaosReplayCommand      `cmd:"" help:"Repeat a failure that chaos has saved."`
}

// Help returns the text that --help adds.
func (chaos) Help() string {
	return `Chaos checks that every dead node is detected, and that no healthy node is declared failed without cause.
It saves each failing sequence of faults in runs/chaos. Without a subcommand, it runs hunt, with the flags below.

Examples:
  gossiprpc chaos --protocol swim --seeds 1-200    200 random sequences
  gossiprpc chaos replay runs/chaos/7.json         repeat a saved failure`
}

type chaosReplayCommand struct {
	File string `arg:"" help:"The saved sequence of faults, such as runs/chaos/7.json."`
}

// Run runs the plan.
func (c chaosReplayCommand) Run(out io.Writer) error { return commands.ChaosReplay(out, c.File) }
