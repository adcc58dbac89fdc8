package process

import (
	"strings"
	"time"

	"gossiprpc/gossipnode/internal/voting"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
)

// This file has the rules for the outgoing calls of nodes that reach their own verdicts.

// libraryCall is the part of a [peerCall] that only a node with Config.Quiet uses.
type libraryCall struct {
	// callsBack is set if the call checks that the sender of a message can be called.
	callsBack bool
	// essential is set if every member supports the message. A server that does not is no member.
	essential bool
}

// beginLibraryCall records the start of a call, and returns its description.
func (p *Machine) beginLibraryCall(e protocol.Send) libraryCall {
	_, summary := e.Message.(gossip.Summary)
	c := libraryCall{callsBack: voting.IsCallBack(e.Message), essential: p.votes == VotesQuietly && !summary}
	if c.callsBack {
		p.library.calledBack = e.To
	}
	return c
}

// noteResponse records the address of an answer or a fault. It prefers those of other processes to the node's own.
func (p *Machine) noteResponse(at gossip.Address, e machine.Ended) {
	own := e.Answer.By.Identity.Names(p.config.Self, 0)
	if (e.Error == nil || e.Error.Fault) && (!own || p.library.answeredBy == "") {
		p.library.answeredBy = at
	}
	p.noteRefusal(e.Error)
}

// noteRefusal says once that a full cluster has refused the node.
func (p *Machine) noteRefusal(err *machine.CallError) {
	switch {
	case err == nil && p.node.Known() > 0:
		p.library.refusal = ""
	case err != nil && err.Fault && strings.Contains(err.Text, isFull) && p.library.refusal == "":
		p.library.refusal = err.Text
		p.log(machine.Warn, "the join was refused, trying again", field("node", p.config.Self), field("err", err.Text))
	}
}

// readResponder returns a refusal if a member with another name has answered a call back, and nil otherwise.
func (p *Machine) readResponder(c peerCall, a machine.Answer) *machine.CallError {
	if !c.callsBack || !a.By.Identity.Excludes(c.to, 0) {
		return nil
	}
	other := "another member"
	if a.By.Identity.Names(p.config.Self, 0) { // as with the name localhost
		other = string(p.config.Self)
	}
	return &machine.CallError{Fault: true, Text: leadsTo(c.to, other)}
}

func (p *Machine) logIdentityMissing(peer gossip.Address) {
	p.log(machine.Warn, "a peer's answers lack the header By, which costs more traffic: a proxy strips it, "+
		"or another program now runs at that address", field("node", p.config.Self), field("peer", peer))
}

// voterTimeout returns the shortest timeout of a call to a peer for a node that votes, and 0 for other nodes.
//
// A node with Config.Agree counts any answer as a sign of life, so it waits for one as long as T_fail. An overloaded
// or distant peer may need several rounds to answer on a new connection, and a call that is given up closes that.
func (p *Machine) voterTimeout(peer gossip.Address) time.Duration {
	switch {
	case p.node.Library != nil:
		return p.node.Library.CallTimeout(peer)
	case p.votes != NoVotes:
		return p.config.Timing.Fail
	}
	return 0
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
	p.feed(protocol.Failed{
		ID: id, Refused: cause == machine.Refused, Unreachable: cause == machine.Unreachable, Dropped: cause == machine.Exhausted,
	})
}
