package scenario

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/needs"
)

// inSim runs a script in the simulator. Semicolons separate its lines.
func inSim(t *testing.T, seed uint64, script string) Outcome {
	t.Helper()
	o := DefaultOptions()
	o.Backend, o.Seed, o.Runs, o.Unrecorded = sim.Backend{}, seed, t.TempDir(), true
	o.Alone = strings.Contains(script, "monitor=off")
	out, err := Run(t.Context(), o, "mine.txt", []byte(strings.ReplaceAll(script, "; ", "\n")+"\n"))
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// cutShort is a last line that fails, so that the run ends there and waits for no further verdict.
const cutShort = "; exists nothing"

// drawScript returns a script whose last action has lasting effects. SLEEP marks the place before each later await.
func drawScript(r *rand.Rand) string {
	oneOf := func(texts ...string) string { return texts[r.IntN(len(texts))] }
	limit := func(most int) string {
		return oneOf("", " within bound", fmt.Sprintf(" within %ds", r.IntN(most)),
			fmt.Sprintf(" within %dms", r.IntN(1000*most)), fmt.Sprintf(" within %dms", r.IntN(1000*most)))
	}
	cluster := oneOf("random", "rr", "brr", "scrr", "brr monitor=off", "swim monitor=off")
	script := "cluster 5 " + cluster + "; await joined; sleep 12s; "
	result := "SLEEP; await results" + limit(25) + "; expect" + cmp.Or(limit(25), " case 1..3")
	switch monitor := !strings.Contains(cluster, "off"); r.IntN(6) {
	case 0:
		return script + "kill node4 node5; SLEEP; await dead node4" + limit(25) + "; SLEEP; await dead node5" + limit(25)
	case 1:
		return script + "kill node5; await dead node5; restart node5; SLEEP; await alive node5" + limit(3)
	case 2:
		return script + "allow dead node5; cut node5 others; [monitor] cut node5 monitor; SLEEP; await dead node5" + limit(25)
	case 3:
		if monitor {
			return script + "kill node5; await dead node5; restart node5; menu 3; " + result
		}
	case 4:
		if monitor {
			return script + oneOf("kill node5; menu 1; ", "menu 1; sleep 7s; kill node5; ") + result
		}
	}
	return script + oneOf("kill", "pause", "unplug") + " node5; SLEEP; await dead node5" + limit(25)
}

// overScripts calls check with generated scripts, each without sleeps and with sleeps before its last awaits.
func overScripts(t *testing.T, check func(t *testing.T, script string, direct, slept Outcome)) {
	t.Helper()
	for seed := range needs.BySize[uint64](40, 400) {
		r := rand.New(rand.NewPCG(seed, 0))
		script := drawScript(r)
		sleepy := strings.ReplaceAll(script, "SLEEP", fmt.Sprintf("sleep %dms", r.IntN(30_000)))
		check(t, fmt.Sprintf("seed %d: %s", seed+1, sleepy),
			inSim(t, seed+1, strings.ReplaceAll(script, "SLEEP; ", "")), inSim(t, seed+1, sleepy))
	}
}

func TestNoRowPassesAboveItsLimit(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	overScripts(t, func(t *testing.T, script string, direct, slept Outcome) {
		t.Helper()
		for _, a := range append(direct.Awaited, slept.Awaited...) {
			if a.Verdict == harness.Pass && a.Took > a.Within {
				t.Errorf("%s passes after %v\n%s", a.Expected(), a.Took, script)
			}
		}
	})
}

func TestASleepBeforeAnAwaitChangesNothing(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	report := func(o Outcome) string {
		text := fmt.Sprint(o.Verdict, o.Awaited)
		for _, c := range o.Cases {
			text += fmt.Sprint(" measured ", c.Measured)
		}
		return text
	}
	verdicts := map[harness.Verdict]int{}
	overScripts(t, func(t *testing.T, script string, direct, slept Outcome) {
		t.Helper()
		if verdicts[direct.Verdict]++; report(direct) != report(slept) {
			t.Errorf("without sleeps: %s\nwith them: %s\n%s", report(direct), report(slept), script)
		}
	})
	if verdicts[harness.Pass] < 5 || verdicts[harness.Fail] < 5 || len(verdicts) > 2 {
		t.Errorf("the scripts gave %v, want many that pass and many that fail", verdicts)
	}
}

func TestLimitsJudgeTheTimeOfTheEvent(t *testing.T) {
	needs.Seconds(t)
	const late, kill = "too late: it took ", "kill node8; "
	for _, c := range []struct {
		script string
		reason string // empty: the run passes
		took   time.Duration
	}{
		{"kill node7 node8; await dead node7; await dead node8 within 5s", late + "16.0 s for node8 to be declared failed", 0},
		{kill + "sleep 30s; await dead node8 within 40s", "", 16 * time.Second},
		{kill + "sleep 60s; await dead node8", "", 16 * time.Second},
		{kill + "menu 1; sleep 60s; await results; expect within 40s", "", 16 * time.Second},
		{kill + "menu 1; sleep 60s; await results; expect within 15s", "16.0 s after kill node8: expected within 15", 0},
		{kill + "menu 1; sleep 60s; await results within 15s", late + "16.0 s", 0},
		{kill + "sleep 5s; await dead node8 within 5s", "timed out after 5.0 s waiting for node8", 0},
		{kill + "sleep 8s; await dead node8 within 5s", "timed out after 5.0 s waiting for node8", 0},
		{kill + "await dead node8 within 0s", "timed out after 0.0 s", 0},
		{kill + "menu 1; sleep 30s; await menu Consensus within 15s", late + "16.0 s for the menu", 0},
		{kill + "menu 1; sleep 30s; await menu Consensus within 16s", "", 0},
		{kill + "sleep 30s; kill node7; await dead node8 within 15s", late + "16.0 s", 0},
		{kill + "sleep 60s; restart monitor; sleep 20s; await alive others", "", time.Second},
		{kill + "menu 1; sleep 30s; repeat 2 await menu Consensus within 5s", late, 0},
		{"add; sleep 60s; await joined within 1s", late, 0},
		{"add; sleep 60s; await joined within 30s", "", 0},
		{"add; sleep 10m; await settled within 5s", late, 0},
		{"add; sleep 10m; await settled within 5m", "", 0},
		{"add; sleep 10m; await settled", "", 0},
		// A verdict that was right in time must still be right at its line.
		{"allow dead node8; slow node8 30s; sleep 55s; await alive node8 within 50s", "timed out after 50.0 s", 0},
	} {
		out := inSim(t, 1, "cluster 8 rr; await joined; "+c.script+"; expect results 0..1")
		if got := strings.Join(out.Reasons, "\n"); !strings.Contains(got, c.reason) ||
			out.Verdict != map[bool]harness.Verdict{true: harness.Pass, false: harness.Fail}[c.reason == ""] {
			t.Errorf("%s: %s %q, want the reason %q", c.script, out.Verdict, got, c.reason)
		} else if n := len(out.Awaited); c.reason == "" && n > 0 && out.Awaited[n-1].Took != c.took {
			t.Errorf("%s: took %v, want %v", c.script, out.Awaited[n-1].Took, c.took)
		}
	}
}

// The simulator polls every 200 ms, but judges a limit between two polls exactly.
func TestALimitBetweenTwoPolls(t *testing.T) {
	const kill = "cluster 8 rr; await joined; kill node8; menu 1; "
	const margin = time.Millisecond
	exact := time.Duration(inSim(t, 1, kill+"await results").Cases[0].Printed * float64(time.Second))
	for _, line := range []string{"await dead node8 within", "await results within", "await results; expect within"} {
		for off, want := range map[time.Duration]harness.Verdict{-margin: harness.Fail, margin: harness.Pass} {
			for _, sleep := range []string{"", "sleep 30s; "} {
				script := fmt.Sprint(kill, sleep, line, " ", exact+off, "; expect dead node8")
				if out := inSim(t, 1, script); out.Verdict != want {
					t.Errorf("%s: %s %q, want %s", script, out.Verdict, out.Reasons, want)
				}
			}
		}
	}
}

func TestALateExpectationFailsItsOwnRow(t *testing.T) {
	out := inSim(t, 1, "cluster 8 rr; await joined; kill node8; menu 1; await results; await dead node8; expect within 1s")
	if a := out.Awaited[0]; a.Verdict != harness.Fail {
		t.Errorf("%s after %v: %s", a.Expected(), a.Took, a.Verdict)
	}
}

// The fake cluster is polled like a real one. It finds a death after 12 s, and the machine stalls at 16 s.
func TestPollsAndStallsAreAllowedFor(t *testing.T) {
	for _, c := range []struct {
		detect, stall time.Duration
		limit         string
		want          harness.Verdict
	}{
		{12050 * time.Millisecond, 0, "12100ms", harness.Pass},
		{12 * time.Second, 2 * time.Second, "12100ms", harness.Pass},
		{12 * time.Second, 0, "11700ms", harness.Fail},
		{20 * time.Second, 3 * time.Second, "18s", harness.Unknown},
	} {
		b := goodBackend()
		b.detect, b.stillAt, b.stillFor = c.detect, 16*time.Second, c.stall
		out := runScript(t, b, begin+"kill node8\nsleep 5m\nawait dead node8 within "+c.limit+"\n")
		if a := out.Awaited[0]; out.Verdict != c.want || a.Took > a.Within {
			t.Errorf("%+v: %s %q after %v", c, out.Verdict, out.Reasons, a.Took)
		}
	}
}

func TestASlowStartInVirtualTimeIsJudged(t *testing.T) {
	const script = "cluster 8 scrr; await joined; kill node8; await dead node8; network servers delay 100% 1500ms; " +
		"restart node8; await alive node8 within "
	out := inSim(t, 1, script+"bound")
	if took := out.Awaited[1].Took; out.Verdict != harness.Pass || took < 4*time.Second || took > 5*time.Second {
		t.Errorf("%s %q after %v, want a pass after its registration, which takes 4.5 s", out.Verdict, out.Reasons, took)
	}
	if out := inSim(t, 1, script+"100ms"); out.Verdict != harness.Fail {
		t.Errorf("within 100 ms: %s %q", out.Verdict, out.Reasons)
	}
}

func TestLinesThatTheEngineCannotReadAreRefused(t *testing.T) {
	for _, line := range []string{
		"await menu '1 failed", "menu it's", "exec echo 'a'' # b", "[sim]", "[sim] [!monitor] # why", "!", "[sim] ! ",
	} {
		b, o := goodBackend(), SeededOptions()
		o.Backend, o.Runs = b, t.TempDir()
		_, err := Run(t.Context(), o, "mine.txt", []byte(begin+line+"\n"))
		if !errors.Is(err, ErrScript) || !strings.Contains(err.Error(), "mine.txt:3: ") || b.last != nil {
			t.Errorf("%s: %v, want an error for line 3 before the cluster starts", line, err)
		}
	}
}

// A session has no script to read ahead in. A new monitor must not make its nodes late all the same.
func TestASessionJudgesTheFirstVerdictToo(t *testing.T) {
	o := DefaultOptions()
	o.Backend, o.Seed, o.Runs, o.Nodes = sim.Backend{}, 1, t.TempDir(), 4
	s, err := Open(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	const lines = "await joined; kill node4; sleep 2m; restart monitor; sleep 20s; await alive others within 30s"
	for line := range strings.SplitSeq(lines, "; ") {
		if met, err := s.Try(line); !met || err != nil {
			t.Errorf("%s: %v, %v", line, met, err)
		}
	}
	if met, err := s.Try("await dead node4 within 5s"); met || err != nil {
		t.Errorf("a late verdict: %v, %v", met, err)
	}
	if err := s.Close(); err != nil {
		t.Error(err)
	}
}
