package sweep

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/commands"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/sim"
)

// column returns the cells of a column in a CSV file.
func column(t *testing.T, file, name string) (cells []string) {
	t.Helper()
	rows := readTable(t, file)
	for _, row := range rows[1:] {
		cells = append(cells, row[slices.Index(rows[0], name)])
	}
	return cells
}

func number(t *testing.T, cell string) float64 {
	t.Helper()
	v, err := strconv.ParseFloat(cell, 64)
	if err != nil {
		t.Fatal(err)
	}
	return v
}

func TestRowsRunWithTheirLabel(t *testing.T) {
	for _, c := range []struct{ script, vary, want string }{
		{"# $FAIL\ncluster 4 random", "fail=5s,20s", "fail=5s fail=20s"},
		{"cluster 4 random\nsleep $FAIL", "fail=5s,20s", "fail=5s fail=20s"},
		{"cluster 4 random fail=${FAIL}", "fail=5s,3*gossip", "fail=5s fail=9s"},
		{"cluster 4 rr detector=phi:8", "detector=timeout,phi,phi:1", "=timeout =phi:2 =phi:1"},
		{"cluster 4 rr detector=phi:8", "phi-threshold=1,3", "=phi:1 =phi:3"},
		{"cluster 4 rr", "detector=timeout,phi", "=timeout =phi:2"},
		{"cluster 4 rr fail=8s", "profile=original,lan", "fail=10s fail=2s"},
		{"cluster 4 rr", "align=on,off", "align=true align=false"},
		{"cluster 4 rr align=false", "align=true,false", "align=true align=false"},
		{"cluster 4 rr align=$ALIGN", "align=true,false", "align=true align=false"},
	} {
		if out, err := run(t, c.script+"\nsleep 1s\n", "--repeat=1", c.vary); err != nil {
			t.Fatalf("%q, %s: %v\n%s", c.script, c.vary, err, out)
		}
		got := column(t, "measure-mine-runs.csv", "cluster")
		if !slices.EqualFunc(got, strings.Fields(c.want), strings.Contains) {
			t.Errorf("%q, %s: clusters %q, want %s", c.script, c.vary, got, c.want)
		}
	}
}

func TestHealKeepsTheRowsLoss(t *testing.T) {
	if out, err := run(t, "cluster 6 rr\nawait settled\nheal\ncalm 2m\n", "--repeat=1", "loss=0,20%"); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	got := column(t, "measure-mine.csv", "messages_per_node_s_mean")
	if number(t, got[1]) < 1.2*number(t, got[0]) {
		t.Errorf("messages a second: %q, want more with loss", got)
	}
}

func TestRefusedBeforeTheFirstRun(t *testing.T) {
	const begin = "cluster 8 rr\nawait settled\n"
	for _, c := range []struct{ script, flags, vary, want string }{
		{begin + "sleep $PAUSE", "", "pause=5s,30", `pause=30: mine.txt:3: "30" is not a duration: want terms such as 20s`},
		{begin + "repeat 2 sleep 1s ; calm $D", "", "d=1s,2", `"2" is not a duration`},
		{begin + "kill node6", "", "nodes=8,4", `nodes=4: mine.txt:3: "node6" is not a process`},
		{begin + "kill node6", "--backend=local", "nodes=8,4", `"node6" is not a process`},
		{begin + "kill node1\nmenu 1\nawait results\nexpect within $D", "", "d=1m,2", `"2" is not a duration`},
		{begin + "# sleep $PAUSE", "", "pause=5s,6s", "all values give the same runs"},
		{begin, "", "begin=joined,settled", "want $BEGIN in a line"},
		{begin + "loss 5%", "", "loss=0,10%", "want: loss $LOSS"},
		{begin, "", "phi-threshold=1,8", "only the detector phi has a threshold"},
		{begin, "--monitor=off", "agree=on,off", "agree=off: nodes without a monitor always agree"},
		{"cluster 4 rr seed=$SEED", "", "seed=3,4", "the seeds from --seed on"},
		{"cluster 4 rr seed=$S", "", "s=3", "the seeds from --seed on"},
		{"cluster 4 classic:cleanup=$N", "--protocol=rr", "n=4,6", "another setting replaces $N"},
	} {
		out, err := run(t, c.script+"\n", c.flags, c.vary)
		if err == nil || !strings.Contains(err.Error(), c.want) || commands.ExitStatus(err) != 2 ||
			strings.Contains(out, " runs") {
			t.Errorf("%q, %s: %v\n%s\nwant %q, exit code 2 and no run", c.script, c.vary, err, out, c.want)
		}
	}
}

// TestNoMeanOfTheQuickRuns ends the same runs after a short wait and after a long one.
func TestNoMeanOfTheQuickRuns(t *testing.T) {
	const script = "cluster 6 random\nawait settled\nkill node4\nsleep $WAIT\nexpect dead node4\n"
	out, err := run(t, script, "--repeat=8", "wait=9600ms,30s")
	if commands.ExitStatus(err) != 1 || !strings.Contains(out, "more than") {
		t.Fatalf("%v\n%s", err, out)
	}
	const means = "measure-mine.csv"
	found, mean := column(t, means, "found"), column(t, means, "verdict_s_mean")
	half, above := column(t, means, "verdict_s_ci95"), column(t, means, "verdict_s_above")
	if found[0] == "0" || found[0] == "8" || mean[0] != "" || half[0] != "" || above[1] != "" {
		t.Fatalf("found %q, means %q, bounds %q; want only a bound where some runs are too short", found, mean, above)
	}
	want := 0.0
	for _, cell := range column(t, "measure-mine-runs.csv", "verdict_s")[8:] {
		want += min(number(t, cell), 9.6) / 8
	}
	if got := number(t, above[0]); got < want-0.01 || got > want+0.01 || got >= number(t, mean[1]) {
		t.Errorf("more than %v, want %v, which is below the true mean %s", got, want, mean[1])
	}
	outcomes := strings.Join(column(t, "measure-mine-runs.csv", "outcome")[:8], " ")
	if passed := column(t, means, "passed"); !slices.Equal(passed, found) ||
		strconv.Itoa(8-strings.Count(outcomes, "fail")) != found[0] {
		t.Errorf("passed %q, outcomes %s; want those to pass that found the death: %q", passed, outcomes, found)
	}
}

func TestOneOfTwoDeathsIsMissed(t *testing.T) {
	const script = "cluster 6 random\nawait settled\nkill node4\nawait dead node4\nkill node5\nallow alive node5\n"
	out, err := run(t, script+"sleep 2s\n", "--repeat=2")
	const means = "measure-mine.csv"
	if err != nil || column(t, means, "found")[0] != "0" || column(t, means, "verdict_s_mean")[0] != "" {
		t.Errorf("%v, want no run that counts as found\n%s", err, out)
	}
}

// interrupting is a backend that presses Ctrl-C when the run with the seed 3 starts.
type interrupting struct {
	sim.Backend
	cancel func()
}

func (interrupting) Name() string { return "local" } // its runs come one after the other

func (b interrupting) Start(ctx context.Context, s harness.ClusterSpec) (harness.Cluster, error) {
	if s.Seed == 3 {
		b.cancel()
	}
	return b.Backend.Start(ctx, s)
}

func TestInterrupted(t *testing.T) {
	t.Chdir(t.TempDir())
	s, err := New([]string{"--repeat=5"}, "mine.txt", []byte(oneDeath), []string{"fail=6s,9s"})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	for _, p := range s.Points {
		p.options.Backend = interrupting{cancel: cancel}
	}
	var out strings.Builder
	if err := s.task(ctx, terminal.On(&out)); err == nil || !strings.Contains(out.String(), "Partial: 4 of 10 runs") {
		t.Fatalf("%v\n%s", err, &out)
	}
	for _, c := range [][3]string{{"", "runs", "2 2"}, {"", "partial", "true true"}, {"-runs", "seed", "1 2 1 2"}} {
		if got := strings.Join(column(t, "measure-mine"+c[0]+".csv", c[1]), " "); got != c[2] {
			t.Errorf("%s: %s, want %s", c[1], got, c[2])
		}
	}
}

func TestEarlierResultsStay(t *testing.T) {
	if out, err := run(t, oneDeath, "--repeat=1", "fail=6s,9s"); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	first, err := os.ReadFile("figures/measure-mine.csv")
	for i := 0; i < 2 && err == nil; i++ {
		err = Run(t.Context(), io.Discard, settings.From([]string{"--repeat=1"}), "mine.txt", nil, nil, "")
	}
	if err != nil {
		t.Fatal(err)
	}
	latest, _ := filepath.Glob("figures/measure-*")
	earlier, _ := filepath.Glob("figures/earlier/*/*")
	if len(latest) != 5 || len(earlier) != 5+5 {
		t.Fatalf("latest %q, earlier %q; want five files of each sweep", latest, earlier)
	}
	if kept, err := os.ReadFile(earlier[slices.IndexFunc(earlier, func(f string) bool {
		return strings.HasSuffix(f, ".png")
	})-1]); err != nil || string(kept) != string(first) {
		t.Errorf("beside the first plot: %q, %v; want the first table", kept, err)
	}
}
