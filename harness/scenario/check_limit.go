package scenario

import (
	"errors"
	"fmt"
	"time"

	"gossiprpc/harness"
)

// This file judges time limits. A limit applies to the time at which an event happened, which may be long before the
// line that asks about it. sightings.go records these times.

// limit is the duration after "within". The zero value means that the line has none.
type limit struct {
	d     time.Duration
	given bool
}

func (l limit) or(otherwise time.Duration) time.Duration {
	if l.given {
		return l.d
	}
	return otherwise
}

// sighting says when an event happened, as exactly as polling can tell: after missed, and by seen.
type sighting struct {
	missed  time.Time // start of the last poll without the event; zero: there was none
	seen    time.Time // end of the first poll with the event; zero: it has not happened
	stalled bool      // the machine stood still shortly before
	already bool      // it happened before the last change
}

func (s sighting) happened() bool { return !s.seen.IsZero() }

// sight adds the answer of a poll to a sighting. It keeps the first occurrence of the event.
func (r *run) sight(s *sighting, asked time.Time, happened bool) {
	switch now := r.cluster.Now(); {
	case s.happened():
	case happened:
		s.seen, s.stalled = now, now.Before(r.late)
	default:
		s.missed, s.already = asked, false
	}
}

// arrival is an event, with the time from which its limits count.
type arrival struct {
	sighting
	from origin
}

// origin is a command from which limits count.
type origin struct {
	at   time.Time
	name string
}

// explain adds the origin to the error of a missed limit.
func (o origin) explain(err error) error {
	if !harness.Blames(err) || errors.Is(err, harness.ErrEnded) {
		return err
	}
	return fmt.Errorf("%w; the limit counts from %s", err, o.name)
}

// within returns how long the event took, and whether that keeps a limit. The event is late only if a poll has missed
// it after the limit. If the limit lies between the two polls, the event counts as having come at the limit.
func (a arrival) within(limit time.Duration) (took time.Duration, kept bool) {
	took = max(0, a.seen.Sub(a.from.at))
	if a.already {
		return 0, true
	}
	if took > limit && a.missed.Sub(a.from.at) >= limit {
		return took, false
	}
	return min(took, limit), true
}

// blame returns the error for a late event. It blames the cluster, unless the machine stood still.
func (a arrival) blame(format string, args ...any) error {
	if a.stalled {
		return fmt.Errorf("%w: %s", errStoodStill, fmt.Sprintf(format, args...))
	}
	return unmetf(format, args...)
}

// event is something that a line waits for.
type event struct {
	what    string                                     // for people, as in "waiting for ..."
	holds   func() (ok bool, detail string, err error) // polls the cluster
	sighted func() sighting                            // returns what the run's other polls have seen
	ofMenu  bool                                       // the limit also counts from a line that was typed at the menu
	lasting bool                                       // it must not cease once it has happened
}

// awaitEvent waits until an event holds, and fails unless it has come within the limit.
func (r *run) awaitEvent(e event, limit time.Duration) (arrival, error) {
	a := arrival{e.sighted(), r.sightings.from}
	if e.ofMenu {
		a.from = r.sightings.last
	}
	from := a.from
	// An event that has come in time and has ceased gets the whole limit again.
	if _, kept := a.within(limit); a.happened() && kept && !e.lasting {
		from = origin{r.cluster.Now(), "the await itself"}
	}
	var missed time.Time
	err := r.untilFrom(from.at, e.what, limit, func() (bool, string, error) {
		asked := r.cluster.Now()
		ok, detail, err := e.holds()
		if !ok {
			missed = asked
		}
		return ok, detail, err
	})
	if err != nil {
		return arrival{from: from}, from.explain(err)
	}
	if a.sighting = e.sighted(); !missed.IsZero() {
		a.from = from
		if !a.seen.After(missed) {
			a.sighting = sighting{missed: missed}
		}
	}
	r.sight(&a.sighting, time.Time{}, true)
	return a, a.from.explain(a.check(e.what, limit))
}

// check returns an error if the event has come after the limit.
func (a arrival) check(what string, limit time.Duration) error {
	if took, kept := a.within(limit); !kept {
		return a.blame("too late: it took %s for %s, expected within %s", seconds(took), what, seconds(limit))
	}
	return nil
}

// awaitCondition waits for an event whose default limit counts from the line itself.
func (r *run) awaitCondition(e event, l limit, patience time.Duration) error {
	if !l.given {
		return r.until(e.what, patience, e.holds)
	}
	_, err := r.awaitEvent(e, l.d)
	return err
}
