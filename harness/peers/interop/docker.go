package interop

import (
	"context"
	"strconv"

	"gossiprpc/harness"
	"gossiprpc/harness/backend/docker"
)

// Docker starts mixed clusters in containers. The Python processes run in an image whose working
// directory has the original's programs. They always use the original's intervals, so the
// [harness.ClusterSpec] must have the same.
type Docker struct {
	Mix    Mix
	Image  string
	Prefix string // see docker.Backend
	Ours   string // the image with this project's programs; "": the default
}

// Name returns "docker".
func (b Docker) Name() string { return "docker" }

// Cannot implements [harness.Limited].
func (b Docker) Cannot() []string { return new(docker.Backend).Cannot() }

// Start implements [harness.Backend].
func (b Docker) Start(ctx context.Context, s harness.ClusterSpec) (harness.Cluster, error) {
	others := map[string]docker.Program{}
	add := func(process, typed string, command ...string) {
		if b.Mix.Python(process) {
			// Otherwise Python buffers its output until it ends.
			command = append([]string{"env", "PYTHONUNBUFFERED=1", "python"}, command...)
			others[process] = docker.Program{Image: b.Image, Command: command, Typed: typed}
		}
	}
	add(harness.Monitor, "", "Monitoring_Node.py", "--config", "config_files/monitor.json")
	add(harness.Provider, "", "Provider_Node.py", "--config", "config_files/provider.json", "--version", s.Protocol.Name)
	add("node1", "connect", "gossip_server.py", "--config", "config_files/config1.json")
	for i := 1; i < s.Nodes; i++ {
		add("node"+strconv.Itoa(i+1), "", "gossip_server.py")
	}
	inner, err := (&docker.Backend{Image: b.Ours, Prefix: b.Prefix, Instead: others}).Start(ctx, s)
	if err != nil {
		return nil, err
	}
	return &mixedCluster{Cluster: inner, mix: b.Mix, spec: s}, nil
}
