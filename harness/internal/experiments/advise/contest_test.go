package advise

import (
	"io"
	"testing"
	"time"

	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/internal/needs"
)

func newContest() *contest {
	return &contest{
		Nodes: 4, Delay: time.Millisecond, Within: 15 * time.Second, FalseAlarms: 1, seed: 1,
		screen: terminal.On(io.Discard),
	}
}

func never(prediction) bool { return false }

// TestASlowLoserGetsAnotherTry gives the library intervals that miss the wish. With shorter ones it is the cheapest.
func TestASlowLoserGetsAnotherTry(t *testing.T) {
	needs.Seconds(t)
	c := newContest()
	for _, candidate := range []Candidate{kinds(4, false)[0], c.tuned(candidateNamed(t, "library"), 12*time.Second, 10)} {
		if err := c.enter(t.Context(), candidate); err != nil {
			t.Fatal(err)
		}
	}
	if best := c.tested[0]; len(c.tested) != 2 || !best.alone() || best.Timing.Fail >= 12*time.Second || best.slowest() > c.Within {
		t.Errorf("%v; want the library first, and fast enough", c.tested)
	}
}

func TestOnlyLosersAreCutShort(t *testing.T) {
	c := newContest()
	library := candidateNamed(t, "library")
	whole, err := c.test(t.Context(), library, c.allowance(), never)
	if err != nil {
		t.Fatal(err)
	}
	for _, candidate := range []Candidate{library, kinds(4, false)[0]} {
		if err := c.enter(t.Context(), candidate); err != nil {
			t.Fatal(err)
		}
	}
	if best := c.tested[0]; len(best.found) != 16 || best.watched != whole.watched || best.hard.watched != whole.hard.watched {
		t.Errorf("the winner has %d deaths in %v, want 16 in %v", len(best.found), best.watched, whole.watched)
	}
	if deaths := len(c.tested[1].found); deaths != 1 {
		t.Errorf("a candidate with many times the traffic has had %d runs, want 1", deaths)
	}
}

func TestACandidateWithMoreTrafficMayBeatOneWithMistakes(t *testing.T) {
	at := func(bytes float64, hardAlarms int) prediction {
		return prediction{
			found: []time.Duration{time.Second}, bytes: bytes, watched: time.Hour,
			hard: &prediction{alarms: hardAlarms, watched: time.Hour},
		}
	}
	c := newContest()
	if c.add(at(100, 1)); c.beaten(at(1000, 0)) {
		t.Error("it is dropped, although the leader has false failures in the stress test")
	}
	if c.add(at(200, 0)); !c.beaten(at(1000, 0)) || !c.beaten(at(50, 1)) || c.beaten(at(210, 0)) {
		t.Error("a leader without mistakes must beat only those with mistakes, or with clearly more traffic")
	}
}

func TestPausesAreSimulated(t *testing.T) {
	c := newContest()
	c.Pause = 15 * time.Second
	library := candidateNamed(t, "library")
	for bears, candidate := range map[bool]Candidate{false: library, true: c.withStall(library)} {
		p, err := c.test(t.Context(), candidate, c.allowance(), func(prediction) bool { return true })
		if err != nil || p.pauses == 0 || (len(c.unmet(p)) == 0) != bears || c.bearsPause(candidate) != bears {
			t.Errorf("%s: %v, %s; want the pauses tolerated: %t", candidate.intervals(), err, p.pausesSeen(), bears)
		}
	}
}
