package scenario

import (
	"bytes"
	"fmt"
	"slices"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/swim"
	"gossiprpc/harness"
	"gossiprpc/monitor/testcase"
)

// expectFigures checks the number of blocks in results.txt, and the time and the messages of the last one.
// "await results" has checked that the time is not too long.
func (t *trafficChecker) expectFigures(c CaseResult, cases int) error {
	text, records, err := t.cluster.Results(t.ctx)
	if err != nil {
		return err
	}
	blocks, lines := len(block.FindAllIndex(text, -1)), bytes.Count(records, []byte("\n"))
	started := cases
	for s := range t.timeline.Backward() { // a later test case may have ended too
		if s == t.past.Last() {
			break
		}
		started += min(s.Case, 1)
	}
	if blocks < cases || blocks > started || lines < cases || lines > started {
		return unmetf("results.txt has %s and results.jsonl %s after %s", plural(blocks, "block"), plural(lines, "line"),
			plural(cases, "test case"))
	}
	printed, slack := c.printed(), t.setup.spec.Timing.Heartbeat
	if t.setup.options.Backend.Name() != "sim" {
		slack = max(slack, time.Second) // the monitor's disk is no faster at a higher speed
	}
	lasted := max(0, resultWritten(t.timeline, cases).Missed.Sub(t.past.LastCase().CountsFrom))
	if lasted-printed > slack {
		return t.unlessStalled(lasted-printed-slack, fmt.Errorf(
			"results.txt has the time %s, but the case was still running %s after it was started",
			seconds(printed), seconds(lasted)))
	}
	least, most, known := t.messageRange(c, printed)
	if !known {
		t.log.remark("the message count is not checked: the harness does not know how many messages these nodes send")
	} else if c.Messages < least || c.Messages > most {
		return t.unlessStalled(t.setup.spec.Timing.Gossip/2, fmt.Errorf(
			"results.txt has %d messages, but %s should send %d to %d in %s",
			c.Messages, plural(len(t.checkedNodes()), "node"), least, most, seconds(printed)))
	}
	return nil
}

// unlessStalled returns err as a failure of the cluster. If the machine has delayed a poll by d or more during the
// test case, it blames the machine instead.
func (t *trafficChecker) unlessStalled(d time.Duration, err error) error {
	if t.poller.longestDelay >= d {
		return fmt.Errorf("%w for %s: %w", errStoodStill, seconds(t.poller.longestDelay), err)
	}
	return harness.Unmet(err)
}

// messageRange returns the plausible message counts for a test case that lasted d. The monitor reads the counters from
// the nodes' periodic reports. These are a little old, so the counted time may be shorter or longer than d.
func (t *trafficChecker) messageRange(c CaseResult, d time.Duration) (least, most int, known bool) {
	timing, nodes := t.setup.spec.Timing, float64(t.past.Size())
	steady := float64(len(without(t.checkedNodes(), func(name string) bool { return slices.Contains(c.Victims, name) })))
	// A node makes one call to the monitor at a time. Its counter may wait behind five calls of the previous report,
	// and travels in the third call of its own report.
	age := t.reportInterval() + (5+3)*roundTrip(t.cluster)
	shortest, longest := float64(d-age), float64(d+age)
	slowest, fastest, each := timing.Gossip, timing.Gossip, 1.0 // a round counts once, however many calls it needs
	switch {
	case catalog.StyleOf(t.setup.spec.Protocol) == catalog.SWIM:
		// A ping and its answer, and four messages by way of each of three helpers.
		slowest, fastest, each = swim.Slowest*timing.Heartbeat, timing.Heartbeat, 2+4*3
	case t.setup.spec.Protocol.Decides() || len(t.own) > 0:
		return 0, 0, false
	case t.setup.spec.Agree():
		fastest, each = min(timing.Heartbeat, timing.Gossip/2), nodes // a voting node may call all peers at once
	case !c.AtRest || c.Case == int(testcase.Revival):
		each = 2 // a node answers the first digest that it gets from a peer
	}
	most = int(nodes * (each*longest/float64(fastest) + 1))
	if each > 1 {
		handshakes := t.past.Size()
		// Late answers make a round call further peers, so all pairs may shake hands at once.
		if roundTrip(t.cluster) >= timing.Gossip/4 {
			handshakes *= t.past.Size()
		}
		most += 4 * handshakes
	}
	return max(0, int(steady*shortest/float64(slowest))-1), most, true
}
