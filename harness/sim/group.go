package sim

import (
	"fmt"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/swim"
	"gossiprpc/harness"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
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

// Group is a [World] whose nodes run bare members of package swim, with any settings. They exchange single messages,
// without connections. For SWIM as nodes run it, use a World with the protocol swim.
type Group struct {
	world   *World
	members map[gossip.Address]*groupMemberMachine
	names   []gossip.Address
	hooks   GroupHooks
}

// GroupHooks are callbacks for the events of a group. Each may be nil.
type GroupHooks struct {
	Changed func(at time.Duration, observer, member gossip.Address, now swim.Status)
	Sent    func(from, to gossip.Address, m swim.Message)
}

// NewGroup returns a group at virtual time 0. All members know each other.
func NewGroup(c GroupConfig, hooks GroupHooks) (*Group, error) {
	if c.Nodes < 1 || c.Loss < 0 || c.Loss > 1 {
		return nil, fmt.Errorf("group of %d nodes with loss %g: want 1 node or more, and a loss from 0 to 1", c.Nodes, c.Loss)
	}
	g := &Group{members: map[gossip.Address]*groupMemberMachine{}, hooks: hooks}
	spec, _ := catalog.ByName("swim")
	config := DefaultConfig(spec)
	config.Nodes, config.Seed, config.Peers = c.Nodes, c.Seed, Network{Delay: c.Delay, Loss: c.Loss}
	config.Judges, config.Spread = harness.NodesAlone, 0
	config.Wrap = func(l Life, _ machine.Machine) machine.Machine { return g.members[l.Self] }
	var err error
	if g.world, err = New(config); err != nil {
		return nil, err
	}
	w := g.world
	for _, name := range w.Nodes() {
		g.names = append(g.names, w.Address(name))
	}
	for i, a := range g.names {
		s := c.Swim
		s.Self, s.Members, s.Random = a, g.names, c.Seed<<16+uint64(i)
		m := &groupMemberMachine{group: g, host: w.addressed[a]}
		if m.member, err = swim.New(s); err != nil {
			return nil, err
		}
		g.members[a] = m
		begins := time.Duration(0)
		if !c.Together {
			begins = w.draws.N(s.Period)
		}
		w.At(begins, m.wake)
	}
	w.RunUntil(func() bool { return w.hosts[len(w.hosts)-1].up }, 0)
	return g, nil
}

// Names lists the members in the order of their numbers.
func (g *Group) Names() []gossip.Address { return g.names }

// Elapsed returns the virtual time since the beginning.
func (g *Group) Elapsed() time.Duration { return g.world.Elapsed() }

// At schedules do for virtual time t, or for now if t has passed.
func (g *Group) At(t time.Duration, do func()) { g.world.At(t, do) }

// Run lets virtual time d pass.
func (g *Group) Run(d time.Duration) { g.world.Run(d) }

// Kill ends a member at once.
func (g *Group) Kill(a gossip.Address) { g.world.Kill(g.members[a].host.name) }

// Stall stops a member for d, as [World.Stall] does.
func (g *Group) Stall(a gossip.Address, d time.Duration) { g.world.Stall(g.members[a].host.name, d) }

// Pause stops a member until [Group.Resume].
func (g *Group) Pause(a gossip.Address) { g.world.Pause(g.members[a].host.name) }

// Resume continues a member that was paused.
func (g *Group) Resume(a gossip.Address) { g.world.Resume(g.members[a].host.name) }

// Choke holds back all messages to and from a member for d, while its timers go on. A program does so
// whose network code gets too little processor time.
func (g *Group) Choke(a gossip.Address, d time.Duration) {
	if m := g.members[a]; !m.choked {
		m.choked = true
		g.At(g.Elapsed()+d, func() { m.choked = false; m.wake() })
	}
}

// groupMemberMachine is a member as the machine of a host.
type groupMemberMachine struct {
	group         *Group
	host          *host
	member        *swim.Member
	begun, choked bool
	inbox         []swim.Event
	outbox        []swim.Send
}

func (m *groupMemberMachine) wake() { m.group.world.deliver(m.host, 1, machine.Tick{}) }

func (m *groupMemberMachine) Deadline() (time.Time, bool) { return m.member.Deadline(), m.begun }

func (m *groupMemberMachine) Step(now time.Time, ev machine.Event) (effects []machine.Effect) {
	if called, ok := ev.(machine.Called); ok {
		r := called.Request.(machine.Message)
		m.inbox = append(m.inbox, swim.Receive{From: r.From, Message: r.Message.(swim.Message)})
	} else if ev != (machine.Tick{}) {
		return nil
	}
	m.begun = true
	for ; !m.choked && len(m.inbox) > 0; m.inbox = m.inbox[1:] {
		m.step(now, m.inbox[0])
	}
	for !m.member.Deadline().After(now) {
		m.step(now, swim.Tick{})
	}
	for w := m.group.world; !m.choked && len(m.outbox) > 0; m.outbox = m.outbox[1:] {
		s := m.outbox[0]
		if sent := m.group.hooks.Sent; sent != nil {
			sent(m.host.address, s.To, s.Message)
		}
		to := w.addressed[s.To]
		m.host.kept[to.id] = connection{life: to.life, used: w.now} // so the call needs no set-up
		request := machine.Message{From: m.host.address, Message: s.Message}
		effects = append(effects, machine.Call{To: s.To, Request: request, Timeout: time.Second})
	}
	return effects
}

func (m *groupMemberMachine) step(now time.Time, ev swim.Event) {
	for _, effect := range m.member.Step(now, ev) {
		switch e := effect.(type) {
		case swim.Send:
			m.outbox = append(m.outbox, e)
		case swim.Changed:
			if changed := m.group.hooks.Changed; changed != nil {
				changed(m.group.Elapsed(), m.host.address, e.Peer, e.Now)
			}
		}
	}
}
