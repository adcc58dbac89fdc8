package advise

import (
	"fmt"
	"strings"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/support/commandhint"
)

// Commands returns the command lines that start a cluster with these settings, and those that show a death in it.
func (c Candidate) Commands(of Conditions) string {
	return c.processes() + "\nTo watch a node die on this machine:\n\n" + c.scenario(of)
}

// processes returns the command lines of a cluster of two nodes on this machine.
func (c Candidate) processes() string {
	spec := harness.ClusterSpec{Parameters: c.Parameters}
	timing := strings.Join(spec.TimingFlags()[:6], " ") // aligned rounds are the default
	rules := ""
	if c.Freshness != protocol.Arrival || c.Detector.Rule != "" {
		rules = " " + strings.Join(spec.RuleFlags(), " ")
	}
	var b strings.Builder
	line := func(format string, args ...any) {
		fmt.Fprintf(&b, "  %s %s\n", commandhint.Program(), fmt.Sprintf(format, args...)) // the program's path may have a %
	}
	b.WriteString("To try it with two nodes on this machine, run each line in a terminal of its own.\n" +
		"For several machines, replace 127.0.0.1 with their addresses:\n\n")
	if c.Alone {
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

// mostProcesses is the largest cluster that the printed scenario runs as processes. Larger ones would keep one
// machine busy, so they run in simulation.
const mostProcesses = 64

// scenario returns commands that show a death in a cluster with these settings.
func (c Candidate) scenario(of Conditions) string {
	flags := " --monitor on"
	if c.Alone {
		flags = " --monitor off"
	}
	if of.Nodes > mostProcesses {
		flags += " --backend sim"
	}
	if c.Freshness != protocol.Arrival {
		flags += " --freshness " + c.Freshness.String()
	}
	if rule := c.Detector.Flags(); len(rule) > 0 {
		flags += " " + strings.Join(rule, " ")
	}
	loss := ""
	if of.Loss > 0 {
		loss = fmt.Sprintf("[loss] loss %g\n", of.Loss)
	}
	return fmt.Sprintf(`cat > advice.txt <<'END'
cluster %d %s heartbeat=%v gossip=%v fail=%v
await joined
%skill $LAST
await dead $LAST
END
%s scenario advice.txt%s
`, of.Nodes, c.Protocol.Name, c.Timing.Heartbeat, c.Timing.Gossip, c.Timing.Fail, loss, commandhint.Program(), flags)
}

// member returns the settings for programs with the Go library.
func (p prediction) member(best bool) string {
	head := "In a Go program, with the package gossipnode/member:\n"
	if !best {
		head = fmt.Sprintf("The rest is about an alternative to the recommendation: the Go library\n"+
			"(package gossipnode/member), which you can embed in a program. It needs no monitor.\n"+
			"Detection time: %s.\nAt this message loss, a member sends %s bytes a second:\n", p.times(), number(p.bytes))
	}
	t := p.Timing
	return head + fmt.Sprintf(`
  member.Config{
      Name: "a:5000", Seeds: []string{"b:5000"},
      Heartbeat: %s, Gossip: %s, Fail: %s,
      Outage: %s, Stall: %s,
  }

Outage is how long a member's machine may be unreachable, and Stall how long its process may pause.
On the command line, both are derived from --fail and get these same values.
`, inGo(t.Heartbeat), inGo(t.Gossip), inGo(t.Fail), inGo(t.LibraryOutage()), inGo(t.LibraryStall()))
}

// comparison returns the command that measures the candidate under other faults.
func (c Candidate) comparison(of Conditions) string {
	t := c.Timing
	return fmt.Sprintf("\nTo see how the library with these settings copes with pauses, slow nodes and broken links:\n\n"+
		"%s compare %s --nodes %d --loss %g --delay %v --heartbeat %v --gossip %v --fail %v\n",
		commandhint.Program(), c.Protocol.Name, of.Nodes, of.Loss, of.Delay, t.Heartbeat, t.Gossip, t.Fail)
}

// inGo returns a duration as Go code.
func inGo(d time.Duration) string {
	if d%time.Second == 0 {
		return fmt.Sprintf("%d * time.Second", d/time.Second)
	}
	return fmt.Sprintf("%d * time.Millisecond", d/time.Millisecond)
}
