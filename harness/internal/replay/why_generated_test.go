package replay_test

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"
	"time"

	"gossiprpc/harness/internal/script/scriptgen"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/viewer"
)

// folderOf returns the folder of a run. Semicolons separate the script's lines.
func folderOf(t *testing.T, seed int, script string) string {
	t.Helper()
	o := simtest.Options(t, uint64(seed)+1)
	return simtest.Run(t, o, "test.txt", strings.ReplaceAll(script, "; ", "\n")).Folder
}

func TestLaterCommandsDoNotChangeWhy(t *testing.T) {
	needs.NoRaceDetector(t)
	for seed := range needs.BySize(4, 300) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			r, c := rand.New(rand.NewPCG(uint64(seed), 7)), scriptgen.Cluster(seed, 5)
			fault := []string{"kill node5; await dead node5", "pause node5; await dead node5; resume node5"}[seed%2]
			start := c.Line() + "; allow dead others; await settled; " + fault + "; sleep 10s; "
			script := start + strings.Join(c.Overlapping(r, 2), "; ") + "; sleep 15s"
			want, got := why(t, folderOf(t, seed, start), "node5"), why(t, folderOf(t, seed, script), "node5")
			if !strings.Contains(want, "declared failed at") || !strings.HasPrefix(got, want) {
				t.Errorf("%s\n%s\nhas become\n%s", script, want, got)
			}
		})
	}
}

// A new monitor may give its verdict before all observers have reported to it.
func TestWhyNamesTheTrueLastObserverOrNone(t *testing.T) {
	needs.NoRaceDetector(t)
	claim, claims := regexp.MustCompile(`hear of it was node(\d)|node(\d) .*, the last\n|after node(\d) began`), 0
	for seed := range needs.BySize(8, 200) {
		script := "cluster 6 " + []string{"brr", "rr", "random"}[seed%3] + "; await settled; kill node6; " + []string{
			"sleep 3s; restart monitor; await dead node6; sleep 3s; restart monitor",
			"await dead node6; kill monitor; sleep 5s; restart monitor",
			"restart monitor", "await dead node6",
		}[seed%4] + "; sleep 25s"
		folder := folderOf(t, seed, script)
		run := openRun(t, folder)
		began, last := map[string]time.Duration{}, time.Duration(0)
		err := run.Stream(t.Context(), func(at time.Duration, e viewer.Event) {
			if e, ok := e.(viewer.Opinion); ok && e.Of == 5 && e.Suspect {
				began[fmt.Sprint(e.Node+1)], last = at, at
			}
		})
		if err != nil {
			t.Fatal(err)
		}
		text := why(t, folder, "node6")
		for _, m := range claim.FindAllStringSubmatch(text, -1) {
			if claims++; began[m[1]+m[2]+m[3]] != last {
				t.Errorf("seed %d: %s\nthe last suspicion began at %v:\n%s", seed+1, script, last, text)
				break
			}
		}
	}
	if claims == 0 {
		t.Error("no answer names a last observer")
	}
}

func TestOnlyACallCanGoUnanswered(t *testing.T) {
	for seed := range needs.BySize(3, len(scriptgen.Detectors)) {
		script := scriptgen.Cluster(seed, 16).Line() + "; allow dead others; sleep 20s; kill node1; sleep 15s"
		run := openRun(t, folderOf(t, seed, script))
		killed, called, suspicions := false, map[int]bool{}, 0
		err := run.Stream(t.Context(), func(at time.Duration, e viewer.Event) {
			switch e := e.(type) {
			case viewer.Act:
				killed = killed || e.What == "kill"
			case viewer.Send:
				called[e.From] = called[e.From] || killed && e.To == 0
			case viewer.Opinion:
				if suspicions++; e.Of == 0 && e.Why == "unanswered" && !called[e.Node] {
					t.Errorf("%s: at %v, node%d has %+v without a call", script, at, e.Node+1, e)
				}
			}
		})
		if err != nil || suspicions == 0 {
			t.Errorf("%s: %d suspicions, %v", script, suspicions, err)
		}
	}
}

func TestWithoutAMonitorTheSmallerSideIsCutOff(t *testing.T) {
	for _, named := range []string{"node1..node3", "node4,node5"} {
		run := folderOf(t, 0, "cluster 5 library; await joined; partition "+named+"; sleep 10s")
		if got := why(t, run, "node5"); strings.Contains(got, "the other nodes have never agreed") {
			t.Errorf("partition %s: the majority has agreed:\n%s", named, got)
		}
		for name, want := range map[string]bool{"node1": false, "node5": true} {
			if got := why(t, run, name); strings.Contains(got, "cut off") != want {
				t.Errorf("partition %s: want %s cut off: %t\n%s", named, name, want, got)
			}
		}
	}
}

func TestLibraryHasNoPathAndNoSender(t *testing.T) {
	run := folderOf(t, 0, "cluster 4 library; await settled; kill node4; await dead node4")
	got := why(t, run, "node4") + at(t, run, time.Hour, "node1")
	if strings.Contains(got, "gossip") || strings.Count(got, "unknown") != 6 {
		t.Errorf("want no message, and an unknown time in all six rows:\n%s", got)
	}
}
