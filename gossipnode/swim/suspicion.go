package swim

import (
	"math"
	"slices"
	"time"

	"gossiprpc/internal/gossip"
)

// suspicion is the time that a suspected member has to refute it.
type suspicion struct {
	began time.Time
	from  []gossip.Address // members that got no answer, without doubles
}

const (
	// patience is how much longer the time is if only one member suspects the other (Lifeguard's β).
	patience = 6
	// confirmations from other members make it as short as without Lifeguard (its K).
	confirmations = 3
)

// ends returns when a suspected member is declared dead. With Lifeguard this is late at first, since
// the member that suspects it may itself be slow. Each further member that suspects it brings the
// end nearer (Lifeguard, LHA-Suspicion).
func (m *Member) ends(s *suspicion) time.Time {
	shortest := m.config.shortest(len(m.peers) + 1)
	// All members can confirm but the suspected one and the first to suspect it.
	others := min(confirmations, len(m.peers)-1)
	if !m.config.Lifeguard || others < 1 {
		return s.began.Add(shortest)
	}
	confirmed := min(len(s.from)-1, others)
	share := math.Log(float64(confirmed+1)) / math.Log(float64(others+1))
	longer := float64(shortest) * (patience - 1) * (1 - share)
	return s.began.Add(shortest + time.Duration(longer))
}

// LongestSuspicion returns the most time that a suspected member gets to refute the suspicion.
func (m *Member) LongestSuspicion() time.Duration {
	return patience * m.config.shortest(len(m.peers)+1)
}

// conclude declares the members dead that have not refuted their suspicion in time.
func (m *Member) conclude() {
	for _, a := range m.suspected() {
		if p := m.peers[a]; !m.now.Before(m.ends(p.suspicion)) {
			m.learn(Update{Member: a, Status: Dead, Incarnation: p.incarnation})
		}
	}
}

func (m *Member) suspected() []gossip.Address {
	var all []gossip.Address
	for _, p := range m.troubled {
		if p.suspicion != nil {
			all = append(all, p.address)
		}
	}
	return all
}

// learn applies an update, and passes it on if it is new. The update with the higher incarnation wins.
// If they are equal, the worse status wins (SWIM, 4.2). In the paper death is final. Here a higher
// incarnation takes it back, because the verdict may have been wrong.
func (m *Member) learn(u Update) {
	if u.Member == m.config.Self {
		m.refute(u)
		return
	}
	p := m.peers[u.Member]
	if p == nil {
		return
	}
	newer := u.Incarnation > p.incarnation
	worse := u.Incarnation == p.incarnation && u.Status > p.status
	if !newer && !worse {
		if u.Status == Suspect && p.status == Suspect && u.Incarnation == p.incarnation {
			m.confirm(p.suspicion, u)
		}
		if p.status == Left && (u.Status == Suspect || u.Status == Dead) {
			m.spread(p.standing()) // the accuser has missed the departure, and the member cannot refute
		}
		return
	}
	changed := p.status != u.Status
	m.setStatus(p, u.Status)
	p.incarnation, p.suspicion, p.since = u.Incarnation, nil, m.now
	p.met = p.met || u.Status == Alive
	if u.Status == Suspect {
		p.suspicion = &suspicion{began: m.now, from: []gossip.Address{u.From}}
	}
	if changed {
		m.effects = append(m.effects, Changed{Peer: u.Member, Now: u.Status})
	}
	m.spread(u)
}

// confirm counts one more member that suspects the same one.
func (m *Member) confirm(s *suspicion, u Update) {
	if m.config.Lifeguard && len(s.from) <= confirmations && !slices.Contains(s.from, u.From) {
		s.from = append(s.from, u.From)
		m.spread(u)
	}
}

// refute answers a suspicion of the member itself with a higher incarnation. If the suspicion is older
// than that, somebody has missed the answer, and gets it again.
//
// The group may know a higher incarnation from the member's earlier process. The member adopts it, because the others
// would otherwise ignore its farewell.
func (m *Member) refute(u Update) {
	if u.Status == Alive {
		m.incarnation = max(m.incarnation, u.Incarnation)
		return
	}
	unrefuted := u.Incarnation >= m.incarnation
	if unrefuted {
		m.incarnation = u.Incarnation + 1
		m.feel(1)
	}
	m.spread(Update{Member: m.config.Self, Status: Alive, Incarnation: m.incarnation})
	if unrefuted && u.Status == Dead {
		m.pingSuspected()
	}
}

// pingSuspected tells each suspected member of the suspicion, so that it can refute it. A member that was declared dead
// may have been cut off. Its suspicions are then wrong, and the others do not pass them on.
func (m *Member) pingSuspected() {
	for _, a := range m.suspected() {
		m.number++
		m.send(a, Message{Type: Ping, Number: m.number})
	}
}
