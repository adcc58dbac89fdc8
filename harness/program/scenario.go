package program

import (
	"context"
	"io"

	"gossiprpc/harness/tasks"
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
	environ := withDetails(given(p.Settings), p.Details)
	switch p.Script {
	case "words":
		return tasks.Words(out)
	case "all":
		return tasks.All(ctx, out, environ)
	case "extra":
		return tasks.Extra(ctx, out, environ)
	}
	return tasks.Script(ctx, out, environ, p.Script)
}

// withDetails adds the flag --details to the settings, if the user has given it.
func withDetails(environ []string, details bool) []string {
	if details {
		return append(environ, "--details=on")
	}
	return environ
}
