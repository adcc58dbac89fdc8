// Package soak runs a cluster of real processes under random faults for a given time.
// Meanwhile a client, the liar, sends forged, false and oversized calls to all processes.
//
// [Run] takes a seed and a duration. It reports what it does and finds, and returns an
// [Outcome]. Each fault is a few lines of a script, which a [scenario.Session] runs and judges.
//
// These conditions must hold, however long the run lasts. They are checked against the
// processes that really run:
//
//   - No failure verdict is about a running node, unless a [scenario.Excuse] applies.
//     Excused verdicts are counted.
//   - A node that ends or is paused is declared failed within its bound, and a node that
//     comes back is declared alive within its bound.
//   - No process believes a call in another's name. All processes run with
//     --verify-sender, and the liar has its own address.
//   - From the calm before the faults to the calm after them, a process's goroutines,
//     open files, connections and live memory grow by no more than the bounds in
//     resource_leaks.go. The peak memory of a process stays below its limit.
//
// Faults come one after the other (see [Episode]), so that each has its own bound.
package soak

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/local"
	"gossiprpc/harness/scenario"
)

// Config configures a soak.
type Config struct {
	Duration  time.Duration // including the calm at both ends, but not the cluster's start
	Protocol  protocol.Spec
	Freshness protocol.Freshness
	Nodes     int
	Speed     float64 // divides all intervals
	Seed      uint64  // for faults, lies and nodes; if 0, a random seed is used
	Runs      string  // parent folder of the run's folder
}

// Least is the shortest possible soak. It has room for two calm periods and a fault.
const Least = 30 * time.Second

// Limits for the number of nodes. With LeastNodes, two nodes can die in addition to the
// spared ones. MostNodes is the limit for one machine.
const (
	LeastNodes = 6
	MostNodes  = 32
)

// mostRecorded is the longest soak that keeps flight records, because they grow with time.
const mostRecorded = 10 * time.Minute

// Outcome is the result of a soak.
type Outcome struct {
	Verdict  harness.Verdict
	Reasons  []string
	Took     time.Duration
	Seed     uint64
	Folder   string
	Verdicts int // number of failure verdicts
	Excused  map[scenario.Excuse]int
	Found    map[Kind]*timing `json:"-"`
	Told     []told           `json:"-"`
	Before   map[string]Vitals
	After    map[string]Vitals
}

// Run soaks a cluster and reports events to tell. If Run returns an error, there is no outcome.
func Run(ctx context.Context, o Config, tell scenario.Events) (out Outcome, err error) {
	if o.Duration < Least {
		return Outcome{}, fmt.Errorf("a soak of %v: want %v at least", o.Duration, Least)
	}
	o.Seed = cmp.Or(o.Seed, 1+rand.N(uint64(1<<31)))
	tell(0, fmt.Sprintf("seed %d, for %v", o.Seed, o.Duration))
	session, err := scenario.Open(ctx, scenario.Options{
		Backend:  &local.Backend{Metrics: true, Flags: []string{"--verify-sender"}},
		Protocol: o.Protocol.Name, Nodes: o.Nodes, Speed: o.Speed, Freshness: o.Freshness, Seed: o.Seed, Runs: o.Runs,
		Name: "soak", Progress: tell, Unrecorded: o.Duration > mostRecorded,
	})
	if err != nil {
		return Outcome{}, err
	}
	defer func() { err = errors.Join(err, session.Close()) }()
	processes := session.Cluster().(local.Processes)
	l, err := newLiar(o.Seed, processes, session.Cluster().Nodes())
	if err != nil {
		return Outcome{}, err
	}
	parameters := catalog.DefaultParameters(o.Protocol)
	parameters.Timing = parameters.Timing.Scaled(o.Speed)
	p := &episodeRunner{
		session: session, pace: clusterDurations{parameters, o.Nodes, o.Speed},
		found: map[Kind]*timing{},
	}
	out = Outcome{Seed: o.Seed, Folder: session.Folder(), Found: p.found}
	soaking := time.Now()
	err = out.soak(ctx, o, p, l)
	out.Took, out.Told = time.Since(soaking), l.counts()
	for _, text := range out.wrongs() {
		session.Wrong(text)
	}
	out.Verdict, out.Reasons = session.Judge(err)
	out.Verdicts, out.Excused = session.Verdicts()
	return out, nil
}

// calmOf returns the length of the calm at the beginning and at the end.
func calmOf(o Config) time.Duration { return min(max(o.Duration/8, 8*time.Second), time.Minute) }

// soak runs the first calm, then the faults and the lies, and then the last calm.
func (out *Outcome) soak(ctx context.Context, o Config, p *episodeRunner, l *liar) error {
	end := time.Now().Add(o.Duration)
	if met, err := p.session.Try("await joined"); err != nil || !met {
		return err
	}
	var err error
	if out.Before, err = p.calm(ctx, calmOf(o)); err != nil {
		return err
	}
	lying, stop := context.WithCancel(ctx)
	var lied sync.WaitGroup
	lied.Go(func() { l.run(lying) })
	silence := func() {
		stop()
		lied.Wait()
	}
	defer silence()
	d := newEpisodeGenerator(o.Seed, p.session.Cluster().Nodes(), p.pace.Timing.Fail)
	from := time.Now()
	for last := end.Add(-calmOf(o)); time.Now().Before(last); {
		d.sparing = time.Since(from) > last.Sub(from)/3
		if err := p.runEpisode(d.next()); err != nil {
			return err
		}
	}
	if err := p.session.During(silence); err != nil {
		return err
	}
	out.After, err = p.calm(ctx, calmOf(o))
	return err
}

// calm lets the duration d pass without faults, and then measures all processes.
func (p *episodeRunner) calm(ctx context.Context, d time.Duration) (map[string]Vitals, error) {
	if _, err := p.session.Try("sleep " + p.pace.span(d)); err != nil {
		return nil, err
	}
	c := p.session.Cluster()
	names := append([]string{harness.Monitor, harness.Provider}, c.Nodes()...)
	var all map[string]Vitals
	var failed error
	err := p.session.During(func() { all, failed = measureAll(ctx, c.(local.Processes), names) })
	return all, errors.Join(err, failed)
}

// wrongs lists the errors apart from wrong verdicts: forgeries that were believed, and growth.
func (out *Outcome) wrongs() []string {
	var wrongs []string
	for _, t := range out.Told {
		if t.believed > 0 {
			wrongs = append(wrongs, fmt.Sprintf("the liar was believed %d times: %s", t.believed, t.name))
		}
	}
	for _, name := range slices.SortedFunc(maps.Keys(out.After), harness.CompareNames) {
		wrongs = append(wrongs, grown(name, out.Before[name], out.After[name], len(out.After))...)
	}
	return wrongs
}
