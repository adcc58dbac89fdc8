package chaos

import (
	"fmt"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/detector"
	"gossiprpc/gossipnode/process"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/gossip"
)

// nodeInvariantChecker follows one life of a node from outside. It records which nodes this node has
// heard of, and when. For that it uses the messages that the node received, and the
// protocol's own definition of what counts.
type nodeInvariantChecker struct {
	life      uint32
	spec      protocol.Spec
	freshness protocol.Freshness
	timing    protocol.Timing
	least     time.Duration // silence before a suspicion
	most      time.Duration // silence without one
	self      gossip.Address
	version   map[gossip.Address]heartbeatVersion
	heard     map[gossip.Address]time.Time // when the node last heard of a peer, by its own clocks
	direct    map[gossip.Address]time.Time // when the last message from the peer itself arrived
	suspected map[gossip.Address]bool
	reason    map[gossip.Address]protocol.Reason
	jumped    time.Time     // when the node's wall clock was last set
	ahead     time.Duration // offset of the wall clock at the last step
}

type heartbeatVersion struct{ generation, heartbeat int32 }

func (v heartbeatVersion) less(o heartbeatVersion) bool {
	return v.generation < o.generation || v.generation == o.generation && v.heartbeat < o.heartbeat
}

func newNodeInvariantChecker(s sim.Step, p catalog.Parameters) *nodeInvariantChecker {
	if p.Detector.Rule == detector.Phi { // any news counts
		p.Protocol.Hearsay = func(bool) bool { return true }
	}
	return &nodeInvariantChecker{
		least: p.Detector.New(p.Timing.Fail).Least(), most: p.Detector.Longest(p.Timing.Fail),
		life: s.Life, spec: p.Protocol, freshness: p.Freshness, timing: p.Timing, self: s.Node.Self(),
		ahead: s.Wall.Sub(s.Now), version: map[gossip.Address]heartbeatVersion{},
		heard: map[gossip.Address]time.Time{}, direct: map[gossip.Address]time.Time{},
		suspected: map[gossip.Address]bool{}, reason: map[gossip.Address]protocol.Reason{},
	}
}

// step checks one step of the node.
func (au *nodeInvariantChecker) step(s sim.Step) error {
	if ahead := s.Wall.Sub(s.Now); ahead != au.ahead {
		au.jumped, au.ahead = s.Now, ahead
	}
	if r, ok := s.Event.(protocol.Receive); ok {
		au.hear(s.Now, r)
	}
	for _, effect := range s.Effects {
		var err error
		switch e := effect.(type) {
		case protocol.OpinionChanged:
			err = au.opinion(s.Now, e)
		case protocol.ReportVector:
			err = au.vector(s.Now, e.Vector)
		case protocol.Send:
			if e.To == au.self {
				err = fmt.Errorf("sends %s to itself", e.Message.Kind())
			}
		}
		if err != nil {
			return fmt.Errorf("%s: %w", s.Name, err)
		}
	}
	if _, received := s.Event.(protocol.Receive); !received && s.Node.Known() == len(au.version) {
		return nil // only messages bring versions
	}
	if err := au.versions(s.Node); err != nil {
		return fmt.Errorf("%s: %w", s.Name, err)
	}
	return nil
}

// hear records which nodes the node hears of by a message. It always hears of the sender.
// Where the protocol accepts hearsay, it also hears of nodes whose version has risen.
// scrr accepts hearsay only about nodes that it does not suspect.
func (au *nodeInvariantChecker) hear(now time.Time, r protocol.Receive) {
	if r.From == au.self {
		return
	}
	tell := func(a gossip.Address, v heartbeatVersion) {
		was, known := au.version[a]
		switch {
		case a == au.self:
		case !known:
			if _, learnt := au.heard[a]; !learnt {
				au.heard[a] = now
			}
		case was.less(v) && a != r.From && au.spec.Hearsay(au.suspected[a]):
			au.heard[a] = now
		}
	}
	states := func(m gossip.StateMap) {
		for _, e := range m {
			tell(e.Address, heartbeatVersion{e.Generation, e.Heartbeat})
		}
	}
	digest := func(d gossip.Digest) {
		for _, e := range d {
			tell(e.Address, heartbeatVersion{e.Generation, e.Heartbeat})
		}
	}
	switch m := r.Message.(type) {
	case gossip.Gossip:
		digest(m.Digest)
	case gossip.Matrix:
		digest(m.Digest)
	case gossip.Syn:
		digest(m.Digest)
	case gossip.Ack:
		states(m.States)
	case gossip.Ack2:
		states(m.States)
	}
	au.heard[r.From], au.direct[r.From] = now, now
}

// opinion checks a changed opinion against what the node has heard.
func (au *nodeInvariantChecker) opinion(now time.Time, e protocol.OpinionChanged) error {
	age := now.Sub(au.heard[e.Peer])
	switch {
	case au.suspected[e.Peer] == e.Suspected:
		return fmt.Errorf("says twice that %s is suspected: %v", e.Peer, e.Suspected)
	case e.Peer == au.self:
		return fmt.Errorf("suspects itself")
	case !e.Suspected && age != 0:
		return fmt.Errorf("no longer suspects %s, although it last heard of it %v ago", e.Peer, age)
	case e.Suspected && e.Reason == protocol.Silent && now.Sub(au.counted(e.Peer)) < au.least:
		return fmt.Errorf("suspects %s, although it heard of it %v ago, within T_fail", e.Peer, age)
	case e.Suspected && e.Reason == protocol.MissedSlot:
		if err := au.slot(now, e.Peer); err != nil {
			return err
		}
	}
	au.suspected[e.Peer], au.reason[e.Peer] = e.Suspected, e.Reason
	return nil
}

// counted returns the time from which the node must count its last news of a peer.
// Messages from the peer itself count from their arrival. With freshness by emission,
// relayed news may count from an earlier time than its arrival.
func (au *nodeInvariantChecker) counted(a gossip.Address) time.Time {
	if au.freshness == protocol.Emission {
		return au.direct[a]
	}
	return au.heard[a]
}

// slot checks a suspicion because of a missed slot. The judged slot is two rounds old,
// and a message that is one round early or late counts. So there must have been no
// message for at least two whole intervals.
//
// Rounds follow the wall clock. Shortly after the clock was set, slot checks nothing.
func (au *nodeInvariantChecker) slot(now time.Time, peer gossip.Address) error {
	if catalog.StyleOf(au.spec) != catalog.SequenceCheck {
		return fmt.Errorf("suspects %s for a missed slot, but its protocol has no slots", peer)
	}
	if !au.jumped.IsZero() && now.Sub(au.jumped) < 5*au.timing.Gossip {
		return nil
	}
	if since := now.Sub(au.direct[peer]); since < 2*au.timing.Gossip {
		return fmt.Errorf("suspects %s for a missed slot, though it had a message of its own %v ago", peer, since)
	}
	return nil
}

// vector checks a report. A suspected node must have been silent for T_fail or have
// missed its slot. The reporting node must have heard of every other node within T_fail.
func (au *nodeInvariantChecker) vector(now time.Time, v gossip.FaultVector) error {
	for _, c := range v {
		if c.Address == au.self {
			if c.Suspected {
				return fmt.Errorf("reports itself suspected")
			}
			continue
		}
		heard, known := au.heard[c.Address]
		age := now.Sub(heard)
		switch {
		case !known:
			return fmt.Errorf("reports on %s, although it has never heard of it", c.Address)
		case c.Suspected && now.Sub(au.counted(c.Address)) < au.least &&
			au.reason[c.Address] != protocol.MissedSlot:
			return fmt.Errorf("reports %s as suspected, although it heard of it %v ago", c.Address, age)
		case !c.Suspected && age >= au.most:
			return fmt.Errorf("reports %s as not suspected, although it last heard of it %v ago", c.Address, age)
		case c.Suspected != au.suspected[c.Address]:
			return fmt.Errorf("reports %s suspected %v, its opinion is %v", c.Address, c.Suspected, !c.Suspected)
		}
	}
	return nil
}

// versions checks that no known version has gone back, and that no node was forgotten: no run lasts a day.
func (au *nodeInvariantChecker) versions(n *process.Node) error {
	for e := range n.Endpoints() {
		v := heartbeatVersion{e.Generation, e.Heartbeat}
		if was, ok := au.version[e.Address]; ok && v.less(was) {
			return fmt.Errorf("its version of %s went back from %v to %v", e.Address, was, v)
		}
		au.version[e.Address] = v
		if _, ok := au.heard[e.Address]; !ok {
			return fmt.Errorf("knows %s, although no message has mentioned it", e.Address)
		}
	}
	if n.Known() != len(au.version) {
		return fmt.Errorf("knows only %d of the %d nodes that it knew", n.Known(), len(au.version))
	}
	return nil
}
