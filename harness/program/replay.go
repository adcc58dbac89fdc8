package program

import (
	"context"
	"io"
	"strings"

	"gossiprpc/harness/tasks"
	"gossiprpc/harness/tasks/settings"
)

type replay struct {
	Folder   string   `arg:"" name:"run" help:"Folder of the run, or one .rec file from --record."`
	Question []string `arg:"" optional:"" help:"why NODE, or at TIME NODE."`
}

// Help returns the text that --help adds.
func (replay) Help() string {
	return `Each process of a run records the events that it receives. Without a question, replay feeds these events
to the current code, and checks that it behaves as it did in the run.

Examples:
  gossiprpc replay RUN why node8         why node8 was declared failed
  gossiprpc replay RUN at 21.4s node3    what node3 knew at that time`
}

// Run answers the question.
func (r replay) Run(ctx context.Context, out io.Writer) error {
	words := append(r.Question, "", "", "")
	switch verb := strings.ToLower(words[0]); {
	case len(r.Question) == 0:
		return tasks.Replay(ctx, out, r.Folder)
	case verb == "why" && len(r.Question) == 2:
		return tasks.ReplayWhy(ctx, out, r.Folder, words[1])
	case verb == "at" && len(r.Question) == 3:
		return tasks.ReplayAt(ctx, out, r.Folder, words[1], words[2])
	}
	return settings.Wrongf("replay %s: want why NODE, or at TIME NODE, such as at 21.4s node3", strings.Join(r.Question, " "))
}
