package replay_test

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"strings"
	"testing"
	"time"

	"gossiprpc/harness/internal/replay"
	"gossiprpc/internal/viewer"
)

// storyOf returns the folder of a run whose story begins with a monitor and three nodes, and goes on with events.
func storyOf(t *testing.T, events string) string {
	t.Helper()
	text := fmt.Sprintf(`{"t":0,"k":"run","version":%d,"source":"record","fail":10,"faults":"all"}
		{"t":0,"k":"start","who":"monitor","life":1}`, viewer.Version)
	for i := range 3 {
		text += fmt.Sprintf(`
			{"t":0,"k":"node","i":%d,"name":"node%d","address":"node%[2]d:5000"}
			{"t":0,"k":"start","who":"node%[2]d","node":%[1]d,"life":1}`, i, i+1)
	}
	var file bytes.Buffer
	z := gzip.NewWriter(&file)
	if _, err := fmt.Fprintln(z, strings.Join(strings.Fields(text+" "+events), "\n")); err != nil {
		t.Fatal(err)
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	folder := t.TempDir()
	write(t, folder, replay.StoryFile, file.String())
	return folder
}

func TestWhyKeepsALifeWithoutARecordApart(t *testing.T) {
	run := storyOf(t, `{"t":5,"k":"faults","down":{"node3":"killed"}}
		{"t":20,"k":"verdict","node":2,"failed":true}
		{"t":21,"k":"handover"}
		{"t":30,"k":"faults"} {"t":30,"k":"row","by":2} {"t":31,"k":"beat","node":2}
		{"t":40,"k":"cell","by":2,"of":1,"suspect":true}
		{"t":41,"k":"verdict","node":1,"failed":true,"by":[2]}`)
	if got := why(t, run, "node3"); !strings.Contains(got, "it was killed at 5.000 s") || strings.Contains(got, "alive") {
		t.Errorf("want a node that was dead at its verdict:\n%s", got)
	}
	if got := why(t, run, "node2"); !strings.Contains(got, "40.000 s: reported") {
		t.Errorf("want the report of an observer without a record:\n%s", got)
	}
}

func TestWhyNamesAFaultThatTheNodeSurvived(t *testing.T) {
	for want, faults := range map[string]string{
		"paused": `"down":{"node3":"paused"}`, "cut off": `"groups":[["node3"]]`,
	} {
		got := why(t, storyOf(t, `{"t":5,"k":"faults",`+faults+`} {"t":20,"k":"verdict","node":2,"failed":true}
			{"t":30,"k":"faults"} {"t":31,"k":"beat","node":2}`), "node3")
		if !strings.Contains(got, "it was "+want+" at 5.000 s\nit was alive") {
			t.Errorf("want a node that was %s, and alive:\n%s", want, got)
		}
	}
}

// Earlier releases stored the groups as the script had named them.
func TestAtNamesTheSideThatIsCutOff(t *testing.T) {
	for groups, want := range map[string]string{
		`["node3"]`:                     "node3",
		`["monitor","node1","node2"]`:   "node3",
		`["node2"],["monitor","node1"]`: "node2 node3",
		`["monitor"]`:                   "monitor",
	} {
		run := storyOf(t, `{"t":5,"k":"faults","groups":[`+groups+`]}`)
		for name := range strings.FieldsSeq("monitor node1 node2 node3") {
			if got := at(t, run, 5*time.Second, name); strings.Contains(got, "cut off") != strings.Contains(want, name) {
				t.Errorf("%s: want only %s cut off:\n%s", groups, want, got)
			}
		}
	}
}

func TestAtSaysThatTheRecordHasEnded(t *testing.T) {
	run := storyOf(t, `{"t":20,"k":"handover"} {"t":30,"k":"row","by":2}`)
	for _, name := range []string{"monitor", "node1", "node3"} {
		for when, want := range map[time.Duration]bool{30 * time.Second: false, time.Hour: true} {
			if got := at(t, run, when, name); strings.Contains(got, "the record ends at 30.000 s") != want {
				t.Errorf("at %v, want a note on the end: %t\n%s", when, want, got)
			}
		}
	}
}

// A plug-in detector relays news in messages of its own. The story then has the number of an older heartbeat.
func TestRelayedNewsOfAPluginHasNoNumber(t *testing.T) {
	run := storyOf(t, `{"t":5,"k":"heard","node":0,"via":2,"m":"message","of":[2],"beat":[50]}
		{"t":6,"k":"heard","node":1,"via":0,"m":"message","of":[2],"beat":[44]}
		{"t":20,"k":"verdict","node":2,"failed":true,"by":[0,1]}`)
	got := why(t, run, "node3")
	if !strings.Contains(got, "node3 to node1") || !strings.Contains(got, " 50 ") {
		t.Errorf("want the whole path, and the heartbeat of the direct message:\n%s", got)
	}
	if got += at(t, run, 7*time.Second, "node2"); strings.Contains(got, "44") {
		t.Errorf("want no number for relayed news:\n%s", got)
	}
}
