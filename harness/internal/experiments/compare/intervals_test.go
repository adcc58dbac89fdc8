package compare

import (
	"errors"
	"strings"
	"testing"

	"gossiprpc/harness/internal/commands/settings"
)

// TestIntervalsApplyOrAreNamed checks that no contestant ignores an interval silently.
func TestIntervalsApplyOrAreNamed(t *testing.T) {
	for _, c := range []struct{ names, flag, want string }{
		{"brr library", "--fail=30s", "T_fail 30 s|With library: heartbeat interval 200 ms, gossip interval 200 ms."},
		{"library:speed=2", "--fail=30s", "T_fail 15 s"},
		{"brr swim", "--profile=lan", "8 nodes, heartbeat interval 200 ms"},
		{"brr swim", "--fail=30s", "SWIM derives its timeouts from the heartbeat interval"},
		{"brr library", "--fail=30s", "The library gossips only while something changes"},
		{"brr all-to-all", "--fail=30s", "A plug-in detector may ignore some intervals"},
		{"brr memberlist", "--fail=30s", "note: --fail=30s: memberlist keeps its own intervals"},
		{"brr library", "--gossip=5s", "note: --gossip=5s: library keeps its own intervals"},
		{"brr library", "--gossip=5s", "gossip interval 5 s|With library: heartbeat interval 200 ms, gossip interval 200 ms"},
		{"brr swim:speed=5", "--profile=lan", "swim:speed=5 divides these intervals"},
	} {
		v, errPlan := settings.From([]string{c.flag}).Plan("compare")
		chosen, errNames := Choose(strings.Fields(c.names))
		var out strings.Builder
		asked := comparison{contestants: chosen, Values: v}
		err := errors.Join(errPlan, errNames, asked.checkIntervals(&out))
		r := results{backend: "sim"}
		for _, of := range chosen {
			r.entries = append(r.entries, asked.entries(of, []faultCondition{{name: "crash"}})...)
		}
		got := out.String() + asked.explainIntervals() + asked.experiment(r).Text(nil)
		for want := range strings.SplitSeq(c.want, "|") {
			if err != nil || !strings.Contains(got, want) {
				t.Errorf("%s %s: %v, want %q in\n%s", c.names, c.flag, err, want, got)
			}
		}
	}
}
