package advise

import (
	"context"
	"fmt"
	"io"
	"math"
	"math/bits"
	"strings"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/tasks/settings"
	"gossiprpc/harness/tasks/terminal"
)

const (
	mostNodes = 512
	accuracy  = 0.99 // of single observers, for the second answer
)

// read returns the question in a target's arguments and the environment's HEARTBEAT, GOSSIP, FAIL,
// SERVERS_LOSS and SEED.
func read(environ []string, name, nodes, loss string) (Question, error) {
	v, err := settings.Read("advise", environ, "PROTOCOL="+name, "NODES="+nodes, "LOSS="+loss)
	if err != nil {
		return Question{}, err
	}
	if v.Nodes > mostNodes {
		return Question{}, settings.Wrongf("NODES=%d: advise takes %d at most, because larger clusters take too long to simulate", v.Nodes,
			mostNodes)
	}
	q := Question{Accuracy: accuracy, Seed: v.Seed, asked: map[asked]Answer{}}
	q.Protocol, q.Nodes, q.Loss, q.ServersLoss, q.Timing = v.Protocol, v.Nodes, v.Loss, v.ServersLoss, v.Timing
	q.Runs, q.Calm = Budget(q.Nodes, q.Timing)
	return q, nil
}

// mostAsked is how many settings are tried at most for one rule: the given one, and those of four
// binary searches. A setting that several searches need is measured once.
var mostAsked = 1 + 4*bits.Len(uint(len(ladder)))

// Task prints the answers to out. If ctx ends early, it prints those found so far.
func Task(ctx context.Context, out io.Writer, environ []string, name, nodes, loss string) error {
	q, err := read(environ, name, nodes, loss)
	if err != nil {
		return err
	}
	screen := terminal.On(out)
	q.introduce(screen)
	rules := []protocol.Freshness{protocol.Arrival, protocol.Emission}
	if !q.Protocol.Hearsay(false) {
		rules = rules[:1]
		fmt.Fprintf(screen, "%s hears of a node only from itself: --freshness has no\neffect on it.\n\n", q.Protocol.Title)
	}
	q.tell = func(t protocol.Timing, runs int) {
		screen.NowAndThen(fmt.Sprintf("setting %d of %d at most (gossip %v, T_fail %v): %d of %d runs", len(q.asked)+1,
			len(rules)*mostAsked, t.Gossip, t.Fail, runs, q.Runs))
	}
	for _, rule := range rules {
		q.Freshness = rule
		if err := q.advise(ctx, screen); err != nil {
			return err
		}
	}
	return nil
}

// introduce prints the question, and how to read the answers.
func (q Question) introduce(out *terminal.Screen) {
	text := fmt.Sprintf("%s, %d nodes, %.4g %% of messages between nodes lost and "+
		"%.4g %% of those to the monitor (SERVERS_LOSS); heartbeat %v, gossip %v, T_fail %v (HEARTBEAT, GOSSIP, FAIL).\n\n",
		q.Protocol.Title, q.Nodes, 100*q.Loss, 100*q.ServersLoss, q.Timing.Heartbeat, q.Timing.Gossip, q.Timing.Fail)
	text += fmt.Sprintf("Each setting is tested in %d simulated runs of %v, from seed %d, with aligned rounds and "+
		"delays of 1 ms. At the end of each run a node is killed.\n", q.Runs, q.Calm, q.Seed)
	text += fmt.Sprintf("Safe: no verdict about a running node was wrong, and each death was found. "+
		"\"Observers too\": in addition, single observers are right at least %g %% of the time. "+
		"Wrong verdicts are given with the node-hours watched. If there were none, their true rate is below the one in "+
		"brackets (95 %% confidence). B/s and calls/s: from one node to its peers.\n", 100*q.Accuracy)
	text += fmt.Sprintf("T_fail is found by binary search in steps of a tenth, from %g to %g gossip intervals. "+
		"The search assumes that every T_fail above a safe one is safe.\n\n", ladder[0], ladder[len(ladder)-1])
	fmt.Fprint(out, out.Fill(text, 0))
}

// answers are the results in the table of one rule.
type answers struct {
	now                Answer
	fail, failBoth     Answer
	failOK, failBothOK bool
}

// advise prints the answers for one rule. If ctx ends early, it prints those found so far.
func (q Question) advise(ctx context.Context, out *terminal.Screen) error {
	table := terminal.Table{
		Columns: []terminal.Column{
			{Title: fmt.Sprintf("--freshness %v", q.Freshness), Wrap: 14},
			{Title: "gossip", Right: true},
			{Title: "T_fail", Right: true},
			{Title: "found in, s", Wrap: 7, Right: true},
			{Title: "B/s", Right: true, Spare: 1},
			{Title: "calls/s", Right: true},
			{Title: "observers right", Right: true},
			{Title: "wrong verdicts", Wrap: 10},
		},
		Colour: func(_ int, cell string) terminal.Colour {
			if strings.Contains(cell, wrongWord) {
				return terminal.Bad
			}
			return terminal.Plain
		},
		More: "; a wider window shows more",
	}
	a, err := q.ask(ctx, &table)
	out.Table(table)
	if err != nil {
		return err
	}
	for _, w := range q.warnings(a.now, a.fail, a.failOK, a.failBoth, a.failBothOK) {
		fmt.Fprintln(out, out.Fill(out.Paint(terminal.Unsure, "warning")+": "+w, 4))
	}
	if least := ladder[0]; a.failOK && a.fail.Timing.Fail == round(least*float64(q.Timing.Gossip)) {
		fmt.Fprintln(out, out.Fill(fmt.Sprintf("note: %v is the smallest T_fail tested; it must be above the gossip interval",
			a.fail.Timing.Fail), 4))
	}
	fmt.Fprintln(out)
	return nil
}

// ask finds the answers, and adds each one to the table as a row.
func (q Question) ask(ctx context.Context, table *terminal.Table) (a answers, err error) {
	safe := func(a Answer) bool { return a.Safe() }
	both := func(a Answer) bool { return a.SafeForObservers(q.Accuracy) }
	if a.now, err = q.Ask(ctx, q.Timing); err != nil {
		return a, err
	}
	line(table, "as given", a.now, true)
	if a.fail, a.failOK, err = q.SmallestFail(ctx, safe); err != nil {
		return a, err
	}
	line(table, fmt.Sprintf("smallest T_fail at gossip %v", q.Timing.Gossip), a.fail, a.failOK)
	if a.failBoth, a.failBothOK, err = q.SmallestFail(ctx, both); err != nil {
		return a, err
	}
	line(table, "- observers too", a.failBoth, a.failBothOK)
	gossip, ok, err := q.LongestGossip(ctx, safe)
	if err != nil {
		return a, err
	}
	line(table, fmt.Sprintf("longest gossip at T_fail %v", q.Timing.Fail), gossip, ok)
	if gossip, ok, err = q.LongestGossip(ctx, both); err != nil {
		return a, err
	}
	line(table, "- observers too", gossip, ok)
	return a, nil
}

func line(table *terminal.Table, what string, a Answer, ok bool) {
	if !ok {
		table.Row(what, "", "", "", "", "", "", "no tested value is safe")
		return
	}
	table.Row(what, a.Timing.Gossip, a.Timing.Fail, a.Detection, fmt.Sprintf("%.3g", a.Bytes.Mean),
		fmt.Sprintf("%.2g", a.Messages.Mean), fmt.Sprintf("%.2f %%", 100*a.Observers.Accuracy.Mean), verdicts(a))
}

// wrongWord marks wrong verdicts. The table shows cells with this word in colour.
const wrongWord = "WRONG"

func verdicts(a Answer) string {
	if a.Wrong > 0 {
		return fmt.Sprintf("%d "+wrongWord+" in %.0f h", a.Wrong, math.Ceil(a.Verdicts.Hours))
	}
	return fmt.Sprintf("0 in %.0f h (< %.2g/h)", math.Ceil(a.Verdicts.Hours), a.Rare())
}

// warnings returns the warnings about the given settings.
func (q Question) warnings(now, fail Answer, failOK bool, both Answer, bothOK bool) []string {
	var all []string
	warn := func(format string, args ...any) { all = append(all, fmt.Sprintf(format, args...)) }
	t := q.Timing
	if now.Wrong > 0 {
		warn("the settings given are not safe: %d verdicts about running nodes were wrong", now.Wrong)
	}
	if now.Missed > 0 {
		warn("%d of %d deaths were not found", now.Missed, now.Runs)
	}
	if failOK && t.Fail < fail.Timing.Fail*5/4 && now.Wrong == 0 {
		warn("T_fail %v is within a quarter of the smallest that was safe (%v): leave room for slow machines", t.Fail,
			fail.Timing.Fail)
	}
	switch right := now.Observers.Accuracy.Mean; {
	case right < q.Accuracy && bothOK:
		warn("single observers are wrong %.0f %% of the time. The suspect matrix shows these errors, but a verdict needs "+
			"more than one observer. T_fail %v would avoid them", 100*(1-right), both.Timing.Fail)
	case right < q.Accuracy:
		warn("single observers are wrong %.0f %% of the time, and no tested T_fail avoids that", 100*(1-right))
	}
	if t.Fail < 3*t.Heartbeat {
		warn("T_fail %v is less than three heartbeats of %v: the monitor may take one or two lost heartbeats for a death", t.Fail,
			t.Heartbeat)
	}
	if t.Fail < 2*t.Gossip {
		warn("T_fail %v is less than two rounds of %v: one lost message causes a suspicion", t.Fail, t.Gossip)
	}
	return all
}
