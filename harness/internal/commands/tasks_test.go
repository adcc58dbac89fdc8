package commands

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/mage"
	"gossiprpc/harness/scenario"
	"gossiprpc/internal/testfile"
)

func TestOptions(t *testing.T) {
	t.Chdir(t.TempDir())
	o, err := demoOptions(t, io.Discard, []string{
		"PROTOCOL=BRR", "NODES=16", "SPEED=2.5", "BACKEND=local",
		"RUNS=/tmp/x", "SEED=9",
	})
	if err != nil {
		t.Fatal(err)
	}
	if o.Protocol != "brr" || o.Nodes != 16 || o.Speed != 2.5 || o.Backend.Name() != "local" || o.Runs != "/tmp/x" ||
		o.Seed != 9 {
		t.Errorf("options %+v", o)
	}
	// The defaults must equal those of package scenario.
	o, err = demoOptions(t, io.Discard, []string{"BACKEND=sim"})
	want := scenario.DefaultOptions()
	if err != nil || o.Backend.Name() != "sim" || o.Protocol != want.Protocol || o.Nodes != want.Nodes ||
		o.Speed != want.Speed ||
		o.Runs != want.Runs || o.Seed != want.Seed || o.Freshness != want.Freshness {
		t.Errorf("options %+v, %v, want %+v", o, err, want)
	}
}

func TestWrongUse(t *testing.T) {
	environ := []string{"RUNS=" + t.TempDir(), "BACKEND=local"}
	bad := testfile.Temp(t, "bad.txt", "cluster 4 rr\nkil node1\n")
	for name, c := range map[string]struct {
		err  error
		want string
	}{
		"protocol": {
			PlayScript(t.Context(), io.Discard, settings.From(append(environ, "--protocol=x")), "single"),
			"--protocol=x: want a protocol: random, ",
		},
		"nodes": {
			PlayScript(t.Context(), io.Discard, settings.From(append(environ, "--nodes=2")), "single"),
			"--nodes=2: want a number of nodes, 4 to",
		},
		"seeds":        {settings.From(append(environ, "SEEDS=9-3")).Run(t.Context(), io.Discard, "chaos", PlaySeeds), "SEEDS=9-3"},
		"small worlds": {settings.From([]string{"SMALL_SIZES=0"}).Run(t.Context(), io.Discard, "chaos small", PlaySmall), "SMALL_SIZES=0: want numbers of"},
		"NODES=4":      {settings.From([]string{"NODES=4"}).Run(t.Context(), io.Discard, "chaos small", PlaySmall), "NODES=4: chaos small takes"},
		"no file":      {PlayScript(t.Context(), io.Discard, settings.From(environ), "missing.txt"), "missing.txt"},
		"bad file":     {PlayScript(t.Context(), io.Discard, settings.From(environ), bad), bad + ":2: "},
	} {
		var coded interface{ ExitStatus() int }
		if c.err == nil || !strings.Contains(c.err.Error(), c.want) || !errors.As(c.err, &coded) ||
			coded.ExitStatus() != 2 {
			t.Errorf("%s: %v, want %q and exit code %d", name, c.err, c.want, 2)
		}
	}
}

func outcome(v harness.Verdict) scenario.Outcome {
	return scenario.Outcome{
		Name: "single", Verdict: v, Backend: "local", Freshness: "arrival", Protocol: "rr", Nodes: 8, Speed: 1,
		Seed: 42, Folder: "/runs/x", Judge: "monitor",
		Awaited: []scenario.Awaited{awaited(false, 33, "node8")},
		Cases: []scenario.CaseResult{{
			Case: 1, Act: "kill node8", Acted: []string{"node8"}, Victims: []string{"node8"}, Nodes: 8,
			Bound: 33 * time.Second, Measured: 16200 * time.Millisecond, Printed: 16.1, Messages: 77,
		}},
	}
}

func awaited(alive bool, within time.Duration, nodes ...string) scenario.Awaited {
	return scenario.Awaited{
		Nodes: nodes, Alive: alive, Within: within * time.Second, IsCase: true, Came: true, Verdict: harness.Pass,
	}
}

func TestConclude(t *testing.T) {
	var out strings.Builder
	if err := conclude(&out, []scenario.Outcome{outcome(harness.Pass)}, true); err != nil {
		t.Error(err)
	}
	for _, want := range []string{
		"node8 failed within 33 s", "16.2 s", "16.1 s", "9.9 s", "77", "pass",
		"logs in /runs/x",
	} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("%s\nlacks %q", out.String(), want)
		}
	}
	for _, v := range []harness.Verdict{harness.Fail, harness.Unknown} {
		out.Reset()
		o := outcome(v)
		o.Reasons = []string{"it rained"}
		err := conclude(&out, []scenario.Outcome{outcome(harness.Pass), o}, false)
		if err == nil || !strings.Contains(err.Error(), "1 of 2") {
			t.Errorf("%s: %v, want an error", v, err)
		}
		var exit exitError
		if code := map[harness.Verdict]int{harness.Fail: 1, harness.Unknown: 2}[v]; !errors.As(err, &exit) ||
			exit.ExitStatus() != code {
			t.Errorf("%s: %v, want exit %d", v, err, code)
		}
		if !strings.Contains(out.String(), "it rained") || !strings.Contains(out.String(), "seed 42") {
			t.Errorf("no reason in %s", out.String())
		}
	}
}

// If a run was recorded, the last lines must name the command that shows it.
func TestHowToSeeARun(t *testing.T) {
	t.Setenv(mage.Mage, "1")
	good, bad := outcome(harness.Pass), outcome(harness.Fail)
	for _, o := range []*scenario.Outcome{&good, &bad} {
		o.Folder = t.TempDir()
		if err := os.Mkdir(filepath.Join(o.Folder, harness.RecordFolder), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range []struct {
		outcomes []scenario.Outcome
		want     string // empty: no command
	}{
		{[]scenario.Outcome{good, good}, good.Folder},
		{[]scenario.Outcome{good, bad}, bad.Folder},
		{[]scenario.Outcome{outcome(harness.Pass)}, ""},
	} {
		var out strings.Builder
		_ = conclude(&out, c.outcomes, false) // another test checks the error
		_, after, found := strings.Cut(out.String(), "see it: go tool mage lab:open ")
		if folder, _, _ := strings.Cut(after, "\n"); folder != c.want || found != (c.want != "") {
			t.Errorf("lab:open %q, want %q in\n%s", folder, c.want, out.String())
		}
	}
}

// TestResults checks the table at the end of the demo, in windows of several widths and in a
// file.
func TestResults(t *testing.T) {
	demo := outcome(harness.Pass)
	demo.Cases = append(demo.Cases, scenario.CaseResult{
		Case: 2, Act: "kill node6 node7", Acted: []string{"node6", "node7"}, Nodes: 8, Bound: 39 * time.Second,
		Measured: 15231 * time.Millisecond, Printed: 15.2, Messages: 81, FalseSuspicions: 10,
	}, scenario.CaseResult{
		Case: 3, Act: "restart node7", Acted: []string{"node7"}, Nodes: 8, Bound: 33 * time.Second,
		Measured: 1731 * time.Millisecond, Printed: 1.7, Messages: 8,
	})
	demo.Name = "demo"
	demo.Awaited = append(demo.Awaited, awaited(false, 39, "node6", "node7"), awaited(true, 33, "node7"))
	fails := outcome(harness.Fail)
	fails.Protocol, fails.Reasons = "scrr", []string{"node1 runs, and the monitor declared it failed: a false failure, " +
		"seen 12.4 s after kill node8"}
	quiet := outcome(harness.Ran)
	quiet.Name, quiet.Cases, quiet.Awaited = "look", nil, nil
	datadriven.RunTest(t, "testdata/results.txt", func(t *testing.T, d *datadriven.TestData) string {
		columns := ""
		d.MaybeScanArgs(t, "columns", &columns)
		t.Setenv("COLUMNS", columns)
		var out strings.Builder
		var err error
		switch d.Cmd {
		case "demo":
			err = conclude(&out, []scenario.Outcome{demo}, d.HasArg("details"))
		case "all":
			err = conclude(&out, []scenario.Outcome{demo, fails}, false)
		case "ran":
			err = conclude(&out, []scenario.Outcome{quiet}, false)
		}
		return fmt.Sprintf("%serror: %v\n", out.String(), err)
	})
}

func TestEnded(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	if err := Ended(ctx, Failed("it is wrong")); exitOf(err) != exitFailed {
		t.Errorf("not interrupted: %v", err)
	}
	cancel()
	for _, was := range []error{Failed("it is wrong"), context.Canceled} {
		if err := Ended(ctx, was); exitOf(err) != 2 || !errors.Is(err, was) {
			t.Errorf("interrupted: %v, exit code %d", err, exitOf(err))
		}
	}
	if err := Ended(ctx, nil); err != nil {
		t.Errorf("what was done in time: %v", err)
	}
}

// After Ctrl-C, the results of the runs that have ended must still be printed.
func TestAllInterrupted(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	out := &stopping{after: "pass", stop: cancel}
	err := settings.From([]string{"BACKEND=sim", "SEED=1", "NODES=4", "RUNS=" + t.TempDir()}).Run(ctx, out, "scenario:all", PlayAll)
	if !errors.Is(err, context.Canceled) || !strings.Contains(out.String(), fromFile) {
		t.Errorf("%v, want a table in\n%s", err, out)
	}
}

// stopping calls stop when the text after is printed.
type stopping struct {
	strings.Builder
	after string
	stop  func()
}

func (s *stopping) Write(p []byte) (int, error) {
	if strings.Contains(string(p), s.after) {
		s.stop()
	}
	return s.Builder.Write(p)
}

func TestTableSaysHowItWasMeasured(t *testing.T) {
	o := scenario.Outcome{
		Name: "single", Verdict: harness.Pass, Protocol: "scrr", Nodes: 8, Speed: 5, Freshness: "emission", Seed: 77,
		Backend: "local",
	}
	for _, atRest := range []bool{true, false} {
		o.Cases = append(o.Cases, scenario.CaseResult{
			Case: 1, Act: "kill node8", Acted: []string{"node8"}, Bound: 8 * time.Second, Nodes: 8, AtRest: atRest,
		})
	}
	var out strings.Builder
	PrintResults(terminal.On(&out), []scenario.Outcome{o})
	text := out.String()
	for _, want := range []string{
		"local, 8 nodes, speed 5, freshness emission, seed 77", "at rest", "just joined", "1.0 s ",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("the table lacks %q:\n%s", want, text)
		}
	}
}

// demoOptions returns the options with which the demo would run.
func demoOptions(t *testing.T, out io.Writer, environ []string) (scenario.Options, error) {
	v, err := settings.From(environ).Plan("demo")
	if err != nil {
		return scenario.Options{}, err
	}
	return Prepare(t.Context(), out, v)
}
