package advise

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
	"time"

	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/support/terminal"
)

// Answer prints how to run the cluster that the settings describe, and writes a script that checks it. It returns an
// error if no candidate fulfils all wishes.
// If ctx ends early, it prints the candidates that have finished.
func Answer(ctx context.Context, out io.Writer, v settings.Values) error {
	q, err := read(out, v)
	if err != nil {
		return err
	}
	screen := terminal.On(out)
	fmt.Fprint(screen, screen.Fill(fmt.Sprintf("%d nodes, %.4g %% of all messages lost, a delay of %v each.\n\n",
		q.Nodes, 100*q.Loss, q.Delay), 0))
	a, err := q.recommend(ctx, screen)
	all := a.all
	if err != nil {
		printPartial(screen, all)
		return err
	}
	best, unmet := all[0], q.unmet(all[0])
	if len(unmet) == 0 {
		fmt.Fprint(screen, screen.Fill(a.aboutDefaults(), 0))
		fmt.Fprintf(screen, "%s: %s\n", screen.Paint(terminal.Good, "Recommended"), best.Candidate)
	} else {
		fmt.Fprintf(screen, "%s. The closest is: %s\n",
			screen.Paint(terminal.Bad, "No candidate meets all requirements"), best.Candidate)
	}
	fmt.Fprintln(screen, "  "+best.intervals())
	fmt.Fprintln(screen)
	screen.Table(q.table(best))
	fmt.Fprint(screen, "\n", screen.Fill(q.aboutRacks(best.Candidate)+q.sureness(best), 0))
	fmt.Fprintln(screen, "\nNext best:")
	for i, p := range all[1:] {
		fmt.Fprint(screen, screen.Fill(fmt.Sprintf("%d. %s: %s\n", i+2, p.Candidate, q.behind(p, best)), 3))
	}
	if a.cutShort {
		fmt.Fprint(screen, screen.Fill("The search ended early to save time. A higher --effort tries more.\n", 0))
	}
	fmt.Fprint(screen, "\n", best.Processes())
	file, err := q.writeScript(screen, v.Figures, best)
	if err == nil {
		fmt.Fprint(screen, q.scriptCommands(file, best.Candidate))
	}
	fmt.Fprint(screen, q.library(all))
	if len(unmet) == 0 {
		return err
	}
	return errors.Join(err, fmt.Errorf("no candidate meets all requirements. With the closest one, %s%s",
		strings.Join(unmet, ", and "), q.compromise(best)))
}

// aboutDefaults says that the recommended protocol needs no tuning, and what tuning gains. It returns "" if the
// defaults miss a wish.
func (a advice) aboutDefaults() string {
	best, p := a.all[0], a.defaults
	if p == nil {
		return ""
	}
	text := fmt.Sprintf("The default settings of %s meet your requirements.", p.Protocol.Name)
	if best.hasDefaults() {
		return text + "\n\n"
	}
	text += fmt.Sprintf(" With them, detection took up to %s, and %s for a hung process. A node sent %s bytes a "+
		"second.", seconds(p.slowest()), p.hang.slowestHang(), number(p.bytes))
	if best.bytes < p.bytes {
		text += " Take the settings below only if you want less traffic."
	}
	return text + "\n\n"
}

// printPartial prints the candidates that had finished when the work ended.
func printPartial(screen *terminal.Screen, all []prediction) {
	if len(all) == 0 {
		fmt.Fprintln(screen, "Partial: the work ended before any candidate had finished.")
		return
	}
	t := terminal.Table{Columns: []terminal.Column{
		{Title: "candidate", Wrap: 16},
		{Title: "intervals", Wrap: 16},
		{Title: "detection time", Wrap: 16},
		{Title: "false failures", Wrap: 10},
		{Title: "bytes a second", Right: true},
	}}
	for _, p := range all {
		t.Row(p.Candidate, p.intervals(), p.times(), p.alarmsSeen(), number(p.bytes))
	}
	screen.Table(t)
	fmt.Fprint(screen, screen.Fill("Partial: the work ended before all runs were done, so nothing is recommended.\n", 0))
}

// compromise says what else would help if the bytes are too many: longer intervals, or no monitor.
func (q requirements) compromise(p prediction) string {
	e := q.excess(p)
	if e.bytes <= 1 || p.missed > 0 {
		return ""
	}
	text := fmt.Sprintf(". To stay within %.0f bytes a second, try --within %s", q.Bytes,
		brief(round(time.Duration(e.bytes*float64(p.slowest())))))
	if !slices.Contains(q.searched(), true) && q.Nodes <= mostAlone {
		text += ", or try --monitor off, since nodes without a monitor send less"
	}
	return text
}

// String names the candidate without its intervals.
func (c Candidate) String() string {
	text := c.Protocol.Name + " with a monitor"
	if c.alone() {
		text = c.Protocol.Name + " without a monitor (the nodes decide by themselves)"
	}
	if c.Detector.Rule != "" {
		text += ", detector " + c.Detector.String()
	}
	return text
}

func (c Candidate) intervals() string {
	text := fmt.Sprintf("heartbeat %v, gossip %v, T_fail %v", c.Timing.Heartbeat, c.Timing.Gossip, c.Timing.Fail)
	if outage, stall := c.Timeouts(); stall > c.Timing.Fail {
		text += fmt.Sprintf(", outage %v, stall %v", outage, stall)
	}
	return text
}

// table shows each prediction beside the wish.
func (q requirements) table(p prediction) terminal.Table {
	t := terminal.Table{
		Columns: []terminal.Column{{Title: "", Wrap: 16}, {Title: "you want", Wrap: 7}, {Title: "simulated", Wrap: 20}},
		Colour:  terminal.BadIf(tooMuch),
	}
	e := q.excess(p)
	t.Row("detection time", brief(q.Within)+" at most", mark(e.time)+p.times())
	t.Row("false failures a week", fmt.Sprintf("%g at most", q.FalseAlarms), mark(e.alarms)+p.alarmsSeen())
	t.Row("detection time, hung process", "no limit", p.hang.slowestHang())
	if p.rack != nil {
		t.Row(fmt.Sprintf("detection time, rack of %d nodes", q.rackSize()), "no limit", p.rack.times())
	}
	if q.Pause > 0 {
		t.Row("false failures in pauses of "+brief(q.Pause), "none", mark(e.pause)+p.pausesSeen())
	}
	limit := "no limit"
	if q.Bytes > 0 {
		limit = fmt.Sprintf("%.0f at most", q.Bytes)
	}
	t.Row("bytes a second from a node", limit, mark(e.bytes)+number(p.bytes))
	return t
}

// tooMuch marks a wish that is not fulfilled.
const tooMuch = "NOT MET: "

func mark(excess float64) string {
	if excess > 1 {
		return tooMuch
	}
	return ""
}

func (p prediction) times() string {
	if p.missed > 0 {
		return fmt.Sprintf("%d of %d deaths were not detected", p.missed, p.missed+len(p.found))
	}
	var sum time.Duration
	for _, d := range p.found {
		sum += d
	}
	return fmt.Sprintf("%s on average, %s at most in %d deaths", seconds(sum/time.Duration(len(p.found))), seconds(p.slowest()),
		len(p.found))
}

// slowestHang returns the longest time from a hang to its verdict.
func (p prediction) slowestHang() string {
	if p.missed > 0 {
		return "longer than the simulation"
	}
	return "up to " + seconds(p.slowest())
}

// alarmsSeen says how many false alarms there were.
func (p prediction) alarmsSeen() string {
	if p.alarms > 0 {
		return fmt.Sprintf("%d in %s, which is %s a week", p.alarms, span(p.watched), number(p.alarmRate()))
	}
	return fmt.Sprintf("none in %s", span(p.watched))
}

// pausesSeen says how many false failures the pauses have caused.
func (p prediction) pausesSeen() string {
	if p.paused > 0 {
		return fmt.Sprintf("%d in %d pauses", p.paused, p.pauses)
	}
	return fmt.Sprintf("none in %d pauses", p.pauses)
}

// sureness says what the simulation shows, and what not.
func (q requirements) sureness(p prediction) string {
	var b strings.Builder
	b.WriteString("T_fail is the timeout for a silent node. " +
		"In a false failure, a running node is declared failed.\n")
	if p.alarms == 0 {
		fmt.Fprintf(&b, "How sure is that? No false failure in %s proves only that there are fewer than %s a week (95 %% confidence). ",
			span(p.watched), number(p.mostAlarms()))
		if p.mostAlarms() > q.FalseAlarms {
			fmt.Fprintf(&b, "A proof of fewer than %g takes %s of simulated time. A higher --effort simulates more. ", q.FalseAlarms,
				span(time.Duration(3*float64(week)/q.FalseAlarms)))
		}
	}
	seen := "there was no false failure"
	if p.hard.alarms > 0 {
		seen = fmt.Sprintf("the number of false failures was %d", p.hard.alarms)
	}
	fmt.Fprintf(&b, "In a stress test with %.4g %% message loss, %s in %s.\n",
		100*q.hardLoss(), seen, span(p.hard.watched))
	if q.tight(p) && p.slowest() <= q.Within {
		fmt.Fprintf(&b, "The simulations leave little reserve, so a few deaths in a hundred may take longer than %s.\n",
			brief(q.Within))
	}
	if q.Pause == 0 {
		b.WriteString("Pauses were not simulated: see --pause. ")
	}
	name, limit := p.pauseLimit(q.Nodes)
	fmt.Fprintf(&b, "A node that stalls for longer than %s, %v, may be declared failed.\n", name, limit)
	if p.wrong > 0.05 {
		fmt.Fprintf(&b, "Wait until a node is declared failed before you act: each node suspects a healthy peer "+
			"for %.0f %% of the time.\n", 100*p.wrong)
	}
	return b.String()
}

// mostAlarms returns how many false alarms a week are still possible if none was seen: the upper end of the
// 95 % confidence interval is three in the time watched.
func (p prediction) mostAlarms() float64 { return 3 * float64(week) / float64(p.watched) }

// unmet lists the wishes that must give, and by how much.
func (q requirements) unmet(p prediction) []string {
	var all []string
	e := q.excess(p)
	if e.time > 1 {
		if p.missed > 0 {
			all = append(all, p.times())
		} else {
			all = append(all, fmt.Sprintf("detection takes up to %s, not %s", seconds(p.slowest()), brief(q.Within)))
		}
	}
	if e.alarms > 1 {
		all = append(all, fmt.Sprintf("there are %s false failures a week, not %g", number(p.alarmRate()), q.FalseAlarms))
	}
	if e.pause > 1 {
		all = append(all, "pauses cause false failures: "+p.pausesSeen())
	}
	if p.rack != nil && p.rack.missed > 0 {
		all = append(all, "after the loss of a rack, "+p.rack.times())
	}
	if e.bytes > 1 {
		all = append(all, fmt.Sprintf("a node sends %s bytes a second, not %.0f", number(p.bytes), q.Bytes))
	}
	return all
}

// behind says why p is not the best.
func (q requirements) behind(p, best prediction) string {
	unmet := q.unmet(p)
	figures := fmt.Sprintf("slowest simulated detection %s, %s bytes a second", seconds(p.slowest()), number(p.bytes))
	switch {
	case p.hard == nil:
		return fmt.Sprintf("dropped after short simulations, because it needs about %s bytes a second",
			number(q.adjusted(p).bytes))
	case len(unmet) > 0:
		return strings.Join(unmet, ", and ")
	case p.alarmRate() > best.alarmRate():
		return fmt.Sprintf("%s, but false failures: %s", figures, p.alarmsSeen())
	case p.reserve() > best.reserve():
		return fmt.Sprintf("%s, but more false failures if %.4g %% of the messages are lost: %s", figures, 100*q.hardLoss(), p.hard.alarmsSeen())
	case q.tight(p) && !q.tight(best):
		return figures + ", which leaves too little time for a rare slow detection"
	case p.bytes > 1.1*best.bytes:
		return fmt.Sprintf("%s, which is %.1f times the traffic", figures, p.bytes/best.bytes)
	case p.Detector.Rule != "" && p.alone():
		return figures + ", but the Go library does not have phi"
	case p.Detector.Rule != "":
		return figures + ", but phi is one more thing to set"
	}
	return figures + ", which is about the same traffic"
}

// number returns a number with three digits.
func number(x float64) string {
	if x < 1 {
		return fmt.Sprintf("%.2g", x)
	}
	unit := math.Pow(10, math.Max(0, math.Floor(math.Log10(x))-2))
	return fmt.Sprintf("%.0f", math.Round(x/unit)*unit)
}

func seconds(d time.Duration) string {
	if d >= 100*time.Second {
		return brief(d.Round(time.Second))
	}
	return fmt.Sprintf("%.3g s", d.Seconds())
}

// span returns a duration in the largest fitting unit.
func span(d time.Duration) string {
	for _, unit := range []struct {
		of   time.Duration
		name string
	}{{week, "weeks"}, {24 * time.Hour, "days"}, {time.Hour, "hours"}} {
		if d >= 2*unit.of {
			return fmt.Sprintf("%.3g %s", float64(d)/float64(unit.of), unit.name)
		}
	}
	if d >= 2*time.Minute {
		return fmt.Sprintf("%.0f minutes", d.Minutes())
	}
	return fmt.Sprintf("%.0f seconds", d.Seconds())
}

// brief returns a duration without zeros at the end, such as 1m for 1m0s.
func brief(d time.Duration) string {
	text := d.String()
	if strings.HasSuffix(text, "m0s") {
		text = text[:len(text)-2]
	}
	if strings.HasSuffix(text, "h0m") {
		text = text[:len(text)-2]
	}
	return text
}
