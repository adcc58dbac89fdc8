package server

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"gossiprpc/harness/internal/lab/websim"
	"gossiprpc/harness/internal/replay"
	"gossiprpc/harness/scenario"
	"gossiprpc/internal/viewer"
)

// recordLag is the maximum delay until an event of a real process is in its flight record.
const recordLag = 2 * time.Second

// liveCluster is the lab's current cluster, with the event stream for its viewers. Only the goroutine
// of drive may use it.
type liveCluster struct {
	hub     *viewer.Hub
	paced   bool    // the cluster has virtual time, which must keep step with the wall clock
	pace    float64 // if paced: seconds of virtual time in one real second
	paused  bool    // if paced: no time passes until the next action
	options scenario.Options
	acts    chan actionRequest

	session   *scenario.Session         // nil: no cluster is running
	job       string                    // the script to run next
	inScript  atomic.Bool               // a script is running
	written   atomic.Pointer[time.Time] // if paced: all events up to this time are in the flight records
	following func() error              // waits until the whole run has been streamed, and returns the error
	last      time.Duration             // time of the stream's last event; set by the follower while it runs
}

// actionRequest is an action, with the channel for its result.
type actionRequest struct {
	do   func(ctx context.Context) error
	done chan error // has a buffer of one
}

// ask passes an action to drive, and waits for its result.
func (c *liveCluster) ask(ctx context.Context, do func(ctx context.Context) error) error {
	if c.inScript.Load() {
		return errors.New("a script is running: wait until it has ended")
	}
	a := actionRequest{do, make(chan error, 1)}
	select {
	case c.acts <- a:
	case <-ctx.Done():
		return ctx.Err()
	}
	select {
	case err := <-a.done:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// drive starts the cluster, and then lets time pass and performs actions until ctx ends.
func (c *liveCluster) drive(ctx context.Context) error {
	if err := c.open(ctx, c.options); err != nil {
		return err
	}
	for ctx.Err() == nil {
		// One viewer must not stop the cluster for the others. A new cluster must run until the page can see it.
		c.paused = c.paused && c.hub.Watchers() < 2 && !c.written.Load().IsZero()
		pause := time.Second
		if c.session != nil && !c.paused {
			pause = 0
			if c.paced {
				pause = time.Duration(float64(c.session.Step()) / c.pace)
			}
		}
		select {
		case <-ctx.Done():
		case a := <-c.acts:
			a.done <- a.do(ctx)
			if c.job != "" {
				if err := c.runScript(ctx); err != nil {
					c.tell("script: " + err.Error())
				}
			}
			continue
		case <-time.After(pause):
		}
		if c.session != nil && !c.paused && ctx.Err() == nil {
			c.pass(ctx)
		}
	}
	return c.close()
}

// pass lets a short time pass. If the cluster has failed, pass closes it. The page continues to
// show its last state.
func (c *liveCluster) pass(ctx context.Context) {
	now, err := c.session.Wait()
	c.written.Store(&now)
	if err != nil && ctx.Err() == nil {
		c.tell("the cluster has broken down: " + errors.Join(err, c.close()).Error())
	}
}

// tell reports why a run has ended, on the terminal and on the page. It must be called only after
// the run's follower has ended.
func (c *liveCluster) tell(why string) {
	c.options.Progress.Event(c.last, why)
	c.hub.Put(c.last, viewer.EndOfRun{Text: why})
}

// put adds an event of the current run to the stream.
func (c *liveCluster) put(at time.Duration, e viewer.Event) {
	c.last = at
	if run, ok := e.(viewer.Run); ok {
		run.Ahead = c.paced && c.inScript.Load() // scripts do not wait in virtual time
		e = run
	}
	c.hub.Put(at, e)
}

// open closes the current cluster and starts a new one.
func (c *liveCluster) open(ctx context.Context, o scenario.Options) error {
	if err := c.close(); err != nil {
		return err
	}
	s, err := scenario.Open(ctx, o)
	if err != nil {
		return err
	}
	c.session, c.options = s, o
	c.follow(ctx, s.Folder())
	return nil
}

// follow streams a run to the viewers, from its beginning.
func (c *liveCluster) follow(ctx context.Context, folder string) {
	c.written.Store(&time.Time{})
	written := func() time.Time { return time.Now().Add(-recordLag) }
	if c.paced {
		written = func() time.Time { return *c.written.Load() }
	}
	var g errgroup.Group
	g.Go(func() error {
		f := replay.Follower{Folder: folder, Written: written, Every: 100 * time.Millisecond}
		return f.Stream(ctx, c.put)
	})
	c.following = g.Wait
}

// close ends the cluster, and waits until all its events have been streamed.
func (c *liveCluster) close() error {
	if c.session == nil {
		return nil
	}
	err := c.session.Close()
	c.session = nil
	return errors.Join(err, c.following())
}

// lineRunner returns a function that runs one line of a script.
func (c *liveCluster) lineRunner(line string) func(context.Context) error {
	return func(context.Context) error {
		if c.session == nil {
			return errors.New("no cluster runs: start a new one")
		}
		return c.session.Do(line)
	}
}

// script returns a function that schedules a script. The script replaces the current cluster.
func (c *liveCluster) script(text string) func(context.Context) error {
	return func(context.Context) error {
		c.job = text
		return nil
	}
}

// runScript runs the scheduled script. Other actions are refused until the script has ended.
func (c *liveCluster) runScript(ctx context.Context) error {
	text := c.job
	c.job = ""
	if err := c.close(); err != nil {
		return err
	}
	c.inScript.Store(true)
	defer c.inScript.Store(false)
	o := c.options
	c.following = func() error { return nil }
	o.Opened = func(folder string) { c.follow(ctx, folder) }
	if cluster, ok := o.Planned([]byte(text)); ok {
		o.Nodes = cluster.Nodes // for $NODES and $LAST
	}
	out, err := scenario.Run(ctx, o, websim.ScriptName, []byte(text))
	switch shown := c.following(); {
	case !errors.Is(shown, replay.ErrUnrecorded): // without records, the page still gets the verdict
		err = errors.Join(err, shown)
	case out.Judge == "" && len(out.Reasons) > 0: // no cluster has started
		return errors.New(strings.Join(out.Reasons, "; "))
	}
	if err == nil {
		o.Progress.Event(out.Took, fmt.Sprintf("script: %s; its folder is %s", out.Verdict, out.Folder))
	}
	return err
}
