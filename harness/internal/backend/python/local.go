package python

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/local"
)

// Local is a backend that runs stand-ins and Go programs on this machine. It is safe for concurrent use.
type Local struct {
	Mix     string            // see [Nodes]
	Relays  bool              // see [local.Backend]
	Configs map[string][]byte // see [local.Backend]
}

// Name returns "local", so that scripts for local clusters also run on mixed ones.
func (Local) Name() string { return "local" }

// Cannot implements [harness.Limited].
func (b Local) Cannot() []string { return (&local.Backend{Relays: b.Relays}).Cannot() }

// Start implements [harness.Backend]. It copies the stand-ins into the run's folder.
func (b Local) Start(ctx context.Context, s harness.ClusterSpec) (harness.Cluster, error) {
	nodes, err := Nodes(b.Mix, s.Nodes)
	if err := cmp.Or(err, Check(StandIns, s)); err != nil {
		return nil, err
	}
	programs, err := Install(s.Dir)
	if err != nil {
		return nil, err
	}
	return b.StartWith(ctx, s, programs.Commands(nodes))
}

// StartWith starts a cluster whose Python processes have these commands. It ignores Mix.
func (b Local) StartWith(ctx context.Context, s harness.ClusterSpec, commands map[string][]string,
) (harness.Cluster, error) {
	folder, err := goPrograms(ctx)
	if err != nil {
		return nil, err
	}
	on := &local.Backend{Programs: folder, Instead: commands, Relays: b.Relays, Configs: b.Configs}
	return StartMixed(ctx, on, s, slices.Collect(maps.Keys(commands)))
}

var built struct {
	sync.Mutex
	folder string
}

// goPrograms returns the value for [local.Backend.Programs]. It builds the programs only once, because a build would
// take the processor from the clusters that already run.
func goPrograms(ctx context.Context) (folder string, err error) {
	built.Lock()
	defer built.Unlock()
	if built.folder == "" && local.Self == "" {
		built.folder, err = local.Build(ctx)
	}
	return built.folder, err
}
