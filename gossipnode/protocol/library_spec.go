package protocol

import "time"

// library stands for the rules and defaults of gossipnode/member. Package process turns it into the settings of a
// node, so that programs, simulations and searches for faults all run the same.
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

// DefaultTiming returns the protocol's own intervals. Only the library does not have the original's.
func (s Spec) DefaultTiming() Timing {
	if s.Library {
		return LANTiming()
	}
	return DefaultTiming()
}

// LibraryStall returns the library's default of [Config.Stall]. With T_fail at 2 s a member may stand still for 5 s,
// and has a second left to answer.
func (t Timing) LibraryStall() time.Duration { return 3 * t.Fail }

// LibraryOutage returns the library's default of [Config.Outage]. With T_fail at 2 s a cable may be out for 2 s.
func (t Timing) LibraryOutage() time.Duration { return t.Fail * 5 / 4 }

// libraryBound returns the longest time from the death of members of the library to the verdicts of all healthy ones.
// A silent member may seem to be stalled. The rest is for a walk past the members that are not healthy, for calls to
// each of them, and for the rounds.
func (p Parameters) libraryBound(nodes int) time.Duration {
	t := p.Timing
	rounds := time.Duration(binaryRoundRobin.SpreadRounds(max(nodes, 2)))
	return t.LibraryStall() + 3*t.Fail + time.Duration(nodes)*t.Heartbeat + 2*rounds*t.Gossip
}
