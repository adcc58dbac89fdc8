package command

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"

	"golang.org/x/sync/errgroup"

	"gossiprpc/internal/admission"
	"gossiprpc/internal/config"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/metrics"
	"gossiprpc/internal/spool"
	"gossiprpc/internal/wire"
	"gossiprpc/internal/xmlrpc"
)

// Process has the parts that a node, a monitor and a provider have in common.
type Process struct {
	Self   gossip.Address
	Gate   *admission.Gate
	Limits xmlrpc.ServerOptions // the process's clients share the memory budget in them
	Log    *slog.Logger
	Record *Recording // set by the command to record its machine; nil: no recording
	Page   *Page      // set by the command; nil: none

	flags  Flags
	stderr io.Writer
}

// Page is a web page that is served beside a process's port.
type Page struct {
	At    string // HOST:PORT to listen on
	Serve func(context.Context, net.Listener) error
}

// Prepare checks the settings that all three commands take, and finds out the process's own name.
func (f Flags) Prepare(ctx context.Context, port int, stderr io.Writer) (*Process, error) {
	f.Bind = cmp.Or(f.Bind, loopback(f.Advertise))
	p := &Process{Log: spool.TextLogger(stderr, f.LogLevel), flags: f, stderr: stderr}
	if f.Metrics != "" {
		if err := CheckListen(f.Metrics); err != nil {
			return nil, fmt.Errorf("--metrics %w", err)
		}
	}
	name, err := config.OwnName(ctx, f.Advertise)
	if err != nil {
		return nil, err
	}
	if p.Self, err = gossip.NewAddress(name, port); err != nil {
		return nil, err
	}
	if p.Gate, err = f.Gate(p.Self.Name(), p.Log); err != nil {
		return nil, err
	}
	p.Limits, err = f.serverOptions(p.Log)
	p.Limits.BodyLimit = wire.BodyLimit
	return p, err
}

// Serve returns a function for [Process.Run] that answers calls by these methods while the machine
// runs.
func (p *Process) Serve(methods xmlrpc.Methods, machine part) func(context.Context, net.Listener) error {
	return func(ctx context.Context, l net.Listener) error {
		server, err := xmlrpc.NewServer(methods, p.Gate.Server(p.Limits))
		if err != nil {
			return err
		}
		return together(ctx, machine, func(ctx context.Context) error { return server.Serve(ctx, p.Gate.Listen(l)) })
	}
}

// Run opens the ports of the process and its page, then its record, and then calls serve with the
// process's port. At the same time it serves the page and the metrics, unless m is nil, and runs the parts in beside.
// When serve has ended, Run stops the others and waits for them. Its error is a [RuntimeError].
func (p *Process) Run(
	ctx context.Context, m *metrics.Metrics, serve func(context.Context, net.Listener) error, beside ...part,
) error {
	l, err := Listen(ctx, p.flags.Bind, p.Self)
	if err != nil {
		return RuntimeError{err}
	}
	defer l.Close()
	var page *PageListener
	if p.Page != nil {
		if page, err = ListenPage(ctx, FollowLoopback(p.Page.At, p.flags.Bind), p.Gate, p.stderr); err != nil {
			return RuntimeError{err}
		}
		defer page.Close()
		beside = append(beside, func(ctx context.Context) error { return p.Page.Serve(ctx, page) })
	}
	var scrapes net.Listener
	if m != nil {
		at := FollowLoopback(p.flags.Metrics, p.flags.Bind)
		if scrapes, err = new(net.ListenConfig).Listen(ctx, "tcp", at); err != nil {
			return RuntimeError{fmt.Errorf("metrics: %w", err)}
		}
		defer scrapes.Close()
		measureLock(m, p.Gate)
		beside = append(beside, func(ctx context.Context) error {
			return m.Serve(ctx, p.Gate.ListenPlain(scrapes), p.Log)
		})
	}
	p.Record.Open(p.Log)
	fmt.Fprintf(p.stderr, "listening on %s as %s\n", l.Addr(), p.Self)
	if page != nil {
		page.Announce()
	}
	if scrapes != nil {
		fmt.Fprintf(p.stderr, "metrics on http://%s/metrics\n", reachable(scrapes))
	}
	recorded := func(ctx context.Context) error { return p.Record.While(p.Log, func() error { return serve(ctx, l) }) }
	err = ShowLock(ctx, p.Gate, p.stderr, func(ctx context.Context) error { return together(ctx, recorded, beside...) })
	if err != nil {
		return RuntimeError{err}
	}
	return nil
}

// part is a task that runs until its context ends.
type part = func(context.Context) error

// together runs all parts at the same time, until the first part ends or any part fails.
func together(ctx context.Context, first part, others ...part) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	g, ctx := errgroup.WithContext(ctx)
	for _, run := range others {
		g.Go(func() error { return run(ctx) })
	}
	g.Go(func() error {
		defer stop()
		return first(ctx)
	})
	return g.Wait()
}
