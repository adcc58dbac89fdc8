package chaos

import (
	"fmt"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/gossip"
)

// witness follows one life of a node from outside. It records which nodes this node has
// heard of, and when. For that it uses the messages that the node received, and the
// protocol's own definition of what counts.
type witness struct {
	life      uint32
	spec      protocol.Spec
	freshness protocol.Freshness
	timing    protocol.Timing
	self      gossip.Address
	version   map[gossip.Address]version
	heard     map[gossip.Address]time.Time // when the node last heard of a peer, by its own clocks
	direct    map[gossip.Address]time.Time // when the last message from the peer itself arrived
	suspected map[gossip.Address]bool
	reason    map[gossip.Address]protocol.Reason
	jumped    time.Time     // when the node's wall clock was last set
	ahead     time.Duration // offset of the wall clock at the last step
}

type version struct{ generation, heartbeat int32 }

func (v version) less(o version) bool {
	return v.generation < o.generation || v.generation == o.generation && v.heartbeat < o.heartbeat
}

func newWitness(s sim.Step, spec protocol.Spec, p Plan) *witness {
	return &witness{
		life: s.Life, spec: spec, freshness: p.Freshness, timing: p.Timing, self: s.Node.Self(), ahead: s.Wall.Sub(s.Now),
		version: map[gossip.Address]version{}, heard: map[gossip.Address]time.Time{}, direct: map[gossip.Address]time.Time{},
		suspected: map[gossip.Address]bool{}, reason: map[gossip.Address]protocol.Reason{},
	}
}

// step checks one step of the node.
func (w *witness) step(s sim.Step) error {
	if ahead := s.Wall.Sub(s.Now); ahead != w.ahead {
		w.jumped, w.ahead = s.Now, ahead
	}
	if r, ok := s.Event.(protocol.Receive); ok {
		w.hear(s.Now, r)
	}
	for _, effect := range s.Effects {
		var err error
		switch e := effect.(type) {
		case protocol.OpinionChanged:
			err = w.opinion(s.Now, e)
		case protocol.ReportVector:
			err = w.vector(s.Now, e.Vector)
		case protocol.Send:
			if e.To == w.self {
				err = fmt.Errorf("sends %s to itself", e.Message.Kind())
			}
		}
		if err != nil {
			return fmt.Errorf("%s: %w", s.Name, err)
		}
	}
	if _, received := s.Event.(protocol.Receive); !received && s.Node.Known() == len(w.version) {
		return nil // only messages bring versions
	}
	if err := w.versions(s.Node); err != nil {
		return fmt.Errorf("%s: %w", s.Name, err)
	}
	return nil
}

// hear records which nodes the node hears of by a message. It always hears of the sender.
// Where the protocol accepts hearsay, it also hears of nodes whose version has risen.
// scrr accepts hearsay only about nodes that it does not suspect.
func (w *witness) hear(now time.Time, r protocol.Receive) {
	if r.From == w.self {
		return
	}
	tell := func(a gossip.Address, v version) {
		was, known := w.version[a]
		switch {
		case a == w.self:
		case !known:
			if _, learnt := w.heard[a]; !learnt {
				w.heard[a] = now
			}
		case was.less(v) && a != r.From && w.spec.Hearsay(w.suspected[a]):
			w.heard[a] = now
		}
	}
	states := func(m gossip.StateMap) {
		for _, e := range m {
			tell(e.Address, version{e.Generation, e.Heartbeat})
		}
	}
	switch m := r.Message.(type) {
	case gossip.Gossip:
		for _, e := range m.Digest {
			tell(e.Address, version{e.Generation, e.Heartbeat})
		}
	case gossip.Matrix:
		for _, e := range m.Digest {
			tell(e.Address, version{e.Generation, e.Heartbeat})
		}
	case gossip.Syn:
		for _, e := range m.Digest {
			tell(e.Address, version{e.Generation, e.Heartbeat})
		}
	case gossip.Ack:
		states(m.States)
	case gossip.Ack2:
		states(m.States)
	}
	w.heard[r.From], w.direct[r.From] = now, now
}

// opinion checks a changed opinion against what the node has heard.
func (w *witness) opinion(now time.Time, e protocol.OpinionChanged) error {
	age := now.Sub(w.heard[e.Peer])
	switch {
	case w.suspected[e.Peer] == e.Suspected:
		return fmt.Errorf("says twice that %s is suspected: %v", e.Peer, e.Suspected)
	case e.Peer == w.self:
		return fmt.Errorf("suspects itself")
	case !e.Suspected && age != 0:
		return fmt.Errorf("no longer suspects %s, although it last heard of it %v ago", e.Peer, age)
	case e.Suspected && e.Reason == protocol.Silent && now.Sub(w.counted(e.Peer)) < w.timing.Fail:
		return fmt.Errorf("suspects %s, although it heard of it %v ago, within T_fail", e.Peer, age)
	case e.Suspected && e.Reason == protocol.MissedSlot:
		if err := w.slot(now, e.Peer); err != nil {
			return err
		}
	}
	w.suspected[e.Peer], w.reason[e.Peer] = e.Suspected, e.Reason
	return nil
}

// counted returns the time from which the node must count its last news of a peer.
// Messages from the peer itself count from their arrival. With freshness by emission,
// relayed news may count from an earlier time than its arrival.
func (w *witness) counted(a gossip.Address) time.Time {
	if w.freshness == protocol.Emission {
		return w.direct[a]
	}
	return w.heard[a]
}

// slot checks a suspicion because of a missed slot. The judged slot is two rounds old,
// and a message that is one round early or late counts. So there must have been no
// message for at least two whole intervals.
//
// Rounds follow the wall clock. Shortly after the clock was set, slot checks nothing.
func (w *witness) slot(now time.Time, peer gossip.Address) error {
	if !w.spec.Slots {
		return fmt.Errorf("suspects %s for a missed slot, but its protocol has no slots", peer)
	}
	if !w.jumped.IsZero() && now.Sub(w.jumped) < 5*w.timing.Gossip {
		return nil
	}
	if since := now.Sub(w.direct[peer]); since < 2*w.timing.Gossip {
		return fmt.Errorf("suspects %s for a missed slot, though it had a message of its own %v ago", peer, since)
	}
	return nil
}

// vector checks a report. A suspected node must have been silent for T_fail or have
// missed its slot. The reporting node must have heard of every other node within T_fail.
func (w *witness) vector(now time.Time, v gossip.FaultVector) error {
	for _, c := range v {
		if c.Address == w.self {
			if c.Suspected {
				return fmt.Errorf("reports itself suspected")
			}
			continue
		}
		heard, known := w.heard[c.Address]
		age := now.Sub(heard)
		switch {
		case !known:
			return fmt.Errorf("reports on %s, although it has never heard of it", c.Address)
		case c.Suspected && now.Sub(w.counted(c.Address)) < w.timing.Fail && w.reason[c.Address] != protocol.MissedSlot:
			return fmt.Errorf("reports %s as suspected, although it heard of it %v ago", c.Address, age)
		case !c.Suspected && age >= w.timing.Fail:
			return fmt.Errorf("reports %s as not suspected, although it last heard of it %v ago", c.Address, age)
		case c.Suspected != w.suspected[c.Address]:
			return fmt.Errorf("reports %s suspected %v, its opinion is %v", c.Address, c.Suspected, w.suspected[c.Address])
		}
	}
	return nil
}

// versions checks that no known version has gone back, and that no node was forgotten: no run lasts a day.
func (w *witness) versions(n *protocol.Node) error {
	for e := range n.Endpoints() {
		v := version{e.Generation, e.Heartbeat}
		if was, ok := w.version[e.Address]; ok && v.less(was) {
			return fmt.Errorf("its version of %s went back from %v to %v", e.Address, was, v)
		}
		w.version[e.Address] = v
		if _, ok := w.heard[e.Address]; !ok {
			return fmt.Errorf("knows %s, although no message has mentioned it", e.Address)
		}
	}
	if n.Known() != len(w.version) {
		return fmt.Errorf("knows only %d of the %d nodes that it knew", n.Known(), len(w.version))
	}
	return nil
}
