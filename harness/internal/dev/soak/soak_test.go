package soak

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/scenario"
	"gossiprpc/internal/xmlrpc"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestTooShort(t *testing.T) {
	_, err := Run(t.Context(), Config{Duration: time.Second}, func(time.Duration, string) {})
	if err == nil || !strings.Contains(err.Error(), "a soak of 1s: want 30s at least") {
		t.Error(err)
	}
}

// TestWrongs checks that believed forgeries and growth fail a soak.
func TestWrongs(t *testing.T) {
	for want, out := range map[string]Outcome{
		"":                                     {Told: []told{{name: "a row", forged: true, tries: 3, refused: 3}}},
		"the liar was believed 2 times: a row": {Told: []told{{name: "a row", forged: true, tries: 3, believed: 2}}},
		"node1: from 0 to 1000 goroutines, want at most 4 more": {After: map[string]Vitals{"node1": {Goroutines: 1000}}},
	} {
		if got := strings.Join(out.wrongs(), "; "); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

// TestCount checks that only a fault refuses a forgery, and that any other answer
// means it was believed.
func TestCount(t *testing.T) {
	forged, flood := lie{name: "forged", forged: true}, lie{name: "flood"}
	l := &liar{tally: map[string]*told{"forged": {}, "flood": {}}}
	for _, err := range []error{nil, fmt.Errorf("call: %w", &xmlrpc.Fault{}), errors.New("connection refused")} {
		l.count(forged, err)
		l.count(flood, err)
	}
	if f := *l.tally["forged"]; f.tries != 3 || f.believed != 1 || f.refused != 1 || f.unanswered != 1 {
		t.Errorf("%+v", f)
	}
	if f := *l.tally["flood"]; f.tries != 3 || f.believed != 0 || f.refused != 1 || f.unanswered != 1 {
		t.Errorf("%+v", f)
	}
}

// TestPrint checks the tables, which must fit into a terminal with 80 columns.
func TestPrint(t *testing.T) {
	t.Setenv("COLUMNS", "80")
	var text strings.Builder
	Outcome{
		Verdicts: 3, Excused: map[scenario.Excuse]int{scenario.WasDown: 2}, Reasons: []string{"it rained"},
		Found: map[Kind]*timing{Death: {episodes: 3, missed: 1, longest: 5 * time.Second, nearest: 0.5}},
		Told:  []told{{name: "a row", forged: true, tries: 4, refused: 4}},
		After: map[string]Vitals{"node10": {Peak: 20 * mb}, "node9": {Memory: 3 * mb}},
	}.Print(terminal.On(&text))
	for _, want := range []string{
		"kill          3       1    5.0 s          50 %", "a row     4        4          0         0",
		"2: the node itself was down", "not good: it rained", "0.0 to 3.0 MB", "3 verdicts of failure",
	} {
		if !strings.Contains(text.String(), want) {
			t.Errorf("no %q in\n%s", want, text.String())
		}
	}
	if at := strings.Index(text.String(), "node9"); at < 0 || at > strings.Index(text.String(), "node10") {
		t.Errorf("node9 does not come before node10:\n%s", text.String())
	}
	for line := range strings.Lines(text.String()) {
		if len(line) > 81 {
			t.Errorf("too long: %s", line)
		}
	}
}

// TestBounds checks that invented names in a ring only lengthen a bound.
func TestBounds(t *testing.T) {
	p := scrrPace(1)
	if alone, three := p.bound(0), p.bound(3); alone < p.DetectionBound(8, 2) || three < alone {
		t.Errorf("bounds %v and %v", alone, three)
	}
}
