package advise

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/internal/support/commandhint"
	"gossiprpc/harness/internal/trial"
	"gossiprpc/harness/sim"
)

// scriptName is the name of the script that checks the advice, without its ending.
const scriptName = "advice"

// ClusterLine returns the line of a script that starts the candidate. Outage and Stall are multiples of T_fail, so that
// they stay valid if that varies.
func (c Candidate) ClusterLine(nodes int) string {
	t := c.Timing
	line := fmt.Sprintf("cluster %d %s heartbeat=%v", nodes, c.Protocol.Name, t.Heartbeat)
	if catalog.StyleOf(c.Protocol) != catalog.SWIM {
		line += fmt.Sprint(" gossip=", t.Gossip)
	}
	line += fmt.Sprint(" fail=", t.Fail)
	if outage, stall := c.Timeouts(); c.cluster().NodesVote() {
		line += fmt.Sprintf(" outage=%g*fail stall=%g*fail", float64(outage)/float64(t.Fail), float64(stall)/float64(t.Fail))
	}
	if c.Freshness != protocol.Arrival {
		line += " freshness=" + c.Freshness.String()
	}
	if c.Detector.Rule != "" {
		line += " detector=" + strings.ReplaceAll(c.Detector.String(), " ", ":")
	}
	if c.alone() {
		return line + " monitor=off"
	}
	return line + " monitor=on"
}

// script returns a script that checks the requirements. If the prediction misses one, it checks the prediction instead.
// The pause comes last, so that a run which fails there has measured the deaths.
func (q requirements) script(p prediction) string {
	lines := []string{p.ClusterLine(q.Nodes)}
	add := func(applies bool, format string, args ...any) {
		if applies {
			lines = append(lines, fmt.Sprintf(format, args...))
		}
	}
	const patience = "3*bound" // "bound" assumes that no message is lost
	within, death := brief(q.Within), "kill"
	if p.slowest() > q.Within {
		within = patience
	}
	if q.power {
		death = "unplug"
	}
	add(p.alarms > 0 || p.paused > 0, "allow dead others")
	add(true, "await settled")
	add(q.Loss > 0, "[loss] loss %g", q.Loss)
	add(q.Loss > 0 && !p.alone(), "[sim] network servers lose %g", q.Loss)
	add(true, "calm 3*fail\n%s $LAST\nawait dead $LAST within %s", death, within)
	revive := func(applies bool, nodes string) {
		add(applies, "sleep random\nrestart %s\nawait alive %[1]s within %s\nsleep bound\nsleep random", nodes, patience)
	}
	revive(q.Racks > 0 || q.Pause > 0 || p.cluster().NodesVote(), "$LAST")
	add(p.cluster().NodesVote(), "\n# A process hangs. Its verdict waits for the timeout stall, so it may come later than that of a death.\n"+
		"pause $LAST\nawait dead $LAST within %s\nsleep random\nresume $LAST\n"+
		"await alive $LAST within %[1]s\nsleep bound\nsleep random", patience)
	if q.Racks > 0 {
		rack := fmt.Sprintf("node%d..node%d", q.Nodes-q.rackSize()+1, q.Nodes)
		add(true, "\n# A rack loses power.\nunplug %s\nawait dead %[1]s within %s", rack, patience)
		revive(q.Pause > 0, rack)
	}
	add(q.Pause > 0, "\n# A process pauses. After faulty, a verdict on it counts as a false failure.\n"+
		"env PAUSE=%s\nfaulty node2\npause node2\nsleep $PAUSE", brief(q.Pause))
	add(q.Pause > 0 && p.paused == 0, "expect alive node2")
	add(q.Pause > 0, "resume node2")
	return strings.Join(lines, "\n") + "\n"
}

// writeScript writes the script for a prediction to a folder, and returns its path. It keeps an earlier script.
func (q requirements) writeScript(out io.Writer, folder string, p prediction) (string, error) {
	if err := trial.Prepare(folder); err != nil {
		return "", err
	}
	if err := trial.SetAside(out, folder, scriptName); err != nil {
		return "", err
	}
	file := filepath.Join(folder, scriptName+".txt")
	return file, os.WriteFile(file, []byte(q.script(p)), 0o644)
}

// scriptCommands returns the commands that run the script in a file, and that vary one of its timeouts.
func (q requirements) scriptCommands(file string, c Candidate) string {
	script := commandhint.Path(file)
	if q.Delay != sim.DefaultDelay().Low {
		script += fmt.Sprint(" --delay ", q.Delay)
	}
	name, from := "fail", round(c.Timing.Fail/2)
	if c.cluster().NodesVote() {
		outage, stall := c.Timeouts()
		name, from = "stall", max(outage, round(stall/2))
	} else if catalog.StyleOf(c.Protocol) == catalog.SWIM {
		name, from = "heartbeat", c.Timing.Heartbeat/2
	}
	vary := fmt.Sprintf("%s=%s,%s,%s", name, brief(from), brief(2*from), brief(4*from))
	return fmt.Sprintf("\nThe script %s checks these settings against your requirements. Run it, or vary it:\n\n"+
		"%s scenario %s --backend sim\n%[2]s measure %[3]s --vary %s --plot verdict_s,false_verdicts\n",
		file, commandhint.Program(), script, vary)
}
