package audit_test

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/harness/scenario"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
)

const deathAndReturn = "\nexpect rules\nsleep 60s\nkill node8\nawait dead node8\nrestart node8\nsleep 10s\n"

func options(t *testing.T) scenario.Options {
	t.Helper()
	return simtest.Options(t, 1)
}

func run(t *testing.T, o scenario.Options, script string) scenario.Outcome {
	t.Helper()
	return simtest.Run(t, o, "script", script)
}

// having lists the rules with the given result.
func having(out scenario.Outcome, result string) string {
	var names []string
	for _, c := range out.Checks {
		if c.Result == result {
			names = append(names, c.Rule)
		}
	}
	return strings.Join(names, ", ")
}

func TestRulesApplyWhereTheirAssumptionsHold(t *testing.T) {
	const (
		ofNodes   = "targets, retries, digest, joining, heartbeat, timeout, clearing, reports"
		ofServers = "member list, consensus, prompt verdict, withdrawal, false failures, end of case"
	)
	for cluster, skipped := range map[string]string{
		"random": "", "rr": "", "brr": "", "scrr": "", "brr align=false": "",
		"random fail=30s": "randomness",
		"brr+phi":         "timeout",
		"brr+emission":    "timeout, clearing",
		"brr+agree":       ofNodes,
		"brr monitor=off": ofNodes + ", " + ofServers,
		"swim":            ofNodes + ", restart",
	} {
		script := strings.Replace(deathAndReturn, "kill node8\n", "kill node8\n[monitor] menu 1\n", 1)
		out := run(t, options(t), "cluster 8 "+cluster+script)
		if out.Verdict != harness.Pass || having(out, "skipped") != skipped || len(out.Checks) < 15 {
			t.Errorf("%s: %s %q, want only %q skipped", cluster, out.Verdict, out.Checks, skipped)
		}
		for _, check := range out.Checks {
			if strings.HasPrefix(check.Detail, "0 ") {
				t.Errorf("%s: the rule %s has examined %s", cluster, check.Rule, check.Detail)
			}
		}
	}
}

func TestScriptsOptIn(t *testing.T) {
	for line, want := range map[string]bool{"expect rules": true, "# expect rules": false} {
		out := run(t, options(t), "cluster 4 rr\nsleep 20s\n"+line+"\n")
		text := testfile.Read(t, filepath.Join(out.Folder, "verdict.json"))
		if strings.Contains(string(text), `"rule": "targets"`) != want || (out.Verdict == harness.Pass) != want {
			t.Errorf("with %q, verdict.json is:\n%s", line, text)
		}
	}
}

func TestSkippedRulesAreNoPass(t *testing.T) {
	o := options(t)
	o.Unrecorded = true
	out := run(t, o, "cluster 4 rr\nexpect rules\nsleep 20s\n")
	if out.Verdict != harness.Ran || having(out, "pass") != "" || out.Checks[0].Detail != "the run has no flight records" {
		t.Errorf("%s %q, want no verdict, and rules that are skipped for lack of records", out.Verdict, out.Checks)
	}
}

type wrapper = func(sim.Life, machine.Machine) machine.Machine

// with returns a simulator in which start makes one of the processes. It may record the process or not.
func with(name string, start func(sim.Life, machine.Machine, wrapper) machine.Machine) sim.Backend {
	return sim.Backend{World: func(c sim.Config) (*sim.World, error) {
		record := c.Wrap
		c.Wrap = func(l sim.Life, m machine.Machine) machine.Machine {
			if l.Name == name {
				return start(l, m, record)
			}
			return record(l, m)
		}
		return sim.New(c)
	}}
}

// talkative is another version of a program: it prints more.
type talkative struct{ machine.Machine }

func (m talkative) Step(now time.Time, ev machine.Event) []machine.Effect {
	return append(m.Machine.Step(now, ev), machine.Print{Text: "."})
}

// inContainers is a simulator that stands for a backend with an image.
type inContainers struct{ sim.Backend }

func (inContainers) Name() string { return "docker" }

// Records that do not replay may come from an older image. The simulator has no such excuse.
func TestAnotherVersionIsNotJudged(t *testing.T) {
	other := with("node3", func(l sim.Life, m machine.Machine, record wrapper) machine.Machine {
		return record(l, talkative{m})
	})
	backends := map[harness.Verdict]harness.Backend{harness.Pass: inContainers{other}, harness.Unknown: other}
	for want, backend := range backends {
		o := options(t)
		o.Backend = backend
		out := run(t, o, "cluster 8 rr"+deathAndReturn+"expect alive others\n")
		if out.Verdict != want || having(out, "pass") != "" ||
			!strings.Contains(out.Checks[0].Detail, "node3-1.rec: the cluster ran another version") {
			t.Errorf("%s %q, want %s with all rules skipped", out.Verdict, out.Checks, want)
		}
	}
}

func TestNodesWithoutRecordsAreNamed(t *testing.T) {
	o := options(t)
	o.Backend = with("node3", func(_ sim.Life, m machine.Machine, _ wrapper) machine.Machine { return m })
	out := run(t, o, "cluster 8 scrr"+deathAndReturn)
	if out.Verdict != harness.Pass || having(out, "skipped") != "" ||
		!strings.HasSuffix(out.Checks[0].Detail, "no record of node3") {
		t.Errorf("%s %q, want all rules checked without node3", out.Verdict, out.Checks)
	}
}

// forgetful is a provider whose list lacks its first node.
type forgetful struct{ machine.Machine }

func (m forgetful) Step(now time.Time, ev machine.Event) []machine.Effect {
	effects := m.Machine.Step(now, ev)
	for i, e := range effects {
		if reply, ok := e.(machine.Reply); ok && len(reply.Answer.Addresses) > 0 {
			reply.Answer.Addresses = reply.Answer.Addresses[1:]
			effects[i] = reply
		}
	}
	return effects
}

// A provider without a record breaks no rule itself, but its list leaves the rules about the ring nothing to examine.
func TestARuleThatHasExaminedNothingIsNamed(t *testing.T) {
	single := simtest.Shipped(t, "single.txt")
	const idle = `the rule "targets" has examined nothing`
	for _, c := range []struct {
		script string
		nodes  int
		want   harness.Verdict
	}{
		{single, 8, harness.Unknown},
		{single, 4, harness.Pass},
		{"# mine\n" + single, 8, harness.Pass},
	} {
		o := options(t)
		o.Protocol, o.Nodes = "rr", c.nodes
		o.Backend = with(harness.Provider, func(_ sim.Life, m machine.Machine, _ wrapper) machine.Machine {
			return forgetful{m}
		})
		out := run(t, o, c.script)
		said := strings.Join(append(out.Reasons, out.Notes...), "\n")
		if out.Verdict != c.want || !strings.Contains(said, idle) {
			t.Errorf("%d nodes: %s %q, want %s and %s", c.nodes, out.Verdict, said, c.want, idle)
		}
	}
}

// TestFaultsBreakNoRule searches for false failures: correct programs keep the rules under any faults.
func TestFaultsBreakNoRule(t *testing.T) {
	needs.Seconds(t)
	for seed := range needs.BySize[uint64](20, 1000) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			o, script := options(t), faultyScript(rand.New(rand.NewPCG(seed, 0)))
			o.Seed += seed
			out := run(t, o, script)
			// A slow restart may make the verdict unknown, but the script must reach its end.
			stopped := strings.Contains(strings.Join(out.Reasons, " "), "script:")
			// The script types its test cases at random, also while one is running.
			failed := out.Verdict == harness.Fail && slices.ContainsFunc(out.Reasons, func(reason string) bool {
				return !strings.HasPrefix(reason, "the menu has refused")
			})
			if stopped || failed || !strings.Contains(having(out, "pass"), "reports, restart, member list") {
				t.Errorf("%s %q %q\n%s", out.Verdict, out.Reasons, out.Checks, script)
			}
		})
	}
}

// faultyScript returns a script with random settings and faults. It allows any verdict, and expects only the rules.
func faultyScript(r *rand.Rand) string {
	oneOf := func(texts ...string) string { return texts[r.IntN(len(texts))] }
	nodes := 3 + r.IntN(7)
	script := fmt.Sprintf("cluster %d %s %s\nexpect rules\nallow dead node1..node%[1]d\n", nodes,
		oneOf("random", "rr", "brr", "scrr", "scrr", "random+phi", "brr+phi", "rr+emission", "scrr+emission"),
		oneOf("", "", "align=false", "gossip=1s fail=4s"))
	for range 8 {
		fault := oneOf(
			"kill NODE; WAIT; WAIT; restart NODE", "unplug NODE; WAIT; WAIT; restart NODE", "restart NODE",
			"kill SERVER; WAIT; restart SERVER", "pause NODE; WAIT; resume NODE", "pause SERVER; WAIT; resume SERVER",
			"partition NODE; WAIT; WAIT; heal", "cut NODE monitor; WAIT; WAIT; heal", "loss 40%",
			"network peers delay 30% 4s", "network peers duplicate 20%", "network servers delay 20% 2s",
			"network servers lose 10%", "slow NODE 150ms; WAIT; slow NODE 0s", "clock NODE 7s", "clock NODE -4s",
			"add; allow dead newest", "menu forget NODE", "menu 1; kill NODE; WAIT; WAIT; restart NODE", "menu 2",
			"kill NODE; WAIT; WAIT; menu 1; WAIT; restart NODE; menu 3", "ghosts 3", "calls NODE others hang; WAIT; heal",
			"network servers duplicate 20%", "distance NODE others 500ms",
		)
		script += strings.NewReplacer(
			"NODE", fmt.Sprint("node", 1+r.IntN(nodes)), "SERVER", oneOf("monitor", "provider"),
			"WAIT", fmt.Sprintf("sleep %dms", 1+r.IntN(16_000)), "; ", "\n",
		).Replace("WAIT; " + fault + "; ")
	}
	return script + "sleep 20s\n"
}
