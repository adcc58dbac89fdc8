package core

import (
	"time"

	"gossiprpc/internal/consensus"
)

// maxAnnounced limits the printed failures and returns within T_fail, so that a cluster that falls
// apart does not flood the terminal.
const maxAnnounced = 32

// announcements is the state of the terminal messages about nodes that fail or return.
type announcements struct {
	// atPrompt is set while the cursor is at the end of the menu's prompt.
	atPrompt bool
	// interrupted is set if the current step has printed a message after the prompt.
	interrupted bool
	// until is the end of the current rate-limit period, and count is the number of messages in that period.
	until time.Time
	count int
}

// announce prints that a node has failed or returned, if Talk is set.
func (c *Core) announce(now time.Time, e consensus.Event) {
	if !c.config.Talk || e.Kind != consensus.Failed && e.Kind != consensus.Alive {
		return
	}
	a := &c.announced
	if !now.Before(a.until) {
		a.until, a.count = now.Add(c.config.Timing.Fail), 0
	}
	if a.count++; a.count > maxAnnounced {
		return
	}
	if a.atPrompt {
		a.atPrompt, a.interrupted = false, true
		c.printf("\n")
	}
	c.printf("%s  %s\n", c.wall(e.At).In(c.zone).Format(time.TimeOnly), briefly(e))
	if a.count == maxAnnounced {
		c.printf("further failures and returns are not printed now: status lists them\n")
	}
}

// resumePrompt prints the prompt again after an announcement has interrupted it. Text that the user has typed so far
// stays in the terminal's buffer.
func (c *Core) resumePrompt() {
	a := &c.announced
	if a.interrupted && !a.atPrompt && c.idle() {
		c.printf("%s", promptText)
		a.atPrompt = true
	}
	a.interrupted = false
}
