package program

import (
	"context"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"gossiprpc/harness/internal/commands"
	"gossiprpc/harness/internal/commands/settings"
)

type replay struct {
	Folder   string   `arg:"" name:"run" help:"Folder of the run, or one .rec file from --record."`
	Question []string `arg:"" optional:"" help:"why NODE, or at TIME NODE."`
}

// Help returns the text that --help adds.
func (replay) Help() string {
	return `Each process of a run records the events that it receives. Without a question, replay feeds these events
to the current code, and checks that it behaves as it did in the run. ` + severalRuns + `

Examples:
  gossiprpc replay RUN why node8         why node8 was declared failed
  gossiprpc replay RUN at 21.4s node3    what node3 knew at that time`
}

// Run answers the question.
func (r replay) Run(ctx context.Context, out io.Writer, line *kong.Context) error {
	// The shell may have expanded a pattern to further runs, which come before the question.
	asks := slices.IndexFunc(r.Question, func(word string) bool {
		_, err := os.Stat(word)
		return err != nil || strings.EqualFold(word, "why") || strings.EqualFold(word, "at")
	})
	if asks < 0 {
		asks = len(r.Question)
	}
	question := r.Question[asks:]
	is := func(verb string, words int) bool {
		return len(question) == words && strings.EqualFold(question[0], verb)
	}
	if len(question) > 0 && !is("why", 2) && !is("at", 3) {
		return settings.Wrongf("replay %s: want why NODE, or at TIME NODE, such as at 21.4s node3", strings.Join(question, " "))
	}
	run, err := newestRun(line.Stderr, append([]string{r.Folder}, r.Question[:asks]...))
	switch {
	case err != nil:
		return err
	case is("why", 2):
		return commands.ReplayWhy(ctx, out, run, question[1])
	case is("at", 3):
		return commands.ReplayAt(ctx, out, run, question[1], question[2])
	}
	return commands.Replay(ctx, out, run)
}
