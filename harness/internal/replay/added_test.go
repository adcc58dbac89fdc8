package replay_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/local"
	"gossiprpc/harness/internal/replay"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/harness/scenario"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/viewer"
)

// TestAddedNodeIsNamedWhenItStarts checks that an added node appears in the stream, with its name,
// when it starts.
func TestAddedNodeIsNamedWhenItStarts(t *testing.T) {
	o := simtest.Options(t, 1)
	o.Protocol, o.Nodes, o.Speed = "rr", 4, 5
	out, err := scenario.Run(t.Context(), o, "add.txt",
		[]byte("cluster $NODES $PROTOCOL\nawait joined\nadd\nawait joined\nexpect alive others\n"))
	if err != nil || out.Verdict != harness.Pass {
		t.Fatalf("%s %v, %v", out.Verdict, out.Reasons, err)
	}
	run := openRun(t, out.Folder)
	var named, act, start time.Duration
	begun := 0
	err = run.Stream(t.Context(), func(at time.Duration, e viewer.Event) {
		switch e := e.(type) {
		case viewer.Node:
			if e.Name == "node5" && named == 0 {
				named = at
			}
			if at <= 0 {
				begun++
			}
		case viewer.Act:
			if e.What == "add" && e.Text == "node5" {
				act = at
			}
		case viewer.Start:
			if e.Who == "node5" {
				start = at
			}
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	if begun != 4 || act == 0 || named < act || named != start {
		t.Errorf("%d nodes at the beginning; node5 is added at %v, named at %v and starts at %v", begun, act, named, start)
	}
}

// A node that the user wrote has no record, and on the backend local its address does not tell its name.
func TestAddedNodeWithoutARecordHasItsName(t *testing.T) {
	needs.Seconds(t)
	needs.Processes(t)
	o := scenario.DefaultOptions()
	o.Backend, o.Speed, o.Seed, o.Runs = new(local.Backend), 10, 1, t.TempDir()
	out, err := scenario.Run(t.Context(), o, "add.txt",
		[]byte("cluster 2 rr\nadd\nawait joined\nkill node3\nawait dead node3 within 5m\n"))
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{replay.StoryFile, "records/node3-1.rec"} {
		if err := os.Remove(filepath.Join(out.Folder, name)); err != nil {
			t.Fatal(err)
		}
	}
	if got := why(t, out.Folder, "node3"); !strings.HasPrefix(got, "node3 (") || !strings.Contains(got, "it was killed") {
		t.Errorf("want node3, which was killed:\n%s", got)
	}
}
