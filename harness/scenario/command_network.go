package scenario

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/timeline"
)

// partition cuts groups of processes off. The nodes in these groups count as down, so they may be declared failed.
func (c *commands) partition(l line) (err error) {
	if c.timeline.State().Groups != nil {
		return errors.New("a partition is in force, heal it first")
	}
	a := timeline.Action{Verb: timeline.Partition}
	for _, arg := range canonical(l.args) {
		group, err := c.names.processes([]string{arg})
		if err != nil {
			return err
		}
		a.Groups = append(a.Groups, group)
	}
	a.Groups = c.timeline.State().CutOff(a.Groups)
	var texts []string
	for _, group := range a.Groups {
		texts = append(texts, strings.Join(few(group), " "))
	}
	if a.Processes, err = c.targets(slices.Concat(a.Groups...)); err != nil {
		return err
	}
	text := line{l.name, a.Processes}.String()
	c.log.say("%s", text)
	err = c.act(l, a, func() error { return c.cluster.Partition(c.ctx, a.Groups...) })
	if err == nil && len(a.Groups) > 1 { // the user may have meant "node1 node2" as one group
		c.log.say("its groups are also cut off from each other: %s", strings.Join(texts, " | "))
	}
	return prefixed(text, err)
}

// heal ends the script's network faults. The loss from the run's settings stays.
func (c *commands) heal(l line) error {
	a := timeline.Action{Verb: timeline.Heal, Share: c.plan.options.Loss}
	c.log.say("heal")
	return prefixed("heal", c.act(l, a, func() error {
		if err := c.cluster.Heal(c.ctx); err != nil || a.Share == 0 {
			return err
		}
		return c.cluster.Loss(c.ctx, a.Share)
	}))
}

// cut cuts links. All processes keep running, and none of them may be declared failed because of the cut.
func (c *commands) cut(l line) error {
	from, to, err := c.between(l.args[0], l.args[1])
	if err != nil {
		return fmt.Errorf("cut: %w", err)
	}
	c.log.say("cut what %s sends to %s", l.args[0], l.args[1])
	return c.drop(l, timeline.Action{Verb: timeline.Cut, From: from, To: to, Share: 1})
}

// loss sets the loss between all nodes, or on the links from or to some processes.
func (c *commands) loss(l line) error {
	share, err := harness.ParseLoss(l.args[0])
	if err != nil {
		return err
	}
	a := timeline.Action{Verb: timeline.Loss, Share: share}
	if len(l.args) == 1 {
		c.log.say("drop %g%% of the messages between nodes", 100*share)
		return c.act(l, a, func() error { return c.cluster.Loss(c.ctx, share) })
	}
	if a.From, a.To, err = c.around(l.args[1:]); err != nil {
		return fmt.Errorf("loss: %w", err)
	}
	c.log.say("drop %g%% of the messages %s", 100*share, strings.Join(l.args[1:], " "))
	return c.drop(l, a)
}

// mend ends one fault: the partition, a cut, or the loss from or to some processes.
func (c *commands) mend(l line) (err error) {
	var a timeline.Action
	switch {
	case len(l.args) == 0:
		a.Verb = timeline.Reunite
		c.log.say("mend")
		return prefixed("mend", c.act(l, a, func() error { return c.cluster.Partition(c.ctx) }))
	case isDirection(l.args[0]):
		a.Verb = timeline.Loss
		a.From, a.To, err = c.around(l.args)
	case len(l.args) == 2:
		a.Verb = timeline.Mend
		a.From, a.To, err = c.between(l.args[0], l.args[1])
	default:
		err = fmt.Errorf("%q: want FROM TO, from NAME..., to NAME... or nothing", strings.Join(l.args, " "))
	}
	if err != nil {
		return fmt.Errorf("mend: %w", err)
	}
	c.log.say("%s", l)
	return c.drop(l, a)
}

// between reads the arguments FROM and TO, which must have at least one link between them.
func (c *commands) between(from, to string) (senders, receivers []string, err error) {
	senders, receivers, err = c.names.ends(from, to)
	if err == nil && len(harness.Links(senders, receivers)) == 0 {
		err = fmt.Errorf("from %s to %s: no link, want two different processes", from, to)
	}
	return senders, receivers, err
}

func isDirection(word string) bool {
	return strings.EqualFold(word, "from") || strings.EqualFold(word, "to")
}

// around reads the arguments "from NAME..." or "to NAME...". All processes are at the other end.
func (c *commands) around(args []string) (senders, receivers []string, err error) {
	if !isDirection(args[0]) || len(args) == 1 {
		return nil, nil, fmt.Errorf("%q: want from or to, and then names", strings.Join(args, " "))
	}
	named, err := c.names.processes(args[1:])
	if strings.EqualFold(args[0], "to") {
		return c.allProcesses(), named, err
	}
	return named, c.allProcesses(), err
}

// drop makes the links of an action lose its share of messages.
func (c *commands) drop(l line, a timeline.Action) error {
	cutting, ok := c.cluster.(harness.Cutting)
	if !ok {
		return fmt.Errorf("%s: %w: its links cannot fail one by one", l.name, harness.ErrUnsupported)
	}
	links := slices.DeleteFunc(harness.Links(a.From, a.To), func(link harness.Link) bool {
		return a.Verb == timeline.Loss && c.timeline.State().Links[link].Cut // a new loss must not repair a cut
	})
	return c.act(l, a, func() error { return cutting.Drop(c.ctx, a.Share, links...) })
}
