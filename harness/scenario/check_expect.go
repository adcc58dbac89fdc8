package scenario

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

var expectWords = []string{
	"case", "nodes", "victims", "within", "false-failures", "false-suspicions", "disputed",
	"results", "dead", "alive", "observers-wrong", "gossip", "figures", "rules",
}

// expect compares one fact with the last result, or with the monitor's current verdicts.
func (r *run) expect(args []string) error {
	what, rest := args[0], args[1:]
	if what == "rules" { // checkRules counts the rules that apply, when the run has ended
		r.expectsRules = true
		return nil
	}
	r.expectations++
	switch what {
	case "dead", "alive":
		return r.expectVerdict(what == "alive", rest)
	case "results":
		return r.expectResults(rest)
	case "observers-wrong":
		return r.expectObserversWrong(rest)
	}
	if len(r.cases) == 0 {
		return errors.New(`no result yet: put "await results" before this line`)
	}
	c := r.cases[len(r.cases)-1]
	switch what {
	case "gossip", "figures":
		if r.entry.digests == nil {
			return fmt.Errorf(`expect %s: no test case has been started, want a line such as "menu 1" first`, what)
		}
		if what == "gossip" {
			return r.expectGossip(c)
		}
		return r.expectFigures(c)
	case "case":
		return expectCount("case", rest, c.Case)
	case "nodes":
		return expectCount("nodes", rest, c.Nodes)
	case "false-failures":
		return expectCount("false failures", rest, c.FalseFailures)
	case "false-suspicions":
		return expectCount("false suspicions", rest, c.FalseSuspicions)
	case "disputed":
		if err := expectCount("disputed verdicts", rest, len(c.Disputed)); err != nil {
			return fmt.Errorf("%w%s", err, c.heldUp())
		}
		return nil
	case "victims":
		return r.expectVictims(c, rest)
	case "within":
		return r.expectWithin(c, rest)
	}
	return fmt.Errorf("unknown word %q after expect, want one of %s", what, strings.Join(expectWords, ", "))
}

func expectCount(what string, args []string, got int) error {
	if len(args) != 1 {
		return fmt.Errorf("%s: want one number, or a range such as 0..3", what)
	}
	least, most, err := count(args[0])
	if err != nil {
		return err
	}
	if got < least || got > most {
		return unmetf("%s: expected %s, got %d", what, args[0], got)
	}
	return nil
}

func (r *run) expectVictims(c CaseResult, args []string) error {
	names, err := r.nodesOnly(args)
	if err != nil {
		return err
	}
	if !slices.Equal(names, c.Victims) {
		return unmetf("victims: expected %s, got %s", orNone(names), orNone(c.Victims))
	}
	return nil
}

func (r *run) expectWithin(c CaseResult, args []string) error {
	if len(args) != 1 {
		return errors.New("within: want one duration, such as 20s or bound")
	}
	limit, err := r.spans().parse(args[0])
	if err != nil {
		return err
	}
	took, kept := r.lastCase.within(limit)
	if !kept {
		err = r.lastCase.blame("%s after %s: expected within %s%s", seconds(took), c.Act,
			seconds(limit), c.heldUp())
	}
	r.cases[len(r.cases)-1].Measured = min(c.Measured, took)
	r.tighten(limit, took, err)
	return err
}

func (r *run) expectVerdict(alive bool, args []string) error {
	names, err := r.nodesOnly(args)
	if err != nil {
		return err
	}
	if len(names) == 0 {
		return errors.New("which nodes? all nodes are down, paused or cut off")
	}
	differs := ""
	// A monitor that does not answer at once is asked again. A monitor that is down cannot answer.
	err = r.until(r.judge()+" to answer", r.blindness(), func() (bool, string, error) {
		var err error
		if differs, err = r.differs(names, alive); err == nil || !r.monitorUp {
			return true, "", nil
		}
		return false, differs, r.ctx.Err()
	})
	if err == nil && differs != "" {
		return unmetf("expected %s, but %s", stateWord(alive), differs)
	}
	return err
}

func (r *run) expectResults(args []string) error {
	cases, err := r.readResults()
	if err != nil {
		return err
	}
	return expectCount("results", args, len(cases))
}
