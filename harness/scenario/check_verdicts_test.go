package scenario

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"gossiprpc/harness"
)

// TestUnknownIsNoPass checks that a node is neither alive nor dead if the monitor
// cannot know its state.
func TestUnknownIsNoPass(t *testing.T) {
	for _, c := range []struct {
		name   string
		spoil  func(*fakeBackend)
		script string
		reason string
	}{
		{"expect alive", unknown("node3"), "expect alive others", "expected alive, but the monitor does not know node3"},
		{"await alive", unknown("node3"), "await alive node3", "to be declared alive: the monitor does not know node3"},
		{"expect dead", unknown("node3"), "expect dead node3", "expected dead, but the monitor does not know node3"},
		{"no sign", silent("node3"), "expect alive others", "expected alive, but the monitor has no sign of node3's life"},
		{"no sign, awaited", silent("node3"), "await alive node3", "alive: the monitor has no sign of node3's life"},
		{
			"the monitor is down", nil, "kill monitor\nexpect alive others",
			"expected alive, but the monitor cannot be asked: it was ended or paused",
		},
		{
			"the monitor stands still", nil, "kill node3\nawait dead node3\npause monitor\nexpect dead node3",
			"expected dead, but the monitor cannot be asked",
		},
		{
			"the monitor does not answer", func(b *fakeBackend) { b.blindFrom, b.blindFor = 5*time.Second, time.Hour },
			"expect alive others", "timed out after 5.0 s waiting for the monitor to answer: the monitor cannot be asked: connection refused",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			b := goodBackend()
			if c.spoil != nil {
				c.spoil(b)
			}
			out := runScript(t, b, begin+c.script+"\n")
			if text := strings.Join(out.Reasons, "\n"); out.Verdict != harness.Fail || !strings.Contains(text, c.reason) {
				t.Errorf("%s, want fail with %q: %s", out.Verdict, c.reason, text)
			}
		})
	}
}

func unknown(node string) func(*fakeBackend) { return func(b *fakeBackend) { b.unknown = node } }

func silent(node string) func(*fakeBackend) { return func(b *fakeBackend) { b.silent = node } }

// An expectation about no node at all is always met, so it proves nothing.
func TestExpectationAboutNobody(t *testing.T) {
	out := runScript(t, goodBackend(), begin+"kill node1..node8\nexpect alive others\n")
	if text := strings.Join(out.Reasons, "\n"); out.Verdict != harness.Unknown || !strings.Contains(text, "which nodes?") {
		t.Errorf("%s, want unknown: %s", out.Verdict, text)
	}
}

// A monitor that is cut off may declare nodes dead as long as it hears from others. If it
// hears from no node, it must not.
func TestWhatACutOffMonitorMayHoldDead(t *testing.T) {
	for group, want := range map[string]harness.Verdict{"monitor,node1": harness.Pass, "monitor": harness.Fail} {
		b := goodBackend()
		b.wrongly, b.wronglyFrom, b.wronglyFor = "node3", 9*time.Second, time.Second
		out := runScript(t, b, begin+"partition "+group+"\nsleep 20s\nheal\nsleep 20s\nexpect alive others\n")
		if out.Verdict != want {
			t.Errorf("partition %s: %s, want %s: %v", group, out.Verdict, want, out.Reasons)
		}
	}
}

// The diary has the groups of a partition, so that the page can tell them apart.
func TestGroupsOfAPartitionAreNoted(t *testing.T) {
	out := runScript(t, goodBackend(), begin+"partition node1,node2 node3\n")
	diary, err := os.ReadFile(filepath.Join(out.Folder, "events.jsonl"))
	if want := `"detail":[["node1","node2"],["node3"]],"event":"groups"`; err != nil || !strings.Contains(string(diary), want) {
		t.Errorf("%v: want %s in %s", err, want, diary)
	}
}

// A monitor that does not answer for a moment must be asked again.
func TestMonitorIsAskedAgain(t *testing.T) {
	b := goodBackend()
	b.blindFrom, b.blindFor = 5*time.Second, 2*time.Second
	if out := runScript(t, b, begin+"expect alive others\n"); out.Verdict != harness.Pass {
		t.Errorf("%s: %v", out.Verdict, out.Reasons)
	}
}
