package swim

import (
	"slices"

	"gossiprpc/internal/gossip"
)

// rumour is an update that the member still passes on.
type rumour struct {
	Update
	sent int
}

// spread makes the next messages carry an update, in place of the same one and of older ones about the
// member.
func (m *Member) spread(u Update) {
	m.news = slices.DeleteFunc(m.news, func(r rumour) bool { return r.Member == u.Member && r.yields(u) })
	m.news = append(m.news, rumour{Update: u})
}

// yields reports whether an update about the same member takes the rumour's place.
func (r rumour) yields(to Update) bool {
	return r.Update == to || r.Incarnation < to.Incarnation || r.Status < to.Status
}

// updatesFor returns the updates for a message: the least repeated ones first (SWIM, 4.1).
func (m *Member) updatesFor(to gossip.Address) []Update {
	var all []Update
	if len(m.news) > 0 {
		all = make([]Update, 0, min(1+len(m.news), gossip.MaxUpdates))
	}
	if p := m.peers[to]; p != nil && (p.status >= Dead || p.status == Suspect && m.config.Lifeguard) {
		// The member itself has to know most of all, since only it can refute this (Lifeguard's buddy
		// system).
		all = append(all, p.standing())
	}
	slices.SortStableFunc(m.news, func(a, b rumour) int { return a.sent - b.sent })
	for i := range m.news {
		if len(all) == gossip.MaxUpdates {
			break
		}
		all = append(all, m.news[i].Update)
		m.news[i].sent++
	}
	limit := m.config.repeats(len(m.peers) + 1)
	m.news = slices.DeleteFunc(m.news, func(r rumour) bool { return r.sent >= limit })
	return all
}
