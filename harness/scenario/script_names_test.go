package scenario_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/script/syntax"
	"gossiprpc/harness/scenario"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
)

// nameForms has the forms of a name, each with the processes that it means among six nodes on four machines.
var nameForms = map[string]string{
	"node3": "node3", "NODE3": "node3", "node2..node4": "node2,node3,node4", "node2,node4..node5": "node2,node4,node5",
	"monitor": "monitor", "Provider": "provider", "newest": "node6",
	"others":    "node1,node2,node3,node4,node5,node6",
	"machine 2": "node2,node6", "Machine 3": "node3", "machine2": "node2,node6",
	"machine 2,node3": "node2,node3,node6", "node3,machine 2": "node2,node3,node6",
	"machine 2,machine 3": "node2,node3,node6",
}

var placeholder = regexp.MustCompile(`\b(NAME|NODE|FROM|TO|OTHER)\b`)

// usages returns the ways to write a command that have a name in them. Only the names are left as placeholders.
func usages(c syntax.Command) (all []string) {
	filled := strings.NewReplacer("[,NAME...]", "", "...", "", "[-]D", "1s", " D", " 1s", "SHARE", "50%", "[", "", "]", "")
	for usage := range strings.SplitSeq(filled.Replace(c.Usage), " | ") {
		if !placeholder.MatchString(usage) {
			continue
		}
		choice := regexp.MustCompile(`\S+\|\S+`).FindString(usage)
		for word := range strings.SplitSeq(choice, "|") {
			all = append(all, c.Name+" "+strings.Replace(usage, choice, word, 1))
		}
	}
	return all
}

// aroundName has the lines around a line that would do nothing by itself. The line is @, and its name is #.
var aroundName = map[string]string{
	"await dead NAME":     "pause #; @",
	"expect dead NAME":    "pause #; sleep 1m; @",
	"expect victims NAME": "kill #; menu 1; await results; @",
	"allow dead NAME":     "@; cut # node1..node6; cut # monitor; sleep 1m",
	"allow alive NAME":    "@; kill node1..node6",
	"faulty NAME":         "@; cut # node1..node6; cut # monitor; sleep 1m",
	"resume NAME":         "pause #; @",
	"mend FROM TO":        "cut # node1; cut node1 #; @",
	"mend from NAME":      "loss 50% from #; @",
	"mend to NAME":        "loss 50% to #; @",
	"redirect NODE OTHER": "kill node1..node6; @",
}

// makesSense reports whether a usage can take these processes.
func makesSense(c syntax.Command, usage, form, processes string) bool {
	switch {
	case !strings.HasPrefix(processes, "node"):
		return c.IsAction() && !c.Has(syntax.SimOnly) && c.Name != "leave"
	case c.Name == "redirect":
		return !strings.Contains(processes, ",")
	case form == "others": // it means no node once all are down
		return !strings.HasPrefix(aroundName[usage], "pause") && !strings.HasPrefix(aroundName[usage], "kill")
	}
	return true
}

// TestEachFormOfANameWorksInEachCommand puts each form at each place for a name in the table of commands. The run must
// equal the one with a plain list of the same processes.
func TestEachFormOfANameWorksInEachCommand(t *testing.T) {
	needs.Seconds(t)
	t.Parallel()
	var tried []string
	for _, c := range syntax.Commands() {
		for _, usage := range usages(c) {
			tried = append(tried, usage)
			for _, at := range placeholder.FindAllStringIndex(usage, -1) {
				for form, processes := range nameForms {
					if makesSense(c, usage, form, processes) {
						compareForms(t, usage, at, form, processes)
					}
				}
			}
		}
	}
	for usage := range aroundName {
		if !slices.Contains(tried, usage) {
			t.Errorf("%q was not tried, only %q", usage, tried)
		}
	}
}

// compareForms runs a usage with both ways to write a name at one place. Its other name, if any, is node1.
func compareForms(t *testing.T, usage string, at []int, form, processes string) {
	t.Helper()
	if form == "others" && len(placeholder.FindAllString(usage, -1)) > 1 {
		processes = strings.TrimPrefix(processes, "node1,")
	}
	run := func(name string) (string, scenario.Outcome) {
		line := placeholder.ReplaceAllString(usage[:at[0]]+name+usage[at[1]:], "node1")
		around, ok := aroundName[usage]
		if !ok {
			around = "@"
		}
		lines := strings.NewReplacer("@", line, "#", processes).Replace(around)
		if !strings.HasPrefix(usage, "allow alive") { // the death of a machine is found in another way than that of a process
			lines += "; allow alive node1..node6"
		}
		script := strings.Split("machines 4; cluster 6 brr+agree; await joined; "+lines, "; ")
		return line, runLines(t, 1, script, func(harness.Cluster) {})
	}
	plain, want := run(processes)
	line, got := run(form)
	if want.Verdict == "" || want.Verdict == harness.Unknown {
		t.Errorf("%s: %s %q, want it to run", plain, want.Verdict, want.Reasons)
	} else if got.Verdict != want.Verdict {
		t.Errorf("%s: %q %q, but %s: %s", line, got.Verdict, got.Reasons, plain, want.Verdict)
	} else if diff := cmp.Diff(eventsOf(t, want), eventsOf(t, got)); diff != "" {
		t.Errorf("%s (-) and %s (+) differ:\n%s", plain, line, diff)
	}
}

// eventsOf returns the events and metrics of a run, without the time of day and the text of the script's lines.
func eventsOf(t *testing.T, out scenario.Outcome) string {
	t.Helper()
	events := testfile.Text(t, filepath.Join(out.Folder, "events.jsonl"))
	varying := regexp.MustCompile(`"(time|command|detail)":"[^"]*"`)
	return varying.ReplaceAllString(events, "") + fmt.Sprint(out.Measures)
}

func TestLogNamesBothEndsOfACut(t *testing.T) {
	t.Parallel()
	out := simulate(t, "machines 3\ncluster 6 brr\nawait joined\ncut machine 2 Monitor\ncut NODE1 machine 3\n")
	log, err := os.ReadFile(filepath.Join(out.Folder, "log.txt"))
	for _, want := range []string{"cut what machine2 sends to Monitor", "cut what NODE1 sends to machine3"} {
		if err != nil || !strings.Contains(string(log), want) {
			t.Errorf("%v; the log lacks %q:\n%s", err, want, log)
		}
	}
}

func TestMistakesNextToAMachine(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{
		"cut machine 2":               "lacks an argument",
		"cut machine 2 node1 node3":   "has an argument too many",
		"cut machine monitor":         `"monitor" is not a whole number`,
		"cut machine 4 monitor":       "the nodes are on 3 machines",
		"slow machine 2":              "lacks an argument",
		"heal machine 2":              "has an argument too many",
		"sleep machine 2":             "has an argument too many",
		"mend machine 2":              "want FROM TO",
		"mend machine 2 node1 node3":  "want FROM TO",
		"distance machine 1 node2 x1": "is not a duration",
	} {
		o := scenario.SeededOptions()
		o.Backend = sim.Backend{}
		_, err := scenario.Rehearse(t.Context(), o, "script.txt", []byte("machines 3\ncluster 6 brr\n"+line))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", line, err, want)
		}
	}
}
