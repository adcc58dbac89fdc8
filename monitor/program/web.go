package program

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"strings"

	"github.com/alecthomas/kong"

	"gossiprpc/internal/command"
	"gossiprpc/internal/spool"
	"gossiprpc/internal/webguard"
	"gossiprpc/internal/wire"
	"gossiprpc/internal/xmlrpc"
	"gossiprpc/monitor/dashboard"
	"gossiprpc/monitor/service"
)

const dashboardDescription = `Serves the web UI for a Go or Python monitor that is already running.

Example:
  monitor dashboard --monitor monitor-node:8000 --listen :5000`

type dashboardFlags struct {
	command.CallerCredentials
	Config   string     `help:"JSON file with these settings." type:"path" placeholder:"FILE"`
	Monitor  string     `help:"Address of the monitor." default:"monitor-node:8000" placeholder:"NAME:PORT"`
	Listen   string     `help:"Serve the web UI on this HOST:PORT. Without a host, it listens on loopback if --monitor is a loopback address or localhost, and otherwise on all addresses." default:":5000"`
	WebHost  string     `help:"${webhost}" placeholder:"NAME,..."`
	LogLevel slog.Level `help:"Lowest level logged: debug, info, warn or error." default:"warn"`
}

// webHost is the help text of a flag that both commands have.
var webHost = kong.Vars{
	"webhost": "Host names that the web UI accepts, besides localhost, this machine's name and its IP addresses.",
}

// runDashboard runs the command "monitor dashboard".
func runDashboard(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	var f dashboardFlags
	return command.Program{
		Name: "monitor dashboard", Description: dashboardDescription, Flags: &f, Options: []kong.Option{webHost},
		Run: func(ctx context.Context, _, stderr io.Writer) error { return f.run(ctx, stderr) },
	}.Main(ctx, args, stdout, stderr)
}

// run serves the page until ctx ends.
func (f dashboardFlags) run(ctx context.Context, stderr io.Writer) error {
	monitor, err := command.ServerAddress(f.Monitor)
	if err != nil {
		return fmt.Errorf("--monitor: %w", err)
	}
	if err := command.CheckListen(f.Listen); err != nil {
		return fmt.Errorf("--listen %w", err)
	}
	hosts, err := webguard.ParseHosts(f.WebHost)
	if err != nil {
		return fmt.Errorf("--web-host %w", err)
	}
	log := spool.TextLogger(stderr, f.LogLevel)
	gate, err := f.Gate("", log)
	if err != nil {
		return err
	}
	calls := gate.Client(xmlrpc.DefaultClientOptions())
	calls.Logger = log
	client, err := xmlrpc.NewClient(calls)
	if err != nil {
		return err
	}
	defer client.Close()
	l, err := command.ListenPage(ctx, command.FollowLoopback(f.Listen, monitor.Name()), gate, stderr)
	if err == nil {
		l.Announce()
		page := dashboard.New(dashboard.Options{
			Monitor: wire.Monitor{Client: client, HostPort: string(monitor)}, Name: string(monitor), Logger: log,
			Hosts: hosts, Login: gate.Login,
		})
		err = command.ShowLock(ctx, gate, stderr, func(ctx context.Context) error { return page.Serve(ctx, l) })
	}
	if err != nil {
		return command.RuntimeError{Err: err}
	}
	return nil
}

// inProcessMonitor lets the web page read the monitor in its own process.
type inProcessMonitor struct {
	*service.Service
	turn chan struct{} // held while a status is read; has a buffer of one
}

// Status reads one status at a time. A status of 4,096 nodes takes the monitor 15 ms, and many
// viewers at once would delay the nodes' heartbeats.
func (m inProcessMonitor) Status(ctx context.Context) (wire.Status, error) {
	select {
	case m.turn <- struct{}{}:
		defer func() { <-m.turn }()
	case <-ctx.Done():
		return wire.Status{}, ctx.Err()
	}
	return m.Service.Status(ctx)
}

// Results returns the results with <br> for newlines, like [wire.Monitor.Results].
func (m inProcessMonitor) Results(ctx context.Context) (string, error) {
	text, err := m.Service.Results(ctx)
	return strings.ReplaceAll(text, "\n", "<br>"), err
}
