package scenario

import (
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/script/syntax"
	"gossiprpc/harness/internal/script/timeline"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/gossip"
)

// foreign makes a backend that of a contestant.
type foreign struct{ harness.Backend }

func (foreign) System() (string, time.Duration) { return "System", 0 }

func TestStartWaitsAsLongAsTheScriptAwaitsJoining(t *testing.T) {
	for script, want := range map[string]time.Duration{
		"await joined within 2m # slow":                2 * time.Minute,
		"sleep 1s\n[sim] await $BEGIN within 1m+30s\n": 90 * time.Second,
		"await joined\nawait joined within 5m":         0,
		"await dead node1 within 5m":                   0,
	} {
		r := &setup{options: DefaultOptions(), script: syntax.Parse([]byte(script))}
		r.options.Backend = foreign{sim.Backend{}}
		if err := r.readCluster([]string{"4", "swim"}, ""); r.spec.Joining != want || err != nil {
			t.Errorf("%q: %v, %v, want %v", script, r.spec.Joining, err, want)
		}
	}
}

// TestSilenceOfAMemberIsNoVerdict lets node 4 die while the nodes in up run. The others start afterwards.
func TestSilenceOfAMemberIsNoVerdict(t *testing.T) {
	for _, c := range []struct{ when, up, views, want string }{ // want: dead nodes, reasons, a mute member
		{"all say down", "123", "-aaf a-af aa-f", "[4] [only 3 nodes said down of 4] "},
		{
			"a member says nothing", "123", "-aaf ---- aa-f",
			"[] [only 1 3 said down of 4 2 said nothing about 4] 2 has said nothing since its start",
		},
		{"only a leader says down", "123", "-aaf a-aa aa-a", "[] [only 1 said down of 4] "},
		{"a member starts after the death", "13", "-aaf a-a- aa-f", "[4] [only 1 3 said down of 4] "},
	} {
		j := viewsOf(c.views, timeline.Action{Verb: timeline.Kill, Processes: []string{"4"}})
		j.setup.options.Backend = foreign{}
		for _, name := range j.Nodes() {
			j.metrics.watcher.Runs(j.Address(name), strings.Contains(c.up, name))
		}
		if !strings.Contains(c.up, "2") {
			j.metrics.watcher.Runs("2", true)
			j.metrics.watcher.SawRestart("2")
		}
		_, dead, err := j.AliveDead(t.Context())
		for _, view := range j.views { // a contestant's view lacks the members of which it has said nothing
			maps.DeleteFunc(view, func(_ gossip.Address, o harness.Opinion) bool { return o == "" })
		}
		got := fmt.Sprint(dead, j.missingVerdicts([]string{"4"}), " ", j.silentMember(j.Nodes()...))
		if got != c.want || err != nil {
			t.Errorf("%s: %q, %v, want %q", c.when, got, err, c.want)
		}
	}
}
