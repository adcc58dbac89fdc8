package sweep

import (
	"fmt"
	"html"
	"io"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/commands"
	"gossiprpc/harness/internal/commands/legend"
	"gossiprpc/harness/internal/experiments/description"
	"gossiprpc/harness/internal/trial"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
)

var svgText = regexp.MustCompile(`>([^<]*)</text>`)

// plotted measures a script, and returns the texts of its figure and what it has printed.
func plotted(t *testing.T, name, flags, plot string, vary ...string) (figure, printed string) {
	t.Helper()
	t.Chdir(t.TempDir())
	if strings.HasPrefix(name, "cluster") {
		testfile.Write(t, "mine.txt", name)
		name = "mine.txt"
	}
	var out strings.Builder
	if err := Run(t.Context(), &out, input("--repeat=2 "+flags), name, vary, strings.Fields(plot), ""); err != nil {
		t.Fatalf("%v\n%s", err, &out)
	}
	return figureText(t, strings.TrimSuffix(name, ".txt")), out.String()
}

// figureText returns the texts in the figure of a script.
func figureText(t *testing.T, name string) (figure string) {
	t.Helper()
	svg := testfile.Read(t, filepath.Join("figures", "measure-"+name+".svg"))
	for _, match := range svgText.FindAllSubmatch(svg, -1) {
		figure += " " + html.UnescapeString(string(match[1]))
	}
	return strings.ReplaceAll(figure, "\u00a0", " ")
}

func TestTheFigureNamesTheRunsThatItLeavesOut(t *testing.T) {
	const script = "cluster 8 rr\nawait settled\nsleep random\nkill node8\nmenu 1\nawait results within $WAIT\n"
	out, err := run(t, script, "--repeat=6", "wait=1s,20s,60s")
	rows, gaps := readTable(t, "measure-mine-runs.csv"), 0
	for _, row := range rows {
		if row[0] == "20s" && row[slices.Index(rows[0], "results_txt_s")] == "" {
			gaps++
		}
	}
	if err == nil || gaps == 0 || gaps == 6 {
		t.Fatalf("%v, want a row in which only some runs time out:\n%s", err, out)
	}
	figure := figureText(t, "mine")
	for _, want := range []string{
		"Time in results.txt, messages in results.txt: runs without a value are left out",
		fmt.Sprintf("(6 of 6 at wait 1 s; %d of 6 at wait 20 s)", gaps), "0 in all runs that have a value",
	} {
		if !strings.Contains(figure, want) || strings.Contains(figure, "are included") {
			t.Errorf("want %q, and no claim that all runs are included:\n%s", want, figure)
		}
	}
}

func TestFigures(t *testing.T) {
	needs.Seconds(t)
	const nodes, death = "number of nodes", "cluster 4 rr\nawait settled\nkill node4\nawait dead node4\n"
	for _, c := range []struct {
		script, flags, plot, vary string
		x                         string // the title of the horizontal axis
		panels                    int
		want                      string // texts, separated by "|"
	}{
		{
			"all", "", "", "nodes=4,5 protocol=rr,brr", nodes, 9,
			"Case 1: one node dies|Case 2: two die at once|Case 3: a node comes back|time in results.txt (s)|" +
				"brr (Binary Round Robin)|from 2 runs (seeds 1 to 2)|95 % confidence interval|heartbeat interval 1 s, " +
				"gossip interval 3 s, timeout T_fail 10 s|simulated|steady state|messages in results.txt|false failures in",
		},
		{
			"all", "--nodes=4", "", "protocol=brr,library", " protocol ", 6,
			"duration of the case (s)|4 nodes|With library: heartbeat interval 200 ms|verdicts by the nodes",
		},
		{
			"revive", "--begin=joined --loss=5%", "", "nodes=4,5", nodes, 2,
			"time in results.txt (s)|messages in results.txt|protocol scrr|message loss 5 %|just after joining",
		},
		{"revive", "", "all", "nodes=4,5", nodes, 15, "deaths not detected|time in results.txt (s)"},
		{"single", "", "DEATHS_MISSED verdict_s_mean verdict_s", "nodes=4,5", nodes, 2, "detection time (s)"},
		{"half", "", "", "protocol=rr,brr", " protocol ", 3, "Script half.txt|detection time (s)|last test case"},
		{"single", "--protocol=classic --fail=30s", "verdict_s", "cleanup=2,3", "cleanup", 1, "protocol classic, 8 nodes"},
		{"single", "--nodes=4", "", "", "random seed", 2, "one of the runs|2 runs (seeds 1 to 2)"},
		{death, "", "", "fail=5s,1m", "timeout T_fail (s), log scale", 1, " 60 |detection time (s)|0 in all runs"},
		{
			oneDeath, "", "verdict_s", "loss=0,10% nodes=4,5 protocol=rr,brr", "message loss between nodes (%)", 2,
			"4 nodes| brr |timeout T_fail 8 s",
		},
		{"cluster 6 random\nawait settled\ncalm 30s\n", "", "", "nodes=6,7", nodes, 2, "observers wrong|traffic per node"},
	} {
		figure, _ := plotted(t, c.script, c.flags, c.plot, strings.Fields(c.vary)...)
		if got := strings.Count(figure, c.x); got != c.panels {
			t.Errorf("%q, %s: %d panels, want %d:\n%s", c.script, c.vary, got, c.panels, figure)
		}
		for want := range strings.SplitSeq(c.want, "|") {
			if !strings.Contains(figure, want) {
				t.Errorf("%q, %s: the figure lacks %q:\n%s", c.script, c.vary, want, figure)
			}
		}
	}
}

// TestEachPanelHasItsOwnRuns checks the arrangement of three cases with three axes.
func TestEachPanelHasItsOwnRuns(t *testing.T) {
	s, err := newNamedSweep(t.Context(), io.Discard, input(""), "all", []string{"nodes=4,5", "protocol=rr,brr", "fail=5s,9s"})
	if err != nil {
		t.Fatal(err)
	}
	for i, p := range s.Points {
		p.Histories = make(trial.Histories, i) // the length identifies the point
	}
	c, _ := s.curves()
	var panels []string
	for _, l := range c.Lines {
		if !slices.Contains(panels, l.Panel) {
			panels = append(panels, l.Panel)
		}
		for k, runs := range l.Runs {
			p := s.Points[len(runs)]
			if p.Settings[0] != c.Values[k] || !strings.HasPrefix(l.Name, p.Settings[1]+" ") ||
				l.Panel != p.script.title()+"\n"+description.Phrase("fail", p.Settings[2]) {
				t.Errorf("%s is drawn at %s, as %s, in %q", s.pairs(p), c.Values[k], l.Name, l.Panel)
			}
		}
	}
	if len(panels) != 6 || !strings.HasPrefix(panels[2], "Case 3") || !strings.HasPrefix(panels[3], "Case 1") {
		t.Errorf("panels %q, want two rows of the three cases", panels)
	}
}

func TestAMetricWithoutValuesIsNamed(t *testing.T) {
	figure, out := plotted(t, "single", "", "memory_mb_per_node", "nodes=4,5")
	if !strings.Contains(out, "--plot memory_mb_per_node: no run has a value") || !strings.Contains(figure, "time in") {
		t.Errorf("want a note, and the default figure:\n%s\n%s", out, figure)
	}
}

func TestAnUnknownMetricIsRefusedAtOnce(t *testing.T) {
	for name, want := range map[string]string{"verdict": "did you mean verdict_s?", "": "want all or some of first_"} {
		var out strings.Builder
		err := Run(t.Context(), &out, input(""), "single", nil, []string{name}, "")
		if err == nil || !strings.Contains(err.Error(), want) || commands.ExitStatus(err) != 2 || out.Len() > 0 {
			t.Errorf("%q: %v, printed %q; want %q and exit code 2", name, err, &out, want)
		}
	}
}

func TestEachMetricHasALabel(t *testing.T) {
	for _, m := range append(metrics(), caseTime) {
		l := legend.LabelOf(history.Measure{Name: m.Name})
		if l.Words == "" || strings.HasSuffix(m.Title, ", s") && l.Unit != "s" {
			t.Errorf("%s has the label %+v", m.Name, l)
		}
	}
}
