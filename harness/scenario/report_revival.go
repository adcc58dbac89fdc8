package scenario

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"time"

	"gossiprpc/internal/gossip"
	"gossiprpc/monitor/testcase"
)

// returnWait is what a run waits for in test case 3.
const returnWait = "the nodes to learn of the return"

var (
	// returnCount matches the count in a progress line of the monitor's menu, and the nodes that are missing from it.
	returnCount = regexp.MustCompile(`(?m)^waiting: .*?(\d+ of \d+ nodes know that \S+ is back)([^;\r\n]*)`)
	hostPort    = regexp.MustCompile(`[^\s,]+:\d+`)
)

// returnProgress returns the monitor's latest count in the running case 3, such as "6 of 7 nodes know that node8 is
// back", and the rest of its sentence: ", node2 does not yet". Both are empty while the menu shows no count.
func (r *run) returnProgress() (count, missing string) {
	ctx, cancel := context.WithTimeout(r.ctx, 2*time.Second)
	defer cancel()
	text, err := r.cluster.MenuOutput(ctx)
	began := strings.LastIndex(text, testcase.Revival.Title()+": running (")
	if err != nil || began < 0 {
		return "", "" // the run's other polls report a monitor that cannot be reached
	}
	lines := returnCount.FindAllStringSubmatch(text[began:], -1)
	if len(lines) == 0 {
		return "", ""
	}
	last := lines[len(lines)-1]
	name := func(address string) string { return r.nameOf(gossip.Address(address)) }
	return hostPort.ReplaceAllStringFunc(last[1], name), hostPort.ReplaceAllStringFunc(last[2], name)
}

// explainReturn tells how many nodes know of a return, and reports whether the monitor has counted them yet.
func (r *run) explainReturn() bool {
	count, missing := r.returnProgress()
	if count == "" {
		return false
	}
	if !r.follows() || len(r.mark.names) == 0 {
		r.options.Progress.Waiting(r.elapsed(), "the remaining nodes", count+missing)
	} else if node := r.nodes[r.mark.names[0]]; count != node.explained {
		node.explained = count
		if strings.Count(missing, ",") > 2 { // more than two names make the line too long
			missing = ""
		}
		r.say("%s%s", count, missing)
	}
	return true
}

// heldUp names the nodes that made the case run until its time limit. The text continues a message about the case,
// and is empty if there are no such nodes.
func (c CaseResult) heldUp() string {
	if len(c.Disputed) == 0 {
		return ""
	}
	nodes := strings.Join(few(c.Disputed), " ")
	if c.Case == int(testcase.Revival) {
		return fmt.Sprintf("; %s never reported the return of %s", nodes, listed(c.Victims))
	}
	return fmt.Sprintf("; %s fell silent without being declared failed", nodes)
}
