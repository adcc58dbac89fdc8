package program

import (
	"context"
	"io"
	"strings"

	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/support/targets"
)

type measureScript struct {
	Script   string   `arg:"" help:"A script file, a built-in script such as single, or all for the three test cases."`
	Vary     []string `sep:"none" placeholder:"NAME=A,B" help:"Try each value of a setting or script variable. May be repeated."`
	Plot     []string `placeholder:"NAME" help:"Metrics to plot, by their names in the CSV files, or all. Default: those that answer the script's question."`
	Title    string   `placeholder:"TEXT" help:"Title of the plot. Default: the name of the script."`
	Details  bool     `help:"Also explain the metrics of the table."`
	Sources  sources  `embed:""`
	Settings any      `embed:""`
}

// sources has the flag with which the command of an experiment's row gives that row's result at any later time.
type sources struct {
	FlagsOnly bool `help:"Ignore the settings in environment variables, and the intervals in config_files."`
}

func (s sources) given(flags any) settings.Input {
	if s.FlagsOnly {
		return given(flags).With("--flags-only", "on")
	}
	return given(flags)
}

// Help returns the text that --help adds.
func (measureScript) Help() string {
	return `Measure runs the script several times for every combination of the --vary values. Your flags override the
script's cluster line, and --vary overrides everything.
It prints means with 95 % confidence intervals, and writes CSV files and a figure. The first
--vary is the figure's x axis, the second gives its lines, and further ones its panels. Earlier results move to
figures/earlier. After Ctrl-C, it saves the runs that have finished.

"measure all" runs the three test cases, for each gossip protocol unless you choose some.

--vary takes a $VARIABLE of the script, a parameter of the detector, or one of these settings: ` +
		strings.Join(targets.Varied(), ", ") + `. With align=off, each node times its rounds from its own start.

--rerun-seed repeats one run, and keeps its folder below runs for the commands open and replay.

--loss drops only messages between nodes. To drop the monitor's too, as compare does, add the line
"network servers lose 10%" to the script.

Examples:
  gossiprpc measure all --vary nodes=8,16,32        # the original's study
  gossiprpc measure single --vary fail=5s,10s,20s --vary nodes=8,32
  gossiprpc measure revive --vary nodes=8,16 --plot results_txt_s,verdict_s
  gossiprpc measure mine.txt --vary protocol=random,swim --vary loss=0,10%
  gossiprpc measure mine.txt --vary pause=2s,20s    # sets the script's $PAUSE
  gossiprpc measure mine.txt --vary fail=5s,10s --title "Our cluster"
  gossiprpc measure single --rerun-seed 7           # to look at that run
  gossiprpc measure single --protocol memberlist --backend docker --repeat 3
  gossiprpc measure single --monitor off --backend kubernetes --repeat 3`
}

// sweepTask measures a script. Programs that are built with the tag light do not have it.
var sweepTask = func(context.Context, io.Writer, settings.Input, string, []string, []string, string) error {
	return settings.Wrongf("this build cannot draw plots; `go run ./harness/gossiprpc measure` can")
}

// Run measures the script.
func (m measureScript) Run(ctx context.Context, out io.Writer) error {
	return sweepTask(ctx, out, withDetails(m.Sources.given(m.Settings), m.Details), m.Script, m.Vary, m.Plot, m.Title)
}
