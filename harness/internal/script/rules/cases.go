package rules

import (
	"fmt"
	"slices"
	"time"

	"gossiprpc/internal/gossip"
)

// Case is the result of a test case.
type Case struct {
	Number        int
	Took          time.Duration
	Victims       []gossip.Address
	FalseFailures int
}

// Case checks a test case that the last step has ended.
func (m *Monitor) Case(c Case) {
	l := &m.ledger
	if l.overgrown {
		return
	}
	began := l.now - c.Took
	m.run.tallies[falseFailures].note(l.now, 0, l.checkCount(c, began))
	if c.Number == 1 || c.Number == 2 {
		m.run.tallies[endOfCase].note(l.now, 1, l.checkEnd(c, began))
	}
}

// checkCount checks that a result counts the false failures of its own time.
func (l *monitorState) checkCount(c Case, began time.Duration) error {
	since := func(t time.Duration) int {
		before, _ := slices.BinarySearch(l.mistakes, t)
		return len(l.mistakes) - before
	}
	if least, most := since(began+tolerance), since(began-tolerance); c.FalseFailures < least || c.FalseFailures > most {
		return fmt.Errorf("the result of test case %d counts %d, but the monitor had withdrawn %d verdicts without a "+
			"restart in that time", c.Number, c.FalseFailures, least)
	}
	return nil
}

// checkEnd checks that case 1 or 2 ends as soon as one or two nodes are declared failed, and the monitor has had a
// heartbeat of all others since the case began (docs/DECISIONS.md, "When a test case ends").
func (l *monitorState) checkEnd(c Case, began time.Duration) error {
	failed := 0
	for _, a := range c.Victims {
		if e := l.byAddress[a]; e != nil && e.failed {
			failed++
		}
	}
	if failed < c.Number {
		return fmt.Errorf("test case %d ended when only %d of its nodes had been declared failed", c.Number, failed)
	}
	awaited := l.lastBeat < began+tolerance || !l.surely(l.lastBeat, l.fail) // the step is the heartbeat that was missing
	disputed := slices.ContainsFunc(l.entries, func(e *monitoredNode) bool { return !e.failed && !l.surely(e.beat, l.fail) })
	if l.eventful || awaited || disputed {
		return nil
	}
	return fmt.Errorf("test case %d ended only %s after its last verdict, although the monitor had heard all other "+
		"nodes before", c.Number, seconds(l.now-l.declared))
}
