package soak

import (
	"strings"
	"testing"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/harness/scenario"
)

// scrrPace returns the pace of eight nodes of scrr.
func scrrPace(speed float64) clusterDurations {
	spec, _ := catalog.ByName("scrr")
	p := clusterDurations{catalog.DefaultParameters(spec), len(eight), speed}
	p.Timing = p.Timing.Scaled(speed)
	return p
}

// TestScript checks the script lines of each kind of episode. Scripts state durations at SPEED=1.
func TestScript(t *testing.T) {
	p := scrrPace(5)
	one, two := p.span(p.bound(1)), p.span(p.bound(2))
	for _, c := range []struct {
		e    Episode
		want string
	}{
		{
			Episode{Kind: Interrupt, Who: []string{"node3", "node4"}},
			"interrupt node3 node4; await dead node3 node4 within " + two + "; sleep 5s; restart node3; " +
				"restart node4; await alive node3 node4 within " + two,
		},
		{
			Episode{Kind: Pause, Who: []string{"node1"}},
			"pause node1; await dead node1 within " + one + "; sleep 5s; resume node1; await alive node1 within " + one,
		},
		{Episode{Kind: Nap, Who: []string{"node1"}}, "pause node1; sleep 5s; resume node1; sleep 10s; expect alive node1..node8"},
		{
			Episode{Kind: Nap, Who: []string{harness.Monitor}},
			"pause monitor; sleep 5s; resume monitor; sleep " + one + "; expect alive node1..node8",
		},
		{Episode{Kind: Blink, Who: []string{"node3"}}, "kill node3; restart node3; sleep " + one + "; expect alive node1..node8"},
		{
			Episode{Kind: Away, Who: []string{harness.Provider}},
			"kill provider; sleep 5s; restart provider; sleep " + one + "; expect alive node1..node8",
		},
		{
			Episode{Kind: Storm, Who: []string{"node3", "node4"}, Still: []bool{true, false}},
			"pause node3; sleep 2.5s; kill node4; sleep 2.5s; resume node3; restart node4; sleep 10s; " +
				"await alive node1..node8 within " + p.span(2*p.bound(2)),
		},
	} {
		c.e.For, c.e.Rest = time.Second, 2*time.Second
		var lines []string
		for _, s := range c.e.script(p) {
			lines = append(lines, s.line)
		}
		if got, want := strings.Join(lines, "; "), c.want+"; sleep 10s"; got != want {
			t.Errorf("%v:\n%s, want\n%s", c.e, got, want)
		}
	}
}

// simulated returns an episodeRunner for a cluster in virtual time.
func simulated(t *testing.T) *episodeRunner {
	t.Helper()
	o := simtest.Options(t, 7)
	o.Unrecorded = true
	s, err := scenario.Open(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
	if met, err := s.Try("await joined"); err != nil || !met {
		t.Fatalf("joined: %v, %v", met, err)
	}
	return &episodeRunner{session: s, pace: scrrPace(1), found: map[Kind]*timing{}}
}

// TestEpisodesInVirtualTime checks that a working monitor reacts to each kind of episode in time.
func TestEpisodesInVirtualTime(t *testing.T) {
	p := simulated(t)
	d := newEpisodeGenerator(7, eight, p.pace.Timing.Fail)
	for range 60 {
		if err := p.runEpisode(d.next()); err != nil {
			t.Fatal(err)
		}
	}
	if verdict, reasons := p.session.Judge(nil); verdict != harness.Pass {
		t.Errorf("%s: %q", verdict, reasons)
	}
	for _, w := range weights {
		f := p.found[w.kind]
		if f == nil || f.missed > 0 || f.nearest >= 1 {
			t.Errorf("%s: %+v", w.kind, f)
		}
	}
	if f := p.found[Death]; f.longest < p.pace.Timing.Fail/2 {
		t.Errorf("deaths were found within %v, want the longest to be noted", f.longest)
	}
}

// TestMissed checks that a reaction after its bound is counted and fails the soak.
func TestMissed(t *testing.T) {
	p := simulated(t)
	p.pace.Timing.Fail, p.pace.Timing.Gossip = time.Millisecond, time.Millisecond // the bound is far too short
	if err := p.runEpisode(Episode{Kind: Death, Who: []string{"node8"}}); err != nil {
		t.Fatal(err)
	}
	verdict, reasons := p.session.Judge(nil)
	if f := p.found[Death]; verdict != harness.Fail || f.missed != 1 || f.nearest < 1 ||
		!strings.Contains(strings.Join(reasons, "\n"), "await dead node8 within") {
		t.Errorf("%s because of %q, %+v", verdict, reasons, f)
	}
}
