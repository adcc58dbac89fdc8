package settings

import (
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"gossiprpc/harness/internal/support/targets"
)

// valuesWithNotes returns the settings for some variables and flags, and the notes that it prints.
func valuesWithNotes(t *testing.T, target, given string) (Values, string) {
	t.Helper()
	v, err := From(strings.Fields(given)).Plan(target)
	var notes strings.Builder
	if err == nil {
		err = v.Note(&notes, v.Unused())
	}
	if err != nil {
		t.Fatalf("%s %s: %v", given, target, err)
	}
	return v, notes.String()
}

func TestTogetherAndKeepCluster(t *testing.T) {
	for _, c := range []struct {
		target, given string
		together      int
		keep          bool
		note          string
	}{
		{"scenario:all", "", 0, false, ""},
		{"scenario:all", "TOGETHER=3", 3, false, ""},
		{"scenario:extra", "--together=1", 1, false, ""},
		{"interop:mixed", "TOGETHER=3", 3, false, ""},
		{"scenario:run", "TOGETHER=3", 3, false, "only one cluster"},
		{"scenario:run", "KEEP_CLUSTER=on", 0, true, ""},
		{"demo", "KEEP_CLUSTER=on", 0, true, ""},
		{"scenario:all", "KEEP_CLUSTER=on", 0, false, "only a single scenario"},
		{"scenario:run", "KEEP_CLUSTER=on DELAY=5ms", 0, false, "simulated"},
		{"scenario:run", "KEEP_CLUSTER=1", 0, false, "KEEP_CLUSTER=1 is ignored: want on or off"},
		{"scenario:all", "TOGETHER=99", 0, false, "TOGETHER=99 is ignored"},
		{"interop:mixed", "TOGETHER=yes", 0, false, "TOGETHER=yes is ignored"},
	} {
		v, notes := valuesWithNotes(t, c.target, c.given)
		if v.Together != c.together || v.KeepCluster != c.keep || !strings.Contains(notes, c.note) ||
			c.note == "" && notes != "" {
			t.Errorf("%+v: got %d, %t and the notes %q", c, v.Together, v.KeepCluster, notes)
		}
	}
	for _, flag := range []string{"--together=99", "--keep-cluster=1"} {
		_, err := From([]string{flag}).Plan("scenario:all")
		refused(t, flag, err, flag+": want")
	}
}

func TestNewSettingsAcceptOtherProgramsVariables(t *testing.T) {
	for _, target := range targets.Names() {
		valuesWithNotes(t, target, "KEEP_CLUSTER=true KEEP_CLUSTERS=1 KEEPCLUSTER=1 KCP_CLUSTER=a TOGETHER_API_KEY=x")
	}
}

func TestKeepClusterNeedsNoValue(t *testing.T) {
	for line, want := range map[string]bool{
		"": false, "--keep-cluster": true, "--keep-cluster --nodes 5": true, "--keep-cluster on": true,
		"--keep-cluster=on": true, "--keep-cluster=off": false, "--keep-cluster off": false,
	} {
		flags := Flags("scenario:run")
		if _, err := kong.Must(flags).Parse(strings.Fields(line)); err != nil {
			t.Fatalf("%s: %v", line, err)
		}
		if v, err := (Input{}).WithFlags(flags).Plan("scenario:run"); err != nil || v.KeepCluster != want {
			t.Errorf("%q: %t, %v; want %t", line, v.KeepCluster, err, want)
		}
	}
}
