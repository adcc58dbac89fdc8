package program

import (
	"context"
	"io"
	"os"
	"time"

	"gossiprpc/harness/internal/backend/local"
	"gossiprpc/harness/internal/commands"
	"gossiprpc/harness/internal/grading/grade"
)

type gradeAll struct {
	Paths     []string      `arg:"" name:"submission" help:"Folder of a submission, its ZIP file, or its only file."`
	Command   string        `help:"Command that starts a submission in its folder. Default: the line in its file named 'command', or else node.py or node.rb."`
	Until     int           `help:"Stop after this step of the check. Default: all steps." placeholder:"STEP"`
	Together  int           `help:"Number of submissions to check at the same time. Default: three for each core, at most 12." placeholder:"N"`
	Time      time.Duration `help:"Time limit for each submission." default:"20m"`
	Memory    int64         `help:"Memory limit for each submission, in MB." default:"2048"`
	Files     int64         `help:"Disk space limit for each submission, in MB." default:"1024"`
	Processes int           `help:"Most processes and threads that a submission may run." default:"1000"`
	Settings  any           `embed:""`
}

// Help returns the text that --help adds.
func (gradeAll) Help() string {
	return `Examples:
  gossiprpc grade submissions/*/
  gossiprpc grade submissions/*.zip
  gossiprpc grade --until 5 --command './node {port} ...' submissions/*/`
}

// Run grades all submissions.
func (g gradeAll) Run(ctx context.Context, out io.Writer) error {
	return given(g.Settings).Run(ctx, out, "check", commands.Class{
		Paths: g.Paths, Command: g.Command, Until: g.Until, Together: g.Together, Self: local.Self,
		Limits: grade.Limits{Time: g.Time, Memory: g.Memory << 20, Files: g.Files << 20, Processes: g.Processes},
	}.Run)
}

// examine and confine are processes that grade starts.
type (
	examine struct{}
	confine struct {
		Args []string `arg:""`
	}
)

// Run examines one submission.
func (examine) Run(ctx context.Context, out io.Writer) error {
	return grade.Examine(ctx, os.Stdin, out, local.Self)
}

// Run runs a submission in place of this process.
func (c confine) Run() error { return grade.Confine(c.Args) }
