// Package exam examines a user's detector in virtual time, before the lab makes a table of it. A table of a detector
// that does not repeat, or that never gives a verdict, would mislead.
package exam

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"gossiprpc/gossipnode/door/textbook"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/history"
	"gossiprpc/harness/sim"
)

// Applies reports whether a protocol is a user's detector. Those of package textbook may be set up to fail.
func Applies(s protocol.Spec) bool {
	return s.Opaque() && !slices.Contains([]string{textbook.AllToAll.Name, textbook.Classic.Name}, s.Family())
}

var (
	mu      sync.Mutex // only one examination runs, because a detector may have global variables
	results = map[string]error{}
)

// Admit examines a user's detector once for each setting, and lets all other protocols pass. See [Examine].
func Admit(ctx context.Context, p protocol.Parameters, byNodes bool) error {
	if !Applies(p.Protocol) {
		return nil
	}
	mu.Lock()
	defer mu.Unlock()
	key := fmt.Sprint(p.Protocol.Name, p.Timing, byNodes)
	err, known := results[key]
	if !known {
		if err = Silently(func() error { return Examine(ctx, p, byNodes) }); ctx.Err() != nil {
			return ctx.Err()
		}
		results[key] = err
	}
	return err
}

// The cluster of an examination.
const (
	nodes  = 6
	victim = "node6"
)

// Examine checks that a detector repeats, shares nothing, ticks, finds a death within its bound, and clears a return.
// The error has a sentence with the likely cause of each failure. If byNodes is false a monitor gives the verdicts,
// so the detector need only suspect.
func Examine(ctx context.Context, p protocol.Parameters, byNodes bool) error {
	e := examination{ctx: ctx, byNodes: byNodes, limit: p.DetectionBound(nodes, 1)}
	e.patience = 5*e.limit + time.Minute
	var taped tapes
	c, err := sim.Backend{World: func(c sim.Config) (_ *sim.World, err error) {
		c.Wrap = taped.wrap
		e.world, err = sim.New(c)
		return e.world, err
	}}.Start(ctx, harness.ClusterSpec{Parameters: p, Nodes: nodes, Seed: 1, Alone: true, Unrecorded: true})
	if err == nil {
		e.cluster = c
		err = errors.Join(e.play(), taped.check(), c.Close())
	}
	if err != nil {
		return fmt.Errorf("%s fails the examination that comes before a table: %w", p.Protocol.Name, err)
	}
	return nil
}

// examination is a cluster that rests, loses a link, and loses a node that then returns.
type examination struct {
	ctx      context.Context
	byNodes  bool
	limit    time.Duration // for which a test case waits for a verdict
	patience time.Duration // after which nothing more is expected
	cluster  harness.Cluster
	world    *sim.World
	watcher  *history.Watcher
}

func (e *examination) play() error {
	if err := e.cluster.Wait(e.ctx, e.limit); err != nil {
		return err
	}
	e.watcher = history.Watch(e.cluster, true)
	for _, step := range []func() error{e.rest, e.death, e.comeback, e.deadLink} {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}

// await lets time pass until done returns true, but at most limit. It returns the history.
func (e *examination) await(limit time.Duration, done func(history.History) bool) (history.History, error) {
	for end := e.world.Elapsed() + limit; ; {
		err := e.cluster.Wait(e.ctx, e.limit/20)
		if h := e.watcher.Recorder.History(); err != nil || done(h) || e.world.Elapsed() >= end {
			return h, err
		}
	}
}

// rest allows false verdicts, because tables show them. It does not allow one that stands throughout.
func (e *examination) rest() error {
	stands := func(m history.Mistake) bool { return m.Began < 2*e.limit && m.Ended == history.None }
	if err := e.cluster.Wait(e.ctx, 2*e.limit); err != nil {
		return err
	}
	h, err := e.await(e.patience, func(h history.History) bool { return !slices.ContainsFunc(h.Mistakes, stands) })
	if i := slices.IndexFunc(h.Mistakes, stands); err == nil && i >= 0 {
		return fmt.Errorf("%s holds %s failed for good, although both run and no message is lost; the detector "+
			"probably does not hear of every peer, or returns no door.Clear when it does",
			h.Mistakes[i].Judge.Name(), h.Mistakes[i].Node.Name())
	}
	return err
}

func (e *examination) death() error {
	found := func(h history.History) time.Duration {
		if e.byNodes {
			return h.Deaths[0].Verdicts.Last()
		}
		return h.Deaths[0].Suspicions.Earliest()
	}
	ticks := e.world.Node("node1").Ticks()
	e.watcher.Runs(e.world.Address(victim), false)
	e.world.Kill(victim)
	h, err := e.await(e.patience, func(h history.History) bool { return found(h) != history.None })
	switch took := found(h); {
	case err != nil || took != history.None && took <= e.limit:
		return err
	case took != history.None:
		return fmt.Errorf("%d nodes find a death after %.1f s, but a test case waits %.1f s; the kind's Bound is too "+
			"short", nodes, took.Seconds(), e.limit.Seconds())
	case e.world.Node("node1").Ticks() == ticks:
		return errors.New("it gets no door.Tick, and finds no death; Deadline must return when the next one is due")
	case !e.byNodes:
		return fmt.Errorf("no node suspects a dead one after %.0f s; the detector probably never returns door.Suspect",
			e.patience.Seconds())
	case h.Deaths[0].Verdicts.First == history.None:
		return fmt.Errorf("no node has declared a dead one failed after %.0f s; the detector probably never returns "+
			"door.Declare, and a suspicion is a verdict only with --monitor on", e.patience.Seconds())
	}
	return fmt.Errorf("only some nodes hold a dead one failed after %.0f s; each must return door.Declare, and no "+
		"door.Clear for old news", e.patience.Seconds())
}

func (e *examination) comeback() error {
	address := e.world.Address(victim)
	e.watcher.Runs(address, true)
	e.world.Restart(victim)
	suspicious := slices.DeleteFunc(e.world.Nodes(), func(name string) bool { return name == victim })
	_, err := e.await(e.patience, func(history.History) bool {
		suspicious = slices.DeleteFunc(suspicious, func(name string) bool {
			n := e.world.Node(name)
			return n == nil || !n.Suspects(address)
		})
		return len(suspicious) == 0
	})
	if err == nil && len(suspicious) > 0 {
		return fmt.Errorf("%s has not cleared a node %.0f s after its restart; the detector probably returns no "+
			"door.Clear, or ignores a peer whose counters begin anew", suspicious[0], e.patience.Seconds())
	}
	return err
}

// deadLink gives two nodes less to know than the others, so that a shared table changes what they do.
func (e *examination) deadLink() error {
	e.world.Cut("node1", "node2")
	e.world.Cut("node2", "node1")
	return e.cluster.Wait(e.ctx, 2*e.limit)
}
