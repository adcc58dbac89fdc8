package scenario

import (
	"strings"

	"gossiprpc/harness/internal/script/syntax"
)

// handle runs a command that is no action. Package syntax has the table of all commands.
func (r *run) handle(l line) error {
	switch l.name {
	case "cluster":
		return r.startCluster(l)
	case "machines":
		return r.spreadNodes(l)
	case syntax.Repeat:
		return r.repeat(l)
	case syntax.Rollout:
		return r.rollout(l)
	case "sleep":
		return r.sleeper.sleep(l)
	case "calm":
		return r.metrics.measureRates(func() error { return r.sleeper.sleepFor(l.args[0]) })
	case "await":
		return r.checks.await(l)
	case "expect":
		return r.checks.expect(l)
	case "allow":
		return r.checks.allow(l)
	case "faulty":
		return r.checks.faulty(l)
	case "converge":
		return r.checks.converge(l.args)
	}
	panic("the command " + l.name + " has no handler")
}

func (r *run) repeat(l line) error {
	times, lines, err := syntax.Unfold(l.name, l.args)
	if err != nil {
		return err
	}
	r.log.say("%d times: %s", times, strings.Join(l.args[1:], " "))
	defer r.log.hideRepeats()()
	for range times {
		for _, each := range lines {
			if err := r.execute(line{each.Command, each.Args}, false); err != nil {
				return err
			}
		}
	}
	return nil
}
