// Package protocol implements a node's failure detection as a pure state machine: the four gossip protocols of the
// Python original, and the other detectors that share their code.
//
// [Node.Step] takes an event and the time at which it happened. It returns effects, such as messages to send and
// reports for the monitor. There is no clock, no network and no goroutine here, and the caller supplies the random
// source. So the same code runs in a real process, in tests and in the simulator.
//
// docs/HOW-IT-WORKS.md follows one failure through the whole system, and docs/GLOSSARY.md defines the terms. The code
// has two more: hearsay is a heartbeat that another node has relayed, and a knock is a TCP probe.
//
// # Reading the port
//
// The files in this section are the port of the original, and the base of the other detectors. Read these first, in
// this order:
//
//  1. random.go is one of the four protocols. Each is a [Spec], and the others are in roundrobin.go, binary.go and
//     sequencecheck.go. They differ in the targets of their rounds, and in when they suspect a peer.
//  2. round.go is one gossip round from top to bottom. ring.go has the order of its targets.
//  3. handshake.go and join.go show how a node enters the cluster.
//  4. node.go has Step, and report.go the reports to the monitor.
//
// Look up the rest as you need it:
//
//	core.go, gossiper.go                 the node's state
//	endpoint.go, opinion.go, digest.go   what it knows about its peers, and tells them
//	event.go, effect.go, call.go         inputs, outputs and pending calls
//	protocol.go                          Spec, and the table of protocols
//	config.go, parameters.go, timing.go  settings
//	parameters_voting.go                 the timeouts and the quorum of voting nodes
//	forget.go, overload.go               dropping old peers, backing off under load
//	heartbeat_interval.go                warning of wrong intervals
//	seed_backoff.go                      calling a seed less often if it is no member's name
//	inspect.go                           read-only queries
//
// A reader of the port can skip the files with these prefixes. The port calls them only for options that the original
// lacks:
//
//	variant_     freshness by emission, an option of the gossip protocols
//	vote_        verdicts without a monitor; begin with vote_voter.go
//	membership_  who is a member, for all nodes that vote; see "Membership" below
//	library_     how the Go library, gossipnode/member, saves traffic; begin with library_quiet.go
//	swim_        SWIM
//	plugin_      plug-in detectors, written against package door
//	verdict_     code that the last five share
//	measure_     time bounds and the steady state, for the monitor and the harness
//
// # How the types build on each other
//
// A [Node] sends heartbeats and reports under every protocol. It leaves the detection of failures to one strategy.
// In this tree, each type embeds its parent. All but core and ownVerdicts are strategies.
//
//	core                  the time, the node's own heartbeat, its endpoints and its pending calls
//	├─ gossiper           gossips in rounds, and suspects silent peers; this is all that the port needs
//	│  └─ voter           also probes silent peers, and votes on members and verdicts (package agreement)
//	│     └─ quiet        also pauses its rounds while nothing changes; this is the library
//	└─ ownVerdicts        turns the statuses from another detector into suspicions and verdicts
//	   ├─ swimStrategy    runs SWIM (package swim)
//	   └─ pluginDetector  runs a plug-in detector (package door)
//
// An embedded type cannot call the methods of the type around it. So a gossiper calls the overrides of voter and
// quiet through the interface gossipHooks, and a voter calls those of quiet through callPolicy and trafficHooks.
//
// # Invariants
//
//   - The same Config, random seed, events and times give the same effects in the same order. The order of a map
//     iteration must never influence an effect.
//   - A step handles its event first, then the heartbeat, the strategy's timers and the reports.
//   - Timeouts use core.clock, which never goes back. The wall clock only numbers and aligns the rounds, staggers
//     heartbeats and reports, fills in timestamps, and identifies generations from the far future.
//   - core.addresses is sorted, has no duplicates, and includes the node itself. core.endpoints has the same length
//     and order. The addresses are replaced and never changed in place, because simulated nodes share them.
//   - The pair of generation and heartbeat never goes back, neither the node's own nor that of an endpoint.
//   - An endpoint becomes or ceases to be suspected only in core.suspect and core.trust, which emit [OpinionChanged].
//     A node never suspects itself.
//   - Each [Send] and [Knock] has a new ID. It stays in core.calls until the caller passes in [Delivered] or [Failed],
//     except that a voting node discards its pending calls when it begins to leave.
//
// # Verdicts without a monitor
//
// All nodes that vote follow three rules, which package agreement implements:
//
//  1. A member has failed when the node's own calls to it fail, and half of the members agree.
//  2. An absent member counts for 30*T_fail, and then no longer. So a group without a majority waits that long, and then
//     goes on by itself. A new process counts the names that it is told in the same way.
//  3. A node that reaches fewer voters than [Parameters.Quorum] is cut off. It declares nobody failed, however long
//     that lasts.
//
// # Membership
//
// All nodes that vote follow the same rules of membership, with or without [Config.Quiet]. The rules are methods of
// voter, and package agreement counts the members for them. These invariants hold:
//
// Who is a member (membership_confirm_alive.go):
//
//   - A name is a member only after a sign of life: a message, an answer, or a relayed heartbeat that is younger than
//     T_fail. The heartbeat does not count if its sender suspects the member. Each other name gets one call.
//   - At most [agreement.MaxMembers] members are in the matrix. Further names are refused: see [Node.HasRoomFor].
//
// Which process it is (membership_process.go):
//
//   - A process is a name and a generation. Of two processes, the one with the higher generation is the present one.
//   - A running node that hears of its own departure, or of a later version of itself, takes a higher generation. A
//     peer that holds such a record sends it. So neither a quick restart nor a wrong clock can hide a process.
//
// When it has left (membership_farewell.go, membership_departed.go, membership_dismissal.go):
//
//   - A node that leaves calls its peers until one that stays has acknowledged that, or [Config.Stall] has passed.
//   - A process that has left has no vote and gets no verdict. No relayed entry brings it back, not even from a
//     Python node, which never forgets a name. Only a tentative dismissal can be withdrawn.
//   - A peer that accuses such a process gets its departure in reply.
//
// When it is forgotten (membership_forget.go):
//
//   - A member that has left is dropped at once, and a failed one after 9*T_fail or 3*Stall, whichever is longer. Only
//     a record stays, which costs no gossip. A node with a monitor keeps the endpoint for a day, for its reports.
//   - A node that lacks a majority drops no member.
//
// # Adding a detector
//
// A fifth gossip protocol needs one more file with a Spec, and an entry in the variable table in protocol.go. Any
// other failure detector implements the interface of package door. Pass it to Main of package harness/program, which
// registers it by calling [Add].
package protocol
