package advise

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/support/commandhint"
)

// Processes returns the command lines of a cluster of two nodes on this machine.
func (c Candidate) Processes() string {
	spec := harness.ClusterSpec{Parameters: c.Parameters}
	timing := strings.Join(spec.TimingFlags()[:6], " ") // aligned rounds are the default
	rules := ""
	if c.Freshness != protocol.Arrival || c.Detector.Rule != "" || c.Stall > 0 {
		rules = " " + strings.Join(spec.RuleFlags(), " ")
	}
	var b strings.Builder
	line := func(format string, args ...any) {
		fmt.Fprintf(&b, "  %s %s\n", commandhint.Program(), fmt.Sprintf(format, args...)) // the program's path may have a %
	}
	b.WriteString("To try it with two nodes on this machine, run each line in a terminal of its own.\n" +
		"For several machines, replace 127.0.0.1 with their addresses:\n\n")
	if c.alone() {
		agree := "--agree "
		if c.Protocol.Decides() {
			agree = ""
		}
		for _, port := range []int{5001, 5002} {
			line("node %s--protocol %s --seeds 127.0.0.1:5001,127.0.0.1:5002 --advertise 127.0.0.1 --port %d %s%s",
				agree, c.Protocol.Name, port, timing, rules)
		}
		return b.String()
	}
	line("provider --version %s --advertise 127.0.0.1 --port 9000", c.Protocol.Name)
	line("monitor --advertise 127.0.0.1 --port 8000 --provider 127.0.0.1:9000 %s", timing)
	for _, port := range []int{5001, 5002} {
		line("node --advertise 127.0.0.1 --port %d --seed-host 127.0.0.1 --seed-port %d --monitor 127.0.0.1:8000 "+
			"--provider 127.0.0.1:9000 %s%s", port, 5001+5002-port, timing, rules)
	}
	return b.String()
}

// library returns the end of the answer: the settings for programs with the Go library, if that was a candidate.
func (q requirements) library(all []prediction) string {
	i := slices.IndexFunc(all, func(p prediction) bool { return catalog.StyleOf(p.Protocol) == catalog.Library })
	if i < 0 {
		return ""
	}
	p, text := all[i], ""
	if i > 0 {
		text = p.asAlternative()
	}
	return text + p.comparison(q.Conditions) + p.member()
}

// asAlternative introduces the library if another candidate is the best.
func (p prediction) asAlternative() string {
	return fmt.Sprintf("\nThe rest is about an alternative to the recommendation: the Go library, which you can embed\n"+
		"in a program. It needs no monitor, and was simulated for %s.\n"+
		"Detection time: %s.\nAt this message loss, a member sends %s bytes a second.\n",
		span(p.watched), p.times(), number(p.bytes))
}

// member returns the settings for programs with the Go library.
func (c Candidate) member() string {
	t := c.Timing
	outage, stall := c.Timeouts()
	return fmt.Sprintf(`
In a Go program, with the package gossipnode/member. Outage is how long a member's machine
may be unreachable, and Stall how long its process may pause:

  member.Config{
      Name: "a:5000", Seeds: []string{"b:5000"},
      Heartbeat: %s, Gossip: %s,
      Fail: %s, Outage: %s, Stall: %s,
  }
`, inGo(t.Heartbeat), inGo(t.Gossip), inGo(t.Fail), inGo(outage), inGo(stall))
}

// comparison returns the command that measures the candidate under other faults.
func (c Candidate) comparison(of Conditions) string {
	t, name := c.Timing, c.Protocol.Name
	if c.Stall > 0 {
		name += fmt.Sprintf(":outage=%v:stall=%v", c.Outage, c.Stall)
	}
	return fmt.Sprintf("\nTo see how the library copes with pauses, slow nodes and broken links:\n\n"+
		"%s compare %s --nodes %d --loss %g --delay %v --heartbeat %v --gossip %v --fail %v\n",
		commandhint.Program(), name, of.Nodes, of.Loss, of.Delay, t.Heartbeat, t.Gossip, t.Fail)
}

// inGo returns a duration as Go code.
func inGo(d time.Duration) string {
	if d%time.Second == 0 {
		return fmt.Sprintf("%d * time.Second", d/time.Second)
	}
	return fmt.Sprintf("%d * time.Millisecond", d/time.Millisecond)
}
