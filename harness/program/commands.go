// Package program has the commands of gossiprpc. Other modules call [Main] to get the whole lab with their own
// failure detectors.
//
// Each command has a file of its own. commands.go lists them.
package program

import (
	"github.com/alecthomas/kong"

	"gossiprpc/harness/measure/advise"
	"gossiprpc/harness/tasks/settings"
)

type commands struct {
	Course   course        `cmd:"" help:"Learn in a browser how gossip finds failures: predict, run, understand."`
	Demo     demo          `cmd:"" help:"Play three test cases: one node dies, two die at once, one comes back."`
	Lab      labPage       `cmd:"" help:"Start a cluster and show it in a browser, with buttons to kill and restart nodes."`
	Scenario play          `cmd:"" help:"Run test cases, or a script of your own."`
	Check    checkNode     `cmd:"" help:"Check a node that you wrote, step by step, and explain the first mistake."`
	Open     open          `cmd:"" help:"Show a run in a browser."`
	Compare  compare       `cmd:"" help:"Measure failure detectors under the same faults, or show two runs in a browser."`
	Measure  measureScript `cmd:"" help:"Play a script with several settings and seeds, and make a table and a plot."`
	Advise   giveAdvice    `cmd:"" help:"Say which protocol and intervals suit your cluster."`
	Export   export        `cmd:"" help:"Write a page that shows a run without a server."`
	Replay   replay        `cmd:"" help:"Ask why a node was declared failed, or what a node knew; or check a run's records."`
	New      begin         `cmd:"" help:"Begin a failure detector of your own in Go, or a node in Python or Ruby."`
	Grade    gradeAll      `cmd:"" help:"Check the nodes of a whole class, and make a table."`
	Chaos    chaos         `cmd:"" help:"Play random faults in virtual time, and look for a wrong verdict."`
	Site     site          `cmd:"" help:"Write a web site that simulates clusters in the visitor's browser."`
	Key      newKey        `cmd:"" help:"Make a key that locks a cluster."`
	CA       ca            `cmd:"" name:"ca" help:"Make certificates for the processes of a cluster."`
	Node     runNode       `cmd:"" passthrough:"" help:"Run one node of a cluster."`
	Monitor  runMonitor    `cmd:"" passthrough:"" help:"Run the monitor of a cluster."`
	Provider runProvider   `cmd:"" passthrough:"" help:"Run the provider, which has the member list."`
	Settings settingsTable `cmd:"" hidden:""`
	Examine  examine       `cmd:"" hidden:""`
	Confine  confine       `cmd:"" hidden:"" passthrough:""`
	Version  version       `cmd:"" help:"Print the version."`

	Completion completion       `cmd:"" help:"Print a completion script for bash, zsh or fish."`
	AsFlag     kong.VersionFlag `name:"version" help:"Print the version."`
}

// newCommands returns the commands. Each has the settings of a mage target as flags.
func newCommands() *commands {
	of := settings.Flags
	return &commands{
		Demo:     demo{Settings: of("demo")},
		Lab:      labPage{of("lab")},
		Scenario: play{Settings: of("scenario:run")},
		Check:    checkNode{Settings: of("check")},
		Compare:  compare{Settings: of("compare")},
		Measure:  measureScript{Settings: of("measure")},
		Advise:   giveAdvice{Settings: of(advise.Target)},
		Grade:    gradeAll{Settings: of("check")},
		Chaos:    chaos{Hunt: hunt{of("chaos")}, Small: smallPlans{of("chaos:small")}},
	}
}
