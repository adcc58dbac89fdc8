package grade

import (
	"fmt"
	"regexp"
	"time"

	"gossiprpc/harness/internal/grading/check"
)

const (
	// longStall is half of the shortest heartbeat interval. A delay can fail a correct node. It can also pass a wrong
	// one, because a suspicion that is too early then arrives in time, and one that is too late is excused.
	longStall = 100 * time.Millisecond

	// A submission is light if a step takes at most lightStart and lightShare of a core. The scheduler serves a light
	// process promptly, but a heavy one gets slower with each neighbour, without any stall. The finished Python node and
	// its check take about a tenth of a core.
	lightStart = time.Second
	lightShare = 0.25
)

// doubt says how the load of other submissions may have changed the result of a step, or returns "".
func (l load) doubt(s check.Step) string {
	passed := s.Status == check.Pass
	switch clusters := s.Number == check.Steps(); {
	case clusters && passed:
		return "" // a test case does not pass if a stall may have hidden a failure: its result is unknown then
	case clusters:
		return "its cluster competed for the processors"
	case l.stall >= longStall:
		return fmt.Sprintf("a stall of %.1f s in step %d", l.stall.Seconds(), s.Number)
	}
	// A heavy node is stopped even if it passes, because a cluster of it would starve the other submissions. The first
	// step is exempt from that, since it may compile the program.
	heavy := l.processor > lightStart+time.Duration(lightShare*float64(l.length))
	if heavy && (!passed || s.Number > 1) {
		return fmt.Sprintf("%.1f s of processor time in step %d", l.processor.Seconds(), s.Number)
	}
	return ""
}

// shortage matches the signs that the machine has run out of memory, disk space, files or processes.
var shortage = regexp.MustCompile(`(?i)signal: killed|exit status 137|cannot allocate|out of memory|MemoryError|` +
	`no space left|quota exceeded|open files in system|cannot fork|fork: |can't (start new|create) thread`)

// doubt says how other submissions may have caused a failure by other means than load, or returns "".
func (level isolation) doubt(r Result) string {
	text := r.Problem
	s := r.Failed()
	if s != nil {
		text += "\n" + s.Explanation.Came + "\n" + s.Explanation.Output
	}
	switch {
	case shortage.MatchString(text):
		return "the machine may have run short"
	case s != nil && level < ownFolders: // it may have shared a port or a file, or got another submission's signal
		return "it failed without full isolation"
	}
	return ""
}
