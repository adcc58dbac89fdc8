package program

import (
	"context"
	"io"
	"os"
	"strings"

	"gossiprpc/harness/internal/commands"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/detectors"
)

type compare struct {
	What     []string `arg:"" name:"detector or run" help:"Failure detectors to measure, or the folders of two runs."`
	Details  bool     `help:"Also print a table for each fault, with confidence intervals."`
	Sources  sources  `embed:""`
	Settings any      `embed:""`
}

// Help implements kong's HelpProvider.
func (compare) Help() string {
	return `Compare prints each detector's detection time, false failures and network traffic.

Protocols: ` + detectors.Allowed() + `. docs/SCENARIOS.md explains each, and docs/ADD-A-PROTOCOL.md has the format of
such a folder.

A variant adds options to a name: +phi learns the timeout from earlier heartbeats, and +phi:1 does so with the
threshold 1. +emission dates a relayed heartbeat from when it was sent. :speed=2 halves the intervals of one detector.
Some detectors have parameters of their own, as in redis:node-timeout=5s; a wrong name gets a list of the valid ones.

--heartbeat, --gossip and --fail set the time between heartbeats, the time between gossip rounds and the failure timeout
for all detectors that can use them.

Each gossip protocol gets two rows: one in which a monitor declares failures, and one in which the nodes vote.

Examples:
  gossiprpc compare random brr swim --nodes 32       # three detectors
  gossiprpc compare brr swim --conditions power,link # only two faults
  gossiprpc compare brr brr+phi:1 brr+emission       # variants of brr
  gossiprpc compare rr scrr --nodes 128 --agree off  # only with a monitor
  gossiprpc compare brr memberlist                   # runs real processes
  gossiprpc compare brr memberlist --backend docker  # in containers
  gossiprpc compare redis:node-timeout=5s ./mine     # other systems
  gossiprpc compare library library:speed=2          # halved intervals
  gossiprpc compare swim --rerun-seed 7              # keeps runs for open
  gossiprpc compare runs/ONE runs/OTHER              # two runs in a browser`
}

// contest measures failure detectors. Programs that are built with the tag light do not have it.
var contest = func(context.Context, io.Writer, settings.Input, []string) error {
	return settings.Wrongf("this build only shows two runs; `go run ./harness/gossiprpc compare` measures failure detectors")
}

// Run shows two runs until Ctrl-C, or measures failure detectors.
func (c compare) Run(ctx context.Context, out io.Writer) error {
	if len(c.What) == 2 && (isRun(c.What[0]) || isRun(c.What[1])) {
		if flags := (settings.Input{}).WithFlags(c.Settings).Typed(); len(flags) > 0 {
			return settings.Wrongf("%s: only for measurements, not to show two runs", strings.Join(flags, " "))
		}
		return commands.LabOpen(ctx, out, c.What[0], c.What[1])
	}
	return contest(ctx, out, withDetails(c.Sources.given(c.Settings), c.Details), c.What)
}

// isRun reports whether an argument is the folder of a run, or would be one if it existed.
func isRun(argument string) bool {
	if settings.IsContestant(argument) {
		return false
	}
	info, err := os.Stat(argument)
	return err == nil && info.IsDir() || strings.ContainsAny(argument, `/\`)
}
