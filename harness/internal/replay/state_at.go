package replay

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"gossiprpc/internal/viewer"
)

// At prints what a process knew at a given time: the endpoints of a node, or the verdicts of the
// monitor. The time is on the clock of the terminal and the page.
func (s *Story) At(ctx context.Context, out io.Writer, when time.Duration, name string) error {
	k := stateAtTime{asked: name, node: -1, when: when, reports: viewer.NewState()}
	if err := s.read(ctx, k.take); err != nil {
		return err
	}
	if err := k.check(); err != nil {
		return err
	}
	s.printCut(ctx, out)
	if when > k.last {
		fmt.Fprintf(out, "the record ends at %s, so this is the state at that time\n\n", seconds(k.last))
	}
	if k.node >= 0 && (!k.recorded || k.byHand) {
		return k.printReports(out)
	}
	if k.life == 0 {
		return fmt.Errorf("%s started at %s, after %s", name, seconds(k.later), seconds(when))
	}
	k.printNote(out)
	fmt.Fprintf(out, "%s, life %d, at %s", k.title(), k.life, seconds(when))
	if k.end != "" {
		fmt.Fprintf(out, ", %s", k.end)
	}
	fmt.Fprintln(out)
	switch {
	case k.node >= 0:
		return k.printNode(out)
	case name == monitorName:
		_, err := fmt.Fprintf(out, "alive:  %s\nfailed: %s\n", k.list(false), k.list(true))
		return err
	}
	return fmt.Errorf("%s is neither a node nor the monitor", name)
}

// stateAtTime is what a process knew at a given time.
type stateAtTime struct {
	storyProcesses
	when  time.Duration
	life  int           // number of the current life; 0: the process had not started
	later time.Duration // time of the next start; 0: there is none
	last  time.Duration // time of the story's last event
	end   string        // fate of the process at that time

	// recorded is true if the process has a flight record. Otherwise reports has what the monitor knew of it.
	recorded bool
	reports  *viewer.State
	// byHand is true if the user has restarted the node in a kept cluster, and that life has no record.
	byHand bool

	// These fields are for nodes only.
	heard    map[int]receivedHeartbeat // for each peer, the last news that counted as a sign of life, with the newest version
	suspects map[int]opinion
	round    int64        // the last round begun
	next     *viewer.Send // first gossip message of a later round
	nextAt   time.Duration

	failed map[int]bool // for the monitor only: its verdict on each node that it knew
}

func (k *stateAtTime) take(at time.Duration, e viewer.Event) {
	k.storyProcesses.take(at, e)
	start, ok := e.(viewer.Start)
	starts := ok && start.Who == k.name()
	k.recorded = k.recorded || starts
	k.last = max(k.last, at)
	if row, ok := e.(viewer.Row); ok && at <= k.when && row.By == k.node && k.startedByHand(at, row) {
		k.byHand = true
	}
	switch {
	case at > k.when:
		if starts && k.later == 0 {
			k.later = at
		}
		if k.next == nil && k.later == 0 {
			k.goOn(at, e)
		}
	case starts:
		k.life, k.round, k.byHand = start.Life, 0, false
		k.heard, k.suspects, k.failed = map[int]receivedHeartbeat{}, map[int]opinion{}, map[int]bool{}
	case k.life == 0:
	case k.node >= 0:
		k.learn(at, e)
	default:
		k.judge(e)
	}
	if at <= k.when {
		k.end = k.fate()
		k.reports.Put(at, e)
	}
}

// learn records what the node has heard, and which nodes it suspects.
func (k *stateAtTime) learn(at time.Duration, e viewer.Event) {
	switch e := e.(type) {
	case viewer.Heard:
		if e.Node != k.node {
			return
		}
		for i, of := range e.Of {
			before := k.heard[of]
			h := hearingOf(at, e, i, before)
			if !h.renewed {
				before.generation, before.heartbeat = h.generation, h.heartbeat
				h = before
			}
			k.heard[of] = h
		}
	case viewer.Opinion:
		if e.Node == k.node {
			k.suspects[e.Of] = opinion{at, e}
		}
	case viewer.Send:
		if e.From == k.node {
			k.round = e.Round
		}
	}
}

// goOn looks for the first message of the node's next round.
func (k *stateAtTime) goOn(at time.Duration, e viewer.Event) {
	if s, ok := e.(viewer.Send); ok && s.From == k.node && s.Round > k.round &&
		(s.Message == "gossip" || s.Message == "syn") {
		k.next, k.nextAt = &s, at
	}
}

// judge records which nodes the monitor knows, and its verdicts.
func (k *stateAtTime) judge(e viewer.Event) {
	switch e := e.(type) {
	case viewer.Row:
		k.know(e.By)
	case viewer.Beat:
		k.know(e.Node)
	case viewer.Verdict:
		k.failed[e.Node] = e.Failed
	case viewer.Gone:
		delete(k.failed, e.Node)
	}
}

// know records that the monitor knows a node.
func (k *stateAtTime) know(node int) {
	if _, known := k.failed[node]; !known {
		k.failed[node] = false
	}
}

func (k *stateAtTime) printNode(out io.Writer) error {
	fmt.Fprintf(out, "protocol %s\n", k.run.Protocol)
	if k.next == nil {
		fmt.Fprintln(out, "next round: none")
	} else {
		fmt.Fprintf(out, "next round: %d at %s, to %s\n", k.next.Round, seconds(k.nextAt), k.nodes[k.next.To].Name)
	}
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "\nendpoint\tgeneration\theartbeat\theard of at\tthrough\tsuspected")
	for _, of := range slices.Sorted(maps.Keys(k.heard)) {
		h := k.heard[of]
		heard := h.at - h.age
		suspected := "no"
		if !k.run.Rules.Own && !k.run.Votes && !k.run.Adaptive { // else T_fail is not the limit
			suspected = "due at " + seconds(heard+time.Duration(k.run.Fail*float64(time.Second)))
		}
		if o := k.suspects[of]; o.Suspect {
			suspected = "since " + o.String()
		} else if k.run.Blind || k.retoldRecord() && !slices.Contains(k.others, monitorName) {
			suspected = "not recorded"
		}
		when := "unknown"
		if k.tracesNews() {
			when = seconds(heard)
		}
		fmt.Fprintf(table, "%s\t%d\t%s\t%s\t%s\t%s\n", k.nodes[of].Name, h.generation, h.number(of), when,
			k.through(of, h), suspected)
	}
	return table.Flush()
}

// retoldRecord reports whether the story comes from records under other rules, without their run's folder.
func (k *stateAtTime) retoldRecord() bool {
	return k.run.Note == retoldAlone || k.run.Note == retoldWithVerdicts
}

// printReports prints what is known of a node without a flight record, such as a Python node.
func (k *stateAtTime) printReports(out io.Writer) error {
	title := k.title() + ", at " + seconds(k.when)
	if k.end != "" {
		title += ", " + k.end
	}
	var suspected []string
	for _, n := range k.nodes {
		if k.reports.Cells[viewer.Pair{By: k.node, Of: n.Index}] {
			suspected = append(suspected, n.Name)
		}
	}
	report := "the monitor has no recent report from it"
	if k.reports.Eligible[k.node] {
		report = "last reported as suspected: " + cmp.Or(strings.Join(suspected, ", "), "nobody")
	} else if !slices.Contains(k.others, monitorName) {
		report = "the monitor's record is not here"
	}
	k.printNote(out)
	const lack = "there is no flight record of this life here, so only its reports to the monitor are known"
	_, err := fmt.Fprintf(out, "%s\n%s\n%s\n", title, lack, report)
	return err
}

// list returns the names of the nodes that the monitor considered failed, or of the others if
// failed is false.
func (k *stateAtTime) list(failed bool) string {
	var names []string
	for _, n := range slices.Sorted(maps.Keys(k.failed)) {
		if k.failed[n] == failed {
			names = append(names, k.nodes[n].Name)
		}
	}
	if names == nil {
		return "nobody"
	}
	return strings.Join(names, ", ")
}
