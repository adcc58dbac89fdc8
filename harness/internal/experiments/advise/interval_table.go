package advise

import (
	"cmp"
	"context"
	"fmt"
	"io"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/internal/trial"
	"gossiprpc/harness/sim"
)

// FindLimits prints the smallest safe T_fail and the longest safe gossip interval of a protocol. If ctx ends early, it
// prints those found so far.
func FindLimits(ctx context.Context, out io.Writer, v settings.Values) error {
	s, err := readSearch(terminal.On(out), v)
	if err != nil {
		return err
	}
	s.introduce()
	for _, s.Freshness = range trial.Rules(s.Protocol) {
		clear(s.tried)
		if err := s.print(ctx); err != nil {
			return err
		}
	}
	return nil
}

func readSearch(screen *terminal.Screen, v settings.Values) (intervalSearch, error) {
	s := intervalSearch{screen: screen, tried: map[protocol.Timing]*intervalTrial{}}
	if v.Nodes > mostNodes {
		return s, tooMany(v.Nodes)
	}
	s.Parameters = catalog.DefaultParameters(v.Choice.Protocol)
	s.Nodes, s.Seed, s.Timing, s.Power = v.Nodes, v.Seed, v.Choice.Timing, v.Power()
	s.Loss, s.ServersLoss, s.Delay, s.Delays = v.Loss, v.ServersLoss, cmp.Or(v.Delay, sim.DefaultDelay().Low), v.Delays
	s.Runs, s.Calm = budget(s.Nodes, s.Timing, v.Effort)
	unused := settings.Reasons{}
	unused.Add(true, "WITHIN FALSE_ALARMS BYTES MONITOR PAUSE RACKS FIGURES", "advise uses it only without a protocol")
	return s, v.Note(screen, unused)
}

// introduce prints the question, and how to read the answers.
func (s intervalSearch) introduce() {
	text := fmt.Sprintf("%s, %d nodes, %.4g %% of messages between nodes lost and %.4g %% of those to the monitor "+
		"(SERVERS_LOSS); heartbeat %v, gossip %v, T_fail %v (HEARTBEAT, GOSSIP, FAIL).\n\n",
		s.Protocol.Title, s.Nodes, 100*s.Loss, 100*s.ServersLoss, s.Timing.Heartbeat, s.Timing.Gossip, s.Timing.Fail)
	text += fmt.Sprintf("T_fail is the silence after which a node is suspected. "+
		"A binary search tries values about 10 %% apart, from %g to %g gossip intervals, "+
		"and assumes that every T_fail above a safe one is safe. ", ladder[0], ladder[len(ladder)-1])
	text += fmt.Sprintf("Each setting is tested in %d simulated runs of %v, from seed %d, with synchronised clocks and "+
		"delays of %v. At the end of each run a node %s.\n\n", s.Runs, s.Calm, s.Seed, s.Delay,
		map[bool]string{false: "is killed", true: "loses power"}[s.Power])
	text += fmt.Sprintf(limitsLegend, leastRight)
	if s.Protocol.Hearsay(false) {
		text += "There are two tables. With --freshness arrival, the default, the timeout runs from when a relayed " +
			"heartbeat arrives. With emission, it runs from when that heartbeat was first sent.\n\n"
	} else {
		text += s.Protocol.Title + " resets no timeout for a relayed heartbeat, so --freshness has no effect on it.\n\n"
	}
	fmt.Fprint(s.screen, s.screen.Fill(text, 0))
}

const limitsLegend = `Safe: the monitor detected every death, and gave no false failure.
False failures: how often a running node was declared failed. Brackets give the highest likely rate (95 %% confidence).
Observers right: the fraction of the time for which a node does not suspect a running peer.
Observers too: the search of the row above, if observers must also be right %d %% of the time.
B/s, calls/s: what one node sends to its peers, without headers.

`

// print prints the table, the warnings and the advice for one rule of freshness.
func (s intervalSearch) print(ctx context.Context) error {
	out, table := s.screen, limitsTable(s.Freshness)
	given, err := s.try(ctx, s.Timing)
	if err != nil {
		return err
	}
	addRow(&table, "as given", given)
	var found [4]*intervalTrial
	for i, row := range []struct {
		title string
		at    intervalsOfStep
		good  func(*intervalTrial) bool
	}{
		{fmt.Sprintf("smallest T_fail at gossip %v", s.Timing.Gossip), s.withFail, (*intervalTrial).safe},
		{"- observers too", s.withFail, (*intervalTrial).safeForObservers},
		{fmt.Sprintf("longest gossip at T_fail %v", s.Timing.Fail), s.withGossip, (*intervalTrial).safe},
		{"- observers too", s.withGossip, (*intervalTrial).safeForObservers},
	} {
		if found[i], err = s.lowest(ctx, row.at, row.good); err != nil {
			out.Table(table)
			return err
		}
		addRow(&table, row.title, found[i])
	}
	out.Table(table)
	for _, w := range warnings(given, found[0], found[1]) {
		fmt.Fprintln(out, out.Fill(out.Paint(terminal.Unsure, "warning")+": "+w, 4))
	}
	if a := found[0]; a != nil && a.Timing == s.withFail(ladder[0]) {
		fmt.Fprintln(out, out.Fill(fmt.Sprintf("note: %v is the smallest T_fail tested; it must be above the gossip "+
			"interval", a.Fail), 4))
	}
	fmt.Fprint(out, out.Fill("advice: "+conclusion(found[0], found[1]), 4), "\n\n")
	return nil
}

// conclusion says which T_fail to choose at the given gossip interval. Its arguments are those of [warnings], and it
// keeps the margins that they ask for.
func conclusion(safe, forObservers *intervalTrial) string {
	if safe == nil {
		return "no tested T_fail is safe. Try a shorter heartbeat or gossip interval."
	}
	least := max(safe.Fail*5/4, 3*safe.Heartbeat, 2*safe.Gossip)
	text := fmt.Sprintf("at gossip %v, use a T_fail of at least %v, which includes a margin.", safe.Gossip, least)
	switch {
	case forObservers == nil:
		text += " Act only on the monitor's verdicts, not on a single node's suspicions."
	case forObservers.Fail > least:
		text += fmt.Sprintf(" If your programs act on a single node's suspicions, use at least %v.", forObservers.Fail)
	}
	return text
}

func limitsTable(rule protocol.Freshness) terminal.Table {
	return terminal.Table{
		Columns: []terminal.Column{
			{Title: fmt.Sprintf("--freshness %v", rule), Wrap: 14},
			{Title: "gossip", Right: true},
			{Title: "T_fail", Right: true},
			{Title: "detection time, s", Wrap: 7, Right: true},
			{Title: "B/s", Right: true, Spare: 1},
			{Title: "calls/s", Right: true},
			{Title: "observers right", Right: true},
			{Title: "false failures", Wrap: 21},
		},
		Colour: terminal.BadIf(wrongWord),
		More:   "; a wider window shows more",
	}
}

// wrongWord marks wrong verdicts. The table shows cells with this word in colour.
const wrongWord = "WRONG"

func addRow(table *terminal.Table, what string, a *intervalTrial) {
	if a == nil {
		table.Row(what, "", "", "", "", "", "", "no tested value is safe")
		return
	}
	wrong, watched := falseVerdicts(a.Histories)
	verdicts := fmt.Sprintf("0 in %.2g h (< %.2g/h)", watched.Hours(), 3/watched.Hours())
	if wrong > 0 {
		verdicts = fmt.Sprintf("%d "+wrongWord+" in %.2g h", wrong, watched.Hours())
	}
	table.Row(what, a.Gossip, a.Fail, a.Mean(history.Verdict), history.Format(a.Mean(history.Bytes).Mean),
		fmt.Sprintf("%.2g", a.Mean(history.Messages).Mean), fmt.Sprintf("%.2f %%", a.right()), verdicts)
}

// warnings returns the warnings about the given intervals. safe and forObservers have the smallest T_fail that was
// good enough, and are nil if none was.
func warnings(given, safe, forObservers *intervalTrial) (all []string) {
	warn := func(format string, args ...any) { all = append(all, fmt.Sprintf(format, args...)) }
	wrong, _ := falseVerdicts(given.Histories)
	if wrong > 0 {
		warn("the settings given are not safe: %d verdicts about running nodes were wrong", wrong)
	}
	if missed := given.Sum(history.Missed); missed > 0 {
		warn("%.0f of %d deaths were not detected", missed, len(given.Histories))
	}
	if safe != nil && given.Fail < safe.Fail*5/4 && wrong == 0 {
		warn("T_fail %v is less than 25 %% above the smallest that was safe (%v): leave room for slow machines",
			given.Fail, safe.Fail)
	}
	switch right := given.right(); {
	case right < leastRight && forObservers != nil:
		warn("with the settings given, a node suspects a running peer %.1f %% of the time. That alone causes no "+
			"verdict. T_fail %v would bring it down to %d %% or less", 100-right, forObservers.Fail, 100-leastRight)
	case right < leastRight:
		warn("with the settings given, a node suspects a running peer %.1f %% of the time. No tested T_fail brings "+
			"that down to %d %%", 100-right, 100-leastRight)
	}
	if given.Fail < 3*given.Heartbeat {
		warn("T_fail %v is less than three heartbeats of %v: the monitor may take one or two lost heartbeats "+
			"for a death", given.Fail, given.Heartbeat)
	}
	if given.Fail < 2*given.Gossip {
		warn("T_fail %v is less than two rounds of %v: one lost message causes a suspicion", given.Fail, given.Gossip)
	}
	return all
}
