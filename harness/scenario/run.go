package scenario

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/choice"
	"gossiprpc/harness/exam"
	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/syntax"
	"gossiprpc/internal/gossip"
)

// run is the state of a running script: what has been done to the cluster, and what has
// been observed. It belongs to one goroutine.
type run struct {
	ctx     context.Context
	options Options
	folder  *folder
	script  syntax.Script   // empty if the lines come one by one
	cluster harness.Cluster // nil until the script's cluster line
	court   court
	spec    harness.ClusterSpec
	chosen  choice.Detector // that the cluster line names
	watcher *history.Watcher
	defect  exam.Defect

	began     time.Time // on the cluster's clock
	nodes     map[string]*nodeTruth
	byAddress map[gossip.Address]string

	// The monitor is not sampled while the script keeps it down.
	monitorUp   bool
	lastSample  time.Time
	unseen      error // error of the last sample, or nil
	lastMatrix  time.Time
	calmed      bool            // the script has chosen the time for rates, by the word calm
	known, dead map[string]bool // nodes known, and nodes considered dead, at the last sample

	spreadOver  int               // number of machines that the script wants; 0: not stated
	machineList []harness.Machine // nil: the nodes are not on several machines

	cutOff    []string              // processes in the groups of the current partition
	firstSide []string              // the first of these groups
	cuts      map[harness.Link]bool // links that the word cut has cut
	mark      act                   // last change to nodes; times are measured from it
	marks     int                   // number of such changes
	typed     time.Time             // time of the last menu entry
	entry     entry
	again     map[string]bool // messages that the current repeat has already shown; nil outside repeat
	// settled is true if the script has awaited it and no node has joined or come back since.
	settled bool
	phases  phases

	sightings sightings
	lastCase  arrival // of the last result that the script has awaited

	cases        []CaseResult
	awaited      []Awaited
	waited       time.Duration // the limit of the last wait for a test case
	expectations int
	expectsRules bool     // the script has the line "expect rules"
	wrongs       []string // each makes the run fail
	doubts       []string // each keeps the run from passing
	caveat       string   // see [Outcome.Caveat]

	late     time.Time      // until then, the machine's standstill excuses false verdicts
	verdicts int            // number of failure verdicts seen
	excused  map[Excuse]int // number of false failure verdicts by excuse
}

// nodeTruth is the true state of a node as the harness knows it, whatever the monitor concludes.
type nodeTruth struct {
	up      bool // running, not paused, not cut off
	ended   bool // killed or interrupted, and not started again
	paused  bool
	accused bool      // it was up when it was last declared failed
	since   time.Time // when it last went down
	grace   time.Time // until then it may be declared failed because it was down
	excused bool      // an existing failure verdict may stand until the monitor takes it back
	allowed bool      // the script allows the monitor to consider it dead
	apart   bool      // cut off from the monitor, which may consider it dead
	severed bool      // its own link with the monitor was cut since the last heal

	explained string // the last explanation of who suspects it
}

// act is a kill, an interrupt, a restart, or another change to nodes.
type act struct {
	at     time.Time
	verb   string // kill, restart and so on
	names  []string
	alive  bool          // the monitor should declare the nodes alive, not dead
	bound  time.Duration // time limit for these verdicts
	noted  bool          // all these verdicts have been seen
	took   time.Duration // time until the last of them
	line   string
	exists bool
	atRest bool // the cluster was at rest before the act
}

var errNoCluster = errors.New("no cluster yet, begin with: cluster N PROTOCOL")

func (r *run) startCluster(args []string) error {
	if r.cluster != nil {
		return errors.New("a cluster is running already, a script has one")
	}
	spec, err := r.readSpec(args)
	if err != nil {
		return err
	}
	if err := exam.Admit(r.ctx, spec.Parameters, spec.Alone); err != nil && r.ctx.Err() == nil {
		r.wrong("%v", err) // the run goes on, so that its records show the fault
	}
	if r.defect, err = exam.Diagnose(r.ctx, spec.Parameters, spec.Alone); err != nil {
		return err
	}
	if r.defect.Name != "" {
		r.say("%s", r.defect.Explanation)
	}
	title := spec.Protocol.Title
	if r.chosen.Foreign() {
		title = r.chosen.Label()
	}
	if foreign, ok := r.options.Backend.(harness.Foreign); ok {
		title, _ = foreign.System()
	}
	r.say("starting %s, %s, on %s", plural(spec.Nodes, "node"), title, r.options.Backend.Name())
	spec.NoNetworkFaults = !r.mayDisturbNetwork()
	c, err := r.options.Backend.Start(r.ctx, spec)
	if err != nil {
		return fmt.Errorf("start cluster: %w", err)
	}
	r.cluster, r.court, r.spec, r.watcher = c, c, spec, history.Watch(c, spec.Alone)
	if deciding, ok := c.(harness.Deciding); ok && spec.Alone {
		r.court = &jury{Deciding: deciding, run: r}
	}
	r.began, r.lastSample, r.monitorUp = c.Now(), c.Now(), true
	r.nodes, r.byAddress, r.excused = map[string]*nodeTruth{}, map[gossip.Address]string{}, map[Excuse]int{}
	r.cuts = map[harness.Link]bool{}
	r.readAhead()
	addresses := map[string]gossip.Address{}
	for _, name := range c.Nodes() {
		addresses[name] = c.Address(name)
		r.nodes[name] = &nodeTruth{up: true}
		if spec.Alone { // a peer may have timed the node before its start, and needs its first message
			r.nodes[name].grace = c.Now().Add(2 * spec.Timing.Heartbeat)
		}
		r.byAddress[c.Address(name)] = name
	}
	r.folder.event(0, "cluster", map[string]any{
		"nodes": spec.Nodes, "protocol": r.protocolName(), "timing": spec.Timing, "aligned": spec.Aligned,
		"freshness": spec.Freshness.String(), "seed": spec.Seed, "backend": r.options.Backend.Name(),
		"began": r.began, "addresses": addresses,
	})
	if err := r.reach(); err != nil {
		return err
	}
	if r.options.Loss > 0 {
		if err := r.loss([]string{strconv.FormatFloat(r.options.Loss, 'g', -1, 64)}); err != nil {
			return err
		}
	}
	return r.place()
}

func (r *run) spans() spans {
	timing := r.spec.Timing
	if r.cluster == nil {
		timing = r.options.Timing.Or(protocol.DefaultTiming()).Scaled(r.options.Speed)
	}
	return spans{speed: r.options.Speed, timing: timing, bound: r.bound()}
}

// bound returns the time within which the monitor must react to the last act. Before any
// act, it returns the bound for a single death.
func (r *run) bound() time.Duration {
	if r.mark.exists {
		return r.mark.bound
	}
	if r.cluster == nil {
		return 0
	}
	return r.detectionBound(1)
}

// detectionBound returns the time within which simultaneous deaths must be found.
func (r *run) detectionBound(deaths int) time.Duration {
	bound := r.spec.DetectionBound(r.spec.Nodes, deaths)
	if foreign, ok := r.options.Backend.(harness.Foreign); ok {
		_, timeout := foreign.System()
		return max(bound, 2*timeout)
	}
	if r.spec.Alone && r.spec.Agree {
		return max(bound, r.spec.AgreementBound(r.spec.Nodes))
	}
	return bound
}

func (a act) origin() origin { return origin{a.at, strconv.Quote(a.line)} }

func (a act) String() string { return a.verb + " " + strings.Join(a.names, " ") }

// elapsed returns the time since the cluster's start, on the cluster's clock.
func (r *run) elapsed() time.Duration {
	if r.cluster == nil {
		return 0
	}
	return r.cluster.Now().Sub(r.began)
}

func (r *run) say(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	r.folder.log(r.elapsed(), text)
	if r.again[text] {
		return
	}
	if r.again != nil {
		r.again[text] = true
	}
	r.options.Progress.Event(r.elapsed(), text)
}

func (r *run) wrong(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	r.wrongs = append(r.wrongs, text)
	r.folder.event(r.elapsed(), "wrong", text)
	r.say(wrongWord+"%s", text)
}
