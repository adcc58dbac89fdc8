package scenario

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/script/scriptgen"
	"gossiprpc/internal/needs"
)

func joinLines(parts ...[]string) string { return strings.Join(slices.Concat(parts...), "; ") }

func TestAnEpisodePassesAfterAnother(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	count, compared := needs.BySize(30, 1000), 0
	for i := range count {
		seed, c := uint64(i+1), scriptgen.Cluster(i, 5)
		r, start := rand.New(rand.NewPCG(seed, 1)), []string{c.Line(), "await settled"}
		if c.Errs() {
			start = append(start, "allow dead others")
		}
		end := "; expect alive others"
		if strings.HasPrefix(c.Detector, "classic") || strings.HasPrefix(c.Detector, "swim+2002") {
			end = "; await alive others within 5m" // one of their false verdicts may stand at any instant
		}
		first, second := append(c.Episode(r), "sleep 3m"), c.Episode(r)
		first = append(first, start[2:]...) // what the start allows also holds for an added node
		passes := func(lines []string) bool {
			return inSim(t, seed, joinLines(start, lines)+end).Verdict == harness.Pass
		}
		script := joinLines(start, first, second) + end
		if out := inSim(t, seed, script); out.Verdict == harness.Pass {
			compared++
		} else if passes(first) && passes(second) {
			t.Errorf("seed %d: %s\n%s %q, but each episode passes alone", seed, script, out.Verdict, out.Reasons)
		}
	}
	if compared < count*3/4 {
		t.Errorf("only %d of %d scripts pass", compared, count)
	}
}

func TestAnEpisodePassesWithEachDetector(t *testing.T) {
	needs.NoRaceDetector(t)
	for i := range needs.BySize(len(scriptgen.Detectors), 1000) {
		seed, c := uint64(i+1), scriptgen.Cluster(i, 5+i%4)
		script := joinLines([]string{c.Line(), "await settled"}, c.Episode(rand.New(rand.NewPCG(seed, 6))))
		out := inSim(t, seed, script)
		// A judge of all-to-all decides alone, also if the silence is due to its own pause or its own link.
		errs := c.Errs() || c.Detector == "all-to-all monitor=off"
		if out.Verdict == harness.Fail && errs && len(out.History.Mistakes) > 0 { // those are results
			out = inSim(t, seed, strings.Replace(script, "; ", "; allow dead others; ", 1))
		}
		if out.Verdict != harness.Pass {
			t.Errorf("seed %d: %s\n%s %q", seed, script, out.Verdict, out.Reasons)
		}
	}
}

// The faults of other episodes overlap with the death of node6, and the check may come at any point among them.
func TestADeathThatPassesItsCheckIsNotMissed(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	count, passed := needs.BySize(2*len(scriptgen.Detectors), 1000), 0
	for i := range count {
		seed, c := uint64(i+1), scriptgen.Cluster(i, 5) // no episode is about node6
		d := drawer{rand.New(rand.NewPCG(seed, 8))}
		lines := c.Overlapping(d.Rand, d.IntN(3))
		if d.IntN(2) == 0 {
			absence := absences[d.IntN(len(absences))]
			lines = append(lines, absence[0], absence[1])
		}
		death := d.IntN(max(1, len(lines)))
		lines = slices.Insert(lines, death, d.oneOf("kill", "kill", "unplug", "interrupt", "pause")+" node6",
			d.oneOf("sleep 0s", "sleep 1m", "sleep 1m"))
		check := len(lines) - d.IntN(2)*d.IntN(len(lines)-death-1)
		lines = slices.Insert(lines, check, d.oneOf("await", "expect")+" dead node6")
		script := joinLines([]string{"cluster 6 " + c.Detector, "allow dead others", "await settled"}, lines)
		out := inSim(t, seed, script)
		if out.Verdict != harness.Pass {
			continue
		}
		passed++
		h := out.History
		h.Deaths = slices.DeleteFunc(h.Deaths, func(d history.Death) bool { return d.Node != "node6:5000" })
		if missed := history.Missed(h); missed != 0 {
			t.Errorf("seed %d: %s\npasses with %v deaths of node6 missed", seed, script, missed)
		}
	}
	if passed < count/2 {
		t.Errorf("only %d of %d scripts pass", passed, count)
	}
}

func TestAVerdictJustAfterHealIsAllowedWithoutAMonitor(t *testing.T) {
	needs.NoRaceDetector(t)
	mistakes := 0
	for seed := range uint64(needs.BySize(4, 40)) {
		out := inSim(t, seed+1, "cluster 8 swim monitor=off; await settled; sleep 1m; partition node7,node8; "+
			"await dead node7 node8 within 30s; heal; await alive node7 node8; expect alive others")
		if mistakes += len(out.History.Mistakes); out.Verdict != harness.Pass {
			t.Errorf("seed %d: %s %q", seed+1, out.Verdict, out.Reasons)
		}
	}
	if mistakes == 0 {
		t.Error("the metrics hide SWIM's false verdicts")
	}
}

func TestTheLimitAllowsForTheHoldOnAFlappingMember(t *testing.T) {
	const (
		pause = "pause node3; await dead node3; resume node3; await alive node3; "
		mute  = "loss 100% from node3; await dead node3; heal; await alive node3 within bound; "
	)
	for lines, hold := range map[string]time.Duration{ // T_fail is 2 s
		pause:                                          0,
		strings.Repeat(pause, 2):                       8 * time.Second,
		strings.Repeat(pause, 4):                       32 * time.Second,
		strings.Repeat(mute, 3):                        32 * time.Second,
		pause + "sleep 3m; " + pause:                   0,
		pause + "restart node3; sleep 9s; " + pause:    0,
		pause + pause + "kill node2; await dead node2": 0,
	} {
		out := inSim(t, 1, "cluster 8 library; await settled; allow dead node3; "+lines)
		if got := out.Awaited[len(out.Awaited)-1].Within - out.Awaited[0].Within; out.Verdict != harness.Pass || got != hold {
			t.Errorf("%s\n%s\nthe limit has grown by %v, want %v", lines, lastRow(out), got, hold)
		}
	}
}

func TestTheOriginOfEachKindOfLimit(t *testing.T) {
	const (
		dead    = "kill node8; await dead node8; "
		earlier = dead + "restart node8; sleep 3m; "
		mute    = "allow dead node8; loss 100% from node8; "
	)
	for script, want := range map[string]string{ // want is a part of "verdict: last row, time; reasons"
		dead + "menu status; await menu '1 failed' within 5s":       "pass: node8 failed within 33 s, 16.0 s",
		mute + "sleep 30s; menu status; await dead node8 within 5s": `5.0 s; the limit counts from "loss 100% from node8"`,
		earlier + mute + "await dead node8":                         `pass: node8 failed within 33 s of "loss 100% from node8"`,
		earlier + mute + "menu 1; await results; expect within 33s": "pass: ",
		earlier + mute + "menu 1; await results; expect within 3s":  "after menu 1: expected within 3.0 s",
		earlier + "restart monitor; converge monitor 20s":           "pass: ",
		earlier + "restart monitor; await alive others within 20s":  `pass: 8 nodes alive within 20 s of "restart monitor"`,
		dead + "loss 1%; await dead node8 within 1s":                `the limit counts from "kill node8"`,
		dead + "restart monitor; await dead node8 within 1s":        `the limit counts from "restart monitor"`,
		dead + "machines 2; await dead node8 within 1s":             `the limit counts from "kill node8"`,
		dead + "menu 1; await results within 5s":                    `pass: node8 failed within 5 s of "menu 1"`,
		dead + "loss 1%; menu 1; await results; expect within 5s":   "after kill node8: expected within 5.0 s",
		"await settled within 20s":                                  "the limit counts from the cluster's start",
		"kill node8; converge monitor 1s":                           `the limit counts from "kill node8"`,
		"menu 1; sleep 9s; kill node8; menu status; await results":  "pass: node8 failed within 33 s, 22.0 s",
	} {
		if got := lastRow(inSim(t, 1, "cluster 8 rr; await joined; "+script)); !strings.Contains(got, want) {
			t.Errorf("%s\ngot  %s\nwant %s", script, got, want)
		}
	}
}

// lastRow describes an outcome as "verdict: last row, time; reasons".
func lastRow(out Outcome) string {
	text := string(out.Verdict) + ": "
	if n := len(out.Awaited); n > 0 {
		a := out.Awaited[n-1]
		text += a.Expected() + ", " + map[bool]string{true: "already", false: seconds(a.Took)}[a.Already]
	}
	return text + "; " + strings.Join(out.Reasons, "; ")
}

// A repair ends only its own fault: a node that has a second one stays down.
func TestOverlappingFaultsOfANode(t *testing.T) {
	for _, lines := range []string{
		"pause node5; partition node5; heal", "pause node5; partition node5; mend",
		"pause node5; partition node5; resume node5", "kill node5; partition node5; restart node5",
		"pause node5; kill node5; resume node5", "kill node5; partition node5; heal",
	} {
		out := inSim(t, 1, "cluster 5 brr; await joined; "+lines+"; sleep 1m; expect dead node5; expect alive others")
		if out.Verdict != harness.Pass || len(out.History.Mistakes) > 0 {
			t.Errorf("%s: %s %q, mistakes %v", lines, out.Verdict, out.Reasons, out.History.Mistakes)
		}
	}
}
