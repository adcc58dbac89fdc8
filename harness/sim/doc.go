// Package sim runs a whole cluster in virtual time. It uses the same state machines as
// the commands (gossipnode/process, monitor/core, provider/registry). The network, the
// clocks and the computers are simulated.
//
// A [Config] describes a cluster. While the cluster runs, a caller can kill and pause
// processes, cut links and set clocks. [Hooks] report each event and [World.Record] measures
// how well failures are detected. [Backend] runs scenario scripts.
//
// To begin, pass [DefaultConfig] to [New], call [World.Run] to let time pass, and
// [World.Kill] to crash a node. Virtual time jumps from one event to the next, so a run
// never waits. The package contains no protocol logic of its own.
//
// A [World] belongs to one goroutine, reads no wall clock and takes all random numbers from
// its seed. The same Config and the same calls therefore give the same run, byte for byte.
//
// The network model:
//
//   - A call ends with an answer or a refusal after one round trip, or with a timeout. A
//     new connection costs one more round trip.
//   - Calls to an unplugged computer time out.
//   - Calls to a paused process wait in the socket.
//   - Files and terminals take no time.
//
// The model leaves out the time for encoding, the wait for a free connection when many calls go
// to one peer, and TCP retransmission: a call with a lost message times out.
package sim
