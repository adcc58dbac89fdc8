package scenario

import (
	"errors"
	"slices"
	"time"
)

// leaveGrace is how long a simulated node may take to leave before a rollout kills it. Real backends allow the same.
const leaveGrace = 10 * time.Second

// readRollout reads the arguments "NODE... [every D]".
func (r *run) readRollout(l line) (nodes []string, every time.Duration, err error) {
	names := l.args
	if i := slices.Index(names, "every"); i >= 0 {
		if i != len(names)-2 {
			return nil, 0, errors.New(`rollout: "every" must be followed by one duration at the end of the line, ` +
				"such as: every 30s")
		}
		if every, err = r.bounds.durations().Parse(names[i+1]); err != nil {
			return nil, 0, prefixed(l.name, err)
		}
		names = names[:i]
	}
	if nodes, err = r.names.Nodes(names); err == nil && len(nodes) == 0 {
		err = errors.New("it names no node, want a form such as: rollout node1..node8 every 30s")
	}
	return nodes, every, prefixed(l.name, err)
}

// rollout lets nodes leave and restart, one after the other.
func (r *run) rollout(l line) error {
	nodes, every, err := r.readRollout(l)
	if err != nil {
		return err
	}
	var due time.Time
	for _, node := range nodes {
		if now := r.cluster.Now(); due.After(now) {
			if err := r.poller.until("the next node's turn", due.Sub(now), r.poller.after(due.Sub(now), "")); err != nil {
				return err
			}
		}
		due = r.cluster.Now().Add(every)
		if err := r.replace(node); err != nil {
			return prefixed(l.name, err)
		}
	}
	return nil
}

// replace lets a node leave, restarts it, and waits until its judges consider it alive.
func (r *run) replace(node string) error {
	if err := r.execute(line{"leave", []string{node}}, false); err != nil {
		return err
	}
	if err := r.awaitExit(node); err != nil {
		return err
	}
	if err := r.execute(line{"restart", []string{node}}, false); err != nil {
		return err
	}
	return r.checks.verdicts.await(limit{}, true, []string{node})
}

// awaitExit gives a simulated node the time to announce its departure. A real backend has waited for that already.
func (r *run) awaitExit(node string) error {
	virtual, ok := r.cluster.(simulatedCluster)
	if !ok {
		return nil
	}
	world, end := virtual.World(), r.cluster.Now().Add(leaveGrace)
	return r.poller.until(node+" to leave", leaveGrace, func() (bool, string, error) {
		return !world.Running(node) || world.Paused(node) || !r.cluster.Now().Before(end), "", nil
	})
}
