package program

import (
	"context"
	"io"
	"os"
	"strings"

	"gossiprpc/harness/tasks"
	"gossiprpc/harness/tasks/settings"
)

type compare struct {
	What     []string `arg:"" name:"contestant or run" help:"Failure detectors to measure, such as rr, brr+emission and swim. Or two folders of runs to show."`
	Details  bool     `help:"Also print a table for each condition, with intervals and differences."`
	Settings any      `embed:""`
}

// Help implements kong's HelpProvider.
func (compare) Help() string {
	return `Examples:
  gossiprpc compare random brr swim --nodes 32          # time, mistakes and traffic of three detectors
  gossiprpc compare brr swim --conditions power,lossy   # only two columns of the table
  gossiprpc compare brr swim --details                  # also intervals, and differences over the same seeds
  gossiprpc compare brr brr+phi:1 brr+emission          # other detectors and rules of freshness
  gossiprpc compare rr scrr --nodes 128 --agree off     # by the monitor alone, in a tenth of the time
  gossiprpc compare brr memberlist                      # also in real time; needs Go
  gossiprpc compare brr memberlist --backend docker     # the same in containers
  gossiprpc compare redis erlang:net-ticktime=8s ./mine # other systems, and a folder with a program of yours
  gossiprpc compare library library:speed=2 swim --conditions power,hang   # what patience costs
  gossiprpc compare runs/ONE runs/OTHER                 # two runs side by side in a browser`
}

// contest measures failure detectors. Programs that are built with the tag light do not have it.
var contest = func(context.Context, io.Writer, []string, []string) error {
	return settings.Wrongf("this build only shows two runs; `go run ./harness/gossiprpc compare` measures failure detectors")
}

// Run shows two runs until Ctrl-C, or measures failure detectors.
func (c compare) Run(ctx context.Context, out io.Writer) error {
	if len(c.What) == 2 && (isRun(c.What[0]) || isRun(c.What[1])) {
		if flags := settings.Given(c.Settings); len(flags) > 0 {
			return settings.Wrongf("%s: only for measurements, not to show two runs", strings.Join(flags, " "))
		}
		return tasks.LabOpen(ctx, out, c.What[0], c.What[1])
	}
	environ := given(c.Settings)
	if c.Details {
		environ = append(environ, "--details=on")
	}
	return contest(ctx, out, environ, c.What)
}

// isRun reports whether an argument is the folder of a run, or would be one if it existed.
func isRun(argument string) bool {
	if settings.IsContestant(argument) {
		return false
	}
	info, err := os.Stat(argument)
	return err == nil && info.IsDir() || strings.ContainsAny(argument, `/\`)
}
