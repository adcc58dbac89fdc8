//go:build !light

package program

import (
	"cmp"
	"fmt"
	"html"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"gossiprpc/internal/needs"
)

var (
	svgText = regexp.MustCompile(`>([^<]*)</text>`)
	// howLine matches a description in NAME-how.txt.
	howLine = regexp.MustCompile(`(?m)^what ran: (.*)$`)
)

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

// inFigures returns the texts of all files in the folder figures that match a pattern.
func inFigures(t *testing.T, pattern string) (text string) {
	t.Helper()
	files, _ := filepath.Glob(filepath.Join("figures", pattern)) // the pattern is valid
	for _, file := range files {
		text += fileText(t, file)
	}
	return text
}

// plotText returns all texts of the plots.
func plotText(t *testing.T) (text string) {
	t.Helper()
	for _, match := range svgText.FindAllStringSubmatch(inFigures(t, "*.svg"), -1) {
		text += " " + html.UnescapeString(match[1])
	}
	return oneLine(text)
}

// whatRan returns what NAME-how.txt says about the runs. The output and the plot must have the same text.
func whatRan(t *testing.T, r result) (text string) {
	t.Helper()
	all := howLine.FindAllStringSubmatch(inFigures(t, "*-how.txt"), -1)
	if len(all) == 0 {
		t.Fatalf("%v, want a description in NAME-how.txt\n%s", r.err, r.out)
	}
	for _, match := range all {
		if text += match[1]; !strings.Contains(oneLine(r.out), match[1]) {
			t.Errorf("the output lacks %q:\n%s", match[1], r.out)
		}
	}
	if plot := plotText(t); !strings.Contains(plot, all[0][1]) {
		t.Errorf("the plot lacks %q:\n%s", all[0][1], plot)
	}
	return text
}

// notResults are the flags that change no result: they say where it goes, what shows it, or how to reach a computer.
var notResults = strings.Fields("figures runs rerun-seed flags-only plot details prefix first-port")

// otherHere replaces values of others that would change nothing in this test, or give no plot.
var otherHere = map[string]string{"measure protocol": "random", "compare agree": "off", "compare conditions": "loss"}

// TestEachSettingThatChangesAResultChangesTheDescription adds each flag of the two commands to some command lines.
func TestEachSettingThatChangesAResultChangesTheDescription(t *testing.T) {
	all := flagsByCommand()
	for _, l := range []line{
		{"measure", "open.txt --repeat=1 --protocol=brr+phi --plot=verdict_s" + small, needs.Seconds},
		{"measure", "single --repeat=1 --backend=docker" + small, needs.Minutes},
		{"measure", "own.txt --repeat=1 --vary=nodes=4,5", needs.Minutes},
		{"measure", "single --repeat=1 --vary=protocol=rr,library" + small, needs.Minutes},
		{"compare", "brr --conditions=loss,slow --repeat=1 --calm=5s" + small, needs.Seconds},
		{"compare", "swim library --conditions=crash --repeat=1 --calm=5s" + small, needs.Minutes},
		{"compare", "rr --conditions=crash --repeat=1 --backend=docker" + small, needs.Minutes},
	} {
		t.Run(l.command+" "+l.args, func(t *testing.T) {
			l.size(t)
			args := strings.Fields(l.command + " " + l.args)
			inSweepFolder(t)
			base := tryHere(t, args...)
			described, changes := whatRan(t, base), 0
			for _, flag := range slices.DeleteFunc(slices.Clone(all[l.command]), func(flag string) bool {
				return slices.Contains(notResults, flag) || flag == "vary" && strings.Contains(l.args, "--vary")
			}) {
				value, _, _ := strings.Cut(cmp.Or(otherHere[l.command+" "+flag], others[flag]), "|")
				inSweepFolder(t)
				sets := func(arg string) bool { return strings.HasPrefix(arg, "--"+flag+"=") }
				r := tryHere(t, append(slices.DeleteFunc(slices.Clone(args), sets), "--"+flag+"="+value)...)
				if len(r.files) == 0 || effect(r, flag) == effect(base, flag) {
					continue // it was refused, or has no effect here
				}
				if changes++; whatRan(t, r) == described {
					t.Errorf("--%s=%s changes the results, but not this:\n%s", flag, value, described)
				}
			}
			if changes < 8 {
				t.Errorf("only %d flags have changed the results", changes)
			}
		})
	}
}

func TestDescriptionsSayWhatRan(t *testing.T) {
	needs.Seconds(t)
	const compare = " --repeat=1 --calm=5s --nodes=4"
	for line, want := range map[string]string{
		"compare brr library --conditions=crash" + compare: "timeout T_fail 10 s|" +
			"With library: heartbeat interval 200 ms, gossip interval 200 ms, timeout T_fail 2 s.",
		"compare brr library --conditions=crash --gossip=5s" + compare: "gossip interval 5 s|" +
			"With library: heartbeat interval 200 ms, gossip interval 200 ms",
		"compare brr memberlist --conditions=crash" + compare: "Left out: memberlist|in real time on the backend local",
		"compare brr --conditions=crash,loss --loss=30%" + compare: "With condition loss: message loss 30 %|" +
			"also those to and from the monitor",
		"measure single --nodes=4 --repeat=2 --loss=30%": "2 runs (seeds 1 to 2)|message loss 30 %|only the links between nodes|" +
			"expect rules",
		"measure open.txt --nodes=4 --repeat=1 --vary profile=original,lan": "With profile lan: heartbeat interval 200 ms",
		"measure open.txt --nodes=4 --repeat=1 --vary align=off":            "aligned rounds off",
		"measure all --nodes=4 --repeat=1 --detector=phi":                   "Left out: scrr",
	} {
		inSweepFolder(t)
		got := whatRan(t, tryLine(t, line))
		for want := range strings.SplitSeq(want, "|") {
			if !strings.Contains(got, want) {
				t.Errorf("%s: want %q in\n%s", line, want, got)
			}
		}
	}
}

func TestLossAgrees(t *testing.T) {
	needs.Seconds(t)
	manual := fileText(t, "../../docs/EXPERIMENTS.md")
	example := regexp.MustCompile(`gossiprpc measure docs/figures/(lossy\.txt [^\n]*)`).FindStringSubmatch(manual)
	if example == nil {
		t.Fatal("EXPERIMENTS.md has no command for lossy.txt")
	}
	lossy := fileText(t, "../../docs/figures/lossy.txt")
	spared := strings.Replace(lossy, "network servers lose $LOSS\n", "", 1)
	// detection returns the detection time of brr under loss, half its interval, and which messages were lost.
	detection := func(line, script, file string) (mean, half float64, lost string) {
		t.Chdir(t.TempDir())
		if err := os.WriteFile("lossy.txt", []byte(script), 0o600); err != nil {
			t.Fatal(err)
		}
		r := tryLine(t, line)
		rows := csvRows(t, file)
		if r.err != nil || len(rows) != 1 {
			t.Fatalf("%s: %v, want one row\n%s", line, r.err, r.out)
		}
		mean, errMean := strconv.ParseFloat(rows[0]["verdict_s_mean"], 64)
		half, errHalf := strconv.ParseFloat(rows[0]["verdict_s_ci95"], 64)
		if errMean != nil || errHalf != nil {
			t.Fatal(line, errMean, errHalf)
		}
		return mean, half, rows[0]["lost_messages"]
	}
	want, wantHalf, lost := detection("compare brr --conditions=loss --loss=30% --agree=off --calm=1m --repeat=40", "",
		"compare-8.csv")
	if lost != "all" {
		t.Errorf("compare loses %q messages, want all", lost)
	}
	for text, wantLost := range map[string]string{lossy: "all", spared: "between nodes"} {
		got, half, lost := detection("measure "+example[1], text, "measure-lossy.csv")
		if agrees := math.Abs(got-want) <= math.Hypot(half, wantHalf); lost != wantLost || agrees != (lost == "all") {
			t.Errorf("measure takes %v ± %v s and loses %q messages, want %q; compare takes %v ± %v s", got, half, lost,
				wantLost, want, wantHalf)
		}
	}
}

func TestANoteSaysThatTheMonitorIsSpared(t *testing.T) {
	needs.Seconds(t)
	for flags, want := range map[string]bool{
		"open.txt --vary protocol=brr,swim --loss=10%":        true,
		"open.txt --vary monitor=on,off --vary loss=0,10%":    true,
		"peers.txt --vary protocol=brr,swim":                  true,
		"open.txt --vary protocol=brr,swim":                   false,
		"open.txt --vary protocol=brr,rr --loss=10%":          false,
		"servers.txt --vary protocol=brr,swim --loss=10%":     false,
		"open.txt --vary protocol=swim,classic --loss=10%":    false,
		"servers.txt --vary protocol=brr,swim --vary speed=1": false,
	} {
		inSweepFolder(t)
		for name, line := range map[string]string{
			"peers.txt": "loss 10%", "servers.txt": "[monitor] network servers lose 10%",
		} {
			text := strings.Replace(sweepFiles["open.txt"], "calm", line+"\ncalm", 1)
			if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		r := tryLine(t, "measure --nodes=4 --repeat=1 "+flags)
		if strings.Contains(notes.FindString(r.out), "the monitor's links are spared") != want || len(r.files) == 0 {
			t.Errorf("%s: %v, want the note: %v\n%s", flags, r.err, want, r.out)
		}
	}
}

func TestBothCommandsLabelAMetricAlike(t *testing.T) {
	t.Setenv("COLUMNS", "1000")
	for _, line := range []string{
		"measure open.txt --plot=all", "compare rr --conditions=crash --calm=5s --details",
	} {
		inSweepFolder(t)
		r := tryLine(t, line+" --nodes=4 --repeat=1")
		for _, label := range []string{
			"detection time (s)", "false failures per hour", "observers wrong (% of time)", "traffic per node (bytes/s)",
		} {
			if !strings.Contains(r.out, label) || !strings.Contains(plotText(t), label) {
				t.Errorf("%s: want %q in the table and the plot:\n%s\n%s", line, label, r.out, plotText(t))
			}
		}
	}
}

func TestHelpListsWhatCanVary(t *testing.T) {
	var help strings.Builder
	run([]string{"measure", "--help"}, &help, &help)
	_, names, _ := strings.Cut(fmt.Sprint(try(t, "measure", "single", "--vary=colour=red").err), "one of ")
	if !strings.Contains(names, "profile") || !strings.Contains(oneLine(help.String()), names) {
		t.Errorf("want the names %q, with profile, in\n%s", names, &help)
	}
}
