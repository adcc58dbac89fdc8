package live

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"gossiprpc/harness"
	"gossiprpc/internal/wire"
)

// askLimit is how long a node may take to answer whether it has settled. A paused node never
// answers.
const askLimit = 2 * time.Second

// Unsettled returns the running nodes that are not known to have settled, including those that do not answer.
//
// The first call asks all nodes. While some are unsettled, further calls ask only up to the first that still is. A call
// into a container starts several programs, so polling all nodes would overload a busy machine.
func (s *Servers) Unsettled(ctx context.Context) (harness.Unrest, error) {
	asked, cancel := context.WithTimeout(ctx, askLimit)
	defer cancel()
	if s.unrest == nil || len(s.unrest.Awaits) == 0 {
		s.askAll(asked)
	} else {
		s.askUnsettled(asked)
	}
	return harness.Unrest{
		Awaits: maps.Clone(s.unrest.Awaits), CannotTell: slices.Sorted(slices.Values(s.unrest.CannotTell)),
	}, ctx.Err()
}

func (s *Servers) askAll(ctx context.Context) {
	s.unrest = &harness.Unrest{Awaits: map[string]string{}}
	var mu sync.Mutex
	var asking sync.WaitGroup
	for _, n := range s.Processes.Running() {
		asking.Go(func() {
			what, err := s.Processes.Awaits(ctx, n.Name)
			mu.Lock()
			defer mu.Unlock()
			s.noteAnswer(n.Name, what, err)
		})
	}
	asking.Wait()
}

func (s *Servers) askUnsettled(ctx context.Context) {
	before := s.unrest.Awaits
	s.unrest.Awaits = map[string]string{}
	for _, n := range s.Processes.Running() {
		switch reason, unsettled := before[n.Name]; {
		case !unsettled:
		case len(s.unrest.Awaits) > 0:
			s.unrest.Awaits[n.Name] = reason
		default:
			what, err := s.Processes.Awaits(ctx, n.Name)
			s.noteAnswer(n.Name, what, err)
		}
	}
}

func (s *Servers) noteAnswer(node, what string, err error) {
	switch {
	case errors.Is(err, wire.ErrCannotTell):
		s.unrest.CannotTell = append(s.unrest.CannotTell, node)
	case err != nil:
		s.unrest.Awaits[node] = "it cannot be asked whether it has settled: " + err.Error()
	case what != "":
		s.unrest.Awaits[node] = what
	}
}
