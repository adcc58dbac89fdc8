package scenario

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/scripttest"
	"gossiprpc/internal/needs"
)

func joinLines(parts ...[]string) string { return strings.Join(slices.Concat(parts...), "; ") }

func TestAnEpisodePassesAfterAnother(t *testing.T) {
	detectors := []string{"random", "rr", "brr", "scrr", "brr monitor=off", "swim monitor=off"}
	count, compared := needs.BySize(30, 600), 0
	for i := range count {
		seed, detector := uint64(i+1), detectors[i%len(detectors)]
		r, alone := rand.New(rand.NewPCG(seed, 1)), strings.HasSuffix(detector, "off")
		c := scripttest.Cluster{Nodes: 5, Monitor: !alone, Leaves: alone}
		start := []string{"cluster 5 " + detector, "await settled"}
		if strings.HasPrefix(detector, "swim") { // after a partition, SWIM may spread the verdicts of the other side
			start = append(start, "allow dead others")
		}
		first, second := append(c.Episode(r), "sleep 3m"), c.Episode(r)
		passes := func(lines []string) bool {
			return inSim(t, seed, joinLines(start, lines)+"; expect alive others").Verdict == harness.Pass
		}
		script := joinLines(start, first, second) + "; expect alive others"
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

func TestMenuStatusChangesNoVerdict(t *testing.T) {
	summary := func(o Outcome) string {
		text := fmt.Sprint(o.Verdict, slices.DeleteFunc(o.Awaited, func(a Awaited) bool { return a.IsCase }), o.Measures)
		for _, c := range o.Cases {
			text += fmt.Sprint(" ", c.Measured, c.Found, c.Printed)
		}
		return text
	}
	verdicts := map[harness.Verdict]int{}
	for i := range needs.BySize(30, 600) {
		seed := uint64(i + 1)
		r, c := rand.New(rand.NewPCG(seed, 2)), scripttest.Cluster{Nodes: 5, Monitor: true}
		start := []string{"cluster 5 " + []string{"random", "rr", "brr", "scrr"}[i%4], "await settled", "sleep random"}
		var plain, typed []string
		monitorUp := true
		for _, line := range slices.Concat(start, c.Episode(r), c.Episode(r)) {
			switch words := strings.Fields(line); {
			case strings.HasPrefix(line, "await dead") && r.IntN(2) == 0:
				line = fmt.Sprintf("await dead %s within %dms", words[2], r.IntN(20_000))
			case len(words) == 2 && words[1] == harness.Monitor:
				monitorUp = !monitorUp
			}
			plain, typed = append(plain, line), append(typed, line)
			if monitorUp {
				typed = append(typed, "menu status")
			}
		}
		want, got := inSim(t, seed, joinLines(plain)), inSim(t, seed, joinLines(typed))
		verdicts[want.Verdict]++
		if want, got := summary(want), summary(got); got != want {
			t.Errorf("seed %d: %s\ngives %s\nwith menu status: %s", seed, joinLines(plain), want, got)
		}
	}
	if verdicts[harness.Pass] < 3 || verdicts[harness.Fail] < 3 {
		t.Errorf("the scripts gave %v, want several that pass and several that fail", verdicts)
	}
}

func TestLimitsCountFromTheLastChange(t *testing.T) {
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
		dead + "loss 1%; await dead node8 within 1s":                `pass: node8 failed within 1 s of "loss 1%", already`,
		dead + "restart monitor; await dead node8 within 1s":        `the limit counts from "restart monitor"`,
		dead + "machines 2; await dead node8 within 1s":             `the limit counts from "kill node8"`,
		dead + "menu 1; await results within 5s":                    `pass: node8 failed within 5 s of "menu 1"`,
		dead + "loss 1%; menu 1; await results; expect within 5s":   "after kill node8: expected within 5.0 s",
		"await settled within 20s":                                  "the limit counts from the cluster's start",
		"kill node8; converge monitor 1s":                           `the limit counts from "kill node8"`,
		"menu 1; sleep 9s; kill node8; menu status; await results":  "ran: ",
	} {
		out := inSim(t, 1, "cluster 8 rr; await joined; "+script)
		got := string(out.Verdict) + ": "
		if n := len(out.Awaited); n > 0 {
			a := out.Awaited[n-1]
			got += a.Expected() + ", " + map[bool]string{true: "already", false: seconds(a.Took)}[a.Already]
		}
		if got += "; " + strings.Join(out.Reasons, "; "); !strings.Contains(got, want) {
			t.Errorf("%s\ngot  %s\nwant %s", script, got, want)
		}
	}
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
