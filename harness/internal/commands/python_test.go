package commands

import (
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"gossiprpc/harness/internal/backend/python"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/scenario"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
)

// runWithPython runs a script with stand-ins, and returns its output as one line. The run must pass.
func runWithPython(t *testing.T, script string, environ ...string) string {
	t.Helper()
	needs.Processes(t)
	_, err := python.Interpreter()
	needs.Present(t, "python3", err)
	in := settings.From(append(environ, "PYTHON_NODES=local", "SPEED=5", "LIVE_PAGE=off", "RUNS="+t.TempDir()))
	var out strings.Builder
	if err := PlayScript(t.Context(), &out, in, script); err != nil {
		t.Fatalf("%v\n%s", err, &out)
	}
	return strings.Join(strings.Fields(out.String()), " ")
}

func TestATestCaseWithPythonNodes(t *testing.T) {
	needs.Seconds(t)
	out := runWithPython(t, "single", "PROTOCOL=brr", "NODES=4", "BEGIN=joined")
	for _, want := range []string{"of 4): node2 node4.", "(bound) is doubled", "its old count", "2 Python nodes"} {
		if !strings.Contains(out, want) {
			t.Errorf("want %q in: %s", want, out)
		}
	}
}

func TestTheDemoWithOnlyPythonNodes(t *testing.T) {
	needs.Minutes(t)
	if out := runWithPython(t, "demo", "PROTOCOL=brr", "MIX=all"); !strings.Contains(out, "8 Python nodes") {
		t.Errorf("want 8 Python nodes in: %s", out)
	}
}

func TestPythonNodesKeepANodeWithoutMonitorAlive(t *testing.T) {
	needs.Minutes(t)
	if runtime.GOOS != "linux" {
		t.Skip("only Linux can cut the links of local processes")
	}
	runWithPython(t, scriptFile(t, "cluster 8 brr\nawait settled\ncut node1 monitor\nsleep bound\n"+
		"expect alive node1\nkill node1\nawait dead node1\n"), "MIX=7")
}

func scriptFile(t *testing.T, text string) string {
	t.Helper()
	return testfile.Temp(t, "mine.txt", text)
}

// The node lives long enough to stay behind its old heartbeat count until the script ends.
func TestGoNodesTrustAPythonNodeThatAnswersAgain(t *testing.T) {
	needs.Minutes(t)
	for _, protocol := range []string{"random", "rr", "brr", "scrr"} {
		out := runWithPython(t, scriptFile(t, "cluster 8 "+protocol+"\nexpect rules\nawait joined\nsleep 30s\n"+
			"kill node8\nawait dead node8\nrestart node8\nsleep 4*fail\nexpect alive others\n"), "DETAILS=on")
		if !regexp.MustCompile(`Python restart pass [1-9]\d+ direct answers`).MatchString(out) {
			t.Errorf("%s: want the rule to examine at least 10 answers: %s", protocol, out)
		}
	}
}

// skippedWithPython returns the lines with which scenario:extra skips scripts for a value of MIX, by script.
func skippedWithPython(t *testing.T, mix string) map[string]string {
	t.Helper()
	names, _, err := scenario.Shipped()
	if err != nil {
		t.Fatal(err)
	}
	o := scenario.DefaultOptions()
	o.Backend = python.Local{}
	var out strings.Builder
	left := scriptsForPython(&out, settings.Values{PythonNodes: python.StandIns, Mix: mix}, o, slices.Clone(names))
	skipped := map[string]string{}
	for line := range strings.Lines(out.String()) {
		name, why, _ := strings.Cut(line, ": skipped, because ")
		skipped[name] = why
	}
	for _, name := range names {
		if slices.Contains(left, name) == (skipped[name] != "") {
			t.Errorf("MIX=%s: %s must either run, or be skipped with a reason:\n%s", mix, name, &out)
		}
	}
	return skipped
}

func TestExtraSkipsWhatABugOfTheOriginalRulesOut(t *testing.T) {
	for mix, scripts := range map[string]map[string]string{
		"half": {
			"tls": "the original cannot", "firewall": "no timeout", "machine-dies": "no timeout",
			"monitor-away": "monitor", "monitor-restarted": "monitor", "slow-monitor": "monitor",
			"one-way-to-the-monitor": "monitor", "provider-away": "provider", "early-deaths": "", "pause": "",
		},
		"1":   {"firewall": "no timeout", "machine-dies": "", "monitor-restarted": "", "slow-monitor": ""},
		"7":   {"machine-dies": "no timeout", "pause": ""},
		"all": {"early-deaths": "monitor", "pause": "no timeout", "half": ""},
	} {
		skipped := skippedWithPython(t, mix)
		for name, want := range scripts {
			if why := skipped[name]; !strings.Contains(why, want) || (why == "") != (want == "") {
				t.Errorf("MIX=%s: %s is skipped because %q, want %q", mix, name, why, want)
			}
		}
	}
}

// A new script that takes a server away, or makes calls go unanswered, needs an entry in originalsBugs.
func TestEachScriptThatHitsABugOfTheOriginalIsKnown(t *testing.T) {
	names, texts, err := scenario.Shipped()
	if err != nil {
		t.Fatal(err)
	}
	risky := regexp.MustCompile(`(?m)^((kill|restart) (monitor|provider|machine)|cut|loss|partition|pause|unplug)\b`)
	harmless := []string{"dead-link", "long-pause"} // they pass with the original, even if all nodes are Python's
	skipped := skippedWithPython(t, "all")
	for i, name := range names {
		if risky.MatchString(texts[i]) && skipped[name] == "" && !slices.Contains(harmless, name) {
			t.Errorf("%s runs with Python nodes, although it has %q", name, risky.FindString(texts[i]))
		}
	}
	for name := range originalsBugs {
		if !slices.Contains(names, name) {
			t.Errorf("there is no script %s", name)
		}
	}
}

func TestASingleScriptRunsWithANoteOnTheOriginalsBug(t *testing.T) {
	firewall, err := shipped("firewall")
	if err != nil {
		t.Fatal(err)
	}
	edited := script{file: firewall.file, text: []byte("cluster 4 rr\n")}
	for i, c := range []struct {
		script
		source string
		noted  bool
	}{{firewall, python.StandIns, true}, {firewall, "", false}, {edited, python.StandIns, false}} {
		var out strings.Builder
		noteOriginalsBug(&out, settings.Values{PythonNodes: c.source, Mix: "half"}, scenario.DefaultOptions(), c.script)
		if strings.Contains(out.String(), "will probably fail") != c.noted {
			t.Errorf("case %d: %q", i, &out)
		}
	}
}
