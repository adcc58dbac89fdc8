// Package chaos runs plans in virtual time and judges them.
//
// A [Plan] is a cluster and a list of lines of the scenario language. The packages hunt and small choose the lines,
// a [Player] runs them, and [Search] does so for many plans. After every event, verdicts and results are compared
// with the processes that really run, never with what the monitor was told: see ground_truth.go. The file excuse.go
// lists what may excuse a wrong verdict.
//
// Package soak chooses lines for real processes, whose events cannot be seen. Package scenario runs those.
package chaos

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/detector"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/scenario"
	"gossiprpc/harness/sim"
)

// Plan determines a run: the same plan gives the same run.
type Plan struct {
	Setup
	Patience Patience `json:"patience"`
	// Lines has actions, and the commands sleep, await and converge. These three state durations as Go does.
	Lines []string `json:"lines"`
}

// Setup is the cluster of a plan. A protocol that gives verdicts of its own runs without a monitor.
type Setup struct {
	Seed      uint64             `json:"seed"`
	Protocol  string             `json:"protocol"`
	Nodes     int                `json:"nodes"`
	Aligned   bool               `json:"aligned"`
	Timing    protocol.Timing    `json:"timing"`
	Freshness protocol.Freshness `json:"freshness"`
	Peers     sim.Network        `json:"peers"`
	Servers   sim.Network        `json:"servers"`
	Machines  []sim.Machine      `json:"machines"`        // node1's first; the last applies to all further nodes
	Agree     bool               `json:"agree,omitempty"` // the nodes give verdicts too
	Alone     bool               `json:"alone,omitempty"` // gossip nodes run without a monitor; it needs Agree
	Detector  detector.Settings  `json:"detector,omitzero"`
	Quorum    int                `json:"quorum,omitempty"` // of nodes that vote
}

// maxNodes limits the nodes of a plan that run at once, because memory grows with their square.
const maxNodes = 256

func checkSize(nodes int) error {
	if nodes > maxNodes {
		return fmt.Errorf("%d nodes: want at most %d", nodes, maxNodes)
	}
	return nil
}

// Monitored reports whether the cluster has a monitor and a provider.
func (s Setup) Monitored() bool {
	spec, _ := catalog.ByName(s.Protocol)
	return !s.Alone && !spec.Decides()
}

// Patience says how long the cluster may need to recover from a fault.
type Patience struct {
	Heartbeats time.Duration `json:"heartbeats"` // until a node's heartbeats reach the monitor again
	Gossip     time.Duration `json:"gossip"`     // until some peer hears each running node again
	Verdicts   time.Duration `json:"verdicts"`   // until all verdicts are right again
}

// Failure is an invariant that did not hold.
type Failure struct {
	Invariant string        `json:"invariant"`
	At        time.Duration `json:"at"`   // virtual time since the world began
	Line      int           `json:"line"` // of the plan, from 1
	Text      string        `json:"text"`
}

func (f Failure) Error() string {
	return fmt.Sprintf("%s (line %d, at %.3fs): %s", f.Invariant, f.Line, f.At.Seconds(), f.Text)
}

// Outcome is the result of a plan.
type Outcome struct {
	Plan    Plan
	Failure *Failure                // nil if all invariants held
	Excused map[scenario.Excuse]int // wrong verdicts
	Script  string                  // the lines that were run, as a scenario script
}

// Version is the version of the files that [Outcome.Save] writes. Version 2 has no detector, no cluster without a
// monitor and no half-broken nodes. Version 3 lacks the commands distance and leave. Version 4 has no gossip
// protocol without a monitor. Version 5 has no quorum.
const Version = 6

// Stored is the content of such a file.
type Stored struct {
	Version int      `json:"version"`
	Plan    Plan     `json:"run"` // readers of version 1 would take a "plan" for one without faults
	Failure *Failure `json:"failure"`
}

// Save writes a failed plan to a folder as name.json, and returns the paths of the files. It adds name.txt if the
// script fails too. A script has the usual network and clocks, and checks less than a [Player].
func (o Outcome) Save(ctx context.Context, folder, name string) ([]string, error) {
	text, err := json.MarshalIndent(Stored{Version, o.Plan, o.Failure}, "", "  ")
	if err == nil {
		err = os.MkdirAll(folder, 0o755)
	}
	base := filepath.Join(folder, name)
	if err == nil {
		err = os.WriteFile(base+".json", append(text, '\n'), 0o644)
	}
	if err != nil {
		return nil, fmt.Errorf("save plan: %w", err)
	}
	command := "scenario " + name + ".txt --backend sim"
	if o.Plan.Agree {
		command += " --agree on"
	}
	script := fmt.Appendf(nil, "# %s\n# %s\n# Play it with: %s\n%s", o.Failure.Invariant, o.Failure.Text, command,
		o.Script)
	if fails, err := o.fails(ctx, script); err != nil || !fails {
		return []string{base + ".json"}, err
	}
	return []string{base + ".json", base + ".txt"}, os.WriteFile(base+".txt", script, 0o644)
}

// fails reports whether a script fails in virtual time.
func (o Outcome) fails(ctx context.Context, script []byte) (bool, error) {
	dir, err := os.MkdirTemp("", "faults")
	if err != nil {
		return false, fmt.Errorf("try script: %w", err)
	}
	defer os.RemoveAll(dir)
	with := scenario.DefaultOptions()
	with.Backend, with.Runs, with.Agree, with.Unrecorded = sim.Backend{}, dir, o.Plan.Agree, true
	run, err := scenario.Run(ctx, with, "plan.txt", script)
	return run.Verdict == harness.Fail, err
}
