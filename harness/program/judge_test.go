//go:build !light

package program

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"gossiprpc/harness/internal/commands"
	"gossiprpc/harness/internal/script/syntax"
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
	return commands.ExitStatus(r.err)
}

func TestAFalseFailureOfOneJudgeFailsEachCommand(t *testing.T) {
	needs.Seconds(t)
	const soak = "; await settled; loss 30%; calm 10m; expect alive node1..node8"
	for command, flags := range map[string]string{"scenario": "--seed 7", "measure": "--seed 7 --repeat 1"} {
		r := tryScript(t, command, "cluster 8 swim"+soak, flags)
		if r.exit() != 1 || !strings.Contains(r.out, "declared it failed at") ||
			!strings.Contains(r.out, "false failures") {
			t.Errorf("%s: %v, want a failure, and the count of false failures\n%s", command, r.err, r.out)
		}
		if r := tryScript(t, command, "cluster 8 swim; allow dead others"+soak, flags); r.err != nil {
			t.Errorf("%s with allow dead: %v\n%s", command, r.err, r.out)
		}
	}
}

func TestOnlyTheClusterLineAndTheSettingsChooseTheJudge(t *testing.T) {
	needs.Seconds(t)
	const nodes, monitor, refused = "by the nodes", "by the monitor", "monitor=on in the cluster line"
	for _, c := range []struct{ cluster, flags, want string }{
		{"rr", "", monitor},
		{"swim", "", nodes},
		{"$PROTOCOL", "--protocol swim", nodes},
		{"swim; await joined; calm 1s; expect observers-wrong 100%", "", nodes},
		{"swim; [monitor] menu status", "", nodes},
		{"all-to-all; [monitor] ghosts 3", "", nodes},
		{"swim monitor=on; menu status", "", monitor},
		{"swim; menu status", "--monitor on", monitor},
		{"rr monitor=off", "", nodes},
		{"swim; menu status", "", refused},
		{"all-to-all; kill monitor", "", refused},
		{"library monitor=on", "", "have no monitor"},
	} {
		for command, flags := range map[string]string{"scenario": " --seed 7", "measure": " --repeat 1"} {
			r := tryScript(t, command, "cluster 4 "+c.cluster+"; await joined", c.flags+flags)
			said := r.out
			if r.err != nil {
				said = r.err.Error()
			}
			if !strings.Contains(said, c.want) || wrongUse(r.err) != (c.want != nodes && c.want != monitor) {
				t.Errorf("%s %+v: %v\n%s", command, c, r.err, r.out)
			}
		}
	}
}

// The flags of measure replace the cluster line, while scenario refuses a flag that the line overrides.
func TestTheFlagMonitorAgainstTheClusterLine(t *testing.T) {
	for _, c := range []struct{ option, flag, judge string }{{"off", "on", "monitor"}, {"on", "off", "nodes"}} {
		script, flag := "cluster 4 swim monitor="+c.option+"; await joined", "--monitor="+c.flag
		if r := tryScript(t, "measure", script, flag+" --repeat 1"); r.err != nil ||
			!strings.Contains(r.out, "by the "+c.judge) {
			t.Errorf("measure %+v: %v\n%s", c, r.err, r.out)
		}
		if r := tryScript(t, "scenario", script, flag); !wrongUse(r.err) || !strings.Contains(r.err.Error(), flag) {
			t.Errorf("scenario %+v: %v, want a refusal of the flag", c, r.err)
		}
	}
	if r := tryScript(t, "measure", "cluster 4 library; await joined", "--vary monitor=on,off"); !wrongUse(r.err) {
		t.Errorf("%v, want no row that claims a monitor for the library\n%s", r.err, r.out)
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

// The settings read the whole script before the run, so even a last line could change a verdict.
func TestOneMoreCheckNeverTurnsAFailIntoAPass(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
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
				r := tryScript(t, "scenario", script+"; expect "+line, flags)
				if seen[fmt.Sprint("exit code ", r.exit())]++; r.err == nil {
					t.Errorf("%s (%s) fails, but passes with expect %s", script, flags, line)
				}
			}
		}
	}
	if t.Log(seen); len(seen) != 5 {
		t.Errorf("the runs have ended as %v, want failures under each detector, and refusals", seen)
	}
}
