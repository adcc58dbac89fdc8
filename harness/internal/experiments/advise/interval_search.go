package advise

import (
	"context"
	"fmt"
	"math/bits"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/internal/trial"
)

// intervalSearch looks for the limits of the intervals, for one protocol and one rule of freshness.
type intervalSearch struct {
	trial.Series // with the intervals that the user has given
	screen       *terminal.Screen
	tried        map[protocol.Timing]*intervalTrial
}

// intervalTrial has the runs with some intervals.
type intervalTrial struct {
	protocol.Timing
	trial.Histories
}

// safe reports whether no verdict was wrong and every death was found.
func (a *intervalTrial) safe() bool {
	wrong, _ := falseVerdicts(a.Histories)
	return wrong == 0 && a.Sum(history.Missed) == 0
}

// leastRight is the percentage of the time for which single observers must be right, for readers of the suspect matrix.
const leastRight = 99

func (a *intervalTrial) right() float64 { return 100 - a.Mean(history.ObserversWrong).Mean }

func (a *intervalTrial) safeForObservers() bool { return a.safe() && a.right() >= leastRight }

// budget returns the number and length of runs with which an attempt costs about the same at any cluster size.
func budget(nodes int, t protocol.Timing, effort float64) (runs int, calm time.Duration) {
	const merges = 1e6 // digest entries
	rounds := max(60, merges/float64(nodes*nodes))
	runs = 4
	calm = time.Duration(effort * min(rounds/float64(runs), 1200) * float64(t.Gossip))
	return runs, max(calm.Round(time.Second), time.Second)
}

// try measures some intervals, unless it has done so before.
func (s intervalSearch) try(ctx context.Context, t protocol.Timing) (*intervalTrial, error) {
	if s.tried[t] == nil {
		s.Timing = t
		most := 1 + 4*bits.Len(uint(len(ladder))) // the given intervals, and those of four binary searches
		what := fmt.Sprintf("freshness %v, setting %d of at most %d (gossip %v, T_fail %v)", s.Freshness,
			len(s.tried)+1, most, t.Gossip, t.Fail)
		if err := trial.Work(ctx, s.screen, what, trial.Jobs(&s.Series)); err != nil {
			return nil, err
		}
		s.tried[t] = &intervalTrial{t, s.Histories}
	}
	return s.tried[t], nil
}

// ladder has the ratios of T_fail to the gossip interval that are tried, in steps of about a tenth.
var ladder = []float64{
	1.1, 1.2, 1.35, 1.5, 1.7, 2, 2.2, 2.5, 2.8, 3, 3.33, 3.7, 4, 4.5, 5, 5.5, 6, 6.7, 7.5, 8.3, 9, 10, 11, 12, 13.5, 15,
	17, 19, 21, 23, 25, 28, 31, 35, 39, 44, 49, 55, 62, 70, 80, 90, 100, 115, 130, 150, 175, 200,
}

// intervalsOfStep returns the intervals for a step of the ladder.
type intervalsOfStep func(rounds float64) protocol.Timing

// withFail returns the given intervals, with so many gossip rounds in T_fail. It changes T_fail.
func (s intervalSearch) withFail(rounds float64) protocol.Timing {
	s.Timing.Fail = roundStep(rounds * float64(s.Timing.Gossip))
	return s.Timing
}

// withGossip is like withFail, but changes the gossip interval.
func (s intervalSearch) withGossip(rounds float64) protocol.Timing {
	s.Timing.Gossip = roundStep(float64(s.Timing.Fail) / rounds)
	return s.Timing
}

func roundStep(d float64) time.Duration {
	return max(time.Duration(d).Round(50*time.Millisecond), 10*time.Millisecond)
}

// lowest returns the attempt at the lowest step of the ladder that is good, or nil if none is. All higher steps
// must be good too.
func (s intervalSearch) lowest(
	ctx context.Context, at intervalsOfStep, good func(*intervalTrial) bool,
) (*intervalTrial, error) {
	var found *intervalTrial
	for first, last := 0, len(ladder)-1; first <= last; {
		middle := (first + last) / 2
		if t := at(ladder[middle]); t.Validate() == nil {
			a, err := s.try(ctx, t)
			if err != nil {
				return nil, err
			}
			if good(a) {
				found, last = a, middle-1
				continue
			}
		}
		first = middle + 1
	}
	return found, nil
}
