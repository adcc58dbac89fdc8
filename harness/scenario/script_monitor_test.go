package scenario

import (
	"errors"
	"strings"
	"testing"

	"gossiprpc/harness"
)

// TestWithoutMonitor checks that a script which needs a monitor is refused before anything starts, if the
// cluster would have none.
func TestWithoutMonitor(t *testing.T) {
	for line, needs := range map[string]bool{
		"menu 1":                         true,
		"await results":                  true,
		"await menu 2 failed":            true,
		"expect victims node4":           true,
		"repeat 2 sleep 1s ; menu 1":     true,
		"partition monitor,node1":        true,
		"restart Provider":               true,
		"await $BEGIN":                   false,
		"await dead node4 within 99s":    false,
		"expect alive node1":             false,
		"[monitor] menu 1":               false,
		"[!monitor] stop\nmenu 1":        false,
		"[!monitor] skip 'why'\nmenu 1":  false,
		"[!partition] stop\nkill node1":  false,
		"[!partition] stop\nmenu status": true,
	} {
		b := aloneBackend{goodBackend()}
		o := SeededOptions()
		o.Backend, o.Runs = b, t.TempDir()
		out, err := Run(t.Context(), o, "alone.txt", []byte("cluster 4 rr\nkill node4\n"+line+"\n"))
		if needs != errors.Is(err, ErrScript) || needs != (b.last == nil) {
			t.Errorf("%s: %v, started: %t; want an error: %t", line, err, b.last != nil, needs)
		}
		if needs && !strings.Contains(err.Error(), "alone.txt:3: ") && !strings.Contains(err.Error(), "alone.txt:4: ") {
			t.Errorf("%s: %v, want the line's number", line, err)
		}
		if !needs && out.Verdict == harness.Fail {
			t.Errorf("%s: %v", line, out.Reasons)
		}
	}
}

// TestClusterGivesVerdict checks that messages do not name a monitor that is not there.
func TestClusterGivesVerdict(t *testing.T) {
	o := SeededOptions()
	o.Backend, o.Runs = aloneBackend{goodBackend()}, t.TempDir()
	out, err := Run(t.Context(), o, "alone.txt", []byte("cluster 4 rr\nexpect dead node4\n"))
	if err != nil || !strings.Contains(strings.Join(out.Reasons, ""), "the cluster has not declared node4 failed") {
		t.Errorf("%v, %v", out.Reasons, err)
	}
}
