package scenario

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"gossiprpc/harness"
)

// partition cuts groups of processes off. The processes in the script's groups count as
// down, because the others may declare them dead.
func (r *run) partition(args []string) error {
	if r.cluster == nil {
		return errNoCluster
	}
	if r.cutOff != nil {
		return errors.New("a partition is in force, heal it first")
	}
	var groups [][]string
	var named []string
	for _, arg := range canonical(args) {
		group, err := r.processes(strings.Split(arg, ","))
		if err != nil {
			return err
		}
		groups = append(groups, group)
		named = append(named, group...)
	}
	if len(groups) > 1 {
		r.folder.event(r.elapsed(), "groups", groups)
	}
	err := r.change("partition", named, false, func([]string) error { return r.cluster.Partition(r.ctx, groups...) })
	if err == nil {
		r.cutOff, r.firstSide = named, groups[0]
		r.part(groups)
	}
	return err
}

// part records which nodes the monitor cannot reach. The monitor may declare them dead if it still
// hears from other nodes. If it hears from no node at all, it must not declare any node dead.
func (r *run) part(groups [][]string) {
	side := func(name string) int {
		return slices.IndexFunc(groups, func(g []string) bool { return slices.Contains(g, name) })
	}
	own := side(harness.Monitor)
	hears := slices.ContainsFunc(r.cluster.Nodes(), func(n string) bool { return side(n) == own })
	for name, n := range r.nodes {
		n.apart = hears && side(name) != own
	}
}

func (r *run) heal([]string) error {
	if r.cluster == nil {
		return errNoCluster
	}
	at := r.cluster.Now()
	r.say("heal")
	r.folder.event(r.elapsed(), "heal", nil)
	if err := r.cluster.Heal(r.ctx); err != nil {
		return fmt.Errorf("heal: %w", err)
	}
	for _, n := range r.nodes {
		n.severed = false
	}
	r.reunite(at, "heal")
	return nil
}

// reunite records that the partition has ended. Nodes that were killed stay down.
func (r *run) reunite(at time.Time, verb string) {
	cut := without(r.cutOff, func(name string) bool { return r.nodes[name] != nil && r.nodes[name].ended })
	r.cutOff, r.firstSide = nil, nil
	r.setUp(cut, true)
	r.recordRunning(cut, true)
	for _, n := range r.nodes {
		n.apart, n.excused = false, n.excused || n.apart // excused until the monitor declares it alive
	}
	if slices.Contains(cut, harness.Monitor) {
		r.lastSample = r.cluster.Now()
	}
	r.remember(at, verb, cut, true)
}

// cut cuts one direction of a link. All processes keep running, and none of them may be
// declared dead because of the cut.
func (r *run) cut(args []string) error {
	if r.cluster == nil {
		return errNoCluster
	}
	cutting, ok := r.cluster.(harness.Cutting)
	if !ok {
		return fmt.Errorf("cut: %w: its links cannot be cut one by one", harness.ErrUnsupported)
	}
	var ends [2]string
	for i, arg := range args {
		names, err := r.processes([]string{arg})
		if err != nil {
			return err
		}
		if len(names) != 1 {
			return fmt.Errorf("cut: %s is %d processes, want one", arg, len(names))
		}
		ends[i] = names[0]
	}
	if ends[0] == ends[1] {
		return fmt.Errorf("cut: from %s to itself, want two processes", ends[0])
	}
	r.say("cut what %s sends to %s", ends[0], ends[1])
	r.folder.event(r.elapsed(), "cut", ends[:])
	if err := cutting.Cut(r.ctx, ends[0], ends[1]); err != nil {
		return fmt.Errorf("cut %s %s: %w", ends[0], ends[1], err)
	}
	for _, name := range ends {
		if n := r.nodes[name]; n != nil && slices.Contains(ends[:], harness.Monitor) {
			n.severed = true
		}
	}
	return nil
}

func (r *run) loss(args []string) error {
	if r.cluster == nil {
		return errNoCluster
	}
	share, err := harness.ParseLoss(args[0])
	if err != nil {
		return err
	}
	r.say("drop %g%% of the messages between nodes", 100*share)
	r.folder.event(r.elapsed(), "loss", share)
	return r.cluster.Loss(r.ctx, share)
}
