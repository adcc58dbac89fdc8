package replay

import (
	"cmp"
	"context"
	"errors"
	"io"
	"slices"
	"time"
)

// eventSource is a source of events in the order of their times. It returns the time of its next event, and a function
// that replays it. The error is io.EOF if there is no further event now.
type eventSource func() (at time.Duration, replay func() error, err error)

// timeline replays the events of several tracks in the order of their times. Simultaneous events
// are ordered by the ranks of their tracks.
type timeline struct {
	heads []nextEvent // sorted
	idle  []nextEvent // tracks that had no further events when they were last asked
}

// nextEvent is a track with its next event.
type nextEvent struct {
	at     time.Duration
	replay func() error
	rank   int
	next   eventSource
}

func (t *timeline) add(rank int, next eventSource) error {
	at, replay, err := next()
	h := nextEvent{at, replay, rank, next}
	if errors.Is(err, io.EOF) {
		t.idle = append(t.idle, h)
		return nil
	}
	if err != nil {
		return err
	}
	i, _ := slices.BinarySearchFunc(t.heads, h, func(a, b nextEvent) int {
		return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.rank, b.rank))
	})
	t.heads = slices.Insert(t.heads, i, h)
	return nil
}

// again checks whether the idle tracks have more events now.
func (t *timeline) again() error {
	idle := t.idle
	t.idle = nil
	for _, h := range idle {
		if err := t.add(h.rank, h.next); err != nil {
			return err
		}
	}
	return nil
}

// replay replays all events up to the given time.
func (t *timeline) replay(ctx context.Context, until time.Duration) error {
	for len(t.heads) > 0 && t.heads[0].at <= until {
		h := t.heads[0]
		t.heads = slices.Delete(t.heads, 0, 1)
		if err := h.replay(); err != nil {
			return err
		}
		if err := cmp.Or(t.add(h.rank, h.next), ctx.Err()); err != nil {
			return err
		}
	}
	return nil
}
