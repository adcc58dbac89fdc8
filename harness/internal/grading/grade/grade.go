// Package grade checks the submissions of a class, several at a time, and makes tables of the results.
//
// Submissions are strangers' programs. So each is copied to a folder of its own, and a separate process climbs
// the ladder of package check with it ([Examine]). On Linux, that process and the submission cannot reach other
// processes, and have a network and temporary folders of their own. The submission itself runs as an
// ordinary user ([Confine]).
//
// A submission must get the grade that it would get alone. So clusters start only while the machine has room
// (cluster_gate.go). A result that other submissions may still have changed is dropped (doubt.go), and the
// submission is graded again when they have ended (class.go).
package grade

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	"gossiprpc/harness/internal/backend/usernode"
	"gossiprpc/harness/internal/grading/check"
)

// Options say what to grade, and how.
type Options struct {
	Paths    []string // folders or files, one for each submission
	Command  string   // starts each program in its folder; empty: see own.InFolder
	Protocol string
	Seed     uint64
	Until    int // the last step to climb; 0: all
	Limits   Limits
	Together int    // how many submissions run at a time; 0: one
	Folder   string // for tables and logs
	Self     string // path of a program that calls Examine and Confine for the commands "examine" and "confine"

	// Warn is told at the start what submissions can do that they should not, if anything.
	Warn func(dangers string)
}

// Limits are what each submission may use.
type Limits struct {
	Time      time.Duration // for all steps together
	Memory    int64         // bytes that all its processes hold together
	Files     int64         // bytes in all its files together, those it came with included
	Processes int           // threads count too
}

// Result is what came of a submission.
type Result struct {
	Name    string
	Steps   []check.Step // those that were taken
	Of      int          // number of steps to climb
	Problem string       // why the ladder was not climbed to its end, if no step says so
	Took    time.Duration
	Logs    string // folder with the program's output and all messages

	// doubt says how other submissions may have changed this result. A result with a doubt is no grade.
	doubt string
}

// Reached returns the number of steps that the submission has passed.
func (r Result) Reached() int { return check.Report{Steps: r.Steps}.Reached() }

// Failed returns the step that the submission has not passed, or nil.
func (r Result) Failed() *check.Step { return check.Report{Steps: r.Steps}.Failed() }

// Run grades the submissions in a pool, and writes the tables anew after each. It returns the results in the order
// of the paths. After an error or the end of ctx, it returns those that are final.
func Run(ctx context.Context, o Options, pool Pool) ([]Result, error) {
	if runtime.GOOS == "windows" { // every submission would fail
		return nil, errors.New("grade needs a Unix shell. On Windows, run gossiprpc for Linux in WSL (wsl --install)")
	}
	all, err := find(o.Paths)
	if err != nil {
		return nil, err
	}
	if err := errors.Join(os.MkdirAll(o.Folder, 0o755), resolve(&o.Folder), resolve(&o.Self)); err != nil {
		return nil, err
	}
	level := o.bestIsolation(ctx)
	if dangers := level.dangers(); dangers != "" {
		o.Warn(dangers)
	}
	c := newClass(o, level, all)
	err = c.gradeAll(ctx, pool)
	results := c.results()
	if ctx.Err() != nil && len(results) < len(all) {
		err = fmt.Errorf("%d of %d submissions have no grade: %w", len(all)-len(results), len(all), context.Cause(ctx))
	}
	return results, err
}

// harmless replaces letters that could surprise in the name of a folder, for strings.Map.
func harmless(r rune) rune {
	if r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || r == '-' {
		return r
	}
	return '_'
}

// resolve makes a path absolute and free of links. Each submission has a working directory of its own, and
// a link may be in a folder that it does not see.
func resolve(path *string) (err error) {
	if *path, err = filepath.Abs(*path); err == nil {
		*path, err = filepath.EvalSymlinks(*path)
	}
	return err
}

// inScratch calls do with a job that has a new temporary folder, and removes the folder afterwards.
func (o Options) inScratch(level isolation, user int, logs string, do func(gradingRequest) Result) (r Result) {
	folder, err := os.MkdirTemp("", "gossiprpc-grade-")
	if err != nil {
		return Result{Problem: err.Error()}
	}
	defer func() {
		if err := os.RemoveAll(folder); err != nil {
			r.Problem = strings.TrimSpace(r.Problem + "\n" + err.Error())
		}
	}()
	j := gradingRequest{
		Command: o.Command, Folder: folder, Logs: logs, Protocol: o.Protocol, Seed: o.Seed, Until: o.Until,
		User: user, Limits: o.Limits, Isolation: level,
	}
	if err := errors.Join(openTo(folder, user), resolve(&j.Folder)); err != nil {
		return Result{Problem: err.Error()}
	}
	return do(j)
}

// grade grades a copy of one submission.
func (o Options) grade(ctx context.Context, s submission, j gradingRequest, before beforeStep) Result {
	err := s.copyTo(j.home())
	if err == nil {
		j.Place, err = locate(j.home(), o.Command, o.Limits.Files)
	}
	if err == nil && j.Command == "" {
		j.Command, err = usernode.InFolder(j.Place)
	}
	if err == nil {
		err = handOver(j.home(), j.User)
	}
	if err != nil {
		return Result{Problem: err.Error()}
	}
	r := o.examine(ctx, j, os.Stderr, before)
	if failed := r.Failed(); failed != nil {
		j.explain(failed.Explanation)
	}
	if j.Shared && r.doubt == "" {
		r.doubt = j.Isolation.doubt(r)
	}
	return r
}
