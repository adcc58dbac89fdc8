// Package cases_test checks that the three test cases fail for broken programs, and pass for sound ones.
package cases_test

import (
	"bytes"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/plan"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/harness/scenario"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/needs"
	"gossiprpc/monitor/testcase"
)

const (
	deaths = "single simultaneous"
	all    = deaths + " revive"
)

func options(t *testing.T, name string, nodes int, seed uint64) scenario.Options {
	t.Helper()
	o := simtest.Options(t, seed)
	o.Protocol, o.Nodes, o.Unrecorded = name, nodes, true
	return o
}

// runShipped runs a shipped script, after the replacements in its text.
func runShipped(t *testing.T, o scenario.Options, script string, replacements ...string) scenario.Outcome {
	t.Helper()
	text := simtest.Shipped(t, script+".txt")
	return runText(t, o, script, strings.NewReplacer(replacements...).Replace(text))
}

func runText(t *testing.T, o scenario.Options, name, text string) scenario.Outcome {
	t.Helper()
	out := simtest.Run(t, o, name, text)
	if err := os.RemoveAll(out.Folder); err != nil {
		t.Fatal(err)
	}
	return out
}

func wantFailure(t *testing.T, out scenario.Outcome, reason string) {
	t.Helper()
	if out.Verdict != harness.Fail || len(out.Reasons) != 1 || strings.Contains(out.Reasons[0], "\n") ||
		!regexp.MustCompile(reason).MatchString(out.Reasons[0]) {
		t.Errorf("%s %s: %s %q, want a failure with one line that has %q",
			out.Name, out.Protocol, out.Verdict, out.Reasons, reason)
	}
}

const (
	noGossip = `gossip (has not run|does not spread)`
	badTime  = `results.txt has the time [\d.]+ s, but|the monitor printed`
	badCount = `results.txt has \d+ messages, but`
)

func TestBrokenProgramsFail(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	twice := func(b []byte) []byte { return bytes.Repeat(b, 2) }
	for _, c := range []struct {
		name      string
		defect    defect
		protocols string // empty: all four
		scripts   string // each must fail
		reason    string
	}{
		{"rounds stop after 20 s", mute(after20s), "brr", all, noGossip},
		{"rounds stop in the case", mute(inTheCase), "", all + " demo", noGossip},
		{"one node sends nothing", mute(only("node3", inTheCase)), "", deaths, noGossip + ".*node3"},
		{"digests are not merged", ignoring(inTheCase, everything), "", all + " demo", noGossip},
		{"one node merges nothing", ignoring(only("node3", inTheCase), everything), "", all, noGossip + ".*node3"},
		{"hearsay is not merged", ignoring(inTheCase, hearsay), "brr", "revive", noGossip},
		{"generations are not merged", ignoring(after20s, restarts), "", "revive", noGossip + ".*node8"},
		{"case 3 ends at the first heartbeat", misreading(omniscient), "", "revive", "node8's new generation"},
		{"nodes count nothing", misreading(func(s *machine.States) { s.Messages = 0 }), "", deaths, badCount},
		{"nodes count thrice", misreading(func(s *machine.States) { s.Messages *= 3 }), "", deaths, badCount},
		{"time 0.0", lying(func(r *testcase.Result) { r.Seconds = 0 }), "", all + " demo", badTime},
		{"half the time", lying(func(r *testcase.Result) { r.Seconds /= 2 }), "", all, badTime},
		{"a second more", lying(func(r *testcase.Result) { r.Seconds++ }), "", all, badTime},
		{"0 messages", lying(func(r *testcase.Result) { r.Messages = 0 }), "", all, badCount},
		{"180 messages", lying(func(r *testcase.Result) { r.Messages = 180 }), "", all, badCount},
		{"only live nodes count", lying(func(r *testcase.Result) { r.Nodes-- }), "rr", all, "nodes: expected 8, got 7"},
		{"a false failure", lying(func(r *testcase.Result) { r.FalseFailures++ }), "rr", all, "false failures"},
		{
			"a block twice", writing(func(text, line []byte) (_, _ []byte) { return twice(text), line }),
			"rr", all + " demo", "results.txt has 2 blocks",
		},
		{
			"a result twice", writing(func(text, line []byte) (_, _ []byte) { return twice(text), twice(line) }),
			"rr", all, "results.txt has 2 blocks",
		},
		{"case 1 without colon", misspelling("consensus: ", "consensus"), "rr", "single", "the original writes"},
		{"a colon", misspelling("consensus", "consensus: "), "rr", "simultaneous revive", "the original writes"},
		{"a third blank line", misspelling("\n\n", "\n\n\n"), "rr", all, "not a result"},
		{"a leading zero", misspelling("cluster: ", "cluster: 0"), "rr", all, "not a result"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			for _, name := range protocol.Names() {
				if c.protocols != "" && !slices.Contains(strings.Fields(c.protocols), name) {
					continue
				}
				o := options(t, name, 8, 2)
				o.Backend = c.defect.backend()
				for script := range strings.FieldsSeq(c.scripts) {
					wantFailure(t, runShipped(t, o, script), c.reason)
				}
			}
		})
	}
}

func TestCasesFailWithoutGossip(t *testing.T) {
	for _, name := range protocol.Names() {
		o := options(t, name, 8, 2)
		for script := range strings.FieldsSeq(all) {
			wantFailure(t, runShipped(t, o, script, "await $BEGIN", "await $BEGIN\nloss 100%\nsleep 30s"), noGossip)
		}
		// Gossip that comes back after the result does not count.
		late := runShipped(t, o, "single", "await $BEGIN", "await $BEGIN\nloss 100%", "await results", "await results\nloss 0")
		wantFailure(t, late, "gossip has not run")
	}
}

func TestOwnScriptsNeedNoGossip(t *testing.T) {
	const script = "cluster 8 brr\nawait settled\nloss 100%\nsleep 30s\nmenu status\n" +
		"await menu 'no gossip: 8 of the nodes that report hear no other node'\n" +
		"kill node8\nmenu 1\nawait results\nexpect victims node8\n"
	if out := runText(t, options(t, "brr", 8, 2), "own", script); out.Verdict != harness.Pass {
		t.Errorf("%s: %q", out.Verdict, out.Reasons)
	}
}

func TestFailedCaseShowsItsBound(t *testing.T) {
	for _, change := range [][]string{{"menu 1", "menu 2"}, {"expect case 1", "expect case 2"}} {
		out := runShipped(t, options(t, "scrr", 8, 2), "single", change...)
		if a := out.Awaited[0]; a.Verdict != harness.Fail || a.Within != 33*time.Second {
			t.Errorf("with %s: %s: %s, want a failure within 33.0 s", change[1], a.Expected(), a.Verdict)
		}
	}
}

// TestSoundProgramsPass also checks that no rule is skipped with the default number of nodes. Each seed runs one of the
// twelve pairs of protocol and test case, in turn.
func TestSoundProgramsPass(t *testing.T) {
	needs.NoRaceDetector(t)
	const pairs = 12
	usual, long := map[int]uint64{4: 2, 8: 2}, map[int]uint64{4: 200, 8: 200, 32: 17, 100: 1}
	for nodes, turns := range needs.BySize(usual, long) {
		for pair := range uint64(pairs) {
			name, script := protocol.Names()[pair/3], strings.Fields(all)[pair%3]
			t.Run(fmt.Sprint(nodes, " ", name, " ", script), func(t *testing.T) {
				t.Parallel()
				o := options(t, name, nodes, 1+pair)
				for o.Unrecorded = false; o.Seed <= turns*pairs; o.Seed += pairs {
					out := runShipped(t, o, script)
					skipped := slices.ContainsFunc(out.Checks, func(c scenario.RuleCheck) bool { return c.Result != "pass" })
					if out.Verdict != harness.Pass || len(out.Checks) == 0 || nodes == 8 && skipped {
						t.Errorf("seed %d: %s %q %q", o.Seed, out.Verdict, out.Reasons, out.Checks)
					}
				}
			})
		}
	}
}

func TestOtherSettingsPass(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	for name, change := range map[string]func(*scenario.Options){
		"usual":       func(*scenario.Options) {},
		"just joined": func(o *scenario.Options) { o.Begin = scenario.JustJoined },
		"power cut":   func(o *scenario.Options) { o.Power = true },
		"loss":        func(o *scenario.Options) { o.Loss = 0.1 },
		"speed 20":    func(o *scenario.Options) { o.Speed = 20 },
		"five nodes":  func(o *scenario.Options) { o.Nodes = 5 },
		"not aligned": func(o *scenario.Options) {
			o.Overrides = plan.Layer{Aligned: false, From: map[string]string{"align": "test"}}
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for _, detector := range append(protocol.Names(), "brr+agree", "random+phi", "swim", "library", "all-to-all") {
				o := options(t, detector, 8, 1)
				for change(&o); o.Seed <= needs.BySize[uint64](1, 20); o.Seed++ {
					wantPasses(t, o, "demo")
				}
			}
		})
	}
}

func wantPasses(t *testing.T, o scenario.Options, scripts string) {
	t.Helper()
	for script := range strings.FieldsSeq(scripts) {
		if out := runShipped(t, o, script); out.Verdict != harness.Pass {
			t.Errorf("%s %s, seed %d: %s %q", script, o.Protocol, o.Seed, out.Verdict, out.Reasons)
		}
	}
}
