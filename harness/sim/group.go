package sim

import (
	"fmt"
	"math/rand/v2"
	"time"

	"gossiprpc/gossipnode/swim"
	"gossiprpc/internal/gossip"
)

// GroupConfig holds the settings of a [Group].
type GroupConfig struct {
	Swim     swim.Config // of all members; Self, Members and Random are set for each
	Nodes    int
	Seed     uint64
	Delay    Delay
	Loss     float64 // share of messages that are lost
	Together bool    // all members begin their periods at the same time
}

// Group is a cluster of SWIM members in virtual time, as [World] is one of nodes. The members exchange
// single messages, without connections. A Group belongs to one goroutine.
type Group struct {
	config  GroupConfig
	now     int64
	queue   queue
	random  *rand.Rand // for the network
	draws   *rand.Rand // for everything else
	members map[gossip.Address]*groupMember
	names   []gossip.Address
	hooks   GroupHooks
}

// GroupHooks are callbacks for the events of a group. Each may be nil.
type GroupHooks struct {
	Changed func(at time.Duration, observer, member gossip.Address, now swim.Status)
	Sent    func(from, to gossip.Address, m swim.Message)
}

// groupMember is a member and the process that it runs in.
type groupMember struct {
	machine *swim.Member
	self    gossip.Address
	up      bool
	stalled bool           // it does nothing
	choked  bool           // its timers run, but its messages wait
	inbox   []swim.Receive // messages that came while it was stalled or choked
	outbox  []swim.Send
	tickAt  int64 // virtual time of the only valid tick in the queue
}

// NewGroup returns a group at virtual time 0. All members know each other.
func NewGroup(c GroupConfig, hooks GroupHooks) (*Group, error) {
	if c.Nodes < 1 || c.Loss < 0 || c.Loss > 1 {
		return nil, fmt.Errorf("group of %d nodes with loss %g: want 1 node or more, and a loss from 0 to 1", c.Nodes, c.Loss)
	}
	if err := c.Delay.validate(); err != nil {
		return nil, err
	}
	g := &Group{
		config: c, random: rand.New(rand.NewPCG(c.Seed, 1)), draws: rand.New(rand.NewPCG(c.Seed, 2)),
		members: map[gossip.Address]*groupMember{}, hooks: hooks,
	}
	for i := range c.Nodes {
		g.names = append(g.names, gossip.Address(fmt.Sprintf("node%d:%d", i+1, gossip.DefaultPort)))
	}
	for i, a := range g.names {
		s := c.Swim
		s.Self, s.Members, s.Random = a, g.names, c.Seed<<16+uint64(i)
		machine, err := swim.New(s)
		if err != nil {
			return nil, err
		}
		m := &groupMember{machine: machine, self: a, up: true}
		g.members[a] = m
		begins := int64(0)
		if !c.Together {
			begins = g.draws.Int64N(int64(s.Period))
		}
		g.tickFor(m, begins)
	}
	return g, nil
}

// Names lists the members in the order of their numbers.
func (g *Group) Names() []gossip.Address { return g.names }

// Elapsed returns the virtual time since the beginning.
func (g *Group) Elapsed() time.Duration { return time.Duration(g.now) }

// At schedules do for virtual time t, or for now if t has passed.
func (g *Group) At(t time.Duration, do func()) {
	g.queue.push(event{at: max(int64(t), g.now), do: do})
}

// Run lets virtual time d pass.
func (g *Group) Run(d time.Duration) {
	end := g.now + int64(d)
	for len(g.queue.heap) > 0 && g.queue.heap[0].at <= end {
		e := g.queue.pop()
		g.now = e.at
		e.do()
	}
	g.now = end
}

// Kill ends a member at once.
func (g *Group) Kill(a gossip.Address) { g.members[a].up = false }

// Stall stops a member for d, as [World.Stall] does.
func (g *Group) Stall(a gossip.Address, d time.Duration) {
	if m := g.members[a]; m.up && !m.stalled {
		g.Pause(a)
		g.At(g.Elapsed()+d, func() { g.Resume(a) })
	}
}

// Pause stops a member until [Group.Resume].
func (g *Group) Pause(a gossip.Address) { g.members[a].stalled = true }

// Resume continues a member that was paused.
func (g *Group) Resume(a gossip.Address) {
	m := g.members[a]
	m.stalled = false
	if g.draws.IntN(2) == 0 { // either the expired timers come first, or the waiting messages
		g.step(m, swim.Tick{})
	}
	g.release(m)
}

// Choke holds back all messages to and from a member for d, while its timers go on. A program does so
// whose network code gets too little processor time.
func (g *Group) Choke(a gossip.Address, d time.Duration) {
	m := g.members[a]
	if !m.up || m.choked {
		return
	}
	m.choked = true
	g.At(g.Elapsed()+d, func() {
		m.choked = false
		g.release(m)
	})
}

// release lets the waiting messages through. Those of a member that has died meanwhile are lost.
func (g *Group) release(m *groupMember) {
	if !m.up {
		return
	}
	inbox, outbox := m.inbox, m.outbox
	m.inbox, m.outbox = nil, nil
	for _, s := range outbox {
		g.send(m, s)
	}
	for _, r := range inbox {
		g.step(m, r)
	}
	g.step(m, swim.Tick{})
}

// step hands an event to a member that runs, and carries out the effects.
func (g *Group) step(m *groupMember, e swim.Event) {
	if !m.up {
		return
	}
	for _, effect := range m.machine.Step(time.Unix(0, g.now).UTC(), e) {
		switch e := effect.(type) {
		case swim.Send:
			g.send(m, e)
		case swim.Changed:
			if g.hooks.Changed != nil {
				g.hooks.Changed(g.Elapsed(), m.self, e.Peer, e.Now)
			}
		}
	}
	g.tickFor(m, m.machine.Deadline().UnixNano())
}

func (g *Group) tickFor(m *groupMember, at int64) {
	at = max(at, g.now)
	if at == m.tickAt && at > g.now {
		return
	}
	m.tickAt = at
	g.queue.push(event{at: at, do: func() {
		if m.tickAt == at && !m.stalled {
			g.step(m, swim.Tick{})
		}
	}})
}

func (g *Group) send(from *groupMember, s swim.Send) {
	if from.choked {
		from.outbox = append(from.outbox, s)
		return
	}
	if g.hooks.Sent != nil {
		g.hooks.Sent(from.self, s.To, s.Message)
	}
	if g.config.Loss > 0 && g.random.Float64() < g.config.Loss {
		return
	}
	to, r := g.members[s.To], swim.Receive{From: from.self, Message: s.Message}
	g.queue.push(event{at: g.now + g.config.Delay.draw(g.random), do: func() {
		if to.stalled || to.choked {
			to.inbox = append(to.inbox, r)
			return
		}
		g.step(to, r)
	}})
}
