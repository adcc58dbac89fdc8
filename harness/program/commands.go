// Package program is the command line of gossiprpc, as a library. Use it to build a gossiprpc that also has your own
// failure detector, which is a [gossiprpc/gossipnode/door.Kind]:
//
//	func main() { os.Exit(program.Main(mine)) }
//
// The commands then accept the detector's name as a protocol, as in "go run . compare mine swim".
// "gossiprpc new detector mine" creates such a program.
package program

import (
	"context"
	"io"

	"github.com/alecthomas/kong"

	"gossiprpc/harness/internal/commands"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/experiments/advise"
)

// commandTree lists all commands. Each has its own file.
type commandTree struct {
	Demo     demo            `cmd:"" group:"test" help:"Kill and restart nodes, and watch the cluster notice."`
	Scenario scenarioCommand `cmd:"" group:"test" help:"Run a test case, or a script of your own."`
	Lab      labCommand      `cmd:"" group:"test" help:"Start a cluster, and kill and restart nodes in a browser."`

	Open   openCommand `cmd:"" group:"see" help:"Show a finished run in a browser."`
	Replay replay      `cmd:"" group:"see" help:"Explain why a node was declared failed, or replay a run."`
	Export export      `cmd:"" group:"see" help:"Save a run as one HTML file that needs no server."`

	Course course      `cmd:"" group:"learn" help:"Learn in a browser how gossip finds failures."`
	New    newCommand  `cmd:"" group:"learn" help:"Create starter code for a detector or a node of your own."`
	Check  checkNode   `cmd:"" group:"learn" help:"Check a node that you wrote, and explain its first mistake."`
	Grade  gradeAll    `cmd:"" group:"learn" help:"Check the nodes of a whole class, and list the results."`
	Site   siteCommand `cmd:"" group:"learn" help:"Write the course and the simulator as a static web site."`

	Compare compare       `cmd:"" group:"measure" help:"Compare detectors under the same faults, or show two runs."`
	Measure measureScript `cmd:"" group:"measure" help:"Run a script with several settings, and plot the results."`
	Advise  adviseCommand `cmd:"" group:"measure" help:"Recommend a protocol and intervals for your cluster."`
	Chaos   chaos         `cmd:"" group:"measure" help:"Simulate many faults, to find bugs in a detector."`

	Node     runNode     `cmd:"" group:"run" passthrough:"" help:"Run one node of a cluster."`
	Monitor  runMonitor  `cmd:"" group:"run" passthrough:"" help:"Run the monitor, which declares nodes failed."`
	Provider runProvider `cmd:"" group:"run" passthrough:"" help:"Run the provider, which keeps the member list."`
	Key      newKey      `cmd:"" group:"run" help:"Create a key that authenticates and encrypts a cluster."`
	CA       caCommand   `cmd:"" group:"run" name:"ca" help:"Create TLS certificates for a cluster."`

	Settings settingsTable `cmd:"" hidden:""`
	Examine  examine       `cmd:"" hidden:""`
	Confine  confine       `cmd:"" hidden:"" passthrough:""`
	Version  version       `cmd:"" group:"other" help:"Print the version."`

	Completion completion       `cmd:"" group:"other" help:"Print a completion script for bash, zsh or fish."`
	AsFlag     kong.VersionFlag `name:"version" help:"Print the version."`
}

// commandWithoutArguments is a command that has only settings.
type commandWithoutArguments struct {
	Settings any `embed:""`
	target   string
	do       settings.Command
}

// Run runs the command with its settings.
func (p commandWithoutArguments) Run(ctx context.Context, out io.Writer) error {
	return given(p.Settings).Run(ctx, out, p.target, p.do)
}

// newCommands returns the commands. Each has the settings of a mage target as flags.
func newCommands() *commandTree {
	of := settings.Flags
	command := func(target string, do settings.Command) commandWithoutArguments {
		return commandWithoutArguments{of(target), target, do}
	}
	return &commandTree{
		Demo:     demo{Settings: of("demo")},
		Lab:      labCommand{command("lab", commands.ServeLab)},
		Scenario: scenarioCommand{Settings: of("scenario:run")},
		Check:    checkNode{Settings: of("check")},
		Compare:  compare{Settings: of("compare")},
		Measure:  measureScript{Settings: of("measure")},
		Advise:   adviseCommand{Settings: of(advise.Target)},
		Grade:    gradeAll{Settings: of("check")},
		Chaos:    chaos{Hunt: command("chaos", commands.PlaySeeds), Small: command("chaos small", commands.PlaySmall)},
	}
}
