package scenario

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"gossiprpc/harness"
	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/script/scriptgen"
	"gossiprpc/internal/needs"
)

// Each test in this file draws two ways to write one experiment, and compares the two runs.

// result is the part of an outcome that must not depend on the spelling of a script.
type result struct {
	Verdict  harness.Verdict
	Awaited  []Awaited
	Cases    []CaseResult
	Measures map[string]float64
}

func resultOf(o Outcome) result {
	for i, a := range o.Awaited {
		if a.From != "" { // it quotes a line of the script
			o.Awaited[i].From = "another command"
		}
	}
	return result{o.Verdict, o.Awaited, o.Cases, o.Measures}
}

// spellings draws two scripts for one experiment.
type spellings func(d drawer) (plain, other []string)

// compareSpellings requires equal results from both scripts of each drawn pair.
func compareSpellings(t *testing.T, draw spellings, compared func(Outcome) result) {
	verdicts := map[harness.Verdict]int{}
	count := needs.BySize(24, 1000)
	for i := range count {
		seed := uint64(i + 1)
		plain, other := draw(drawer{rand.New(rand.NewPCG(seed, 3))})
		want, got := inSim(t, seed, joinLines(plain)), inSim(t, seed, joinLines(other))
		verdicts[want.Verdict]++
		if diff := cmp.Diff(compared(want), compared(got)); diff != "" {
			t.Errorf("seed %d\n- %s\n  %q\n+ %s\n  %q\n%s", seed, joinLines(plain), want.Reasons, joinLines(other),
				got.Reasons, diff)
		}
	}
	if verdicts[harness.Pass] < count/8 || verdicts[harness.Fail] < count/8 {
		t.Errorf("the scripts gave %v, want several that pass and several that fail", verdicts)
	}
}

// drawer draws parts of scripts.
type drawer struct{ *rand.Rand }

func (d drawer) oneOf(texts ...string) string { return texts[d.IntN(len(texts))] }

func (d drawer) cluster(nodes int) scriptgen.ClusterShape {
	return scriptgen.Cluster(d.IntN(len(scriptgen.Detectors)), nodes)
}

// monitored returns the line for a cluster with a monitor.
func (d drawer) monitored(nodes int) string {
	for {
		if c := d.cluster(nodes); c.Monitor {
			return c.Line()
		}
	}
}

// limit returns the end of an await: nothing, or a limit that a correct cluster may miss.
func (d drawer) limit() string {
	return d.oneOf("", " within bound", fmt.Sprintf(" within %dms", d.IntN(25_000)), " within 1s")
}

// nodes returns the names of all n nodes in a random order.
func (d drawer) nodes(n int) (names []string) {
	for _, i := range d.Perm(n) {
		names = append(names, fmt.Sprint("node", i+1))
	}
	return names
}

// divide cuts a list into the given number of parts, none of them empty.
func (d drawer) divide(names []string, parts int) (all [][]string) {
	for ; parts > 1; parts-- {
		n := 1 + d.IntN(len(names)-parts+1)
		all, names = append(all, names[:n]), names[n:]
	}
	return append(all, names)
}

func TestDeathsOnSeveralLinesEqualThoseOnOne(t *testing.T) {
	needs.NoRaceDetector(t)
	compareSpellings(t, func(d drawer) (plain, other []string) {
		c := d.cluster(5 + d.IntN(4))
		victims := d.nodes(c.Nodes)[:2+d.IntN(c.Nodes-2)]
		verb, all := d.oneOf("kill", "kill", "unplug", "interrupt", "pause")+" ", strings.Join(victims, " ")
		start := []string{c.Line(), "await settled"}
		end := []string{"await dead " + all + d.limit(), "expect alive others"}
		if c.Monitor && d.IntN(2) == 0 {
			end = []string{"menu 2", "await results" + d.limit(), "expect within " + d.oneOf("bound", "15s")}
		}
		for _, part := range d.divide(victims, 2+d.IntN(len(victims)-1)) {
			other = append(other, verb+strings.Join(part, " "))
		}
		return slices.Concat(start, []string{verb + all}, end), slices.Concat(start, other, end)
	}, resultOf)
}

func TestAPartitionIsTheSameWhicheverSideIsNamed(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	compareSpellings(t, func(d drawer) (plain, other []string) {
		processes := append(d.nodes(6), harness.Monitor, harness.Provider)
		d.Shuffle(len(processes), func(i, k int) { processes[i], processes[k] = processes[k], processes[i] })
		var sides []string
		for _, side := range d.divide(processes, 2+d.IntN(2)) {
			sides = append(sides, strings.Join(side, ","))
		}
		start := []string{d.monitored(6), "await settled"}
		end := []string{
			d.oneOf("sleep 40s", "await dead node1"+d.limit(), "converge monitor 30s 10s",
				"menu 1; await results"+d.limit(), "sleep 70s; expect alive others"),
			d.oneOf("heal", "mend"), "await alive others" + d.limit(),
		}
		plain = slices.Concat(start, []string{"partition " + strings.Join(sides[1:], " ")}, end)
		slices.Reverse(sides)
		return plain, slices.Concat(start, []string{"partition " + strings.Join(sides[d.IntN(2):], " ")}, end)
	}, resultOf)
}

var (
	repeatable   = regexp.MustCompile(`^(kill|unplug|interrupt|leave|pause|resume|heal|mend|loss|calls|cut|slow|distance|network) `)
	networkFault = regexp.MustCompile(`partition|cut|loss|calls`)
	notAnAction  = regexp.MustCompile(`^(await|expect|allow|sleep|menu) `)
	timedAwait   = regexp.MustCompile(`^(await (?:dead|alive|results)[ a-z0-9]*?)(?: within .*)?$`)
)

func TestACommandThatChangesNothingChangesNoResult(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	compareSpellings(t, func(d drawer) (plain, other []string) {
		c := d.cluster(5) // no episode is about node6
		plain = []string{"cluster 6 " + c.Detector, "await settled", "sleep random"}
		other = []string{plain[0], plain[1], "heal", plain[2]}
		episode, lastAction := c.Episode(d.Rand), ""
		idle := []string{
			"resume node6", "calls node6 node1 pass", "mend node6 node1", "slow node6 0s",
			"distance node1 node6 0s", "[monitor] network servers lose 0",
		}
		if !c.PlugIn {
			idle = append(idle, "clock node6 0s")
		}
		if text := joinLines(episode); !networkFault.MatchString(text) {
			idle = append(idle, "heal", "mend", "loss 0", "mend to node1")
		}
		readsMenu := strings.Contains(joinLines(episode), "await menu") // the status repeats earlier verdicts
		for _, line := range episode {
			if m := timedAwait.FindStringSubmatch(line); m != nil {
				line = m[1] + d.limit()
			}
			if !notAnAction.MatchString(line) {
				lastAction = line
			}
			plain, other = append(plain, line), append(other, line, d.oneOf(idle...))
			if repeatable.MatchString(lastAction) {
				other = append(other, lastAction)
			}
			if c.Monitor && !readsMenu && !strings.HasSuffix(lastAction, harness.Monitor) {
				other = append(other, "menu status")
			}
		}
		return plain, other
	}, resultOf)
}

func TestLaterCommandsDoNotChangeAResult(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	compareSpellings(t, func(d drawer) (plain, other []string) {
		start := []string{
			d.monitored(6), "await settled", "allow dead others",
			d.oneOf("kill node6; menu 1", "menu 1; pause node6", "kill node5 node6; menu 2", "loss 100% from node6; menu 1",
				"kill node6; await dead node6; restart node6; menu 3"),
			"sleep 1m",
		}
		later := []string{
			d.oneOf("restart node6", "kill node6", "kill node1..node4; allow alive node1..node4", "add", "pause node1", "partition node1,node2",
				"loss 1%", "restart provider", "cut node1 node2; heal", "kill node1; menu 1", "pause monitor", "restart node1"),
			d.oneOf("sleep 0s", "sleep 5s", "sleep 1m"),
		}
		checks := []string{"await results" + d.limit(), "expect within " + d.oneOf("bound", "bound", "15s"), "expect figures"}
		return slices.Concat(start, checks), slices.Concat(start, slices.Insert(checks, d.IntN(3), later...))
	}, func(o Outcome) result {
		o.Measures = nil // see the next test
		return resultOf(o)
	})
}

// Later commands may add deaths and false verdicts. The metrics of the earlier ones, and of the calm, must stay.
func TestLaterCommandsDoNotChangeAMetric(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	count, compared := needs.BySize(len(scriptgen.Detectors), 1000), 0
	for i := range count {
		seed, c := uint64(i+1), scriptgen.Cluster(i, 5)
		d := drawer{rand.New(rand.NewPCG(seed, 5))}
		start := []string{"cluster 6 " + c.Detector, "allow dead others", "await settled", "calm 10s"}
		if d.IntN(3) == 0 {
			start = append(append(start, c.Episode(d.Rand)...), "sleep 1m")
		}
		start = append(start, d.oneOf("kill", "unplug", "pause")+" node6", "await dead node6", "sleep 1m")
		later := []string{"restart " + d.oneOf(d.nodes(5)[0], "others")}
		if c.Monitor && d.IntN(2) == 0 {
			later = []string{d.oneOf("restart monitor", "kill monitor; sleep 5s; restart monitor")}
		}
		script := joinLines(start, later[:d.IntN(2)], c.Overlapping(d.Rand, 1), later, []string{"sleep 30s"})
		before := inSim(t, seed, joinLines(start))
		if before.Verdict != harness.Pass {
			continue
		}
		compared++
		want, got := before.History, inSim(t, seed, script).History
		got.Deaths, got.Mistakes = got.Deaths[:len(want.Deaths)], got.Mistakes[:len(want.Mistakes)]
		if diff := cmp.Diff(want.Figures(), got.Figures()); diff != "" {
			t.Errorf("seed %d: %s\n%s", seed, script, diff)
		}
	}
	if compared < count*3/4 {
		t.Errorf("only %d of %d scripts pass", compared, count)
	}
}

// The detection time is that of the other judges. "await dead" can end later, because it waits for the new process too.
func TestAJudgeRestartsBeforeItsVerdict(t *testing.T) {
	needs.NoRaceDetector(t)
	for i := range needs.BySize(4, 10*len(scriptgen.Detectors)) {
		script := scriptgen.Cluster(i, 6).Line() + "; await settled; kill node5; restart node3; await dead node5 within 1m"
		out := inSim(t, uint64(i+1), script)
		took, judges := history.Verdict(out.History), out.History.Deaths[0].Verdicts.By
		if _, counts := judges["node3:5000"]; counts || !(took <= out.Awaited[0].Took.Seconds()) {
			t.Errorf("seed %d: %s\nverdict_s is %v by %v, but the table has %s", i+1, script, took, judges, lastRow(out))
		}
	}
}

// TestMeaning has examples of the properties above, and of the reasons that a failed script gives.
func TestMeaning(t *testing.T) {
	for _, c := range []struct{ script, want string }{ // want is a part of lastRow
		{
			"kill node8; menu 1; sleep 40s; restart node8; await results; expect within 5s",
			"18.6 s after kill node8: expected within 5.0 s",
		},
		{"kill node8; menu 1; sleep 40s; restart node8; await results within 5s", `it took 18.6 s`},
		{
			"kill node8; menu 1; sleep 10s; restart node3; await results; expect within bound",
			"pass: node8 failed within",
		},
		{"kill node8; menu 1; sleep 10s; add; await results; expect within 10s", "after kill node8"},
		{"kill node8; sleep 15s; heal; await dead node8 within 5s", `counts from "kill node8"`},
		{
			"kill node1 node2; kill node3 node4; kill node5; await dead node1..node5",
			"pass: 5 nodes failed within 73 s,",
		},
		{"kill node1..node3; sleep 2s; kill node4 node5; await dead node1..node5", "pass: "},
		{"kill node1..node6; sleep 2s; restart node1; await dead node2..node6", "pass: "},
		{
			"partition monitor,provider,node1..node6 node7,node8; cut node4 others; cut node4 monitor; sleep 1m",
			"node4 is running",
		},
		{"restart monitor; await joined; kill node8; menu 1; await results", "pass: "},
		{"kill node8; converge monitor 10s 60s", "has not declared node8 failed after 10.0 s"},
		{"allow dead node8; loss 100% from node8; converge monitor 10s 60s", "pass: "},
		{"kill node8; menu 1; await results within 30s", "pass: "},
		{"partition node1..node8; converge monitor 1m 10s; heal; await alive node1..node8", "pass: "},
		{"partition node1..node8; add; await alive node9; sleep 3m; heal; await alive node1..node9", "pass: "},
		{"partition monitor,node1..node6; add; sleep 1m; expect alive others; heal; await alive node9", "pass: "},
		{"partition monitor,provider,node1..node8; add; await alive node9 within 20s", "pass: "},
		{"kill node3; menu 1; sleep 5s; cut node5 monitor; sleep 25s; heal; await results; expect within bound", "pass: "},
		{"kill node3; menu 1; sleep 5s; pause monitor; sleep 25s; resume monitor; await results; expect within bound", "pass: "},
		{"await joined within 5m", "pass: "},
	} {
		if got := lastRow(inSim(t, 1, "cluster 8 brr; await settled; "+c.script)); !strings.Contains(got, c.want) {
			t.Errorf("%s\ngot  %s\nwant %s", c.script, got, c.want)
		}
	}
}

// The detector classic errs often in a large cluster, so there may be no instant at which all nodes are right.
func TestJoiningDoesNotNeedAllNodesRightAtOnce(t *testing.T) {
	out := inSim(t, 1, "cluster 16 classic monitor=off; allow dead others; await joined within 2m")
	if out.Verdict != harness.Pass {
		t.Errorf("%s %q", out.Verdict, out.Reasons)
	}
}

func TestAWithdrawnVerdictIsNoMissedDeath(t *testing.T) {
	for script, want := range map[string]float64{
		"kill node8; await dead node8; restart monitor; sleep 2s": 0,
		"kill node8; sleep 2s": 1,
	} {
		if got := inSim(t, 1, "cluster 8 brr; await joined; "+script+cutShort).Measures["deaths_missed"]; got != want {
			t.Errorf("%s: %v deaths missed, want %v", script, got, want)
		}
	}
}

// A poll between two lines must not take the views of earlier processes for those of the restarted judges.
func TestALineAfterARestartSeesTheNewProcesses(t *testing.T) {
	for _, detector := range []string{"classic", "all-to-all", "swim", "brr", "library"} {
		script := "cluster 4 " + detector + " monitor=off; allow dead others; await joined; await alive others; " +
			"restart others; %ssleep 5s; restart node4; await alive others"
		want := resultOf(inSim(t, 1, fmt.Sprintf(script, "")))
		if diff := cmp.Diff(want, resultOf(inSim(t, 1, fmt.Sprintf(script, "resume node1; ")))); diff != "" {
			t.Errorf("%s: %s", detector, diff)
		}
	}
}

// A judge that restarts between a death and its verdict must not make the detection time depend on the script's checks.
func TestTheDetectionTimeIsTheSameWhereverTheCheckStands(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	for i := range needs.BySize(len(scriptgen.Detectors), 500) {
		seed, c := uint64(i+1), scriptgen.Cluster(i, 6)
		d := drawer{rand.New(rand.NewPCG(seed, 6))}
		start := c.Line() + "; allow dead others; await settled; kill node4; sleep " + d.oneOf("1s", "5s") + "; restart " +
			d.oneOf("node2", "node2 node5")
		first := inSim(t, seed, start+"; await dead node4 within 3m; sleep 1m")
		last := inSim(t, seed, start+"; sleep 1m; await dead node4 within 3m")
		if a, b := first.Measures["verdict_s"], last.Measures["verdict_s"]; a != b || a == 0 {
			t.Errorf("seed %d: %s: %g s with the check first, and %g s with it last; %q", seed, start, a, b, first.Reasons)
		}
	}
}
