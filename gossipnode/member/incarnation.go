package member

import (
	"fmt"
	"math/rand/v2"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/wire"
)

// incarnation is what the table knows of the latest process of a member.
type incarnation struct {
	generation int32
	met        time.Time // when the node first told of it
	value      wire.MetaValue
	certainty  metaCertainty
	told       int64     // version of this member's own value that the process has taken
	retry      time.Time // no exchange begins earlier
	// refused is set if its machine has refused the last call, so the process has probably crashed.
	refused bool
	// askedForMany is set if it has answered a question about more than fewValues processes.
	askedForMany bool
	// asking and telling are set while an exchange of that kind is under way. A question that hangs must not hold up
	// this member's last value before it leaves.
	asking, telling bool
}

// metaCertainty says how well the value of a process is known.
type metaCertainty uint8

const (
	missing metaCertainty = iota
	// Gossip may not tell two processes apart that started in the same second. So a value is tentative until its owner
	// has confirmed it a second after the first news. Only confirmed values are passed on.
	tentative
	confirmed
)

// The limits of exchanges under way. One answer can bring all missing values, so few questions are enough.
const (
	maxQuestions = 2
	maxExchanges = 16
)

// fewValues is the number of open values up to which a member asks each owner at once. If more are open after two
// answers about them, many members have started together, and each would tell only its own. The member then waits for a
// second. By that time the values can be confirmed, and spread like gossip.
const fewValues = 16

// metaCall is one call about metadata, which asks or tells.
type metaCall struct {
	peer, helper gossip.Address // the helper is empty if no other member runs
	with         *incarnation   // of the peer
	began        time.Time
	held         wire.MetaValue // the peer's value when the exchange began
	own          wire.MetaValue
	refused      bool          // the peer's machine has refused the call
	wanted       gossip.Digest // the processes to ask about; nil: the exchange tells
}

// setOwn records a new value of this member. Its version follows the clock, so that it also beats the values of a
// process that began in the same second.
func (t *memberTable) setOwn(meta string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.self.Meta != meta {
		t.self.Meta = meta
		t.self.value = wire.MetaValue{Version: max(t.self.value.Version+1, time.Now().UnixNano()), Meta: meta}
		signal(t.outOfStep)
	}
}

// runs reports whether the entry is of another member that runs, even if the program has not been told yet.
func (t *memberTable) runs(e *memberEntry) bool {
	return e != t.self && (e.Alive() || e.waiting.State != 0)
}

// dueExchanges begins the exchanges that are due. open reports whether any running member is out of step.
func (t *memberTable) dueExchanges() (due []metaCall, open bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	var running []string // in random order, so that members ask different peers
	var wanted gossip.Digest
	tentatives := 0
	for name, e := range t.members {
		if !t.runs(e) {
			continue
		}
		if e.certainty == tentative && e.askedForMany {
			tentatives++
		}
		if running = append(running, name); e.certainty != confirmed {
			wanted = append(wanted, gossip.DigestEntry{Address: gossip.Address(name), Generation: e.generation})
		}
	}
	wanted, now := gossip.NewDigest(wanted), time.Now()
	coldStart := len(wanted) > fewValues && tentatives >= maxQuestions
	for i, name := range running {
		p := t.members[name].incarnation
		asks := t.questions < maxQuestions && p.certainty != confirmed &&
			(p.settled(now) || p.certainty == missing && !coldStart)
		tells := p.told != t.self.value.Version
		open = open || tells || p.certainty != confirmed
		if now.Before(p.retry) {
			continue
		}
		x := metaCall{peer: gossip.Address(name), with: p, began: now, held: p.value, own: t.self.value}
		if len(running) > 1 {
			x.helper = gossip.Address(running[(i+1+rand.N(len(running)-1))%len(running)])
		}
		if tells && !p.telling && t.exchanges < maxExchanges {
			due, p.telling = append(due, x), true
			t.exchanges++
		}
		if asks && !p.asking && t.exchanges < maxExchanges {
			x.wanted = wanted
			due, p.asking = append(due, x), true
			t.exchanges++
			t.questions++
		}
	}
	return due, open
}

// settled reports whether no later process can have the same generation.
func (p *incarnation) settled(at time.Time) bool { return at.Sub(p.met) >= time.Second }

// ended records the end of an exchange. If a value is still missing after Fail, the program gets the news that has
// waited for it, with the last known metadata. A new member has none, so its news waits until a dead one would be
// suspected.
func (t *memberTable) ended(x metaCall, ok bool, timing protocol.Timing) {
	t.mu.Lock()
	defer t.mu.Unlock()
	p := x.with
	t.exchanges--
	p.refused = x.refused
	if x.wanted != nil {
		p.asking = false
		t.questions--
	} else if p.telling = false; ok {
		p.told = x.own.Version
	}
	if !ok {
		p.retry = time.Now().Add(timing.Gossip)
	}
	if e := t.members[string(x.peer)]; e != nil && e.waiting.State != 0 {
		mayBeDead := e.State == 0 && x.helper != "" // only a third member may have heard from it
		if waited := time.Since(e.met); waited >= timing.Fail && (!mayBeDead || waited >= 3*timing.Fail) {
			t.change(e, e.waiting)
		}
	}
	signal(t.outOfStep)
	signal(t.exchanged)
}

// answered records the values that a member has told, and reports whether that of the exchange's peer was taken.
func (t *memberTable) answered(x metaCall, by gossip.Address, values wire.MetaValues) (taken bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, w := range x.wanted {
		v, known := values[w.Address]
		e := t.members[string(w.Address)]
		if !known || e == nil || e.generation != w.Generation {
			continue
		}
		owner := w.Address == by
		e.askedForMany = e.askedForMany || owner && len(x.wanted) > fewValues
		// The owner's answer also replaces a higher version, which an earlier process of the same second has left.
		if v.Version >= e.value.Version || owner && by == x.peer && e.value == x.held {
			t.take(e, v)
		} else if !owner {
			continue
		}
		if !owner || e.settled(x.began) {
			e.certainty = confirmed
		}
		taken = taken || w.Address == x.peer
	}
	return taken
}

// update records a change that its owner has told.
func (t *memberTable) update(c wire.MetaChange) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	e := t.members[string(c.Owner)]
	if e == nil || e.generation < c.Generation {
		return fmt.Errorf("this process of %s is not known yet", c.Owner)
	}
	if e.generation == c.Generation && c.Version > e.value.Version {
		t.take(e, wire.MetaValue{Version: c.Version, Meta: c.Meta})
	}
	return nil
}

// take records a value. The program gets it now if the member runs, and else with the next event.
func (t *memberTable) take(e *memberEntry, v wire.MetaValue) {
	m := Member{Name: e.Name, State: Updated, Since: time.Now()}
	if e.certainty != missing && v != e.value && v.Version <= e.value.Version { // the member has restarted
		m.State, e.told = Returned, 0
	}
	e.value, e.certainty = v, max(e.certainty, tentative)
	switch {
	case e.waiting.State != 0:
		t.change(e, e.waiting)
	case e.Alive() && e.Meta != v.Meta:
		t.change(e, m)
	default:
		e.Meta = v.Meta
	}
}

// value returns this member's own value, or the confirmed one of another member's process.
func (t *memberTable) value(member gossip.Address, generation int32) (wire.MetaValue, bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	e := t.members[string(member)]
	if e == nil || e != t.self && (e.generation != generation || e.certainty != confirmed) {
		return wire.MetaValue{}, false
	}
	return e.value, true
}

// allTold reports whether all running members have taken this one's value.
func (t *memberTable) allTold() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, e := range t.members {
		if t.runs(e) && e.told != t.self.value.Version {
			return false
		}
	}
	return true
}
