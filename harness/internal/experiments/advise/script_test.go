package advise

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/detectors"
	"gossiprpc/harness/internal/experiments/sweep"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/harness/scenario"
	"gossiprpc/internal/needs"
)

const written = "figures/advice.txt"

// answer runs the command in the working directory, and returns its output.
func answer(t *testing.T, flags string) string {
	t.Helper()
	var out strings.Builder
	if err := settings.From(strings.Fields(flags)).Run(t.Context(), &out, Target, Answer); err != nil {
		t.Fatalf("%v\n%s", err, &out)
	}
	return out.String()
}

// TestFreshSeedsKeepTheRequirements checks the advice with seeds that it has not seen, and with the checks of scripts.
func TestFreshSeedsKeepTheRequirements(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	all := []string{
		"--nodes=5 --within=6s --pause=9s --racks=2",
		"--nodes=4 --within=10s --pause=2s --racks=2 --monitor=on",
		"--nodes=6 --within=10s",
		"--nodes=8 --within=10s --pause=2s --racks=2",
		"--nodes=6 --within=5s --pause=15s --racks=3 --death=power",
		"--nodes=6 --within=15s --loss=5% --pause=5s",
		"--nodes=5 --within=30s --loss=5% --pause=10s --racks=2 --monitor=on",
		"--nodes=4 --within=3s --loss=0 --pause=4s",
		"--nodes=7 --within=20s --bytes=300 --racks=3",
		"--nodes=12 --within=8s --loss=0 --pause=1s --racks=4",
	}
	for _, flags := range needs.BySize(all[:2], all) {
		t.Run(flags, func(t *testing.T) {
			t.Chdir(t.TempDir())
			out := answer(t, flags+" --effort=0.1")
			t.Log(strings.Split(out[strings.Index(out, "Recommended"):], "\n")[:2])
			var report strings.Builder
			fresh := settings.From([]string{"--seed=1000", fmt.Sprint("--repeat=", needs.BySize(2, 100))})
			if err := sweep.Run(t.Context(), &report, fresh, written, nil, []string{"verdict_s"}, ""); err != nil {
				t.Errorf("%v\n%s\n%s", err, out, &report)
			}
		})
	}
}

func runScript(t *testing.T, text string) scenario.Outcome {
	t.Helper()
	o := simtest.Options(t, 1)
	o.Nodes, o.Unrecorded = 4, true
	outcome, err := scenario.Run(t.Context(), o, "advice.txt", []byte(text))
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	return outcome
}

func candidateNamed(t *testing.T, name string) Candidate {
	t.Helper()
	d, err := detectors.Parse(name)
	if err != nil {
		t.Fatal(err)
	}
	return Candidate{d.Parameters, harness.JudgesOf(false, d.Cluster().Agree() || !d.Gossips())}
}

func TestTheScriptRunsTheCandidate(t *testing.T) {
	q := requirements{Nodes: 4, Loss: 0.01, Pause: time.Second, Within: time.Minute}
	for _, name := range []string{"random", "rr+emission", "brr+phi:1", "brr+agree", "library", "swim", "all-to-all"} {
		p := prediction{Candidate: candidateNamed(t, name), found: []time.Duration{time.Second}}
		o := runScript(t, q.script(p))
		ran, want := o.Protocol+strings.TrimSuffix(o.Rules, "+agree"), strings.TrimSuffix(name, "+agree")
		if o.Verdict != harness.Pass || ran != want || (o.Judge == "nodes") != p.alone() {
			t.Errorf("%s: %s ran, judged by the %s: %s %q", name, ran, o.Judge, o.Verdict, o.Reasons)
		}
	}
}

func TestTheScriptFailsIfARequirementIsMissed(t *testing.T) {
	for want, q := range map[string]requirements{
		"within 1s":          {Nodes: 4, Within: time.Second},
		"expect alive node2": {Nodes: 4, Within: time.Minute, Pause: 15 * time.Second},
	} {
		text := q.script(prediction{Candidate: candidateNamed(t, "library"), found: []time.Duration{time.Second}})
		line := strings.Count(text[:strings.Index(text, want)], "\n") + 1
		if o := runScript(t, text); o.Verdict != harness.Fail || !strings.Contains(o.Reasons[0], fmt.Sprintf("txt:%d:", line)) {
			t.Errorf("%s %q, want a failure at %q in\n%s", o.Verdict, o.Reasons, want, text)
		}
	}
}

func TestAnEarlierScriptIsKept(t *testing.T) {
	t.Chdir(t.TempDir())
	q, p := requirements{Nodes: 4}, prediction{Candidate: candidateNamed(t, "brr")}
	for range 2 {
		if file, err := q.writeScript(io.Discard, "figures", p); err != nil {
			t.Fatal(file, err)
		}
	}
	if earlier, err := os.ReadDir("figures/earlier"); len(earlier) != 1 {
		t.Errorf("%v, %v; want one earlier script", earlier, err)
	}
}

func TestAnAnswerForTheLibraryEndsWithItsConfig(t *testing.T) {
	q := requirements{Nodes: 4, Pause: 9 * time.Second}
	text := q.library([]prediction{{Candidate: q.withStall(candidateNamed(t, "library"))}})
	want := "Fail: 2 * time.Second, Outage: 2500 * time.Millisecond, Stall: 10 * time.Second,\n  }\n"
	if !strings.HasSuffix(text, want) || !strings.Contains(text, "compare library:outage=2.5s:stall=10s ") {
		t.Errorf("want all three timeouts in both commands:\n%s", text)
	}
}

func TestWhetherAQuorumStopsTheVerdictsOnARack(t *testing.T) {
	for c, want := range map[Conditions]string{
		{Nodes: 30, Racks: 2}: "15 of the 30 nodes are left. With .*majority, 16, the nodes that are left are too few",
		{Nodes: 31, Racks: 2}: "verdicts wait for 1m. With .*majority, 16, the nodes that are left are too few",
		{Nodes: 30, Racks: 3}: "20 of the 30 nodes are left. With .*majority, 16, the nodes that are left still declare",
	} {
		start, end, _ := strings.Cut(want, ".*")
		text := requirements{Conditions: c}.aboutRacks(candidateNamed(t, "library"))
		if !strings.Contains(text, start) || !strings.Contains(text, end) {
			t.Errorf("%+v: %s, want %s", c, text, want)
		}
	}
}

// TestWhatAdviseSaysOfAQuorumHolds runs the library with the Quorum and the Outage that the answer names.
func TestWhatAdviseSaysOfAQuorumHolds(t *testing.T) {
	named := regexp.MustCompile(`(?s)majority, (\d+), the nodes that are left (still)?.*needs an Outage of (\S+),`)
	for _, c := range []Conditions{{Nodes: 4, Racks: 2}, {Nodes: 5, Racks: 3}} {
		text := requirements{Conditions: c}.aboutRacks(libraryDefaults())
		found := named.FindStringSubmatch(text)
		if found == nil {
			t.Fatalf("no Quorum and Outage in %s", text)
		}
		o := runScript(t, fmt.Sprintf("cluster %d library quorum=%s outage=%s\nawait settled\nunplug node1 node2\n"+
			"await dead node1 node2 within 3m\n", c.Nodes, found[1], found[3]))
		forbidden := strings.Contains(fmt.Sprint(o.Reasons), "forbids the verdict")
		if forbidden != (found[2] == "") || forbidden == (o.Verdict == harness.Pass) {
			t.Errorf("%s %q, but advise says: %s", o.Verdict, o.Reasons, text)
		}
	}
}

// The command that advise prints varies the stall of voting nodes, so the script must show what that costs.
func TestALongerStallLengthensTheScriptsDetectionTime(t *testing.T) {
	spec, _ := catalog.ByName("library")
	q, previous := requirements{Nodes: 6, Within: 20 * time.Second, Racks: 3, Pause: time.Second}, time.Duration(0)
	for _, stall := range []time.Duration{6 * time.Second, 12 * time.Second} {
		var p prediction
		p.Parameters, p.Judges = catalog.DefaultParameters(spec), harness.NodesAlone
		p.Outage, p.Stall = 3*time.Second, stall
		o := simtest.Options(t, 1)
		o.Nodes, o.Unrecorded = q.Nodes, true
		out, err := scenario.Run(t.Context(), o, "advice.txt", []byte(q.script(p)))
		if err != nil || out.Verdict != harness.Pass {
			t.Fatalf("stall %v: %s %q, %v", stall, out.Verdict, out.Reasons, err)
		}
		slowest := slices.MaxFunc(out.Awaited, func(a, b scenario.Awaited) int { return cmp.Compare(a.Took, b.Took) }).Took
		if slowest < stall || slowest <= previous {
			t.Errorf("stall %v: the slowest verdict takes %v, and %v with half of it", stall, slowest, previous)
		}
		previous = slowest
	}
}
