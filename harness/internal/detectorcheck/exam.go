// Package detectorcheck examines a user's detector in virtual time, before the lab makes a table of it. A table of a detector
// that does not repeat, or that never gives a verdict, would mislead.
package detectorcheck

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/door/textbook"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/sim"
)

// Applies reports whether a protocol is a user's detector. Those of package textbook may be set up to fail.
func Applies(s protocol.Spec) bool {
	return catalog.Opaque(s) && !slices.Contains([]string{textbook.AllToAll.Name, textbook.Classic.Name}, catalog.Family(s))
}

var (
	mu      sync.Mutex // only one examination runs, because a detector may have global variables
	results = map[string]error{}
)

// Admit examines a user's detector once for each setting, and lets all other protocols pass. See [Examine].
func Admit(ctx context.Context, p catalog.Parameters, byNodes bool) error {
	if !Applies(p.Protocol) {
		return nil
	}
	mu.Lock()
	defer mu.Unlock()
	err, known := results[key(p, byNodes)]
	if !known {
		if err = Silently(func() error { return Examine(ctx, p, byNodes) }); ctx.Err() != nil {
			return ctx.Err()
		}
		results[key(p, byNodes)] = err
	}
	return err
}

// key identifies the settings that an examination depends on.
func key(p catalog.Parameters, byNodes bool) string {
	return fmt.Sprint(p.Protocol.Name, p.Timing, byNodes)
}

// The cluster of an examination.
const (
	nodes   = 6       // at most
	witness = "node1" // never dies, so that its counters grow
)

// Examine checks that a detector repeats and shares nothing. In a few seeded runs, all nodes must find each death
// within the bound, keep that verdict, and clear each return. The error has a sentence with the likely cause. If
// byNodes is false a monitor gives the verdicts, so the detector need only suspect.
func Examine(ctx context.Context, p catalog.Parameters, byNodes bool) error {
	c := candidate{p, byNodes}
	var taped linkRecordings
	err := errors.Join(c.run(ctx, 1, nodes, &taped, (*examination).oneDeath), taped.check())
	if err == nil {
		err = cmp.Or(c.run(ctx, 2, 5, nil, (*examination).churn), c.run(ctx, 3, 4, nil, (*examination).longCalm))
	}
	if err != nil {
		return fmt.Errorf("%s fails the examination, which tests each new detector: %w", p.Protocol.Name, err)
	}
	return nil
}

// candidate is the detector that is examined.
type candidate struct {
	catalog.Parameters
	byNodes bool
}

// run starts a cluster, and calls act with it. taped is optional.
func (c candidate) run(ctx context.Context, seed uint64, size int, taped *linkRecordings, act func(*examination)) error {
	e := &examination{
		ctx: ctx, byNodes: c.byNodes, limit: c.DetectionBound(nodes, 1), random: rand.New(rand.NewPCG(seed, 0)),
		changed: map[string]time.Duration{}, cleared: map[observerPair]time.Duration{},
	}
	e.cluster, e.err = sim.Backend{World: func(config sim.Config) (_ *sim.World, err error) {
		if taped != nil {
			config.Wrap = taped.wrap
		}
		e.world, err = sim.New(config)
		return e.world, err
	}}.Start(ctx, harness.ClusterSpec{
		Parameters: c.Parameters, Nodes: size, Seed: seed, Judges: harness.NodesAlone, Unrecorded: true,
	})
	if e.err != nil {
		return e.err
	}
	e.world.Observe(sim.Hooks{Step: e.noteCleared})
	e.checkAfter(e.limit)
	act(e)
	return errors.Join(e.err, e.cluster.Close())
}

// examination is one run. After the first error its methods do nothing.
type examination struct {
	ctx     context.Context
	byNodes bool
	limit   time.Duration // for which a test case waits for a verdict
	random  *rand.Rand
	cluster harness.Cluster
	world   *sim.World
	acts    []string                 // so far, for errors
	changed map[string]time.Duration // when each node last died or started; 0 for the first start of the cluster
	cleared map[observerPair]time.Duration
	err     error
}

// oneDeath ends with a dead link. Two nodes then know less than the others, so a shared table changes what they do.
func (e *examination) oneDeath() {
	e.toggle("node6", "node6")
	e.world.Cut("node1", "node2")
	e.world.Cut("node2", "node1")
	e.pass(2 * e.limit)
}

// churn lets a node die twice. Meanwhile another one joins, dies and returns, and then a third one dies and returns.
func (e *examination) churn() {
	e.toggle("node2", "node2", "node2", "node6", "node6", "node6", "node3", "node2", "node3")
}

// longCalm leaves a node dead for longer than a counter of one byte lasts.
func (e *examination) longCalm() {
	e.toggle("node3")
	calm := max(300*e.world.Config().Timing.Heartbeat, 10*e.limit)
	e.acts = append(e.acts, fmt.Sprint("sleep ", calm))
	e.checkAfter(calm)
	e.toggle("node3", "node4")
}

// toggle ends each node if it runs, and otherwise starts it. Each act comes at a random instant, and is checked.
func (e *examination) toggle(names ...string) {
	for _, name := range names {
		if e.pass(e.random.N(e.world.Config().Timing.Gossip)); e.err != nil {
			return
		}
		word, act := "kill", e.world.Kill
		switch {
		case e.world.Address(name) == "":
			word, act = "add", func(...string) { e.world.Join() }
		case !e.world.Running(name):
			word, act = "restart", e.world.Restart
		case len(e.acts) > 2:
			word, act = "unplug", e.world.Unplug
		}
		act(name)
		e.acts, e.changed[name] = append(e.acts, word+" "+name), e.world.Elapsed()
		e.checkAfter(e.limit)
	}
}

// checkAfter lets time pass, and checks the definition.
func (e *examination) checkAfter(d time.Duration) {
	if e.pass(d); e.err != nil {
		return
	}
	err := cmp.Or(e.deathsAreFound(), e.mistakesEnd())
	if err != nil && len(e.acts) > 0 {
		err = fmt.Errorf("%w (%d nodes: %s)", err, e.world.Config().Nodes, strings.Join(e.acts, ", "))
	}
	e.err = cmp.Or(e.err, err)
}

func (e *examination) pass(d time.Duration) {
	if e.err == nil {
		e.err = e.cluster.Wait(e.ctx, d)
	}
}
