package catalog

import (
	"time"

	"gossiprpc/gossipnode/protocol"
)

// LibrarySchedule is the gossip protocol of the library's rounds: brr, which spreads a change in the fewest rounds.
var LibrarySchedule, _ = protocol.ByName("brr")

// library selects the rules and defaults of the Go library, gossipnode/member. Package process expands it, so that
// programs, simulations and fault searches all run with the same settings.
var library = protocol.Spec{
	Number:   503,
	Name:     "library",
	Title:    "Go library",
	Offset:   LibrarySchedule.Offset,
	Period:   LibrarySchedule.Period,
	Spread:   LibrarySchedule.Spread,
	Hearsay:  LibrarySchedule.Hearsay,
	Other:    other{style: Library},
	Sends:    "calls its successor, and gossips only while something changes",
	Suspects: "that answers neither its calls nor those of another member",
}

// DefaultTiming returns the protocol's default intervals: [protocol.LANTiming] for the library, and the Python original's for
// all others.
func DefaultTiming(s protocol.Spec) protocol.Timing {
	if StyleOf(s) == Library {
		return protocol.LANTiming()
	}
	return protocol.DefaultTiming()
}

// LibraryStall returns the library's default for [Voting.Stall]. With T_fail at 2 s it is 6 s, so a member can stall
// for 5 s and still has a second to answer.
func LibraryStall(t protocol.Timing) time.Duration { return 3 * t.Fail }

// LibraryOutage returns the library's default for [Voting.Outage]. With T_fail at 2 s it is 2.5 s, so a member
// survives a network outage of 2 s.
func LibraryOutage(t protocol.Timing) time.Duration { return t.Fail * 5 / 4 }

// OrderlyOutage returns the shortest [Voting.Outage] with which the small side of a partition stops being ready before
// the large side declares it failed. The small side needs T_fail, and the heartbeats and rounds in which it finds out.
func OrderlyOutage(t protocol.Timing) time.Duration {
	return 3 * max(t.Fail, 10*t.Heartbeat, 10*t.Gossip)
}

// libraryBound returns the library's worst-case detection time: from a death until all healthy members have their
// verdict. It includes the full Stall, because a dead member may look stalled. The rest is the time to find that
// member behind other unhealthy ones, to probe each of them, and to spread the votes.
func (p Parameters) libraryBound(nodes int) time.Duration {
	t := p.Timing
	rounds := time.Duration(LibrarySchedule.SpreadRounds(max(nodes, 2)))
	_, stall := p.Timeouts()
	return stall + 3*t.Fail + time.Duration(nodes)*t.Heartbeat + 2*rounds*t.Gossip
}
