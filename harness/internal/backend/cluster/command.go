package cluster

import (
	"slices"
	"strconv"
	"strings"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/place"
	"gossiprpc/harness/internal/backend/usernode"
)

// command returns the command for a process's current life.
func (c *Cluster) command(p *process) place.Command {
	command := place.Command{Dir: ".", Out: p.Name + ".out", Log: p.log()}
	if p.Node > 0 {
		command.Dir = p.Name
	}
	switch p.Kind {
	case Ours, Alike:
		command.Args = c.programArgs(p)
		if record := c.record(p, p.lives); record != "" {
			command.Args = append(command.Args, "--record", p.Place.Path(record))
		}
	case Original:
		command.Args, command.Dir = c.programArgs(p), ""
	case Member:
		command.Args = []string{c.memberProgram(p), p.hostport(), c.spec.Timing.Heartbeat.String()}
	case Contestant:
		return c.contestantCommand(p)
	case Own:
		return place.Command{Args: c.ownCommand(p), Env: []string{usernode.Unbuffered}, Out: p.log(), Log: p.log(), Tree: true}
	}
	return command
}

// programArgs returns the command line of our program or a Python program, without a flight record.
func (c *Cluster) programArgs(p *process) []string {
	switch other := c.options.Instead[p.Name]; p.Kind {
	case Original:
		return slices.Clone(other.Command)
	case Alike:
		return slices.Concat(other.Command, c.flags(p))
	default:
		return slices.Concat(p.Command, c.flags(p))
	}
}

func (c *Cluster) flags(p *process) []string {
	flags := slices.Concat([]string{"--port", strconv.Itoa(p.Port)}, c.roleFlags(p), c.accessFlags(p), p.Flags)
	if file, text := c.config(p); text != nil {
		flags = append(flags, "--config", p.Place.Path(file))
	}
	if c.logsView(p) || p.logsVerdicts() {
		flags = append(flags, "--log-level", "info")
	}
	if p.Metrics != "" {
		flags = append(flags, "--metrics", p.Metrics)
	}
	return flags
}

// configFiles names the file with which the original's README starts each process. Other nodes have none.
var configFiles = map[string]string{
	harness.Monitor: "monitor.json", harness.Provider: "provider.json", "node1": "config1.json", "node2": "config2.json",
}

// config returns the path and the text of a process's config file. The text is nil if the process has none.
func (c *Cluster) config(p *process) (file string, text []byte) {
	if p.Kind != Ours {
		return "", nil
	}
	return "config_files/" + configFiles[p.Name], c.options.Configs[configFiles[p.Name]]
}

func (c *Cluster) roleFlags(p *process) []string {
	s := c.spec
	switch p.Name {
	case harness.Provider:
		return []string{"--version", catalog.Family(s.Protocol)}
	case harness.Monitor:
		flags := append(s.TimingFlags(), "--provider", c.Provider.HostPort, "--results", p.Place.Path("results.txt"))
		if p.Kind == Ours { // only our monitor writes results.jsonl
			flags = append(flags, s.MonitorFlags(c.options.Backend)...)
		}
		// The monitor needs the protocol and its parameters to calculate the worst-case detection time. It gets them
		// as a flag if it cannot learn them from the provider.
		pythonProvider := c.options.Instead[harness.Provider].Kind != Ours
		if len(catalog.Changed(s.Protocol)) > 0 || p.Kind == Ours && pythonProvider {
			flags = append(flags, "--protocol", s.Protocol.Name)
		}
		return flags
	}
	flags := append(s.TimingFlags(), s.RuleFlags()...)
	flags = append(flags, "--connect", "--seed", strconv.FormatUint(s.Seed+uint64(p.Node-1), 10))
	if s.Alone() {
		return append(flags, "--protocol", s.Protocol.Name, "--seeds", c.seeds(p))
	}
	for _, change := range catalog.Changed(s.Protocol) {
		flags = append(flags, "--set", change)
	}
	return append(flags, "--seed-host", c.seed(p).Host, "--seed-port", strconv.Itoa(c.seed(p).Port),
		"--monitor", c.Monitor.HostPort, "--provider", c.Provider.HostPort)
}

// seed returns the node that p joins through: node2 for node1, as in the original's config1.json, and node1
// for all others.
func (c *Cluster) seed(p *process) *process {
	if p.Node == 1 && c.spec.Nodes > 1 {
		return c.nodes[1]
	}
	return c.nodes[0]
}

// seeds returns the addresses through which a node joins a cluster that has no provider.
func (c *Cluster) seeds(of *process) string {
	const most = 4
	through := of.seeds
	if len(through) == 0 {
		through = c.nodes[:min(most, len(c.nodes))]
	}
	var seeds []string
	for _, p := range through {
		seeds = append(seeds, p.hostport())
	}
	return strings.Join(seeds, ",")
}

func (c *Cluster) ownCommand(p *process) []string {
	line := c.options.Own.Command(usernode.Place{
		Host: p.Host, Port: p.Port, Seed: c.seed(p).hostport(), Monitor: c.Monitor.HostPort,
		Provider: c.Provider.HostPort, Parameters: c.spec.Parameters,
	})
	if len(p.Command) > 0 {
		line = "exec " + p.Command[0] + " -c " + usernode.Quote(line)
	}
	shell, args := usernode.Shell(line)
	return append([]string{shell}, args...)
}
