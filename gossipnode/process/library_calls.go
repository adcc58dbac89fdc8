package process

import (
	"strings"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
)

// This file has the rules for the outgoing calls of nodes that reach their own verdicts.

// libraryCall is the part of a [peerCall] that only a node with Config.Quiet uses.
type libraryCall struct {
	// callsBack is set if the call checks that the sender of a message can be called.
	callsBack bool
}

func libraryCallOf(m gossip.Message) libraryCall {
	g, isGossip := m.(gossip.Gossip)
	return libraryCall{callsBack: isGossip && len(g.Digest) == 0}
}

// voterTimeout returns the shortest timeout of a call to a peer for a node that votes, and 0 for other nodes.
//
// A node with Config.Agree counts any answer as a sign of life, so it waits longer if its rounds are short. On an
// overloaded machine, no answer comes within the 200 ms of the profile lan.
func (p *Machine) voterTimeout() (timeout time.Duration) {
	if p.config.Agree {
		timeout = p.config.Timing.Unanswered()
	}
	// With Quiet, the protocol limits its pending calls itself. A long timeout lets a stalled peer answer when it
	// resumes.
	if p.config.Quiet {
		timeout = max(timeout, 2*p.config.Timing.Fail, p.config.Stall)
	}
	return timeout
}

// logFailedCallBack logs why a call back failed. A peer that has just called is running, so this is a warning even if
// its name has answered before. It is repeated once a minute.
func (p *Machine) logFailedCallBack(peer gossip.Address, err *machine.CallError) {
	if !p.now.Before(p.library.warnsAgainAt) {
		p.library.warnsAgainAt = p.now.Add(time.Minute)
		clear(p.unreached)
	}
	p.logUnreached(peer, err.Text, err.Fault && !strings.Contains(err.Text, otherNode))
}

// knocked handles the outcome of a TCP probe.
func (p *Machine) knocked(e machine.Ended) {
	id := e.ID >> kindBits
	if e.Error == nil {
		p.feed(protocol.Delivered{ID: id})
		return
	}
	cause := e.Error.Cause
	p.feed(protocol.Failed{ID: id, Refused: cause == machine.Refused, Unreachable: cause == machine.Unreachable})
}
