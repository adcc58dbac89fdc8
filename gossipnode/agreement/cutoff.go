package agreement

import (
	"time"

	"gossiprpc/internal/gossip"
)

// With [Config.Quiet] a node that is cut off says so in its row: it has no opinion of itself, and none of the failed.
// The members that such a row suspects therefore still count.

// newFor is how long, in T_fail, a process may not know yet that it is cut off.
const newFor = 8

// omits reports whether the node's row leaves a member out to say that the node is cut off.
func (s *State) omits(m *member) bool {
	return s.config.Quiet && s.cutOff && (m.address == s.config.Self || m.status == Dead && m.silence.accusing)
}

// inherit makes a new process count the members that its peers miss, if all its older peers are cut off. Otherwise
// restarts would turn a minority into a whole cluster.
func (s *State) inherit(self *member) {
	isNew := func(m *member) bool { return time.Duration(m.row)*s.config.Heartbeat < newFor*s.config.Fail }
	if !s.config.Quiet || !isNew(self) {
		return
	}
	var cutOff []*member
	for _, by := range s.sorted {
		switch {
		case by == self || !by.counted():
		case !by.opinions.vouches(by.address):
			cutOff = append(cutOff, by)
		case !isNew(by):
			return
		}
	}
	for _, by := range cutOff {
		for _, m := range s.sorted {
			missed := m.life == nameOnly && m.hasColumn() && by.opinions.suspects(m.address)
			if missed && s.now.Sub(m.statusSince) >= s.config.Fail {
				m.life, m.silence = proven, silence{since: s.now, accusing: true}
				s.change(m, Suspicion, Event{Kind: Suspected})
			}
		}
	}
}

// Lost reports whether the node is cut off, and has called a member in vain for longer than any verdict waits.
// The member still counts, but no longer keeps the node from being calm.
func (s *State) Lost(a gossip.Address) bool {
	return s.cutOff && s.members[a] != nil && s.lost(s.members[a])
}

func (s *State) lost(m *member) bool {
	return s.config.Quiet && s.cutOff && m.active() && s.silentFor(m) >= s.config.Stall+2*s.config.Fail
}
