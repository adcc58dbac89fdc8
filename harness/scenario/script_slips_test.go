package scenario_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/harness/scenario"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/needs"
	"gossiprpc/monitor/testcase"
)

// falseScript is a script whose last check is false.
type falseScript struct {
	steps, check string
	// holds asks the cluster whether the check is true. It uses none of the harness's checks.
	holds func(*testing.T, harness.Cluster) bool
}

// Two checks are about more than the moment at which their line ends.
const (
	// timelyCheck is true if the verdicts are right at the end of its time limit.
	timelyCheck = "converge monitor 5s 1m"
	// soakCheck ends a script without a monitor, which is meant to show that the run has no false failure.
	soakCheck = "expect alive node1..node5"
)

var falseScripts = []falseScript{
	{"partition node5; await dead node5", "await alive node5", declared("node5", false)},
	{"pause node2; await dead node2; resume node2; await alive node2", "expect dead node2", declared("node2", true)},
	{"kill node3; menu 1; await results; kill node4; menu 1; await results", "expect victims node3", hasVictims("node3")},
	{
		"kill node3; menu 1; await dead node3; await results; restart node3; menu 3; sleep 40s; await results",
		"expect case 1", isCase(1),
	},
	{
		"kill node2 node3; menu 2; await results; expect case 2; kill node4; menu 1; await dead node4; await results",
		"expect victims node2 node3", hasVictims("node2", "node3"),
	},
	{"kill node4; await dead node4; pause node5; kill node3", "converge monitor 1s", monitorIsRight},
	{"partition node5; await dead node5; kill node4", "converge monitor 1s", monitorIsRight},
	{"kill monitor; kill node5; restart monitor; await dead node5; kill node4", "converge monitor 1s", monitorIsRight},
	{"loss 10% to monitor; heal; kill node4", timelyCheck, monitorIsRight},
	{"loss 30%; calm 10m; heal; sleep 1m; kill node4; sleep 1m", soakCheck, nobodyIsGone},
	{"pause node5; sleep 1m; kill node4", "converge nodes 1s", nodesAreRight},
	{"kill node5; restart node1..node4; sleep 1m; partition node4; kill node3", "converge nodes 1s", nodesAreRight},
	{
		"kill node5; sleep 40s; menu status; sleep 40s; menu status",
		"await menu 5 alive", lastAnswerHas(" nodes: ", "5 alive"),
	},
	{
		"kill node3; menu 1; menu cancel; sleep 40s; menu 2",
		"await menu Consensus Achieved", lastAnswerHas(caseBegins, "Consensus Achieved"),
	},
}

// caseBegins is part of the menu's answer when a test case starts.
const caseBegins = ": running (status, cancel)"

// isKilled and isAway ask the simulator whether a node is dead, and whether it is paused or cut off from the monitor.
func isKilled(c harness.Cluster, node string) bool {
	return !c.(interface{ World() *sim.World }).World().Running(node)
}

func isAway(c harness.Cluster, node string) bool {
	w := c.(interface{ World() *sim.World }).World()
	return w.Running(node) && (w.Paused(node) || !w.Calls(node, harness.Monitor))
}

// monitorIsRight is the condition that the monitor has declared all killed nodes failed, and no running one.
func monitorIsRight(t *testing.T, c harness.Cluster) bool {
	return !slices.ContainsFunc(c.Nodes(), func(node string) bool {
		return !isAway(c, node) && !declared(node, isKilled(c, node))(t, c)
	})
}

// nodesAreRight is the condition that each killed node has a verdict, and that no other node counts on it.
// A node that has started later need not know it.
func nodesAreRight(t *testing.T, c harness.Cluster) bool {
	isDown := func(node string) bool { return isKilled(c, node) || isAway(c, node) }
	views, err := c.(harness.Deciding).Views(t.Context(), slices.DeleteFunc(slices.Clone(c.Nodes()), isDown)...)
	if err != nil {
		t.Fatal(err)
	}
	return !slices.ContainsFunc(c.Nodes(), func(node string) bool {
		gone := slices.ContainsFunc(views, func(v harness.View) bool { return v[c.Address(node)].Gone() })
		lives := slices.ContainsFunc(views, func(v harness.View) bool { return v[c.Address(node)].Lives() })
		return !isAway(c, node) && (gone != isKilled(c, node) || gone && lives)
	})
}

// nobodyIsGone is the condition that no running node has a verdict on any other.
func nobodyIsGone(t *testing.T, c harness.Cluster) bool {
	w := c.(interface{ World() *sim.World }).World()
	running := slices.DeleteFunc(slices.Clone(c.Nodes()), func(node string) bool { return !w.Running(node) })
	views, err := c.(harness.Deciding).Views(t.Context(), running...)
	if err != nil {
		t.Fatal(err)
	}
	return !slices.ContainsFunc(views, func(v harness.View) bool {
		return slices.ContainsFunc(c.Nodes(), func(node string) bool { return v[c.Address(node)].Gone() })
	})
}

// lastAnswerHas returns the condition that the menu has printed a text since the last answer that has the heading.
func lastAnswerHas(heading, text string) func(*testing.T, harness.Cluster) bool {
	return func(t *testing.T, c harness.Cluster) bool {
		menu, err := c.MenuOutput(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		last := strings.LastIndex(menu, heading)
		return last >= 0 && strings.Contains(menu[last:], text)
	}
}

// declared returns the condition that the monitor has declared a node failed, or that it has not.
func declared(node string, failed bool) func(*testing.T, harness.Cluster) bool {
	return func(t *testing.T, c harness.Cluster) bool {
		_, dead, err := c.AliveDead(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		return slices.Contains(dead, c.Address(node)) == failed
	}
}

// hasVictims returns the condition that the test case which began last has ended with these victims.
func hasVictims(nodes ...string) func(*testing.T, harness.Cluster) bool {
	return func(t *testing.T, c harness.Cluster) bool {
		is := func(a gossip.Address, node string) bool { return a == c.Address(node) }
		return slices.EqualFunc(slices.Sorted(slices.Values(lastResult(t, c).Victims)), nodes, is)
	}
}

// isCase returns the condition that the test case which began last has ended, and has this number.
func isCase(number testcase.Case) func(*testing.T, harness.Cluster) bool {
	return func(t *testing.T, c harness.Cluster) bool { return lastResult(t, c).Case == number }
}

// lastResult returns the result of the test case that began last. It is empty if that case has not ended.
func lastResult(t *testing.T, c harness.Cluster) (last testcase.Result) {
	t.Helper()
	menu, errMenu := c.MenuOutput(t.Context())
	_, text, errResults := c.Results(t.Context())
	err := errors.Join(errMenu, errResults)
	records := slices.Collect(bytes.Lines(text))
	if begun := strings.Count(menu, caseBegins); err == nil && begun > 0 && begun == len(records) {
		err = json.Unmarshal(records[begun-1], &last)
	}
	if err != nil {
		t.Fatal(err)
	}
	return last
}

func (s falseScript) lines(protocol string) []string {
	if strings.HasPrefix(s.check, "converge nodes") {
		protocol += "+agree"
	} else if s.check == soakCheck {
		protocol = "swim monitor=off"
	}
	return strings.Split(fmt.Sprintf("cluster 5 %s; await settled; %s; %s", protocol, s.steps, s.check), "; ")
}

// slip leaves out a line, swaps two lines, or puts in a stop. The last line is never left out.
func slip(draw *rand.Rand, lines []string) []string {
	words := []string{"", "partition", "loss", "all", "node3", "localhost:5003", "$V", "test case", "'the pause'"}
	i := draw.IntN(len(lines) - 1)
	switch draw.IntN(3) {
	case 0:
		return slices.Delete(lines, i, i+1)
	case 1:
		j := i + 1 + draw.IntN(len(lines)-1-i)
		lines[i], lines[j] = lines[j], lines[i]
		return lines
	}
	return slices.Insert(lines, i+1, "stop "+words[draw.IntN(len(words))])
}

// runLines simulates a script, and calls atEnd while its cluster still runs. A refused script has no verdict.
func runLines(t *testing.T, seed uint64, lines []string, atEnd func(harness.Cluster)) scenario.Outcome {
	t.Helper()
	o := simtest.Options(t, seed)
	o.Unrecorded = true
	o.Hold = func(c harness.Cluster, _ harness.Verdict, _ []string) { atEnd(c) }
	out, err := scenario.Run(t.Context(), o, "script.txt", []byte(strings.Join(lines, "\n")))
	if err != nil && !errors.Is(err, scenario.ErrScript) {
		t.Fatal(err)
	}
	return out
}

// isTrue reports whether the check is true at its place among the lines, if no stop keeps it from running.
func (s falseScript) isTrue(t *testing.T, seed uint64, lines []string) (holds bool) {
	t.Helper()
	lines = slices.DeleteFunc(slices.Clone(lines), func(l string) bool { return strings.HasPrefix(l, "stop") })
	lines = lines[:slices.Index(lines, s.check)+1]
	if s.check == timelyCheck {
		lines[len(lines)-1] = "sleep 5s"
	}
	lines = append(lines, "exists nothing") // it fails, so the run waits for no further verdict
	out := runLines(t, seed, lines, func(c harness.Cluster) { holds = s.holds(t, c) })
	return holds && (s.check != soakCheck || out.Measures["false_verdicts"] == 0)
}

// TestNoSlipPassesInSilence makes one slip in scripts whose last check is false. Each must then fail or be refused,
// unless the slip has made its check true, or the check is about an earlier test case.
func TestNoSlipPassesInSilence(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	t.Parallel()
	protocols := []string{"random", "rr", "brr", "scrr"}
	for _, s := range falseScripts {
		for _, protocol := range protocols {
			lines := s.lines(protocol)
			out := runLines(t, 1, lines, func(harness.Cluster) {})
			atCheck := strings.Contains(strings.Join(out.Reasons, "\n"), fmt.Sprintf("script.txt:%d: ", len(lines)))
			if out.Verdict != harness.Fail || !atCheck || len(out.Notes) > 0 || s.isTrue(t, 1, lines) {
				t.Fatalf("%q: %s %q with the notes %q, want a false check in the last line, and no note",
					lines, out.Verdict, out.Reasons, out.Notes)
			}
		}
	}
	seen := map[string]int{}
	for seed := uint64(1); seed <= needs.BySize[uint64](700, 10000); seed++ {
		draw := rand.New(rand.NewPCG(seed, 0))
		s := falseScripts[draw.IntN(len(falseScripts))]
		lines := slip(draw, s.lines(protocols[draw.IntN(len(protocols))]))
		out := runLines(t, seed, lines, func(harness.Cluster) {})
		switch notes := strings.Join(out.Notes, "\n"); {
		case out.Verdict == "":
			seen["refused"]++
		case out.Verdict == harness.Fail || out.Verdict == harness.Unknown:
			seen["not passed"]++
		case strings.Contains(notes, "a later test case had begun"):
			seen["note on an earlier case"]++
		case s.isTrue(t, seed, lines):
			seen["made true"]++
		default:
			t.Errorf("seed %d: %s without a note, although %q is false: %s", seed, out.Verdict, s.check,
				strings.Join(lines, "; "))
		}
	}
	if t.Log(seen); len(seen) != 4 {
		t.Errorf("the slips have ended as %v, want each of the four ways", seen)
	}
}
