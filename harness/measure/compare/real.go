package compare

import (
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/backend/live"
	"gossiprpc/harness/backend/local"
	"gossiprpc/harness/measure/usage"
	"gossiprpc/internal/gossip"
)

// Memberlist is the name of the contestant that runs in real time only.
const Memberlist = "memberlist"

// realOutcome has the results of a run in real time. All but Found are those of the time before the death.
type realOutcome struct {
	Found  float64 // seconds until the verdict of the monitor, or of the last healthy node; NaN: none
	Alarms int     // false verdicts
	Cores  float64 // processor time a second, of all processes
}

// realTrial is a run in real time.
type realTrial struct {
	Setting
	Timing protocol.Timing
	Seed   uint64
	Calm   time.Duration
	Agree  bool   // the nodes of a protocol decide, and not the monitor
	Folder string // existing and empty
}

// processes is a cluster of processes on this machine. The same trial pauses and kills them all.
type processes interface {
	Nodes() []string
	Address(node string) gossip.Address
	PID(name string) int
	Kill(ctx context.Context, names ...string) error
	Pause(ctx context.Context, names ...string) error
	Resume(ctx context.Context, names ...string) error
}

// rivals are the processes of a contestant.
type rivals struct {
	processes
	servers []string                         // processes that are no nodes
	log     func(node string) string         // the file with the verdicts of a node, if the nodes decide
	dead    func() ([]gossip.Address, error) // whom the monitor considers failed; nil: the nodes decide

	said []verdict // by the monitor
}

// memberlist plays the trial with hashicorp/memberlist, which has its own timing.
func (t realTrial) memberlist(ctx context.Context, program string) (realOutcome, error) {
	swim, _ := protocol.ByName("swim")
	return t.cluster(ctx, local.Memberlist{Program: program}, harness.ClusterSpec{Parameters: protocol.DefaultParameters(swim)})
}

// nodes plays the trial with a monitor, a provider and nodes.
func (t realTrial) nodes(ctx context.Context, p protocol.Parameters) (realOutcome, error) {
	p.Timing = t.Timing
	backend := &local.Backend{Relays: t.Loss > 0}
	if t.Agree {
		backend.Flags = []string{"--log-level", "info"} // which has the nodes' verdicts
	}
	return t.cluster(ctx, backend, harness.ClusterSpec{Parameters: p, Agree: t.Agree}, harness.Monitor, harness.Provider)
}

// cluster starts a cluster, and plays the trial when all nodes know each other.
func (t realTrial) cluster(ctx context.Context, backend harness.Backend, spec harness.ClusterSpec, servers ...string) (o realOutcome, err error) {
	spec.Nodes, spec.Seed, spec.Unrecorded, spec.Dir = t.Nodes, t.Seed, true, t.Folder
	c, err := backend.Start(ctx, spec)
	if err != nil {
		return o, err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	err = live.PollFor(ctx, "all to know each other", 10*t.Timing.Fail+time.Minute, t.Timing.Heartbeat/4, func() (bool, error) {
		missing, err := c.Joined(ctx)
		return err == nil && len(missing) == 0, ctx.Err()
	})
	if err == nil && t.Loss > 0 {
		err = c.Loss(ctx, t.Loss)
	}
	if err != nil {
		return o, err
	}
	r := &rivals{processes: c.(processes), servers: servers}
	if t.Agree {
		r.log = func(node string) string { return filepath.Join(t.Folder, node+".log") }
	} else {
		r.dead = func() ([]gossip.Address, error) { _, dead, err := c.AliveDead(ctx); return dead, err }
	}
	return t.play(ctx, r)
}

// play lets the calm pass, kills a node, and waits for the verdicts.
func (t realTrial) play(ctx context.Context, r *rivals) (o realOutcome, err error) {
	random := rand.New(rand.NewPCG(t.Seed, 11))
	nodes := slices.Clone(r.Nodes())
	random.Shuffle(len(nodes), func(i, k int) { nodes[i], nodes[k] = nodes[k], nodes[i] })
	slow, victim, healthy := nodes[:t.slow()], nodes[t.slow()], nodes[t.slow()+1:]
	stops := newStops(r, slow, random)
	step := func() error {
		return errors.Join(stops.follow(ctx), r.listen())
	}
	before, err := r.used()
	if err != nil {
		return o, err
	}
	began := time.Now()
	err = live.PollFor(ctx, "the calm to end", t.Calm+patience, t.Timing.Heartbeat/4, func() (bool, error) {
		return time.Since(began) >= t.Calm, step()
	})
	if err != nil {
		return o, err
	}
	after, err := r.used()
	died := time.Now()
	if err := errors.Join(err, r.Kill(ctx, victim)); err != nil {
		return o, err
	}
	cores := (after - before).Seconds() / died.Sub(began).Seconds()
	var looked time.Time
	err = live.PollFor(ctx, "the verdicts", 2*patience, t.Timing.Heartbeat/20, func() (bool, error) {
		if err := step(); err != nil || time.Since(looked) < t.Timing.Heartbeat {
			return false, err
		}
		looked = time.Now()
		o, err = r.outcome(healthy, victim, began, died)
		return !math.IsNaN(o.Found) || time.Since(died) >= patience, err // a death may stay unseen
	})
	o.Cores = cores
	return o, err
}

// listen notes what the monitor has changed its mind about.
func (r *rivals) listen() error {
	if r.dead == nil {
		return nil
	}
	dead, err := r.dead()
	if err != nil {
		return err
	}
	held := map[gossip.Address]bool{}
	for _, v := range r.said {
		held[v.About] = v.Failed
	}
	for _, node := range r.Nodes() {
		if a := r.Address(node); held[a] != slices.Contains(dead, a) {
			r.said = append(r.said, verdict{monitor, live.Verdict{At: time.Now(), About: a, Failed: !held[a]}})
		}
	}
	return nil
}

// outcome returns what the monitor has said, or the nodes.
func (r *rivals) outcome(healthy []string, victim string, began, died time.Time) (o realOutcome, err error) {
	said, judges := r.said, []gossip.Address{monitor}
	if r.dead == nil {
		judges = nil
		for _, node := range r.Nodes() {
			own, err := logged(r.Address(node), r.log(node))
			if err != nil {
				return o, err
			}
			said = append(said, own...)
			if slices.Contains(healthy, node) {
				judges = append(judges, r.Address(node))
			}
		}
	}
	return realOutcome{Found: found(said, judges, r.Address(victim), died), Alarms: alarms(said, began, died)}, nil
}

// used returns the processor time of all processes.
func (r *rivals) used() (sum time.Duration, err error) {
	for _, name := range slices.Concat(r.Nodes(), r.servers) {
		u, err := usage.Of(r.PID(name))
		if err != nil {
			return 0, fmt.Errorf("%s: %w", name, err)
		}
		sum += u.CPU
	}
	return sum, nil
}
