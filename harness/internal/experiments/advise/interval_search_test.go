package advise

import (
	"context"
	"errors"
	"io"
	"strings"
	"testing"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/internal/trial"
)

func quickSearch(t *testing.T, out io.Writer, name string, environ ...string) intervalSearch {
	t.Helper()
	v, err := settings.From(environ).With("PROTOCOL", name).Plan("advise")
	if err != nil {
		t.Fatal(err)
	}
	s, err := readSearch(terminal.On(out), v)
	if err != nil {
		t.Fatal(err)
	}
	s.Runs, s.Calm = 2, 2*time.Minute
	return s
}

func TestReadSearch(t *testing.T) {
	for _, c := range []struct{ protocol, nodes, loss, environ, want string }{
		{"best", "8", "0", "", "random, rr"},
		{"rr", "2", "0", "", "NODES=2: want a number of nodes, 4 to"},
		{"rr", "513", "0", "", "512 at most"},
		{"rr", "8", "0.95", "", "0 to 0.9"},
		{"rr", "8", "0", "GOSSIP=3", "GOSSIP=3"},
		{"rr", "8", "0", "FAIL=2s", "more than the gossip interval"},
		{"rr", "8", "0", "SERVERS_LOSS=2", "SERVERS_LOSS=2"},
	} {
		err := settings.From([]string{c.environ, "NODES=" + c.nodes, "LOSS=" + c.loss}).With("PROTOCOL", c.protocol).
			Run(t.Context(), io.Discard, "advise", FindLimits)
		if err == nil || !strings.Contains(err.Error(), c.want) || !errors.As(err, new(settings.WrongUse)) {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

// TestSmallestFail checks that the smallest T_fail is good, and that a slightly smaller one is not.
// Good means here that single observers are right under round robin, where they must hear of a node
// within T_fail.
func TestSmallestFail(t *testing.T) {
	s := quickSearch(t, io.Discard, "rr", "LOSS=0")
	good := (*intervalTrial).safeForObservers
	a, err := s.lowest(t.Context(), s.withFail, good)
	if err != nil || a == nil || !good(a) {
		t.Fatalf("%+v, %v", a, err)
	}
	less := s.Timing
	less.Fail = a.Fail * 8 / 10
	if below, err := s.try(t.Context(), less); err != nil || good(below) {
		t.Errorf("T_fail %v is the smallest, but %v is good too, %v", a.Fail, less.Fail, err)
	}
	if wide, err := s.lowest(t.Context(), s.withGossip, good); err != nil || wide == nil || wide.Gossip >= s.Timing.Gossip {
		t.Errorf("at T_fail %v: %+v, %v; want a shorter gossip interval than %v", s.Timing.Fail, wide, err, s.Timing.Gossip)
	}
}

// TestUnsafe checks the warnings about deaths that were not found, and about wrong verdicts.
func TestUnsafe(t *testing.T) {
	wrong := history.Tally{Length: time.Hour, JudgeTime: time.Hour, Verdicts: history.Errors{Count: 2}}
	a := &intervalTrial{protocol.DefaultTiming(), trial.Histories{{Whole: wrong, Deaths: []history.Death{{}}}}}
	w := strings.Join(warnings(a, nil, nil), "\n")
	for _, want := range []string{"1 of 1 deaths were not detected", "not safe: 2 verdicts"} {
		if !strings.Contains(w, want) || a.safe() {
			t.Errorf("safe: %v; warned of %q, want %q too", a.safe(), w, want)
		}
	}
}

// TestConclusion checks that the advice names the smallest T_fail that draws no warning.
func TestConclusion(t *testing.T) {
	const s = time.Second
	at := func(heartbeat, fail time.Duration) *intervalTrial {
		return &intervalTrial{Heartbeat: heartbeat, Gossip: 3 * s, Fail: fail}
	}
	for _, c := range []struct {
		safe, forObservers *intervalTrial
		least              time.Duration
		ending             string
	}{
		{at(s, 4*s), at(s, 9*s), 6 * s, "suspicions, use at least 9s."},
		{at(s, 8*s), at(s, 9*s), 10 * s, "includes a margin."},
		{at(3*s, 4*s), nil, 9 * s, "not on a single node's suspicions."},
	} {
		got := conclusion(c.safe, c.forObservers)
		if !strings.Contains(got, "T_fail of at least "+c.least.String()) || !strings.HasSuffix(got, c.ending) {
			t.Errorf("%+v: %q, want %v and %q", c.safe.Timing, got, c.least, c.ending)
		}
		warned := func(fail time.Duration) []string { return warnings(at(c.safe.Heartbeat, fail), c.safe, nil) }
		if len(warned(c.least)) > 0 || len(warned(c.least-1)) == 0 {
			t.Errorf("warnings at %v: %q; just below: %q", c.least, warned(c.least), warned(c.least-1))
		}
	}
	if got := conclusion(nil, nil); !strings.Contains(got, "no tested T_fail is safe") {
		t.Errorf("nothing is safe: %q", got)
	}
}

// TestInterrupted checks that an interrupted search prints what it has found so far, and does not
// wait.
func TestInterrupted(t *testing.T) {
	var out strings.Builder
	ctx, cancel := context.WithCancel(t.Context())
	s := quickSearch(t, &out, "brr", "NODES=4")
	if _, err := s.try(ctx, s.Timing); err != nil {
		t.Fatal(err)
	}
	cancel()
	if err := s.print(ctx); !errors.Is(err, context.Canceled) || len(s.tried) != 1 {
		t.Errorf("%v, after %d settings", err, len(s.tried))
	}
	if !strings.Contains(out.String(), "\nas given") || strings.Contains(out.String(), "smallest") {
		t.Errorf("want the one row that was found in\n%s", out.String())
	}
}

func TestLimitsTable(t *testing.T) {
	var out strings.Builder
	if err := quickSearch(t, &out, "brr", "NODES=4").print(t.Context()); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"--freshness arrival", "as given", "smallest T_fail at gossip 3s",
		"longest gossip at T_fail 10s", "detection time, s", "advice: at gossip 3s, use a T_fail of at least",
	} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("no %q in\n%s", want, out.String())
		}
	}
}
