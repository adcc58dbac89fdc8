package core

import (
	"errors"
	"fmt"
	"time"

	"gossiprpc/internal/consensus"
	"gossiprpc/monitor/testcase"
)

// runningTestCase is the running test case.
type runningTestCase struct {
	*testcase.Run
	began time.Time // by the wall clock
	// lookupID is the ID of the pending call that asks the provider for the protocol, or 0 if there is none.
	lookupID uint64
	// nextProgress is when to check again what the case is waiting for.
	nextProgress time.Time
	// waiting is the progress message that was printed last.
	waiting string
}

// progressInterval is the polling interval for the progress message of a running test case. The message is printed
// only if it has changed.
const progressInterval = time.Second

// begin starts a test case. If the protocol is unknown, begin asks the provider for it, but does not wait for the
// answer.
func (c *Core) begin(now time.Time, kind testcase.Case) error {
	if c.running != nil {
		return fmt.Errorf("a test case is running: %s; wait for its end, or cancel it", c.running.Case().Title())
	}
	// Handle overdue deadlines first, so that their verdicts do not count as part of the case.
	c.conclude(now, consensus.Tick{})
	c.survey()
	c.noticeDetectors(now)
	c.running = &runningTestCase{
		Run:          testcase.Begin(now, kind, c.state, &c.memory, c.setup),
		began:        c.wall(now),
		nextProgress: now.Add(progressInterval),
	}
	c.note(now, fmt.Sprintf("test case %d began: %s", kind, kind.Title()))
	c.printf("%s: running (status, cancel)\n", kind.Title())
	c.running.lookupID = c.lookUpProtocol()
	c.check(now)
	return nil
}

// cancel drops the running test case without a result.
func (c *Core) cancel(now time.Time) error {
	if c.running == nil {
		return errors.New("no test case is running")
	}
	kind := c.running.Case()
	c.note(now, fmt.Sprintf("test case %d cancelled", kind))
	c.running = nil
	c.printf("%s: cancelled\n", kind.Title())
	return nil
}

// check ends the running test case if it is over.
func (c *Core) check(now time.Time) {
	if c.running == nil {
		return
	}
	result, over := c.running.Check(now, c.state)
	if !over {
		return
	}
	result = c.settings.correct(result)
	result.Began, result.Ended = c.running.began, c.wall(now)
	text := "test case %d ended after %.1f s: victims [%s]"
	c.note(now, fmt.Sprintf(text, result.Case, result.Seconds, few(result.Victims)))
	for _, o := range c.watchers {
		if o.Result != nil {
			o.Result(result)
		}
	}
	asked := c.running.lookupID
	c.running = nil
	c.finish(now, queuedResult{result, asked})
}

// progress prints what the running case waits for, if that has changed.
func (c *Core) progress(now time.Time) {
	r := c.running
	if r == nil || now.Before(r.nextProgress) {
		return
	}
	r.nextProgress = now.Add(progressInterval)
	if text := short(r.Waiting(c.state, c.ahead)); text != r.waiting {
		r.waiting = text
		c.printf("waiting: %s\n", text)
	}
}
