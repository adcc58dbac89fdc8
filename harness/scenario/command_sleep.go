package scenario

import (
	"math/rand/v2"
	"time"
)

// briefWait is a wait that is too short to need a line of progress.
const briefWait = "a random point of the round"

// phases is the state of a run's random sleeps.
type phases struct {
	// drawn is true if the previous command was "await settled", which ends at a random point already.
	drawn bool
	count uint64 // of the points drawn so far
}

// sleepAsTold runs the command sleep, whose argument is a duration or "random".
func (r *run) sleepAsTold(args []string) error {
	if args[0] == "random" {
		return r.sleepRandom()
	}
	return r.sleep(args)
}

// sleepRandom waits for a random point of the protocol's cycle. A cluster that has not settled would do so within a
// cycle, so it waits only for a random point of a round.
//
// The seed decides the point, not the length of the wait. Runs with the same seed therefore act at the same point,
// however long their earlier waits took.
func (r *run) sleepRandom() error {
	if r.phases.drawn {
		return nil
	}
	what, period := briefWait, r.spec.Timing.Gossip
	if r.settled {
		what, period = "a random point of the schedule", r.spec.Cycle(r.spec.Nodes)
	}
	r.phases.count++
	point := time.Duration(rand.New(rand.NewPCG(r.spec.Seed, r.phases.count)).Int64N(int64(period)))
	d := (point + period - r.elapsed()%period) % period
	end := r.cluster.Now().Add(d)
	return r.until(what, d, func() (bool, string, error) {
		return !r.cluster.Now().Before(end), "", nil
	})
}
