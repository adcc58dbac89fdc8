// Package voting lets nodes declare failures without a monitor. It is a pure state machine, which runs inside a
// [protocol.Node].
//
// # The three rules for a verdict
//
//  1. A member has failed when the node's own calls to it fail, and half of the members agree. The calls must have
//     failed for T_fail if they are refused, for Outage if its machine accepts no connections, and otherwise for Stall.
//  2. An absent member counts for 30*T_fail, or Stall+2*T_fail if that is longer, and then no longer. So a group without
//     a majority waits that long, and then goes on by itself. A new process counts the names that it is told in the
//     same way.
//  3. A node that reaches fewer voters than [catalog.Voting.Quorum], itself included, is cut off. It declares nobody
//     failed, however long that lasts.
//
// These rules are the specification. Package agreement does the counting: rule 1 in its decide.go, and the others in its
// majority.go. This package gives it the evidence, in Voter.decide. Stall and Outage are the timeouts of
// [catalog.Voting]. A node also says that it is cut off while it waits under rule 2, and while no peer can call it.
//
// # Guards
//
// The code adds these guards to the rules. Each says which evidence counts, and is named after its function in package
// agreement, or in this one if it has a receiver.
//
//   - unanswered: one failed call is no accusation, unless another member accuses too, or the process hangs.
//   - noteStall: calls from before a stall of the node itself do not count.
//   - Voter.backlogged: nor do calls while the node is T_fail behind with its events.
//   - Voter.noteShortage: nor do calls that lack a file descriptor or a port, except towards being cut off.
//   - excused: nor do routine calls over a link that is known to be bad, while another member watches the target.
//   - witnessed: a quiet node must have opened a new connection to any member since the silence began.
//   - accuses: a vote must be newer than the silence, and must not come from a member that the node accuses.
//   - accuses: a member that has never heard of the target votes against it, once it has run for T_fail.
//   - half: members that are declared failed but answer again may vote, and all failed ones then count.
//   - wait: a refusal by a process whose clock was set back counts like a stall, so it has time for a new generation.
//   - waitEnds: the wait starts with an earlier accusation by a peer, but at most T_fail before the agreement.
//   - takeoverDelay: with a quorum, the library waits longer for a larger group, which needs longer to notice a partition.
//   - failed: a call that began after the agreement must have failed too.
//   - failed: after a wait of more than T_fail, the votes must be recent.
//   - reachesQuorum: a quorum must have given signs of life since the silence began.
//   - called: a member is not absent while it calls, or while a caller lists it as alive.
//   - yields: a process that has started during the whole wait for another member does not hold up that verdict.
//   - recovered: a process that was declared failed must keep answering for a while before it returns.
//
// No limit on calls delays a verdict, unless the node is overloaded: see Voter.probeSilent and Quiet.continueWalk.
//
// # Reading the package
//
// A [Voter] has a gossiper of package protocol, and tells it what to do. The gossiper asks back only through
// [protocol.Policy]. Begin with voter.go:
//
//	call.go, slow_answers.go   pending calls, and when they count as unanswered
//	probes.go                  calls to silent members; a knock is a TCP probe
//	uncalled.go                noticing that no peer can call the node
//
// [Quiet] is the library's node: a Voter that pauses its rounds while nothing changes. It overrides only the methods of
// [protocol.Strategy]. Wherever else a Voter acts differently for it, the code tests the field quiet. Begin with
// quiet.go:
//
//	successor.go, news.go         what it sends in place of whole gossip
//	seeds.go, joining.go          how it joins
//	callback.go, identity.go      which messages and answers it believes
//	ready.go, lockout.go          when it is ready
//	search.go, roll_call.go       looking for failed members, and dismissing one
//
// The queries Ready, Accepted, JoinedAt and LockedOutBy of Quiet, and HasLeft, HasRoomFor and Remembers of Voter, also
// work on nil, which stands for a node with another strategy.
//
// # Membership
//
// All nodes that vote follow the same rules of membership, quiet or not. The rules are methods of
// Voter, and package agreement counts the members for them. These invariants hold:
//
// Who is a member (confirm_alive.go):
//
//   - A name is a member only after a sign of life: a message, an answer, or a relayed heartbeat that is younger than
//     T_fail. The heartbeat does not count if its sender suspects the member. Each other name gets one call, as soon
//     as its heartbeat rises or a joining node waits for it.
//   - At most [agreement.MaxMembers] members are in the matrix. Further names are refused: see [Voter.HasRoomFor].
//
// Which process it is (process.go):
//
//   - A process is a name and a generation. Of two processes, the one with the higher generation is the present one.
//   - A running node that hears of its own departure, or of a later version of itself, takes a higher generation. A
//     peer that holds such a record sends it. So neither a quick restart nor a wrong clock can hide a process.
//
// When it has left (farewell.go, departed.go, dismissal.go):
//
//   - A node that leaves calls its peers until one that stays has acknowledged that, or Stall has passed.
//   - A process that has left has no vote and gets no verdict. No relayed entry brings it back, not even from a
//     Python node, which never forgets a name. Only a tentative dismissal can be withdrawn.
//   - A peer that accuses such a process gets its departure in reply.
//
// When it is forgotten (forget.go):
//
//   - A member that has left is dropped at once, and a failed one after 9*T_fail or 3*Stall, whichever is longer. Only
//     a record stays, which costs no gossip. A node with a monitor keeps the endpoint for a day, for its reports.
//   - A node that lacks a majority drops no failed member.
package voting
