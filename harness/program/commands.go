// Package program has the commands of gossiprpc. Other modules call [Main] to get the whole lab with their own
// failure detectors.
//
// Each command has a file of its own, and commands.go lists them.
package program

import (
	"context"
	"io"

	"github.com/alecthomas/kong"

	"gossiprpc/harness/measure/advise"
	"gossiprpc/harness/tasks"
	"gossiprpc/harness/tasks/settings"
)

type commands struct {
	Demo     demo    `cmd:"" group:"test" help:"Play the three test cases in one cluster: about a minute."`
	Scenario play    `cmd:"" group:"test" help:"Run a test case, or a script of your own."`
	Lab      labPage `cmd:"" group:"test" help:"Kill and restart nodes in a browser."`

	Open   open   `cmd:"" group:"see" help:"Show a run in a browser."`
	Replay replay `cmd:"" group:"see" help:"Ask why a node was declared failed, or check a run's records."`
	Export export `cmd:"" group:"see" help:"Write a page that shows a run without a server."`

	Course course    `cmd:"" group:"learn" help:"Learn in a browser how gossip finds failures."`
	New    begin     `cmd:"" group:"learn" help:"Begin a detector in Go, or a node in Python or Ruby."`
	Check  checkNode `cmd:"" group:"learn" help:"Check a node that you wrote, and explain its first mistake."`
	Grade  gradeAll  `cmd:"" group:"learn" help:"Check the nodes of a whole class, and make a table."`
	Site   site      `cmd:"" group:"learn" help:"Write a web site that simulates clusters in the browser."`

	Compare compare       `cmd:"" group:"measure" help:"Measure detectors under the same faults, or show two runs."`
	Measure measureScript `cmd:"" group:"measure" help:"Play a script with several settings, and plot the means."`
	Advise  giveAdvice    `cmd:"" group:"measure" help:"Say which protocol and intervals suit your cluster."`
	Chaos   chaos         `cmd:"" group:"measure" help:"Play random faults in virtual time, and look for a wrong verdict."`

	Node     runNode     `cmd:"" group:"run" passthrough:"" help:"Run one node of a cluster."`
	Monitor  runMonitor  `cmd:"" group:"run" passthrough:"" help:"Run the monitor of a cluster."`
	Provider runProvider `cmd:"" group:"run" passthrough:"" help:"Run the provider, which has the member list."`
	Key      newKey      `cmd:"" group:"run" help:"Make a key that locks a cluster."`
	CA       ca          `cmd:"" group:"run" name:"ca" help:"Make certificates for the processes of a cluster."`

	Settings settingsTable `cmd:"" hidden:""`
	Examine  examine       `cmd:"" hidden:""`
	Confine  confine       `cmd:"" hidden:"" passthrough:""`
	Version  version       `cmd:"" group:"other" help:"Print the version."`

	Completion completion       `cmd:"" group:"other" help:"Print a completion script for bash, zsh or fish."`
	AsFlag     kong.VersionFlag `name:"version" help:"Print the version."`
}

// planned is a command that has only settings.
type planned struct {
	Settings any `embed:""`
	target   string
	do       settings.Command
}

// Run runs the command with its plan.
func (p planned) Run(ctx context.Context, out io.Writer) error {
	return given(p.Settings).Run(ctx, out, p.target, p.do)
}

// newCommands returns the commands. Each has the settings of a mage target as flags.
func newCommands() *commands {
	of := settings.Flags
	plan := func(target string, do settings.Command) planned { return planned{of(target), target, do} }
	return &commands{
		Demo:     demo{Settings: of("demo")},
		Lab:      labPage{plan("lab", tasks.ServeLab)},
		Scenario: play{Settings: of("scenario:run")},
		Check:    checkNode{Settings: of("check")},
		Compare:  compare{Settings: of("compare")},
		Measure:  measureScript{Settings: of("measure")},
		Advise:   giveAdvice{Settings: of(advise.Target)},
		Grade:    gradeAll{Settings: of("check")},
		Chaos:    chaos{Hunt: plan("chaos", tasks.PlaySeeds), Small: plan("chaos:small", tasks.PlaySmall)},
	}
}
