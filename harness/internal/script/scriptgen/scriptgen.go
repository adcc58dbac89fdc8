// Package scriptgen generates scenario scripts for property tests. The scripts need the simulator.
package scriptgen

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
)

// ClusterShape describes the cluster that generated lines must fit. It needs at least five nodes.
type ClusterShape struct {
	Nodes   int
	Monitor bool
	PlugIn  bool
	// Leaves is true if the nodes support the command leave.
	Leaves bool
	// Detector is the end of the cluster line.
	Detector string
}

// Detectors has each built-in detector, with a monitor and without. The most different ones come first, because CI
// runs only a few scripts.
var Detectors = []string{
	"brr", "library", "swim monitor=off", "scrr monitor=off", "random", "brr+agree", "classic monitor=off", "rr+phi",
	"swim monitor=on", "scrr", "brr monitor=off", "classic monitor=on", "rr", "all-to-all monitor=off", "brr+emission",
	"swim+2002 monitor=off", "random monitor=off", "all-to-all monitor=on", "brr+phi monitor=off", "swim+2002 monitor=on",
	"rr monitor=off", "brr+phi", "brr+emission monitor=off",
}

// Cluster returns a cluster with the nth of the [Detectors]. The list repeats.
func Cluster(n, nodes int) ClusterShape {
	d := Detectors[n%len(Detectors)]
	c := ClusterShape{Nodes: nodes, Detector: d, Monitor: d != "library" && !strings.HasSuffix(d, "=off")}
	c.PlugIn = strings.HasPrefix(d, "classic") || strings.HasPrefix(d, "all-to-all")
	c.Leaves = (!c.Monitor || strings.HasSuffix(d, "+agree")) && !c.PlugIn
	return c
}

// Line returns the cluster line.
func (c ClusterShape) Line() string { return fmt.Sprint("cluster ", c.Nodes, " ", c.Detector) }

// Errs reports whether the detector gives false verdicts by design. SWIM, for example, spreads the verdicts of one side
// of a partition on the other side.
func (c ClusterShape) Errs() bool {
	return strings.HasPrefix(c.Detector, "swim") || strings.HasPrefix(c.Detector, "classic")
}

// An episode injects a fault, repairs it, and checks the verdicts. NODE and PEER are two nodes, and PROCESS is any
// process but NODE.
const (
	dead     = "; WAIT; await dead NODE LIMIT; WAIT; "
	alive    = "; WAIT; await alive NODE LIMIT"
	allAlive = "; WAIT; await alive others LIMIT"
	result   = "; WAIT; await results LIMIT; expect victims NODE; expect within 3m"
)

var episodes = []string{
	"kill NODE" + dead + "restart NODE" + alive,
	"unplug NODE" + dead + "restart NODE" + alive,
	"interrupt NODE" + dead + "restart NODE" + alive,
	"leave NODE" + dead + "restart NODE" + alive,
	"rollout NODE PEER" + allAlive,
	"pause NODE" + dead + "resume NODE" + alive,
	"partition NODE" + dead + "heal" + alive,
	"partition NODE PEER; WAIT; await dead NODE PEER LIMIT; WAIT; mend" + allAlive,
	"allow dead NODE; cut NODE others; cut NODE monitor" + dead + "heal" + alive,
	"allow dead NODE; loss 100% from NODE" + dead + "mend from NODE" + alive,
	"kill NODE; menu 1" + result + "; restart NODE; menu 3" + result,
	"allow dead NODE; loss 100% from NODE; menu 1" + result + "; heal" + alive,
	"kill NODE; redirect NODE PEER; sleep 2s; restart NODE" + alive,
	"restart NODE" + alive,
	"add; WAIT; await joined within 3m",
	"kill monitor; WAIT; restart monitor" + allAlive,
	"pause monitor; WAIT; resume monitor" + allAlive,
	"kill provider; WAIT; restart provider" + allAlive,
	"cut NODE PEER; WAIT; mend NODE PEER" + allAlive,
	"calls NODE PEER refuse; WAIT; calls NODE PEER pass" + allAlive,
	"loss 5%; WAIT; loss 0" + allAlive,
	"network peers duplicate 10%; WAIT; network peers duplicate 0" + allAlive,
	"slow NODE 5ms; WAIT; slow NODE 0s" + allAlive,
	"clock NODE 1s; WAIT; clock NODE -1s" + allAlive,
	"distance NODE PEER 50ms; WAIT; distance NODE PEER 0s" + allAlive,
	"menu status; await menu alive within 5s",
	strings.Repeat("kill NODE; await menu 'NODE.*failed'; expect dead NODE; restart NODE"+alive+"; ", 2),
	"kill NODE" + dead + "restart PROCESS; WAIT; restart NODE" + allAlive,
	"kill NODE; WAIT; restart PROCESS; sleep 30s; restart NODE" + allAlive,
	"kill NODE" + dead + "restart others; sleep 10s; WAIT; restart NODE" + allAlive,
	"kill NODE" + dead + "add; WAIT; restart NODE" + allAlive,
	"add; await joined within 3m; kill newest; WAIT; await dead newest LIMIT; WAIT; restart newest" + allAlive,
	strings.Repeat("kill NODE; await dead NODE; restart NODE"+alive+"; ", 2),
	strings.Repeat("pause NODE; await dead NODE; resume NODE"+alive+"; ", 3),
	strings.Repeat("partition NODE; await dead NODE; heal"+alive+"; ", 3),
}

var (
	placeholder  = regexp.MustCompile(`NODE|PEER|PROCESS|WAIT|LIMIT`)
	needsMonitor = regexp.MustCompile(`monitor|provider|menu`)
	needsLeave   = regexp.MustCompile(`^(leave|rollout) `)
	notAFault    = regexp.MustCompile(`^(await|expect|allow|sleep|menu|redirect|rollout) `)
)

// Episode returns lines that inject a fault, repair it, and await the verdicts. Afterwards all processes are running.
func (c ClusterShape) Episode(r *rand.Rand) (lines []string) {
	fitting := slices.DeleteFunc(slices.Clone(episodes), func(e string) bool {
		return !c.Monitor && needsMonitor.MatchString(e) || !c.Leaves && needsLeave.MatchString(e) ||
			c.PlugIn && strings.HasPrefix(e, "clock")
	})
	order := r.Perm(c.Nodes)
	choices := map[string][]string{
		"NODE":  {fmt.Sprint("node", order[0]+1)},
		"PEER":  {fmt.Sprint("node", order[1]+1)},
		"WAIT":  {"", "", "sleep 2s", "sleep 10s", "sleep 30s"},
		"LIMIT": {"", "within bound", "within 60s", "within 2m"},
	}
	if choices["PROCESS"] = choices["PEER"]; c.Monitor {
		choices["PROCESS"] = append(choices["PROCESS"], "monitor", "provider")
	}
	text := placeholder.ReplaceAllStringFunc(pick(r, fitting), func(name string) string { return pick(r, choices[name]) })
	for line := range strings.SplitSeq(text, ";") {
		if line = strings.TrimSpace(line); line != "" {
			lines = append(lines, line)
		}
	}
	return lines
}

// Overlapping interleaves the faults and repairs of n episodes, with sleeps between them. The lines expect nothing.
// A run may still fail by a false failure, or end early because a node cannot start under the other faults.
func (c ClusterShape) Overlapping(r *rand.Rand, n int) (lines []string) {
	var pending [][]string
	for partitioned := false; len(pending) < n; {
		faults := slices.DeleteFunc(c.Episode(r), notAFault.MatchString)
		if len(faults) == 0 {
			continue
		}
		if partitions := strings.HasPrefix(faults[0], "partition"); !partitions || !partitioned {
			pending, partitioned = append(pending, faults), partitioned || partitions
		}
	}
	for len(pending) > 0 {
		i := r.IntN(len(pending))
		lines = append(lines, pending[i][0], "sleep "+pick(r, []string{"0s", "2s", "10s", "30s"}))
		if pending[i] = pending[i][1:]; len(pending[i]) == 0 {
			pending = slices.Delete(pending, i, i+1)
		}
	}
	return lines
}

func pick(r *rand.Rand, from []string) string { return from[r.IntN(len(from))] }
