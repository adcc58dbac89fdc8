package plan

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/internal/detectors"
)

// resolved returns the cluster of a line's arguments, between a base with a few values and a top layer.
func resolved(t *testing.T, line string, top Layer) Cluster {
	t.Helper()
	args := strings.Fields(line)
	d, err := detectors.ParseWithout(args[1], top.Replaces)
	if err != nil {
		t.Fatal(err)
	}
	l, err := Line(args, d, top.Replaces)
	if err != nil {
		t.Fatal(err)
	}
	c, err := Resolve(Facts{OwnVerdicts: true}, base, l, top)
	if err != nil {
		t.Fatalf("%s: %v", line, err)
	}
	return c
}

var base = Values{
	Nodes: 4, Speed: 1, Aligned: true, Monitored: true,
	Timing: protocol.Timing{Fail: 8 * time.Second}, Quorum: 2,
}

func TestTheHighestSourceWins(t *testing.T) {
	fail := Layer{Timing: protocol.Timing{Fail: 20 * time.Second}, From: map[string]string{"fail": "--fail=20s"}}
	for _, c := range []struct {
		line string
		top  Layer
		want string // the gossip interval, T_fail, the quorum and the threshold
	}{
		{"4 brr+agree", Layer{}, "3s 8s 2 0"},
		{"4 brr", Layer{}, "3s 8s 0 0"},
		{"4 library:quorum=3", Layer{}, "200ms 8s 3 0"},
		{"4 library:quorum=0", Layer{}, "200ms 8s 0 0"},
		{"4 library:quorum=3 quorum=4", Layer{}, "200ms 8s 4 0"},
		{"4 brr:speed=2 fail=2*fail", Layer{}, "1.5s 8s 0 0"},
		{"4 brr fail=2*fail gossip=0.1*fail", fail, "2s 20s 0 0"},
		{"4 brr+phi:4 detector=phi", Layer{}, "3s 8s 0 4"},
		{"4 brr+phi:4:speed=2 fail=x", Layer{Replaces: []string{"phi-threshold", "speed", "fail"}}, "3s 8s 0 2"},
	} {
		s := resolved(t, c.line, c.top)
		if got := fmt.Sprint(s.Timing.Gossip, s.Timing.Fail, s.Quorum, s.Detector.Threshold); got != c.want {
			t.Errorf("%s: %s, want %s", c.line, got, c.want)
		}
	}
}

func TestOverriddenSettings(t *testing.T) {
	for line, want := range map[string]string{
		"4 brr+agree":                 "agree",
		"5 library:speed=2 fail=8s":   "monitor nodes",
		"4 library fail=2*fail":       "monitor",
		"4 library:quorum=3 fail=10s": "fail monitor quorum",
	} {
		c, asked := resolved(t, line, Layer{}), base
		asked.Program = c.Program
		got := slices.DeleteFunc(Settings(), func(setting string) bool { return !c.Overrides(asked, setting) })
		if strings.Join(got, " ") != want {
			t.Errorf("%s overrides %s, want %s", line, got, want)
		}
	}
}

func TestAnOptionNeedsOneClusterThatUsesIt(t *testing.T) {
	for _, option := range []string{"gossip=1s", "align=false", "stall=20s", "quorum=3"} {
		swim, voters := resolved(t, "4 swim "+option, Layer{}), resolved(t, "4 brr+agree "+option, Layer{})
		if err := swim.CheckLine(); !strings.HasPrefix(fmt.Sprint(err), option+" has no effect") {
			t.Errorf("swim with %s: %v, want a refusal", option, err)
		}
		if err := swim.CheckLine(voters); err != nil {
			t.Errorf("swim and brr+agree with %s: %v", option, err)
		}
	}
}
