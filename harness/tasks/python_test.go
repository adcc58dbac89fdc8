package tasks

import (
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"gossiprpc/harness/internal/python"
	"gossiprpc/harness/scenario"
	"gossiprpc/harness/tasks/settings"
	"gossiprpc/internal/needs"
)

// playWithPython runs a script with stand-ins, and returns its output as one line. The run must pass.
func playWithPython(t *testing.T, script string, environ ...string) string {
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
	out := playWithPython(t, "single", "PROTOCOL=brr", "NODES=4", "BEGIN=joined")
	for _, want := range []string{"of 4): node2 node4.", "(bound) is doubled", "its old count", "2 Python nodes"} {
		if !strings.Contains(out, want) {
			t.Errorf("want %q in: %s", want, out)
		}
	}
}

func TestTheDemoWithOnlyPythonNodes(t *testing.T) {
	needs.Minutes(t)
	if out := playWithPython(t, "demo", "PROTOCOL=brr", "MIX=all"); !strings.Contains(out, "8 Python nodes") {
		t.Errorf("want 8 Python nodes in: %s", out)
	}
}

func TestPythonNodesKeepANodeWithoutMonitorAlive(t *testing.T) {
	needs.Minutes(t)
	if runtime.GOOS != "linux" {
		t.Skip("only Linux can cut the links of local processes")
	}
	playWithPython(t, scriptFile(t, "cluster 8 brr\nawait settled\ncut node1 monitor\nsleep bound\n"+
		"expect alive node1\nkill node1\nawait dead node1\n"), "MIX=7")
}

func scriptFile(t *testing.T, text string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "mine.txt")
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// The node lives long enough to stay behind its old heartbeat count until the script ends.
func TestGoNodesTrustAPythonNodeThatAnswersAgain(t *testing.T) {
	needs.Minutes(t)
	for _, protocol := range []string{"random", "rr", "brr", "scrr"} {
		out := playWithPython(t, scriptFile(t, "cluster 8 "+protocol+"\nexpect rules\nawait joined\nsleep 30s\n"+
			"kill node8\nawait dead node8\nrestart node8\nsleep 4*fail\nexpect alive others\n"), "DETAILS=on")
		if !regexp.MustCompile(`Python restart pass [1-9]\d+ direct answers`).MatchString(out) {
			t.Errorf("%s: want the rule to examine at least 10 answers: %s", protocol, out)
		}
	}
}

func TestExtraSkipsWhatPythonCannotRun(t *testing.T) {
	o := scenario.DefaultOptions()
	o.Backend = python.Local{}
	var out strings.Builder
	got := scriptsForPython(&out, python.StandIns, o, []string{"tls", "pause", "new-key"})
	if !slices.Equal(got, []string{"pause"}) || !strings.Contains(out.String(), "tls: skipped, because the original") {
		t.Errorf("got %q, and the output:\n%s", got, &out)
	}
}
