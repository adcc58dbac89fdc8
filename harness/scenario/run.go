package scenario

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/script/syntax"
	"gossiprpc/harness/internal/script/timeline"
)

// run connects the parts of a running script, which the package comment describes. It belongs to one goroutine.
type run struct {
	runContext

	// These parts are nil until the script's cluster line has run.
	poller   *poller
	commands *actionRunner
	sleeper  *sleeper
	checks   *checkDispatcher
	metrics  *metrics
}

// runContext has the references that most parts of a run need. None of them changes once the cluster has started.
type runContext struct {
	ctx      context.Context
	setup    *setup
	timeline *timeline.Timeline
	bounds   *bounds
	log      *runLog
	findings *findings

	// cluster and names are nil until the script's cluster line has run.
	cluster harness.Cluster
	names   *nodeNameTable
}

func newRun(ctx context.Context, o Options, f *runFolder, script syntax.Script) *run {
	p, t := &setup{options: o, script: script}, &timeline.Timeline{}
	log := &runLog{folder: f, progress: o.Progress, brief: o.Explain}
	return &run{
		ctx: ctx, setup: p, timeline: t, bounds: &bounds{setup: p, timeline: t}, log: log,
		findings: &findings{timeline: t, log: log},
	}
}

// line is a command of a script with its arguments, in which the variables are expanded.
type line struct {
	name string
	args []string
}

func (l line) String() string { return strings.Join(append([]string{l.name}, l.args...), " ") }

var errNoCluster = errors.New("no cluster yet, begin with: cluster N PROTOCOL")

// execute runs one line. neg is true if the line begins with '!'.
func (r *run) execute(l line, neg bool) error {
	if err := r.ctx.Err(); err != nil {
		return err
	}
	if neg {
		return fmt.Errorf("! does not go with %s", l.name)
	}
	// The script was checked before the run, but its variables were not expanded then.
	if err := syntax.Check(l.name, l.args); err != nil {
		return err
	}
	var err error
	switch command := syntax.Lookup(l.name); {
	case r.cluster != nil:
		err = r.withAdvice(l, r.executeInCluster(l, command))
	case command.Has(syntax.Setup) || l.name == syntax.Repeat:
		err = r.handle(l)
	default:
		return errNoCluster
	}
	if err != nil && r.ctx.Err() != nil {
		return r.ctx.Err()
	}
	return r.findings.excuseByStall(err)
}

func (r *run) executeInCluster(l line, command syntax.Command) (err error) {
	if err := r.setup.checkEffect(l); err != nil { // a session's lines and a script's variables are known only now
		return err
	}
	if command.IsAction() {
		if err := r.checks.beforeAction(l, command.Verb); err != nil {
			return err
		}
	}
	r.poller.schedule.beginLine(l)
	if last := r.timeline.Last(); !command.IsAction() {
		err = r.handle(l)
	} else if err = r.commands.run(l); r.timeline.Last() == last {
		return err // the action has changed nothing, so the next line runs as if this one were not there
	} else if command.Verb != timeline.Menu {
		r.metrics.disturbed = true
	} else if err == nil {
		err = r.checks.traffic.typed()
	}
	r.poller.schedule.endLine(l)
	r.sleeper.endLine(l)
	return err
}

// startCluster runs the script's cluster line.
func (r *run) startCluster(l line) error {
	if r.cluster != nil {
		return errors.New("a cluster is running already, a script has one")
	}
	monitored := r.setup.options.Holds(harness.Monitor)
	if err := r.setup.readCluster(l.args, r.log.folder.path); err != nil {
		return err
	}
	if monitored != r.setup.options.Holds(harness.Monitor) && r.setup.asksForMonitorEarly() {
		return errors.New("this line changes the value of [monitor], which is used above it or on it; " +
			"write that condition only below the cluster line")
	}
	spec, backend := r.setup.spec.ClusterSpec, r.setup.options.Backend
	if err := r.findings.examine(r.ctx, spec); err != nil {
		return err
	}
	r.log.say("starting %s, %s, on %s", plural(spec.Nodes, "node"), r.setup.title(), backend.Name())
	spec.NoNetworkFaults = !r.setup.mayDisturbNetwork()
	cluster, err := backend.Start(r.ctx, spec)
	if err != nil {
		return fmt.Errorf("start cluster: %w", err)
	}
	if mixed, ok := cluster.(interface{ PythonNodes() []string }); ok {
		r.setup.pythonNodes = len(mixed.PythonNodes())
	}
	r.connect(cluster)
	return r.commands.recordStart(l)
}

// connect creates the parts that need a cluster, and subscribes them to the timeline.
func (r *run) connect(cluster harness.Cluster) {
	r.cluster, r.names = cluster, newNodeNameTable(cluster, r.timeline)
	r.timeline.Instant = r.setup.pollInterval() / 2
	r.log.startClock(cluster.Now)
	r.metrics = &metrics{runContext: r.runContext, watcher: history.Watch(cluster, r.setup.spec.Alone())}
	r.poller = newPoller(r.runContext, r.metrics)
	r.commands = &actionRunner{r.runContext, r.poller}
	r.sleeper = &sleeper{runContext: r.runContext, poller: r.poller}
	r.checks = newCheckDispatcher(r.runContext, r.poller, r.metrics)

	r.timeline.Subscribe(eventWriter{r.runContext}.receive)
	r.timeline.Subscribe(r.metrics.receive)
	r.timeline.Subscribe(r.poller.receive)
	r.timeline.Subscribe(r.poller.status.receive)
	r.timeline.Subscribe(r.checks.falseFailures.receive)
}

// close ends the cluster. It is also called when the run's context has ended.
func (r *run) close() error {
	if r.cluster == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(r.ctx), 10*time.Second)
	defer cancel()
	text, records, err := r.cluster.Results(ctx)
	err = errors.Join(err, r.log.folder.keep("results.txt", text), r.log.folder.keep("results.jsonl", records),
		r.cluster.Close())
	if err != nil && r.setup.options.Hold != nil { // the user may have removed containers, which must not change the verdict
		r.log.say("while removing the cluster: %v", err)
		return nil
	}
	return err
}
