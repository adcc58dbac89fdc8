// Package swim is a member of a group that detects failures by SWIM, with Lifeguard's local health.
//
// In each period a member pings one other. If no answer comes in time, it asks a few members to ping
// that one too. A member that answers nobody is suspected, and declared dead unless it refutes the
// suspicion. Pings and answers carry this news, so a member sends the same number of messages in a
// group of any size.
//
// The caller names the members, at the start or later. Two parts of a group that were cut off from each
// other for long consider each other dead for good, as in the papers, unless the caller sends a [Retry] now and
// then. A member that leaves says so, and nobody declares it dead.
//
// [Member.Step] takes an [Event] and the time, and returns [Effect]s. The package is pure: it has no
// clock, no network and no goroutines.
//
// Sources:
//   - A. Das, I. Gupta, A. Motivala: SWIM, scalable weakly-consistent infection-style process group
//     membership protocol, DSN 2002.
//   - A. Dadgar, J. Phillips, J. Currey: Lifeguard, local health awareness for more accurate failure
//     detection, DSN 2018, arXiv:1707.00788.
package swim

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"time"

	"gossiprpc/internal/gossip"
)

// Member is the state of one member. It is not safe for concurrent use.
type Member struct {
	config      Config
	random      *rand.Rand
	now         time.Time
	incarnation uint64 // of the member itself; it grows when the member refutes a suspicion
	health      int    // Lifeguard's local health multiplier less one; 0 is healthy
	peers       map[gossip.Address]*peer
	order       []*peer   // in which the peers are probed
	troubled    []*peer   // those that are not alive, sorted by address; most work concerns only them
	turn        int       // index in order of the next one
	number      int32     // of the last ping
	next        time.Time // when the next period begins; zero before the first
	probe       *probe
	favours     map[int32]indirectPing  // pings for other members, by their number
	retried     map[gossip.Address]bool // in the present turn of retries
	news        []rumour
	effects     []Effect
}

// peer is what a member knows of another one.
type peer struct {
	address     gossip.Address
	status      Status
	incarnation uint64
	suspicion   *suspicion // set while status is Suspect
	since       time.Time  // when the member learnt of status and incarnation
	heard       time.Time  // when its last message arrived while it was considered alive
	met         bool       // it was alive when the member already knew it
}

// New returns a member. Its first period begins with its first [Tick].
func New(c Config) (*Member, error) {
	if err := c.Validate(); err != nil {
		return nil, err
	}
	m := &Member{
		config: c, random: rand.New(rand.NewPCG(c.Random, 5)), peers: map[gossip.Address]*peer{},
		favours: map[int32]indirectPing{}, retried: map[gossip.Address]bool{}, incarnation: c.Incarnation,
	}
	for _, a := range slices.Sorted(slices.Values(c.Members)) {
		m.add(a, len(m.order))
	}
	for _, p := range m.peers {
		p.met = true
	}
	m.turn = len(m.order) // the first probe shuffles them
	return m, nil
}

// Step applies an event at the given time and returns the effects, in order.
func (m *Member) Step(now time.Time, e Event) []Effect {
	m.now = now
	switch e := e.(type) {
	case Receive:
		m.receive(e.From, e.Message)
	case Tick:
		m.tick()
	case Join:
		m.join(e.Members)
	case Meet:
		m.meet(e.Members)
	case Remove:
		m.forget(func(p *peer) bool { return p.address == e.Member })
	case Retry:
		m.retry(e.Strangers)
	case Leave:
		m.leave()
	}
	effects := m.effects
	m.effects = nil
	return effects
}

// add adds a member, which is probed at the given place of the order.
func (m *Member) add(a gossip.Address, place int) {
	if a != m.config.Self && m.peers[a] == nil {
		m.peers[a] = &peer{address: a}
		m.order = slices.Insert(m.order, place, m.peers[a])
	}
}

// setStatus changes the status of a peer, and keeps m.troubled up to date.
func (m *Member) setStatus(p *peer, to Status) {
	p.status = to
	at, listed := slices.BinarySearchFunc(m.troubled, p.address, func(p *peer, a gossip.Address) int {
		return cmp.Compare(p.address, a)
	})
	switch {
	case listed && to == Alive:
		m.troubled = slices.Delete(m.troubled, at, at+1)
	case !listed && to != Alive:
		m.troubled = slices.Insert(m.troubled, at, p)
	}
}

// join adds members, and tells who is not alive: that is no news any more, but new members do not know it. It
// leaves out what the member only knows from others. Otherwise each newcomer would tell the next one, and
// nobody could forget a dead member.
func (m *Member) join(members []gossip.Address) {
	for _, a := range members {
		m.add(a, m.turn+m.random.IntN(len(m.order)-m.turn+1))
	}
	if len(m.troubled) == 0 {
		return
	}
	// One pass in place of a call of spread for each: strangers can name thousands of members.
	m.news = slices.DeleteFunc(m.news, func(r rumour) bool {
		p := m.peers[r.Member]
		return p != nil && p.status != Alive && r.yields(p.standing())
	})
	for _, p := range m.order {
		if p.status != Alive && p.met && !m.longAgo(p, m.config.Forget/2) {
			m.news = append(m.news, rumour{Update: p.standing()})
		}
	}
}

func (m *Member) meet(members []Update) {
	for _, u := range members {
		if p := m.peers[u.Member]; p != nil && p.incarnation == 0 && p.status == Alive && u.Status == Alive {
			p.incarnation, p.met = u.Incarnation, true
		}
	}
}

// Living returns the other members that are considered alive, with their incarnations.
func (m *Member) Living() []Update {
	all := make([]Update, 0, len(m.order))
	for _, p := range m.order {
		if p.status == Alive {
			all = append(all, p.standing())
		}
	}
	return all
}

// longAgo reports whether a member has been dead, or has left, for at least d. It returns false if the member
// remembers for ever.
func (m *Member) longAgo(p *peer, d time.Duration) bool {
	return m.config.Forget > 0 && p.status >= Dead && m.now.Sub(p.since) >= d
}

// forget drops the members for which gone returns true.
func (m *Member) forget(gone func(*peer) bool) {
	m.troubled = slices.DeleteFunc(m.troubled, gone)
	for i, v := range slices.Backward(m.order) {
		if a := v.address; gone(v) {
			delete(m.peers, a)
			m.order = slices.Delete(m.order, i, i+1)
			if i < m.turn {
				m.turn--
			}
			if m.probe != nil && m.probe.target == a {
				m.probe = nil
			}
			m.effects = append(m.effects, Forgotten{Peer: a})
		}
	}
}

// standing returns the member's opinion of the peer.
func (p *peer) standing() Update {
	u := Update{Member: p.address, Status: p.status, Incarnation: p.incarnation}
	if p.suspicion != nil {
		u.From = p.suspicion.from[0]
	}
	return u
}

// Deadline returns when the next [Tick] is due.
func (m *Member) Deadline() time.Time {
	due := m.next
	if p := m.probe; p != nil && !p.asked {
		due = earlier(due, p.ask)
	}
	for _, f := range m.favours {
		if !f.told {
			due = earlier(due, f.tell)
		}
	}
	for _, p := range m.troubled {
		if p.suspicion != nil {
			due = earlier(due, m.ends(p.suspicion))
		}
	}
	return due
}

func earlier(a, b time.Time) time.Time {
	if b.Before(a) {
		return b
	}
	return a
}

// Status returns the member's opinion of another one.
func (m *Member) Status(of gossip.Address) Status {
	if p := m.peers[of]; p != nil {
		return p.status
	}
	return Alive
}

// Health returns Lifeguard's local health multiplier: 1 for a healthy member, and up to 9 for one
// that gets few answers.
func (m *Member) Health() int { return m.health + 1 }

func (m *Member) tick() {
	m.conclude()
	m.tellUnanswered()
	if p := m.probe; p != nil && !p.asked && !m.now.Before(p.ask) {
		m.askOthers(p)
	}
	if !m.now.Before(m.next) {
		m.judge()
		if old := func(p *peer) bool { return m.longAgo(p, m.config.Forget) }; slices.ContainsFunc(m.troubled, old) {
			m.forget(old)
		}
		m.begin()
	}
}

func (m *Member) receive(from gossip.Address, msg Message) {
	p := m.peers[from]
	if p == nil {
		return // not a member
	}
	if p.met = true; p.status == Alive {
		p.heard = m.now
	}
	for _, u := range msg.Updates {
		m.learn(u)
	}
	switch msg.Type {
	case Ping:
		m.send(from, Message{Type: Ack, Number: msg.Number})
	case PingRequest:
		m.pingFor(from, msg)
	case Ack:
		m.answered(from, msg.Number)
	case Nack:
		if m.probe != nil && m.probe.number == msg.Number {
			m.probe.nacks++
		}
	}
}

// leave tells some members that this one leaves. They tell the others. The message is an answer to no ping, and
// so needs none itself.
func (m *Member) leave() {
	m.news = []rumour{{Member: m.config.Self, Status: Left, Incarnation: m.incarnation}}
	others := m.alive("")
	for _, a := range others[:min(m.config.repeats(len(m.peers)+1), len(others))] {
		m.send(a, Message{Type: Ack})
	}
}

// send adds news to a message and sends it.
func (m *Member) send(to gossip.Address, msg Message) {
	msg.Updates = m.updatesFor(to)
	m.effects = append(m.effects, Send{To: to, Message: msg})
}
