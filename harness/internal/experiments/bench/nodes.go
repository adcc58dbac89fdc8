package bench

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/local"
	"gossiprpc/harness/internal/interop"
	"gossiprpc/harness/internal/support/procusage"
)

// Python's node should take 1.3 times the processor time of ours. The baseline, a Go program that only makes the same
// calls, does not always reach that. So three quarters of the baseline's ratio are enough too, but never less than 1.
//
// A node may use half of the memory of the original's node, which took 37 MB resident where Python's took 26 MB.
const (
	wantedTime   = 1.3
	wantedOfBare = 0.75
	wantedMemory = 2 * 26.0 / 37
)

// wantedOfNode returns the ratio of processor time that a node must reach, given the ratio of the baseline.
func wantedOfNode(bare float64) float64 { return max(1, min(wantedTime, wantedOfBare*bare)) }

// clusterNodes is the number of nodes in each cluster.
const clusterNodes = 8

// runningNodes is the nodes of a cluster.
type runningNodes struct {
	pids  []int
	spent time.Duration // processor time of all nodes, up to the last look
}

// look returns the seconds of processor time that a node has used since the last look, and its bytes of memory.
// The memory of a node is what it holds alone, and its part of what processes share.
func (c *runningNodes) look() (seconds, memory float64, err error) {
	before := c.spent
	c.spent = 0
	for _, pid := range c.pids {
		u, errOf := procusage.Of(pid)
		share, errShare := procusage.Share(pid)
		if err := errors.Join(errOf, errShare); err != nil {
			return 0, 0, err
		}
		c.spent, memory = c.spent+u.CPU, memory+float64(share)
	}
	return (c.spent - before).Seconds() / clusterNodes, memory / clusterNodes, nil
}

// startBare starts the baseline: a program that stands for the monitor, and one for each node. They end with ctx.
func startBare(ctx context.Context, program string, heartbeat time.Duration) (*runningNodes, error) {
	var all []*process
	var ports []string
	for range 1 + clusterNodes {
		p, port, err := startServer(ctx, program, heartbeat.String())
		if err != nil {
			return nil, err
		}
		all, ports = append(all, p), append(ports, port)
	}
	_, err := fmt.Fprintln(all[0].In)
	nodes := &runningNodes{}
	for _, p := range all[1:] {
		_, failed := fmt.Fprintln(p.In, strings.Join(ports, " "))
		nodes.pids, err = append(nodes.pids, p.Process.Process.Pid), errors.Join(err, failed)
	}
	return nodes, err
}

// nodes compares the nodes of three clusters that run at the same time, and in which nothing happens. One cluster is
// ours. One has Python programs that behave like the original, and one has Go programs that only make our calls.
func (m measurement) nodes(ctx context.Context, folder string) (figures []speedRatio, err error) {
	const what = "a node of 8 at rest"
	python, err := interop.NewPython(folder)
	if err != nil {
		return nil, err
	}
	all := func(string) bool { return true }
	random, _ := catalog.ByName("random")
	spec := harness.ClusterSpec{Parameters: catalog.DefaultParameters(random), Nodes: clusterNodes, Unrecorded: true}
	spec.Timing = spec.Timing.Scaled(m.speed)
	m.tell(what+": the clusters join", 0)
	ctx, end := context.WithCancel(ctx)
	defer end()
	var clusters []harness.Cluster
	var groups []*runningNodes
	for i, backend := range []*local.Backend{{}, {Instead: python.Instead(clusterNodes, all)}} {
		spec.Dir = filepath.Join(folder, "cluster"+strconv.Itoa(i+1))
		if err := os.Mkdir(spec.Dir, 0o755); err != nil {
			return nil, err
		}
		c, errStart := backend.Start(ctx, spec)
		if errStart != nil {
			return nil, errStart
		}
		defer func() { err = errors.Join(err, c.Close()) }()
		clusters, groups = append(clusters, c), append(groups, &runningNodes{})
		for _, name := range c.Nodes() {
			groups[i].pids = append(groups[i].pids, c.(local.Processes).PID(name))
		}
	}
	baseline, err := startBare(ctx, filepath.Join(folder, "server"), spec.Timing.Heartbeat)
	if err != nil {
		return nil, err
	}
	if err := clusters[0].Wait(ctx, 2*spec.Timing.Fail); err != nil {
		return nil, err
	}
	const ours, original, bare = 0, 1, 2
	figures = []speedRatio{
		{what: what + ", processor time", peer: "Python's node"},
		{what: "only its calls in Go, processor time", peer: "Python's node"},
		{what: what + ", memory", peer: "Python's node", wanted: wantedMemory},
	}
	for round := range m.rounds + 1 {
		var spent, held [3]float64
		for i, c := range append(groups, baseline) {
			if spent[i], held[i], err = c.look(); err != nil {
				return nil, err
			}
		}
		if round > 0 { // round 0 includes the start of the nodes
			const cores = "%.2g %%, %.2g %% of a processor"
			percent := 100 / m.calm.Seconds()
			figures[0].add(cores, spent[ours]*percent, spent[original]*percent)
			figures[1].add(cores, spent[bare]*percent, spent[original]*percent)
			figures[2].add("%.3g MB, %.3g MB", held[ours]/1e6, held[original]/1e6)
		}
		if round == m.rounds {
			break
		}
		m.tell(what, round+1)
		if err := clusters[0].Wait(ctx, m.calm); err != nil {
			return nil, err
		}
	}
	figures[0].wanted = wantedOfNode(figures[1].median())
	return figures, nil
}
