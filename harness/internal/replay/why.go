package replay

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"gossiprpc/internal/viewer"
)

// Why explains each failure verdict about a node. It prints how the last news of the node spread,
// when each observer began to suspect the node, and when it was declared failed.
func (s *Story) Why(ctx context.Context, out io.Writer, name string) error {
	c := failureEvidence{
		asked: name, node: -1, observers: map[int]*observer{}, monitor: viewer.NewState(),
	}
	if err := s.read(ctx, c.take); err != nil {
		return err
	}
	if err := c.check(); err != nil {
		return err
	}
	c.endLife()
	cut := s.printCut(ctx, out)
	c.printNote(out)
	if len(c.verdicts) == 0 {
		text := "the monitor has never declared it failed"
		if cut {
			text = "what is left of the records has no verdict about it"
		} else if c.seenByHarness() {
			text = "the harness saw no verdict of all other nodes about it"
		} else if c.run.Alone && c.run.Note != retoldAlone {
			text = c.withoutAgreement()
		} else if !slices.Contains(c.others, monitorName) || c.run.Note == retoldAlone {
			text = "the monitor's verdicts are not recorded here"
		}
		_, err := fmt.Fprintf(out, "%s: %s\n%s", c.title(), text, c.notes())
		return err
	}
	for i, v := range c.verdicts {
		if i > 0 {
			fmt.Fprintln(out)
		}
		if err := c.print(out, v); err != nil {
			return err
		}
		fmt.Fprint(out, c.reportDelays(v), v.notes, v.dissent)
	}
	return nil
}

// seenByHarness reports whether the story has the verdicts that the harness saw, without the opinions of all judges.
func (c *failureEvidence) seenByHarness() bool {
	return c.run.Note == retoldBlind || c.run.Note == partlyRecorded
}

// withoutAgreement describes a node about which a cluster without a monitor has reached no verdict.
func (c *failureEvidence) withoutAgreement() string {
	text := "the other nodes have never agreed that it failed"
	if c.uncounted {
		text = "the nodes that judge the run have never agreed that it failed; during a partition, only one side judges"
	}
	if c.declarations == nil {
		text = "no node has declared it failed"
	}
	if c.fate() != "" {
		text += "\nit was " + c.fate()
	}
	return strings.Join(append([]string{text}, c.declarations...), "\n")
}

func (c *failureEvidence) print(out io.Writer, v *verdict) error {
	fmt.Fprintf(out, "%s: declared failed at %s\n", c.title(), seconds(v.at))
	if v.fate != "" {
		fmt.Fprintln(out, "it was", v.fate)
	}
	switch {
	case v.lastSign > v.at:
		fmt.Fprintln(out, "it was alive: its next sign of life came at", seconds(v.lastSign))
	case v.fate != "": // that explains the silence
	case v.lastSign != 0:
		fmt.Fprintln(out, "its last sign of life came at", seconds(v.lastSign))
	case v.lastBeat != 0:
		fmt.Fprintln(out, "its last heartbeat before that reached the monitor at", seconds(v.lastBeat))
	}
	if v.observers == 0 && len(v.doubts) == 0 && !c.seenByHarness() {
		_, err := fmt.Fprintln(out, "no observer suspected it by then")
		return err
	}
	if len(v.doubts) == 0 {
		_, err := fmt.Fprintln(out, "the records do not say since when its observers suspected it")
		return err
	}
	if c.tracesNews() && v.restart == 0 {
		c.printPath(out, v)
	}
	if err := c.printDoubts(out, v); err != nil {
		return err
	}
	if c.run.Alone {
		_, err := fmt.Fprintf(out, "\nthese %d nodes had declared it failed by then\n", v.observers)
		return err
	}
	if v.restart != 0 {
		_, err := fmt.Fprintf(out, "\nthe monitor restarted at %s, and declared it failed %v later; "+
			"%d observers had reported a suspicion by then\n",
			seconds(v.restart), (v.at - v.restart).Round(time.Millisecond), v.observers)
		return err
	}
	end := v.doubts[len(v.doubts)-1]
	if end.trusts {
		share := fmt.Sprintf("%d of %d", v.suspecting(), len(v.doubts))
		if v.more {
			share = v.atLeast(v.suspecting())
		}
		_, err := fmt.Fprintf(out, "\nthe monitor declared it failed before all observers suspected it; %s did\n", share)
		return err
	}
	if !end.since.Suspect {
		_, err := fmt.Fprintf(out, "\nthe monitor declared it failed; %s observers suspected it, "+
			"and the last of them is not recorded\n", v.atLeast(v.observers))
		return err
	}
	at, what := end.since.at, "began to suspect it"
	if !v.whole() { // only the times of the reports can be compared
		end = slices.MaxFunc(v.doubts, func(a, b observerSuspicion) int { return cmp.Compare(a.reported.at, b.reported.at) })
		at, what = end.reported.at, "reported its suspicion ("+seconds(end.reported.at)+")"
	}
	_, err := fmt.Fprintf(out, "\nthe monitor declared it failed %v after %s %s; %s observers suspected it\n",
		(v.at - at).Round(time.Millisecond), c.nodes[end.observer.node].Name, what, v.atLeast(v.observers+v.uncounted()))
	return err
}

// whole reports whether all observers that led to the verdict have flight records.
func (v *verdict) whole() bool {
	return !v.partial && !slices.ContainsFunc(v.doubts, func(d observerSuspicion) bool { return !d.observer.recorded })
}

// printPath prints how the last news of the node spread to the observer that heard it last.
func (c *failureEvidence) printPath(out io.Writer, v *verdict) {
	latest := v.doubts[0]
	for _, d := range v.doubts {
		if d.last.at >= latest.last.at { // a tie goes to the observer that the table marks as the last
			latest = d
		}
	}
	if latest.last.message == "" {
		return // no observer has a flight record
	}
	to, who := latest.observer.node, "observer"
	if !v.whole() {
		who = "recorded observer"
	}
	fmt.Fprintf(out, "\nthe last %s to hear of it was %s", who, c.nodes[to].Name)
	if latest.last.numbered(c.node) {
		fmt.Fprintf(out, ", heartbeat %d", latest.last.heartbeat)
	}
	fmt.Fprintln(out, ":")
	for _, h := range c.path(to, latest.last) {
		fmt.Fprintf(out, "  %s  %s to %s, %s\n", seconds(h.at), c.nodes[h.from].Name, c.nodes[h.to].Name, h.message)
	}
}

func (c *failureEvidence) printDoubts(out io.Writer, v *verdict) error {
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	head := "\nobserver\tlast heard of it at\theartbeat\tthrough\tsuspects it since"
	if c.run.Alone {
		head += "\tdeclared it failed at"
	}
	fmt.Fprintln(table, head)
	for i, d := range v.doubts {
		since := d.since.String()
		switch {
		case c.run.Blind:
			since = "not recorded"
		case d.trusts:
			since = "not at the time of the verdict"
		case !d.since.Suspect && !d.observer.recorded:
			since = "has not reported on it yet"
		case !d.since.Suspect:
			since = "unknown: its record ends at " + seconds(d.lastSign)
		case i == len(v.doubts)-1 && v.whole() && v.restart == 0:
			since += ", the last"
		}
		if c.run.Alone {
			since += "\t" + seconds(d.declared)
		}
		heard := "-\t-"
		switch {
		case !d.observer.recorded:
			heard = "not recorded\t-"
		case !c.tracesNews():
			heard = "unknown\t-"
		case d.last.message != "":
			heard = seconds(d.last.at) + "\t" + d.last.number(c.node)
		}
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\n", c.nodes[d.observer.node].Name, heard, c.through(c.node, d.last), since)
	}
	return table.Flush()
}
