package catalog

import (
	"gossiprpc/gossipnode/protocol"
)

// pinging is the protocol SWIM. The node has no gossip rounds. It runs a swim.Member, and suspects the peers that
// this member considers suspect or dead. It sends the monitor the same heartbeats and reports as under any other
// protocol, so the monitor and the web UI need not know the difference.
var pinging = protocol.Spec{
	Number:   5,
	Name:     "swim",
	Title:    "SWIM",
	Hearsay:  noHearsay,
	Other:    other{style: SWIM},
	Sends:    "pings another one every {heartbeat}",
	Suspects: "that answers neither its ping nor those of others",
}

// barePinging is SWIM as described in the paper of 2002, without the Lifeguard extensions. It is only for comparisons.
var barePinging = func() protocol.Spec {
	s := pinging
	s.Number, s.Name, s.Title = 502, "swim+2002", "SWIM without Lifeguard"
	return s
}()

// Lifeguard reports whether SWIM runs with the Lifeguard extensions.
func Lifeguard(s protocol.Spec) bool { return s.Number != barePinging.Number }

// noHearsay is the Hearsay rule of the protocols that relay no heartbeats.
func noHearsay(bool) bool { return false }
