// Package scale runs a cluster of hundreds or thousands of nodes on this machine. It uses real
// XML-RPC over loopback, and a real monitor and provider. The nodes are in crowds of some hundred
// nodes in one process (harness/internal/experiments/scale/crowd).
//
// The nodes join, and then a scenario kills some of them. The [Report] says what each step found,
// and what the cluster used while nothing happened.
package scale

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness"
	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/backend/kubernetes"
	"gossiprpc/harness/scenario"
)

// Options are the settings of a run.
type Options struct {
	catalog.Parameters
	Nodes    int // at least 6
	Seed     uint64
	Runs     string              // folder that the run's own folder is made in
	Opened   func(folder string) // called with the run's own folder; required
	Programs string              // folder of monitor and provider
	Crowd    string              // path of the program gossip-crowd
	Crowds   int                 // number of processes that the nodes are in
	Calm     time.Duration
	Tell     func(line string) // reports progress; required

	// Kubernetes runs the cluster on Kubernetes, where the image has the programs. nil: on this machine.
	Kubernetes *kubernetes.Backend
}

// Step is one step of a run, and its result.
type Step struct {
	Name  string
	Took  time.Duration
	Bound time.Duration // 0: there is none
	Wrong string        // what went wrong; empty: the step has passed

	busy float64 // share of the machine that was in use meanwhile
}

// Report has the results of a run.
type Report struct {
	Steps   []Step
	Settled bool // the cluster was at rest before the calm
	Costs   []Cost
	Calm    time.Duration // length of the time in which nothing happened
	Sent    float64       // bytes of gossip a second and node, in the calm
	Doubts  string        // what could not be checked; empty: everything was
}

// Cost is what processes used while nothing happened.
type Cost struct {
	Name   string
	Cores  float64 // processor time a second
	Memory int64   // resident, bytes
	Of     int     // number of nodes in the sum; 0: not about nodes
}

// Names of steps and costs that the code looks for.
const (
	joined    = "since the last start, all know each other"
	oneKilled = "one node is killed"
	allNodes  = "all nodes"
)

// calmStep is the index of the step in which nothing happens.
const calmStep = 1

var stepNames = []string{
	joined, "nothing happens", oneKilled, "three nodes are killed at once", "one of them comes back",
}

// script is the scenario for a cluster that has joined. The calm, each kill and each restart begin a step.
const script = `cluster $NODES $PROTOCOL heartbeat=%v gossip=%v fail=%v
await joined
calm %v
await joined

kill node%d
menu 1
await results
expect case 1
expect victims node%[5]d
expect within bound
expect false-failures 0

# The case begins when all three are found: it would end with two.
kill node3 $LAST2 $LAST
await dead node3 $LAST2 $LAST within 2*bound
menu 2
await results
expect case 2
expect victims node3 $LAST2 $LAST
expect within bound
expect false-failures 0
expect dead node%[5]d node3 $LAST2 $LAST

restart $LAST
menu 3
await results
expect case 3
expect victims $LAST
expect within bound
expect false-failures 0
expect alive others
`

// death returns the step in which one node is killed, or the zero Step.
func (r Report) death() Step { return r.first(func(s Step) bool { return s.Name == oneKilled }) }

// first returns the first step that matches, or the zero Step.
func (r Report) first(matches func(Step) bool) Step {
	if i := slices.IndexFunc(r.Steps, matches); i >= 0 {
		return r.Steps[i]
	}
	return Step{}
}

// Passed reports whether every step passed.
func (r Report) Passed() bool {
	return len(r.Steps) > 0 && !slices.ContainsFunc(r.Steps, func(s Step) bool { return s.Wrong != "" })
}

// Run starts a cluster, runs the scenario on it, and ends it. A step that fails is in the report.
// An error means that something could not be run or measured.
func Run(ctx context.Context, o Options) (Report, error) {
	c := &crowdCluster{Options: o}
	options := scenario.DefaultOptions()
	options.Backend, options.Protocol, options.Nodes, options.Seed = c, o.Protocol.Name, o.Nodes, o.Seed
	options.Freshness, options.Runs, options.Opened = o.Freshness, o.Runs, o.Opened
	options.Progress, options.Diary = progress(o.Tell), c.hear
	text := fmt.Sprintf(script, o.Timing.Heartbeat, o.Timing.Gossip, o.Timing.Fail, o.Calm, o.Nodes/2+1)
	out, err := scenario.Run(ctx, options, "scale.txt", []byte(text))
	if len(c.report.Steps) > calmStep+1 && out.History.Cost.Bytes > 0 { // else the run's log says why not
		c.report.addCalm(out.History, o.Nodes)
	}
	if err = errors.Join(err, c.err, ctx.Err()); err != nil {
		return c.report, err
	}
	return c.report, c.judge(out)
}

// judge adds to the report why the run has not passed. It returns an error if the run has not begun.
func (c *crowdCluster) judge(out scenario.Outcome) error {
	reasons := strings.Join(out.Reasons, "; ")
	switch {
	case out.Verdict == harness.Pass:
	case len(c.report.Steps) == 0:
		return errors.New(reasons)
	case out.Verdict == harness.Unknown && len(out.Cases) < 3:
		c.step().Took, c.step().Wrong, c.report.Doubts = time.Since(c.began), "it broke off", reasons
	case out.Verdict == harness.Unknown:
		c.report.Doubts = reasons
	case c.report.Passed():
		c.step().Took, c.step().Wrong = cmp.Or(c.step().Took, time.Since(c.began)), reasons
	}
	if c.report.Doubts == "" {
		c.report.excuse()
	}
	return nil
}

// progress is a scenario.Progress that passes on what the scenario waits for.
type progress func(line string)

func (progress) Event(time.Duration, string) {}

func (p progress) Waiting(_ time.Duration, what, detail string) {
	p(strings.TrimSuffix("waiting for "+what+": "+detail, ": "))
}

// begin begins the next step.
func (c *crowdCluster) begin() {
	c.noteStarving()
	c.report.Steps = append(c.report.Steps, Step{Name: stepNames[len(c.report.Steps)]})
	c.began, c.busyBefore = time.Now(), c.busy()
}

// step returns the latest step.
func (c *crowdCluster) step() *Step { return &c.report.Steps[len(c.report.Steps)-1] }

// hear adds a line of the scenario's events.jsonl to the report.
func (c *crowdCluster) hear(line []byte) {
	var e struct {
		Event  string
		Detail json.RawMessage
	}
	err := json.Unmarshal(line, &e)
	switch e.Event {
	case "calm", "kill", "restart":
		c.begin()
	case "result":
		var result scenario.CaseResult
		err = json.Unmarshal(e.Detail, &result)
		c.step().Took, c.step().Bound = result.Measured, result.Bound
	case "wrong":
		err = json.Unmarshal(e.Detail, &c.step().Wrong)
	}
	c.err = errors.Join(c.err, err)
}

// addCalm adds what a cluster of so many nodes has used while nothing happened.
func (r *Report) addCalm(h history.History, nodes int) {
	cost := func(name string, u harness.Usage, of int) Cost {
		return Cost{name, u.CPU.Seconds() / h.Calm.Length.Seconds(), u.Memory, of}
	}
	r.Costs = []Cost{
		cost(harness.Provider, h.Cost.Provider, 0), cost(harness.Monitor, h.Cost.Monitor, 0),
		cost(allNodes, h.Cost.Nodes, nodes),
	}
	r.Steps[calmStep].Took, r.Calm, r.Sent = h.Calm.Length, h.Calm.Length.Round(time.Second), history.Bytes(h)
}
