package grade

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"gossiprpc/harness/internal/grading/check"
)

// Job grades one submission.
type Job struct {
	Name string // safe to print on a terminal
	// Do returns the result in a few words. It tells waiting what it waits for, such as "step 3" and that step's title.
	Do func(ctx context.Context, waiting func(what, detail string)) (string, error)
}

// Pool does jobs, at most together at a time. The first error stops the other jobs. A Pool returns when all have ended.
type Pool func(ctx context.Context, jobs []Job, together int) error

// class has the submissions, and their grades so far.
type class struct {
	options     Options
	level       isolation
	submissions []submission
	gate        *clusterGate
	users       chan int // those that run no submission now

	mu     sync.Mutex // also guards the files of the tables
	grades []*Result  // by submission; nil: none yet
}

func newClass(o Options, level isolation, all []submission) *class {
	o.Together = max(1, min(o.Together, len(all)))
	c := &class{
		options: o, level: level, submissions: all, gate: newClusterGate(),
		users: make(chan int, o.Together), grades: make([]*Result, len(all)),
	}
	for slot := range o.Together {
		c.users <- stranger(slot)
	}
	return c
}

// gradeAll grades several submissions at a time. Then it grades those alone whose results were in doubt.
func (c *class) gradeAll(ctx context.Context, pool Pool) error {
	if together := c.options.Together; together > 1 {
		if err := pool(ctx, c.jobs(true), together); err != nil {
			return err
		}
	}
	return pool(ctx, c.jobs(false), 1)
}

// jobs returns a job for each submission without a grade. shared says whether they will run at the same time.
func (c *class) jobs(shared bool) (jobs []Job) {
	for i, s := range c.submissions {
		if c.grades[i] != nil {
			continue
		}
		do := func(ctx context.Context, waiting func(what, detail string)) (string, error) {
			r, err := c.attempt(ctx, i, shared, waiting)
			switch {
			case err != nil:
				return "", err
			case r.doubt != "":
				return "to be repeated alone (" + r.doubt + ")", nil
			}
			return fmt.Sprintf("%d of %d steps", r.Reached(), r.Of), c.record(i, r)
		}
		jobs = append(jobs, Job{Name: plain(s.name), Do: do})
	}
	return jobs
}

// attempt checks a new copy of a submission from the first step. Its logs replace those of an earlier attempt.
func (c *class) attempt(ctx context.Context, i int, shared bool, waiting func(what, detail string)) (Result, error) {
	o, s := c.options, c.submissions[i]
	logs := filepath.Join(o.Folder, fmt.Sprintf("%02d-%.100s", i+1, strings.Map(harmless, filepath.Base(s.name))))
	if err := errors.Join(os.RemoveAll(logs), os.MkdirAll(logs, 0o755)); err != nil {
		return Result{}, err
	}
	user := <-c.users
	defer func() { c.users <- user }()
	admitted := false
	before := func(ctx context.Context, s check.Step) error {
		if s.Number == check.Steps() {
			waiting("free cores", "")
			if err := c.gate.enter(ctx); err != nil {
				return err
			}
			admitted = true
		}
		waiting(fmt.Sprint("step ", s.Number), s.Title)
		return nil
	}
	start := time.Now()
	r := o.inScratch(c.level, user, logs, func(j gradingRequest) Result {
		j.Shared = shared
		return o.grade(ctx, s, j, before)
	})
	if admitted {
		c.gate.leave()
	}
	r.Name, r.Logs, r.Took, r.Of = s.name, logs, time.Since(start), cmp.Or(o.Until, check.Steps())
	return r, context.Cause(ctx)
}

// record keeps a grade, and writes the tables.
func (c *class) record(i int, r Result) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.grades[i] = &r
	return write(c.options.Folder, c.results())
}

// results returns the grades so far, in the order of the submissions. While jobs run, the caller holds the lock.
func (c *class) results() (all []Result) {
	for _, r := range c.grades {
		if r != nil {
			all = append(all, *r)
		}
	}
	return all
}
