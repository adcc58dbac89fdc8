package scenario

import (
	"errors"
	"fmt"
	"maps"
	"strconv"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/detector"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/detectors"
	"gossiprpc/harness/internal/plan"
	"gossiprpc/harness/internal/script/syntax"
)

// Options say how to run a script.
type Options struct {
	Backend  harness.Backend
	Protocol string  // $PROTOCOL: a detector such as "rr", "swim" or "brr+phi"
	Nodes    int     // $NODES; $LAST is the last node's name, $LAST2 the one before it, $LAST3 the next
	Speed    float64 // divides all intervals; 1 is the original's pace
	// Chosen is Protocol in parsed form. If it is nil, the run parses Protocol itself.
	Chosen *detectors.Detector
	// Timing replaces the intervals of the protocol, before Speed divides them. Zero fields keep the default.
	Timing protocol.Timing
	// Voting has the timeouts, before Speed divides them, and the quorum. It applies only if the nodes vote.
	Voting catalog.Voting
	// Freshness decides whether a relayed heartbeat counts from its arrival or from its emission.
	Freshness protocol.Freshness
	Detector  detector.Settings
	Agree     bool // the nodes also vote on who has failed, in addition to the monitor
	Alone     bool // there is no monitor and no provider, and the nodes' own verdicts count
	// OwnVerdicts sets Alone for the detectors that give verdicts themselves, such as swim. The option monitor of the
	// script's cluster line overrides both.
	OwnVerdicts bool

	Key      string // authenticates and encrypts all calls: see [harness.ClusterSpec.Key]
	Power    bool   // kill ends nodes together with their machines, as unplug does
	Explain  bool   // report progress as a summary of who suspects whom, instead of each step
	Begin    Begin  // $BEGIN; if empty, AtRest up to 32 nodes and JustJoined above
	Seed     uint64 // for the nodes' random sources; if 0, a random one (see Outcome.Seed)
	Runs     string // parent folder of the run's folder
	Progress Progress
	Loss     float64 // fraction of the messages between nodes that are lost from the start
	// Variables are more variables for the script, by their names. Optional.
	Variables map[string]string
	// Varied lets the cluster line have options that this detector does not use, because other runs of the command
	// have other detectors. The caller checks them with [plan.Cluster.CheckLine].
	Varied bool
	// Overrides has the settings that win over the script's cluster line. The line wins over all other fields.
	Overrides plan.Layer
	// Name is the name of a [Session], which becomes part of its folder's name.
	// The default is "lab".
	Name string
	// Unrecorded turns off flight records, which grow for as long as the cluster runs.
	Unrecorded bool
	// Opened is called with the run's folder before anything else happens. Optional.
	Opened func(folder string)
	// Diary receives each line of the run's events.jsonl. Optional.
	Diary func(line []byte)
	// Hold is called with the verdict when the script has ended. The cluster runs until Hold returns. Optional.
	Hold func(c harness.Cluster, v harness.Verdict, reasons []string)
}

// DefaultOptions returns options for 8 nodes of scrr with the original's timing. The
// caller must choose the backend.
func DefaultOptions() Options {
	return Options{Protocol: "scrr", Nodes: 8, Speed: 1, Runs: "runs", Progress: Silent{}}
}

// Validate returns an error for the first invalid option.
func (o Options) Validate() error {
	switch {
	case o.Backend == nil:
		return errors.New("no backend")
	case o.Speed < 0.01 || o.Speed > 100:
		return fmt.Errorf("SPEED %g: want 0.01 to 100", o.Speed)
	case o.Nodes < 1:
		return fmt.Errorf("NODES %d: want 1 or more", o.Nodes)
	case o.begin() != AtRest && o.begin() != JustJoined:
		return fmt.Errorf("BEGIN %s: want %s or %s", o.Begin, JustJoined, AtRest)
	case o.Runs == "":
		return errors.New("no folder for runs")
	case o.Progress == nil:
		return errors.New("no progress")
	}
	return nil
}

// Values returns the settings that a script's cluster line may override.
func (o Options) Values() plan.Values {
	return plan.Values{
		Nodes: o.Nodes, Speed: o.Speed, Seed: o.Seed, Key: o.Key, Timing: o.Timing, Voting: o.Voting, Aligned: true,
		Freshness: o.Freshness, Detector: o.Detector, Vote: o.Agree, Monitored: !o.Alone,
	}
}

// Begin says when a test case may begin. Scripts use it as $BEGIN.
type Begin string

// The values of Begin, which are also arguments of await.
const (
	AtRest     Begin = "settled" // no handshake is under way or due
	JustJoined Begin = "joined"  // all nodes have heard of each other
)

// mostAtRest is the number of nodes up to which test cases wait for the steady state by default. With the protocol
// random, that takes 5 minutes for 32 nodes and 13 minutes for 64.
const mostAtRest = 32

// begin returns the value of $BEGIN.
func (o Options) begin() Begin {
	switch {
	case o.Begin != "":
		return o.Begin
	case o.Nodes <= mostAtRest:
		return AtRest
	}
	return JustJoined
}

// variables returns the variables that scripts can use as $NAME.
func (o Options) variables() map[string]string {
	all := map[string]string{
		"PROTOCOL": o.Protocol, "NODES": strconv.Itoa(o.Nodes),
		"SPEED": strconv.FormatFloat(o.Speed, 'g', -1, 64), "BEGIN": string(o.begin()),
	}
	for i, name := range []string{"LAST", "LAST2", "LAST3"} {
		all[name] = fmt.Sprintf("node%d", o.Nodes-i)
	}
	maps.Copy(all, o.Variables)
	return all
}

// Holds reports whether a condition in front of a script's line is true.
func (o Options) Holds(condition string) bool {
	switch condition {
	case harness.Monitor:
		return !o.Alone && harness.Can(o.Backend, condition)
	case "loss":
		// On local, a proxy drops single messages, and cannot find their boundaries in an encrypted stream.
		return (o.Key == "" || o.Backend.Name() != "local") && harness.Can(o.Backend, condition)
	}
	if c := syntax.Lookup(condition); c.Has(syntax.IsCondition) {
		return harness.Can(o.Backend, string(c.Verb))
	}
	return condition == o.Backend.Name()
}
