package hunt

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness/internal/chaos"
	"gossiprpc/harness/sim"
)

// lineWriter writes the lines of a draft. Faults overlap, so it tracks what the lines so far have done.
type lineWriter struct {
	lines    []string
	now      time.Duration // since the cluster has joined
	lastLine time.Duration // time of the last line
	nodes    []string
	down     map[string]bool
	cuts     map[[2]string]int // number of faults that cut a link
	parted   bool
}

// Plan returns the draft as lines.
func (d Draft) Plan() chaos.Plan {
	w := &lineWriter{down: map[string]bool{}, cuts: map[[2]string]int{}}
	for range d.Nodes {
		w.addNode()
	}
	for _, far := range d.Far {
		w.say("distance %s %s %v", strings.Join(far.From, ","), strings.Join(far.To, ","), far.RoundTrip)
	}
	w.say("await joined within 90s")
	w.faults(d.Faults, d.Chaos)
	settle := d.settleLimit()
	w.say("heal")
	if !d.Monitored() {
		w.say("converge nodes %v %v", settle, d.Timing.Fail)
		w.say("sleep %v", d.restTime())
	} else {
		// Being right once is not enough: some updates about the healing may still be under way.
		w.say("converge monitor %v", settle)
		w.say("sleep %v", settle)
		w.say("converge monitor 0s")
	}
	if d.Agree {
		w.say("converge nodes %v", 2*settle)
	}
	w.finish(d)
	w.episodes(d)
	patience := chaos.Patience{Heartbeats: settle, Gossip: settle, Verdicts: settle}
	return chaos.Plan{Setup: d.Setup, Patience: patience, Lines: w.lines}
}

// say writes a line, after a sleep if time has passed since the last one.
func (w *lineWriter) say(format string, args ...any) {
	if w.now > w.lastLine {
		w.lines, w.lastLine = append(w.lines, fmt.Sprint("sleep ", w.now-w.lastLine)), w.now
	}
	w.lines = append(w.lines, fmt.Sprintf(format, args...))
}

// each writes a command with the names for which chosen returns true, unless there are none.
func (w *lineWriter) each(command string, names []string, chosen func(string) bool) {
	if names = slices.DeleteFunc(slices.Clone(names), func(n string) bool { return !chosen(n) }); len(names) > 0 {
		w.say("%s %s", command, strings.Join(names, " "))
	}
}

func (w *lineWriter) addNode() string {
	w.nodes = append(w.nodes, fmt.Sprintf("node%d", len(w.nodes)+1))
	return w.nodes[len(w.nodes)-1]
}

// faults writes the beginnings and ends of faults in the order of their times. No fault outlasts the time over.
func (w *lineWriter) faults(all []Fault, over time.Duration) {
	type change struct {
		at time.Duration
		do func()
	}
	var begins, ends []change
	for _, f := range all {
		if f.At > over {
			continue
		}
		undo := func() {}
		begins = append(begins, change{f.At, func() { undo = w.begin(f) }})
		if f.For > 0 {
			ends = append(ends, change{min(f.At+f.For, over), func() { undo() }})
		}
	}
	changes := slices.Concat(begins, ends)
	slices.SortStableFunc(changes, func(a, b change) int { return cmp.Compare(a.at, b.at) })
	for _, c := range changes {
		w.now = c.at
		c.do()
	}
	w.now = over
}

// begin writes the beginning of a fault, and returns a function that writes its end.
func (w *lineWriter) begin(f Fault) (undo func()) {
	who, on := strings.Join(f.Who, " "), cmp.Or(f.On, Peers)
	both := func(format string, begin, end any) func() {
		w.say(format, begin)
		return func() { w.say(format, end) }
	}
	switch f.Kind {
	case Crash, Unplug, Leave:
		if f.Kind == Leave {
			w.leave(f.Who)
		} else {
			w.end(f.Kind == Unplug, f.Who...)
		}
		return func() {
			w.each("restart", f.Who, func(n string) bool { return w.down[n] })
			for _, name := range f.Who {
				delete(w.down, name)
			}
		}
	case Pause:
		runs := func(n string) bool { return !w.down[n] }
		w.each("pause", f.Who, runs)
		return func() { w.each("resume", f.Who, runs) }
	case Slow:
		return both("slow "+who+" %v", f.Span, "0s")
	case Clock:
		return both("clock "+who+" %v", f.Span, -f.Span)
	case Lose, Duplicate:
		return both(fmt.Sprintf("network %s %s %%v", on, f.Kind), f.Share, 0)
	case Reorder:
		return both("network "+string(on)+" delay %v", fmt.Sprint(f.Share, " ", f.Span), "0 0s")
	case Case:
		return both("menu %v", f.Number, "cancel")
	case Cut, Apart:
		w.cut(f, 1)
		return func() { w.cut(f, -1) }
	case Mute, Deaf:
		from, to := f.Who[:1], f.Who[1:]
		if len(to) == 0 {
			to = w.nodes
		}
		if f.Kind == Deaf {
			from, to = to, from
		}
		return both(fmt.Sprintf("calls %s %s %%v", strings.Join(from, ","), strings.Join(to, ",")), f.How, "pass")
	case Lossy:
		w.say("loss %g from %s", f.Share, who)
	case Partition:
		w.reunite()
		w.say("partition %s", strings.Join(f.Who, ","))
		w.parted = true
		return w.reunite
	case Join:
		w.say("add")
		name := w.addNode()
		return func() { w.end(false, name) }
	case Forget:
		w.say("menu forget %s", who)
	case OldNames:
		w.say("ghosts %d", f.Number)
	default:
		w.say("%s %s", f.Kind, who) // the player names the unknown command
	}
	return func() {}
}

func (w *lineWriter) end(unplug bool, names ...string) {
	w.say("%s %s", map[bool]string{false: "kill", true: "unplug"}[unplug], strings.Join(names, " "))
	for _, name := range names {
		w.down[name] = true
	}
}

// leave lets nodes leave. A paused node would never get to do so.
func (w *lineWriter) leave(names []string) {
	for _, command := range []string{"resume", "leave"} {
		w.each(command, names, func(n string) bool { return !w.down[n] })
	}
	for _, name := range names {
		w.down[name] = true
	}
}

// cut adds 1 or -1 to the number of faults on each link of f.
func (w *lineWriter) cut(f Fault, more int) {
	for i, from := range f.Who {
		for _, to := range f.Who {
			if link := [2]string{from, to}; from != to && (f.Kind == Apart || i == 0) {
				if w.cuts[link] == 0 {
					w.say("cut %s %s", from, to)
				}
				if w.cuts[link] += more; w.cuts[link] == 0 {
					w.say("mend %s %s", from, to)
				}
			}
		}
	}
}

func (w *lineWriter) reunite() {
	if w.parted {
		w.say("mend")
		w.parted = false
	}
}

// finish kills some nodes of the calm cluster. The monitor must find them, and so must nodes that decide.
func (w *lineWriter) finish(d Draft) {
	live := slices.DeleteFunc(slices.Clone(w.nodes), func(n string) bool { return w.down[n] })
	victims := min(d.Victims, max(1, len(live)/2), len(live)-2)
	if victims < 1 {
		return
	}
	rand.New(rand.NewPCG(d.Seed, 0xca1)).Shuffle(len(live), func(i, k int) { live[i], live[k] = live[k], live[i] })
	if len(d.Last) > 0 || !d.Monitored() {
		w.finishBroken(d, live[:victims], live[victims:])
		return
	}
	p, dead := d.parameters(), len(w.nodes)-len(live)+victims
	inaccurate := func(m sim.Machine) bool { return m.Offset != 0 || m.PPM != 0 }
	p.Aligned = d.Aligned && !slices.ContainsFunc(d.Machines, inaccurate)
	bound, most := p.DetectionBound(len(w.nodes), dead), 2*dead > len(w.nodes)
	if most {
		bound *= 2 // the monitor hears from fewer than half, and waits once more
	}
	w.say("menu cancel")
	w.end(d.Silent, live[:victims]...)
	w.say("menu %d", min(victims, 2))
	w.say("converge monitor %v", bound)
	w.say("await results within %v", bound)
	w.say("sleep %v", d.Timing.Fail)
	switch {
	case d.Agree && most: // the nodes need not agree, but their verdicts are still checked
		w.say("sleep %v", d.Timing.Fail)
	case d.Agree:
		w.say("converge nodes %v", p.AgreementBound(len(w.nodes)))
	}
}

// finishBroken breaks as many of the other nodes as leaves more than half healthy, and kills the victims.
func (w *lineWriter) finishBroken(d Draft, victims, others []string) {
	var before time.Duration
	if spare := len(others) - len(w.nodes)/2 - 1; spare < 0 && len(d.Last) > 0 {
		keep := max(1, len(victims)+spare-1) // fewer victims make room for a broken node
		victims, others = victims[:keep], slices.Concat(victims[keep:], others)
	}
	for _, f := range d.Last {
		if at := slices.Index(others, f.Who[0]); at >= 0 && 2*(len(others)-1) > len(w.nodes) {
			others, before = slices.Delete(slices.Clone(others), at, at+1), f.At
			w.begin(f)
		}
	}
	w.say("sleep %v", before)
	w.end(d.Silent, victims...)
	if d.Heir {
		w.say("redirect %s %s", victims[0], others[0])
	}
	switch p := d.parameters(); {
	case catalog.StyleOf(p.Protocol) == catalog.Library:
		w.say("converge nodes %v %v", p.AgreementBound(len(w.nodes)), d.Timing.Fail)
	case !d.Monitored():
		w.say("converge nodes %v", d.settleLimit())
	default:
		w.say("converge monitor %v", d.settleLimit())
		if d.Agree {
			w.say("converge nodes %v", 2*d.settleLimit())
		}
	}
}

// restTime returns how long a healed cluster without a monitor is left alone. Most are calm afterwards.
func (d Draft) restTime() time.Duration { return time.Duration(d.Seed%7) * d.Timing.Fail }

// parameters returns the protocol and the timing of the draft, without aligned rounds.
func (d Draft) parameters() catalog.Parameters {
	spec, _ := catalog.ByName(d.Protocol)
	return catalog.Parameters{Protocol: spec, Timing: d.Timing, Detector: d.Detector}
}

// settleLimit returns how long the monitor may take to get everything right after
// healing. It is the sum of:
//
//   - the detection bound without aligned rounds, for nodes that died at the last moment
//   - the same bound again, because a monitor that was deaf listens for that long before it judges
//   - a node's longest wait before it tries the monitor or the provider again
//
// Without a monitor, nodes call the failed ones in turn, and the library may hold a member for 16 T_fail.
func (d Draft) settleLimit() time.Duration {
	nodes := d.Nodes
	for _, f := range d.Faults {
		if f.Kind == Join {
			nodes++
		}
	}
	limit := d.parameters().DetectionBound(nodes, 3)*2 + 8*d.Timing.Heartbeat
	if !d.Monitored() {
		limit += time.Duration(16+nodes) * d.Timing.Fail
	}
	return limit
}
