package protocol

import "time"

// library is the Spec that selects the rules and defaults of the Go library, gossipnode/member. [Config.Resolved]
// expands it, so that programs, simulations and fault searches all run with the same settings.
var library = Spec{
	Number:   503,
	Name:     "library",
	Title:    "Go library",
	Offset:   binaryRoundRobin.Offset,
	Period:   binaryRoundRobin.Period,
	Spread:   binaryRoundRobin.Spread,
	Hearsay:  always,
	Library:  true,
	Sends:    "calls its successor, and gossips only while something changes",
	Suspects: "that answers neither its calls nor those of another member",
}

// DefaultTiming returns the protocol's default intervals: [LANTiming] for the library, and the Python original's for
// all others.
func (s Spec) DefaultTiming() Timing {
	if s.Library {
		return LANTiming()
	}
	return DefaultTiming()
}

// LibraryStall returns the library's default for [Voting.Stall]. With T_fail at 2 s it is 6 s, so a member can stall
// for 5 s and still has a second to answer.
func (t Timing) LibraryStall() time.Duration { return 3 * t.Fail }

// LibraryOutage returns the library's default for [Voting.Outage]. With T_fail at 2 s it is 2.5 s, so a member
// survives a network outage of 2 s.
func (t Timing) LibraryOutage() time.Duration { return t.Fail * 5 / 4 }

// libraryBound returns the library's worst-case detection time: from a death until all healthy members have their
// verdict. It includes the full Stall, because a dead member may look stalled. The rest is the time to find that
// member behind other unhealthy ones, to probe each of them, and to spread the votes.
func (p Parameters) libraryBound(nodes int) time.Duration {
	t := p.Timing
	rounds := time.Duration(binaryRoundRobin.SpreadRounds(max(nodes, 2)))
	_, stall := p.Timeouts()
	return stall + 3*t.Fail + time.Duration(nodes)*t.Heartbeat + 2*rounds*t.Gossip
}
