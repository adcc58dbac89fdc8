// Package local runs clusters as processes on this machine. The programs and the XML-RPC are the
// same as in other clusters, but there are no host names: every node has the address 127.0.0.1 and
// its own port.
//
// [Backend.Start] takes a harness.ClusterSpec and returns a harness.Cluster. It writes each
// process's standard output and error to files in the run's folder.
package local

import (
	"context"
	"errors"
	"os"
	"runtime"
	"slices"
	"strings"
	"sync"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/cluster"
	"gossiprpc/harness/internal/backend/local/relay"
	"gossiprpc/harness/internal/backend/place"
	"gossiprpc/harness/internal/backend/usernode"
)

const host = "127.0.0.1"

// Backend starts local clusters. It builds the programs at the first start and reuses them. It is
// safe for concurrent use.
type Backend struct {
	// Programs is the folder that contains the programs. If it is empty, they are those in [Self], or
	// else they are built.
	Programs string
	// Flags are additional flags for all processes.
	Flags []string
	// Configs has the texts of the config files of monitor, provider, node1 and node2, by their names in config_files.
	Configs map[string][]byte
	// Environment has additional variables for all processes ("NAME=value"). Variables of the
	// harness's own environment override them.
	Environment []string
	// Metrics makes each process serve its metrics: see [Processes].
	Metrics bool
	// Instead maps names of processes to the program, with its first arguments, that runs in their
	// place. The program gets the usual flags after these arguments. It must log the same line as
	// our processes when it listens. If a node has the argument --console, "connect" is typed at it
	// once its seed listens.
	Instead map[string][]string
	// Own are nodes that the user wrote. They run in place of ours, without relays.
	Own *usernode.Nodes
	// Relays routes the calls between processes through relays in this process. Clusters can then
	// be partitioned and lose messages. Relays need Linux, and are ignored elsewhere.
	Relays bool

	mu sync.Mutex
}

// Name returns "local".
func (b *Backend) Name() string { return "local" }

// RunsUsersNode reports whether the node with this number, of so many at the start, runs a program that the user wrote.
func (b *Backend) RunsUsersNode(number, nodes int) bool { return b.Own.Has(number, nodes) }

// Cannot implements [harness.Limited].
func (b *Backend) Cannot() []string {
	switch {
	case runtime.GOOS == "windows": // it has no signals
		return []string{"partition", "cut", "loss", "pause", "resume", "interrupt"}
	case !b.relayed():
		return []string{"partition", "cut", "loss"}
	}
	return nil
}

func (b *Backend) relayed() bool { return b.Relays && b.Own == nil && runtime.GOOS == "linux" }

func (b *Backend) programs(ctx context.Context) (programs, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.Programs == "" {
		if Self != "" {
			return contained(Self), nil
		}
		dir, err := Build(ctx)
		if err != nil {
			return nil, err
		}
		b.Programs = dir
	}
	return inFolder(b.Programs), nil
}

// Start implements [harness.Backend]. If another program takes one of the chosen ports first, Start
// tries again with other ports.
func (b *Backend) Start(ctx context.Context, s harness.ClusterSpec) (harness.Cluster, error) {
	if b.Own != nil && runtime.GOOS == "windows" {
		return nil, errNoShell
	}
	if err := b.Own.Check(s.Parameters, false); err != nil {
		return nil, err
	}
	var all programs
	if s.Member == "" {
		var err error
		if all, err = b.programs(ctx); err != nil {
			return nil, err
		}
	}
	instead := map[string]cluster.Program{}
	for name, command := range b.Instead {
		program := cluster.Program{Kind: cluster.Alike, Command: command}
		if slices.Contains(command, "--console") {
			program.Typed = "connect"
		}
		instead[name] = program
	}
	on := b
	if s.Member != "" { // members send UDP, which relays do not carry
		on = &Backend{}
	}
	return cluster.Retry(func() (*cluster.Cluster, error) {
		g := &ground{backend: b, programs: all, here: &place.Here{Folder: s.Dir, Env: environment(b.Environment)}}
		if on.relayed() {
			g.relays, g.locked = relay.New(s.Timing.Fail, s.Seed), s.TLS || s.Key != ""
		}
		return cluster.Start(ctx, s, cluster.Options{
			Backend: on, Ground: g, Own: b.Own, Instead: instead, Configs: b.Configs,
		})
	})
}

// errNoShell refuses users' nodes on Windows, where killing a command does not end what it has started.
var errNoShell = errors.New("NODE: Windows runs nodes that you wrote only in containers, want NODE_IMAGE")

// Processes has the addresses and process IDs of a cluster's processes, by name.
type Processes interface {
	HostPort(name string) string // the address that the process listens on
	Numbers(name string) string  // HOST:PORT of the process's metrics; empty: it serves none
	PID(name string) int         // process ID of the last start
}

// environment returns the given variables, followed by the harness's own ones, which override them.
// It leaves out GOSSIP_*, because those variables are meant for processes that users start.
func environment(given []string) []string {
	env := slices.Clone(given)
	for _, e := range os.Environ() {
		if !strings.HasPrefix(e, "GOSSIP_") {
			env = append(env, e)
		}
	}
	return env
}
