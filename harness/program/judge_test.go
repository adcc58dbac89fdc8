//go:build !light

package program

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"gossiprpc/harness/internal/model/syntax"
	"gossiprpc/harness/tasks"
	"gossiprpc/internal/needs"
)

// tryScript simulates a script, whose lines are separated by "; ". The output has a single space between all words.
func tryScript(t *testing.T, command, lines, flags string) result {
	t.Helper()
	file := scriptFile(t, strings.ReplaceAll(lines, "; ", "\n"))
	r := try(t, append([]string{command, file, "--backend", "sim"}, strings.Fields(flags)...)...)
	r.out = strings.Join(strings.Fields(r.out), " ")
	return r
}

// exit returns the exit code that the command would have.
func (r result) exit() int {
	if r.err == nil {
		return 0
	}
	return tasks.ExitStatus(r.err)
}

func TestEachCommandNotesFalseFailuresOfSingleJudges(t *testing.T) {
	const soak = "cluster 8 swim; await settled; loss 30%; calm 10m; expect alive node1..node8"
	for command, flags := range map[string]string{"scenario": "--seed 7", "measure": "--seed 7 --repeat 1"} {
		if r := tryScript(t, command, soak, flags); r.err != nil || strings.Count(r.out, syntax.FalseFailureNote) != 1 {
			t.Errorf("%s: %v, want a pass with the note once\n%s", command, r.err, r.out)
		}
	}
	// The help names this line for a run that must have no false failure.
	r := tryScript(t, "scenario", strings.Replace(soak, "calm 10m", "converge nodes 0s 10m", 1), "--seed 7")
	if r.exit() != 1 || !strings.Contains(r.out, "does not consider") {
		t.Errorf("converge: %v, want it to fail\n%s", r.err, r.out)
	}
}

func TestALineThatAddsAMonitorGetsANote(t *testing.T) {
	needs.Seconds(t)
	const (
		soak  = "; await settled; loss 10%; calm 10m; expect alive node1..node8"
		short = "; await settled; calm 10s; expect alive others"
		line  = "; expect observers-wrong 90%"
	)
	for _, c := range []struct {
		command, script, flags string
		exit, notes            int
	}{
		{"scenario", "swim+2002" + soak, "", 1, 0},
		{"scenario", "swim+2002" + soak + line, "", 0, 1},
		{"scenario", "swim+2002 monitor=off" + soak + line, "", 1, 0},
		{"scenario", "$PROTOCOL" + short + line, "--protocol swim", 0, 1},
		{"scenario", "all-to-all" + short + "; menu status", "", 0, 1},
		{"scenario", "swim" + short + line, "--monitor on", 0, 0},
		{"scenario", "library" + short + line, "", 0, 0},
		{"scenario", "brr" + short + line, "", 0, 0},
		{"measure", "swim" + short + line, "--repeat 2", 0, 1},
		{"measure", "swim" + short + line, "--repeat 1 --vary protocol=brr,swim", 0, 1},
		{"measure", "swim" + short + line, "--repeat 1 --vary protocol=swim,brr", 0, 1},
		{"measure", "swim" + short + line, "--repeat 1 --vary protocol=brr,rr", 0, 0},
		{"measure", "swim" + short, "--repeat 1 --vary protocol=brr,swim", 0, 0},
	} {
		r := tryScript(t, c.command, "cluster 8 "+c.script, c.flags+" --seed 7")
		if r.exit() != c.exit || strings.Count(r.out, "note: "+syntax.AddedMonitorNote) != c.notes {
			t.Errorf("%+v: %v\n%s", c, r.err, r.out)
		}
	}
}

// expectLines has a line for each kind of expect. Where it can, the line holds for the scripts of [drawSteps].
var expectLines = []string{
	"dead node5", "alive node1", "rules", "results 0", "observers-wrong 100%", "case 1", "nodes 5", "victims node5",
	"within 1h", "false-failures 0..99", "false-suspicions 0..99", "disputed 0..5", "gossip", "figures",
}

// drawSteps returns the steps of a script for five nodes, which fails under some detectors and seeds.
func drawSteps(draw *rand.Rand) string {
	steps := []string{
		fmt.Sprintf("loss %d%%; calm 2m; expect alive node1..node5", 30+draw.IntN(60)),
		fmt.Sprintf("kill node5; await dead node5 within %ds", 1+draw.IntN(12)),
		fmt.Sprintf("cut node5 others; cut others node5; sleep %ds; expect alive node5", 10+draw.IntN(40)),
		fmt.Sprintf("pause node5; sleep %ds; expect alive node5; resume node5", 5+draw.IntN(30)),
		fmt.Sprintf("loss 100%% from node5; sleep %ds; heal; await alive node5", 10+draw.IntN(40)),
	}
	return steps[draw.IntN(len(steps))]
}

// The settings choose who judges a run, and they read the whole script. So even a last line can change a verdict.
func TestOneMoreCheckNeverTurnsAFailIntoASilentPass(t *testing.T) {
	needs.Seconds(t)
	for usage := range strings.SplitSeq(syntax.Lookup("expect").Usage, "|") {
		kind := strings.Fields(usage)[0]
		if !slices.ContainsFunc(expectLines, func(line string) bool { return strings.Fields(line)[0] == kind }) {
			t.Fatalf("no line has expect %s", kind)
		}
	}
	seen := map[string]int{}
	for _, detector := range []string{"brr", "swim", "library"} {
		for seed := uint64(1); seed <= needs.BySize[uint64](10, 100); seed++ {
			named, flags := detector, fmt.Sprint("--seed ", seed)
			if seed%2 == 0 {
				named, flags = "$PROTOCOL", flags+" --protocol "+detector
			}
			script := "cluster 5 " + named + "; await settled; " + drawSteps(rand.New(rand.NewPCG(seed, 0)))
			if tryScript(t, "scenario", script, flags).exit() != 1 {
				continue
			}
			seen["fails under "+detector]++
			for _, line := range expectLines {
				switch r := tryScript(t, "scenario", script+"; expect "+line, flags); {
				case r.err != nil:
					seen[fmt.Sprint("exit code ", r.exit())]++
				case strings.Contains(r.out, "note: "+syntax.AddedMonitorNote):
					seen["note"]++
				default:
					t.Errorf("%s (%s) fails, but passes in silence with expect %s", script, flags, line)
				}
			}
		}
	}
	if t.Log(seen); len(seen) != 6 {
		t.Errorf("the runs have ended as %v, want failures under each detector, refusals and notes", seen)
	}
}
