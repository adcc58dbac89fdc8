package core

import (
	"time"

	"gossiprpc/internal/consensus"
)

// maxAnnounced limits the printed failures and returns within T_fail, so that a cluster that falls
// apart does not flood the terminal.
const maxAnnounced = 32

// announcements tracks what has been printed about nodes.
type announcements struct {
	atPrompt    bool      // the cursor is behind the menu's prompt
	interrupted bool      // the current step has ended the prompt's line
	until       time.Time // end of the period that count is about
	count       int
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

// resumePrompt shows the last line of the menu again after an announcement has interrupted it. A
// line that is half typed stays in the terminal's buffer.
func (c *Core) resumePrompt() {
	a := &c.announced
	if a.interrupted && !a.atPrompt && c.idle() {
		c.printf("%s", promptText)
		a.atPrompt = true
	}
	a.interrupted = false
}
