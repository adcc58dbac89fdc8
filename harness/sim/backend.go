package sim

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/script/timeline"
	"gossiprpc/harness/internal/support/pollhook"
	"gossiprpc/internal/gossip"
	"gossiprpc/monitor/core"
)

// Backend runs scenario scripts in virtual time. The zero value simulates a quiet
// local network.
type Backend struct {
	// Configure changes the initial settings of a cluster. Optional.
	Configure func(*Config)
	// Live saves flight records while time passes, so that they can be followed.
	// Otherwise they are saved at the end.
	Live bool
	// World creates the world of a cluster, by default with [New]. Pass lets time d pass
	// in it, by default at once. Programs that show a run while it happens set both.
	World func(Config) (*World, error)
	Pass  func(ctx context.Context, d time.Duration) error
}

// Name returns "sim".
func (Backend) Name() string { return "sim" }

// Start creates a world and runs it until the provider has registered all nodes.
func (b Backend) Start(ctx context.Context, s harness.ClusterSpec) (harness.Cluster, error) {
	if s.TLS || s.Key != "" {
		return nil, errors.New("key or tls=on: there are no connections to encrypt in virtual time, want real processes")
	}
	c := DefaultConfig(s.Protocol)
	c.Parameters, c.Nodes, c.Seed, c.Spread = s.Parameters, s.Nodes, s.Seed, s.Timing.Gossip
	c.Labels, c.Judges, c.talk = s.Labels(b), s.Judges, true
	if b.Configure != nil {
		b.Configure(&c)
	}
	var record *records
	if s.RecordFile(harness.Monitor, 1) != "" {
		record = &records{spec: s, files: map[string]*bytes.Buffer{}}
		c.Wrap = record.wrap
	}
	newWorld := New
	if b.World != nil {
		newWorld = b.World
	}
	w, err := newWorld(c)
	if err != nil {
		return nil, err
	}
	cluster := &worldCluster{
		backend: b, world: w, record: record, whole: map[string]uint32{}, since: map[string]gossip.DigestEntry{},
	}
	if !cluster.settle(ctx, w.Nodes()) {
		return nil, cmp.Or(w.err, errors.Join(ctx.Err(), errors.New("simulation: the provider has not registered all nodes")))
	}
	return cluster, nil
}

// worldCluster adapts a World to [harness.Cluster].
type worldCluster struct {
	backend Backend
	world   *World
	record  *records // nil: nothing is recorded
	// whole maps a node to the life in which it was found to have heard of all others. A
	// node never forgets another, so it is not checked again.
	whole map[string]uint32
	// since holds each node's digest entry about itself, as of its last start or the last
	// cut of links. Joined counts only newer entries.
	since map[string]gossip.DigestEntry
}

var (
	_ harness.Cutting    = (*worldCluster)(nil)
	_ harness.Growing    = (*worldCluster)(nil)
	_ harness.Leaving    = (*worldCluster)(nil)
	_ harness.Unplugging = (*worldCluster)(nil)
	_ harness.Sensing    = (*worldCluster)(nil)
)

// settleLimit is how long processes may take to start.
const settleLimit = time.Minute

// settle waits until the named processes run and the provider has registered the nodes
// among them. A node with a bad link to the provider need only run.
func (c *worldCluster) settle(ctx context.Context, names []string) bool {
	for range settleLimit / (10 * time.Millisecond) {
		if ctx.Err() != nil {
			return false
		}
		ready := !slices.ContainsFunc(names, func(n string) bool {
			h := c.world.named[n]
			return !h.up || h.kind == aNode && h.node.Node() == nil && c.world.providerAnswersWell(h)
		})
		if ready {
			return true
		}
		if err := c.pass(ctx, 10*time.Millisecond); err != nil {
			return false
		}
		pollhook.Passed(ctx, 10*time.Millisecond)
	}
	return false
}

func (c *worldCluster) pass(ctx context.Context, d time.Duration) error {
	if c.backend.Pass != nil {
		return cmp.Or(c.backend.Pass(ctx, d), c.world.err)
	}
	c.world.Run(d)
	return c.world.err
}

// World returns the cluster's world, for the script commands that only virtual time has.
func (c *worldCluster) World() *World { return c.world }

func (c *worldCluster) Nodes() []string { return c.world.Nodes() }

func (c *worldCluster) Address(node string) gossip.Address { return c.world.Address(node) }

func (c *worldCluster) Now() time.Time { return c.world.Now() }

func (c *worldCluster) Wait(ctx context.Context, d time.Duration) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	if err := c.pass(ctx, d); err != nil {
		return err
	}
	if c.backend.Live {
		return c.record.save()
	}
	return nil
}

func (c *worldCluster) Kill(_ context.Context, names ...string) error {
	return c.apply(timeline.Kill, names)
}

// Unplug implements [harness.Unplugging].
func (c *worldCluster) Unplug(_ context.Context, names ...string) error {
	return c.apply(timeline.Unplug, names)
}

func (c *worldCluster) Interrupt(_ context.Context, names ...string) error {
	return c.apply(timeline.Interrupt, names)
}

// Leave implements [harness.Leaving]. It lets no time pass, so the nodes end a moment later.
func (c *worldCluster) Leave(_ context.Context, nodes ...string) error {
	return c.apply(timeline.Leave, nodes)
}

func (c *worldCluster) Restart(ctx context.Context, names ...string) error {
	if err := c.apply(timeline.Restart, names); err != nil {
		return err
	}
	return c.awaitStarts(ctx, names)
}

// awaitStarts waits for processes that a script has started. A node that runs has started, even if the script's faults
// keep it from registering.
func (c *worldCluster) awaitStarts(ctx context.Context, names []string) error {
	if !c.settle(ctx, names) {
		if err := errors.Join(ctx.Err(), c.world.err); err != nil {
			return err
		}
	}
	if i := slices.IndexFunc(names, func(n string) bool { return !c.world.named[n].up }); i >= 0 {
		return fmt.Errorf("%s is not up within %v", names[i], settleLimit)
	}
	c.hearOf(names)
	return nil
}

// Add implements [harness.Growing].
func (c *worldCluster) Add(ctx context.Context, drops map[harness.Link]float64) error {
	w := c.world
	running := slices.DeleteFunc(w.Nodes(), func(n string) bool { return !w.Running(n) })
	h := w.addNode(len(w.Nodes()) + 1)
	for link, share := range drops {
		w.Drop(link.From, link.To, share)
	}
	h.seeds = running
	w.start(h)
	return c.awaitStarts(ctx, []string{h.name})
}

func (c *worldCluster) Pause(_ context.Context, names ...string) error {
	return c.apply(timeline.Pause, names)
}

func (c *worldCluster) Resume(_ context.Context, names ...string) error {
	return c.apply(timeline.Resume, names)
}

func (c *worldCluster) Partition(_ context.Context, groups ...[]string) error {
	if err := c.world.Apply(timeline.Action{Verb: timeline.Partition, Groups: groups}); err != nil {
		return err
	}
	c.hearAgain()
	return nil
}

// hearAgain makes Joined wait until all running nodes have heard of each other again. It
// is called when links are cut, because newer entries cannot pass the cut.
func (c *worldCluster) hearAgain() {
	clear(c.whole)
	for _, name := range c.world.Nodes() {
		c.since[name] = c.own(name)
	}
}

// unregistered stands for the generation of a process that has none yet. No entry is newer.
const unregistered = gossip.MaxGeneration

// hearOf makes Joined wait until all running nodes have heard of the nodes that were just started.
func (c *worldCluster) hearOf(started []string) {
	clear(c.whole)
	for _, name := range started {
		e := c.own(name)
		e.Heartbeat-- // so that its current entry already counts
		c.since[name] = e
	}
}

// own returns a node's digest entry about itself. Its generation is [unregistered] if name is not a node, or a node that
// has not registered yet.
func (c *worldCluster) own(name string) gossip.DigestEntry {
	e := gossip.DigestEntry{Generation: unregistered}
	if node := c.world.Node(name); node != nil {
		e, _ = node.Digest().Get(c.Address(name))
	}
	return e
}

// Drop implements [harness.Cutting].
func (c *worldCluster) Drop(_ context.Context, share float64, links ...harness.Link) error {
	if share < 0 || share > 1 {
		return fmt.Errorf("loss %g: want 0 to 1", share)
	}
	var ends []string
	for _, l := range links {
		ends = append(ends, l.From, l.To)
	}
	if err := c.world.checkNames(ends); err != nil {
		return err
	}
	for _, l := range links {
		c.world.Drop(l.From, l.To, share)
	}
	if share == 1 {
		c.hearAgain()
	}
	return nil
}

func (c *worldCluster) Loss(_ context.Context, share float64) error {
	if share < 0 || share > 1 {
		return fmt.Errorf("loss %g: want 0 to 1", share)
	}
	c.world.Loss(share)
	return nil
}

func (c *worldCluster) Heal(context.Context) error {
	c.world.Heal()
	return nil
}

func (c *worldCluster) apply(verb timeline.Verb, names []string) error {
	return c.world.Apply(timeline.Action{Verb: verb, Processes: names})
}

var errNoMonitor = errors.New("the monitor does not run")

func (c *worldCluster) Menu(_ context.Context, line string) error {
	return c.world.Apply(timeline.Action{Verb: timeline.Menu, Text: line})
}

func (c *worldCluster) MenuOutput(context.Context) (string, error) {
	return c.world.monitor.out.String(), nil
}

// asked returns the monitor, or errNoMonitor if the monitor does not run or is paused.
func (c *worldCluster) asked() (*core.Core, error) {
	if h := c.world.monitor; h.up && !h.paused {
		return h.monitor, nil
	}
	return nil, errNoMonitor
}

func (c *worldCluster) AliveDead(context.Context) (live, dead []gossip.Address, err error) {
	m, err := c.asked()
	if err != nil {
		return nil, nil, err
	}
	live, dead = m.AliveDead()
	return live, dead, nil
}

// Signs implements [harness.Sensing].
func (c *worldCluster) Signs(context.Context) ([]gossip.Address, error) {
	m, err := c.asked()
	if err != nil {
		return nil, err
	}
	var living []gossip.Address
	for _, n := range m.State().Nodes() {
		if !n.Missing {
			living = append(living, n.Address)
		}
	}
	return living, nil
}

func (c *worldCluster) SuspectMatrix(context.Context) ([][]int, error) {
	m, err := c.asked()
	if err != nil {
		return nil, err
	}
	rows := m.Matrix()
	matrix := make([][]int, len(rows))
	for i, row := range rows {
		matrix[i] = row.Cells(len(rows))
	}
	return matrix, nil
}

func (c *worldCluster) Mapping(context.Context) (map[gossip.Address]int, error) {
	m, err := c.asked()
	if err != nil {
		return nil, err
	}
	mapping := map[gossip.Address]int{}
	for i, n := range m.State().Nodes() {
		mapping[n.Address] = i
	}
	return mapping, nil
}

func (c *worldCluster) Results(context.Context) (text, records []byte, err error) {
	files := c.world.monitor.files
	return slices.Clone(files[results]), slices.Clone(files[resultLines]), nil
}

func (c *worldCluster) Joined(context.Context) (map[string][]string, error) {
	running := slices.DeleteFunc(c.world.Nodes(), func(n string) bool { return !c.world.named[n].up })
	ask := c.outdated
	if c.world.config.Alone() || catalog.Opaque(c.world.config.Protocol) {
		ask = c.strangers
	}
	missing := ask(running)
	// A restarted monitor must hear of the nodes again. Real clusters wait for that too, because they ask the monitor.
	if m, err := c.asked(); err == nil {
		for _, name := range running {
			h := c.world.named[name]
			if _, known := m.State().Node(h.address); !known && !h.paused && c.world.linked(h, c.world.monitor) {
				missing[harness.Monitor] = append(missing[harness.Monitor], name)
			}
		}
	}
	return missing, nil
}

// outdated returns, for each running node, the other nodes that it has not heard of recently.
func (c *worldCluster) outdated(running []string) map[string][]string {
	type wanted struct {
		since gossip.DigestEntry
		index int // in running
	}
	all := make([]wanted, len(running))
	for i, name := range running {
		if c.since[name].Generation == unregistered {
			c.hearOf([]string{name})
		}
		all[i] = wanted{c.since[name], i}
		all[i].since.Address = c.Address(name)
	}
	slices.SortFunc(all, func(a, b wanted) int { return cmp.Compare(a.since.Address, b.since.Address) }) // like digests
	missing, lacks := map[string][]string{}, make([]bool, len(running))
	var buffer gossip.Digest
	for _, name := range running {
		h := c.world.named[name]
		if c.whole[name] == h.life {
			continue
		}
		node := c.world.Node(name)
		if node == nil {
			missing[name] = without(running, name)
			continue
		}
		buffer = node.AppendDigest(buffer[:0])
		digest, count := buffer, 0
		for _, w := range all {
			for len(digest) > 0 && digest[0].Address != w.since.Address && digest[0].Address < w.since.Address {
				digest = digest[1:]
			}
			listed := len(digest) > 0 && digest[0].Address == w.since.Address
			if lacks[w.index] = !listed || !digest[0].NewerThan(w.since.Generation, w.since.Heartbeat); lacks[w.index] {
				count++
			}
			if listed {
				digest = digest[1:]
			}
		}
		if count == 0 {
			c.whole[name] = h.life
			continue
		}
		names := make([]string, 0, count)
		for i, other := range running {
			if lacks[i] {
				names = append(names, other)
			}
		}
		missing[name] = names
	}
	return missing
}

// Unsettled implements [harness.Cluster].
func (c *worldCluster) Unsettled(context.Context) (harness.Unrest, error) {
	unrest := harness.Unrest{Awaits: map[string]string{}}
	for _, name := range c.world.Nodes() {
		h := c.world.named[name]
		switch {
		case !h.up:
		case h.paused:
			unrest.Awaits[name] = "it is paused"
		default:
			if what := h.node.Awaits(); what != "" {
				unrest.Awaits[name] = what
			}
		}
	}
	return unrest, nil
}

func without(all []string, name string) []string {
	return slices.DeleteFunc(slices.Clone(all), func(n string) bool { return n == name })
}

// Close saves the flight records. There are no processes to end.
func (c *worldCluster) Close() error {
	r := c.record
	c.record = nil
	return r.save()
}
