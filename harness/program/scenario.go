package program

import (
	"context"
	"io"

	"gossiprpc/harness/tasks"
	"gossiprpc/harness/tasks/settings"
)

type play struct {
	Script   string `arg:"" help:"A file, a script that comes with the program, all, extra, or words."`
	Details  bool   `help:"Also print each step, the times of the original, and all measures."`
	Settings any    `embed:""`
}

// Help returns the text that --help adds.
func (play) Help() string {
	return `Examples:
  gossiprpc scenario single --protocol rr    one node dies
  gossiprpc scenario simultaneous            two die at once
  gossiprpc scenario revive                  a dead node comes back
  gossiprpc scenario all --backend sim       all three for each protocol
  gossiprpc scenario extra                   the other scripts
  gossiprpc scenario my-script.txt           a script of your own
  gossiprpc scenario words                   the script language`
}

// Run runs the script.
func (p play) Run(ctx context.Context, out io.Writer) error {
	in := withDetails(given(p.Settings), p.Details)
	switch p.Script {
	case "words":
		return tasks.Words(out)
	case "all":
		return in.Run(ctx, out, "scenario:all", tasks.PlayAll)
	case "extra":
		return in.Run(ctx, out, "scenario:extra", tasks.PlayExtra)
	}
	return tasks.PlayScript(ctx, out, in, p.Script)
}

// withDetails adds the flag --details to the settings, if the user has given it.
func withDetails(in settings.Input, details bool) settings.Input {
	if details {
		return in.With("--details", "on")
	}
	return in
}
