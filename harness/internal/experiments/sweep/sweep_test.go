package sweep

import (
	"encoding/csv"
	"image/png"
	"io"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gossiprpc/harness"
	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/commands"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/internal/testfile"
)

// run measures a script in a new working directory, and returns what it has printed.
func run(t *testing.T, script, flags string, vary ...string) (string, error) {
	t.Helper()
	t.Chdir(t.TempDir())
	testfile.Write(t, "mine.txt", script)
	var out strings.Builder
	err := Run(t.Context(), &out, settings.From(strings.Fields(flags)), "mine.txt", vary, nil, "")
	return out.String(), err
}

func readTable(t *testing.T, name string) [][]string {
	t.Helper()
	f, err := os.Open(filepath.Join("figures", name))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	rows, err := csv.NewReader(f).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	return rows
}

const oneDeath = "cluster 6 rr fail=8s seed=7\nawait settled\nsleep 30s\ncalm 60s\nkill node4\nawait dead node4\n"

// TestFormula compares a sweep with what follows from the rules of random gossip. The values replace those in the
// script, and so do the seeds.
func TestFormula(t *testing.T) {
	s, err := New([]string{"--protocol=random", "--repeat=3"}, "x.txt", []byte(oneDeath), []string{"fail=6s,9s", "NODES=5, 9"})
	if err == nil {
		err = s.Play(t.Context(), terminal.On(io.Discard), t.TempDir())
	}
	if err != nil {
		t.Fatal(err)
	}
	for i, c := range []struct{ fail, nodes float64 }{{6, 5}, {9, 5}, {6, 9}, {9, 9}} {
		p := s.Points[i]
		wrong, found := p.Mean(history.ObserversWrong), p.Mean(history.Verdict)
		if want := 100 * (1 - c.fail/3/(c.nodes-1)); math.Abs(wrong.Mean-want) > 3 {
			t.Errorf("%v: observers are wrong for %v %%, want %.1f", p.Settings, wrong, want)
		}
		if found.Runs != 3 || found.Low < c.fail-1.1 || found.High > c.fail+0.1 || found.Low == found.High {
			t.Errorf("%v: verdicts after %+v, want three different times just below %v s", p.Settings, found, c.fail)
		}
	}
}

// answering is a backend whose machines cannot fall silent.
type answering struct{ harness.Backend }

func (answering) Cannot() []string { return []string{"unplug"} }

func TestAWeakerFaultIsNamed(t *testing.T) {
	t.Chdir(t.TempDir())
	for weaker, want := range map[bool]int{false: 0, true: 1} {
		s, err := New([]string{"--repeat=2"}, "x.txt", []byte(strings.Replace(oneDeath, "kill", "unplug", 1)), nil)
		if err != nil {
			t.Fatal(err)
		}
		if o := &s.Points[0].options; weaker {
			o.Backend = answering{o.Backend}
		}
		var out strings.Builder
		if err := s.task(t.Context(), terminal.On(&out)); err != nil || strings.Count(out.String(), " unplug:") != want {
			t.Errorf("error %v; want %d notes about unplug:\n%s", err, want, &out)
		}
	}
}

func TestFiles(t *testing.T) {
	t.Setenv("COLUMNS", "1000") // no title is broken
	out, err := run(t, "\ufeff"+strings.ReplaceAll(oneDeath, "\n", "\r\n"), "--repeat=2", "protocol=rr,swim", "loss=0,10%")
	if err != nil || !strings.Contains(out, "observers wrong (% of time)") || strings.Count(out, "2 of 2") != 4 {
		t.Fatalf("%v\n%s", err, out)
	}
	means, runs := readTable(t, "measure-mine.csv"), readTable(t, "measure-mine-runs.csv")
	if len(means) != 1+4 || len(runs) != 1+8 || !slices.Equal(runs[8][:3], []string{"swim", "10%", "2"}) ||
		len(runs[0]) != 3+len(history.Measures)+23 {
		t.Errorf("means %q, runs %q", means, runs)
	}
	messages := slices.Index(means[0], "messages_per_node_s_mean")
	if quiet, lossy := means[1][messages], means[3][messages]; !strings.HasPrefix(quiet, "0.33") || lossy <= "0.4" {
		t.Errorf("rr sends %s messages a second, and %s with loss; want 0.33, and far more", quiet, lossy)
	}
	f, err := os.Open(filepath.Join("figures", "measure-mine.png"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if _, err := png.Decode(f); err != nil {
		t.Error(err)
	}
	if left, err := os.ReadDir("."); err != nil || len(left) != 2 {
		t.Errorf("%v, %v; want only the script and the figures", left, err)
	}
}

// TestOwnVariables varies a variable of the script. One value makes runs fail, and another looks like a formula.
func TestOwnVariables(t *testing.T) {
	script := "# $NOTE\ncluster 4 brr\nawait settled\npause node4\nsleep $PAUSE\nexpect dead node4\n"
	out, err := run(t, script, "--repeat=2", "pause=2s,40s", "note==1+1")
	if commands.ExitStatus(err) != 1 || !strings.Contains(err.Error(), "2 of 4 runs did not pass") ||
		!strings.Contains(out, "pause=2s, note==1+1, seed 1: fail: mine.txt:6: expected dead") {
		t.Errorf("%v\n%s", err, out)
	}
	means := readTable(t, "measure-mine.csv")
	if !slices.Equal(means[1][:4], []string{"2s", "'=1+1", "2", "0"}) || means[2][3] != "2" {
		t.Errorf("%q, want verdicts only after the long pause", means)
	}
}

func TestWrongUse(t *testing.T) {
	thousand := "1"
	for i := range 999 {
		thousand += "," + strings.Repeat("0", i+1) + "1"
	}
	for _, c := range []struct{ flags, vary, want string }{
		{"", "fail", "--vary fail: want a name and different values"},
		{"", "fail=5s,5s", "different values"},
		{"", "fail=5s,", "different values"},
		{"", "fial=5s", "did you mean fail?"},
		{"", "colour=red", "want a $VARIABLE of the script or one of nodes, protocol"},
		{"", "seed=1,2", "unknown name"},
		{"", "fail=5s fail=6s", "fail varies already"},
		{"", "nodes=8,2", "--nodes=2: want a number of nodes"},
		{"", "fail=8s,2s", "fail=2s: mine.txt:1: fail interval 2s: want more than"},
		{"", "fail=5,20", "want a duration, 10ms to 24h; for example --vary fail=5s,20s"},
		{"--backend=local", "delay=5ms", "only --backend sim delays messages"},
		{"--repeat=101", "speed=" + thousand, "101000 runs or more: want 100000 at most"},
	} {
		_, err := run(t, oneDeath, "--repeat=1 "+c.flags, strings.Fields(c.vary)...)
		if err == nil || !strings.Contains(err.Error(), c.want) || commands.ExitStatus(err) != 2 {
			t.Errorf("%.40s: %v, want %q and exit code 2", c.vary, err, c.want)
		}
	}
	if _, err := run(t, "clsuter 4 rr\n", "--repeat=1"); commands.ExitStatus(err) != 2 {
		t.Errorf("a wrong script: %v, want exit code 2", err)
	}
}

func TestAFixedPhaseIsNamed(t *testing.T) {
	for begin, want := range map[string]bool{"joined": true, "settled": false} {
		out, err := run(t, strings.Replace(oneDeath, "settled", begin, 1), "--repeat=1")
		if err != nil || strings.Contains(out, "The first node dies at about") != want {
			t.Errorf("await %s: %v, want a remark: %v\n%s", begin, err, want, out)
		}
	}
}
