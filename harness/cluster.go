// Package harness defines what a test cluster is: the actions and queries that a scenario can use
// on a running monitor, provider and nodes, and the verdicts on a run.
//
// The package contains only what scenarios and backends must agree on. A [Backend] starts a
// [Cluster] from a [ClusterSpec]. The backend in harness/internal/backend/local uses processes on loopback,
// harness/internal/backend/docker uses containers, and harness/sim uses virtual time. The package
// harness/scenario runs scripts that act on clusters and check the results.
package harness

import (
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/internal/gossip"
)

// Names of the two processes that are not nodes. They are valid wherever a process's name is
// expected. The nodes are called node1, node2 and so on.
const (
	Monitor  = "monitor"
	Provider = "provider"
)

// ClusterSpec describes the cluster that a script's `cluster` line asks for.
type ClusterSpec struct {
	catalog.Parameters
	Nodes int // at least 1
	// Machines is the number of computers over which the script spreads the nodes. If it is 0, the
	// backend decides. Only backends with [Placed] clusters use it.
	Machines int
	Speed    float64 // the factor by which the intervals were divided, for results.jsonl; 0: not stated
	Seed     uint64  // for the random sources of the nodes and the backend; 0: a random seed
	// Unrecorded turns off flight records, which grow for as long as the cluster runs.
	Unrecorded bool
	// NoNetworkFaults is a hint that no partition, loss or power cut is planned. A backend may then put off
	// preparing for such faults, which makes the first of them slow.
	NoNetworkFaults bool

	Judges Judges
	// Member is the program of members of hashicorp/memberlist, which run in place of all nodes. It needs [NodesAlone].
	Member string
	// Joining is how long the start waits for the members of a [Foreign] system to find each other, if that is longer
	// than a minute.
	Joining time.Duration

	// Key is the file with the key that all processes share, or [NewKey]. If it is empty, there is no key.
	Key string

	TLS bool   // all processes use TLS, each with its own certificate
	Dir string // existing folder of this run, where the backend stores the processes' logs
}

// Polling returns the interval at which the harness asks a real cluster for its opinions. All detectors get the same
// interval with their default timing, so polling delays their verdicts alike.
func (s ClusterSpec) Polling() time.Duration { return min(s.Timing.Fail/8, 250*time.Millisecond) }

// NewKey is the [ClusterSpec.Key] of a cluster that makes a key of its own.
const NewKey = "new"

// Labels returns facts about the run that the monitor cannot know, for results.jsonl.
func (s ClusterSpec) Labels(b Backend) map[string]string {
	labels := map[string]string{"backend": b.Name(), "freshness": s.Freshness.String()}
	if s.Detector.Rule != "" {
		labels["detector"] = s.Detector.String()
	}
	if s.Speed > 0 {
		labels["speed"] = strconv.FormatFloat(s.Speed, 'g', -1, 64)
	}
	maps.Copy(labels, s.votingSet())
	return labels
}

// votingSet returns those of stall, outage and quorum that are set, by their names.
func (s ClusterSpec) votingSet() map[string]string {
	set := map[string]string{"stall": s.Stall.String(), "outage": s.Outage.String(), "quorum": strconv.Itoa(s.Quorum)}
	maps.DeleteFunc(set, func(_, value string) bool { return value == "0s" || value == "0" })
	return set
}

// VotingInEffect returns the stall, outage and quorum with which the nodes run, by their names. It leaves out the
// timeouts of nodes that have only T_fail, and a quorum that is not set.
func (s ClusterSpec) VotingInEffect() map[string]string {
	if !s.NodesVote() {
		return nil
	}
	if outage, stall := s.Timeouts(); stall > s.Timing.Fail || s.Stall > 0 {
		s.Outage, s.Stall = outage.Round(time.Microsecond), stall.Round(time.Microsecond)
	}
	return s.votingSet()
}

// MonitorFlags returns the flags that pass the labels and the seed to a monitor.
func (s ClusterSpec) MonitorFlags(b Backend) []string {
	labels := s.Labels(b)
	flags := []string{"--seed", strconv.FormatUint(s.Seed, 10)}
	for _, name := range slices.Sorted(maps.Keys(labels)) {
		flags = append(flags, "--label", name+"="+labels[name])
	}
	return flags
}

// TimingFlags returns the flags that pass the intervals to a monitor or a node.
func (s ClusterSpec) TimingFlags() []string {
	return []string{
		"--heartbeat", s.Timing.Heartbeat.String(), "--gossip", s.Timing.Gossip.String(), "--fail", s.Timing.Fail.String(),
		map[bool]string{true: "--align", false: "--no-align"}[s.Aligned],
	}
}

// RuleFlags returns the flags that pass the rules of freshness, suspicion and verdicts to a node.
func (s ClusterSpec) RuleFlags() []string {
	flags := append([]string{"--freshness", s.Freshness.String()}, s.Detector.Flags()...)
	if s.Agree() {
		flags = append(flags, "--agree")
	}
	voting := s.votingSet()
	for _, name := range slices.Sorted(maps.Keys(voting)) {
		flags = append(flags, "--"+name, voting[name])
	}
	return flags
}

// Backend starts clusters of one kind. While a script runs on a backend, the condition with the
// backend's name, such as [local], is true.
type Backend interface {
	Name() string
	// Start starts the monitor, the provider and all nodes, and connects the nodes. The seed of
	// node1 is node2, and the seed of all others is node1. Start returns when all processes listen
	// and the provider has registered the nodes in the order of their numbers. It does not wait
	// until the nodes have heard of each other. After an error, no process is left running.
	Start(ctx context.Context, s ClusterSpec) (Cluster, error)
}

// Limited is a Backend whose clusters do not support all commands of the script language, or have no monitor.
type Limited interface {
	Backend
	// Cannot lists the unsupported commands, such as partition, loss or pause, and monitor if there is none.
	Cannot() []string
}

// EndOfMonitor is a word for [Can]: a script ends or restarts the monitor.
const EndOfMonitor = "end of the monitor"

// Foreign is a Backend whose nodes are those of another system, which ignores the intervals of a [ClusterSpec].
type Foreign interface {
	Backend
	// System returns the system's name with version and settings, and its own timeout, or 0 if that is unknown.
	System() (name string, timeout time.Duration)
}

// Can reports whether a backend's clusters support partition, cut, loss or unplug, or have a monitor. In
// scripts, the condition with the command's name, such as [partition], has the same value.
func Can(b Backend, command string) bool {
	if command == "unplug" && !Can(b, "cut") { // a machine falls silent only if its links can be cut
		return false
	}
	limited, ok := b.(Limited)
	return !ok || !slices.Contains(limited.Cannot(), command)
}

// Cluster is a running monitor, provider and nodes. The harness uses it from one goroutine.
//
// Scenarios use only the cluster's own time, through Now and Wait, because it may be virtual. The
// harness never sleeps in any other way. A query to the monitor may take no time.
type Cluster interface {
	// Nodes lists node1 to nodeN, running or not.
	Nodes() []string
	// Address returns a node's address in the cluster, or "" for names that Nodes does not list.
	Address(node string) gossip.Address

	// Now returns the cluster's time, which may differ from the wall clock by any amount.
	Now() time.Time
	// Wait lets the time d pass. It returns early only if ctx ends or if the backend fails. For
	// example, a process may have ended by itself, or the container engine may have stopped.
	Wait(ctx context.Context, d time.Duration) error

	// Kill ends processes with SIGKILL, as close to the same instant as possible.
	Kill(ctx context.Context, names ...string) error
	// Interrupt sends SIGINT to each process, like a single Ctrl-C.
	Interrupt(ctx context.Context, names ...string) error
	// Restart starts processes again in the same way as at first, and waits until they listen. It
	// kills those that are still running.
	Restart(ctx context.Context, names ...string) error
	// Pause stops processes without ending them (SIGSTOP). Resume continues them.
	Pause(ctx context.Context, names ...string) error
	Resume(ctx context.Context, names ...string) error
	// Partition cuts all connections between processes of different groups. The processes that are
	// in no group form one more group. A new partition replaces the earlier one.
	Partition(ctx context.Context, groups ...[]string) error
	// Loss drops the given share of messages between nodes, from 0 to 1.
	Loss(ctx context.Context, share float64) error
	// Heal ends the partition, all cuts and all loss.
	Heal(ctx context.Context) error

	// Menu enters a line at the monitor's menu.
	Menu(ctx context.Context, line string) error
	// MenuOutput returns everything that the monitor has printed on its terminal so far.
	MenuOutput(ctx context.Context) (string, error)

	// AliveDead, SuspectMatrix and Mapping query the monitor by RPC. They also work while the
	// monitor is cut off from the nodes. AliveDead lists all nodes that the monitor knows. The
	// matrix has a row for each observer. Its rows and columns are in the join order, which Mapping
	// returns.
	AliveDead(ctx context.Context) (live, dead []gossip.Address, err error)
	SuspectMatrix(ctx context.Context) ([][]int, error)
	Mapping(ctx context.Context) (map[gossip.Address]int, error)
	// Results returns the monitor's results.txt and results.jsonl. Each is empty if the file does
	// not exist yet.
	Results(ctx context.Context) (text, records []byte, err error)
	// Joined lists for each running node the other running nodes that it has not heard of yet. The
	// map is empty when all nodes have heard of each other. After a partition or a cut, only later
	// news counts.
	Joined(ctx context.Context) (missing map[string][]string, err error)
	// Unsettled asks each running node what keeps it from being settled.
	Unsettled(ctx context.Context) (Unrest, error)

	// Close ends all processes and removes everything that the backend has created, except for the
	// logs in the run's folder. It may be called twice.
	Close() error
}

// Growing is a Cluster to which nodes can be added.
type Growing interface {
	Cluster
	// Add starts one more node, with the next number. Its seed is node1, or all running nodes if there is no
	// provider. drops has the share that each faulty link of the node loses from the start, as in [Cutting].
	// Add returns when the node listens and, unless a fault is in the way, the provider has registered it.
	Add(ctx context.Context, drops map[Link]float64) error
}

// Leaving is a Cluster whose nodes can shut down gracefully.
type Leaving interface {
	Cluster
	// Leave makes nodes announce their departure and end, as SIGTERM does. A paused node does so when it is resumed.
	Leave(ctx context.Context, nodes ...string) error
}

// Locked is a Cluster whose key can be changed while it runs.
type Locked interface {
	Cluster
	// ChangeKey gives all processes a new key, and returns when they refuse the old one.
	ChangeKey(ctx context.Context, await Await) error
}

// Await lets time pass until done returns true or an error. what and detail are texts for people.
type Await func(what string, done func() (ok bool, detail string, err error)) error

// Sensing is a Cluster that reports from which nodes the monitor has a sign of life. In any other
// Cluster, a node counts as alive if the monitor knows it and does not consider it dead.
type Sensing interface {
	Cluster
	// Signs lists the nodes from which the monitor has a sign of life: a heartbeat or registration
	// within T_fail, or an observer that currently reports the node as alive.
	Signs(ctx context.Context) ([]gossip.Address, error)
}

// Unrest describes what keeps a cluster from being settled: see protocol.Node.Awaits.
type Unrest struct {
	// Awaits has the reason for each node that is not settled. It refers to peers by their
	// addresses.
	Awaits map[string]string
	// CannotTell lists the nodes that do not support the query, because they run the original.
	CannotTell []string
}

// MostRecorded is the largest number of nodes for which a cluster is recorded. Nodes that a script adds count too.
const MostRecorded = 64

// RecordFolder is the name of the folder for flight records in a run's folder.
const RecordFolder = "records"

// RecordFile returns the path for the flight record of a process's life. Lives are counted from 1.
// It returns "" if the cluster is not recorded: because it is too large, has no folder, or has
// recording turned off.
func (s ClusterSpec) RecordFile(name string, life int) string {
	if s.Dir == "" || s.Unrecorded || s.Nodes > MostRecorded {
		return ""
	}
	return filepath.Join(s.Dir, RecordFolder, fmt.Sprintf("%s-%d.rec", name, life))
}
