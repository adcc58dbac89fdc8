// Package program is the command monitor, which watches a cluster. Nodes report to it that they are
// alive and which nodes they suspect. It decides by consensus which nodes have failed, and runs the
// three test cases of its menu.
//
// Nodes call it by XML-RPC, and users type commands. It prints the menu on standard output,
// appends results to results.txt and results.jsonl, and logs to standard error. The rules are
// in monitor/core.
package program

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/alecthomas/kong"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/command"
	"gossiprpc/internal/config"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/metrics"
	"gossiprpc/internal/recording"
	"gossiprpc/internal/regularfile"
	"gossiprpc/internal/viewer"
	"gossiprpc/internal/webguard"
	"gossiprpc/internal/wire"
	"gossiprpc/internal/xmlrpc"
	"gossiprpc/monitor/core"
	"gossiprpc/monitor/dashboard"
	"gossiprpc/monitor/feed"
	"gossiprpc/monitor/service"
)

// Main runs the command as this process, and returns the exit code.
func Main(args []string) int { return run(context.Background(), args, os.Stdin, os.Stdout, os.Stderr) }

const description = `Finds the failed nodes of a cluster by consensus, and runs the test cases.

Each node sends the monitor its heartbeats and the peers that it suspects. The monitor
declares a node failed when its heartbeats have stopped and the other nodes suspect it.
Unless --quiet is set, it prints which nodes fail and return.

Type the number of a test case at the menu to measure a failure or a restart. The result
is appended to results.txt. Further commands are status, cancel, forget NAME, collect,
help and stop. collect writes what each node knows to states.json.
"monitor dashboard" serves the web UI for a monitor that runs elsewhere.

Examples:
  monitor --config config_files/monitor.json
  monitor --config config_files/monitor.json --web :8080
  monitor --advertise 127.0.0.1 --provider 127.0.0.1:9000 \
    --results /tmp/results.txt

Settings come from a flag, the variable named beside it, the config file or the
default, in that order.`

type flags struct {
	command.Flags
	Port     int    `help:"Port to listen on." default:"8000"`
	Provider string `help:"Address of the provider, which knows the cluster's protocol." default:"provider-node:9000" placeholder:"NAME:PORT"`
	Protocol string `help:"The cluster's protocol: one of ${protocols}. By default the provider is asked." placeholder:"NAME"`
	command.Intervals
	Align   bool              `help:"Assume that all nodes start their gossip rounds at the same time. If the nodes run with --no-align, pass that here too." default:"true" negatable:""`
	Results string            `help:"File to append results to. A .jsonl file with the same name is written beside it." default:"results.txt" placeholder:"FILE"`
	Seed    *int64            `help:"Record the nodes' random seed in results.jsonl. It has no other effect." placeholder:"N"`
	Label   map[string]string `help:"Add a label to each result in results.jsonl, such as backend=local. May be repeated." placeholder:"NAME=VALUE"`
	Web     string            `help:"Serve the web UI on this address, such as :8080. Off by default." placeholder:"HOST:PORT"`
	WebHost string            `help:"${webhost}" placeholder:"NAME,..."`
	Quiet   bool              `help:"Do not print on standard output which nodes fail and return." short:"q"`
}

// protocols fills in the protocols' names in the help text.
var protocols = kong.Vars{"protocols": strings.Join(catalog.Choices(), ", ")}

// intervals fills in the default intervals in the help text.
var intervals = config.IntervalVars(protocol.DefaultTiming(), protocol.LANTiming())

// run runs the command until ctx, a signal or the menu ends it.
func run(ctx context.Context, args []string, stdin io.Reader, stdout, stderr io.Writer) int {
	if len(args) > 0 && args[0] == "dashboard" {
		return runDashboard(ctx, args[1:], stdout, stderr)
	}
	var f flags
	return command.Program{
		Name: "monitor", Description: description, Flags: &f, Options: []kong.Option{protocols, webHost, intervals},
		Run: func(ctx context.Context, stdout, stderr io.Writer) error { return f.run(ctx, stdin, stdout, stderr) },
	}.Main(ctx, args, stdout, stderr)
}

// run runs the monitor until ctx ends, or the menu says stop.
func (f flags) run(ctx context.Context, stdin io.Reader, stdout, stderr io.Writer) error {
	c, err := f.settings()
	if err != nil {
		return err
	}
	hosts, err := webguard.ParseHosts(f.WebHost)
	if err != nil {
		return fmt.Errorf("--web-host %w", err)
	}
	p, err := f.Prepare(ctx, f.Port, stderr)
	if err != nil {
		return err
	}
	warnUnwritable(p.Log, c.Results, core.Records(c.Results))
	if p.Record, err = f.NewRecording(recording.Monitor, p.Self, c); err != nil {
		return err
	}
	calls := callOptions(p)
	client, err := xmlrpc.NewClient(p.Gate.Client(calls)) // to the provider
	if err != nil {
		return err
	}
	defer client.Close()
	var hub *viewer.Hub // receives the events for the web page; nil if there is no page
	if f.Web != "" {
		hub = viewer.NewHub(viewer.DefaultHistory)
	}
	s, err := service.New(service.Options{
		Config: c, Client: client, Out: stdout, Logger: p.Log, Admit: p.Gate.Admit, Wrap: func(x *core.Core) machine.Machine {
			if hub == nil {
				return p.Record.Wrap(x)
			}
			return p.Record.Wrap(feed.WatchFrom(hub.Put, x, c, time.Now()))
		},
	})
	if err != nil {
		return fmt.Errorf("--%w", err) // the error begins with the setting's name
	}
	var numbers *metrics.Metrics
	if f.Metrics != "" {
		numbers = metrics.New("monitor", s.Vitals, samples)
	}
	beside := []func(context.Context) error{func(ctx context.Context) error {
		s.Console(ctx, command.Lines(ctx, stdin, stderr))
		return nil
	}}
	if hub != nil {
		beside = append(beside, hub.Run)
		page := dashboard.New(dashboard.Options{
			Monitor: inProcessMonitor{s, make(chan struct{}, 1)}, Name: string(p.Self), Logger: p.Log,
			Hub: hub, Records: core.Records(c.Results), Hosts: append(hosts, p.Self.Name()), Login: p.Gate.Login,
		})
		p.Page = &command.Page{At: f.Web, Serve: page.Serve}
	}
	return p.Run(ctx, numbers, p.Serve(numbers.Measure(wire.MonitorMethods(s)), s.Run), beside...)
}

// callOptions returns client options with the limits of --max-body and --memory.
func callOptions(p *command.Process) xmlrpc.ClientOptions {
	calls := xmlrpc.DefaultClientOptions()
	calls.MaxBody, calls.Memory, calls.Logger = p.Limits.MaxBody, p.Limits.Memory, p.Log
	return calls
}

// warnUnwritable warns of each file for results that the monitor may not write.
func warnUnwritable(log *slog.Logger, files ...string) {
	for _, file := range files {
		if err := regularfile.CheckWritable(file); err != nil {
			log.Warn("results cannot be saved; make the file writable, or choose another with --results",
				"file", file, "err", err)
		}
	}
}

// settings converts the flags to the settings of the monitor's core. It checks the settings
// that the core cannot check, or whose flags the core's errors would not name.
func (f flags) settings() (core.Config, error) {
	c := core.DefaultConfig()
	profile, _ := protocol.ProfileTiming(f.Profile)
	c.Timing = profile.With(f.Heartbeat, f.Gossip, f.Fail)
	if err := c.Timing.Validate(); err != nil {
		return c, err
	}
	if f.Web != "" {
		if err := command.CheckListen(f.Web); err != nil {
			return c, fmt.Errorf("--web %w", err)
		}
	}
	if info, err := os.Stat(filepath.Dir(f.Results)); err != nil || !info.IsDir() {
		return c, fmt.Errorf("--results %s: want a file in an existing folder", f.Results)
	}
	if info, err := os.Stat(f.Results); err == nil && !info.Mode().IsRegular() {
		return c, fmt.Errorf("--results %s: want a regular file or a new one", f.Results)
	}
	c.Results, c.Aligned, c.Protocol = f.Results, f.Align, f.Protocol
	c.Seed, c.Labels = f.Seed, f.Label
	if c.Protocol == "" && f.Provider != "" {
		provider, err := command.ServerAddress(f.Provider)
		if err != nil {
			return c, fmt.Errorf("--provider: %w", err)
		}
		c.Provider = provider
	}
	c.Debug, c.Talk = f.LogLevel <= slog.LevelDebug, !f.Quiet
	_, c.UTCOffset = time.Now().Zone()
	return c, nil
}
