package scenario

import (
	"math/rand/v2"
)

// briefWait is the name of a wait that is too short for a line of progress.
const briefWait = "a random point of the round"

// sleepWait follows the duration in the name of a sleep.
const sleepWait = " to pass"

// sleeper runs the command sleep.
type sleeper struct {
	runContext
	poller *poller

	// atRandomPoint is true directly after "await settled", which ends at a random point of the schedule.
	atRandomPoint bool
	// draws counts the random sleeps so far, so that each one gets another point.
	draws uint64
}

// endLine must be called after each line of the script.
func (s *sleeper) endLine(l line) {
	if l.name != "menu" {
		s.atRandomPoint = l.name == "await" && l.args[0] == string(AtRest)
	}
}

// sleep waits for a duration, or for a random point of the schedule.
func (s *sleeper) sleep(l line) error {
	if l.args[0] == "random" {
		return s.sleepRandom()
	}
	return s.sleepFor(l.args[0])
}

func (s *sleeper) sleepFor(duration string) error {
	d, err := s.bounds.durations().Parse(duration)
	if err != nil {
		return err
	}
	// The longer limit lets the sleep end at a regular poll, so that it does not shift later polls.
	return s.poller.until(seconds(d)+sleepWait, d+s.setup.pollInterval(), s.poller.after(d, ""))
}

// sleepRandom waits for a random point of the protocol's cycle of rounds. If the cluster has not settled, it waits at
// most one round: a longer wait would let it settle, which the script has not asked for.
//
// The seed decides the point, not the length of the wait. Runs with the same seed therefore act at the same point,
// however long their earlier waits took.
func (s *sleeper) sleepRandom() error {
	if s.atRandomPoint {
		return nil
	}
	what, period := briefWait, s.setup.spec.Timing.Gossip
	if s.timeline.IsSettled() {
		what, period = "a random point of the schedule", s.setup.spec.Cycle(s.timeline.Size())
	}
	s.draws++
	point := rand.New(rand.NewPCG(s.setup.spec.Seed, s.draws)).N(period)
	d := (point + period - s.log.elapsed()%period) % period
	return s.poller.until(what, d, s.poller.after(d, ""))
}
