package swim

import (
	"maps"
	"slices"
	"time"

	"gossiprpc/internal/gossip"
)

// probe is the question of one period: does the target answer?
type probe struct {
	target   gossip.Address
	number   int32     // of its ping
	ask      time.Time // when other members are asked
	asked    bool
	answered bool
	helpers  []gossip.Address // members that were asked
	nacks    int              // and have said that they got no answer
}

// indirectPing is a ping for another member, which waits for the answer.
type indirectPing struct {
	to     gossip.Address
	target gossip.Address
	number int32     // of that member's ping
	tell   time.Time // when it is told that no answer has come yet
	told   bool
	ends   time.Time
}

// begin starts a period. The members are probed in a random order, and in a new one after the last
// of them. So each is probed at least once in 2n - 1 periods (SWIM, 4.3).
func (m *Member) begin() {
	m.next = m.now.Add(m.scaled(m.config.Period))
	m.probe = nil
	for range 2 { // the rest of this order, and the next one
		for ; m.turn < len(m.order); m.turn++ {
			if target := m.order[m.turn].address; m.order[m.turn].status < Dead {
				m.turn++
				m.number++
				m.probe = &probe{target: target, number: m.number, ask: m.now.Add(m.scaled(m.config.Timeout))}
				m.send(target, Message{Type: Ping, Number: m.number})
				return
			}
		}
		m.random.Shuffle(len(m.order), func(i, k int) { m.order[i], m.order[k] = m.order[k], m.order[i] })
		m.turn = 0
	}
}

// scaled returns an interval, longer if the member doubts its own health (Lifeguard, LHA-Probe).
func (m *Member) scaled(d time.Duration) time.Duration { return d * time.Duration(m.Health()) }

// askOthers asks some members to ping the target, in case only the way to it is broken.
func (m *Member) askOthers(p *probe) {
	p.asked = true
	if p.answered {
		return
	}
	others := m.alive(p.target)
	for _, a := range others[:min(m.config.Indirect, len(others))] {
		p.helpers = append(p.helpers, a)
		m.send(a, Message{Type: PingRequest, Number: p.number, Target: p.target})
	}
}

// alive returns the members that are considered alive, without one, in random order.
func (m *Member) alive(without gossip.Address) []gossip.Address {
	var all []gossip.Address
	for _, p := range m.order {
		if p.address != without && p.status == Alive {
			all = append(all, p.address)
		}
	}
	m.random.Shuffle(len(all), func(i, k int) { all[i], all[k] = all[k], all[i] })
	return all
}

// pingFor pings a target for another member.
func (m *Member) pingFor(from gossip.Address, request Message) {
	if request.Target == m.config.Self || m.peers[request.Target] == nil {
		return
	}
	m.number++
	// The answer "none yet" comes before the asking member's period ends.
	m.favours[m.number] = indirectPing{
		to: from, target: request.Target, number: request.Number, told: !m.config.Lifeguard,
		tell: m.now.Add(m.config.Timeout * 4 / 5), ends: m.now.Add(m.config.Period),
	}
	m.send(request.Target, Message{Type: Ping, Number: m.number})
}

// answered handles an answer to a ping: the member's own, or one for another member. Only the target and the helpers
// may give it, because the target's name may lead to another member.
func (m *Member) answered(from gossip.Address, number int32) {
	p := m.probe
	if p != nil && p.number == number && !p.answered && (from == p.target || slices.Contains(p.helpers, from)) {
		p.answered = true
		m.feel(-1)
	}
	if f, ok := m.favours[number]; ok && from == f.target {
		delete(m.favours, number)
		m.send(f.to, Message{Type: Ack, Number: f.number})
	}
}

// tellUnanswered tells other members which of their targets have not answered yet. A member that asked, and
// does not hear even this, has reason to doubt itself.
func (m *Member) tellUnanswered() {
	if len(m.favours) == 0 {
		return
	}
	for _, number := range slices.Sorted(maps.Keys(m.favours)) {
		f := m.favours[number]
		if !f.told && !m.now.Before(f.tell) {
			f.told = true
			m.favours[number] = f
			m.send(f.to, Message{Type: Nack, Number: f.number})
		}
		if !m.now.Before(f.ends) {
			delete(m.favours, number)
		}
	}
}

// judge suspects the target of the period that ends now, if it has not answered.
func (m *Member) judge() {
	p := m.probe
	if p == nil || p.answered {
		return
	}
	m.feel(1 + len(p.helpers) - min(p.nacks, len(p.helpers)))
	of := m.peers[p.target]
	m.learn(Update{Member: p.target, Status: Suspect, Incarnation: of.incarnation, From: m.config.Self})
}

// worst is the largest value of the member's doubt in itself (Lifeguard, table 1).
const worst = 8

// Slowest is the largest value of [Member.Health], by which a member's intervals are multiplied.
const Slowest = worst + 1

// feel raises or lowers the member's doubt in its own health.
func (m *Member) feel(change int) {
	if m.config.Lifeguard {
		m.health = min(max(m.health+change, 0), worst)
	}
}

// retry pings one of the strangers and of the members that are considered dead. The ping tells a member so, and
// it refutes that. All get their turn before any is pinged again, so the few that run are found among many that are dead.
func (m *Member) retry(strangers []gossip.Address) {
	dead := slices.Clone(strangers)
	for _, p := range m.order {
		if p.status == Dead {
			dead = append(dead, p.address)
		}
	}
	due := slices.DeleteFunc(slices.Clone(dead), func(a gossip.Address) bool { return m.retried[a] })
	if len(due) == 0 {
		clear(m.retried)
		due = dead
	}
	if len(due) > 0 {
		to := due[m.random.IntN(len(due))]
		m.number++
		m.retried[to] = true
		m.send(to, Message{Type: Ping, Number: m.number})
	}
}
