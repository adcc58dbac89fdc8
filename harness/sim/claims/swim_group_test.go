package claims

import (
	"testing"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/swim"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
)

// swimGroup is a world whose nodes run bare members of package swim, as in the papers. All members know each other, and
// begin their periods at the same time.
type swimGroup struct {
	*sim.World
	members map[gossip.Address]*bareMember

	// changed and sent are called for the members' effects. Optional.
	changed func(about gossip.Address, now swim.Status)
	sent    func(from, to gossip.Address, m swim.Message)
}

func groupOf(t *testing.T, nodes int, seed uint64, lifeguard bool) *swimGroup {
	t.Helper()
	g := &swimGroup{members: map[gossip.Address]*bareMember{}}
	spec, _ := catalog.ByName("swim")
	c := sim.DefaultConfig(spec)
	c.Nodes, c.Seed, c.Judges, c.Spread = nodes, seed, harness.NodesAlone, 0
	c.Wrap = func(l sim.Life, _ machine.Machine) machine.Machine { return g.members[l.Self] }
	g.World = simtest.World(t, c)
	var all []gossip.Address
	for _, name := range g.Nodes() {
		all = append(all, g.Address(name))
	}
	for i, self := range all {
		s := swim.DefaultConfig(self, all)
		s.Lifeguard, s.Random = lifeguard, seed<<16+uint64(i)
		member, err := swim.New(s)
		if err != nil {
			t.Fatal(err)
		}
		g.members[self] = &bareMember{group: g, self: self, member: member}
	}
	return g
}

// choke holds back all messages to and from a member for d, while its timers go on.
func (g *swimGroup) choke(a gossip.Address, d time.Duration) {
	g.members[a].chokedUntil = g.Now().Add(d)
}

// bareMember is a member as the machine of a simulated process.
type bareMember struct {
	group       *swimGroup
	self        gossip.Address
	member      *swim.Member
	chokedUntil time.Time
	inbox       []swim.Event
	outbox      []swim.Send
}

func (m *bareMember) Deadline() (time.Time, bool) {
	if len(m.inbox)+len(m.outbox) > 0 && m.chokedUntil.Before(m.member.Deadline()) {
		return m.chokedUntil, true
	}
	return m.member.Deadline(), true
}

func (m *bareMember) Step(now time.Time, ev machine.Event) (effects []machine.Effect) {
	if called, ok := ev.(machine.Called); ok {
		r := called.Request.(machine.Message)
		m.inbox = append(m.inbox, swim.Receive{From: r.From, Message: r.Message.(swim.Message)})
		effects = append(effects, machine.Reply{})
	}
	choked := now.Before(m.chokedUntil)
	for ; !choked && len(m.inbox) > 0; m.inbox = m.inbox[1:] {
		m.step(now, m.inbox[0])
	}
	for !m.member.Deadline().After(now) {
		m.step(now, swim.Tick{})
	}
	for ; !choked && len(m.outbox) > 0; m.outbox = m.outbox[1:] {
		s := m.outbox[0]
		if m.group.sent != nil {
			m.group.sent(m.self, s.To, s.Message)
		}
		request := machine.Message{From: m.self, Message: s.Message}
		effects = append(effects, machine.Call{To: s.To, Request: request, Timeout: time.Second})
	}
	return effects
}

func (m *bareMember) step(now time.Time, ev swim.Event) {
	for _, effect := range m.member.Step(now, ev) {
		switch e := effect.(type) {
		case swim.Send:
			m.outbox = append(m.outbox, e)
		case swim.Changed:
			if m.group.changed != nil {
				m.group.changed(e.Peer, e.Now)
			}
		}
	}
}
