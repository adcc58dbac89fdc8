package catalog

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"gossiprpc/gossipnode/protocol"
)

// Voting has the settings that apply only to nodes that vote on failures: see [Parameters.Votes].
type Voting struct {
	// Stall is the wait before a verdict about a member that neither answers nor refuses calls. For zero, see
	// [Parameters.Timeouts].
	Stall time.Duration
	// Outage is the wait before a verdict about a member whose machine accepts no connections. For zero, see
	// [Parameters.Timeouts].
	Outage time.Duration
	// Quorum is the number of voters, itself included, that a voting node must reach to give verdicts. Zero means none.
	Quorum int
}

// Or returns v, with the values of other in place of those that are zero.
func (v Voting) Or(other Voting) Voting {
	return Voting{cmp.Or(v.Stall, other.Stall), cmp.Or(v.Outage, other.Outage), cmp.Or(v.Quorum, other.Quorum)}
}

// Scaled returns v with its timeouts divided by speed.
func (v Voting) Scaled(speed float64) Voting {
	return Voting{time.Duration(float64(v.Stall) / speed), time.Duration(float64(v.Outage) / speed), v.Quorum}
}

// Timeouts returns the Outage and the Stall with which voting nodes run. An Outage that is not set follows a Stall
// that is. Otherwise the library's timeouts keep their default ratios to T_fail, and those of a gossip protocol equal it.
// With a quorum, the library's Outage is as long as its Stall: see [OrderlyOutage].
func (p Parameters) Timeouts() (outage, stall time.Duration) {
	if StyleOf(p.Protocol) == Library {
		usual := LibraryOutage(p.Timing)
		if p.Quorum > 0 {
			usual = LibraryStall(p.Timing)
		}
		outage = cmp.Or(p.Outage, p.Stall, usual)
		return outage, cmp.Or(p.Stall, max(outage, LibraryStall(p.Timing)))
	}
	stall = cmp.Or(p.Stall, p.Timing.Fail)
	return cmp.Or(p.Outage, stall), stall
}

// CheckTimeouts returns an error unless T_fail, Outage and Stall are in ascending order, or equal.
func (p Parameters) CheckTimeouts() error {
	switch outage, stall := p.Timeouts(); {
	case stall < p.Timing.Fail:
		return fmt.Errorf("stall %v: want at least the fail interval %v", stall, p.Timing.Fail)
	case outage < p.Timing.Fail || outage > stall:
		return fmt.Errorf("outage %v: want the fail interval %v to the stall %v", outage, p.Timing.Fail, stall)
	}
	return nil
}

// CheckAgree returns an error if agree is true, but the protocol has its own verdicts. It also does so if the
// nodes have a quorum, but do not vote.
func (p Parameters) CheckAgree(agree bool) error {
	if p.Quorum != 0 && !p.Votes(agree) {
		return fmt.Errorf("quorum %d: nodes that run %s do not vote, want library, or a gossip protocol with agree",
			p.Quorum, p.Protocol.Name)
	}
	if agree && p.Protocol.Decides() {
		return fmt.Errorf("agree: nodes that run %s have verdicts of their own, want one of %s",
			p.Protocol.Name, strings.Join(protocol.Names(), ", "))
	}
	return nil
}

// Votes reports whether the nodes vote on failures (package agreement), given the setting agree.
func (p Parameters) Votes(agree bool) bool { return agree || StyleOf(p.Protocol) == Library }

// AnswerWait returns how long a voting node waits for an answer before it considers the peer silent. The time does
// not depend on the gossip interval, because an overloaded machine cannot answer within a round of 200 ms.
func AnswerWait(t protocol.Timing) time.Duration { return min(t.Fail/2, time.Second) }
