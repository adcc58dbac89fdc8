package story

import (
	"maps"
	"time"

	"gossiprpc/internal/viewer"
)

// UserTakeover corrects the faults of a cluster that the user has taken over. The harness does not see what is done by
// hand. A node that the script has left down therefore counts as running again at its first sign of life.
type UserTakeover struct {
	next     func(time.Duration, viewer.Event)
	names    map[int]string
	faults   viewer.Faults
	faultsAt time.Duration
	begun    bool
}

// inFlight is how long after a fault a message of the node can still arrive.
const inFlight = time.Second

// NewUserTakeover returns a UserTakeover that passes all events on to next.
func NewUserTakeover(next func(time.Duration, viewer.Event)) *UserTakeover {
	return &UserTakeover{next: next, names: map[int]string{}}
}

// Put takes the next event of the stream.
func (h *UserTakeover) Put(at time.Duration, e viewer.Event) {
	switch e := e.(type) {
	case viewer.Node:
		h.names[e.Index] = e.Name
	case viewer.Faults:
		h.faults, h.faultsAt = e, at
	case viewer.Handover:
		h.begun = true
	case viewer.Row:
		h.revive(at, e.By)
	case viewer.Beat:
		h.revive(at, e.Node)
	case viewer.Verdict:
		if !e.Failed {
			h.revive(at, e.Node)
		}
	}
	h.next(at, e)
}

func (h *UserTakeover) revive(at time.Duration, node int) {
	if !h.begun || h.faults.Down[h.names[node]] == "" || at < h.faultsAt+inFlight {
		return
	}
	h.faults.Down = maps.Clone(h.faults.Down)
	delete(h.faults.Down, h.names[node])
	h.next(at, h.faults)
}
