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
	all = m.appendMissedDepartures(all, m.peers[to])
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

// appendMissedDepartures adds the members that have left since the last message of a peer that is suspected or dead.
// The peer may have been cut off until the news had died out, and a member that has left cannot refute its suspicion.
// Half of a message stays free for the news.
func (m *Member) appendMissedDepartures(all []Update, to *peer) []Update {
	if to == nil || to.status != Suspect && to.status != Dead {
		return all
	}
	var missed []*peer
	for _, p := range m.troubled {
		if p.status == Left && p.met && p.since.After(to.heard.Add(-m.config.Period)) && !m.longAgo(p, m.config.Forget/2) {
			missed = append(missed, p)
		}
	}
	slices.SortStableFunc(missed, func(a, b *peer) int { return a.since.Compare(b.since) }) // it suspects these first
	for _, p := range missed[:min(len(missed), gossip.MaxUpdates/2)] {
		all = append(all, p.standing())
	}
	return all
}
