// Package hunt chooses random plans for package chaos.
//
// A seed determines a [Draft]: a protocol, a cluster, a network and a list of faults. Each draft uses a random
// subset of the kinds of faults (swarm testing). [Draft.Plan] writes it as lines. After the faults these heal the
// cluster, and the monitor must get everything right within the bound. Finally they kill some nodes. The monitor
// must find them and end a test case within the bound of a calm cluster. Without a monitor, half of the plans
// go on with what operators do: see episodes.go.
//
// [Shrink] reduces a failing draft to a few faults.
package hunt

import (
	"slices"
	"time"

	"gossiprpc/harness/internal/chaos"
)

// Draft is the choice that a seed makes. Its JSON form is version 1 of stored plans.
type Draft struct {
	chaos.Setup
	Chaos   time.Duration `json:"chaos"`   // how long faults may last
	Faults  []Fault       `json:"faults"`  // sorted by time
	Victims int           `json:"victims"` // nodes to kill after healing, at most half of those alive
	Silent  bool          `json:"silent"`  // unplug the victims, so that calls to them time out

	// Last are the faults that begin after healing, and are in force when the victims die. Their At is the time
	// before that. Heir says that the victims' names then lead to another node.
	Last []Fault `json:"last,omitempty"`
	Heir bool    `json:"heir,omitempty"`

	Far []Distance `json:"far,omitempty"` // in force from the start

	Episodes []Fault `json:"episodes,omitempty"` // their At is a pause before they begin
}

// Distance makes the round trips between two groups of nodes longer.
type Distance struct {
	From      []string      `json:"from"`
	To        []string      `json:"to"`
	RoundTrip time.Duration `json:"round_trip"`
}

// Kind is what a fault does.
type Kind string

// The kinds of faults. Each fault is undone after the duration For. Who, For, Span,
// Share, On and Number are fields of [Fault].
const (
	Crash     Kind = "crash"     // the processes Who end, for good if For is 0
	Unplug    Kind = "unplug"    // the same with their computers: calls to them time out
	Pause     Kind = "pause"     // the processes Who are paused
	Slow      Kind = "slow"      // the nodes Who need Span for each event
	Lose      Kind = "lose"      // Share of the messages on the links On are lost
	Duplicate Kind = "duplicate" // Share of the requests on the links On arrive twice
	Reorder   Kind = "reorder"   // Share of the messages on the links On arrive later by Span
	Cut       Kind = "cut"       // no message gets from Who[0] to Who[1]
	Partition Kind = "partition" // the processes Who are cut off from all others
	Clock     Kind = "clock"     // the wall clock of the node Who is moved by Span, and back at the end
	Join      Kind = "join"      // one more node starts; it crashes after For, unless For is 0
	Case      Kind = "case"      // test case Number is started at the menu, and cancelled at the end
	Forget    Kind = "forget"    // the monitor is told to forget the node Who
	Apart     Kind = "apart"     // the nodes Who reach the monitor and the provider, but not each other
	OldNames  Kind = "old-names" // the provider lists Number more names, whose hosts are silent
	Leave     Kind = "leave"     // the nodes Who leave on purpose, for good if For is 0; only without a monitor

	// These make the node Who[0] half broken. Its calls end as How says. Further nodes in Who are the only ones that
	// the fault concerns.
	Mute  Kind = "mute"  // it cannot call
	Deaf  Kind = "deaf"  // it cannot be called
	Lossy Kind = "lossy" // it loses Share of its messages; only among the last faults
)

// Kinds lists all kinds of faults.
func Kinds() []Kind {
	return slices.Concat(mixed(), []Kind{Apart, OldNames, Mute, Deaf, Lossy, Leave}, episodeKinds())
}

// mixed lists the kinds that can be drawn for any time of a run. Another kind in this
// list would change the plans of all seeds.
func mixed() []Kind {
	return []Kind{Crash, Unplug, Pause, Slow, Lose, Duplicate, Reorder, Cut, Partition, Clock, Join, Case, Forget}
}

// Links are the links that a network fault affects.
type Links string

// The links between nodes, and those from nodes to monitor and provider.
const (
	Peers   Links = "peers"
	Servers Links = "servers"
)

// Fault is one fault in a cluster.
type Fault struct {
	Kind   Kind          `json:"kind"`
	At     time.Duration `json:"at"` // since the cluster has joined
	For    time.Duration `json:"for,omitempty"`
	Who    []string      `json:"who,omitempty"`
	Share  float64       `json:"share,omitempty"`
	Span   time.Duration `json:"span,omitempty"`
	Number int           `json:"number,omitempty"`
	How    string        `json:"how,omitempty"` // drop, refuse or hang
	On     Links         `json:"on,omitempty"`  // for Lose, Duplicate and Reorder; empty means Peers
}
