package scenario

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"gossiprpc/gossipnode/door/textbook"
	"gossiprpc/harness"
	"gossiprpc/internal/gossip"
)

// court gives the verdicts of a run. It is the cluster with its monitor, or a jury.
type court interface {
	AliveDead(ctx context.Context) (live, dead []gossip.Address, err error)
	SuspectMatrix(ctx context.Context) ([][]int, error)
	Mapping(ctx context.Context) (map[gossip.Address]int, error)
}

// jury gives the verdicts of a cluster without a monitor. It consists of the nodes that are not down, paused or
// cut off. A node is dead if no juror counts on it any more, and has a sign of life if no juror has given it up.
type jury struct {
	harness.Deciding
	run *run

	jurors []string
	views  []harness.View // of the jurors
	asked  time.Time
}

// ask brings the views up to date. Each view has all nodes, so the same jurors are asked only once in a
// polling interval.
func (j *jury) ask(ctx context.Context) error {
	nodes := j.run.nodes
	jurors := without(j.Nodes(), func(name string) bool { return !nodes[name].up || nodes[name].ended })
	if len(jurors) == 0 { // a partition has named all nodes, so its first group judges
		jurors = without(j.run.firstSide, func(name string) bool { return nodes[name].ended })
	}
	if slices.Equal(jurors, j.jurors) && j.Now().Sub(j.asked) < j.run.spec.Polling() {
		return nil
	}
	j.run.noteUnmeasured(j.run.watcher.Recall(ctx))
	views, err := j.Views(ctx, jurors...)
	if err == nil {
		j.jurors, j.views, j.asked = jurors, views, j.Now()
		j.run.watcher.SawViews(jurors, views)
	}
	return err
}

// any reports whether a juror has such an opinion of a node. The node's own counts only if it is the only juror.
func (j *jury) any(node string, has func(harness.Opinion) bool) bool {
	if slices.Equal(j.jurors, []string{node}) {
		return has(harness.Alive)
	}
	about := j.Address(node)
	for i, view := range j.views {
		if j.jurors[i] != node && has(view[about]) {
			return true
		}
	}
	return false
}

// staysDead reports whether the verdict about a killed node stands, although some jurors only suspect the node. A
// restarted juror does that when it finds a dead node among its seeds. Its suspicion is no sign of life.
func (j *jury) staysDead(node string) bool {
	alive := func(o harness.Opinion) bool { return o == harness.Alive }
	return j.run.dead[node] && j.run.nodes[node].ended && j.any(node, harness.Opinion.Gone) && !j.any(node, alive)
}

// AliveDead leaves out the nodes of which no juror has ever had news.
func (j *jury) AliveDead(ctx context.Context) (live, dead []gossip.Address, err error) {
	err = j.ask(ctx)
	for _, node := range j.Nodes() {
		switch {
		case j.any(node, harness.Opinion.Lives) && !j.staysDead(node) || len(j.owing(node)) > 0:
			live = append(live, j.Address(node))
		case j.any(node, harness.Opinion.Gone):
			dead = append(dead, j.Address(node))
		}
	}
	return live, dead, err
}

// Signs implements [harness.Sensing].
func (j *jury) Signs(ctx context.Context) ([]gossip.Address, error) {
	live, _, err := j.AliveDead(ctx)
	doubted := func(a gossip.Address) bool { return j.any(j.run.nameOf(a), harness.Opinion.Gone) }
	return slices.DeleteFunc(live, doubted), err
}

// accusers says which jurors have given up these running nodes.
func (j *jury) accusers(nodes []string) string {
	var parts []string
	for _, node := range nodes {
		by := without(j.jurors, func(juror string) bool {
			return !j.views[slices.Index(j.jurors, juror)][j.Address(node)].Gone()
		})
		parts = append(parts, node+" is declared failed by "+strings.Join(few(by), " "))
	}
	text, spec := strings.Join(few(parts), ", "), j.run.spec
	if spec.Protocol.Family() != textbook.Classic.Name {
		return text
	}
	// The comment of textbook.Classic has this rule of thumb.
	if need := time.Duration(3.5 * math.Log2(float64(spec.Nodes)) * float64(spec.Timing.Gossip)); need > spec.Timing.Fail {
		text += fmt.Sprintf("; classic needs a T_fail of about %s at %d nodes, and has %s",
			seconds(need), spec.Nodes, seconds(spec.Timing.Fail))
	}
	return text
}

// SuspectMatrix has empty rows for the nodes that are not jurors.
func (j *jury) SuspectMatrix(ctx context.Context) ([][]int, error) {
	nodes, err := j.Nodes(), j.ask(ctx)
	matrix := make([][]int, len(nodes))
	for i, view := range j.views {
		row := make([]int, len(nodes))
		for k, node := range nodes {
			if o := view[j.Address(node)]; o == harness.Suspected || o.Gone() {
				row[k] = 1
			}
		}
		matrix[slices.Index(nodes, j.jurors[i])] = row
	}
	return matrix, err
}

// Mapping has the order of the nodes' names.
func (j *jury) Mapping(context.Context) (map[gossip.Address]int, error) {
	order := map[gossip.Address]int{}
	for i, node := range j.Nodes() {
		order[j.Address(node)] = i
	}
	return order, nil
}
