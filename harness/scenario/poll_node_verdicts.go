package scenario

import (
	"context"
	"slices"
	"strings"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/script/timeline"
	"gossiprpc/internal/gossip"
)

// verdictSource answers queries about verdicts and suspicions, as the monitor does.
type verdictSource interface {
	AliveDead(ctx context.Context) (live, dead []gossip.Address, err error)
	SuspectMatrix(ctx context.Context) ([][]int, error)
	Mapping(ctx context.Context) (map[gossip.Address]int, error)
}

// nodeViews is the verdictSource of a cluster without a monitor. It combines the views of the judges, which are the
// nodes that are not down, paused or cut off. A node is dead once no judge considers it alive or merely suspects it. It
// has a sign of life while no judge considers it failed or gone.
type nodeViews struct {
	harness.Deciding
	setup    *setup
	timeline *timeline.Timeline
	metrics  *metrics

	// views has the last answer of each of the judges, and asked is when these answers came.
	judges []string
	views  []harness.View
	asked  time.Time
	// agreed has the last agreement that a node is gone, until a judge declares it alive.
	agreed map[string]agreedDeath
}

type agreedDeath struct {
	judges []string // those whose processes have not been replaced since
	// replaced is set once the node has a new process, or all the judges have.
	replaced bool
}

func (v *nodeViews) expire() { v.asked = time.Time{} }

// restarted forgets what the earlier processes of these nodes have said.
func (v *nodeViews) restarted(nodes []string) {
	v.expire()
	for node, agreed := range v.agreed {
		agreed.judges = without(agreed.judges, func(judge string) bool { return slices.Contains(nodes, judge) })
		agreed.replaced = agreed.replaced || slices.Contains(nodes, node) || len(agreed.judges) == 0
		v.agreed[node] = agreed
	}
}

// ask brings the views up to date. That is costly, so it asks the same judges only once in a polling interval.
func (v *nodeViews) ask(ctx context.Context) error {
	judges := v.timeline.Nodes(v.timeline.Up)
	if s := v.timeline.State(); len(judges) == 0 { // if all running nodes are cut off, the first group judges
		judges = v.timeline.Nodes(func(n string) bool { return s.Side(n) == 1 && s.Processes[n] == timeline.Running })
	}
	if slices.Equal(judges, v.judges) && v.Now().Sub(v.asked) < v.setup.spec.Polling() {
		return nil
	}
	v.metrics.logUnmeasured(v.metrics.watcher.Recall(ctx))
	views, err := v.Views(ctx, judges...)
	if err == nil {
		v.judges, v.views, v.asked = judges, views, v.Now()
		v.metrics.watcher.SawViews(judges, views)
	}
	return err
}

// any reports whether some judge's opinion of a node satisfies has. A node's opinion of itself counts only if it is
// the only judge.
func (v *nodeViews) any(node string, has func(harness.Opinion) bool) bool {
	if slices.Equal(v.judges, []string{node}) {
		return has(harness.Alive)
	}
	about := v.Address(node)
	for i, view := range v.views {
		if v.judges[i] != node && has(view[about]) {
			return true
		}
	}
	return false
}

// withdrawn returns the nodes that a judge considers alive for the first time since all judges agreed that they are
// gone. A suspicion is not enough. Only the judges that have shared that verdict count. If none of them is left, any
// judge counts, provided that a restart has given it something new to see. It returns nil if the cluster has a monitor.
func (v *nodeViews) withdrawn(now timeline.Verdicts) (back []string) {
	if v == nil {
		return nil
	}
	for node, agreed := range v.agreed {
		if now.Dead[node] {
			continue
		}
		shared := func(judge string) bool { return slices.Contains(agreed.judges, judge) }
		anyJudge := agreed.replaced && v.timeline.Up(node) && !slices.ContainsFunc(v.judges, shared)
		about := v.Address(node)
		for i, judge := range v.judges {
			if judge != node && v.views[i][about] == harness.Alive && (anyJudge || shared(judge)) {
				back = append(back, node)
				delete(v.agreed, node)
				break
			}
		}
	}
	for node := range now.Dead {
		v.agreed[node] = agreedDeath{judges: v.judges}
	}
	slices.SortFunc(back, harness.CompareNames)
	return back
}

// staysDead reports whether a killed node stays declared failed, although some nodes merely suspect it. A node that
// has just restarted does not know the verdict, and begins with a suspicion. That must not bring the dead node back.
func (v *nodeViews) staysDead(node string) bool {
	alive := func(o harness.Opinion) bool { return o == harness.Alive }
	return v.timeline.Verdicts().Dead[node] && v.timeline.HasEnded(node) &&
		v.any(node, harness.Opinion.Gone) && !v.any(node, alive)
}

// lateJudge describes a judge that was away while the others declared one of these nodes failed, and has yet to follow
// them. It returns "" if there is none, or if the cluster has a monitor.
func (v *nodeViews) lateJudge(dead ...string) string {
	if v == nil {
		return ""
	}
	for i, judge := range v.judges {
		for _, node := range dead {
			if v.views[i][v.Address(node)] == harness.Suspected && !v.startedAfterDeath(judge, node) {
				return judge + " only suspects " + node
			}
		}
	}
	return ""
}

// startedAfterDeath reports whether the process of a judge has started since a node went down.
func (v *nodeViews) startedAfterDeath(judge, node string) bool {
	for step := range v.timeline.Backward() {
		if slices.Contains(step.Nodes, node) {
			break
		}
		if (step.Verb == timeline.Restart || step.Verb == timeline.Add) && slices.Contains(step.Processes, judge) {
			return true
		}
	}
	return false
}

// AliveDead lists the living and the dead nodes. It omits nodes that no judge has heard of.
func (v *nodeViews) AliveDead(ctx context.Context) (live, dead []gossip.Address, err error) {
	err = v.ask(ctx)
	nodes := v.Nodes()
	live = make([]gossip.Address, 0, len(nodes))
	for _, node := range nodes {
		switch {
		case v.any(node, harness.Opinion.Lives) && !v.staysDead(node), len(v.undecided(node)) > 0,
			!v.timeline.HasLeft(node) && v.any(node, isLeft): // that is no verdict on the node's present process
			live = append(live, v.Address(node))
		case v.any(node, harness.Opinion.Gone) || v.timeline.HasLeft(node): // the library forgets a member that leaves
			dead = append(dead, v.Address(node))
		}
	}
	return live, dead, err
}

func isLeft(o harness.Opinion) bool { return o == harness.Left }

// listsAsLeft describes a judge that knows only the departure of an earlier process of one of these nodes. It returns ""
// if there is none, or if the cluster has a monitor.
func (v *nodeViews) listsAsLeft(nodes ...string) string {
	if v == nil {
		return ""
	}
	for i, judge := range v.judges {
		for _, node := range nodes {
			if isLeft(v.views[i][v.Address(node)]) && !v.timeline.HasLeft(node) {
				return judge + " still lists " + node + " as left"
			}
		}
	}
	return ""
}

// left tells departures from failures. Of the nodes that are no longer members, it marks those that no judge considers
// failed.
func (v *nodeViews) left(dead map[string]bool) map[string]bool {
	left := map[string]bool{}
	for node := range dead {
		left[node] = !v.any(node, func(o harness.Opinion) bool { return o == harness.Failed })
	}
	return left
}

// Signs implements [harness.Sensing].
func (v *nodeViews) Signs(ctx context.Context) (living []gossip.Address, err error) {
	live, _, err := v.AliveDead(ctx)
	for _, node := range v.Nodes() {
		if a := v.Address(node); slices.Contains(live, a) && !v.any(node, harness.Opinion.Gone) {
			living = append(living, a)
		}
	}
	return living, err
}

// accusers describes which judges have declared these running nodes failed.
func (v *nodeViews) accusers(nodes []string) string {
	var parts []string
	for _, node := range nodes {
		by := without(v.judges, func(judge string) bool {
			return v.views[slices.Index(v.judges, judge)][v.Address(node)] != harness.Failed
		})
		if len(by) == 0 {
			parts = append(parts, v.listsAsLeft(node))
			continue
		}
		parts = append(parts, node+" is declared failed by "+strings.Join(few(by), " "))
	}
	return strings.Join(few(parts), ", ")
}

// SuspectMatrix has empty rows for the nodes that are not judges.
func (v *nodeViews) SuspectMatrix(ctx context.Context) ([][]int, error) {
	nodes, err := v.Nodes(), v.ask(ctx)
	matrix := make([][]int, len(nodes))
	for i, view := range v.views {
		row := make([]int, len(nodes))
		for k, node := range nodes {
			if o := view[v.Address(node)]; o == harness.Suspected || o.Gone() {
				row[k] = 1
			}
		}
		matrix[slices.Index(nodes, v.judges[i])] = row
	}
	return matrix, err
}

// Mapping returns the index of each node in the suspect matrix.
func (v *nodeViews) Mapping(context.Context) (map[gossip.Address]int, error) {
	order := map[gossip.Address]int{}
	for i, node := range v.Nodes() {
		order[v.Address(node)] = i
	}
	return order, nil
}
