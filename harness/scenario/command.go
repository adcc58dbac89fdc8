package scenario

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/timeline"
	"gossiprpc/monitor/testcase"
)

// commands carries out the lines that act on the cluster, and records them in the timeline. It has no state.
type commands struct {
	shared
	poller *poller
	idle   bool
}

// act records the action of a line, and calls do to carry it out.
//
// If the action takes nodes down or brings them back, limits count from its beginning, so that no detection time is
// too short. After any other action they count from its end.
func (c *commands) act(l line, a timeline.Action, do func() error) error {
	a.Command = l.String()
	c.poller.pollOutput() // a result that is there already must not count as an effect of this action
	step := c.timeline.Begin(c.cluster.Now(), a)
	var err error
	if c.idle = step.Idle; !step.Idle || len(a.Processes) > 0 {
		err = do()
	}
	switch now := c.cluster.Now(); {
	case err != nil:
		c.timeline.Undo(now)
	case len(step.Nodes) > 0:
		c.timeline.End(now, step.At)
	default:
		c.timeline.End(now, now)
	}
	return err
}

// menu types a line at the monitor's menu. It replaces the names of nodes by their addresses, which the menu expects.
func (c *commands) menu(l line) error {
	a := timeline.Action{Verb: timeline.Menu, Text: strings.Join(l.args, " ")}
	if kind, ok := testcase.Lookup(a.Text); ok {
		a.Case = int(kind)
	}
	words := slices.Clone(l.args)
	for i, w := range words {
		if c.timeline.State().IsNode(w) {
			words[i] = string(c.cluster.Address(w))
		}
	}
	c.log.remark("menu: %s", a.Text)
	return prefixed(l.String(), c.act(l, a, func() error { return c.cluster.Menu(c.ctx, strings.Join(words, " ")) }))
}

// rekey changes the cluster's key. The verdicts are watched meanwhile, as in every wait.
func (c *commands) rekey(l line) error {
	locked, ok := c.cluster.(harness.Locked)
	switch {
	case c.plan.spec.Key == "":
		return errors.New("rekey: the cluster has no key, want key=new in its cluster line")
	case !ok:
		return fmt.Errorf("rekey: %w: its clusters keep their key", harness.ErrUnsupported)
	}
	c.log.say("change the cluster's key")
	err := c.act(l, timeline.Action{Verb: timeline.Other}, func() error {
		return locked.ChangeKey(c.ctx, func(what string, done func() (bool, string, error)) error {
			return c.poller.until(what, c.bounds.joining(), done)
		})
	})
	if err == nil {
		c.log.say("all processes have the new key, and refuse the old one")
	}
	return err
}
