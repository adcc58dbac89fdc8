package live

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// TestRenewal checks that after a cut only heartbeats count that nodes have sent since then.
func TestRenewal(t *testing.T) {
	s := &Servers{}
	s.HearAgain()
	running := []Node{{Name: "a", Address: "a:1"}, {Name: "b", Address: "b:1"}}
	all := map[string][]string{"a": {"a", "b"}, "b": {"a", "b"}}
	for i, c := range []struct {
		aOfA, aOfB, bOfA, bOfB int // heartbeats of a and b, as reported by a and b
		want                   map[string][]string
	}{
		{50, 40, 41, 50, all}, // may have been reported before the cut
		{50, 40, 41, 50, all}, // the same reports
		{60, 49, 41, 50, map[string][]string{"a": {"b"}, "b": {"a", "b"}}}, // the first new heartbeat of a
		{63, 49, 59, 60, map[string][]string{"a": {"b"}, "b": {"a"}}},
		{66, 60, 60, 63, map[string][]string{}},
	} {
		text := fmt.Sprintf(`{
			"a:1": {"a:1": {"heartBeat": {"generation": 7, "heartBeatValue": %d}}, "b:1": {"heartBeat": {"generation": 7, "heartBeatValue": %d}}},
			"b:1": {"a:1": {"heartBeat": {"generation": 7, "heartBeatValue": %d}}, "b:1": {"heartBeat": {"generation": 7, "heartBeatValue": %d}}}
		}`, c.aOfA, c.aOfB, c.bOfA, c.bOfB)
		missing := map[string][]string{}
		if err := s.renewal.look([]byte(text), running, missing); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(c.want, missing); diff != "" {
			t.Errorf("look %d: missing (-want +got):\n%s", i+1, diff)
		}
	}
	restarted := `{"a:1": {"a:1": {"heartBeat": {"generation": 8}}, "b:1": {"heartBeat": {"generation": 7, "heartBeatValue": 70}}},
		"b:1": {"a:1": {"heartBeat": {"generation": 8}}, "b:1": {"heartBeat": {"generation": 7, "heartBeatValue": 70}}}}`
	missing := map[string][]string{}
	if err := s.renewal.look([]byte(restarted), running, missing); err != nil || len(missing) > 0 {
		t.Errorf("after a restart of a: %v, %v", missing, err)
	}
}
