// Package protocol is the port of the Python original's node, as a pure state machine: the handshake, the gossip rounds
// of its four protocols, and the reports to the monitor.
//
// [Node.Step] takes an event and the time at which it happened. It returns effects, such as messages to send and
// reports for the monitor. There is no clock, no network and no goroutine here, and the caller supplies the random
// source. So the same code runs in a real process, in tests and in the simulator.
//
// docs/HOW-IT-WORKS.md follows one failure through the whole system, and docs/GLOSSARY.md defines the terms. The code
// has one more: hearsay is a heartbeat that another node has relayed.
//
// # Reading the port
//
// A [Node] has a core, with the time, its own heartbeat, its endpoints and its pending calls. It also has a gossiper,
// which gossips in rounds and suspects silent peers. Read these files first, in this order:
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
//	forget.go, overload.go               dropping old peers, backing off under load
//	heartbeat_interval.go                warning of wrong intervals
//	seed_backoff.go                      calling a seed less often if it is a DNS name for several nodes
//	freshness.go, heartbeat_time.go      an option that counts a relayed heartbeat from when it was sent
//	inspect.go, settled.go               read-only queries
//	seam.go                              what the detectors of other packages may use
//
// # From egnode.py
//
//	__init__                            New
//	updateHearbeat                      core.beat
//	sendSYN                             gossiper.greet
//	acceptSyn, acceptAck, acceptAck2    gossiper.receive
//	isInHandshake, isInLivenodes        endpoint.greeted, Node.Knows
//	startGossip                         gossiper.beginRound
//	initiateRandomGossip and the like   the four Specs, and gossiper.target
//	receiveGossip                       gossiper.hear; its sequence check is gossiper.checkSlot
//	updateAliveStatus, updateTimestamp  Spec.Hearsay, gossiper.heardOf
//	getGeneration                       core.Version: a report has the node's own generation, not a peer's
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
//   - Each [Send] has a new ID. It stays in core.calls until the caller passes in [Delivered] or [Failed],
//     or the strategy calls [Core.Stop].
//
// # Adding a protocol
//
// A fifth gossip protocol needs one more file with a Spec, and an entry in the variable table in protocol.go. Package
// catalog lists all other detectors.
package protocol
