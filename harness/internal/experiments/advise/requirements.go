// Package advise finds settings for a cluster by simulated trials. It answers two questions:
//
//   - [Answer]: which protocol, detector and intervals fulfil a user's wishes, with a monitor or without?
//   - [FindLimits]: how short may T_fail be for a given protocol, and how long the gossip interval?
//
// False verdicts that no run has shown are still possible. The upper end of the 95 % confidence interval of
// their rate is three divided by the time watched.
package advise

import (
	"io"
	"time"

	"gossiprpc/harness/internal/commands/settings"
)

// Conditions are what the user knows of the cluster.
type Conditions struct {
	Nodes int
	Loss  float64       // share of all messages that are lost, those to the monitor too
	Delay time.Duration // of each message
	Pause time.Duration // the longest stall of a process, which must cause no verdict; 0: none
	Racks int           // one of which can be lost; 0: none
}

// Wishes are what the user wants.
type Wishes struct {
	Within      time.Duration // from a single death to the verdict
	FalseAlarms float64       // in a week, at most
	Bytes       float64       // that a node sends in a second, at most; 0: no limit
}

// requirements is a cluster with the user's wishes.
type requirements struct {
	Conditions
	Wishes
	alone  []bool // ways to decide: false: with a monitor, true: without
	power  bool   // the dead lose power, and refuse no calls
	effort float64
	seed   uint64
}

// Target is the name by which the settings know the command.
const Target = "gossiprpc advise"

// The largest clusters that can be simulated in reasonable time. Nodes that decide by themselves take longer.
const (
	mostNodes = 512
	mostAlone = 128
)

func read(out io.Writer, v settings.Values) (requirements, error) {
	if v.Delay != v.Delays.Low {
		return requirements{}, v.Errorf("DELAY", "advise takes no distribution, want a duration")
	}
	q := requirements{
		Conditions: Conditions{v.Nodes, v.Loss, v.Delay, v.Pause, v.Racks}, Wishes: Wishes{v.Within, v.FalseAlarms, v.Bytes},
		alone: []bool{v.Choice.Alone()}, power: v.Power(), effort: v.Effort, seed: v.Seed,
	}
	if !v.Given("MONITOR") && v.Nodes <= mostAlone {
		q.alone = []bool{false, true}
	}
	switch {
	case v.Nodes > mostNodes:
		return q, tooMany(v.Nodes)
	case v.Choice.Alone() && v.Nodes > mostAlone:
		return q, settings.Wrongf("%d nodes: without a monitor advise takes %d at most, because larger clusters take too long to simulate",
			v.Nodes, mostAlone)
	case v.Racks > v.Nodes:
		return q, v.Errorf("RACKS", "there are only %d nodes, want 2 to %[1]d racks", v.Nodes)
	case v.Within < 2*v.Delay: // one round trip
		return q, settings.Wrongf("detection within %v is too soon if each message takes %v: want %v or more", v.Within,
			v.Delay, 2*v.Delay)
	}
	unused := settings.Reasons{}
	unused.Add(true, "HEARTBEAT GOSSIP FAIL SERVERS_LOSS", "advise uses it only with a protocol, as in advise rr")
	return q, v.Note(out, unused)
}

// searched returns the ways to decide for which intervals are searched. A large cluster has time for only one.
func (q requirements) searched() []bool {
	if q.Nodes > mostAlone/2 {
		return q.alone[:1]
	}
	return q.alone
}

func tooMany(nodes int) error {
	return settings.Wrongf("%d nodes: advise takes %d at most, because larger clusters take too long to simulate",
		nodes, mostNodes)
}
